package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.internal.base.Fakes;
import dev.dcore.node.internal.base.Implementation;
import java.util.List;
import java.util.function.Consumer;

/// A cluster of nodes `n1` to `nN` in this JVM, with one replicated store, for tests and
/// experiments. Its data is in a temporary directory, which [#close] deletes.
///
/// ```java
/// try (LocalCluster cluster = LocalCluster.start(3)) {
///   cluster.node(1).keyValues().put("greeting", "hello");
///   cluster.kill(1);
///   cluster.node(2).keyValues().get("greeting"); // Optional[hello]
/// }
/// ```
///
/// In a JUnit test, use `@DcoreCluster` to get one as a parameter.
@Api
public abstract class LocalCluster implements AutoCloseable {
  /// Constructor for the implementation and for test fakes.
  protected LocalCluster() {}

  /// Starts `count` nodes, and waits until each sees all the others as members.
  ///
  /// @throws NodeFailed if a node does not start
  public static LocalCluster start(int count) throws NodeFailed, InterruptedException {
    return start(count, _ -> {});
  }

  /// Like [#start(int)], with custom settings.
  ///
  /// @param customizer a callback that configures each node's builder before every start or
  ///   restart, for example with a state machine, services, tags or listeners. If it selects the
  ///   transport [dev.dcore.io.runtime.TransportKind#IN_PROCESS], the nodes use no ports
  public static LocalCluster start(int count, Consumer<NodeBuilder> customizer)
      throws NodeFailed, InterruptedException {
    return Implementation.of(NodeProvider.class).localCluster(count, customizer);
  }

  /// Returns the node with this number.
  ///
  /// @param number the node's number, starting at 1
  /// @return the current instance; [#restart] replaces it
  public abstract Node node(int number);

  /// Returns all nodes, including stopped ones, ordered by number.
  public abstract List<Node> nodes();

  /// Returns the nodes that have not stopped, ordered by number.
  public List<Node> running() {
    return nodes().stream().filter(node -> !node.whenDown().isDone()).toList();
  }

  /// Stops a node abruptly, as if its process had crashed. The node does not announce that it is
  /// leaving, so the others detect it as dead. Its data is kept. Does nothing if the node has
  /// already stopped.
  public abstract void kill(int number);

  /// Restarts a node with its data, and waits until it has rejoined the cluster. A node that is
  /// still running is [killed][#kill] first.
  ///
  /// @return the new node
  /// @throws NodeFailed if the node does not start
  public abstract Node restart(int number) throws NodeFailed, InterruptedException;

  /// Partitions a node from all the others until [#heal].
  public void cutOff(int number) {
    begin("partition " + node(number).name());
  }

  /// Injects a fault, which lasts until [#heal]. The syntax is that of `dcore chaos`: `net n2->n3
  /// --delay 200ms`, `partition n1,n2 / n3`, `disk n1 --slow 500ms`.
  ///
  /// @throws IllegalArgumentException if the fault cannot be parsed
  public abstract void begin(String fault);

  /// Ends all injected faults. If the cluster runs in the deterministic simulator, this includes
  /// the faults that the simulator injected. Nodes that this program killed stay down.
  public abstract void heal();

  /// Returns whether a node and its replica of the store are both running. A disk failure stops the
  /// replica until the disk works again.
  ///
  /// @hidden
  @Internal
  public boolean works(int number) {
    throw Fakes.notOverridden(this);
  }

  /// Waits until the cluster is healthy, which means that:
  ///
  /// - every running node considers all running nodes alive, and no others, and
  /// - every replica follows the same running leader and has all acknowledged writes.
  ///
  /// In the deterministic simulator, this method first waits for the injected faults to end, unless
  /// the cluster has only just started.
  ///
  /// @throws NodeFailed if the cluster is not healthy within 30 seconds; the message says why
  public abstract LocalCluster awaitHealthy() throws NodeFailed, InterruptedException;

  /// Returns the node number of the store's leader, for example for
  /// `cluster.kill(cluster.leader())`. Waits until a majority follows one leader and can reach it.
  ///
  /// @throws NodeFailed if there is no such leader within 30 seconds
  public abstract int leader() throws NodeFailed, InterruptedException;

  /// Returns the nodes' recent notable events, such as membership changes, elections and warnings.
  /// There is one line per event, in chronological order.
  public abstract List<String> recentEvents();

  /// Stops all nodes and deletes their data. Closing again has no effect.
  @Override
  public abstract void close();
}

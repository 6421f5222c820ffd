package dev.dcore.sim.script;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/// The environment in which a script runs: named nodes on one real or simulated network. Confined
/// to one thread.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public interface World extends AutoCloseable {
  /// Starts a node, or restarts it on its directory. The first node bootstraps the cluster, and the
  /// others join through it.
  void start(String node);

  /// Kills the node's process, like `kill -9`.
  void kill(String node);

  /// Freezes the node's process without notifying it.
  void pause(String node);

  void resume(String node);

  /// Makes the node leave gracefully, and waits until its process has exited.
  void leave(String node);

  /// Empties the directory of a stopped node.
  void wipe(String node);

  /// Starts a node without an address to join, so that it bootstraps its own cluster.
  void startAlone(String node);

  /// Asks the node to join the given member, as an operator would.
  void join(String node, String member);

  /// Drains the node, which announces that it accepts no new work.
  void drain(String node);

  /// Tells this node that a member is permanently gone, as an operator would.
  void forceLeave(String node, String member);

  void tag(String node, String key, String value);

  /// Returns the nodes that are running and not paused, in the order in which they were first
  /// started.
  List<String> awake();

  /// Returns the members as a running, unpaused node sees them, starting with itself.
  List<Member> members(String node);

  /// Asks a node to explain a member's state. The node may consult the peer that suspected the
  /// member.
  Delivery.Explained explain(String node, String member);

  /// Returns the nodes' consensus group with its voters, if the script has one.
  ScriptGroup group();

  /// Sends a command to the consensus group through a running, unpaused node, and waits for the
  /// response.
  ///
  /// @param command a function that builds the command from a request id. The response carries the
  ///   same id
  Delivery ask(String node, LongFunction<Command.OfGroup> command);

  /// Waits until the condition holds.
  ///
  /// @return whether it held within the limit
  boolean await(BooleanSupplier condition, Duration limit);

  /// Waits for the given duration.
  void pass(Duration time);

  /// Returns the faults that this world can inject in addition to process faults.
  Faults faults();

  /// Returns the events since the last call, one per line. The list is empty in a world without a
  /// trace.
  List<String> happened();

  @Override
  void close();

  /// Faults that only a simulated world can inject.
  sealed interface Faults {
    /// The world supports none of these faults, so scripts that need them must run in the
    /// simulator.
    record None() implements Faults {}

    /// The world supports all of these faults.
    non-sealed interface All extends Faults {
      /// Partitions these nodes from all others until [#heal].
      void split(List<String> side);

      /// Blocks traffic from one node to the other until [#heal].
      void cut(String from, String to);

      /// Ends all splits and cuts.
      void heal();

      void losePower(String node);
    }
  }
}

package dev.dcore.sim.coordinators;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.platform.Platform;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.Invariant;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One life of a program that uses the server, from its start to its crash. It runs on a machine of
/// its own, as a node or without one.
final class Client {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(6);

  /// Work on a thread of the program.
  @FunctionalInterface
  interface Task {
    void run() throws KvStoreFailed, InterruptedException;
  }

  final int index;
  final Choices choices;
  final Connection connection;
  private final Site site;
  private final String life;
  private @Nullable Platform platform;
  private @Nullable SimProcess process;
  private @Nullable KvStore store;
  private @Nullable Node node;
  private Runnable close = () -> {};
  private boolean closing;
  private boolean crashed;
  private long trustedNanos;

  /// @param starts of this program before
  Client(Site site, int index, int starts) {
    this.site = site;
    this.index = index;
    this.life = name() + "." + starts;
    this.choices = site.simulation.choices(life);
    this.connection =
        new Connection(site.queue, site.server, site.troubles, choices.of("connection"));
  }

  /// The name that the program keeps when it starts again.
  String name() {
    return "n" + index;
  }

  /// Starts a program without a node.
  ///
  /// @param open makes what the program uses the store through
  /// @param closer ends that in order
  <T> T start(Function<KvStore, T> open, Consumer<T> closer) throws InterruptedException {
    return Platform.current()
        .launch(
            name(),
            directory(),
            () -> {
              T opened = open.apply(connect());
              close = () -> closer.accept(opened);
              Platform.current().launched(close, close);
              return opened;
            });
  }

  /// Starts a node whose coordinator is the server.
  Node startNode(NodeBuilder builder) throws NodeFailed, InterruptedException {
    String[] seeds =
        site.clients().stream()
            .map(each -> each.node().address().toString())
            .toArray(String[]::new);
    Coordinator<LinearizableStore> coordinator =
        new Coordinator<>(
            "server", "", LinearizableStore.class, _ -> new LinearizableStore(connect(), name()));
    builder.name(name()).dataDirectory(directory()).stopTimeout(STOP_TIMEOUT).seeds(seeds);
    Node started = builder.coordinator(coordinator).start();
    node = started;
    close = started::close;
    return started;
  }

  private Path directory() {
    return site.directory.resolve(name());
  }

  /// Called in the new process.
  private KvStore connect() {
    platform = Platform.current();
    process =
        site.simulation.processes().stream()
            .filter(each -> each.name().equals(name()))
            .findFirst()
            .orElseThrow();
    process.clockRate(Site.clockRate(choices));
    store = new SimKvStore(site.queue, connection, site.readsInWrites, site.resumes);
    return store;
  }

  Node node() {
    return Invariant.present(node, "the program has a node");
  }

  /// Runs a task on a new thread of the program. A failure of the store ends it.
  Thread spawn(Task task) {
    return Invariant.present(platform, "the program has started")
        .within(() -> Thread.startVirtualThread(() -> run(task)));
  }

  private void run(Task task) {
    try {
      if (!closing) {
        task.run();
      }
    } catch (KvStoreFailed | InterruptedException _) {
      // Faults cause the first, and the end of the program the second.
    } catch (IllegalStateException e) {
      if (!closing || e instanceof Invariant.Violation) {
        throw e;
      }
    }
  }

  /// Whether it lives, and its clock did not stand still lately: a machine that was suspended
  /// cannot know that its lease has ended.
  boolean trusted() {
    return !crashed && site.queue.nowNanos() >= trustedNanos;
  }

  boolean hasCrashed() {
    return crashed;
  }

  // ---------------------------------------------------------------------------------------- faults

  private SimProcess process() {
    return Invariant.present(process, "the program has started");
  }

  private void announce(String kind, String words, long nanos) {
    site.simulation.observer().struck(new Fault(name(), kind, name() + " " + words, nanos));
  }

  void breakOff() {
    announce("connection", "loses its connection", 0);
    connection.breakOff();
  }

  void cut(long nanos) {
    announce("partition", "is cut off from the server", nanos);
    connection.cut(nanos);
  }

  /// @param clockToo as when its machine is suspended
  void pause(long nanos, boolean clockToo) {
    if (process().paused()) {
      return;
    }
    if (clockToo) {
      announce("suspend", "is suspended", nanos);
      process().suspend();
      trustedNanos = site.queue.nowNanos() + nanos + 2 * site.leaseNanos;
    } else {
      announce("pause", "stands still", nanos);
      process().pause();
    }
    site.queue.in(
        nanos,
        () -> {
          if (!crashed) {
            process().resume();
          }
        });
  }

  /// Does nothing to a program without a node.
  void drain(long nanos) {
    if (node != null) {
      announce("drain", "drains", nanos);
      var _ = node.drain(true);
      site.after(
          nanos,
          () -> {
            var _ = node().drain(false);
          });
    }
  }

  /// Stops in order, and waits for that.
  void close() {
    announce("leave", "stops", 0);
    closing = true;
    close.run();
  }

  void crash() {
    announce("crash", "ends", 0);
    closing = true;
    crashed = true;
    Invariant.present(store, "the program has started").close();
    process().kill();
  }

  /// Differs from that of each other life.
  @Override
  public String toString() {
    return life;
  }
}

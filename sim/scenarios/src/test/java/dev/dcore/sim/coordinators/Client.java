package dev.dcore.sim.coordinators;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.Invariant;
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

/// A simulated program that uses the key-value server of a [Site]. One instance represents one
/// *run* of the program, from a start to the next crash, and has methods to inject faults into that
/// run. The program has its own machine, and may embed a node.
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

  /// The program's name followed by its number of restarts, such as `n1.2`.
  private final String runName;

  private @Nullable Platform platform;
  private @Nullable SimProcess process;
  private @Nullable KvStore store;
  private @Nullable Node node;
  private Runnable close = () -> {};
  private boolean closing;
  private boolean crashed;

  /// After a suspension, the time from which the program is [#trusted] again.
  private long trustedNanos;

  /// Creates a run of the program with this index.
  ///
  /// @param starts the number of earlier runs of this program
  Client(Site site, int index, int starts) {
    this.site = site;
    this.index = index;
    this.runName = name() + "." + starts;
    this.choices = site.simulation.choices(runName);
    this.connection =
        new Connection(site.queue, site.server, site.faults, choices.of("connection"));
  }

  /// Returns the name, which is the same in all runs of the program.
  String name() {
    return "n" + index;
  }

  /// Starts a program without a node.
  ///
  /// @param open a function that creates the handle through which the program uses the store
  /// @param closer a function that closes that handle gracefully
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

  /// Starts a node that uses the server as its coordination store.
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

  /// Connects to the server. Must be called on a thread of the newly started process.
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
    return Invariant.present(node, "the program has no node");
  }

  /// Runs a task on a new thread of the program. The task ends silently if a call to the store
  /// fails.
  Thread spawn(Task task) {
    return Invariant.present(platform, "the program has not started")
        .within(() -> Thread.startVirtualThread(() -> run(task)));
  }

  private void run(Task task) {
    try {
      if (!closing) {
        task.run();
      }
    } catch (KvStoreFailed | InterruptedException _) {
      // Expected: faults make the store fail, and the program's end interrupts its threads.
    } catch (IllegalStateException e) {
      if (!closing || e instanceof Invariant.Violation) {
        throw e;
      }
    }
  }

  /// Returns whether checkers may rely on this program's belief that it holds a lease. This is
  /// false after a crash. It is also false for a while after a suspension, because a machine whose
  /// clock has stopped cannot know that its lease has expired.
  boolean trusted() {
    return !crashed && site.queue.nowNanos() >= trustedNanos;
  }

  boolean hasCrashed() {
    return crashed;
  }

  // ---------------------------------------------------------------------------------------- faults

  private SimProcess process() {
    return Invariant.present(process, "the program has not started");
  }

  private void announce(String kind, String description, long nanos) {
    site.simulation.observer().struck(new Fault(name(), kind, name() + " " + description, nanos));
  }

  void disconnect() {
    announce("connection", "loses its connection", 0);
    connection.disconnect();
  }

  /// Partitions the program from the server for this long.
  void cut(long nanos) {
    announce("partition", "is cut off from the server", nanos);
    connection.cut(nanos);
  }

  /// Freezes the program for the given time.
  ///
  /// @param stopsClock whether its clock stops too, as when the machine is suspended
  void pause(long nanos, boolean stopsClock) {
    if (process().paused()) {
      return;
    }
    if (stopsClock) {
      announce("suspend", "is suspended", nanos);
      process().suspend();
      trustedNanos = site.queue.nowNanos() + nanos + 2 * site.leaseNanos;
    } else {
      announce("pause", "is paused", nanos);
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

  /// Drains the node for a while. Does nothing if the program has no node.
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

  /// Stops the program gracefully, and waits for that.
  void close() {
    announce("leave", "stops", 0);
    closing = true;
    close.run();
  }

  void crash() {
    announce("crash", "is killed", 0);
    closing = true;
    crashed = true;
    Invariant.present(store, "the program has not started").close();
    process().kill();
  }

  /// Returns a name that is unique to this run.
  @Override
  public String toString() {
    return runName;
  }
}

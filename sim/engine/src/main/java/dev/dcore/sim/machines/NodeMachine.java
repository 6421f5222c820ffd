package dev.dcore.sim.machines;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.sim.threads.SimThread;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// The simulated machine of a node that the program's `main` has started, as in a `LocalCluster`.
/// There is one machine for each data directory.
final class NodeMachine extends Machine {
  private enum State {
    /// No node runs, and the process may have ended.
    EMPTY,
    /// The process has restarted, and is starting its node.
    REBOOTING,
    RUNNING,
    /// A fault is shutting the node down gracefully.
    LEAVING,
    FAILED
  }

  private State state = State.EMPTY;
  private @Nullable Callable<?> rebootAction;
  private Runnable closeAction = () -> {};
  private @Nullable String failure;
  private int failures;
  private boolean exemptFromCrashes = true;

  NodeMachine(World world, String name) {
    super(world, name);
  }

  /// Starts a node on a thread of this machine, and waits until it has started.
  <T, X extends Exception> T launch(Incarnation caller, Platform.Launch<T, X> node)
      throws X, InterruptedException {
    boolean rebooted = state == State.REBOOTING && caller.equals(incarnation);
    // If a node is already running, keep it, so that the new one finds the directory locked.
    if (!rebooted && state != State.RUNNING) {
      crash();
      process.start();
    }
    FutureTask<T> start = new FutureTask<>(node::start);
    Incarnation host = incarnation();
    SimThread thread = host.spawn("start", start);
    host.atEnd(() -> thread.thread().interrupt());
    try {
      return start.get();
    } catch (ExecutionException e) {
      throw NodeMachine.<X>asLaunchException(e.getCause());
    }
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // X is the only checked type.
  private static <X extends Exception> X asLaunchException(@Nullable Throwable cause) {
    if (cause instanceof Error error) {
      throw error;
    }
    return (X) Invariant.present(cause, "the launch failed without a cause");
  }

  /// Records that a node has started on this machine.
  ///
  /// @param shutdownAction an action that stops the node gracefully
  void onNodeStarted(Runnable shutdownAction) {
    closeAction = shutdownAction;
    if (state == State.EMPTY) {
      state = State.RUNNING;
    }
  }

  void onDelivery(Delivery delivery) {
    process.delivered(delivery);
    if (delivery instanceof Delivery.Failed(String why) && state != State.LEAVING) {
      failure = why;
      state = State.FAILED;
    }
  }

  void onNodeEnded() {
    if (state == State.FAILED && rebootAction != null) {
      onFailure(incarnation(), new IllegalStateException(failure));
    } else if (state == State.RUNNING || state == State.FAILED) {
      state = State.EMPTY;
      rebootAction = null;
    }
  }

  /// Registers the action that starts the node again after a crash. Faults may crash only a node
  /// that has such an action.
  void onReboot(Callable<?> start) {
    if (state != State.EMPTY) {
      rebootAction = start;
      exemptFromCrashes = false;
    }
  }

  /// Whether the node was exempt from crash faults for the whole run, because it could not be
  /// restarted.
  boolean isExemptFromCrashes() {
    return exemptFromCrashes;
  }

  /// Kills the process at the program's request. The process is not restarted automatically.
  void crash() {
    rebootAction = null;
    if (process.running()) {
      process.kill();
    }
    world.carrier().parkIfFrozen();
  }

  /// Restarts the process if necessary, as an operator would after the faults. Returns whether the
  /// machine is in the state that the program expects.
  @Override
  boolean recover() {
    restart();
    return !isRestartable() || state == State.RUNNING;
  }

  // ------------------------------------------------------------------ Called by the fault injector

  @Override
  public boolean isRestartable() {
    return rebootAction != null;
  }

  @Override
  public void start() {
    Incarnation started = new Incarnation(world, this, nextLife(), process.clock());
    incarnation = started;
    Callable<?> startNode = rebootAction;
    if (startNode != null) {
      state = State.REBOOTING;
      SimThread thread = started.spawn("main", () -> reboot(started, startNode));
      started.atEnd(thread::freeze);
    }
  }

  private void reboot(Incarnation started, Callable<?> startNode) {
    try {
      var _ = startNode.call();
      state = state == State.REBOOTING ? State.RUNNING : state;
    } catch (Exception e) {
      onFailure(started, e);
    }
  }

  private void onFailure(Incarnation failed, Exception why) {
    if (!world.programFaults().areActive() && ++failures >= FAILURES_MAX) {
      world.carrier().fail(process + " fails repeatedly: " + why.getMessage(), why);
    }
    exit(failed, RESTART_NANOS);
  }

  @Override
  public void stop() {
    state = State.EMPTY;
    closeAction = () -> {}; // It would keep the node in memory.
    incarnation().end();
    incarnation().files().onProcessEnded();
  }

  @Override
  public void leave(long awayNanos) {
    if (state != State.RUNNING) {
      return;
    }
    state = State.LEAVING;
    Incarnation leaving = incarnation();
    Runnable shutdownAction = closeAction;
    var _ =
        leaving.spawn(
            "shutdown",
            () -> {
              shutdownAction.run();
              exit(leaving, awayNanos);
            });
  }
}

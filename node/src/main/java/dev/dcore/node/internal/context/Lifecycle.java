package dev.dcore.node.internal.context;

import dev.dcore.io.internal.retry.LocalWait;
import dev.dcore.io.internal.retry.Uninterruptibly;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops a node and its features, such as its queues and its store. Thread-safe.
public final class Lifecycle {
  /// How long to wait for the node to boot. Booting accesses only three small files, so a disk that
  /// takes longer is unusable.
  private static final Duration BOOT_TIMEOUT = Duration.ofSeconds(10);

  /// How long [#close] waits for the node to leave. The protocols allow 20 seconds to hand over a
  /// vote, and one second to notify the other members.
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(22);

  private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

  private final NodeContext context;
  private final OrderlyStop stop;
  private final Feature features;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicBoolean leaving = new AtomicBoolean();
  private volatile Runnable afterHalt = () -> {};

  /// Completes when the node has given up its locks and leases.
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  private final CompletableFuture<Void> leftCluster = released.thenCompose(_ -> leaveNow());

  /// @param features all of the node's features, combined into one
  public Lifecycle(NodeContext context, Feature features) {
    this.context = context;
    this.stop = context.orderlyStop();
    this.features = features;
    Subscription _ = stop.add(OrderlyStop.Stage.HAND_OVER, features::handOver);
  }

  /// Waits until the node has read its id, and starts the features. Halts the node on failure,
  /// because the caller then gets no handle with which to stop it.
  public void start() throws NodeFailed, InterruptedException {
    boolean started = false;
    try {
      awaitBooted();
      features.start();
      started = true;
    } finally {
      if (!started) {
        halt();
      }
    }
  }

  private void awaitBooted() throws NodeFailed, InterruptedException {
    try {
      LocalWait.get(context.router.booted(), BOOT_TIMEOUT);
    } catch (ExecutionException e) {
      throw NodeFailed.of(e);
    } catch (TimeoutException _) {
      throw new NodeFailed(
          "the data directory did not respond within "
              + BOOT_TIMEOUT.toSeconds()
              + " s: check its disk");
    }
  }

  /// Registers a server to be closed when the node stops. Its port is free by the time [#close] or
  /// [#halt] returns.
  ///
  /// @param close the action that closes the server. It may run more than once, so it must be
  ///   idempotent.
  public void closeWhenDown(Runnable close) {
    afterHalt = close;
    var _ = context.whenDown().whenCompleteAsync((_, _) -> close.run(), context.scheduler());
  }

  /// Begins the graceful stop. The future completes when the node has stopped.
  public CompletableFuture<Void> leave() {
    if (leaving.compareAndSet(false, true)) {
      stop.begin();
      context.scheduler().execute(this::stopInOrder);
    }
    return leftCluster.copy();
  }

  private void stopInOrder() {
    boolean workEnded = false;
    try {
      workEnded = stop.run();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    try {
      if (!workEnded) {
        // Releasing a lock now would let another node acquire it while its holder is still running.
        LOG.warn(
            "{} is stopping while work is still running, so its locks are left to expire",
            context.name());
      }
      features.release(workEnded);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      released.complete(null);
    }
  }

  private CompletableFuture<Void> leaveNow() {
    if (!stopped.get()) {
      context.submit(new Command.Leave());
    }
    return context.whenDown().whenComplete((_, _) -> halt());
  }

  /// Stops the node gracefully, and waits until it has stopped. The wait ignores interrupts, but
  /// every step has a timeout.
  ///
  /// The shutdown itself waits for running work, such as handlers. If this method is called from
  /// such work, it returns immediately to avoid a deadlock.
  public void close() {
    features.closing();
    CompletableFuture<Void> down = leave();
    if (stop.awaitsCaller() || features.awaitsCaller()) {
      context.scheduler().execute(this::close);
      return;
    }
    released.join();
    if (!Uninterruptibly.await(down, LEAVE_TIMEOUT)) {
      LOG.debug("{} stopped without notifying all members", context.name());
    }
    halt();
  }

  /// Stops immediately, without notifying the other members.
  public void halt() {
    if (stopped.compareAndSet(false, true)) {
      stop.halt();
      features.halt();
      context.loop.close();
      context.router.stop();
      // Interrupt any work that is still running.
      stop.cutShort();
    }
    afterHalt.run();
  }
}

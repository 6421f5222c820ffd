package dev.dcore.node.context;

import dev.dcore.io.retry.Uninterruptibly;
import dev.dcore.kernel.runtime.Command;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops a node and its features. Thread-safe.
public final class Lifecycle {
  /// A disk that takes longer for three small files is not usable.
  private static final Duration BOOT_TIMEOUT = Duration.ofSeconds(10);

  /// Time that [#close] waits for the node to leave. The protocols' own limits are three seconds to
  /// give up a vote, and one to tell the others.
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

  private final NodeContext context;
  private final OrderlyStop stop;
  private final Feature features;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicBoolean leaving = new AtomicBoolean();
  private volatile Runnable afterHalt = () -> {};

  /// Done when the node holds no locks and leases any more.
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  private final CompletableFuture<Void> left = released.thenCompose(_ -> leaveNow());

  /// @param features all of them as one
  public Lifecycle(NodeContext context, Feature features) {
    this.context = context;
    this.stop = context.orderlyStop();
    this.features = features;
    Subscription _ = stop.add(OrderlyStop.Stage.HAND_OVER, features::handOver);
  }

  /// Waits until the node has read its id, and starts the features. If that fails the node is
  /// halted: the caller gets none that it could stop.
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
      context.router.booted().get(BOOT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw NodeFailed.of(e);
    } catch (TimeoutException _) {
      throw new NodeFailed(
          "the data directory does not answer within "
              + BOOT_TIMEOUT.toSeconds()
              + " s: check its disk");
    }
  }

  /// Closes a server that answers for as long as the node runs. It is closed when [#close] or
  /// [#halt] returns, so that its port is free then.
  ///
  /// @param close idempotent
  public void closeWhenDown(Runnable close) {
    afterHalt = close;
    var _ = context.whenDown().whenCompleteAsync((_, _) -> close.run(), context.scheduler());
  }

  /// Begins the orderly stop. Done when the node has stopped.
  public CompletableFuture<Void> leave() {
    if (leaving.compareAndSet(false, true)) {
      stop.begin();
      context.scheduler().execute(this::stopInOrder);
    }
    return left.copy();
  }

  private void stopInOrder() {
    boolean ended = false;
    try {
      ended = stop.run();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    try {
      if (!ended) {
        // No other node may get a lock at once while its holder here still runs.
        LOG.warn("{} stops while work still runs: its locks are left to expire", context.name());
      }
      features.release(ended);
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

  /// Stops in order and waits for that, unless the stop waits for the caller. Each step has a time
  /// limit, so the wait ignores interrupts.
  public void close() {
    features.closing();
    CompletableFuture<Void> down = leave();
    if (stop.awaitsCaller() || features.awaitsCaller()) {
      context.scheduler().execute(this::close);
      return;
    }
    released.join();
    if (!Uninterruptibly.await(down, LEAVE_TIMEOUT)) {
      LOG.debug("{} stopped without telling all members", context.name());
    }
    halt();
  }

  /// Stops at once, without telling any member.
  public void halt() {
    if (stopped.compareAndSet(false, true)) {
      stop.halt();
      features.halt();
      context.loop.close();
      context.router.stop();
      stop.cutShort();
    }
    afterHalt.run();
  }
}

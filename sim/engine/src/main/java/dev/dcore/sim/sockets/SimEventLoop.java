package dev.dcore.sim.sockets;

import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.retry.Uninterruptibly;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// Adapts a simulated process's [Loop] to Netty's `EventLoop`. It supports tasks and one-shot
/// timers, which use that process's clock. Netty's shutdown methods are unsupported, because only
/// the owning [SimListener] may stop the loop.
final class SimEventLoop extends AbstractScheduledEventExecutor implements EventLoop {
  private final Loop loop;
  private final Ticker ticker;

  /// The time of the next wake-up. Only the earliest timer gets a simulation event, because most
  /// timers are cancelled before they fire.
  private long wakeNanos = Long.MAX_VALUE;

  private boolean stopped;

  private record Clock(Loop loop, long initialNanoTime) implements Ticker {
    @Override
    public long nanoTime() {
      return loop.nanoTime() - initialNanoTime;
    }

    @Override
    public void sleep(long time, TimeUnit unit) throws InterruptedException {
      unit.sleep(time);
    }
  }

  SimEventLoop(Loop loop) {
    this.loop = loop;
    this.ticker = new Clock(loop, loop.nanoTime());
  }

  /// Queues a task on the loop. Returns false if the loop has ended.
  boolean later(Runnable task) {
    return loop.later(task);
  }

  void stopAndWait() {
    loop.stop();
    boolean _ = Uninterruptibly.await(loop::awaitStopped);
    stopped = true;
  }

  @Override
  public void execute(Runnable task) {
    if (!loop.later(task) && !loop.inLoop()) {
      throw new RejectedExecutionException("the loop has ended");
    }
  }

  @Override
  public boolean inEventLoop(Thread current) {
    return loop.inLoop();
  }

  @Override
  public Ticker ticker() {
    return ticker;
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    ScheduledFuture<?> timer = super.schedule(task, delay, unit);
    wakeAt(ticker.nanoTime() + unit.toNanos(delay));
    return timer;
  }

  private void wakeAt(long nanos) {
    if (nanos < wakeNanos) {
      wakeNanos = nanos;
      loop.after(Duration.ofNanos(Math.max(1, nanos - ticker.nanoTime())), () -> onWoken(nanos));
    }
  }

  private void onWoken(long dueNanos) {
    if (dueNanos != wakeNanos) {
      return;
    }
    wakeNanos = Long.MAX_VALUE;
    for (Runnable due = pollScheduledTask(); due != null; due = pollScheduledTask()) {
      due.run();
    }
    long next = nextScheduledTaskDeadlineNanos();
    if (next >= 0) {
      wakeAt(next);
    }
  }

  @Override
  public ChannelFuture register(Channel channel) {
    return register(new DefaultChannelPromise(channel, this));
  }

  @Override
  public ChannelFuture register(ChannelPromise promise) {
    promise.channel().unsafe().register(this, promise);
    return promise;
  }

  @Override
  @Deprecated
  public ChannelFuture register(Channel channel, ChannelPromise promise) {
    channel.unsafe().register(this, promise);
    return promise;
  }

  @Override
  public EventLoopGroup parent() {
    return this;
  }

  @Override
  public EventLoop next() {
    return this;
  }

  @Override
  public boolean isShuttingDown() {
    return stopped;
  }

  @Override
  public boolean isShutdown() {
    return stopped;
  }

  @Override
  public boolean isTerminated() {
    return stopped;
  }

  @Override
  public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
    throw shutdownUnsupported();
  }

  @Override
  @Deprecated
  public void shutdown() {
    throw shutdownUnsupported();
  }

  @Override
  public Future<?> terminationFuture() {
    throw shutdownUnsupported();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    throw shutdownUnsupported();
  }

  private static UnsupportedOperationException shutdownUnsupported() {
    return new UnsupportedOperationException("only the owning SimListener may stop this loop");
  }
}

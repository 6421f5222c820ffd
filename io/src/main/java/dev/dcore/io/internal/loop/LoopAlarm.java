package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.platform.MonotonicClock;
import dev.dcore.kernel.internal.ports.Alarm;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Implements a node's [Alarm] with a timer of its event loop, so it needs no thread or polling.
final class LoopAlarm implements Alarm {
  private final Loop loop;
  private final Runnable onWoken;
  private @Nullable Future<?> pending;

  /// Creates an alarm that runs `onWoken` on the loop when it fires.
  LoopAlarm(Loop loop, Runnable onWoken) {
    this.loop = loop;
    this.onWoken = onWoken;
  }

  @Override
  public void wakeAt(long deadlineNanos) {
    if (pending != null) {
      pending.cancel(false);
      pending = null;
    }
    // A deadline of `Long.MAX_VALUE` only cancels the alarm.
    if (deadlineNanos != Long.MAX_VALUE) {
      long delay = Math.max(0, deadlineNanos - MonotonicClock.nowNanos());
      pending = loop.schedule(delay, () -> onDue(deadlineNanos));
    }
  }

  @Override
  public long wallMillis(long nowNanos) {
    return System.currentTimeMillis();
  }

  private void onDue(long deadlineNanos) {
    pending = null;
    if (MonotonicClock.nowNanos() < deadlineNanos) {
      // The loop's timer may fire slightly early by the node's clock.
      wakeAt(deadlineNanos);
    } else {
      onWoken.run();
    }
  }
}

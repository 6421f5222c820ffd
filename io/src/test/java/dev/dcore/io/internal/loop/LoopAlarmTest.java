package dev.dcore.io.internal.loop;

import dev.dcore.io.RealWorld;
import dev.dcore.io.internal.net.LoopThread;
import dev.dcore.io.internal.platform.MonotonicClock;
import dev.dcore.kernel.contracts.AlarmContract;
import dev.dcore.kernel.contracts.AlarmHarness;
import dev.dcore.kernel.internal.ports.Alarm;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;

/// Runs the alarm contract on the event loop's timer.
@Tag("real-time")
final class LoopAlarmTest extends AlarmContract {
  @Override
  protected AlarmHarness harness() {
    return new RealAlarm();
  }

  private static final class RealAlarm extends RealWorld implements AlarmHarness {
    private final LoopThread thread = LoopThread.start("alarm");
    private final List<Long> wakes = new CopyOnWriteArrayList<>();
    private final LoopAlarm alarm =
        new LoopAlarm(thread, () -> wakes.add(MonotonicClock.nowNanos()));

    @Override
    public long nowNanos() {
      return MonotonicClock.nowNanos();
    }

    @Override
    public void onLoop(Consumer<Alarm> action) {
      thread.loop().submit(() -> action.accept(alarm)).syncUninterruptibly();
    }

    @Override
    public List<Long> wakes() {
      return List.copyOf(wakes);
    }

    @Override
    public void close() {
      thread.stop();
    }
  }
}

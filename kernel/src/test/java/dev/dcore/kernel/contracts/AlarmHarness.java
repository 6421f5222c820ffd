package dev.dcore.kernel.contracts;

import dev.dcore.kernel.internal.ports.Alarm;
import java.util.List;
import java.util.function.Consumer;

/// The environment for [AlarmContract]: one event loop with an alarm.
public interface AlarmHarness extends World {
  /// Returns the current time on the alarm's clock.
  long nowNanos();

  /// Runs the action on the event loop, waits for it, and rethrows anything that it throws.
  void onLoop(Consumer<Alarm> action);

  /// Returns the times at which the alarm fired, in order.
  List<Long> wakes();
}

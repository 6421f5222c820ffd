package dev.dcore.kernel.internal.recipes.configuration;

import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvOp;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The store keys that a *selective* [ConfigurationDuty] reads: the state, the values and its own
/// verdict for each setting that it follows. It reads all keys only while it has to count votes.
/// Otherwise each of N verdicts would travel to N programs.
final class NeededKeys {
  /// How long keys are still read after their last use. A verdict that was in flight when its
  /// setting was released has arrived by then, and a series of changes needs only one scan.
  private static final long LINGER_NANOS = 60_000_000_000L;

  private static final long IN_USE = Long.MAX_VALUE;

  /// Until when each setting's keys are read.
  private final Map<String, Long> untilNanos = new TreeMap<>();

  private long allUntilNanos = Long.MIN_VALUE;
  private List<KeyRange> ranges = List.of();

  static List<KeyRange> of(String name, long lease) {
    return List.of(
        KvOp.only(ConfigurationKeys.state(name)),
        KvOp.only(ConfigurationKeys.judge(name, lease)),
        ConfigurationKeys.values(name));
  }

  List<KeyRange> ranges() {
    return ranges;
  }

  void update(long nowNanos, Collection<String> inUse, boolean needsAll, Duty.Writes writes) {
    untilNanos.replaceAll((_, until) -> Math.min(until, nowNanos + LINGER_NANOS));
    inUse.forEach(name -> untilNanos.put(name, IN_USE));
    untilNanos.values().removeIf(until -> until <= nowNanos);
    allUntilNanos = needsAll ? nowNanos + LINGER_NANOS : allUntilNanos;
    if (nowNanos < allUntilNanos) {
      writes.wakeAt(allUntilNanos);
      ranges = List.of(ConfigurationKeys.ALL);
    } else {
      ranges =
          untilNanos.keySet().stream().flatMap(name -> of(name, writes.lease()).stream()).toList();
    }
  }
}

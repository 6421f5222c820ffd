package dev.dcore.sim.machines;

import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.persistence.DiskFault;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.sockets.IpNetwork;
import dev.dcore.sim.sockets.IpNetwork.Fate;
import dev.dcore.sim.transport.SimNetwork;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the injected faults that had no effect, such as a partition without traffic or a failing
/// disk that nobody wrote to, so that reports do not count them. It schedules no events, so it
/// cannot change a run.
final class Effects {
  /// A fault under observation.
  ///
  /// @param counter a counter that increases whenever the fault has an effect
  /// @param initialCount the counter's value when the fault began
  private record Watch(FaultKind kind, LongSupplier counter, long initialCount, long endNanos) {}

  private final Simulation simulation;
  private final IpNetwork packets;
  private final List<Watch> watches = new ArrayList<>();
  private final Map<FaultKind, Integer> ineffective = new EnumMap<>(FaultKind.class);
  private long nextEndNanos = Long.MAX_VALUE;

  Effects(Simulation simulation, IpNetwork packets) {
    this.simulation = simulation;
    this.packets = packets;
  }

  static @Nullable FaultKind kindOf(Fault fault) {
    String name = fault.kind().toUpperCase(Locale.ROOT).replace(' ', '_');
    return Stream.of(FaultKind.values())
        .filter(it -> it.name().equals(name))
        .findAny()
        .orElse(null);
  }

  /// Starts observing a fault that has just been injected.
  void onInjected(Fault fault) {
    FaultKind kind = kindOf(fault);
    LongSupplier counter = kind == null ? null : counter(kind, fault);
    if (kind != null && counter != null) {
      long end = simulation.queue().nowNanos() + fault.nanos();
      watches.add(new Watch(kind, counter, counter.getAsLong(), end));
      nextEndNanos = Math.min(nextEndNanos, end);
    }
  }

  /// Returns a counter of the fault's effects, or null if this kind of fault always has an effect.
  private @Nullable LongSupplier counter(FaultKind kind, Fault fault) {
    SimNetwork.Counters nodeTraffic = simulation.network().counters();
    return switch (kind) {
      case PARTITION, ONE_WAY_CUT, DEAF_OR_MUTE ->
          () -> nodeTraffic.cut() + packets.count(Fate.CUT);
      case LOSS -> () -> nodeTraffic.lost() + packets.count(Fate.LOST);
      case DUPLICATION -> () -> nodeTraffic.duplicated() + packets.count(Fate.DUPLICATED);
      case REORDERING -> () -> nodeTraffic.reordered() + packets.count(Fate.REORDERED);
      case SLOW_NETWORK -> () -> nodeTraffic.bytes() + packets.count(Fate.SENT);
      case DISK_STALLS -> disk(fault)::completed;
      case DISK_FULL -> () -> disk(fault).counts().of(DiskFault.FULL);
      case DISK_FAILURES ->
          () ->
              Stream.of(
                      DiskFault.WRITE_FAILED,
                      DiskFault.SYNC_FAILED,
                      DiskFault.DIRECTORY_SYNC_FAILED)
                  .mapToLong(disk(fault).counts()::of)
                  .sum();
      case CRASH, POWER_LOSS, POWER_LOSS_OF_ALL, DISK_ERRORS, LEAVE -> null;
      case PAUSE, SUSPEND, CLOCK_DRIFT, SLOW_PROCESS, STARVATION -> null;
      case PERMANENT_CRASH, DISK_LOSS, LATE_JOIN -> null;
      case CONNECTION_RESET, IDLE_DROP, DNS_FAILURE, SLOW_DNS, REPLY_STALL -> null;
    };
  }

  private SimDisk disk(Fault fault) {
    return simulation.processes().stream()
        .filter(each -> each.name().equals(fault.victim()))
        .findFirst()
        .orElseThrow()
        .disk();
  }

  /// Evaluates the faults that have ended. Must be called after each event of the simulation.
  void onEvent() {
    if (simulation.queue().nowNanos() > nextEndNanos) {
      evaluateEnded(simulation.queue().nowNanos());
    }
  }

  private void evaluateEnded(long beforeNanos) {
    for (Watch each : List.copyOf(watches)) {
      if (each.endNanos < beforeNanos
          && watches.remove(each)
          && each.counter.getAsLong() == each.initialCount) {
        ineffective.merge(each.kind, 1, Integer::sum);
      }
    }
    nextEndNanos = watches.stream().mapToLong(Watch::endNanos).min().orElse(Long.MAX_VALUE);
  }

  /// Returns the given counts of injected faults, minus the faults that had no effect.
  Map<FaultKind, Integer> subtractIneffective(Map<FaultKind, Integer> injected) {
    evaluateEnded(Long.MAX_VALUE);
    Map<FaultKind, Integer> effective = new EnumMap<>(FaultKind.class);
    injected.forEach(
        (kind, times) -> effective.put(kind, times - ineffective.getOrDefault(kind, 0)));
    return effective;
  }
}

package dev.dcore.sim.costs;

import dev.dcore.kernel.annotations.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The machines that are short of CPU. Each pays for its messages, log entries and TLS handshakes
/// in a [WorkQueue], as in a [Hardware] model. Work is free on all other machines.
///
/// The prices are those of a young JVM, because a starved one has little time to compile.
/// `sizing.md` has the measurements. Confined to the simulation's thread.
@Internal
public final class CpuLimits {
  private static final long MESSAGE_NANOS = 100_000;
  private static final long BYTE_NANOS = 4;
  private static final long ENTRY_NANOS = 80_000;

  /// The price for one end of a handshake.
  private static final long HANDSHAKE_NANOS = 15_000_000;

  /// The k-th handshake of a process costs this much more, divided by k.
  private static final long COLD_HANDSHAKE_NANOS = 60_000_000;

  /// Machines whose busy loops share these cores equally.
  private record Share(List<Integer> machines, double cores) {}

  private static final class Machine {
    final WorkQueue work = new WorkQueue();
    @Nullable Share share;
    int handshakes;
  }

  private final LongSupplier clock;
  private final List<Machine> machines = new ArrayList<>();

  public CpuLimits(LongSupplier clock) {
    this.clock = clock;
  }

  /// Lets the machines with these indexes share this many cores. They need not exist yet.
  public void limit(List<Integer> indexes, double cores) {
    Share share = new Share(List.copyOf(indexes), cores);
    indexes.forEach(index -> machine(index).share = share);
  }

  /// Makes a machine's work free again.
  public void lift(int index) {
    machine(index).share = null;
  }

  public boolean isLimited(int index) {
    return index >= 0 && index < machines.size() && machines.get(index).share != null;
  }

  /// Returns how long the machine needs for the work that it has been charged.
  public long backlogNanos(int index) {
    return isLimited(index)
        ? Math.max(0, machines.get(index).work.freeNanos() - clock.getAsLong())
        : 0;
  }

  public void chargeMessage(int index, int bytes) {
    charge(index, MESSAGE_NANOS + BYTE_NANOS * bytes);
  }

  public void chargeEntry(int index) {
    charge(index, ENTRY_NANOS);
  }

  /// Charges a fraction of one end of a handshake, and returns its price.
  public long chargeHandshake(int index, double fraction) {
    long coldNanos = COLD_HANDSHAKE_NANOS / (machine(index).handshakes + 1);
    long nanos = (long) (fraction * (HANDSHAKE_NANOS + coldNanos));
    charge(index, nanos);
    return nanos;
  }

  /// Counts a completed handshake, even a free one.
  public void onHandshakeDone(int index) {
    machine(index).handshakes++;
  }

  /// A new process is idle and cold.
  public void onStarted(int index) {
    machine(index).work.clear(clock.getAsLong());
    machine(index).handshakes = 0;
  }

  private void charge(int index, long cpuNanos) {
    Share share = isLimited(index) ? machines.get(index).share : null;
    if (share == null) {
      return;
    }
    int busy = 0;
    for (int other : share.machines) {
      busy += other == index || backlogNanos(other) > 0 ? 1 : 0;
    }
    long nanos = (long) (cpuNanos * Math.max(1, busy / share.cores));
    long _ = machines.get(index).work.add(clock.getAsLong(), clock.getAsLong(), nanos);
  }

  private Machine machine(int index) {
    while (machines.size() <= index) {
      machines.add(new Machine());
    }
    return machines.get(index);
  }
}

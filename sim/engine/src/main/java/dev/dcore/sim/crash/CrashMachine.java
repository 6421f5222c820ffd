package dev.dcore.sim.crash;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.sim.persistence.PowerLoss;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.time.EventQueue;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A simulated machine with one disk. It runs one process at a time, which crashes wherever the
/// test chooses. Confined to one thread.
@Api
public final class CrashMachine {
  /// A wait fails if its condition does not hold within this much virtual time.
  private static final Duration AWAIT_TIMEOUT = Duration.ofHours(1);

  /// The maximum number of events at one instant of virtual time. More than this indicates a
  /// livelock.
  private static final int EVENTS_AT_ONCE_MAX = 100_000;

  private final EventQueue queue = new EventQueue();
  private final SimDisk disk;

  /// The count of completed disk operations at which the process crashes.
  private long crashAt = Long.MAX_VALUE;

  /// Counts process restarts, so that the timers of a dead process do not fire.
  private int incarnation;

  /// Creates a machine with an empty disk.
  ///
  /// @param choices the disk's source of randomness
  /// @param sectorBytes the disk's sector size
  /// @hidden
  @Internal
  public CrashMachine(Choices choices, int sectorBytes) {
    this.disk = new SimDisk(queue, choices, sectorBytes);
  }

  /// Opens the disk for asynchronous use. Operations complete while [#await] or [#pass] advances
  /// time.
  public Disk open(Consumer<DiskEvent> sink) {
    return disk.open(sink);
  }

  /// Returns a blocking API for the files on the disk.
  public CrashFiles files() {
    return new CrashFiles(this);
  }

  /// Returns the simulated disk, for injecting faults and corruption.
  public SimDisk disk() {
    return disk;
  }

  /// Returns the machine's virtual time.
  public long nowNanos() {
    return queue.nowNanos();
  }

  /// Returns the number of events executed so far.
  long events() {
    return queue.executed();
  }

  /// Schedules an action at this time. It does not run if the process has ended by then.
  public void at(long nanos, Runnable action) {
    int scheduledIn = incarnation;
    queue.at(
        Math.max(nanos, queue.nowNanos()),
        () -> {
          if (scheduledIn == incarnation) {
            action.run();
          }
        });
  }

  /// Advances virtual time until the condition holds.
  ///
  /// @throws Crashed if the process crashes first
  /// @throws AssertionError if the condition can never hold
  public void await(BooleanSupplier condition) {
    long until = queue.nowNanos() + AWAIT_TIMEOUT.toNanos();
    long instant = -1;
    int events = 0;
    while (!condition.getAsBoolean()) {
      crashWhenDue();
      events = queue.nowNanos() == instant ? events + 1 : 0;
      instant = queue.nowNanos();
      if (events > EVENTS_AT_ONCE_MAX) {
        throw new AssertionError("livelock: events keep running, but no virtual time passes");
      }
      if (!queue.runNext(until)) {
        throw new AssertionError(
            "the awaited condition does not hold, and no further event is due");
      }
    }
  }

  /// Advances virtual time by the given duration.
  ///
  /// @throws Crashed if the process crashes first
  public void pass(Duration time) {
    long until = queue.nowNanos() + time.toNanos();
    do {
      crashWhenDue();
    } while (queue.runNext(until));
  }

  /// Makes the process crash after this many more disk operations have completed.
  public void crashAfter(long operations) {
    crashAt = disk.completed() + operations;
  }

  /// Ends the process and cuts the power immediately. `loss` determines what happens to writes that
  /// were not synced.
  public void losePower(PowerLoss loss) {
    endProcess();
    disk.losePower(loss);
  }

  /// Ends the process and cuts the power. Which of the unsynced writes survive is chosen at random.
  public void losePower() {
    endProcess();
    disk.losePower();
  }

  /// Kills the process. The operating system keeps running, and flushes all cached writes to the
  /// disk before any later power loss.
  public void kill() {
    endProcess();
    disk.kill();
  }

  private void endProcess() {
    incarnation++;
    crashAt = Long.MAX_VALUE;
  }

  private void crashWhenDue() {
    if (disk.completed() >= crashAt) {
      throw new Crashed();
    }
  }
}

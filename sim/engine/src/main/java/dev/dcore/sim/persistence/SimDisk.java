package dev.dcore.sim.persistence;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.sim.costs.Hardware;
import dev.dcore.sim.persistence.SimFile.Change;
import dev.dcore.sim.time.EventQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated data directory with the failure modes of real disks. It outlives the processes that
/// use it, and guarantees no more than [Disk] does.
///
/// - Unsynced data is readable until a power loss. Each sector is then independently kept, lost or
///   torn at any byte. Unsynced file lengths and names may be lost too ([PowerLoss]).
/// - An operation that is in flight at a crash may or may not take effect. A write may be partial.
/// - Tests can make reads, writes and syncs fail ([DiskFaults]). After a failed sync, some changes
///   stay readable but never become durable, even if the sync is retried.
/// - The disk can fill up, slow down, stall, hang, flip bits and misdirect writes ([DiskDamage]).
///
/// Each process calls [#open] to get its own [Disk] handle, called a *port*. All randomness comes
/// from [Choices], so a seed reproduces it. Confined to the thread of its event queue.
@Internal
public final class SimDisk {
  /// The usual sector size.
  public static final int SECTOR_BYTES = 512;

  private final EventQueue queue;
  private final int sectorBytes;
  private final SimDirectory directory = new SimDirectory();
  private final DiskCounts counts = new DiskCounts();
  private final RandomPowerLoss random;
  private final DiskDamage damage;
  private final FaultInjector injector;
  private final SimState state;

  /// The port of the running process, or null if there is none.
  private @Nullable SimPort port;

  /// Numbers the operations in order of submission.
  private long ordinal;

  /// The cost model of the machine, or null if latencies are random.
  private @Nullable Hardware hardware;

  private int machine;
  private long completed;
  private boolean failed;
  private long capacityBytes = Long.MAX_VALUE;
  private long slowNanos;
  private boolean hanging;

  /// The completions that are held back while the disk hangs.
  private final List<Runnable> heldCompletions = new ArrayList<>();

  public SimDisk(EventQueue queue, Choices choices) {
    this(queue, choices, SECTOR_BYTES);
  }

  /// @param sectorBytes the unit that a power loss keeps or drops; 4,096 on some disks
  public SimDisk(EventQueue queue, Choices choices, int sectorBytes) {
    Invariant.check(sectorBytes > 0, "sectorBytes must be positive");
    this.queue = queue;
    this.sectorBytes = sectorBytes;
    this.random = new RandomPowerLoss(choices);
    this.damage = new DiskDamage(directory, sectorBytes, counts);
    this.injector = new FaultInjector(choices, counts);
    this.state = new SimState(choices.choice("state-full"));
  }

  /// Returns the port for a new process. The previous process receives no more completions.
  public Disk open(Consumer<DiskEvent> sink) {
    detach();
    state.crash();
    failed = false;
    SimPort opened = new SimPort(this, queue, injector, sink);
    port = opened;
    return opened;
  }

  /// Makes later operations take their latency from a hardware cost model, instead of choosing it
  /// at random.
  ///
  /// @param index the number of this disk's machine in the model
  public void charge(Hardware costModel, int index) {
    hardware = costModel;
    machine = index;
  }

  /// Returns a simulated storage engine on this disk, which stands in for RocksDB.
  public OrderedBytes state() {
    return state;
  }

  /// Returns whether random failures are enabled, or an operation of the current process has
  /// failed. The second case matters because a process may react to a failure only after injection
  /// has stopped.
  public boolean failing() {
    return injector.failing() || failed;
  }

  /// Makes each later operation fail with this probability.
  public void failWith(double probability) {
    injector.set(DiskFaults.failing(probability));
  }

  /// Sets the fault probabilities of later operations.
  public void failWith(DiskFaults faults) {
    injector.set(faults);
  }

  /// Makes every later operation on this file fail.
  public void breakFile(String name) {
    injector.breakFile(name);
  }

  /// Adds this latency to each later operation. 0 makes the disk fast again.
  public void slowDown(long nanos) {
    slowNanos = nanos;
  }

  public boolean isSlow() {
    return slowNanos > 0;
  }

  /// Returns how many operations of the running process have not completed yet.
  public int operationsInFlight() {
    return port == null ? 0 : port.operationsInFlight();
  }

  /// Makes the disk hang. No operation completes until [#answer] is called.
  public void hang() {
    hanging = true;
    counts.add(DiskFault.STALLED);
  }

  /// Ends a hang, and delivers the held completions.
  public void answer() {
    hanging = false;
    List<Runnable> completions = List.copyOf(heldCompletions);
    heldCompletions.clear();
    completions.forEach(each -> queue.at(queue.nowNanos(), each));
  }

  /// Holds back a completion if the disk hangs, and returns whether it did.
  boolean deferIfHanging(Runnable completion) {
    if (hanging) {
      heldCompletions.add(completion);
    }
    return hanging;
  }

  /// Limits the total size of all files, including preallocated space.
  public void capacity(long bytes) {
    capacityBytes = bytes;
  }

  /// Sets the capacity so that this many bytes are free.
  public void leave(long spareBytes) {
    capacity(usedBytes() + spareBytes);
  }

  /// Kills the process. Some of its operations in flight still take effect. For each file, the last
  /// of those may be a partial write.
  public void kill() {
    kill(random.next());
    counts.add(DiskFault.KILLED);
  }

  /// Cuts the power. Unsynced changes are kept, torn or lost at random.
  public void losePower() {
    losePower(random.next());
  }

  /// Cuts the power.
  ///
  /// @param powerLoss the policy that decides which unsynced changes survive
  public void losePower(PowerLoss powerLoss) {
    kill(powerLoss);
    counts.add(DiskFault.POWER_LOST);
    counts.add(DiskFault.NAME_LOST, directory.losePower(powerLoss));
    Change.Written last = lastWrite();
    long lastOrdinal = last == null ? 0 : last.ordinal();
    CrashOutcome outcome = new CrashOutcome(powerLoss, sectorBytes, lastOrdinal, counts);
    directory.visible().forEach(outcome::losePower);
  }

  /// Erases everything, as if the disk had been replaced.
  public void wipe() {
    detach();
    state.clear();
    state.flush();
    directory.clear();
  }

  /// Returns the object with which a test can corrupt data that is already on the disk.
  public DiskDamage damage() {
    return damage;
  }

  /// Returns the counts of all faults so far.
  public DiskCounts counts() {
    return counts;
  }

  /// Returns the silent corruption (bit rot) that has been injected during syncs. Each entry gives
  /// the name that its file had at the time.
  public List<DiskDamage.Done> rots() {
    return injector.rots();
  }

  /// Returns the number of completed operations, including failed ones.
  public long completed() {
    return completed;
  }

  /// Returns the length of the last unsynced write, or 0 if there is none.
  public int lastWriteBytes() {
    Change.Written last = lastWrite();
    return last == null ? 0 : last.bytes().length;
  }

  /// Returns the content of all files, as reads see it.
  public SortedMap<String, byte[]> image() {
    SortedMap<String, byte[]> image = new TreeMap<>();
    directory
        .visible()
        .forEach((name, file) -> image.put(name, file.read(0, Math.toIntExact(file.length()))));
    return image;
  }

  /// Replaces all files with the given content, as if it had been synced. It does not affect
  /// [#state].
  public void load(Map<String, byte[]> image) {
    detach();
    directory.clear();
    image.forEach(directory::load);
  }

  SimDirectory names() {
    return directory;
  }

  FaultInjector injector() {
    return injector;
  }

  /// Chooses how long a sync takes, and counts the sync as completed. Returns -1 while the disk
  /// hangs.
  long drawSyncNanos() {
    completed++;
    return hanging ? -1 : endNanos(queue.nowNanos(), true) - queue.nowNanos();
  }

  /// Returns the completion time of an operation that may start at `beginNanos`.
  long endNanos(long beginNanos, boolean sync) {
    long end =
        hardware == null
            ? beginNanos + injector.latencyNanos()
            : hardware.diskEndNanos(machine, beginNanos, sync);
    return end + slowNanos + injector.stallNanos();
  }

  int sectorBytes() {
    return sectorBytes;
  }

  long nextOrdinal() {
    return ++ordinal;
  }

  void onCompleted(DiskEvent event) {
    completed++;
    failed |= event instanceof DiskEvent.Failed;
  }

  /// Returns the free space.
  long spaceBytes() {
    if (capacityBytes == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    return Math.max(0, capacityBytes - usedBytes());
  }

  private long usedBytes() {
    return directory.files().stream().mapToLong(SimFile::length).sum();
  }

  private void kill(PowerLoss powerLoss) {
    SimPort oldPort = detach();
    if (oldPort != null) {
      counts.add(DiskFault.UNDER_WAY_DONE, oldPort.applySomeInFlight(powerLoss));
    }
  }

  private @Nullable SimPort detach() {
    SimPort oldPort = port;
    port = null;
    if (oldPort != null) {
      oldPort.close();
    }
    return oldPort;
  }

  private Change.@Nullable Written lastWrite() {
    Change.Written latest = null;
    for (SimFile file : directory.files()) {
      Change.Written last = file.lastWrite();
      if (last != null && (latest == null || last.ordinal() > latest.ordinal())) {
        latest = last;
      }
    }
    return latest;
  }
}

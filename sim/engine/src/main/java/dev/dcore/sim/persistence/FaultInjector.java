package dev.dcore.sim.persistence;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Decides at random how long each disk operation takes and whether it fails, using the
/// probabilities in the current [DiskFaults]. Every decision comes from a named random stream
/// ([Choice]), so the same seed reproduces it.
final class FaultInjector {
  private static final long LATENCY_MIN_NANOS = 50_000;
  private static final long LATENCY_MAX_NANOS = 5_000_000;

  private final Choice latency;
  private final Choice stall;
  private final Choice failure;
  private final Choice partial;
  private final Choice survivesFailedSync;
  private final Choice rot;
  private final Choice place;
  private final DiskCounts counts;

  /// The files on which every operation fails.
  private final Set<String> broken = new TreeSet<>();

  private DiskFaults faults = DiskFaults.NONE;
  private final List<DiskDamage.Done> rots = new ArrayList<>();

  FaultInjector(Choices choices, DiskCounts counts) {
    this.latency = choices.choice("latency");
    this.stall = choices.choice("stalls");
    this.failure = choices.choice("operation-fails");
    this.partial = choices.choice("failed-write-done");
    this.survivesFailedSync = choices.choice("failed-sync-kept");
    this.rot = choices.choice("rots");
    this.place = choices.choice("rot-place");
    this.counts = counts;
  }

  void set(DiskFaults next) {
    faults = next;
  }

  void breakFile(String name) {
    broken.add(name);
  }

  boolean failing() {
    return faults.readFails() > 0 || faults.writeFails() > 0 || faults.syncFails() > 0;
  }

  DiskCounts counts() {
    return counts;
  }

  long latencyNanos() {
    return latency.between(LATENCY_MIN_NANOS, LATENCY_MAX_NANOS);
  }

  long stallNanos() {
    if (stall.chance(faults.stalls())) {
      counts.add(DiskFault.STALLED);
      return DiskFaults.STALL.toNanos();
    }
    return 0;
  }

  boolean readFails(String name) {
    return fails(DiskFault.READ_FAILED, name, faults.readFails());
  }

  boolean writeFails(String name) {
    return fails(DiskFault.WRITE_FAILED, name, faults.writeFails());
  }

  boolean syncFails(String name) {
    return fails(DiskFault.SYNC_FAILED, name, faults.syncFails());
  }

  boolean directorySyncFails(String name) {
    return fails(DiskFault.DIRECTORY_SYNC_FAILED, name, faults.syncFails());
  }

  private boolean fails(DiskFault fault, String name, double probability) {
    boolean fails = failure.chance(probability) || broken.contains(name);
    counts.add(fault, fails ? 1 : 0);
    return fails;
  }

  /// Randomly decides how many bytes of a failing write are applied.
  int partialWriteBytes(String name, int bytes) {
    return broken.contains(name) ? 0 : partial.below(bytes + 1);
  }

  /// Returns the random stream that decides whether a change survives a failed sync.
  Choice survivesFailedSync() {
    return survivesFailedSync;
  }

  /// Randomly decides whether a sync writes a sector to the wrong place.
  boolean misdirects() {
    return rot.chance(faults.misdirected());
  }

  /// Randomly decides whether a sync flips a bit of durable data.
  boolean flips() {
    return rot.chance(faults.rots());
  }

  /// Records *rot*: silent corruption that a sync caused.
  void onRot(DiskFault fault, DiskDamage.Done... places) {
    rots.addAll(List.of(places));
    counts.add(fault);
  }

  List<DiskDamage.Done> rots() {
    return List.copyOf(rots);
  }

  /// Returns the random stream that decides where a sync corrupts data.
  Choice place() {
    return place;
  }
}

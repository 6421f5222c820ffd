package dev.dcore.sim.product;

import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.scenario.Operator;
import dev.dcore.sim.time.EventQueue;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state that all workloads of a [ProductScenario] run share: the current stage, and the events
/// that weaken a guarantee. Those events are a frozen process, a restore from a backup, and the
/// loss of a node's files. A checker may excuse a violation only if such an event affected that
/// node at that time.
///
/// An *incarnation* is one lifetime of a node's process. An *era* is the life of the store between
/// two restores. In a *split brain*, both the restored store and the old store accept writes,
/// because a majority of the old voters has not learned of the restore. An *activity* is an
/// operation that a workload repeats.
final class RunState implements Observer {
  private static final long NEVER = Long.MIN_VALUE;

  enum Stage {
    /// Workloads run while faults are injected and the operator performs maintenance.
    FAULTS,
    /// Workloads start no new requests, which could otherwise hide work that is stuck.
    QUIESCING,
    /// Each activity of each node has to succeed once more.
    LAST_ROUND
  }

  private record Freeze(long beginNanos, long endNanos) {
    static final Freeze NONE = new Freeze(NEVER, NEVER);

    /// Returns whether this freeze affected the incarnation at or after the given time. It does not
    /// affect an incarnation that started after the freeze began, because that incarnation cannot
    /// hold a lease from before the freeze.
    boolean affected(Incarnation incarnation, long sinceNanos) {
      return beginNanos >= incarnation.begunNanos && endNanos >= sinceNanos;
    }
  }

  private final EventQueue queue;
  private final double slowWorkFraction;
  private final SortedMap<String, Integer> counts = new TreeMap<>();
  private final Map<String, Exception> failures = new TreeMap<>();
  private Stage stage = Stage.FAULTS;

  // Each node's latest pause, by node name. A paused process is frozen, but its clock keeps
  // running.
  private final Map<String, Freeze> paused = new TreeMap<>();

  /// Each node's latest suspension, by node name. A suspension freezes both the process and its
  /// clock.
  private final Map<String, Freeze> suspended = new TreeMap<>();

  private final Map<String, Integer> fileLosses = new TreeMap<>();

  /// When the last *disturbance* ends: a fault or an operator's action that could make a node's
  /// session expire.
  private long disturbedUntilNanos = NEVER;

  /// When the backup began. A restore can undo any write that was acknowledged later.
  private long backupNanos = Long.MAX_VALUE;

  /// When the last restore took effect; `Long.MAX_VALUE` during a split brain.
  private long restoredNanos = NEVER;

  /// When the last split brain ended; `Long.MAX_VALUE` while it lasts.
  private long splitBrainEndNanos = NEVER;

  private int era;
  private int restores;
  private int fillerWrites;
  private @Nullable String slowNode;

  /// Creates the state for a new run.
  ///
  /// @param slowWorkFraction the fraction of handlers and lock holders that take very long
  RunState(EventQueue queue, double slowWorkFraction) {
    this.queue = queue;
    this.slowWorkFraction = slowWorkFraction;
  }

  double slowWorkFraction() {
    return slowWorkFraction;
  }

  void onSlowWork(Incarnation incarnation) {
    slowNode = incarnation.name;
  }

  /// Returns the node that most recently began slow work. The scenario prefers this node when it
  /// injects an outage, so that the node's leases expire while it is working.
  Optional<String> slowNode() {
    return Optional.ofNullable(slowNode);
  }

  Stage stage() {
    return stage;
  }

  void enter(Stage next) {
    stage = next;
  }

  void count(String activity, int times) {
    counts.merge(activity, times, Integer::sum);
  }

  /// How often each activity succeeded.
  SortedMap<String, Integer> counts() {
    return counts;
  }

  void failed(Incarnation incarnation, String activity, Exception failure) {
    failures.put(incarnation + " " + activity, failure);
  }

  Optional<Exception> lastFailure(Incarnation incarnation, String activity) {
    return Optional.ofNullable(failures.get(incarnation + " " + activity));
  }

  // ---------------------------------------------------------------------------------------- faults

  @Override
  public void struck(Fault fault) {
    long end = queue.nowNanos() + fault.nanos();
    switch (fault.kind()) {
      case Operator.KIND, "duplication", "reordering", "slow network", "clock drift" -> {
        return; // None of these can make a session expire.
      }
      case "pause" -> paused.put(fault.victim(), new Freeze(queue.nowNanos(), end));
      case "suspend" -> suspended.put(fault.victim(), new Freeze(queue.nowNanos(), end));
      default -> {}
    }
    disturbedUntilNanos = Math.max(disturbedUntilNanos, end);
  }

  /// Records that something has just happened that could make a node's session expire.
  void recordDisturbance() {
    disturbedUntilNanos = Math.max(disturbedUntilNanos, queue.nowNanos());
  }

  /// Records a disturbance that lasts until the run ends.
  void disturbFromNowOn() {
    disturbedUntilNanos = Long.MAX_VALUE;
  }

  boolean isDisturbedSince(long nanos) {
    return disturbedUntilNanos >= nanos;
  }

  /// Whether the process was frozen while its clock kept running.
  boolean wasPausedSince(Incarnation incarnation, long nanos) {
    return paused.getOrDefault(incarnation.name, Freeze.NONE).affected(incarnation, nanos);
  }

  /// Whether the process was frozen together with its clock.
  boolean wasSuspendedSince(Incarnation incarnation, long nanos) {
    return suspended.getOrDefault(incarnation.name, Freeze.NONE).affected(incarnation, nanos);
  }

  /// Records that the node has lost the files of its reliable channels.
  void loseFiles(String node) {
    fileLosses.merge(node, 1, Integer::sum);
  }

  /// How often the node has lost those files so far.
  int fileLosses(String node) {
    return fileLosses.getOrDefault(node, 0);
  }

  // -------------------------------------------------------------------------------------- restores

  /// Records an attempt to write the backup that all restores of this run use.
  void beginBackup() {
    backupNanos = queue.nowNanos();
  }

  /// Records a restore, which starts a new era. The old store must no longer have a majority.
  void restore() {
    era++;
    restores += isSplitBrain() ? 0 : 1;
    restoredNanos = queue.nowNanos();
  }

  /// Starts a split brain, which counts as an era of its own.
  void beginSplitBrain() {
    era++;
    restores++;
    restoredNanos = Long.MAX_VALUE;
    splitBrainEndNanos = Long.MAX_VALUE;
  }

  /// Ends the split brain: the old voters have learned of the restore. Leases that they granted may
  /// stay valid a while longer.
  void endSplitBrain() {
    restore();
    splitBrainEndNanos = restoredNanos;
  }

  boolean isSplitBrain() {
    return splitBrainEndNanos == Long.MAX_VALUE;
  }

  /// Whether this incarnation ran during a split brain, at or after the given time.
  boolean sawSplitBrainSince(Incarnation incarnation, long nanos) {
    return splitBrainEndNanos >= Math.max(nanos, incarnation.begunNanos);
  }

  int restores() {
    return restores;
  }

  /// Returns the number of the current era.
  int era() {
    return era;
  }

  /// Whether a restore may have undone a write that was called and acknowledged at these times.
  boolean mayBeUndone(long calledNanos, long answeredNanos) {
    return answeredNanos >= backupNanos && calledNanos <= restoredNanos;
  }

  /// Counts an attempt to put or delete one of the keys with which the simulated operator fills the
  /// store.
  void onFillerWrite() {
    fillerWrites++;
  }

  int fillerWrites() {
    return fillerWrites;
  }
}

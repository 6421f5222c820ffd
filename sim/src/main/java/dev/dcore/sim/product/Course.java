package dev.dcore.sim.product;

import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.time.EventQueue;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The course of one run: its stage, and the events under which the manual promises less. These are
/// a process that stands still, a restore, and the loss of a node's files.
final class Course implements Observer {
  private static final long NEVER = Long.MIN_VALUE;

  enum Stage {
    /// Programs work, while faults strike and the operator acts.
    BUSY,
    /// Programs begin nothing, so that new work cannot cover what was left undone.
    RESTING,
    /// Each activity of each node has to succeed once more.
    LAST_ROUND
  }

  private final EventQueue time;
  private final double slowShare;
  private final SortedMap<String, Integer> counts = new TreeMap<>();
  private final Map<String, String> failures = new TreeMap<>();
  private Stage stage = Stage.BUSY;

  // When each last ended or will end, by the node's name.
  private final Map<String, Long> paused = new TreeMap<>();
  private final Map<String, Long> suspended = new TreeMap<>();
  private final Map<String, Long> filesLost = new TreeMap<>();

  private long disturbedUntilNanos = NEVER;
  private long backupNanos = Long.MAX_VALUE;
  private long restoredNanos = NEVER;
  private long hurriedNanos = NEVER;
  private int era;
  private String dawdler = "";

  /// @param slowShare of the handlers and holders that take very long
  Course(EventQueue time, double slowShare) {
    this.time = time;
    this.slowShare = slowShare;
  }

  double slowShare() {
    return slowShare;
  }

  void dawdles(Life life) {
    dawdler = life.name;
  }

  /// The node that last began to take very long, or empty. Its leases are the ones worth ending.
  String dawdler() {
    return dawdler;
  }

  Stage stage() {
    return stage;
  }

  void enter(Stage next) {
    stage = next;
  }

  void count(String what, int times) {
    counts.merge(what, times, Integer::sum);
  }

  /// How often each activity succeeded.
  SortedMap<String, Integer> counts() {
    return counts;
  }

  void failed(Life life, String what, Exception why) {
    failures.put(life + " " + what, ": " + why.getMessage());
  }

  /// The last failure of an activity after a colon, or empty.
  String failure(Life life, String what) {
    return failures.getOrDefault(life + " " + what, "");
  }

  // ---------------------------------------------------------------------------------------- faults

  @Override
  public void struck(Fault fault) {
    long end = time.nowNanos() + fault.nanos();
    switch (fault.kind()) {
      case Operator.KIND -> {
        return;
      }
      case "pause" -> paused.merge(fault.victim(), end, Math::max);
      case "suspend" -> suspended.merge(fault.victim(), end, Math::max);
      default -> {}
    }
    disturbedUntilNanos = Math.max(disturbedUntilNanos, end);
  }

  /// Something other than an orderly change happens now.
  void disturb() {
    disturbedUntilNanos = Math.max(disturbedUntilNanos, time.nowNanos());
  }

  boolean isDisturbedSince(long nanos) {
    return disturbedUntilNanos >= nanos;
  }

  /// Whether the process stood still while its clock went on.
  boolean wasPausedSince(String node, long nanos) {
    return paused.getOrDefault(node, NEVER) >= nanos;
  }

  /// Whether the process stood still together with its clock.
  boolean wasSuspendedSince(String node, long nanos) {
    return suspended.getOrDefault(node, NEVER) >= nanos;
  }

  /// The node has lost the files of its reliable channels.
  void loseFiles(String node) {
    filesLost.put(node, time.nowNanos());
  }

  boolean hasLostFilesSince(String node, long nanos) {
    return filesLost.getOrDefault(node, NEVER) >= nanos;
  }

  // -------------------------------------------------------------------------------------- restores

  /// The backup begins from which all restores of this run are made.
  void beginBackup() {
    backupNanos = time.nowNanos();
  }

  /// No replica of the old era runs any more.
  ///
  /// @param hurried whether the next era begins before the leases of running programs have ended
  void restore(boolean hurried) {
    era++;
    restoredNanos = time.nowNanos();
    hurriedNanos = hurried ? restoredNanos : hurriedNanos;
  }

  /// The number of restores so far.
  int era() {
    return era;
  }

  /// Whether a restore may have taken back a write that was made between these times.
  boolean mayBeUndone(long calledNanos, long answeredNanos) {
    return answeredNanos >= backupNanos && calledNanos <= restoredNanos;
  }

  /// Whether this life ran through a restore that did not wait for its leases.
  boolean wasOvertakenSince(Life life, long nanos) {
    return hurriedNanos >= Math.max(nanos, life.begunNanos);
  }
}

package dev.dcore.kernel.internal.membership.swim;

/// Lifeguard's local health multiplier (section IV-A), which memberlist calls awareness. To a slow
/// or isolated node, healthy members look dead. Each sign of a local fault therefore raises the
/// score, and each successful probe lowers it. A higher score lengthens the node's probe period and
/// timeouts.
///
/// Invariant: `0 <= score <= scoreMax`.
final class LocalHealth {
  private final int scoreMax;
  private int score;

  /// Creates an instance with a score of 0.
  ///
  /// @param scoreMax the highest score; 0 disables the multiplier
  LocalHealth(int scoreMax) {
    this.scoreMax = scoreMax;
  }

  /// Returns the score, which is 0 for a healthy node.
  int score() {
    return score;
  }

  /// Multiplies a period or timeout by `score + 1`.
  long scale(long nanos) {
    return nanos * (score + 1);
  }

  /// Records that a probe succeeded.
  void onProbeSucceeded() {
    score = Math.max(0, score - 1);
  }

  /// Records that a probe failed, even though other members were asked to ping the target on this
  /// node's behalf. Each of them should have replied with a negative acknowledgement (nack). Only
  /// missing nacks raise the score: if all arrived, this node's network works and the target is at
  /// fault.
  void onProbeFailed(int missedNacks) {
    add(missedNacks);
  }

  /// Records that a probe failed when no nacks were expected.
  void onProbeFailedWithoutNacks() {
    add(1);
  }

  /// Records that another member suspected this node, which had to refute the suspicion.
  void onSuspicionRefuted() {
    add(1);
  }

  /// Records that this process was paused.
  void onPaused() {
    add(1);
  }

  private void add(int delta) {
    score = Math.min(scoreMax, score + delta);
  }
}

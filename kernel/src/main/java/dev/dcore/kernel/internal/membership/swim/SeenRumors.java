package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Mix;

/// Remembers recently processed gossip, so that duplicates can be dropped with one lookup. Each
/// rumor arrives about a dozen times. The cache covers [Accusation]s (SWIM's Suspect and Confirm)
/// and [GrayReport]s (reports that most direct pings to a member fail).
///
/// The cache is direct-mapped and stores fingerprints. An evicted rumor is simply processed in full
/// when it next arrives.
///
/// Invariant: applying a cached rumor again would change nothing. To preserve this, the cache is
/// cleared whenever a member is removed from the member table.
final class SeenRumors {
  /// Number of cache entries. A cluster of 1,000 with packet loss gossips a few hundred rumors at a
  /// time.
  private static final int CAPACITY = 1 << 10;

  /// Allocated on first use, because most nodes of a healthy cluster never receive an accusation.
  private long[] fingerprints = {};

  /// Returns a fingerprint, which is never 0. Two different accusations collide with probability
  /// 2^-63.
  static long fingerprint(Accusation accusation) {
    long content = MemberIndex.rank(accusation.incarnation(), accusation.state());
    return fingerprint(accusation.target(), accusation.accuser(), content);
  }

  /// Returns a fingerprint, which is never 0.
  static long fingerprint(GrayReport report) {
    long content = MemberIndex.rank(report.incarnation(), MemberState.ALIVE);
    return fingerprint(report.target(), report.doubter(), Mix.combine(content, report.epoch()));
  }

  private static long fingerprint(NodeId target, NodeId reporter, long content) {
    return Mix.combine(Mix.combine(fingerprint(target), fingerprint(reporter)), content) | 1;
  }

  private static long fingerprint(NodeId id) {
    return Mix.finish(id.high()) ^ id.low();
  }

  boolean has(long fingerprint) {
    return fingerprints.length > 0 && fingerprints[index(fingerprint)] == fingerprint;
  }

  void add(long fingerprint) {
    if (fingerprints.length == 0) {
      fingerprints = new long[CAPACITY];
    }
    fingerprints[index(fingerprint)] = fingerprint;
  }

  /// Called when a member is removed from the member table, because old rumors about it may then
  /// have an effect again.
  void clear() {
    fingerprints = new long[0];
  }

  private static int index(long fingerprint) {
    return (int) (fingerprint >>> 1) & (CAPACITY - 1);
  }
}

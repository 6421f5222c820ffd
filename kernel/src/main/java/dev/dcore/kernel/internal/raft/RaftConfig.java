package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.internal.base.Invariant;

/// The timeouts and memory limits of a Raft group.
///
/// A leader normally piggybacks a new commit index on its next append. If no append follows within
/// `noticeNanos`, it sends the index in a separate message, called a *notice*. An idle leader
/// expects no further append, so it notifies its learners (non-voting replicas) at once. If it has
/// no learners, it notifies the voters at once.
///
/// Enabling notices also changes when learners receive an entry: they receive it only after a
/// majority of the voters has stored it.
///
/// @param electionNanos the minimum election timeout. Each actual timeout is chosen at random
///   between this value and twice this value. A leader steps down if no majority replies for this
///   long
/// @param heartbeatNanos the interval between heartbeats
/// @param messageBytesMax the maximum size of the entries in one append; a single larger entry is
///   still sent
/// @param flightMessagesMax the maximum number of unacknowledged appends per follower
/// @param flightBytesMax the maximum size of unacknowledged entries per follower
/// @param waitingBytesMax the limit on the *backlog*: the entries that are not yet both durable and
///   applied. Above it, a leader rejects proposals. A follower ignores appends above twice the
///   limit
/// @param keptBytesMax the maximum size of applied entries cached for lagging followers; older
///   entries are read from disk
/// @param noticeNanos how long the leader waits for an append before it sends a notice. 0 disables
///   notices, so that the commit index is sent with the next append or heartbeat
public record RaftConfig(
    long electionNanos,
    long heartbeatNanos,
    int messageBytesMax,
    int flightMessagesMax,
    int flightBytesMax,
    long waitingBytesMax,
    long keptBytesMax,
    long noticeNanos) {
  /// The default settings: an election timeout of 500 ms, and a heartbeat every 100 ms.
  ///
  /// A failover takes one to two election timeouts plus a round trip or two. Five heartbeats fit
  /// into a timeout, so neither a few lost heartbeats nor a pause of a few hundred milliseconds
  /// causes an election. Twice as many heartbeats would cost an idle leader 1 % of a core.
  public static final RaftConfig DEFAULT =
      new RaftConfig(500_000_000, 100_000_000, 256 << 10, 16, 2 << 20, 16L << 20, 16L << 20);

  /// The `noticeNanos` that real nodes use. A client on the same machine sends its next write
  /// within this time, so back-to-back writes need no notices.
  public static final long NOTICE_NANOS = 500_000;

  private static final int HEARTBEATS_PER_ELECTION = 5;

  /// The ratio of the election timeout to [#exitNanos], the interval at which voters take turns to
  /// campaign after the leader's process exits. The ratio exceeds [Configuration#VOTERS_MAX], so
  /// that every voter gets a turn within one election timeout.
  private static final int EXITS_PER_ELECTION = 25;

  /// Creates a configuration with notices disabled.
  public RaftConfig(
      long electionNanos,
      long heartbeatNanos,
      int messageBytesMax,
      int flightMessagesMax,
      int flightBytesMax,
      long waitingBytesMax,
      long keptBytesMax) {
    this(
        electionNanos,
        heartbeatNanos,
        messageBytesMax,
        flightMessagesMax,
        flightBytesMax,
        waitingBytesMax,
        keptBytesMax,
        0);
  }

  public RaftConfig withNotice(long nanos) {
    return new RaftConfig(
        electionNanos,
        heartbeatNanos,
        messageBytesMax,
        flightMessagesMax,
        flightBytesMax,
        waitingBytesMax,
        keptBytesMax,
        nanos);
  }

  /// Returns a copy with a different election timeout. The heartbeat interval becomes a fifth of
  /// that timeout, but never longer than the default interval. The cap ensures that a follower that
  /// is configured with a shorter timeout still hears from its leader in time.
  public RaftConfig withElection(long nanos) {
    return new RaftConfig(
        nanos,
        Math.min(nanos / HEARTBEATS_PER_ELECTION, DEFAULT.heartbeatNanos),
        messageBytesMax,
        flightMessagesMax,
        flightBytesMax,
        waitingBytesMax,
        keptBytesMax,
        noticeNanos);
  }

  /// Returns the short timeout used for fast failover when the leader's process exits. A leader
  /// that refuses connections and is silent for this long is presumed to have exited. The voters
  /// then campaign one after another, at this interval. The value must cover a round trip, so it
  /// scales with the election timeout.
  public long exitNanos() {
    return electionNanos / EXITS_PER_ELECTION;
  }

  /// Returns the election timeout of a learner, which is capped at the default. On a timeout, a
  /// learner only looks for the leader, so a short timeout cannot disrupt the group.
  long learnerNanos() {
    return Math.min(electionNanos, DEFAULT.electionNanos);
  }

  public RaftConfig {
    Invariant.check(
        heartbeatNanos > 0 && electionNanos >= 4 * heartbeatNanos,
        "heartbeatNanos must be positive, and electionNanos at least four times as long");
    Invariant.check(
        messageBytesMax > 0 && flightMessagesMax > 0,
        "messageBytesMax and flightMessagesMax must be positive");
    Invariant.check(
        flightBytesMax >= messageBytesMax, "flightBytesMax must be at least messageBytesMax");
  }
}

package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.raft.RaftConfig;
import java.util.ArrayDeque;
import java.util.Deque;

/// Detects a leader whose disk lags behind its followers, so that it can transfer its leadership.
/// The followers can commit without the leader's disk, but the group then tolerates one fewer
/// failure, and writes must wait once the leader's backlog is full.
///
/// The watchdog fires if this node's disk still lacks an entry more than an election timeout after
/// a majority had it, unless the majority was nearly as slow. Time is measured in heartbeats, so
/// that a pause of the whole process is not mistaken for a slow disk.
final class DiskWatchdog {
  /// The lag must also exceed the majority's time for the entry by this factor. Among equally slow
  /// disks, any one may be a whole batch behind, and an election would only stop the writes.
  private static final int LAG_FACTOR = 3;

  /// The last index of the log at one heartbeat.
  ///
  /// @param appended the number of that heartbeat
  /// @param replicated the first heartbeat at which a majority had the entry; 0 until then
  private record Sample(long index, long appended, long replicated) {}

  private final RaftConfig config;

  /// The samples, oldest first. Each has an entry of its own in the leader's bounded backlog.
  private final Deque<Sample> awaitingMajority = new ArrayDeque<>();

  private final Deque<Sample> awaitingDisk = new ArrayDeque<>();

  private long heartbeats;
  private long sampledTerm;
  private long sampledIndex;

  DiskWatchdog(RaftConfig config) {
    this.config = config;
  }

  /// Called at each heartbeat of a leader.
  ///
  /// @param majorityIndex the last index that a majority holds
  /// @param durable the last index on this node's disk
  /// @return whether to transfer the leadership
  boolean onHeartbeat(long term, long lastIndex, long majorityIndex, long durable) {
    heartbeats++;
    if (term != sampledTerm) {
      sampledTerm = term;
      sampledIndex = 0;
      awaitingMajority.clear();
      awaitingDisk.clear();
    }
    if (lastIndex > sampledIndex) {
      sampledIndex = lastIndex;
      awaitingMajority.add(new Sample(lastIndex, heartbeats, 0));
    }
    while (!awaitingMajority.isEmpty() && awaitingMajority.getFirst().index() <= majorityIndex) {
      Sample sample = awaitingMajority.removeFirst();
      awaitingDisk.add(new Sample(sample.index(), sample.appended(), heartbeats));
    }
    while (!awaitingDisk.isEmpty() && awaitingDisk.getFirst().index() <= durable) {
      awaitingDisk.removeFirst();
    }
    return !awaitingDisk.isEmpty() && isOverdue(awaitingDisk.getFirst());
  }

  private boolean isOverdue(Sample sample) {
    long lag = heartbeats - sample.replicated() + 1;
    return lag * config.heartbeatNanos() > config.electionNanos()
        && lag > LAG_FACTOR * (sample.replicated() - sample.appended());
  }
}

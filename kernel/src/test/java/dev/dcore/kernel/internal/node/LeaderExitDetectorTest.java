package dev.dcore.kernel.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.RaftConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LeaderExitDetectorTest implements LeaderExitDetector.Outputs {
  private static final NodeId LEADER = new NodeId(1, 2);
  private static final RaftConfig CONFIG = RaftConfig.DEFAULT;

  private final LeaderExitDetector detector = new LeaderExitDetector(CONFIG, this);
  private long nowNanos;
  private int reconnects;
  private int exits;

  @BeforeEach
  void follows() {
    detector.onLeader(LEADER, 1);
  }

  /// This happens, for example, when the peer's certificate is rejected.
  @Test
  void streamsThatKeepBreakingCauseAFewConnectionsAndNoReport() {
    for (int i = 0; i < 100; i++) {
      detector.onStreamClosed(nowNanos, LEADER);
      pass(CONFIG.heartbeatNanos());
    }

    assertEquals(LeaderExitDetector.RECONNECTS_MAX, reconnects);
    assertEquals(0, exits);
  }

  @Test
  void refusalsAreReportedOnceUntilTheyPauseForAnElectionTimeout() {
    for (int i = 0; i < 100; i++) {
      refuse();
      pass(CONFIG.heartbeatNanos());
    }
    assertEquals(1, exits);
    assertEquals(0, reconnects);

    pass(CONFIG.electionNanos());
    refuse();
    pass(CONFIG.exitNanos());
    assertEquals(2, exits);
  }

  @Test
  void frameAfterARefusalMakesItCheckAgain() {
    refuse();
    detector.onFrame(LEADER);
    pass(CONFIG.exitNanos());
    assertEquals(0, exits);
    assertEquals(1, reconnects);

    refuse();
    detector.onFrame(new NodeId(1, 3));
    pass(CONFIG.exitNanos());
    assertEquals(1, exits);
  }

  @Test
  void newLeaderIsNotBlamedForTheOldOnesRefusal() {
    refuse();
    detector.onLeader(new NodeId(1, 3), 2);
    refuse();
    pass(CONFIG.exitNanos());

    assertEquals(0, exits);
  }

  private void refuse() {
    detector.onConnectionRefused(nowNanos, LEADER);
    detector.onStreamClosed(nowNanos, LEADER);
  }

  private void pass(long nanos) {
    nowNanos += nanos;
    detector.onWoken(nowNanos);
  }

  @Override
  public void reconnect(NodeId leader, long term) {
    reconnects++;
  }

  @Override
  public void exited(NodeId leader) {
    exits++;
  }
}

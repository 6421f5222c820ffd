package dev.dcore.kernel.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StreamFailureLogTest {
  private static final Address PEER = new Address("n1", 7000);
  private static final Address OTHER = new Address("n2", 7000);
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final List<TraceEvent> traced = new ArrayList<>();
  private final StreamFailureLog log = new StreamFailureLog(traced::add);

  @Test
  void aFullStreamIsReportedOncePerPeerAndEpisode() {
    for (int i = 0; i < 1_000; i++) {
      log.onRefused(i * SECOND / 100, PEER);
      log.onRefused(i * SECOND / 100, OTHER);
    }
    assertEquals(2, traced.size());

    log.onRefused(11 * SECOND + StreamFailureLog.EPISODE_GAP_NANOS, PEER);

    assertEquals(3, traced.size());
  }

  @Test
  void streamsThatKeepFailingToALiveMemberAreReportedOnce() {
    for (int i = 0; i < 60; i++) {
      log.onClosed(i * SECOND, PEER, "no connection", true);
    }

    assertEquals(List.of(new RuntimeTrace.StreamsFail(PEER.toString(), "no connection")), traced);
  }

  @Test
  void streamsToAStoppedMemberAreNotReported() {
    for (int i = 0; i < 60; i++) {
      log.onClosed(i * SECOND, PEER, "connection reset", i < 5);
    }

    assertEquals(List.of(), traced);
  }
}

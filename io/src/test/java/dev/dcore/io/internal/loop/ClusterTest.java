package dev.dcore.io.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.RealTime;
import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.swim.SuspicionConfig;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.transport.Address;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks that nodes in one process detect each other's joins, failures and restarts.
@Tag("real-time")
final class ClusterTest {
  private static final Set<Object> FORGIVEN =
      Set.of(MemberEvent.Kind.SUSPECTED, MemberEvent.Kind.REFUTED, MemberEvent.Kind.UPDATED);

  /// A suspicion lasts ten seconds, so that a few lost probes do not get a member declared dead.
  private static final SwimConfig PATIENT = TestNode.FAST.with(SuspicionConfig.fixed(100));

  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource
  void nodesSeeEachOtherAndTheDeathOfOne(TransportKind transport) throws StartFailed {
    try (TestNode n1 = TestNode.start(transport, "n1", directory);
        TestNode n2 = TestNode.start(transport, "n2", directory, n1.address());
        TestNode n3 = TestNode.start(transport, "n3", directory, n1.address())) {
      assertTrue(RealTime.await(() -> n1.seesAlive(3) && n2.seesAlive(3) && n3.seesAlive(3)));

      n3.stop();

      assertTrue(RealTime.await(() -> n1.sees("n3", MemberState.DEAD)));
      assertTrue(RealTime.await(() -> n2.sees("n3", MemberState.DEAD)));
    }
  }

  @Test
  void strangersNoiseDisturbsNoMember() throws StartFailed, IOException {
    try (TestNode n1 = TestNode.start(PATIENT, "n1", directory);
        TestNode n2 = TestNode.start(PATIENT, "n2", directory, n1.address());
        DatagramSocket stranger = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      assertTrue(RealTime.await(() -> n1.seesAlive(2) && n2.seesAlive(2)));
      int before = n1.deliveries().size();
      InetSocketAddress target = new InetSocketAddress(n1.address().host(), n1.address().port());
      Random random = new Random(7);

      for (int i = 0; i < 1_000; i++) {
        byte[] noise = new byte[random.nextInt(Transport.DATAGRAM_BYTES_MAX)];
        random.nextBytes(noise);
        if (noise.length > 4 && i % 2 == 0) {
          // A correct length prefix gets the noise further into the parser.
          ByteBuffer.wrap(noise).putInt(noise.length);
        }
        stranger.send(new DatagramPacket(noise, noise.length, target));
        if (i % 20 == 0) {
          try (Socket stream = new Socket(target.getAddress(), target.getPort())) {
            stream.getOutputStream().write(noise);
          }
        }
      }
      // Twenty probe periods are enough for an unresponsive member to become suspect.
      RealTime.pass(Duration.ofSeconds(2));

      assertTrue(
          RealTime.await(
              () -> n1.traces().stream().anyMatch(RuntimeTrace.FrameDropped.class::isInstance)));
      assertTrue(RealTime.await(() -> n1.seesAlive(2) && n2.seesAlive(2)));
      // The noise may push a probe out of the socket buffer, so a passing suspicion is tolerated.
      assertEquals(
          List.of(),
          n1.deliveries().stream()
              .skip(before)
              .filter(delivery -> !(delivery instanceof Delivery.Members))
              // The first stable view may arrive at any time; later ones follow a member change.
              .filter(delivery -> !(delivery instanceof Delivery.StableViewChanged))
              .filter(delivery -> !FORGIVEN.contains(kind(delivery)))
              .toList());
    }
  }

  @Test
  void restartedNodeIsTheSameMemberWithAHigherIncarnation() throws StartFailed {
    try (TestNode n1 = TestNode.start("n1", directory);
        TestNode n2 = TestNode.start("n2", directory, n1.address())) {
      assertTrue(RealTime.await(() -> n1.seesAlive(2)));
      Member before = n1.members().getLast();
      n2.stop();
      assertTrue(RealTime.await(() -> n1.sees("n2", MemberState.DEAD)));

      try (TestNode again = TestNode.start("n2", directory, n1.address())) {
        assertTrue(RealTime.await(() -> n1.seesAlive(2) && again.seesAlive(2)));
        Member after = n1.members().getLast();
        assertEquals(before.id(), after.id());
        assertTrue(after.incarnation() > before.incarnation());
      }
    }
  }

  /// No port is configured, so the seed must reuse the port that it picked before.
  @Test
  void clusterReformsAfterAllNodesRestart() throws StartFailed {
    Address seed;
    try (TestNode n1 = TestNode.start("n1", directory);
        TestNode n2 = TestNode.start("n2", directory, n1.address())) {
      seed = n1.address();
      assertTrue(RealTime.await(() -> n1.seesAlive(2) && n2.seesAlive(2)));
    }
    try (TestNode n1 = TestNode.start("n1", directory);
        TestNode n2 = TestNode.start("n2", directory, seed)) {
      assertTrue(RealTime.await(() -> n1.seesAlive(2) && n2.seesAlive(2)));
    }
  }

  private static Object kind(Delivery delivery) {
    return delivery instanceof Delivery.MemberChanged changed ? changed.event().kind() : delivery;
  }
}

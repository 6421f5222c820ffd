package dev.dcore.io.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.RealTime;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Enrolment;
import dev.dcore.io.internal.security.JoinToken;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.io.internal.security.TestAuthority;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.contracts.TestFrames;
import dev.dcore.kernel.contracts.TransportEndpoint;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.wire.TransportEvent.StreamClosed;
import dev.dcore.kernel.internal.wire.TransportEvent.StreamReceived;
import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that an untrusted peer uses only a little of a node's memory, briefly, and does not
/// affect other members.
@Tag("real-time")
final class UntrustedPeersTest {
  private static final TestAuthority AUTHORITY = new TestAuthority();
  private static final Credentials OWN = AUTHORITY.credentials("victim");
  private static final Credentials GONE = AUTHORITY.credentials("gone");
  private static final Secrets WITHOUT_GONE =
      Secrets.NONE.with(
          new TreeMap<>(
              Map.of(Secrets.REVOKED + Tls.serial(GONE.chain().getFirst()), new byte[] {1})),
          NodeId.NONE);

  private final RealNetwork net = new RealNetwork(NettyTransport::bind);
  private TransportEndpoint victim;
  private TransportEndpoint friend;

  @BeforeEach
  void openEndpoints() {
    victim = open(OWN);
    friend = open(AUTHORITY.credentials("friend"));
    friend.onLoop(port -> port.sendStream(victim.address(), 1, TestFrames.frame(1, 100)));
    assertTrue(net.await(() -> victim.frameCount() == 1), () -> "refused: " + net.refusals());
  }

  @AfterEach
  void closeEndpoints() {
    net.close();
  }

  @Test
  @Needs("linux")
  void handshakeWithABusyPeerOutlastsTheConnectTimeout() {
    TransportEndpoint caller = open(AUTHORITY.credentials("caller"));
    caller.onLoop(port -> ((NettyTransport) port).connectTimeout(NettyTransport.CONNECT_TIMEOUT));

    victim.onLoop(
        _ -> {
          caller.onLoop(port -> port.sendStream(victim.address(), 1, TestFrames.frame(7, 100)));
          RealTime.pass(NettyTransport.CONNECT_TIMEOUT.plusSeconds(1));
        });

    assertEquals(0, caller.closedCount());
    assertTrue(net.await(() -> victim.numbers().contains(7L)));
  }

  @Test
  void stalledHandshakesAreBoundedAndDoNotBlockOtherPeers() throws IOException {
    List<Socket> strangers = new ArrayList<>();
    try {
      for (int i = 0; i <= NettyTransport.HANDSHAKES_MAX; i++) {
        Socket stranger = new Socket(victim.address().host(), victim.address().port());
        strangers.add(stranger);
        stranger.getOutputStream().write(22);
      }
      assertTrue(net.await(() -> net.refused("too many handshakes at once")));
      TransportEndpoint late = open(AUTHORITY.credentials("late"));
      late.onLoop(port -> port.sendStream(victim.address(), 1, TestFrames.frame(7, 100)));
      assertTrue(net.await(() -> victim.numbers().contains(7L)));
      assertEquals(0, late.closedCount());
    } finally {
      for (Socket each : strangers) {
        each.close();
      }
    }
    assertFriendIsUnharmed();
  }

  @Test
  void stalledHandshakeTimesOut() throws IOException {
    victim.onLoop(port -> ((NettyTransport) port).connectTimeout(NettyTransport.CONNECT_TIMEOUT));
    victim.onLoop(port -> ((NettyTransport) port).handshakeTimeout(NettyTransport.CONNECT_TIMEOUT));
    try (Socket stranger = new Socket(victim.address().host(), victim.address().port())) {
      stranger.getOutputStream().write(22);

      assertTrue(net.await(() -> net.refused("the handshake took too long")));
    }
    assertFriendIsUnharmed();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "the certificate has expired",
        "the certificate is for another cluster",
        "the certificate is not from a trusted authority",
        "the certificate is revoked"
      })
  void certificatesThatAreNotTrustedAreRefusedWithTheReason(String reason) {
    protect(victim, OWN, WITHOUT_GONE);
    Credentials shown =
        switch (reason) {
          case "the certificate has expired" ->
              AUTHORITY.credentials(
                  new Peer(TestAuthority.CLUSTER, "late", NodeId.NONE), Duration.ofMinutes(-10));
          case "the certificate is for another cluster" ->
              AUTHORITY.credentials(new Peer("prod", "other", NodeId.NONE), Authority.VALID);
          case "the certificate is revoked" -> GONE;
          default -> new TestAuthority().credentials("foreign");
        };
    TransportEndpoint peer =
        open(
            new Credentials(shown.chain(), shown.key(), OWN.trusted(), Secrets.NONE, shown.node()));

    peer.onLoop(port -> port.sendStream(victim.address(), 1, TestFrames.frame(9, 100)));

    assertTrue(net.await(() -> net.refused(reason)), () -> "refused: " + net.refusals());
    assertTrue(net.await(() -> peer.closedCount() == 1));
    String told = peer.events(StreamClosed.class).getFirst().reason();
    assertTrue(told.contains("does not trust the certificate of this node"), told);
    assertFalse(victim.numbers().contains(9L));
    assertFriendIsUnharmed();
  }

  @Test
  void revokingEndsTheStreamsOfOneMemberAndNoOther() {
    TransportEndpoint gone = open(GONE);
    gone.onLoop(port -> port.sendStream(victim.address(), 1, TestFrames.frame(3, 100)));
    victim.onLoop(port -> port.sendStream(gone.address(), 1, TestFrames.frame(4, 100)));
    assertTrue(net.await(() -> victim.numbers().contains(3L) && gone.numbers().contains(4L)));

    protect(victim, OWN, WITHOUT_GONE);

    assertTrue(net.await(() -> victim.closedCount() == 1 && gone.closedCount() == 1));
    assertTrue(victim.events(StreamClosed.class).getFirst().reason().contains("revoked: gone"));
    assertTrue(net.await(() -> net.refused("the certificate is revoked: gone")));
    assertFriendIsUnharmed();
  }

  @Test
  void renewedCertificateInterruptsNothing() {
    victim.onLoop(port -> port.sendStream(friend.address(), 1, TestFrames.frame(3, 100)));
    assertTrue(net.await(() -> friend.numbers().contains(3L)));

    protect(victim, AUTHORITY.credentials("victim"), Secrets.NONE);

    assertFriendIsUnharmed();
    victim.onLoop(port -> port.sendStream(friend.address(), 1, TestFrames.frame(4, 100)));
    assertTrue(net.await(() -> friend.numbers().contains(4L)));
    assertEquals(
        1,
        friend.events(StreamReceived.class).stream()
            .map(StreamReceived::inboundStream)
            .distinct()
            .count());
  }

  @Test
  void messageInTheNameOfAnotherNodeEndsTheStream() {
    Peer node = new Peer(TestAuthority.CLUSTER, "liar", new NodeId(1, 2));
    TransportEndpoint liar = open(AUTHORITY.credentials(node, Authority.VALID));

    liar.onLoop(port -> port.sendStream(victim.address(), 1, TestFrames.frame(9, 100)));

    assertTrue(net.await(() -> liar.closedCount() == 1));
    assertTrue(
        net.await(
            () -> net.refused("the certificate does not belong to the message's sender: liar")));
    assertFalse(victim.numbers().contains(9L));
    assertFriendIsUnharmed();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void encryptionMismatchIsReported(boolean webSockets) {
    RealNetwork both =
        new RealNetwork(webSockets ? NettyTransport::bindWebSocket : NettyTransport::bind);
    try {
      TransportEndpoint plain = both.open();
      TransportEndpoint encrypted = both.open();
      protect(encrypted, OWN, Secrets.NONE);

      plain.onLoop(port -> port.sendStream(encrypted.address(), 1, TestFrames.frame(1, 100)));
      encrypted.onLoop(port -> port.sendStream(plain.address(), 1, TestFrames.frame(1, 100)));

      assertTrue(both.await(() -> plain.closedCount() == 1 && encrypted.closedCount() == 1));
      String toPlain = plain.events(StreamClosed.class).getFirst().reason();
      assertTrue(toPlain.endsWith(TlsDetector.ONLY_ENCRYPTED), toPlain);
      String toEncrypted = encrypted.events(StreamClosed.class).getFirst().reason();
      assertTrue(toEncrypted.contains("node without encryption"), toEncrypted);
      // The peer is notified before the refusal is recorded.
      assertTrue(both.await(() -> both.refused("the stream is not encrypted")));
    } finally {
      both.close();
    }
  }

  /// The reply must arrive even if the trust settings change meanwhile, as when another machine
  /// joins.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void machineWithoutACertificateIsAnswered(boolean webSockets, @TempDir Path directory) {
    RealNetwork members =
        new RealNetwork(webSockets ? NettyTransport::bindWebSocket : NettyTransport::bind);
    CompletableFuture<byte[]> asked = new CompletableFuture<>();
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    try {
      TransportEndpoint member = members.open();
      Tls tls = new Tls(OWN, Secrets.NONE, TestAuthority.CLUSTER);
      Encryption answering =
          new Encryption(
              tls,
              Protection.COMPLETE,
              request -> {
                asked.complete(request);
                return answer;
              });
      member.onLoop(port -> ((NodeTransport) port).protect(answering));
      CompletableFuture<Void> joining =
          CompletableFuture.runAsync(() -> enrol(member, "", directory));
      assertTrue(members.await(asked::isDone), () -> "refused: " + members.refusals());
      protect(member, OWN, WITHOUT_GONE);
      answer.complete(Enrolment.Reply.CODEC.encode(Enrolment.Reply.refused("not today")));

      CompletionException refused = assertThrows(CompletionException.class, joining::join);
      assertEquals("not today", String.valueOf(refused.getCause().getMessage()));
    } finally {
      members.close();
    }
  }

  @Test
  void machineWithoutACertificateCanSendLittle(@TempDir Path directory) {
    IllegalStateException refused =
        assertThrows(
            IllegalStateException.class, () -> enrol(victim, "x".repeat(100_000), directory));

    assertTrue(refused.getMessage().contains("did not issue a certificate"), refused.getMessage());
    assertTrue(net.await(() -> net.refused("the length of a frame is out of bounds")));
    assertFriendIsUnharmed();
  }

  private static void enrol(TransportEndpoint member, String host, Path directory) {
    try {
      Enrolment.enrol(
          member.address(),
          JoinToken.of(OWN.trusted().getFirst()),
          new Peer(TestAuthority.CLUSTER, "n9", new NodeId(1, 9)),
          List.of(host),
          directory);
    } catch (IOException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  private TransportEndpoint open(Credentials credentials) {
    TransportEndpoint endpoint = net.open();
    protect(endpoint, credentials, Secrets.NONE);
    return endpoint;
  }

  private static void protect(TransportEndpoint endpoint, Credentials own, Secrets secrets) {
    Encryption encryption = RealNetwork.encryption(own, secrets);
    endpoint.onLoop(port -> ((NodeTransport) port).protect(encryption));
  }

  /// Asserts that the friend's original stream is still open and delivers frames.
  private void assertFriendIsUnharmed() {
    long number = victim.frameCount() + 1_000L;
    friend.onLoop(port -> port.sendStream(victim.address(), 1, TestFrames.frame(number, 100)));
    assertTrue(net.await(() -> victim.numbers().contains(number)));
    List<StreamReceived> received = victim.events(StreamReceived.class);
    assertEquals(received.getFirst().inboundStream(), received.getLast().inboundStream());
    assertEquals(0, friend.closedCount());
  }
}

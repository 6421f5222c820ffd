package dev.dcore.io.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.RealTime;
import dev.dcore.io.internal.security.AesGcm;
import dev.dcore.io.internal.security.CertificateFiles;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.io.internal.security.ServedCertificate;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.Seals;
import dev.dcore.kernel.transport.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that nodes with certificates form a cluster and reject unauthorized traffic.
@Tag("real-time")
final class ProtectedClusterTest {
  @TempDir private Path directory;

  /// The certificates have only a common name, and no datagram key exists yet.
  @Test
  void certificatesOfAnotherAuthorityMakeACluster() throws StartFailed, IOException {
    Path ec = CertificateFiles.write(directory.resolve("1"), "ec.crt", "ec-sec1.key");
    Path rsa = CertificateFiles.write(directory.resolve("2"), "rsa.crt", "rsa-pkcs1.key");
    try (TestNode n1 = TestNode.start(ec, "ec", directory);
        TestNode n2 = TestNode.start(rsa, "rsa", directory, n1.address())) {
      assertTrue(RealTime.await(() -> n1.seesAlive(2) && n2.seesAlive(2)));
      assertTrue(RealTime.await(() -> key(ec) != null && Arrays.equals(key(ec), key(rsa))));
      // Let both loops drain the datagrams that were sent before the key existed.
      assertTrue(RealTime.await(() -> n1.seesAlive(2) && n2.seesAlive(2)));
      String refusal = "it is not encrypted";
      Map<String, Long> before = Map.copyOf(n2.loop().refused());
      // Wait for several probe periods.
      RealTime.pass(Duration.ofMillis(500));
      assertEquals(before.get(refusal), n2.loop().refused().get(refusal));
    }
  }

  @Test
  void renewedCertificateIsLoadedAndABrokenOneIsIgnored() throws StartFailed, IOException {
    Path own = issue("n1");
    try (TestNode n1 = TestNode.start(own, "n1", directory);
        TestNode n2 = TestNode.start(issue("n2"), "n2", directory, n1.address())) {
      assertTrue(RealTime.await(() -> n1.seesAlive(2) && n2.seesAlive(2)));
      Map<String, Long> refused = Map.copyOf(n2.loop().refused());
      Files.writeString(own.resolve("node.pem"), "broken");
      // Wait until the node has polled its certificate files several times.
      RealTime.pass(Duration.ofMillis(500));
      assertTrue(RealTime.await(() -> n1.seesAlive(2)));

      issue("n1");

      X509Certificate renewed = Credentials.load(own).chain().getFirst();
      assertTrue(RealTime.await(() -> renewed.equals(ServedCertificate.of(n1.address()))));
      assertTrue(RealTime.await(() -> n1.seesAlive(2) && n2.seesAlive(2)));
      assertEquals(refused, n2.loop().refused());
    }
  }

  @Test
  void replayedDatagramIsRejected() throws StartFailed, IOException {
    Path own = issue("n1");
    Seals seals = new Seals(new AesGcm(), 7);
    seals.use(Credentials.secrets(own).keyring(Protection.COMPLETE));
    byte[] room = new byte[Frame.DATAGRAM_HEADER_BYTES + 10 + Frame.TAG_BYTES];
    byte[] datagram =
        seals.toDatagram(
            new Frame(
                1,
                Frame.clusterCode("test"),
                5,
                new NodeId(3, 4),
                1,
                seals.nextCounter(),
                new Slice(room, Frame.DATAGRAM_HEADER_BYTES, 10)));
    try (TestNode n1 = TestNode.start(own, "n1", directory);
        DatagramSocket recorder = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      assertTrue(RealTime.await(() -> n1.seesAlive(1)));
      for (int i = 0; i < 3; i++) {
        recorder.send(new DatagramPacket(datagram, datagram.length, socket(n1.address())));
      }

      assertTrue(
          RealTime.await(
              () -> n1.loop().refused().getOrDefault("it was received before", 0L) == 2L),
          () -> "refused: " + n1.loop().refused());
    }
  }

  @Test
  void certificateOfAnotherNodeIsRefusedAtTheStart() throws IOException {
    Path own = issue("n1");

    // The second case has the right name, but its directory lacks the node ID.
    Map.of("n2", directory, "n1", directory.resolve("emptied"))
        .forEach(
            (name, in) -> {
              StartFailed failed =
                  assertThrows(StartFailed.class, () -> TestNode.start(own, name, in).close());
              assertTrue(
                  failed
                      .getMessage()
                      .endsWith("this is a different node, and needs its own certificate"));
            });
  }

  private static byte @Nullable [] key(Path credentials) {
    try {
      return Credentials.secrets(credentials).get(Secrets.key(1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void nodeThatOthersWouldRefuseDoesNotStart() throws IOException {
    Path own = CertificateFiles.write(directory.resolve("1"), "ec.crt", "ec-sec1.key");
    Path authority = issue("n1").resolve("authority.pem");
    Files.copy(authority, own.resolve("ca.crt"), StandardCopyOption.REPLACE_EXISTING);

    StartFailed failed =
        assertThrows(StartFailed.class, () -> TestNode.start(own, "ec", directory).close());

    assertTrue(
        failed.getMessage().contains("the certificate is not from a trusted authority"),
        failed::getMessage);
  }

  /// Issues a new certificate on each call, and returns the credentials directory.
  private Path issue(String name) throws IOException {
    Path authority = directory.resolve("authority");
    if (!Files.exists(authority)) {
      Credentials.makeAuthority(authority, "test");
    }
    NodeId id = IdentityDirectory.settle(directory.resolve(name));
    Path own = directory.resolve(name).resolve(Credentials.DIRECTORY);
    Credentials.issue(authority, new Peer("test", name, id), List.of(), own);
    return own;
  }

  private static InetSocketAddress socket(Address address) {
    return new InetSocketAddress(address.host(), address.port());
  }
}

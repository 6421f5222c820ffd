package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that an invalid option or a port in use makes the agent exit with a one-sentence error
/// and the right exit code.
@Tag("real-time")
class AgentErrorsTest {
  @TempDir private Path directory;

  @Test
  void aTcpPortInUse() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, loopback())) {
      agent("127.0.0.1:" + taken.getLocalPort()).is(1, Integer.toString(taken.getLocalPort()));
    }
  }

  @Test
  void aUdpPortInUse() throws Exception {
    try (DatagramSocket taken = new DatagramSocket(new InetSocketAddress(loopback(), 0))) {
      agent("127.0.0.1:" + taken.getLocalPort()).is(1, Integer.toString(taken.getLocalPort()));
    }
  }

  @Test
  void anAdminPortInUse() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, loopback())) {
      String admin = "127.0.0.1:" + taken.getLocalPort();
      agent("127.0.0.1:0", "--admin", admin).is(1, "--admin");
    }
  }

  @Test
  void anEtcdPortInUse() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, loopback())) {
      String port = Integer.toString(taken.getLocalPort());
      agent("127.0.0.1:0", "--etcd", port).is(1, "choose another with --etcd");
    }
  }

  @Test
  void etcdIsNeverServedWithoutTlsByAccident() throws Exception {
    agent("127.0.0.1:0", "--etcd", "0.0.0.0:0", "--etcd-insecure").is(2, "loopback only");
    agent("127.0.0.1:0", "--etcd", "0", "--expect", "1").is(1, "no certificate");
    new Dcore(directory).runHere("up", "--insecure", "--etcd", "2379").is(2, "--etcd-insecure");
  }

  @Test
  void invalidEtcdOptionsAreRefused() throws Exception {
    agent("127.0.0.1:0", "--etcd", "0", "--etcd-max-request-bytes", "10m").is(2, "to 3670016");
    agent("127.0.0.1:0", "--etcd", "0", "--etcd-tls-min-version", "1.1").is(2, "1.2");
    agent("127.0.0.1:0", "--etcd", "0", "--etcd-tls", "off", "--etcd-insecure")
        .is(2, "cannot be combined");
    new Dcore(directory).runHere("up", "--etcd-max-txn-ops", "500").is(2, "requires --etcd");
  }

  @Test
  void aMistypedListenAddressIsQuotedAsItWasTyped() throws Exception {
    for (String option : List.of("--etcd", "--dns")) {
      agent("127.0.0.1:0", option, "localhost").is(2, "\"localhost\" is not HOST:PORT");
      agent("127.0.0.1:0", option, "http://127.0.0.1:2379").is(2, "leave out the scheme");
    }
  }

  @Test
  void etcdNeedsTheRaftStore() throws Exception {
    agent("127.0.0.1:0", "--etcd", "0", "--coordinator", "zookeeper").is(2, "--coordinator");
    new Dcore(directory).runHere("up", "--coordinator", "gossip", "--etcd", "2379").is(2, "raft");
  }

  /// Not even root can create a directory under a regular file.
  @Test
  void aDirectoryThatCannotBeMade() throws Exception {
    Path file = Files.writeString(directory.resolve("file"), "");
    new Dcore(directory)
        .runHere("agent", "--name", "n1", "--data-dir", file.resolve("n1").toString(), "--quiet")
        .is(1, file.toString());
  }

  @Test
  void anAddressOffLoopbackWithoutACertificate() throws Exception {
    agent("0.0.0.0:0", "--advertise", "127.0.0.1:7101", "--join", "127.0.0.1:1")
        .is(1, "`dcore certs init DIR` once");
  }

  @Test
  void aDirectoryWithoutAnAuthority() throws Exception {
    agent("127.0.0.1:0", "--authority-dir", directory.toString()).is(1, "has no authority-key.pem");
  }

  @Test
  void anInvalidCertificateHost() throws Exception {
    for (String typed : List.of("lb.example:443", "https://lb.example", "10.0.1", "a b")) {
      agent("127.0.0.1:0", "--certificate-host", typed).is(2, "not a host name or an IP address");
    }
  }

  @Test
  void aWrongFlag() throws Exception {
    new Dcore(directory).runHere("agent", "--nam", "n1").is(2, "'--nam'");
  }

  @Test
  void anUnachievableDetectionTime() throws Exception {
    new Dcore(directory).runHere("up", "--detect-within", "50ms").is(1, "allow ");
    assertTrue(
        Files.notExists(directory.resolve(".dcore")), "a start that failed leaves something");
  }

  private Dcore.Ended agent(String bind, String... more) throws Exception {
    String[] arguments = new String[7 + more.length];
    String home = directory.resolve("n1").toString();
    System.arraycopy(
        new String[] {"agent", "--name", "n1", "--quiet", "--data-dir", home, "--bind=" + bind},
        0,
        arguments,
        0,
        7);
    System.arraycopy(more, 0, arguments, 7, more.length);
    Dcore.Ended ended = new Dcore(directory).runHere(arguments);
    assertTrue(Files.notExists(Path.of(home)), "a start that failed leaves a directory");
    return ended;
  }

  private static InetAddress loopback() {
    return InetAddress.ofLiteral("127.0.0.1");
  }
}

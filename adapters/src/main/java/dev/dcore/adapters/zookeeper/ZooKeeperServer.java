package dev.dcore.adapters.zookeeper;

import dev.dcore.kernel.annotations.Internal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// Configures a local standalone server from Debian's `zookeeper` package, for development and
/// tests. The caller starts the process.
///
/// @param port the client port, bound to loopback only
/// @param directory holds the server's data, configuration and log
@Internal
public record ZooKeeperServer(int port, Path directory) {
  private static final Path JAR = Path.of("/usr/share/java/zookeeper.jar");
  private static final String CONFIGURATION = "zoo.cfg";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final int STATUS_TIMEOUT_MILLIS = 1_000;

  /// The client address, as `HOST:PORT`.
  public String endpoint() {
    return "127.0.0.1:" + port;
  }

  /// Whether the package is installed.
  public static boolean isInstalled() {
    return Files.isReadable(JAR);
  }

  /// Writes the configuration of a single server.
  public void configure() throws IOException {
    configure("");
  }

  /// Writes the configuration file, and appends the lines in `extraLines` to it.
  void configure(String extraLines) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(
        directory.resolve(CONFIGURATION),
        """
        tickTime=1000
        initLimit=10
        syncLimit=5
        dataDir=%s
        clientPort=%d
        clientPortAddress=127.0.0.1
        admin.enableServer=false
        4lw.commands.whitelist=srvr
        maxClientCnxns=0
        autopurge.purgeInterval=1
        %s
        """
            .formatted(escape(directory.toAbsolutePath().toString()), port, extraLines));
  }

  /// Escapes text for a Java properties file, which the server reads as Latin-1.
  private static String escape(String text) {
    return text.chars()
        .mapToObj(
            c -> c < ' ' || c > '~' || c == '\\' ? "\\u%04x".formatted(c) : Character.toString(c))
        .collect(Collectors.joining());
  }

  /// The command that starts the server.
  ///
  /// @param java the `java` executable; version 17 is enough
  public List<String> command(String java) {
    return List.of(
        java,
        "-Xmx256m",
        "-XX:+UseSerialGC",
        "-Dzookeeper.jmx.log4j.disable=true",
        "-cp",
        JAR.toString(),
        "org.apache.zookeeper.server.quorum.QuorumPeerMain",
        directory.resolve(CONFIGURATION).toAbsolutePath().toString());
  }

  /// Waits until the server serves clients, which is some time after its port opens.
  ///
  /// @return false on timeout
  public boolean awaitReady(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!status().contains("Mode: ")) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      Thread.sleep(POLL_INTERVAL);
    }
    return true;
  }

  /// The output of the `srvr` command; empty if the server does not respond.
  String status() {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), port), STATUS_TIMEOUT_MILLIS);
      socket.setSoTimeout(STATUS_TIMEOUT_MILLIS);
      socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    } catch (IOException _) {
      return "";
    }
  }
}

package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.transport.Address;
import dev.dcore.node.admin.AgentFacts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that an agent does not load the classes of unused features. Each class costs about 7 KiB
/// of resident memory, and the start-up cache contains every class loaded in its training run.
@Tag("real-time")
class IdleAgentIT {
  /// Disables the start-up cache, which would load its classes whether or not the agent uses them.
  private static final String FLAGS =
      "-XX:AOTMode=off -XX:TieredStopAtLevel=1 -Xlog:class+load:file=classes.txt:none";

  /// Class name prefixes.
  private static final List<String> UNUSED =
      List.of(
          "ch.qos.logback.classic.PatternLayout",
          "com.google.common.",
          "com.google.gson.",
          "com.sun.tools.javac.",
          "dev.dcore.adapters.telemetry.Telemetry$",
          "dev.dcore.cli.store.KvCommand$",
          "dev.dcore.etcd.Methods",
          "dev.dcore.etcd.Port",
          "dev.dcore.kernel.internal.store.etcd.",
          "dev.dcore.kernel.internal.recipes.resources.",
          "dev.dcore.kernel.resources.",
          "dev.dcore.sim.",
          "io.etcd.",
          "io.grpc.",
          "io.netty.handler.codec.dns.",
          "io.netty.handler.codec.http2.",
          "io.opentelemetry.",
          "java.net.http.",
          "jdk.jfr.internal.MetadataRepository",
          "org.apache.zookeeper.",
          "org.bouncycastle.",
          "org.rocksdb.");

  /// Metrics are initialized last, so this class marks the end of startup.
  private static final String LAST = "dev.dcore.node.internal.operations.metrics.NodeMeters ";

  /// The transport loads this class when the first bytes arrive from a member.
  private static final String BUFFERS = "io.netty.buffer.PoolChunk ";

  @TempDir private Path directory;

  @Test
  void anAgentWithACertificateLoadsNothingThatItDoesNotUse() throws Exception {
    Dcore dcore = new Dcore(directory);
    dcore.run("certs", "init", "authority").succeeded();
    dcore.run("certs", "issue", "a", "--authority", "authority", "--data-dir", "a").succeeded();
    Dcore.Running agent =
        new Dcore(directory, Map.of("DCORE_JVM_FLAGS", FLAGS))
            .start("agent", "--name", "a", "--data-dir", "a", "--quiet");
    try {
      agent.awaitOutput("listens");
      connectAsAMember();
      dcore.run("members", "--data-dir", "a").succeeded();
      Dcore.await("the end of the start", PATIENCE, () -> isLoaded(LAST) && isLoaded(BUFFERS));

      assertEquals(List.of(), UNUSED.stream().filter(this::isLoaded).toList());
    } finally {
      agent.process().destroyForcibly().waitFor();
    }
  }

  /// Starts a TLS handshake and abandons it.
  private void connectAsAMember() throws IOException {
    Address address =
        Address.parse(AgentFacts.read(directory.resolve("a")).orElseThrow().address());
    try (Socket socket = new Socket(address.host(), address.port())) {
      socket.getOutputStream().write(new byte[] {22, 3, 3});
    }
  }

  private boolean isLoaded(String name) {
    try {
      return Files.readString(directory.resolve("classes.txt")).contains("\n" + name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

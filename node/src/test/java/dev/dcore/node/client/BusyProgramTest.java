package dev.dcore.node.client;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.agent.Agent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A program's only carrier of virtual threads computes for longer than a lease lasts.
@Tag("real-time")
class BusyProgramTest {

  @Test
  void membersAndClientsKeepTheirLocksAndLeases(@TempDir Path directory) throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Path agents = directory.resolve("agents");
    Path output = directory.resolve("output");
    try (Agent agent =
        Agent.start(
            Node.builder().name("n1").bind("127.0.0.1:0").expect(1), agents.resolve("n1"), any)) {
      Process program =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:ActiveProcessorCount=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  Program.class.getName(),
                  agents.toString(),
                  agent.node().address().toString())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        boolean _ = program.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      } finally {
        program.destroyForcibly().waitFor();
      }
    }
    List<String> verdicts =
        Files.readAllLines(output).stream().filter(line -> line.startsWith("kept")).toList();
    assertEquals(List.of("kept true true true true"), verdicts, Files.readString(output));
  }

  static final class Program {
    private Program() {}

    public static void main(String[] arguments) throws Exception {
      Path agents = Path.of(arguments[0]);
      Node member =
          Node.builder()
              .name("member")
              .bind("127.0.0.1:0")
              .dataDirectory(agents.resolveSibling("member"))
              .seeds(arguments[1])
              .withoutReplica()
              .admin()
              .start()
              .awaitUp(PATIENCE);
      Grant membersLock = hold(member, "member");
      Grant clientsLock = hold(DcoreClient.connect(agents), "client");
      // This client also depends on the busy process to answer it.
      Grant servedLock = hold(DcoreClient.connect(member.dataDirectory()), "served");
      long endNanos = System.nanoTime() + Duration.ofSeconds(12).toNanos();
      Thread.startVirtualThread(
              () -> {
                while (System.nanoTime() < endNanos) {
                  Thread.onSpinWait();
                }
              })
          .join();
      System.out.printf(
          "kept %b %b %b %b%n",
          membersLock.held(),
          clientsLock.held() && servedLock.held(),
          member.keyValues().get("member").isPresent(),
          member.keyValues().get("client").isPresent());
      Runtime.getRuntime().halt(0);
    }

    private static Grant hold(Dcore dcore, String name) throws Exception {
      Grant lock = dcore.locks().lock(name).acquire(PATIENCE);
      dcore.keyValues().put(name, "here", dcore.keyValues().lease(Duration.ofSeconds(10)));
      return lock;
    }
  }
}

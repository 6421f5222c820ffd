package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.node.admin.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the output and exit codes of `dcore sim check`.
@Tag("slow")
final class SimCheckTest {
  private static final String SOURCE =
      """
      import dev.dcore.kernel.identity.*;
      import dev.dcore.kernel.service.*;
      import dev.dcore.sim.check.Bounds;
      import dev.dcore.sim.service.*;

      class Count implements Service {
        static final Bounds BOUNDS = Bounds.DEFAULT.withNodes(2).withCrashes(0);
        record Hello() {}
        final Channel<Hello> channel;
        int hellos;

        Count(Host host) {
          channel = host.channel(Hello.class, Carrier.DATAGRAM, (_, _) -> hellos++);
        }

        public void start(NodeIdentity self) {
          if (self.id().low() == 1) channel.send(new NodeId(0, 2), new Hello());
        }

        static void simulate(Trial trial) {
          SimulatedCluster cluster = trial.start(Count::new);
          var most = (java.util.function.IntSupplier)
              () -> cluster.services(Count.class).stream().mapToInt(n -> n.hellos).max().orElse(0);
          PROPERTY
          cluster.runWithFaults(java.time.Duration.ofSeconds(1));
        }
      }

      class Seen {
        static boolean crash;
      }
      """;
  private static final String ONCE = "cluster.always(\"once\", () -> most.getAsInt() <= 1);";
  private static final String THRICE = "cluster.sometimes(\"thrice\", () -> most.getAsInt() == 3);";

  @TempDir private Path directory;

  private Ended run(String command, String property, String... options) throws IOException {
    Path file =
        Files.writeString(directory.resolve("Count.java"), SOURCE.replace("PROPERTY", property));
    return sim(
        Stream.concat(Stream.of(command, file.toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  private static void assertEnds(int exitCode, String words, Ended ended) {
    String said = ended.out() + ended.err();
    assertEquals(exitCode, ended.exitCode(), said);
    assertTrue(said.contains(words), said);
  }

  @Test
  void aPassNamesTheBoundsOfTheFileAndOfTheOptions() throws IOException {
    Ended ended = run("check", ONCE, "--duplicates=0");

    assertEnds(0, "Count.java, 2 nodes: no violation in ", ended);
    assertEnds(0, "no crashes", ended);
    assertEnds(0, "no duplicates", ended);
  }

  @Test
  void aViolationIsToldAndDrawn() throws IOException {
    Path report = directory.resolve("run.html");

    Ended ended = run("check", ONCE, "--report", report.toString());

    assertEnds(1, "it is not true that once\n  a shortest run:\n     1. n1 starts\n", ended);
    assertEnds(1, "     4. n2 receives Hello[] from n1\n", ended);
    String data = Files.readString(report).replaceFirst("(?s).*id=\"data\">([^<]*).*", "$1");
    try (InputStream in =
        new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(data)))) {
      List<String> arrows =
          new String(in.readAllBytes(), UTF_8).lines().filter(it -> it.startsWith("MESS")).toList();
      assertEquals(
          List.of(
              "MESSAGE\t0\t1\t0\t2000000\tMessages\tHello[]",
              "MESSAGE\t0\t1\t0\t3000000\tMessages\tHello[]"),
          arrows);
    }
  }

  @Test
  void jsonHasTheRun() throws IOException {
    JsonObject json = JsonObject.parse(run("check", ONCE, "--json").out());

    assertEquals("fail", json.text("verdict"));
    assertEquals("it is not true that once", json.text("why"));
    assertEquals(4, ((List<?>) json.get("run")).size());
  }

  @Test
  void aSearchThatIsCutShortIsNoPass() throws IOException {
    Ended ended = run("check", "", "--duplicates=1000000", "--memory=1m");

    assertEnds(3, "no verdict", ended);
    assertFalse(ended.out().contains("no violation"), ended.out());
  }

  @Test
  void aSituationThatNoRunReachesFailsASearchAndIsToldBySampling() throws IOException {
    assertEnds(1, "never reached, so the check fails: thrice", run("check", THRICE));
    assertEnds(0, "  never reached: thrice\n", run("run", THRICE, "--runs=2", "--nodes=2"));
  }

  @Test
  void whatTheSearchCannotFollowIsRefusedWithItsLine() throws IOException {
    assertEnds(
        1,
        "Count.java:24: the model checker does not support",
        run("check", "cluster.simulation();"));
  }

  @Test
  void aStaticFieldOfAnotherClassBelongsToOneRun() throws IOException {
    String remembers =
        """
        cluster.always("only this run counts", () -> {
          boolean crashed = cluster.nodes().stream().anyMatch(n -> !n.running() || n.starts() > 1);
          Seen.crash |= crashed;
          return Seen.crash == crashed;
        });
        """;

    assertEnds(0, "no violation", run("check", remembers, "--crashes=1"));
  }

  @Test
  void codeThatBypassesTheHostIsRefusedWithItsLine() throws IOException {
    String rare = "cluster.always(\"lucky\", () -> Math.random() > 1e-9);";

    assertEnds(1, "Count.java:24: the search cannot follow Math.random", run("check", rare));
    assertEnds(1, "cannot follow new Thread", run("check", "new Thread(() -> {}).start();"));
  }

  @Test
  void onlyACheckWithoutAPropertyWarns() throws IOException {
    assertEnds(0, "warning: simulate declares no property", run("check", ""));
    assertFalse(run("check", ONCE).err().contains("warning"));
  }

  @Test
  void aBoundOutOfRangeIsAMistakeOfTheCommandLine() throws IOException {
    assertEnds(2, "--crashes cannot be negative", run("check", "", "--crashes=-1"));
  }
}

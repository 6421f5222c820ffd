package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.cli.sim.reports.EvidenceJson;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.monitoring.evidence.Count;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.monitoring.evidence.EvidenceText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a passing campaign says that it has tested, as a whole and in shards.
@Tag("slow")
final class SimEvidenceTest {
  private static final String SHOP =
      """
      import com.sun.net.httpserver.HttpServer;
      import dev.dcore.sim.program.Simulated;
      import java.net.*;
      class Shop {
        static class Server {
          void main() throws Exception {
            HttpServer.create(new InetSocketAddress(80), 0, "/", call -> {
              int status = Integer.parseInt(call.getRequestURI().getQuery());
              Simulated.sometimes("an order is taken", status == 201);
              if (status > 0) call.sendResponseHeaders(status, -1);
              call.close();
            }).start();
          }
        }
        void send(String method, int port, long status) {
          try (Socket socket = new Socket("shop", port)) {
            socket.getOutputStream().write((method + " /?" + status + " HTTP/1.0\\r\\n\\r\\n").getBytes());
            socket.getInputStream().readAllBytes();
          } catch (java.io.IOException e) {}
        }
        @dev.dcore.sim.junit.Seeds(1)
        void run(long seed) throws Exception {
          Simulated.machine("shop").start(Server.class).awaitPort(80);
          send("POST", 80, seed == 1 ? 201 : 500);
          send("GET", 80, 404);
          send("GET", 80, 0);
          send("GET", 81, 200);
        }
      }
      """;

  @TempDir private Path directory;

  private Ended run(String... options) throws IOException {
    Path file = Files.writeString(directory.resolve("Shop.java"), SHOP);
    return sim(
        Stream.concat(Stream.of("run", file.toString(), "--faults=none"), Stream.of(options))
            .toArray(String[]::new));
  }

  @Test
  void aPlaceThatComesAfterTheFaultsIsNamed() throws IOException {
    String program =
        """
        import module java.base;
        import module jdk.httpserver;
        import dev.dcore.sim.program.Simulated;
        static class Bank {
          static void main() throws Exception {
            HttpServer.create(new InetSocketAddress(80), 0, "/", call -> call.sendResponseHeaders(204, -1)).start();
          }
        }
        static class Job {
          static void main() throws Exception {
            Thread.sleep(Duration.ofMinutes(3));
            URI.create("http://bank/payout").toURL().openStream().close();
          }
        }
        void main() throws Exception {
          Simulated.machine("bank").start(Bank.class);
          Simulated.machine("job").start(Job.class).awaitExit();
        }
        """;
    Path file = Files.writeString(directory.resolve("Nightly.java"), program);

    String out = sim("run", file.toString(), "--runs=3").succeeded().out();

    assertTrue(
        out.contains("job sends GET /payout to bank:80 at Nightly.java:12 has not met: any fault"),
        out);
  }

  /// Runs two seeds as a shard each, which must pass, and merges them.
  private Ended merge(String firstSeed) throws IOException {
    List<String> words = new ArrayList<>(List.of("merge"));
    for (int i = 0; i < 2; i++) {
      Ended shard = run(firstSeed, "--runs=2", "--json", "--shard=" + i + "/2").succeeded();
      words.add(Files.writeString(directory.resolve(i + ".json"), shard.out()).toString());
    }
    return sim(words.toArray(String[]::new));
  }

  @Test
  void aPassCountsItsRequests() throws IOException {
    String expected =
        """
          HTTP requests: 1 succeeded, 2 got 4xx, 1 got 5xx, 2 unanswered
          never succeeded: GET to shop; connecting to shop:81
          reached: an order is taken
        """;
    for (Ended ended : List.of(run("--runs=2"), merge("--seed=1"))) {
      assertTrue(ended.succeeded().out().contains(expected), ended.out());
      assertFalse(ended.err().contains("no request"), ended.err());
    }
  }

  @Test
  void onlyAWholeCampaignMustReachASituation() throws IOException {
    run("--seed=2").is(0, "no request succeeded");
    for (Ended ended :
        List.of(
            run("--seed=2", "--runs=2"),
            run("--seed=2", "--runs=2", "--fail-fast"),
            merge("--seed=2"))) {
      ended.says(1, "no request succeeded");
      assertTrue(ended.out().contains("no seed reached \"an order is taken\""), ended.out());
    }
  }

  @Test
  void faultsThatCannotAffectAProgramAreNoGap() throws IOException {
    String source =
        """
        import dev.dcore.sim.program.Simulated;
        class Idle {
          static class Server {
            void main() throws Exception { Thread.sleep(100_000); }
          }
          void main() throws Exception {
            Simulated.machine("idle").start(Server.class);
            Thread.sleep(60_000);
          }
        }
        """;
    String file = Files.writeString(directory.resolve("Idle.java"), source).toString();
    String shard = sim("run", file, "--runs=20", "--json", "--shard=0/1").succeeded().out();
    Path saved = Files.writeString(directory.resolve("shard.json"), shard);
    for (String out : List.of(shard, sim("merge", saved.toString(), "--json").succeeded().out())) {
      JsonObject result = JsonObject.parse(out);
      String gaps = String.valueOf(result.get("unexplored"));
      assertTrue(gaps.contains("weak memory"), gaps);
      assertFalse(gaps.matches(".*(disk|duplication|network|dns|other kinds).*"), gaps);
      assertEquals(0, result.object("faults").number("disk-full"));
    }
  }

  @Test
  void faultsOfConnectionsAndLookupsThatNeverStruckAreRelevant() throws IOException {
    String source =
        """
        import dev.dcore.sim.program.Simulated;
        import java.net.*;
        class Early {
          static class Server {
            void main() throws Exception {
              try (ServerSocket server = new ServerSocket(80); Socket socket = server.accept()) {
                socket.getOutputStream().write(socket.getInputStream().read());
              }
            }
          }
          static class Client {
            void main() throws Exception {
              try (Socket socket = new Socket("server", 80)) {
                socket.getOutputStream().write(1);
                socket.getInputStream().read();
              }
            }
          }
          void main() throws Exception {
            Simulated.heal();
            Simulated.machine("server").start(Server.class);
            Thread.sleep(10_000);
            Simulated.machine("client").start(Client.class);
            Thread.sleep(10_000);
          }
        }
        """;
    String file = Files.writeString(directory.resolve("Early.java"), source).toString();

    JsonObject result = JsonObject.parse(sim("run", file, "--runs=2", "--json").succeeded().out());

    JsonObject relevant = result.object("evidence").object("relevantFaults");
    for (String kind : List.of("connection-reset", "idle-drop", "reply-stall", "dns-failure")) {
      assertTrue(relevant.flag(kind), kind);
    }

    // A run without any fault names no kinds, so this shard claims a crash.
    String shard = sim("run", file, "--runs=2", "--json", "--shard=0/1").succeeded().out();
    String crashed = shard.replaceFirst("\"faults\"[ :]*\\{[^}]*}", "\"faults\":{\"crash\":1}");
    Path saved = Files.writeString(directory.resolve("shard.json"), crashed);
    String out = sim("merge", saved.toString()).succeeded().out();
    String gaps = "not explored: connection-reset, idle-drop, dns-failure, slow-dns, reply-stall;";
    assertTrue(out.contains(gaps), out);
  }

  @Test
  void placesAndTransactionsOfShardsAddUp() throws IOException {
    Evidence merged = new Evidence();
    for (String struck : List.of("lost reply", "crash")) {
      Evidence shard = new Evidence();
      shard.count(Count.COMMITS, 600);
      for (String fault : List.of("lost reply", "crash")) {
        shard.place("a commit", fault, fault.equals(struck));
      }
      shard.place("a sync", "pause", false);
      JsonObject result = JsonObject.parse("{\"shard\": {\"reached\": {}}}");
      merged.add(EvidenceJson.read(result.with("evidence", EvidenceJson.of(shard))));
    }
    assertEquals(
        """
          transactions: 1,200 committed, 0 rolled back, 0 overlapped another
          places that met every fault: 1 of 2
            a sync has not met: pause
        """,
        EvidenceText.of(merged));
  }
}

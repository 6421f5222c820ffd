package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how `dcore sim run` explains the failure of a program.
@Tag("slow")
final class SimCauseTest {
  /// One line, so that the programs' line numbers stay as they are written.
  private static final String IMPORTS =
      "import module java.base; import module java.net.http; import module jdk.httpserver; import dev.dcore.sim.program.*; ";

  @TempDir private Path directory;

  private String failure(String source, String... options) throws IOException {
    Path file = Files.writeString(directory.resolve("Shop.java"), IMPORTS + source);
    Ended ended =
        SimCommandTest.sim(
            Stream.concat(Stream.of("run", file.toString()), Stream.of(options))
                .toArray(String[]::new));
    assertEquals(1, ended.exitCode(), ended.out() + ended.err());
    assertFalse(
        ended.out().contains("not deterministic"), "tracing changes the run: " + ended.out());
    return ended.out() + ended.err();
  }

  private static void assertShows(String output, String... patterns) {
    for (String each : patterns) {
      assertTrue(Pattern.compile(each).matcher(output).find(), each + " in\n" + output);
    }
  }

  @Test
  void aHangShowsWhoWaitsForWhomAndNoIdleThread() throws IOException {
    String program =
        """
        static class Server {
          static synchronized void main() throws Exception {
            HttpServer server = HttpServer.create(new InetSocketAddress(80), 0);
            server.createContext("/", call -> { synchronized (Server.class) { call.close(); } });
            server.setExecutor(Executors.newFixedThreadPool(2));
            server.start();
            new CountDownLatch(1).await();
          }
        }
        void main() throws Exception {
          Simulated.machine("shop").start(Server.class).awaitPort(80);
          var request = HttpRequest.newBuilder(URI.create("http://shop/buy?7")).build();
          Executors.newCachedThreadPool().submit(() -> HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding()));
          Simulated.await("nothing is sold", Duration.ofSeconds(5), () -> false);
        }
        """;
    Path story = directory.resolve("run.txt");

    String output = failure(program, "--runs=2", "--faults=none", "--report=" + story);

    assertShows(
        output,
        "main .* waits .*Shop.java:13 for the reply to GET /buy\\?7 .*shop \"pool-1-thread-1\" is handling it",
        "shop \"pool-1-thread-1\", in GET /buy\\?7, waits .*Shop.java:4 for a lock that \"main\" holds",
        "shop \"main\" waits in CountDownLatch.await at Shop.java:7");
    assertFalse(output.contains("HTTP-Dispatcher"), output);
    assertShows(
        Files.readString(story), "HTTP-Dispatcher", "#\\d+ in #\\d+ shop .* handler: GET /buy");
  }

  @Test
  void aTaskThatDiesIsNamedUnlessItsFutureIsRead() throws IOException {
    String program =
        """
        void main() throws Exception {
          var pool = Executors.newScheduledThreadPool(1);
          pool.scheduleAtFixedRate(() -> Integer.parseInt("tick"), 0, 1, TimeUnit.SECONDS);
          CompletableFuture.runAsync(() -> Integer.parseInt("unread"), pool);
          try { pool.submit(() -> Integer.parseInt("handled")).get(); } catch (ExecutionException _) {}
          Simulated.await("nothing happens", Duration.ofSeconds(5), () -> false);
        }
        """;

    String output = failure(program, "--runs=2");

    assertShows(
        output,
        "- on main, a periodic task never runs again.*NumberFormatException.*\"tick\" \\(Shop.java:3\\)",
        "- on main, a task dies of .*\"unread\" \\(Shop.java:4\\)");
    assertFalse(output.contains("handled"), output);
  }

  @Test
  void aLostWriteHasItsLine() throws IOException {
    String program =
        """
        static class Log {
          static void main() throws Exception {
            var log = new FileOutputStream("/log");
            log.write("first".getBytes());
            log.getFD().sync();
            log.write("second".getBytes());
          }
        }
        void main() throws Exception {
          Simulated.heal();
          Simulated.machine("a").start(Log.class).awaitExit();
          Simulated.machine("a").losePower();
          assert Simulated.machine("a").read("/log").length == 11 : "only the first is left";
        }
        """;

    assertShows(
        failure(program, "--runs=10"),
        "- not synced .*writes to /log: \"second\" \\(Shop.java:6\\)");
  }

  /// The race comes after the crashes, in a later life of the process.
  @Test
  void aRaceShowsBothThreadsAndKeepsNoRestart() throws IOException {
    String program =
        """
        static class Till {
          static volatile int sold;
          static void sell() {
            int seen = sold;
            sold = seen + 1;
          }
          static void main() throws Exception {
            Thread.sleep(60_000);
            Thread other = Thread.ofPlatform().name("other").start(Till::sell);
            sell();
            other.join();
            assert sold == 2 : "a sale is lost";
          }
        }
        void main() throws Exception {
          Simulated.machine("till").start(Till.class);
          Simulated.faults(Duration.ofSeconds(20));
          Thread.sleep(120_000);
        }
        """;

    String output = failure(program, "--runs=20", "--faults=crash", "--strength=heavy");

    String race =
        "- overtaken: while till .* is preempted \\(Shop.java:5.*, till .* runs Shop.java:4, 5";
    assertShows(output, race, "shrunk to no fault", "faults before shrinking: crash", "/begins");
    Matcher replay = Pattern.compile("(?s)--only (\\S+).*?--seed (\\d+)").matcher(output);
    assertTrue(replay.find(), output);
    assertShows(
        failure(
            program,
            "--only",
            replay.group(1),
            "--seed",
            replay.group(2),
            "--faults=crash",
            "--strength=heavy"),
        race,
        "faults: none");
  }

  @Test
  void concurrentRequestsKeepTheirLinesAndAStuckHandlerIsNamed() throws IOException {
    String program =
        """
        static class Till {
          static void main() throws Exception {
            var server = HttpServer.create(new InetSocketAddress(80), 0, "/", call -> {
              call.getRequestBody().readAllBytes();
              new Semaphore(0).acquireUninterruptibly();
            });
            server.setExecutor(Executors.newCachedThreadPool());
            server.start();
          }
        }
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        void buy(String item) throws Exception {
          var request = HttpRequest.newBuilder(URI.create("http://till/add")).POST(HttpRequest.BodyPublishers.ofString(item));
          http.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding()).get(5, TimeUnit.SECONDS);
        }
        void main() throws Exception {
          Simulated.machine("till").start(Till.class).awaitPort(80);
          SimulatedClient.run(1,
              _ -> buy("tea1"),
              _ -> buy("jam1"));
          assert false : "neither tea1 nor jam1 is sold";
        }
        """;

    for (int seed = 1; seed <= 3; seed++) {
      assertShows(
          failure(program, "--seed=" + seed, "--faults=none"),
          "sends POST /add .tea1.*Shop.java:14 < 19",
          "sends POST /add .jam1.*Shop.java:14 < 20",
          "waits in Semaphore.acquireUninterruptibly at Shop.java:5");
    }
  }

  @Test
  void aDataRaceShowsTheCallersOfBothAccesses() throws IOException {
    String program =
        """
        int balance;
        void set() { balance = 5; }
        int get() { return balance; }
        void charge() { set(); }
        void print() { IO.println(get()); }
        void main() throws Exception {
          Simulated.failOnRaces();
          Thread billing = Thread.ofPlatform().start(this::charge);
          print();
          billing.join();
        }
        """;

    assertShows(
        failure(program, "--runs=2", "--faults=none"),
        "writes it at Shop.set.*\\s+called from Shop.charge\\(Shop.java:4\\)",
        "reads it at Shop.get.*\\s+called from Shop.print\\(Shop.java:5\\)\\s+called from Shop.main");
  }

  @Test
  void aProgramsTextStaysTextOnTheConsoleAndInJson() throws IOException {
    String program =
        """
        void main() throws Exception {
          String text = "<b>\\"%s\\\\$1" + (char) 27 + "[2J";
          var pool = Executors.newSingleThreadExecutor(Thread.ofPlatform().name(text).factory());
          pool.submit(() -> { throw new IOException(text); });
          Thread.sleep(1_000);
          assert false : text + "\\n\\tmore";
        }
        """;
    Path story = directory.resolve("run.json");

    String output = failure(program, "--runs=2", "--report=" + story);

    String clue = "on main, a task dies of IOException: <b>\"%s\\$1?[2J (Shop.java:4)";
    assertShows(output, Pattern.quote(clue));
    assertFalse((output + Files.readString(story)).contains("\u001b"), output);
    assertEquals(
        clue, JsonObject.parse(Files.readString(story)).list("clues").getFirst().text("text"));
  }

  @Test
  void aCampaignWithADeadlineOrShardsIsNotShrunkUnasked() throws IOException {
    String program = "void main() throws Exception { Register.of(\"stock\", 0).read(() -> 1); }";

    assertShows(failure(program, "--runs=2", "--for=1h"), "shrunk to", "key: .*letter");
    for (String option : List.of("--for=1s", "--shard=1/2")) {
      String output = failure(program, "--runs=4", option);
      assertShows(output, "main calls read -> 1");
      assertFalse(output.contains("shrunk"), output);
    }
  }

  @Test
  void anInconclusiveCampaignHasNoFailureToReport() throws IOException {
    assertShows(
        failure(
            "void main() { Simulated.sometimes(\"a retry\", false); }",
            "--runs=20",
            "--report=" + directory.resolve("run.html")),
        "was not written: no run failed; add --seed");
  }
}

package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what `sim run` does with the threads that `main` has not joined.
@Tag("slow")
class SimLeftoversTest {
  @TempDir private Path directory;

  private Ended run(String body, String... options) throws IOException {
    String source =
        """
    void main() throws Exception {
      %s
    }
    void start(Callable<?> task) {
      Thread.ofPlatform().name("worker-7").start(new FutureTask<>(task));
    }
    """
            .formatted(body);
    Path file = Files.writeString(directory.resolve("Left.java"), source);
    return sim(
        Stream.concat(
                Stream.of("run", file.toString(), "--faults=none", "--runs=5"), Stream.of(options))
            .toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "new Thread(() -> { assert false : 42; }).start();",
        "var pool = Executors.newFixedThreadPool(1); pool.submit(() -> {}).get(); pool.submit(() -> { assert false : 42; }); pool.shutdown();",
        "var main = Thread.currentThread(); start(() -> { main.join(); throw new AssertionError(42); });"
      })
  void aThreadGetsItsTurn(String body) throws IOException {
    Ended ended = run(body);

    assertTrue(
        ended.out().contains("5 of 5 runs fail") && ended.out().contains("42 (Left.java:2)"),
        ended::toString);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Thread.sleep(60_000); throw new AssertionError();",
        "while (true) {}",
        "return Stream.generate(() -> 1).anyMatch(each -> each == 2);",
        "while (true) Thread.yield();",
        "var count = new AtomicLong(); while (true) count.incrementAndGet();"
      })
  void aThreadThatDoesNotEndIsNamed(String task) throws IOException {
    assertPassesWith(
        "the thread \"worker-N\" was still at Left.java:2", run("start(() -> { " + task + " });"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "var pool = Executors.newScheduledThreadPool(1); pool.schedule(() -> {}, 1, TimeUnit.HOURS); pool.shutdown();",
        "Executors.newScheduledThreadPool(1).scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.HOURS);",
        "new Timer().schedule(new TimerTask() { public void run() {} }, 60_000);",
        "CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(1, TimeUnit.HOURS));"
      })
  void aTaskThatIsNotDueIsNamed(String body) throws IOException {
    assertPassesWith("the task scheduled at Left.java:2 had not run", run(body));
  }

  @Test
  void aThreadThatTheJdkStartsForItselfIsNotNamed() throws IOException {
    String body =
        """
        com.sun.net.httpserver.HttpServer.create(
            new InetSocketAddress(80), 0, "/", call -> call.sendResponseHeaders(204, -1)).start();
        URI.create("http://localhost/").toURL().openStream().close();
        """;

    Ended ended = run(body, "--preempt=none");

    assertTrue(ended.out().contains("all 5 runs pass"), ended::toString);
    assertFalse(ended.err().contains("Keep-Alive-Timer"), ended::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ofPlatform().daemon()", "ofVirtual()"})
  void aDaemonThatTheJvmWouldEndCannotFailTheRun(String builder) throws IOException {
    String body =
        "var main = Thread.currentThread(); Thread.%s.start(() -> { while (main.isAlive()) Thread.yield(); assert false; });"
            .formatted(builder);

    assertPassesWith("after main returned, Left.java:2 throws java.lang.AssertionError", run(body));
  }

  @Test
  void aThreadThatCannotBePreemptedIsOnlyNamed() throws IOException {
    assertPassesWith(
        "the thread \"worker-N\" was waiting for its turn",
        run("start(() -> { while (true) {} });", "--preempt=none"));
  }

  @Test
  void aTaskThatIsLeftBesideMachinesIsNamed() throws IOException {
    Ended ended =
        run(
            """
    dev.dcore.sim.program.Simulated.machine("a");
    var pool = Executors.newSingleThreadExecutor();
    pool.submit(() -> {}).get();
    pool.submit(() -> {});
    """);

    assertPassesWith("the thread \"pool-N-thread-N\" was waiting for its turn", ended);
  }

  @Test
  void anExceptionAfterMainIsAWarning() throws IOException {
    String body =
        "var main = Thread.currentThread(); new Thread(() -> { while (main.isAlive()) Thread.yield(); List.of().getFirst(); }).start();";

    assertPassesWith(
        "after main returned, Left.java:2 throws java.util.NoSuchElementException", run(body));
  }

  @Test
  void idleAndCancelledWorkersPassInSilence() throws IOException {
    Ended ended =
        run(
            """
    Executors.newFixedThreadPool(2).submit(() -> {}).get();
    Executors.newScheduledThreadPool(1).scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.SECONDS);
    var later = Executors.newScheduledThreadPool(1);
    later.schedule(() -> {}, 1, TimeUnit.HOURS);
    later.shutdownNow();
    Executors.newScheduledThreadPool(1).schedule(() -> {}, 1, TimeUnit.HOURS).cancel(false);
    class Tick extends TimerTask { public void run() {} }
    new Timer().schedule(new Tick(), 1);
    new Timer().schedule(new Tick(), 1, 1_000);
    var timer = new Timer();
    timer.schedule(new Tick(), 60_000);
    timer.cancel();
    new CompletableFuture<>().orTimeout(1, TimeUnit.HOURS).complete(1);
    var pool = Executors.newCachedThreadPool();
    pool.submit(() -> { try { return new SynchronousQueue<>().take(); } finally { assert false; } });
    Thread.sleep(10_000);
    pool.shutdownNow();
    """);

    assertEquals(0, ended.exitCode(), ended::toString);
    assertFalse(ended.err().contains("warning"), ended::toString);
  }

  private static void assertPassesWith(String warning, Ended ended) {
    assertEquals(0, ended.exitCode(), ended::toString);
    assertEquals(
        1, ended.err().lines().filter(line -> line.contains(warning)).count(), ended::toString);
  }
}

package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/// Checks that a failed run reports the cause and the source location.
final class VerdictsTest {
  private static final String LINE = "VerdictsTest\\.java:\\d+";

  private static void assertMatches(String pattern, String text) {
    assertTrue(text.matches("(?s)" + pattern), text);
  }

  @Test
  void aRealPortIsClosed() {
    String why = Runs.why(() -> new Socket(InetAddress.getLoopbackAddress(), 1).close());

    assertMatches(LINE + " throws java.net.ConnectException.*", why);
  }

  private static final class Library {
    static final int PORT = freePort();

    private static int freePort() {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Test
  void initializerOfASharedClassMayUseTheRealMachine() {
    assertEquals("", Runs.why(() -> assertTrue(Library.PORT > 0)));
  }

  private static final class Sleepy {
    static final Object VALUE = slowly();

    private static Object slowly() {
      LockSupport.parkNanos(1_000);
      return "late";
    }
  }

  private static final class NeedsSleepy {
    static final Object VALUE = Sleepy.VALUE;
  }

  @Test
  void initializerThatBlocksFailsEveryRunAlike() {
    String first = Runs.why(() -> IO.println(Sleepy.VALUE));

    assertMatches(LINE + " blocks inside a static initializer.*", first);
    assertEquals(first, Runs.why(() -> IO.println(Sleepy.VALUE)));
    assertEquals(first, Runs.why(() -> IO.println(NeedsSleepy.VALUE)));
    assertEquals(first, Runs.why(() -> IO.println(NeedsSleepy.VALUE)));
  }

  @Test
  void mainMayWaitLongForAThreadOfANode() {
    Runs.calmly(() -> joinSleeperOfANode(Duration.ofMinutes(6)));
  }

  @Test
  void waitBeyondTheLimitNamesTheLimit() {
    String why =
        Runs.why(
            () -> {
              Simulated.waitLimit(Duration.ofSeconds(20));
              joinSleeperOfANode(Duration.ofMinutes(1));
            });

    assertMatches(LINE + " has waited for 20s of virtual time .*Simulated.waitLimit", why);
  }

  private static void joinSleeperOfANode(Duration time) throws Exception {
    CompletableFuture<Thread> sleeper = new CompletableFuture<>();
    Application sleeps =
        new Application() {
          @Override
          public ApplicationSpec spec() {
            return ApplicationSpec.of("sleeper");
          }

          @Override
          public ApplicationRun start(ApplicationContext context) {
            sleeper.complete(Thread.startVirtualThread(() -> BlockingJavaTest.sleep(time)));
            return () -> {};
          }
        };
    try (var _ = LocalCluster.start(1, node -> node.application(sleeps))) {
      sleeper.get().join();
    }
  }

  @Test
  void endlessProgramNamesTheLimitOfTurns() {
    String why =
        Runs.why(
            () -> {
              Simulated.turnLimit(100);
              while (true) {
                Thread.sleep(1);
              }
            });

    assertMatches(LINE + " has not ended after 100 thread turns: .*Simulated.turnLimit", why);
  }

  @Test
  void foreignThreadIsRefused() throws Exception {
    try (ExecutorService outside = Executors.newSingleThreadExecutor()) {
      Thread worker = outside.submit(Thread::currentThread).get();
      while (worker.getState() != Thread.State.WAITING) {
        Thread.sleep(1);
      }

      String why = Runs.why(() -> outside.submit(() -> {}).get());

      assertMatches(LINE + " hands work to the thread .* outside the run.*", why);
    }
  }

  @Test
  void deadlockComesWithTheStacks() {
    Object one = new Object();
    Object other = new Object();

    Simulated.Outcome outcome =
        Simulated.attempt(
            Runs.calm(1),
            () -> {
              Thread.ofPlatform().name("packer").start(() -> takeBoth(one, other));
              takeBoth(other, one);
            });

    assertMatches("deadlock: two threads of main .*" + LINE + ".*", outcome.why());
    assertMatches(".*\"main\" waits [^\n]*\n *at [^\n]*takeBoth.*", outcome.details());
    assertMatches(".*\"packer\" waits [^\n]*\n *at [^\n]*takeBoth.*", outcome.details());
  }

  private static void takeBoth(Object first, Object second) {
    synchronized (first) {
      BlockingJavaTest.sleep(Duration.ofSeconds(1));
      synchronized (second) {
        IO.println("has both");
      }
    }
  }

  @Test
  void assertionCountsThoughItIsCaught() {
    AssertionError failure =
        assertThrows(
            AssertionError.class,
            () ->
                Simulated.run(
                    7,
                    () -> {
                      IO.println("counting");
                      var _ = Executors.newCachedThreadPool().submit(() -> assertEquals(1, 2));
                      Thread.sleep(1_000);
                    }));

    assertMatches(
        "seed 7, .* expected: <1> but was: <2> \\("
            + LINE
            + "\\).*main counting\n.*allowCaughtAssertions.*",
        failure.getMessage());
  }

  @Test
  void uncaughtExceptionFailsTheRun() {
    String why = Runs.why(() -> Thread.startVirtualThread(() -> Integer.parseInt("x")).join());

    assertMatches(LINE + " throws java.lang.NumberFormatException.*", why);
  }

  @Test
  void pollingTheClockIsRefused() {
    String why =
        Runs.why(
            () -> {
              long end = System.nanoTime() + 1;
              long polls = 0;
              while (System.nanoTime() < end) {
                polls++;
              }
              IO.println(polls);
            });

    assertMatches(LINE + " polls the clock.*", why);
  }

  @Test
  void verifyNamesTheFirstDifference() {
    AtomicInteger outlivesRuns = new AtomicInteger();

    String difference =
        Simulated.verify(
            () -> Runs.calm(1), () -> () -> IO.println("order " + outlivesRuns.incrementAndGet()));

    assertMatches(".*\"order 1\".*\"order 2\".*" + LINE + ".*", difference);
    assertEquals("", Simulated.verify(() -> Runs.calm(1), () -> () -> IO.println(Math.random())));
  }
}

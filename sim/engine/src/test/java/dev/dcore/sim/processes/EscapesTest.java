package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.program.Simulated;
import io.netty.channel.epoll.Epoll;
import io.netty.util.HashedWheelTimer;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Every attempt to escape the simulation is reported, even if the program catches the error.
@SuppressWarnings("AddressSelection") // Names are looked up as programs do it.
final class EscapesTest {
  static final class Escapes {
    void main(String[] words) {
      try {
        escape(words[0], Path.of(words[1]));
      } catch (Throwable e) {
        Trials.say(e);
      }
    }

    private static void escape(String how, Path file) throws Exception {
      InetAddress stranger = InetAddress.ofLiteral("10.200.0.1");
      switch (how) {
        case "name" -> Trials.say(InetAddress.getByName("payments.example"));
        case "address" -> new Socket(stranger, 80).close();
        case "datagram" ->
            new DatagramSocket().send(new DatagramPacket(new byte[1], 1, stranger, 53));
        case "process" -> new ProcessBuilder("true").start();
        case "unix" -> SocketChannel.open(UnixDomainSocketAddress.of(file));
        case "unix server" ->
            ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(file));
        case "asynchronous" -> AsynchronousSocketChannel.open();
        case "provider" -> file.getFileSystem().provider().createDirectory(file);
        default -> throw new IllegalArgumentException(how);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "name, looks up the host payments.example",
    "address, connects to 10.200.0.1",
    "datagram, sends a datagram to 10.200.0.1",
    "process, starts a real process",
    "unix, connects to the Unix domain socket",
    "unix server, binds a Unix domain socket",
    "asynchronous, an asynchronous channel",
    "provider, changes the real file"
  })
  void anEscapeFailsTheRunAndNamesItsLine(String how, String words, @TempDir Path real) {
    Path file = real.resolve("file");

    String why =
        Trials.calmly(
                _ ->
                    Simulated.machine("shop")
                        .start(Escapes.class, how, file.toString())
                        .awaitExit())
            .why();

    assertTrue(why.matches("shop: EscapesTest\\.java:\\d+ .*") && why.contains(words), why);
    assertFalse(Files.exists(file));
  }

  @ParameterizedTest
  @CsvSource({
    "name, UnknownHostException: payments.example",
    "address, SocketException: Network is unreachable",
    "datagram, SocketException: Network is unreachable",
    "process, IOException: Cannot run program",
    "unix, SocketException: No such file",
    "unix server, SocketException: Operation not permitted"
  })
  void anOutsideCallFailsInsteadOfTheRunIfTheTestSaysSo(
      String how, String error, @TempDir Path real) {
    Path file = real.resolve("file");
    Trials.Test call =
        said -> {
          Simulated.machine("shop").start(Escapes.class, how, file.toString()).awaitExit();
          assertTrue(said.getFirst().contains(error), said::toString);
        };

    Simulated.Outcome chosen =
        Trials.calmly(
            said -> {
              Simulated.failOutsideCalls();
              call.run(said);
            });

    Trials.assertPassed(chosen);
    assertTrue(chosen.lately().toString().contains("an outside call failed: EscapesTest.java:"));
    assertFalse(Files.exists(file));
    assertTrue(Trials.calmly(call).why().endsWith("Simulated.failOutsideCalls()"));
  }

  @Test
  void theTestsOwnCallOfAnUnservedPortCanFailToo() {
    Trials.passes(
        _ -> {
          Simulated.failOutsideCalls();
          assertThrows(ConnectException.class, () -> new Socket("main", 5432));
        });
  }

  static final class AsksForEpoll {
    void main() {
      Trials.say(Epoll.isAvailable());
    }
  }

  @Test
  void nativeTransportsAreUnavailable() {
    boolean real = Epoll.isAvailable();

    assertEquals(List.of("false"), Trials.saidBy(AsksForEpoll.class));
    Trials.passes(_ -> assertFalse(Epoll.isAvailable()));
    assertEquals(real, Epoll.isAvailable());
  }

  @Test
  void nettysTimersAndSelectorsFollowVirtualTimeInMainToo() {
    Trials.passes(
        _ -> {
          HashedWheelTimer timer = new HashedWheelTimer();
          CompletableFuture<Long> fired = new CompletableFuture<>();
          timer.newTimeout(_ -> fired.complete(Simulated.nanos()), 5, TimeUnit.SECONDS);
          assertEquals(5.1, fired.get() / 1e9, 0.11);
          timer.stop();
          try (Selector selector = Selector.open()) {
            long begin = Simulated.nanos();
            selector.select(300);
            assertEquals(0.3, (Simulated.nanos() - begin) / 1e9, 0.001);
          }
        });
  }

  @Test
  void aSelectorFromOutsideIsRefused() throws Exception {
    try (Selector real = Selector.open()) {
      String why = Trials.calmly(_ -> real.select(300)).why();

      assertTrue(
          why.matches("EscapesTest\\.java:\\d+ uses a selector that was opened outside.*"), why);
    }
  }

  @Test
  void aPoolOfAnEarlierRunIsNamed() {
    ExecutorService pool = Executors.newFixedThreadPool(1);
    Trials.passes(_ -> pool.submit(() -> {}).get());

    String why = Trials.calmly(_ -> pool.submit(() -> {}).get()).why();

    assertTrue(why.matches("EscapesTest\\.java:\\d+ hands work to a static pool, .*"), why);
  }

  @Test
  void aTimerOfAnEarlierRunIsNamed() {
    Timer[] timer = new Timer[1];
    Trials.passes(_ -> timer[0] = new Timer(true));
    TimerTask task =
        new TimerTask() {
          @Override
          public void run() {}
        };

    String why = Trials.calmly(_ -> timer[0].schedule(task, 1)).why();

    assertTrue(why.matches("EscapesTest\\.java:\\d+ hands work to a static Timer, .*"), why);
  }

  @Test
  void aSharedLibraryCleansUpOnlyWhenItIsAsked() {
    Cleaner cleaner = Cleaner.create();
    Trials.passes(
        _ -> {
          int[] calls = {0};
          Cleaner.Cleanable cleanable = cleaner.register(new Object(), () -> calls[0]++);
          assertFalse(cleanable instanceof Reference<?>, "the collector would run it");
          cleanable.clean();
          cleanable.clean();
          assertEquals(1, calls[0]);
        });
  }
}

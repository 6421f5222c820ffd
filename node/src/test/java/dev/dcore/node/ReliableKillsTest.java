package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests reliable delivery between two processes that are killed in turn.
@Tag("real-time")
@Tag("soak")
class ReliableKillsTest {
  /// The number of kills before the last round, which kills both processes.
  private static final int KILLS = Soak.size("dcore.kills", 2, 100);

  @TempDir private Path directory;

  /// The numbers confirmed to the sender as durable. It may have sent others too.
  private final NavigableSet<Long> kept = new ConcurrentSkipListSet<>();

  private final NavigableSet<Long> handled = new ConcurrentSkipListSet<>();
  private final List<Process> children = new ArrayList<>();
  private String seed = "";
  private long last;

  @AfterEach
  void stop() throws InterruptedException {
    for (Process each : children) {
      kill(each);
    }
  }

  @Test
  void eachNumberHasItsEffectOnceAndInOrder() throws Exception {
    try (Node hub = ReliableChild.start("hub", directory.resolve("hub"), _ -> {})) {
      seed = hub.address().toString();
      Process receiver = start("receiver", handled);
      Process sender = start("sender", kept);
      for (int kill = 0; kill <= KILLS; kill++) {
        // Wait for delivery to recover, then kill in the middle of the next burst.
        await(handled, burst(sender) + ReliableChild.BURST);
        long middle = burst(sender) + 1 + (kill + 1) * 53 % (ReliableChild.BURST / 2);
        if (kill == KILLS) {
          await(handled, middle);
          stop();
        } else if (kill % 2 == 0) {
          await(handled, middle);
          kill(receiver);
          receiver = start("receiver", handled);
        } else {
          await(kept, middle);
          kill(sender);
          sender = start("sender", kept);
        }
      }
      compare();
    }
  }

  /// @return the number that precedes the burst's first number
  private long burst(Process sender) throws IOException {
    long before = last;
    last += ReliableChild.BURST;
    sender.outputWriter().append(before + "\n").flush();
    return before;
  }

  private static void await(NavigableSet<Long> said, long number) {
    long end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    while (said.ceiling(number) == null) {
      assertTrue(System.nanoTime() - end < 0, () -> "the transfer stalls at " + said.floor(number));
      LockSupport.parkNanos(1_000_000);
    }
  }

  /// @param said collects the numbers that the child prints
  private Process start(String name, Set<Long> said) throws IOException {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                ReliableChild.class.getName(),
                name,
                directory.resolve(name).toString(),
                seed)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    children.add(child);
    // Each line is a single write to the pipe, so a kill cannot leave a partial line.
    Thread.ofPlatform()
        .daemon()
        .start(() -> child.inputReader().lines().map(Long::valueOf).forEach(said::add));
    return child;
  }

  private static void kill(Process child) throws InterruptedException {
    child.toHandle().destroyForcibly();
    assertTrue(child.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS));
  }

  private void compare() throws Exception {
    try (Node to = ReliableChild.start("receiver", directory.resolve("receiver"), _ -> {}, seed);
        Node from = ReliableChild.start("sender", directory.resolve("sender"), _ -> {}, seed)) {
      long end = last + 1;
      ReliableChannel sender = from.messages().reliable(ReliableChild.CHANNEL);
      long message = sender.send("receiver", end).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      sender.handled(message).get(Duration.ofMinutes(2).toSeconds(), TimeUnit.SECONDS);
      ReliableChannel numbers = to.messages().reliable(ReliableChild.CHANNEL);
      int count = numbers.get("count", Integer.class).join().orElseThrow();
      List<Long> got = new ArrayList<>();
      for (int i = 1; i <= count; i++) {
        got.add(numbers.get(String.valueOf(i), Long.class).join().orElseThrow());
      }
      assertEquals(List.copyOf(new TreeSet<>(got)), got);
      assertTrue(new TreeSet<>(got).containsAll(kept), "numbers are missing");
      assertEquals(end, got.getLast());
      System.out.println(KILLS + " kills, " + count + " numbers, " + kept.size() + " known");
    }
  }
}

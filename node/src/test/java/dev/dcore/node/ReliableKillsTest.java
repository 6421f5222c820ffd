package dev.dcore.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A reliable transfer between processes of which one after the other is killed.
@Tag("slow")
@Tag("soak")
class ReliableKillsTest {
  private static final int KILLS = Soak.size("dcore.kills", 4, 200);

  /// Numbers that a killed sender had not been told of may have been kept all the same.
  private static final long GAP = 1_000;

  @TempDir private Path directory;

  private final TreeSet<Long> kept = new TreeSet<>();
  private String seed = "";

  @Test
  void eachNumberHasItsEffectOnceAndInOrder() throws Exception {
    try (Node hub = ReliableChild.start("hub", directory.resolve("hub"), "127.0.0.1:1")) {
      seed = hub.address().toString();
      Process receiver = start("receiver");
      Process sender = start("sender", "1");
      for (int kill = 0; kill < KILLS; kill++) {
        Thread.sleep(kill * 53 % 700);
        if (kill % 2 == 0) {
          kill(receiver);
          receiver = start("receiver");
        } else {
          kill(sender);
          sender = start("sender", String.valueOf(last() + GAP));
        }
      }
      Thread.sleep(500);
      kill(receiver);
      kill(sender);
      compare();
    }
  }

  private synchronized long last() {
    return kept.isEmpty() ? 0 : kept.last();
  }

  private Process start(String name, String... first) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                ReliableChild.class.getName(),
                name,
                directory.resolve(name).toString(),
                seed));
    command.addAll(List.of(first));
    Process child =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    BufferedReader said = child.inputReader();
    assertEquals("started", said.readLine());
    Thread.ofVirtual().start(() -> said.lines().forEach(this::heard));
    return child;
  }

  private synchronized void heard(String line) {
    try {
      kept.add(Long.valueOf(line));
    } catch (NumberFormatException _) {
      // The process was killed while it wrote.
    }
  }

  private static void kill(Process child) throws InterruptedException {
    child.toHandle().destroyForcibly();
    assertTrue(child.waitFor(10, TimeUnit.SECONDS));
  }

  private void compare() throws Exception {
    try (Node to = ReliableChild.start("receiver", directory.resolve("receiver"), seed);
        Node from = ReliableChild.start("sender", directory.resolve("sender"), seed)) {
      long end = last() + GAP;
      ReliableChannel sender = from.messages().reliable(ReliableChild.CHANNEL);
      long message = sender.send("receiver", end).get(30, TimeUnit.SECONDS);
      sender.handled(message).get(Duration.ofMinutes(2).toSeconds(), TimeUnit.SECONDS);
      ReliableChannel numbers = to.messages().reliable(ReliableChild.CHANNEL);
      int count = numbers.get("count", Integer.class).join().orElseThrow();
      List<Long> got = new ArrayList<>();
      for (int i = 1; i <= count; i++) {
        got.add(numbers.get(String.valueOf(i), Long.class).join().orElseThrow());
      }
      assertEquals(List.copyOf(new TreeSet<>(got)), got);
      assertTrue(got.containsAll(kept), "numbers are missing");
      System.out.println(KILLS + " kills, " + count + " numbers, " + kept.size() + " known");
    }
  }
}

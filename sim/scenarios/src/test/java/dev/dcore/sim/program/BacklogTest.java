package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Backlog;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.MessageWatch;
import dev.dcore.node.Published;
import dev.dcore.node.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks which messages a slow topic subscriber retains and which it loses.
@ExtendWith(InSimulator.class)
final class BacklogTest {
  private static final Duration QUIET = Duration.ofSeconds(1);
  private static final int MIB = 1 << 20;

  @Test
  void noBacklogKeepsMoreThan64MiB() throws Exception {
    Topic<byte[]> topic = LocalCluster.start(1).node(1).messages().topic("blobs", byte[].class);
    List<MessageWatch<byte[]>> watches =
        List.of(
            topic.watch(Backlog.dropOldest(1_000)),
            topic.watch(Backlog.dropNewest(1_000)),
            topic.watch(Backlog.latest(blob -> blob[0])));

    for (int i = 0; i < 70; i++) {
      byte[] blob = new byte[MIB];
      blob[0] = (byte) i;
      topic.publish(blob).join();
    }

    for (MessageWatch<byte[]> watch : watches) {
      int kept = drain(watch).size();
      assertTrue(kept >= 32 && kept <= 64, kept + " MiB");
    }
  }

  @Test
  void messagesThatALaterOneReplacesCountAsLost() throws Exception {
    Topic<Integer> topic = LocalCluster.start(1).node(1).messages().topic("numbers", Integer.class);
    MessageWatch<Integer> watch = topic.watch(Backlog.latest(number -> number % 2));

    for (int i = 0; i < 10; i++) {
      topic.publish(i).join();
    }

    List<Published<Integer>> kept = drain(watch);
    assertEquals(List.of(8, 9), kept.stream().map(Published::message).toList());
    assertEquals(8, kept.stream().mapToLong(Published::lost).sum());
  }

  private static <T> List<Published<T>> drain(MessageWatch<T> watch) throws InterruptedException {
    Thread.sleep(QUIET);
    List<Published<T>> all = new ArrayList<>();
    for (Published<T> next = watch.poll(QUIET); next != null; next = watch.poll(QUIET)) {
      all.add(next);
    }
    return all;
  }
}

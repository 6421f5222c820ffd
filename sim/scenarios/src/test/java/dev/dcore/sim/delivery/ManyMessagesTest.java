package dev.dcore.sim.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.protocols.channels.Courier;
import dev.dcore.kernel.internal.protocols.channels.Item;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.service.DurableKeys.Edit;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;

/// Sends bursts of reliable messages through crashes of both ends and network faults.
@Tag("soak")
class ManyMessagesTest {
  private static final String CHANNEL = "numbers";
  private static final long HOUR = Duration.ofHours(1).toNanos();
  private static final int BURST = 500;

  /// Messages per seed. `soak` sends a million in total.
  private static final int MESSAGES = Soak.size("dcore.messages", 2_000, 10_000);

  /// Records the last number from each sender, and any numbers that were skipped.
  static final class Counter implements Service {
    private final Courier courier;

    Counter(Host host) {
      this.courier = new Courier(host, this::receive, 64 << 20);
    }

    private void receive(Courier.Arrival arrival) {
      byte[] key = arrival.from().name().getBytes(StandardCharsets.UTF_8);
      courier.read(
          Courier.Read.ofKey(CHANNEL, key),
          found -> {
            Seen seen = Seen.of(found);
            for (Item item : arrival.items()) {
              seen.add(ByteBuffer.wrap(item.body()).getInt());
            }
            long last = arrival.items().getLast().number();
            List<Edit> edits = List.of(new Edit(key, seen.bytes()));
            courier.handled(
                new Courier.Handled(arrival.ticket(), last, edits, true, 0, ""), _ -> {});
          });
    }

    @Override
    public void start(NodeIdentity self) {
      courier.start(self);
    }

    @Override
    public void onMember(MemberEvent event) {
      courier.onMember(event);
    }
  }

  /// The numbers received from one sender. A duplicate or out-of-order number counts as wrong.
  private static final class Seen {
    private int last = -1;
    private int wrong;
    private final TreeSet<Integer> missing = new TreeSet<>();

    static Seen of(List<Entry> found) {
      Seen seen = new Seen();
      if (!found.isEmpty()) {
        ByteBuffer bytes = ByteBuffer.wrap(found.getFirst().value());
        seen.last = bytes.getInt();
        seen.wrong = bytes.getInt();
        while (bytes.hasRemaining()) {
          seen.missing.add(bytes.getInt());
        }
      }
      return seen;
    }

    void add(int number) {
      if (number <= last) {
        wrong++;
        return;
      }
      for (int skipped = last + 1; skipped < number; skipped++) {
        missing.add(skipped);
      }
      last = number;
    }

    byte[] bytes() {
      ByteBuffer bytes = ByteBuffer.allocate((2 + missing.size()) * Integer.BYTES);
      bytes.putInt(last).putInt(wrong);
      missing.forEach(bytes::putInt);
      return bytes.array();
    }
  }

  @Seeds(10)
  void noneIsLostDoubledOrOutOfOrder(long seed) {
    SimulatedCluster cluster = SimulatedCluster.start(seed, 2, Counter::new);
    SimProcess sender = cluster.nodes().get(0);
    SimProcess receiver = cluster.nodes().get(1);
    TreeSet<Integer> kept = new TreeSet<>();
    for (int sent = 0; sent < MESSAGES; sent++) {
      if (!sender.running()) {
        // The simulator injected a crash between two effects.
        sender.start();
      }
      int number = sent;
      byte[] body = ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
      List<Item> item = List.of(new Item(0, "number", body));
      sender.ask(
          new Courier.Send(CHANNEL, receiver.name(), HOUR, () -> item),
          answer -> {
            if (answer.refusal().isEmpty()) {
              kept.add(number);
            }
          });
      if (sent % BURST == BURST / 2) {
        cluster.runFor(Duration.ofSeconds(1));
      } else if (sent % BURST == BURST - 1) {
        cluster.runWithFaults(Duration.ofMillis(500));
        // Restart the nodes so that they reopen any failed disk.
        for (SimProcess each : cluster.nodes()) {
          each.kill();
          each.start();
        }
      }
    }
    cluster.runFor(Duration.ofMinutes(2));
    byte[] key = sender.name().getBytes(StandardCharsets.UTF_8);
    Seen seen = Seen.of(cluster.ask(receiver, Courier.Read.ofKey(CHANNEL, key)).orElseThrow());
    assertEquals(0, seen.wrong, "came twice or out of order");
    assertTrue(seen.last >= kept.last(), () -> "after " + seen.last + " there are " + kept.last());
    kept.retainAll(seen.missing);
    assertEquals(new TreeSet<>(), kept, "these are lost");
  }
}

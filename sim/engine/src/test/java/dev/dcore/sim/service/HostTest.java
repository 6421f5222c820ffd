package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the guarantees that a host gives its services.
@Tag("soak")
final class HostTest {
  private static final int WRITES = 20;

  record Note() {}

  record Write() implements Question<Boolean> {}

  /// Makes every kind of request that the host could complete synchronously.
  private static final class Impatient implements Service {
    private final Host host;
    private final List<String> calls;
    private final Channel<Note> notes;
    private final Timers<String> timers;
    private final DurableValue value;
    private final DurableKeys keys;

    Impatient(Host host, List<String> calls) {
      this.host = host;
      this.calls = calls;
      this.notes = host.channel(Note.class, Carrier.STREAM, (_, _) -> calls.add("note"));
      this.timers = host.timers(calls::add);
      this.value = host.value("value");
      this.keys = host.keys("keys");
      host.serve("own", (_, _, _) -> calls.add("served"));
    }

    @Override
    public void start(NodeIdentity self) {
      keys.open(
          _ -> {
            notes.send(self.id(), new Note());
            timers.set("timer", 0);
            value.save(new byte[0], () -> calls.add("saved"));
            keys.open(_ -> calls.add("open"));
            keys.write(List.of(), _ -> calls.add("written"));
            host.call(self.id(), "own", new byte[0], 1, _ -> calls.add("own"));
            host.call(self.id(), "unknown", new byte[0], 1, _ -> calls.add("unknown"));
            host.call(new NodeId(7, 7), "own", new byte[0], 1, _ -> calls.add("stranger"));
            calls.add("returns");
          });
    }
  }

  /// Writes pairs of keys without waiting, and reports which keys it finds after a restart.
  private static final class Pairs implements Service {
    private final DurableKeys keys;
    private final List<Integer> saved;
    private final List<Integer> found;

    Pairs(Host host, List<Integer> saved, List<Integer> found) {
      this.keys = host.keys("pairs");
      this.saved = saved;
      this.found = found;
      host.answer(Write.class, (_, _) -> write());
    }

    @Override
    public void start(NodeIdentity self) {
      keys.open(_ -> read());
    }

    private void write() {
      for (int i = 0; i < WRITES; i++) {
        int last = 2 * i + 1;
        keys.write(List.of(edit(last - 1), edit(last)), _ -> saved.add(last));
      }
    }

    /// Large enough that the writes need several syncs.
    private static DurableKeys.Edit edit(int key) {
      return new DurableKeys.Edit(new byte[] {(byte) key}, new byte[100 << 10]);
    }

    private void read() {
      for (int key = 0; key < 2 * WRITES; key++) {
        if (keys.read().get(new byte[] {(byte) key}) != null) {
          found.add(key);
        }
      }
    }
  }

  @Test
  void noCallbackRunsWithinAnother() {
    List<String> calls = new ArrayList<>();

    SimulatedCluster.start(1, 1, host -> new Impatient(host, calls)).runFor(Duration.ofSeconds(5));

    assertEquals("returns", calls.getFirst());
    assertEquals(10, calls.size(), calls::toString);
  }

  @Seeds(4)
  void aPowerLossKeepsWholeWritesInTheirOrder(long seed) {
    List<Integer> saved = new ArrayList<>();
    List<Integer> found = new ArrayList<>();
    SimulatedCluster cluster =
        SimulatedCluster.start(seed, 1, host -> new Pairs(host, saved, found));
    SimProcess node = cluster.nodes().getFirst();
    node.ask(new Write(), _ -> {});
    for (int millis = 0; millis < 10_000 && saved.size() < WRITES / 4; millis++) {
      cluster.runFor(Duration.ofMillis(1));
    }

    node.losePower();
    node.start();
    cluster.runFor(Duration.ofSeconds(5));

    assertEquals(IntStream.range(0, found.size() / 2 * 2).boxed().toList(), found);
    assertTrue(found.containsAll(saved), saved + " of " + found);
    assertTrue(
        !saved.isEmpty() && found.size() < 2 * WRITES, "the power failed between two writes");
  }

  record Snapshot(byte[] state) {}

  @Test
  void anOversizedMessageIsDroppedAloud() {
    List<String> received = new ArrayList<>();
    SimulatedCluster cluster =
        SimulatedCluster.start(
            1,
            2,
            host -> {
              var channel =
                  host.channel(Snapshot.class, Carrier.STREAM, (_, _) -> received.add("it"));
              host.answer(
                  Write.class,
                  (_, answer) -> {
                    channel.send(host.members().getLast().id(), new Snapshot(new byte[17 << 20]));
                    answer.accept(true);
                  });
              return new Service() {};
            });
    var _ = cluster.ask(cluster.nodes().getFirst(), new Write());
    cluster.runFor(Duration.ofSeconds(1));

    assertEquals(List.of(), received);
    assertTrue(
        cluster.lately().toString().matches(".*message.too.large.*Snapshot.*"),
        cluster.lately()::toString);
  }
}

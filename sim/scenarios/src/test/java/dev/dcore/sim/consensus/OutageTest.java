package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.transport.SimNetwork;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests recovery from a network outage that isolates every member.
final class OutageTest {
  private static final Duration RESUMES_WITHIN = Duration.ofSeconds(2);

  private static final int SEEDS = 5;

  private static final KvMutation WRITE =
      new KvOp.Put("k".getBytes(StandardCharsets.UTF_8), new byte[10]);

  @ParameterizedTest
  @ValueSource(ints = {2, 10, 70, 600})
  void writesResumeSoonAfterAnOutageOfAnyLength(int seconds) {
    List<Long> millis = new ArrayList<>();
    for (int seed = 1; seed <= SEEDS; seed++) {
      millis.add(resumedAfter(seed, seconds).toMillis());
    }
    assertTrue(
        millis.stream().allMatch(each -> each <= RESUMES_WITHIN.toMillis()),
        () -> "after " + seconds + " s the first write took so many ms: " + millis);
  }

  /// @return the time from the end of the outage until every node has had a write acknowledged
  private static Duration resumedAfter(int seed, int seconds) {
    SimulatedGroup group = new SimulatedGroup(seed, 3, 3);
    group.startAll();
    group.runFor(5);
    write(group, group.node(1));
    SimNetwork network = group.simulation.network();
    List<BitSet> alone = new ArrayList<>();
    for (SimProcess node : group.voters()) {
      BitSet side = new BitSet();
      side.set(node.index());
      alone.add(side);
      network.split(side);
    }
    for (int i = 0; i < seconds; i++) {
      group.voters().forEach(OutageTest::tryToWrite);
      group.runFor(1);
    }
    // Each seed ends the outage at a different phase of the periodic messages.
    group.simulation.runFor(Duration.ofMillis(73L * seed).toNanos());
    alone.forEach(network::rejoin);
    long healed = group.simulation.queue().nowNanos();
    group.voters().forEach(node -> write(group, node));
    return Duration.ofNanos(group.simulation.queue().nowNanos() - healed);
  }

  private static void write(SimulatedGroup group, SimProcess at) {
    group.submit(at, WRITE);
  }

  private static void tryToWrite(SimProcess at) {
    byte[] command = KvMessages.MUTATIONS.encode(WRITE);
    at.command(new Command.Submit(0, command, Duration.ofSeconds(8).toNanos()));
  }
}

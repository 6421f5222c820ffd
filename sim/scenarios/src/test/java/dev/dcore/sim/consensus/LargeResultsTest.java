package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.UserMachine;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.StoreLimits;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests a burst of small commands for which a user's state machine returns large results.
final class LargeResultsTest {
  private static final int LARGE_BYTES = 512 << 10;
  private static final int COUNT = 120;
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

  /// Returns a result of the size given in the command.
  private record Inflater() implements StateMachine {
    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      return new byte[(int) Bytes.getLong(command, 0)];
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return query;
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return "";
    }
  }

  private final SimulatedGroup group = new SimulatedGroup(5, 1, 1, _ -> machines());
  private final Map<Long, Long> bytesByInstant = new TreeMap<>();
  private int answered;
  private long stateBytesMax;

  private static StateMachine machines() {
    TreeMap<String, StateMachine> named = new TreeMap<>();
    named.put("inflater", new UserMachine(new Inflater()));
    return new NamedMachines(new KvMachine(StoreLimits.DEFAULT), named);
  }

  @BeforeEach
  void start() {
    group.startAll();
    group.runFor(3);
  }

  @Test
  void commandsWithLargeResultsTakeTurns() {
    burst(LARGE_BYTES);

    long most = Collections.max(bytesByInstant.values());
    assertTrue(most <= 16 << 20, most + " bytes were answered at once");
  }

  @Test
  void sessionsStayBoundedWhenTheResultsBeforeWereSmall() {
    burst(1);
    burst(LARGE_BYTES);

    assertTrue(stateBytesMax < 25 << 20, "the state grew to " + stateBytesMax + " bytes");
  }

  private void burst(int resultBytes) {
    answered = 0;
    byte[] command = NamedMachines.request("inflater", Bytes.ofLong(resultBytes));
    for (int i = 0; i < COUNT; i++) {
      group.leader().ask(ticket -> new Command.Submit(ticket, command, TIMEOUT_NANOS), this::onEnd);
    }
    group.runFor(2);
    assertEquals(COUNT, answered);
  }

  private void onEnd(Delivery delivery) {
    if (((Delivery.Completed) delivery).outcome() instanceof Outcome.Ok(byte[] result)) {
      answered++;
      bytesByInstant.merge(group.simulation.queue().nowNanos(), (long) result.length, Long::sum);
    }
    group
        .leader()
        .ask(ticket -> new Command.UseGroup(ticket, new GroupRequest.AskStatus()), this::onStatus);
  }

  private void onStatus(Delivery delivery) {
    var status = (GroupAnswer.Status) ((Delivery.GroupAnswered) delivery).answer();
    stateBytesMax = Math.max(stateBytesMax, status.bytes());
  }
}

package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("soak")
@Tag("slow")
class ReplicatedClusterTest {
  private static final byte[] SOLD = {1};
  private static final byte[] BUY = {2};
  private static final int SEATS = 20;

  /// Sells seats 1 to 20.
  private static class Seats implements StateMachine {
    @Override
    public byte @Nullable [] apply(byte[] command, StateWriter state) throws UnknownCommand {
      byte sold = sold(state);
      if (sold == SEATS) {
        return new byte[] {0};
      }
      byte[] seat = {(byte) (sold + 1)};
      state.put(SOLD, seat);
      return seat;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return new byte[] {sold(state)};
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return "";
    }

    static byte sold(StateReader state) {
      byte[] sold = state.get(SOLD);
      return sold == null ? 0 : sold[0];
    }
  }

  /// Oversells, because `refusal` sees a state that does not yet include in-flight commands.
  private static final class Overbooked extends Seats {
    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      byte[] seat = {(byte) (sold(state) + 1)};
      state.put(SOLD, seat);
      return seat;
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return sold(state) >= SEATS ? "sold out" : "";
    }
  }

  private static final class InAField extends Seats {
    private byte sold;

    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      return new byte[] {++sold};
    }
  }

  private static final class Cached extends Seats {
    private byte sold;

    @Override
    public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
      byte[] seat = super.apply(command, state);
      sold = sold(state);
      return seat;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return new byte[] {sold};
    }
  }

  private static final class ByTheClock extends Seats {
    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      state.put(SOLD, ByteBuffer.allocate(Long.BYTES).putLong(System.nanoTime()).array());
      return command;
    }
  }

  private static final class Throwing extends Seats {
    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      throw new IllegalStateException("not yet written");
    }
  }

  private static final class Silent extends Seats {
    @Override
    public byte @Nullable [] apply(byte[] command, StateWriter state) {
      return null;
    }
  }

  private static final class Unguarded extends Seats {
    @Override
    public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
      throw new UnknownCommand("no such command");
    }
  }

  private static void sell(long seed, Supplier<StateMachine> machine) {
    SimulatedCluster cluster = SimulatedCluster.replicated(seed, 3, machine);
    cluster.always(
        "no more than 20 seats are sold",
        () -> cluster.queryAll(SOLD).values().stream().allMatch(sold -> sold[0] <= SEATS));
    Clients<?, Outcome> clients = cluster.clients(5, _ -> BUY, _ -> SOLD);
    cluster.runWithFaults(Duration.ofSeconds(20));
    clients.check();
  }

  @Seeds(8)
  void seatsAreSoldOnceUnderAllFaults(long seed) {
    sell(seed, Seats::new);
  }

  @Seeds(4)
  void stateMachinesBesideKeysAndValuesSellTheirOwnSeats(long seed) throws Exception {
    SimulatedCluster cluster =
        SimulatedCluster.replicated(seed, 3, Map.of("opera", Seats::new, "cinema", Seats::new));
    List<String> houses = List.of("opera", "cinema");
    Clients<?, Outcome> clients =
        cluster.clients(
            5,
            draw -> SimulatedCluster.to(houses.get(draw.below(2)), BUY),
            draw -> SimulatedCluster.to(houses.get(draw.below(2)), SOLD));
    byte[] key = {'k'};
    for (byte i = 0; i < 4; i++) {
      byte[] put = KvMessages.MUTATIONS.encode(new KvOp.Put(key, new byte[] {i}));
      Outcome outcome = cluster.submit(cluster.nodes().get(i % 3), put);
      if (outcome instanceof Outcome.Rejected) { // The node may still start after its last crash.
        cluster.runFor(Duration.ofSeconds(5));
        outcome = cluster.submit(cluster.nodes().get(i % 3), put);
      }
      assertInstanceOf(Outcome.Ok.class, outcome);
      cluster.runWithFaults(Duration.ofSeconds(5));
      cluster.runFor(Duration.ofSeconds(5));
    }
    clients.check();

    byte[] get = KvMessages.QUERIES.encode(new KvQuery.Get(key, 0));
    Outcome.Ok read =
        assertInstanceOf(Outcome.Ok.class, cluster.query(cluster.nodes().getFirst(), get));
    KvAnswer.Found found = (KvAnswer.Found) KvMessages.ANSWERS.decode(read.body());
    assertArrayEquals(new byte[] {3}, found.items().getFirst().value());
  }

  /// In this run the disks of two nodes fail a sync.
  @Test
  void replicasThatADiskHasStoppedRunAgainAfterTheFaults() throws Exception {
    stateMachinesBesideKeysAndValuesSellTheirOwnSeats(578_812_869);
  }

  @Test
  void oneNodeAnswersForAll() {
    SimulatedCluster cluster = SimulatedCluster.replicated(1, 3, Seats::new);
    for (SimProcess node : cluster.nodes()) {
      assertInstanceOf(Outcome.Ok.class, cluster.submit(node, BUY));
    }
    cluster.nodes().getFirst().kill();

    Outcome sold = cluster.query(cluster.nodes().get(1), SOLD);

    assertArrayEquals(new byte[] {3}, assertInstanceOf(Outcome.Ok.class, sold).body());
  }

  /// Returns the failure message of the first seed that exposes the machine's bug.
  private static String failure(Supplier<StateMachine> machine) {
    for (long seed = 1; seed <= 50; seed++) {
      try {
        sell(seed, machine);
      } catch (AssertionError e) {
        return String.valueOf(e.getMessage());
      }
    }
    return "no seed finds it";
  }

  private static void assertNamed(String expected, Supplier<StateMachine> machine) {
    String message = failure(machine);
    assertTrue(message.contains(expected), message);
  }

  @Test
  void invariantFindsWhatOnlyConcurrentClientsDo() {
    String message = failure(Overbooked::new);

    assertTrue(
        message.matches(
            "(?s)seed \\d+, \\d+\\.\\d{3} s: it is not true that no more than 20 seats are sold"
                + "\n  before that:\n.*"),
        message);
    assertEquals(message, failure(Overbooked::new), "a seed repeats its run");
  }

  @Test
  void brokenContractsOfStateMachinesAreNamed() {
    assertNamed("InAField.apply is not deterministic", InAField::new);
    assertNamed("it keeps data in a field", InAField::new);
    assertNamed("Cached.query is not deterministic", Cached::new);
    assertNamed("it uses a clock, a random number", ByTheClock::new);
    assertNamed("Throwing.apply fails: java.lang.IllegalStateException: not yet", Throwing::new);
    assertNamed("Silent.apply fails: java.lang.NullPointerException: it returned", Silent::new);
    assertNamed(
        "Unguarded.refusal() accepted a command that apply() rejects as unknown: no such",
        Unguarded::new);
  }

  /// Query results depend on the log position instead of the commands, which no replica can detect.
  private static final class ByPosition extends Seats {
    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return new byte[] {(byte) (state.position() % 7)};
    }
  }

  @Test
  void answersThatNoOrderExplainsAreShown() {
    String message = failure(ByPosition::new);

    assertTrue(message.contains("no order explains the history"), message);
    assertTrue(message.contains("and this operation cannot follow:\n"), message);
  }
}

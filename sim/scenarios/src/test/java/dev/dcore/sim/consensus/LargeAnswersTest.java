package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests many small requests that each return a large value.
final class LargeAnswersTest {
  private static final byte[] KEY = Bytes.utf8("large");
  private static final KvMutation PUT = new KvOp.Put(KEY, new byte[500 << 10]);
  private static final KvMutation FAILING = KvMutation.Txn.create(KEY, KEY);
  private static final int COUNT = 120;
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

  private final SimulatedGroup group = new SimulatedGroup(5, 3, 3);

  /// The revision of each answer, in the order of the requests.
  private final List<Long> revisions = new ArrayList<>();

  private final Map<Long, Long> bytesByInstant = new TreeMap<>();

  @BeforeEach
  void start() {
    group.startAll();
    group.runFor(5);
    group.voters().forEach(each -> group.put(each, "opens", "its session"));
  }

  @Test
  void transactionsTakeTurnsInTheOrderOfTheirSession() {
    // The transactions reach the leader before it has applied the large value.
    submit(group.leader(), PUT);
    for (int i = 0; i < COUNT; i++) {
      submit(group.leader(), FAILING);
      submit(group.leader(), new KvOp.Put(Bytes.utf8("small"), KEY));
    }
    group.runFor(2);

    assertAllAnsweredInParts();
    assertEquals(revisions.stream().sorted().distinct().toList(), revisions);
    long entries = revisions.getLast() - revisions.getFirst() + 1;
    assertTrue(entries > revisions.size(), "the leader trimmed the results in between");
  }

  @Test
  void anotherSessionsWriteOvertakesLargeRequests() {
    SimProcess leader = group.leader();
    var _ = group.submit(leader, PUT);
    for (int i = 0; i < COUNT; i++) {
      submit(leader, FAILING);
    }
    SimProcess follower = group.node(1) == leader ? group.node(2) : group.node(1);
    long other = group.submit(follower, KvMutation.Txn.create(Bytes.utf8("lock"), KEY)).revision();
    group.runFor(2);

    assertTrue(other < revisions.getLast());
  }

  @Test
  void readsTakeTurns() {
    var _ = group.submit(group.leader(), PUT);
    byte[] get = KvMessages.QUERIES.encode(new KvQuery.Get(KEY, 0));
    for (int i = 0; i < COUNT; i++) {
      send(
          group.leader(),
          ticket -> new Command.Ask(ticket, get, ReadLevel.LINEARIZABLE, TIMEOUT_NANOS));
    }
    group.runFor(2);

    assertAllAnsweredInParts();
  }

  private void assertAllAnsweredInParts() {
    assertEquals(0, Collections.frequency(revisions, 0L), "requests without an answer");
    long most = Collections.max(bytesByInstant.values());
    assertTrue(most < 32 << 20, most + " bytes were answered at once");
  }

  private void submit(SimProcess at, KvMutation mutation) {
    byte[] command = KvMessages.MUTATIONS.encode(mutation);
    send(at, ticket -> new Command.Submit(ticket, command, TIMEOUT_NANOS));
  }

  private void send(SimProcess at, LongFunction<Command> request) {
    int index = revisions.size();
    revisions.add(0L);
    at.ask(
        request,
        delivery -> {
          Outcome outcome = ((Delivery.Completed) delivery).outcome();
          byte[] body = assertInstanceOf(Outcome.Ok.class, outcome).body();
          bytesByInstant.merge(group.simulation.queue().nowNanos(), (long) body.length, Long::sum);
          KvAnswer answer =
              KvMessages.ANSWERS.decodeOrThrow(body, "an answer", IllegalStateException::new);
          revisions.set(index, answer.revision());
        });
  }
}

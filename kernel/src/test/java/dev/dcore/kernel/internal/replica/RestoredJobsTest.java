package dev.dcore.kernel.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.GrantDelay;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoredJobsTest {
  private static final long VISIBILITY_NANOS = 30;
  private static final QueueAnswer UNCHANGED = new QueueAnswer.Changed(0);

  private final GroupState state =
      new GroupState(
          new MemoryBytes(),
          GroupConfig.of(List.of()).machine(),
          ReplicatedState.Config.DEFAULT,
          _ -> {});
  private long nowNanos;

  @Test
  void aTakenJobLosesItsWorkerAndRunsAgainAfterItsVisibilityTimeout() throws Exception {
    QueuedJob job = putAndTake("q", 5);
    nowNanos = 10;
    assertEquals(List.of(), take("q"));

    restore();

    assertEquals(UNCHANGED, apply(new QueueCommand.Extend("q", job.number(), job.taken(), 100)));
    assertEquals(UNCHANGED, ack("q", job));
    nowNanos = VISIBILITY_NANOS - 1;
    assertEquals(List.of(), take("q"));
    nowNanos = VISIBILITY_NANOS;
    assertEquals(new QueueAnswer.Changed(1), ack("q", take("q").getFirst()));
  }

  @Test
  void aJobWhoseTimeoutHadExpiredCannotBeAcknowledgedLate() throws Exception {
    QueuedJob waiting = putAndTake("q", 5);
    QueuedJob dead = putAndTake("q", 1);
    nowNanos = 2 * VISIBILITY_NANOS;
    assertEquals(List.of(), take("another"));

    restore();

    assertEquals(UNCHANGED, ack("q", waiting));
    assertEquals(UNCHANGED, ack("q", dead));
    assertEquals(List.of(waiting.number()), take("q").stream().map(QueuedJob::number).toList());
  }

  @Test
  void receiptsOnAllPagesOfQueuesAndJobsAreVoid() throws Exception {
    List<QueueCommand> acks = new ArrayList<>();
    for (int i = 0; i <= 1_000; i++) {
      for (String queue : List.of("long", "short" + i)) {
        QueuedJob job = putAndTake(queue, 5);
        acks.add(new QueueCommand.Ack(queue, job.number(), job.taken()));
      }
    }

    restore();

    for (QueueCommand ack : acks) {
      assertEquals(UNCHANGED, apply(ack), ack::toString);
    }
  }

  @Test
  void aJobOfTheBackupWaitsForAWorkerThatTookItLater() throws Exception {
    begin(0);
    var _ = apply(new QueueCommand.Put("q", "", new byte[1], 0, 5));

    restore();

    nowNanos = GrantDelay.NANOS_MIN - 1;
    assertEquals(List.of(), take("q"));
    var _ = putAndTake("of the new era", 5);
    nowNanos = GrantDelay.NANOS_MIN;
    assertEquals(1, take("q").size());
  }

  @Test
  void theLeaderHoldsJobsBackWhileTheReplicasAreOf07() throws Exception {
    byte[] entry = new ReplicatedEntry(0, new Operation.AllowVersion(7)).encode();
    var _ = state.replicated().apply(state.position() + 1, entry);
    QueueCommand take = new QueueCommand.Take("q", 1, 3 * GrantDelay.NANOS_MIN);
    assertNull(early(take, 0));

    restore();

    long end = 3 * GrantDelay.NANOS_MIN;
    assertNull(early(new QueueCommand.Put("q", "", new byte[1], 0, 5), 0));
    assertEquals(
        new QueueAnswer.Taken(end - 1, List.of(), end, false, false),
        QueueMessages.ANSWERS.decode(((ClientReply.Answered) early(take, end - 1)).result()));
    assertNull(early(take, end));
  }

  private ClientReply early(QueueCommand command, long leaderNanos) {
    byte[] request =
        NamedMachines.request(QueueMachine.NAME, QueueMessages.COMMANDS.encode(command));
    return RestoredJobs.answerIfEarly(
        Operation.Execute.once(request), state.replicated(), leaderNanos);
  }

  @Test
  void tokensRiseThroughARestoreWhoseClockIsBehindTheirOrigin() throws Exception {
    long origin = 6_000_000_000_000L;
    begin(origin);
    long before = putAndTake("q", 5).taken();

    restore();

    long after = putAndTake("another", 5).taken();
    assertTrue(origin < before && before < after && after < 2 * origin, before + ", " + after);
  }

  private void begin(long tokenOrigin) throws Exception {
    byte[] entry = new ReplicatedEntry(0, new Operation.Begin(8, tokenOrigin)).encode();
    var _ = state.replicated().apply(state.position() + 1, entry);
  }

  private void restore() {
    state.restore(List.of(new NodeId(1, 1)), GroupRestore.NOTHING, new NewEra(10_000, 0));
  }

  private QueuedJob putAndTake(String queue, int attempts) throws Exception {
    var _ = apply(new QueueCommand.Put(queue, "", new byte[1], 0, attempts));
    return take(queue).getFirst();
  }

  private List<QueuedJob> take(String queue) throws Exception {
    return ((QueueAnswer.Taken) apply(new QueueCommand.Take(queue, 10, VISIBILITY_NANOS))).jobs();
  }

  private QueueAnswer ack(String queue, QueuedJob job) throws Exception {
    return apply(new QueueCommand.Ack(queue, job.number(), job.taken()));
  }

  private QueueAnswer apply(QueueCommand command) throws Exception {
    byte[] request =
        NamedMachines.request(QueueMachine.NAME, QueueMessages.COMMANDS.encode(command));
    byte[] entry = new ReplicatedEntry(nowNanos, Operation.Execute.once(request)).encode();
    Applied applied = state.apply(new Entry(state.position() + 1, 1, Entry.Kind.COMMAND, entry));
    return QueueMessages.ANSWERS.decode(((Applied.Executed) applied).result());
  }
}

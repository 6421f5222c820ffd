package dev.dcore.kernel.internal.store.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.SessionId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClientTest {
  private static final NodeId LEADER = new NodeId(0, 1);
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final String FULL = "the store is full";
  private static final ClientReply EXECUTED =
      new ClientReply.Written(new Applied.Executed(2, new byte[0], List.of()));
  private static final ClientReply ANSWERED = new ClientReply.Answered(2, new byte[0]);

  private long calls;
  private final Client client = new Client(false, Choices.seeded(1, "client"), () -> ++calls, 0);
  private final List<ClientEffect> effects = new ArrayList<>();
  private long nowNanos;

  @BeforeEach
  void submits() {
    step(new ClientInput.Nodes(List.of(LEADER)));
    step(new ClientInput.Submit(7, new byte[] {1}, 10 * SECOND));
    reply(new ClientReply.Written(new Applied.Opened(1, new SessionId(1, 1))));
  }

  @Test
  void aRefusedFirstAttemptIsRejected() {
    reply(new ClientReply.NotLeader("an election", LEADER));
    reply(new ClientReply.Rejected(ErrorCode.STORE_FULL, FULL));

    assertEquals(
        new ClientEffect.Completed(7, new Outcome.Rejected(ErrorCode.STORE_FULL, FULL)),
        completed());
  }

  /// The first attempt may have been applied, and may be what filled the store.
  @Test
  void aRefusedRetryIsIndeterminate() {
    reply(new ClientReply.Indeterminate("the stream broke"));
    pass(SECOND);
    reply(new ClientReply.Rejected(ErrorCode.STORE_FULL, FULL));

    assertEquals(new ClientEffect.Completed(7, new Outcome.Indeterminate(FULL)), completed());
  }

  @Test
  void aRefusalAfterATimeoutIsIndeterminate() {
    pass(3 * SECOND);
    reply(new ClientReply.Rejected(ErrorCode.STORE_FULL, FULL));

    assertEquals(new ClientEffect.Completed(7, new Outcome.Indeterminate(FULL)), completed());
  }

  /// A local read contacts no other node, so the error must not blame a missing majority.
  @Test
  void aLocalReadReportsWhyTheReplicaCannotAnswer() {
    Client own = new Client(true, Choices.seeded(1, "client"), () -> ++calls, 0);
    own.step(0, new ClientInput.Ask(8, new byte[1], ReadLevel.LOCAL, SECOND), effects::add);
    ClientEffect.Call call = (ClientEffect.Call) effects.get(effects.size() - 2);
    String damaged = "the replica has stopped: its log is damaged";
    ClientReply stopped = new ClientReply.Stopped(ErrorCode.FAILED_PRECONDITION, damaged, false);
    own.step(0, new ClientInput.Replied(call.call(), call.to(), stopped), effects::add);

    assertEquals(new ClientEffect.Completed(8, new Outcome.Rejected(damaged)), completed());
  }

  /// Otherwise operators would wrongly suspect that the majority is lost.
  @Test
  void aCommandThatNoNodeExecutesEndsWithTheReason() {
    String full = "n1: its disk is full";
    reply(new ClientReply.Stopped(ErrorCode.FAILED_PRECONDITION, full, false));

    assertEquals(new ClientEffect.Completed(7, new Outcome.Rejected(full)), completed());
  }

  /// Otherwise retries from the waiting operations would swamp the event loop that has to vote.
  @Test
  void oneOperationProbesForALeaderWhileTheOthersWait() {
    reply(new ClientReply.NotLeader("an election", NodeId.NONE));
    for (int i = 0; i < 1_000; i++) {
      step(new ClientInput.Submit(100 + i, new byte[] {1}, 10 * SECOND));
      step(new ClientInput.Ask(2_000 + i, new byte[] {1}, ReadLevel.LINEARIZABLE, 10 * SECOND));
    }
    int before = calls().size();
    for (int i = 0; i < 50; i++) {
      pass(SECOND / 20);
      reply(new ClientReply.NotLeader("an election", NodeId.NONE));
    }
    assertEquals(50, calls().size() - before);

    pass(SECOND / 20);
    reply(new ClientReply.Answered(1, new byte[0]));

    // The first congestion windows of queries and of commands.
    assertEquals(50 + 1 + 512 + 512, calls().size() - before);
  }

  @Test
  void backoffGrowsAndResetsAfterAnAnswer() {
    long first = pauseAfterARefusal();
    long last = 0;
    for (int i = 0; i < 10; i++) {
      last = pauseAfterARefusal();
    }
    reply(new ClientReply.Answered(1, new byte[0]));
    step(new ClientInput.Submit(8, new byte[] {2}, 10 * SECOND));

    assertTrue(first <= SECOND / 250 && last >= SECOND / 40, first + " and " + last);
    assertTrue(pauseAfterARefusal() <= SECOND / 250);
  }

  private long pauseAfterARefusal() {
    reply(new ClientReply.NotLeader("an election", NodeId.NONE));
    long before = nowNanos;
    for (int sent = calls().size(); sent == calls().size(); ) {
      pass(SECOND / 1_000);
    }
    return nowNanos - before;
  }

  @Test
  void commandsBeyondTheWindowAreQueuedNotRefused() {
    reply(new ClientReply.Answered(1, new byte[0]));
    int commands = 20_000;
    for (int i = 0; i < commands; i++) {
      step(new ClientInput.Submit(100 + i, new byte[] {1}, 10 * SECOND));
    }
    for (int i = 0; i < effects.size(); i++) {
      if (effects.get(i) instanceof ClientEffect.Call(long call, NodeId to, ClientCall _)) {
        step(new ClientInput.Replied(call, to, new ClientReply.Answered(1, new byte[0])));
      }
    }

    List<Long> ended =
        effects.stream()
            .filter(ClientEffect.Completed.class::isInstance)
            .map(ClientEffect.Completed.class::cast)
            .filter(each -> each.outcome() instanceof Outcome.Ok)
            .map(ClientEffect.Completed::ticket)
            .toList();
    assertEquals(commands + 1, ended.size());
    assertEquals(ended.stream().sorted().toList(), ended);
  }

  @Test
  void clientThatClosesEndsItsSession() {
    reply(new ClientReply.Answered(1, new byte[0]));
    step(new ClientInput.Close(0, SECOND));
    assertEquals(
        new ClientCall.Write(new Operation.CloseSession(new SessionId(1, 1))),
        calls().getLast().what());
    reply(new ClientReply.Answered(2, new byte[0]));

    assertEquals(0, ((ClientEffect.Completed) effects.getLast()).ticket());
    step(new ClientInput.Submit(8, new byte[] {1}, SECOND));
    assertEquals(
        new ClientEffect.Completed(8, new Outcome.Rejected("this node is leaving")),
        effects.getLast());
  }

  /// Otherwise a command that the leader returns for a retry would find its session closed.
  @Test
  void theSessionEndsAfterItsCommands() {
    step(new ClientInput.Submit(8, new byte[] {2}, 10 * SECOND));
    List<ClientEffect.Call> sent = calls().subList(1, 3);
    effects.clear();
    step(new ClientInput.Close(0, SECOND));
    ClientReply back = new ClientReply.NotLeader("out of order", LEADER);
    step(
        new ClientInput.Replied(
            sent.get(0).call(), LEADER, new ClientReply.Rejected(ErrorCode.STORE_FULL, FULL)));
    step(new ClientInput.Replied(sent.get(1).call(), LEADER, back));
    assertEquals(List.of("2"), commands());
    assertEquals(1, calls().size());

    reply(EXECUTED);
    assertEquals(
        new ClientCall.Write(new Operation.CloseSession(new SessionId(1, 1))),
        calls().getLast().what());
  }

  @Test
  void commandsOfAnExpiredSessionGoBeforeNewerOnes() {
    step(new ClientInput.Submit(8, new byte[] {2}, 10 * SECOND));
    List<ClientEffect.Call> old = calls().subList(1, 3);
    effects.clear();
    ClientReply expired =
        new ClientReply.Written(new Applied.Rejected(2, Applied.Rejection.UNKNOWN_SESSION));
    step(new ClientInput.Replied(old.getFirst().call(), LEADER, expired));
    step(new ClientInput.Submit(9, new byte[] {3}, 10 * SECOND));
    step(new ClientInput.Replied(old.getLast().call(), LEADER, expired));
    reply(new ClientReply.Written(new Applied.Opened(3, new SessionId(3, 1))));

    assertEquals(List.of("1", "2 after 1", "3 after 2"), commands());
  }

  @Test
  void aNewLeaderGetsTheCommandsInFlightAtOnceAndFirst() {
    step(new ClientInput.Submit(8, new byte[] {2}, 10 * SECOND));
    effects.clear();
    step(new ClientInput.Leader(new NodeId(0, 2)));
    step(new ClientInput.Submit(9, new byte[] {3}, 10 * SECOND));

    assertEquals(List.of("1", "2 after 1", "3 after 2"), commands());
  }

  @Test
  void commandsBehindARefusedOneAreRepeatedOnceAllHaveComeBack() {
    step(new ClientInput.Submit(8, new byte[] {2}, 10 * SECOND));
    step(new ClientInput.Submit(9, new byte[] {3}, 10 * SECOND));
    List<ClientEffect.Call> sent = calls().subList(1, 4);
    effects.clear();
    ClientReply back = new ClientReply.NotLeader("out of order", LEADER);
    step(
        new ClientInput.Replied(
            sent.get(0).call(), LEADER, new ClientReply.Rejected(ErrorCode.STORE_FULL, FULL)));
    step(new ClientInput.Replied(sent.get(1).call(), LEADER, back));
    assertEquals(List.of(), commands());
    step(new ClientInput.Replied(sent.get(2).call(), LEADER, back));
    reply(EXECUTED);

    assertEquals(List.of("2", "3"), commands());
  }

  /// The commands are queued at a slow leader, and sending them again would only slow it further.
  @Test
  void commandsAreNotSentAgainWhileEarlierOnesAreBeingAnswered() {
    for (byte i = 2; i <= 4; i++) {
      step(new ClientInput.Submit(10 + i, new byte[] {i}, 10 * SECOND));
    }
    List<ClientEffect.Call> sent = calls().subList(1, 5);
    effects.clear();
    for (ClientEffect.Call each : sent.subList(0, 3)) {
      pass(2 * SECOND);
      step(new ClientInput.Replied(each.call(), LEADER, EXECUTED));
    }
    pass(2 * SECOND);
    assertEquals(List.of(), commands());

    pass(SECOND);
    assertEquals(List.of("4"), commands());
  }

  @Test
  void anAbandonedCommandDoesNotTimeOutLaterOnes() {
    step(new ClientInput.Submit(8, new byte[] {2}, 3 * SECOND));
    step(new ClientInput.Submit(9, new byte[] {3}, 10 * SECOND));
    ClientEffect.Call first = calls().get(1);
    effects.clear();
    pass(2 * SECOND);
    step(new ClientInput.Replied(first.call(), LEADER, EXECUTED));
    pass(2 * SECOND);

    assertEquals(List.of(), commands());
  }

  @Test
  void aCommandIsSentAgainThoughLaterOnesAreBeingAnswered() {
    step(new ClientInput.Submit(8, new byte[] {2}, 10 * SECOND));
    pass(2 * SECOND);
    reply(EXECUTED);
    effects.clear();
    pass(SECOND);

    assertEquals(List.of("1"), commands());
  }

  @Test
  void aSessionOpensThoughEveryAttemptIsAnsweredAfterItsTimeout() {
    reply(new ClientReply.Written(new Applied.Rejected(2, Applied.Rejection.UNKNOWN_SESSION)));
    ClientEffect.Call first = calls().getLast();
    var open = (Operation.OpenSession) ((ClientCall.Write) first.what()).operation();
    pass(3 * SECOND);
    effects.clear();

    step(new ClientInput.Replied(first.call(), LEADER, opened(open.nonce() + 1)));
    assertEquals(List.of(), commands(), "the session of another client");

    step(new ClientInput.Replied(first.call(), LEADER, opened(open.nonce())));
    assertEquals(List.of("1"), commands());
  }

  private static ClientReply opened(long nonce) {
    return new ClientReply.Written(new Applied.Opened(3, new SessionId(3, nonce)));
  }

  /// The leader answers 500 queries a second, in order. Renewals wait in its queue too.
  @Test
  void threeTimesTheCapacityOfQueriesKeepsTheGoodputAndAShortQueue() {
    reply(EXECUTED);
    Deque<ClientEffect.Call> atLeader = new ArrayDeque<>();
    int ticks = 30 * 500;
    int successes = 0;
    int queuedMax = 0;
    for (int tick = 1; tick <= ticks; tick++) {
      effects.clear();
      pass(SECOND / 500);
      ClientEffect.Call next = atLeader.poll();
      if (next != null) {
        step(new ClientInput.Replied(next.call(), LEADER, ANSWERED));
      }
      for (int i = 0; i < 3; i++) {
        step(query(8L * tick + i));
      }
      atLeader.addAll(calls());
      queuedMax = Math.max(queuedMax, atLeader.size());
      for (ClientEffect each : effects) {
        if (each instanceof ClientEffect.Completed(long _, Outcome.Ok _)) {
          successes++;
        }
      }
    }

    assertTrue(successes >= 0.95 * ticks, successes + " of " + ticks);
    assertTrue(queuedMax <= 2 * 500, queuedMax + " queries were queued at the leader");
  }

  @Test
  void aCommandOvertakesQueriesThatWaitForTheirWindow() {
    reply(EXECUTED);
    effects.clear();
    for (int ticket = 8; ticket < 1_008; ticket++) {
      step(query(ticket));
    }
    assertTrue(calls().size() < 1_000);

    step(new ClientInput.Submit(2_000, new byte[] {2}, 10 * SECOND));

    assertEquals(List.of("2"), commands());
  }

  private static ClientInput query(long ticket) {
    return new ClientInput.Ask(ticket, new byte[1], ReadLevel.LINEARIZABLE, 10 * SECOND);
  }

  private void pass(long nanos) {
    nowNanos += nanos;
    step(new ClientInput.Wake());
  }

  /// Returns the body of each command sent, with its predecessor's sequence number if it has one.
  private List<String> commands() {
    List<String> sent = new ArrayList<>();
    for (ClientEffect.Call call : calls()) {
      if (call.what() instanceof ClientCall.Write(Operation.Execute command)) {
        sent.add(String.valueOf(command.command()[0]));
      } else if (call.what() instanceof ClientCall.WriteAfter(var command, long previous)) {
        sent.add(command.command()[0] + " after " + previous);
      }
    }
    return sent;
  }

  private List<ClientEffect.Call> calls() {
    return effects.stream()
        .filter(ClientEffect.Call.class::isInstance)
        .map(ClientEffect.Call.class::cast)
        .toList();
  }

  private ClientEffect completed() {
    return effects.stream()
        .filter(ClientEffect.Completed.class::isInstance)
        .findFirst()
        .orElseThrow();
  }

  /// Answers the last call.
  private void reply(ClientReply reply) {
    ClientEffect.Call last = calls().getLast();
    step(new ClientInput.Replied(last.call(), last.to(), reply));
  }

  private void step(ClientInput input) {
    client.step(nowNanos, input, effects::add);
  }
}

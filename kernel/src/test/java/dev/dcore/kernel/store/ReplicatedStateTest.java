package dev.dcore.kernel.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.Counter;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.SessionLimits;
import dev.dcore.kernel.internal.store.mvcc.SystemRecords;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicatedStateTest {
  private static final ReplicatedState.Config CONFIG =
      new ReplicatedState.Config(new SessionLimits(2, 3), 100, 1 << 20, 64);

  private final ReplicatedState state =
      new ReplicatedState(new StateStore(new MemoryBytes()), new Counter(), CONFIG);
  private long position;

  @Test
  void aCommandWithoutASessionIsNotDeduplicated() throws Exception {
    assertEquals(5, result(apply(Operation.Execute.once(Counter.bytes(5)))));
    assertEquals(10, result(apply(Operation.Execute.once(Counter.bytes(5)))));
    assertArrayEquals(Counter.bytes(10), state.query(new byte[0]));
  }

  @Test
  void aRepeatedCommandHasOneEffectAndItsFirstResult() throws Exception {
    SessionId session = open(1);
    assertEquals(5, result(apply(add(session, 1, 1, 5))));
    assertEquals(8, result(apply(add(session, 2, 1, 3))));

    Applied.Repeated again = assertInstanceOf(Applied.Repeated.class, apply(add(session, 1, 1, 5)));
    assertArrayEquals(Counter.bytes(5), again.result());
    assertArrayEquals(Counter.bytes(8), state.query(new byte[0]));
  }

  @Test
  void anAcknowledgedResultIsDeleted() throws Exception {
    SessionId session = open(1);
    apply(add(session, 1, 1, 5));
    apply(add(session, 2, 2, 5));
    rejected(Applied.Rejection.STALE_SEQUENCE, apply(add(session, 1, 1, 5)));
    apply(add(session, 3, 2, 5));
    assertInstanceOf(Applied.Repeated.class, apply(add(session, 2, 2, 5)));
    assertArrayEquals(Counter.bytes(15), state.query(new byte[0]));
  }

  /// A sequence number reported as complete stays complete, even if an older message disagrees.
  @Test
  void theFirstIncompleteSequenceDoesNotGoBack() throws Exception {
    SessionId session = open(1);
    apply(add(session, 1, 1, 5));
    apply(add(session, 4, 3, 5));
    apply(add(session, 3, 1, 5));
    rejected(Applied.Rejection.STALE_SEQUENCE, apply(add(session, 2, 1, 5)));
    state.reload();
    rejected(Applied.Rejection.STALE_SEQUENCE, apply(add(session, 2, 1, 5)));
  }

  @Test
  void resultsPerSessionAreLimited() throws Exception {
    SessionId session = open(1);
    rejected(Applied.Rejection.WINDOW_FULL, apply(add(session, 4, 1, 5)));
    assertEquals(5, result(apply(add(session, 3, 1, 5))));
    assertEquals(10, result(apply(add(session, 4, 2, 5))));
  }

  @Test
  void aNewSessionEvictsTheLeastRecentlyUsed() throws Exception {
    SessionId first = open(1);
    SessionId second = open(1);
    apply(add(first, 1, 1, 5));
    SessionId third = open(1);

    assertEquals(2, state.sessions());
    rejected(Applied.Rejection.UNKNOWN_SESSION, apply(add(second, 1, 1, 5)));
    assertInstanceOf(Applied.Repeated.class, apply(add(first, 1, 1, 5)));
    assertEquals(10, result(apply(add(third, 1, 1, 5))));
  }

  /// Otherwise a full store would refuse the retry, and the client would wrongly conclude that the
  /// command was not applied.
  @Test
  void repeatedCommandIsNotRefused() throws Exception {
    SessionId session = open(1);
    Operation command = add(session, 1, 1, 5);
    apply(command);

    assertEquals("", refusal(new Operation.Execute(session, 1, 1, new byte[3])));
    assertEquals(
        "a command is a number", refusal(new Operation.Execute(session, 2, 1, new byte[3])));
  }

  @Test
  void sessionsDoNotCountTowardsTheStateMachinesSize() throws Exception {
    apply(Operation.Execute.once(Counter.bytes(5)));
    long held = state.reader().heldBytes();
    SessionId session = open(1);
    apply(add(session, 1, 1, 0));
    apply(add(session, 2, 1, 0));

    assertEquals(held, state.reader().heldBytes());
    apply(new Operation.CloseSession(session));
    assertEquals(held, state.reader().heldBytes());
    assertEquals(0, state.sessionBytes());
  }

  @Test
  void trimmingEvictsLargeResultsBeforeSessions() throws Exception {
    ReplicatedState echo =
        new ReplicatedState(new StateStore(new MemoryBytes()), new Echo(), CONFIG);
    SessionId unused =
        ((Applied.Opened) echo.apply(1, entry(new Operation.OpenSession(1)))).session();
    SessionId used =
        ((Applied.Opened) echo.apply(2, entry(new Operation.OpenSession(2)))).session();
    byte[] large = new byte[2_000];
    Operation one = new Operation.Execute(used, 1, 1, large);
    Operation two = new Operation.Execute(used, 2, 1, large);
    echo.apply(3, entry(one));
    echo.apply(4, entry(two));

    echo.apply(5, entry(new Operation.TrimSessions(2, 3_000)));

    assertEquals(1, echo.sessions());
    rejected(Applied.Rejection.RESULT_FORGOTTEN, echo.apply(6, entry(one)));
    assertInstanceOf(Applied.Repeated.class, echo.apply(7, entry(two)));
    rejected(
        Applied.Rejection.UNKNOWN_SESSION,
        echo.apply(8, entry(new Operation.Execute(unused, 1, 1, large))));
    echo.apply(9, entry(new Operation.TrimSessions(0, 0)));
    assertEquals(0, echo.sessions());
    assertEquals(0, echo.sessionBytes());
  }

  /// Otherwise a restarted replica would evict different sessions than its peers.
  @Test
  void sessionsTrimmedTogetherKeepTheirEvictionOrderAfterARestart() throws Exception {
    assertEquals(sessionLeft(false), sessionLeft(true));
  }

  /// Returns which of two sessions (0 or 1) survives when a third is opened.
  private static int sessionLeft(boolean restarted) throws UnknownCommand {
    ReplicatedState echo =
        new ReplicatedState(new StateStore(new MemoryBytes()), new Echo(), CONFIG);
    byte[] large = new byte[2_000];
    List<SessionId> both = new ArrayList<>();
    for (int i = 1; i <= 2; i++) {
      both.add(((Applied.Opened) echo.apply(i, entry(new Operation.OpenSession(i)))).session());
    }
    echo.apply(3, entry(new Operation.Execute(both.get(1), 1, 1, large)));
    echo.apply(4, entry(new Operation.Execute(both.get(0), 1, 1, large)));
    echo.apply(5, entry(new Operation.TrimSessions(0, 1_000)));
    assertEquals(2, echo.sessions());
    if (restarted) {
      echo.reload();
    }
    echo.apply(6, entry(new Operation.OpenSession(3)));
    Applied first = echo.apply(7, entry(new Operation.Execute(both.get(0), 2, 1, large)));
    return first instanceof Applied.Executed ? 0 : 1;
  }

  private static byte[] entry(Operation operation) {
    return new ReplicatedEntry(0, operation).encode();
  }

  private static final class Echo implements StateMachine {
    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      return command;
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

  /// An in-flight command from the closed session must not match the new session.
  @Test
  void closedAndForgedSessionIdsAreRejected() throws Exception {
    SessionId old = open(1);
    apply(add(old, 1, 1, 5));
    assertInstanceOf(Applied.Closed.class, apply(new Operation.CloseSession(old)));
    long keys = state.latest().keys();
    SessionId live = open(1);
    assertEquals(keys + 1, state.latest().keys());

    rejected(Applied.Rejection.UNKNOWN_SESSION, apply(add(old, 1, 1, 5)));
    SessionId forged = new SessionId(live.opened(), live.nonce() + 1);
    rejected(Applied.Rejection.UNKNOWN_SESSION, apply(add(forged, 1, 1, 5)));
    assertEquals(10, result(apply(add(live, 1, 1, 5))));
  }

  @Test
  void anUnreadableEntryChangesNothing() throws Exception {
    apply(Operation.Execute.once(Counter.bytes(5)));
    byte[] newer = new ReplicatedEntry(0, Operation.Execute.once(Counter.bytes(1))).encode();
    newer[0]++;
    assertThrows(UnknownCommand.class, () -> state.apply(2, newer));
    byte[] unknown = new ReplicatedEntry(0, Operation.Execute.once(Counter.bytes(1))).encode();
    unknown[1] = 77;
    assertThrows(UnknownCommand.class, () -> state.apply(2, unknown));
    assertEquals(1, state.position());
    assertThrows(Invariant.Violation.class, () -> apply(new Operation.Tick(), 1));
  }

  @Test
  void logicalTimeFollowsEntriesAndNeverDecreases() throws Exception {
    state.apply(1, new ReplicatedEntry(70, new Operation.Tick()).encode());
    state.apply(2, new ReplicatedEntry(50, new Operation.Tick()).encode());
    assertEquals(70, state.nowNanos());
    state.pass(3);
    assertEquals(70, state.nowNanos());
    assertEquals(3, state.position());
  }

  @Test
  void snapshotsIncludeSystemRecords() {
    state.putSystem(1, "configuration", new byte[] {1});
    try (StateView snapshot = state.snapshot()) {
      state.putSystem(2, "configuration", new byte[] {2});
      assertArrayEquals(new byte[] {1}, SystemRecords.get(snapshot, "configuration"));
      assertArrayEquals(new byte[] {2}, state.system("configuration"));
      assertNull(state.system("another"));
    }
  }

  @Test
  void aBadRequestIsRefusedBeforeItIsInTheLog() {
    assertEquals("", refusal(Operation.Execute.once(Counter.bytes(1))));
    assertEquals("", refusal(new Operation.OpenSession(1)));
    assertEquals("a command is a number", refusal(Operation.Execute.once(new byte[3])));
    Operation tooLong = Operation.Execute.once(new byte[65]);
    assertTrue(
        new ReplicatedState(new StateStore(new MemoryBytes()), new Echo(), CONFIG)
            .codedRefusal(tooLong, 0, StateHistory.UNLIMITED)
            .sentence()
            .contains("65 bytes; the limit is 64"));
    assertEquals(
        ErrorCode.INVALID_ARGUMENT,
        state.codedRefusal(new Operation.Tick(), 0, StateHistory.UNLIMITED).code());
  }

  private String refusal(Operation operation) {
    return state.codedRefusal(operation, 0, StateHistory.UNLIMITED).sentence();
  }

  private SessionId open(long nonce) throws UnknownCommand {
    return assertInstanceOf(Applied.Opened.class, apply(new Operation.OpenSession(nonce)))
        .session();
  }

  private Applied apply(Operation operation) throws UnknownCommand {
    return apply(operation, ++position);
  }

  private Applied apply(Operation operation, long at) throws UnknownCommand {
    return state.apply(at, new ReplicatedEntry(0, operation).encode());
  }

  private static Operation add(SessionId session, long sequence, long first, long number) {
    return new Operation.Execute(session, sequence, first, Counter.bytes(number));
  }

  private static long result(Applied applied) {
    Applied.Executed executed = assertInstanceOf(Applied.Executed.class, applied);
    return java.nio.ByteBuffer.wrap(executed.result()).getLong();
  }

  private static void rejected(Applied.Rejection reason, Applied applied) {
    assertEquals(reason, assertInstanceOf(Applied.Rejected.class, applied).reason());
  }
}

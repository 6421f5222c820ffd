package dev.dcore.kernel.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.RaftInput;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.kernel.store.StoreLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the leader of a store whose command version has no fences yet.
final class UnsupportedFenceTest {
  private static final byte[] LOCK = Bytes.utf8("dcore/lock/l/w/7-1");
  private static final Operation EXPIRY = once(KvOp.Delete.of(LOCK));

  private final KvMachine machine = new KvMachine(StoreLimits.DEFAULT);
  private final ReplicatedState state =
      new ReplicatedState(
          StateStore.late(new MemoryBytes(), ReplicatedState.BRIEF_FROM),
          machine,
          ReplicatedState.Config.DEFAULT);
  private final GroupCallers callers = new GroupCallers(NodeId.NONE, machine.companion(), state);
  private final List<GroupAnswer> answers = new ArrayList<>();

  @BeforeEach
  void elect() throws Exception {
    var _ = apply(new Operation.AllowVersion(7));
    var _ = apply(once(new KvOp.Put(LOCK, LOCK)));
    callers.onRole(0, true);
  }

  @Test
  void aHoldersWriteWaitsForTheEntriesOfEarlierLeaders() throws Exception {
    addHoldersWrite();
    assertEquals(List.of(), propose(100));
    var _ = apply(EXPIRY);
    beginTerm();
    assertRefused();
  }

  @Test
  void aHoldersWriteWaitsForAnExpiryInFlight() throws Exception {
    beginTerm();
    addHoldersWrite();
    assertEquals(1, propose(0).size());
    addHoldersWrite();
    assertEquals(1, propose(100).size(), "without an expiry, writes are pipelined");

    callers.add(GroupCallers.Caller.NONE, EXPIRY);
    addHoldersWrite();
    assertEquals(1, propose(200).size());
    assertEquals(List.of(), propose(300));
    var _ = apply(EXPIRY);
    assertRefused();
  }

  private void assertRefused() {
    assertEquals(List.of(), propose(0));
    assertFalse(callers.hasProposals());
    var reply = new ClientReply.Rejected(ErrorCode.LOCK_LOST, Fence.LOST.sentence());
    assertEquals(List.of(new GroupAnswer.Replied(reply)), answers);
  }

  private void beginTerm() throws Exception {
    Applied applied = apply(new Operation.Tick());
    callers.onApplied(
        0, new Entry(state.position(), 1, Entry.Kind.NOOP, new byte[0]), applied, true);
  }

  private void addHoldersWrite() {
    byte[] put = KvMessages.MUTATIONS.encode(new KvOp.Put(Bytes.utf8("k"), LOCK));
    Fence fence = Fence.of(List.of(new Fence.Key(LOCK, 0)));
    callers.add(
        GroupCallers.Caller.writer(answers::add),
        new Operation.Execute(SessionId.NONE, 0, 0, put, fence));
  }

  private List<RaftInput.Proposal> propose(long bytesInFlight) {
    Abilities abilities = new Abilities(7, Long.MAX_VALUE, List.of());
    return callers.takeProposals(0, true, bytesInFlight, abilities, "", false).proposals();
  }

  private Applied apply(Operation operation) throws Exception {
    return state.apply(state.position() + 1, new ReplicatedEntry(0, operation).encode());
  }

  private static Operation once(KvMutation command) {
    return Operation.Execute.once(KvMessages.MUTATIONS.encode(command));
  }
}

package dev.dcore.kernel.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.migration.StandaloneStoreFormat1;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.store.StoreLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupStateTest {
  /// An election followed by a crash raises the term without adding an entry.
  @Test
  void groupFormatIsRecognizedWhenTheTermExceedsThePosition() {
    MemoryBytes bytes = new MemoryBytes();
    state(bytes).apply(new Entry(1, 7, Entry.Kind.NOOP, new byte[0]));

    assertFalse(StandaloneStoreFormat1.isIn(bytes));
  }

  @Test
  void aForkAppliesTheLogUpToAnUnknownEntry() {
    GroupState state = state(new MemoryBytes());
    state.apply(new Entry(1, 1, Entry.Kind.NOOP, new byte[0]));
    byte[] tick = new ReplicatedEntry(5, new Operation.Tick()).encode();

    GroupState further =
        state.forkThrough(
            index -> new Entry(index, 1, Entry.Kind.COMMAND, index < 4 ? tick : new byte[0]), 9);

    assertEquals(3, further.position());
    assertEquals(ErrorCode.FAILED_PRECONDITION, further.failure().code());
    assertFalse(further.failure().fatal(), "a newer release may know the entry");
    assertEquals(1, state.position());
    assertNull(state.failure());
  }

  @Test
  void noEntryIsSkipped() {
    GroupState state = state(new MemoryBytes());
    Entry second = new Entry(2, 1, Entry.Kind.NOOP, new byte[0]);

    assertThrows(Invariant.Violation.class, () -> state.apply(second));
  }

  @Test
  void aRestoreKeepsTheQuorumPolicyForOtherVoters() {
    QuorumPolicy policy = QuorumPolicy.parse("zones=2");
    GroupState state = state(new MemoryBytes());
    byte[] before = Configuration.of(List.of(new NodeId(1, 1))).with(policy).encode();
    state.apply(new Entry(1, 1, Entry.Kind.CONFIGURATION, before));
    List<NodeId> voters = List.of(new NodeId(2, 2));

    state.restore(voters, GroupRestore.NOTHING, new NewEra(1_000, 0));

    assertEquals(Configuration.of(voters).with(policy), state.boundary(voters).configuration());
    assertEquals(1_000, state.replicated().reader().era());
  }

  @Test
  void anEraBeginsAtTheClockUnlessTheStoreOrTheOperatorIsAhead() {
    assertEquals(5_000, new NewEra(5_000, 0).position(4_999));
    assertEquals(5_000 + (1L << 32), new NewEra(5_000, 6_000).position(5_000));
    assertEquals(6_000, new NewEra(5_000, 6_000).position(7));
    assertEquals(7 + (1L << 32), new NewEra(1L << 53, 0).position(7));
    assertThrows(IllegalArgumentException.class, () -> new NewEra(5_000, 1L << 53));
  }

  /// The position alone is not enough: a deposed leader can have a higher position and still lack
  /// acknowledged writes.
  @Test
  void aBackupHasTheTermOfItsLastEntry() {
    MemoryBytes bytes = new MemoryBytes();
    GroupState state = state(bytes);
    state.apply(new Entry(1, 7, Entry.Kind.NOOP, new byte[0]));
    state.markUnconfirmed();
    state.settle();
    ByteWrites all = new ByteWrites();
    try (var cursor = bytes.cursor(new byte[0], null, OrderedView.Order.ASCENDING)) {
      while (cursor.next()) {
        all.put(cursor.key(), cursor.value());
      }
    }
    StoredState.Reader backup = new StoredState.Reader();

    backup.accept(all);

    assertEquals(7, backup.term());
    assertEquals(1, backup.whole().position());
  }

  private static GroupState state(MemoryBytes bytes) {
    return new GroupState(
        bytes, new KvMachine(StoreLimits.DEFAULT), ReplicatedState.Config.DEFAULT, _ -> {});
  }
}

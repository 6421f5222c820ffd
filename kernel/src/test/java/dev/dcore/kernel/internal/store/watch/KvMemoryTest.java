package dev.dcore.kernel.internal.store.watch;

import static dev.dcore.kernel.store.KvModel.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.SessionLimits;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.StoreLimits;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A full store has no room for a second copy of its values, so the memory that a command or query
/// allocates must not grow with the size of the values that it scans.
class KvMemoryTest {
  private static final int KEYS = 64;
  private static final int VALUE_BYTES = 512 << 10;
  private static final long LEASE = 7;

  private final ReplicatedState state =
      new ReplicatedState(
          new StateStore(new MemoryBytes()),
          new KvMachine(StoreLimits.DEFAULT),
          new ReplicatedState.Config(SessionLimits.DEFAULT, 10_000, 1L << 30, 1 << 20));

  private long position;

  @BeforeEach
  void fill() throws Exception {
    apply(new KvMutation.GrantLease(LEASE, 1));
    for (int i = 0; i < KEYS; i++) {
      apply(new KvOp.Put(bytes("k" + i), new byte[VALUE_BYTES], i % 2 == 0 ? LEASE : 0));
    }
  }

  @Test
  void deletingCopiesNoValues() throws Exception {
    assertAllocates(2, () -> apply(new KvMutation.DeletePart(KeyRange.ofPrefix(bytes("k1")), 500)));
    assertAllocates(2, () -> apply(new KvMutation.RevokeLease(LEASE)));
    assertAllocates(2, () -> apply(new KvOp.Delete(KeyRange.ALL)));
    assertEquals(0, KvMachine.keys(state.latest()));
  }

  @Test
  void aPageCopiesLittleMoreThanItHolds() throws Exception {
    KvQuery now = new KvQuery.Scan(KeyRange.ALL, 1_000, false, 0);
    assertAllocates(8, () -> KvMachine.query(now, state.reader()));
    KvQuery before = new KvQuery.Scan(KeyRange.ALL, 1_000, true, position);
    apply(new KvOp.Put(bytes("later"), bytes("v")));
    assertAllocates(8, () -> KvMachine.query(before, state.reader()));
    KvOp scan = new KvOp.Scan(KeyRange.ALL, 1_000, false);
    KvOp put = new KvOp.Put(bytes("a"), bytes("v"));
    assertAllocates(10, () -> apply(new KvMutation.Txn(List.of(), List.of(put, scan), List.of())));
  }

  @Test
  void aWatchFromAPastRevisionCopiesAtMostItsBacklogLimit() throws Exception {
    Watches watches = new Watches(new WatchLimits(1, 1_000, 2 * VALUE_BYTES, 1_000), position);

    assertAllocates(4, () -> watches.watch(1, KeyRange.ALL, 1, state.reader()));

    List<Long> revisions = new ArrayList<>();
    while (!watches.ready().isEmpty()) {
      assertAllocates(
          6,
          () ->
              revisions.add(
                  watches.takeBatch(1, 1, Long.MAX_VALUE).notices().getFirst().revision()));
    }
    assertEquals(LongStream.rangeClosed(2, position).boxed().toList(), revisions);
  }

  /// With less headroom, garbage collection pauses last as long as an election.
  @Test
  void aFullStoreAndItsOverheadLeaveRoomInTheHeap() {
    for (int megabytes = 200; megabytes <= 8_000; megabytes += 100) {
      long heap = (long) megabytes << 20;
      MemoryBudget budget = new MemoryBudget(heap);
      long beside = budget.historyBytes() + budget.logBytes() + ReplicatedState.SESSION_BYTES_MAX;
      long state = StoreLimits.ofHeap(heap).stateBytesMax();
      assertTrue(state >= heap / 5 && state + beside <= heap * 0.6, megabytes + " MiB");
    }
  }

  private static void assertAllocates(int valuesMax, Callable<?> step) throws Exception {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    var _ = step.call();
    long values = (threads.getCurrentThreadAllocatedBytes() - before) / VALUE_BYTES;
    assertTrue(values <= valuesMax, "as much as " + values + " of " + KEYS + " values");
  }

  private Applied apply(KvMutation mutation) throws Exception {
    byte[] command = KvMessages.MUTATIONS.encode(mutation);
    byte[] entry = new ReplicatedEntry(0, Operation.Execute.once(command)).encode();
    return assertInstanceOf(Applied.Executed.class, state.apply(++position, entry));
  }
}

package dev.dcore.checks.fakes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.dcore.io.coordinators.Contender;
import dev.dcore.io.coordinators.Counter;
import dev.dcore.io.coordinators.Election;
import dev.dcore.io.coordinators.FencedLock;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.io.coordinators.NotGranted;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Configuration;
import dev.dcore.node.Dcore;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptLease;
import dev.dcore.node.Node;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.TextTransaction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests one small service with mocks and with fakes. Mockito is configured to mock by subclassing,
/// which fails for a final class.
class ServiceWithoutANodeTest {
  /// Numbers invoices while this program is the leader.
  private record Invoices(LinearizableStore locks) {
    Optional<String> next() throws KvStoreFailed, InterruptedException {
      try (Grant term = locks.election("billing").lead(Duration.ZERO)) {
        return Optional.of(term.fencingToken() + "-" + locks.counter("invoices").add(1));
      } catch (NotGranted _) {
        return Optional.empty();
      }
    }
  }

  @Test
  void mocksReplaceDcoreAndItsHandles() throws Exception {
    Dcore dcore = mock(Dcore.class, RETURNS_DEEP_STUBS);
    Grant term = mock(Grant.class);
    when(term.fencingToken()).thenReturn(7L);
    when(dcore.locks().election("billing").lead(any())).thenReturn(term);
    when(dcore.locks().counter("invoices").add(1))
        .thenThrow(new KvStoreFailed(ErrorCode.INDETERMINATE, "no answer"))
        .thenReturn(42L);
    Invoices invoices = new Invoices(dcore.locks());

    assertTrue(assertThrows(KvStoreFailed.class, invoices::next).indeterminate());
    verify(term).close();
    assertEquals(Optional.of("7-42"), invoices.next());
  }

  @Test
  void fakesReplaceTheHandles() throws Exception {
    try (FakeLocks locks = new FakeLocks()) {
      Invoices invoices = new Invoices(locks);
      assertEquals(Optional.of("1-1"), invoices.next());

      try (Grant _ = locks.election("billing").lead(Duration.ZERO)) {
        assertEquals(Optional.of(new Contender("test", 2)), locks.election("billing").leader());
        assertEquals(Optional.empty(), invoices.next());
      }
      assertEquals(Optional.of("3-2"), invoices.next());
    }
  }

  @Test
  void aFakeCanBeClosedAndNamesItselfWhenItLacksAMethod() {
    LinearizableStore locks = new FakeLocks();
    try (locks;
        Configuration configuration = new Configuration() {}) {
      assertThrows(IllegalStateException.class, configuration::list);
      assertEquals(
          FakeLocks.class.getName() + " does not override this method",
          assertThrows(IllegalStateException.class, locks::participants).getMessage());
    }
    assertTrue(locks.isClosed());
  }

  @Test
  @Tag("real-time")
  void aRealNodeRefusesAMockedLeaseOrTransaction(@TempDir Path directory) throws Exception {
    try (Node node = Node.builder().name("n1").dataDirectory(directory).start()) {
      TextKeyValues keys = node.keyValues();
      KeptLease lease = mock(KeptLease.class);
      JobQueue<String> queue = node.queue("mails", String.class);

      assertThrows(IllegalArgumentException.class, () -> keys.put("k", "v", lease));
      assertThrows(IllegalArgumentException.class, () -> keys.putIfAbsent("k", "v", lease));
      assertThrows(
          IllegalArgumentException.class, () -> queue.putIn(mock(TextTransaction.class), "hello"));
    }
  }

  @Test
  void aStableViewIsCreatedFromMembersInAnyOrder() {
    NodeId first = new NodeId(0, 1);
    NodeId second = new NodeId(0, 2);
    Map<NodeId, Long> boots = new TreeMap<>(Comparator.reverseOrder());
    boots.putAll(Map.of(first, 5L, second, 6L));
    StableView view = StableView.of(1, 3, boots);

    assertEquals(2, view.quorum());
    assertTrue(view.contains(first, 5) && view.contains(second, 6));
  }

  private static final class FakeLocks extends LinearizableStore {
    private final Lock leadership = new FakeLock();
    private final Counter counter = new FakeCounter();

    @Override
    public Election election(String name) {
      return new Election() {
        @Override
        public Lock lock() {
          return leadership;
        }
      };
    }

    @Override
    public Counter counter(String name) {
      return counter;
    }
  }

  private static final class FakeLock extends Lock {
    private long token;
    private boolean taken;

    @Override
    public Grant acquire(Duration atMost) throws NotGranted {
      if (taken) {
        throw new NotGranted("the test holds it");
      }
      taken = true;
      long granted = ++token;
      return new Grant() {
        @Override
        public long fencingToken() {
          return granted;
        }

        @Override
        public boolean held() {
          return taken && token == granted;
        }

        @Override
        public Duration remaining() {
          return held() ? LinearizableStore.LEASE : Duration.ZERO;
        }

        @Override
        public void onLoss(Runnable listener) {}

        @Override
        public void close() {
          taken = false;
        }
      };
    }

    @Override
    public List<Contender> contenders() {
      return taken ? List.of(new Contender("test", token)) : List.of();
    }

    @Override
    public FencedLock asJavaLock() {
      throw new UnsupportedOperationException();
    }
  }

  private static final class FakeCounter extends Counter {
    private final AtomicLong value = new AtomicLong();

    @Override
    public long get() {
      return value.get();
    }

    @Override
    public long add(long number) {
      return value.addAndGet(number);
    }

    @Override
    public boolean compareAndSet(long expected, long next) {
      return value.compareAndSet(expected, next);
    }
  }
}

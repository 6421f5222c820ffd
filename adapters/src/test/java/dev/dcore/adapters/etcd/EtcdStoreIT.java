package dev.dcore.adapters.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.adapters.coordinators.LinearizableStoreContract;
import dev.dcore.adapters.coordinators.RegistryContract;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvAnswer.Found;
import dev.dcore.kernel.store.KvAnswer.Stored;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Coordinators;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.grpc.Context;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
@Needs("etcd")
class EtcdStoreIT extends LinearizableStoreContract implements RegistryContract {
  private static final byte[] KEY = {1};
  private static EtcdEnsemble server;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    server = new EtcdEnsemble(directory, SERVERS);
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
  }

  @Override
  public Coordinator<? extends Registry> coordinator() {
    return Coordinators.named("etcd", server.endpoints().toArray(String[]::new));
  }

  @Override
  public boolean isExternal() {
    return true;
  }

  @Override
  protected KvStore open() throws Exception {
    return server.connect("contract");
  }

  static void compact(List<String> endpoints, long revision) throws Exception {
    CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).build();
    try (EtcdCalls calls = new EtcdCalls(KvServers.of(endpoints, ""), null)) {
      var _ = calls.read(KVGrpc.getCompactMethod(), request);
    }
  }

  private static KvAnswer ask(KvStore store, KvQuery query) throws Exception {
    return store.ask(query, ReadLevel.LINEARIZABLE).get();
  }

  @Test
  void aPutDoesNotEndWithTheRequestThatItsCallerServes() throws Exception {
    Context.CancellableContext served = Context.ROOT.withCancellation();
    served.cancel(null);
    try (KvStore store = server.connect("served")) {
      assertInstanceOf(
          Stored.class, served.call(() -> store.execute(new KvOp.Put(KEY, KEY))).get());
    }
  }

  @Test
  void spacesDoNotSeeEachOther() throws Exception {
    try (KvStore one = server.connect("one");
        KvStore two = server.connect("two")) {
      var _ = one.execute(new KvOp.Put(KEY, KEY)).get();

      KvAnswer found = ask(two, new KvQuery.Scan(KeyRange.ALL, 10, false, 0));
      assertEquals(List.of(), assertInstanceOf(Found.class, found).items());
    }
  }

  @Test
  void aWatchResumesAfterACompaction() throws Exception {
    try (KvStore store = server.connect("compacted")) {
      KvOp.Put put = new KvOp.Put(KEY, KEY);
      Stored first = assertInstanceOf(Stored.class, store.execute(put).get());
      Stored last = assertInstanceOf(Stored.class, store.execute(put).get());
      compact(server.endpoints(), last.revision());

      KvAnswer.Failed failed =
          assertInstanceOf(
              KvAnswer.Failed.class, ask(store, new KvQuery.Get(KEY, first.revision())));
      assertEquals(KvFailure.COMPACTED, failed.failure());
      assertEquals(last.revision(), failed.detail());

      KvStore.Notices notices = store.watch(new KvWatch(KeyRange.ALL, first.revision())).get();
      assertEquals(new WatchNotice.Resync(last.revision()), next(notices));
      assertEquals(store.execute(put).get().revision(), next(notices).revision());
    }
  }

  @Test
  void aDeletionAtTheRevisionOfACompactionIsNotPassedOver() throws Exception {
    try (KvStore store = server.connect("deleted")) {
      var _ = store.execute(new KvOp.Put(KEY, KEY)).get();
      long deleted = store.execute(KvOp.Delete.of(KEY)).get().revision();
      compact(server.endpoints(), deleted);

      KvStore.Notices notices = store.watch(new KvWatch(KeyRange.ALL, deleted)).get();

      assertEquals(deleted, next(notices).revision());
    }
  }

  private static WatchNotice next(KvStore.Notices notices) throws Exception {
    return notices.next().get(PATIENCE_SECONDS, TimeUnit.SECONDS).getFirst();
  }

  /// Together, the values exceed the maximum message size.
  @Test
  void largeValuesAreReadInPages() throws Exception {
    int keys = 30;
    try (KvStore store = server.connect("large")) {
      for (byte key = 0; key < keys; key++) {
        var _ = store.execute(new KvOp.Put(new byte[] {key}, new byte[500_000])).get();
      }
      KeyRange left = KeyRange.ALL;
      int read = 0;
      for (boolean more = true; more; ) {
        Found page =
            assertInstanceOf(Found.class, ask(store, new KvQuery.Scan(left, 1_000, false, 0)));
        read += page.items().size();
        left = left.after(page.items().getLast().key());
        more = page.more();
      }

      assertEquals(keys, read);
    }
  }

  @Test
  void aLeaseReportsTheTtlThatEtcdGranted() throws Exception {
    long asked = 1_500_000_000L;
    try (KvStore store = server.connect("leases")) {
      KvAnswer answer = store.execute(new KvMutation.GrantLease(0, asked)).get();

      long granted = assertInstanceOf(KvAnswer.Granted.class, answer).ttlNanos();
      assertTrue(granted >= asked && granted % 1_000_000_000L == 0, granted + " ns");
    }
  }

  @Test
  void theHistoryOfOthersIsNotCompacted() throws Exception {
    try (KvStore store = server.connect("history")) {
      var failure =
          assertThrows(
              ExecutionException.class, () -> store.execute(new KvMutation.Compact(1)).get());

      assertTrue(failure.getMessage().contains("other programs"), failure.getMessage());
    }
  }
}

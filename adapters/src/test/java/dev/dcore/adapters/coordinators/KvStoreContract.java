package dev.dcore.adapters.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchNotice;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The contract of every [KvStore], whatever its backend. A store is tested against the guarantees
/// that it declares, and may reject an unsupported feature with a readable message.
///
/// Each test uses its own keys, so that all tests can share a server. Tests that wait for a lease
/// run concurrently with the rest. The rest run one at a time, because some compact the history
/// that others read.
public abstract class KvStoreContract
    implements KeysContract, TransactionsContract, LeasesContract, WatchesContract {
  private Connection store;
  private Connection other;

  /// Opens another connection to the same store; the suite closes it.
  protected abstract KvStore open() throws Exception;

  @BeforeEach
  void connect() throws Exception {
    String prefix = UUID.randomUUID() + "/";
    store = new Connection(open(), prefix);
    other = new Connection(open(), prefix);
  }

  @AfterEach
  void close() {
    store.store().close();
    other.store().close();
  }

  @Override
  public final Connection store() {
    return store;
  }

  @Override
  public final Connection other() {
    return other;
  }

  @Test
  void aClosedConnectionFailsRequests() {
    store.store().close();

    assertClosed(store.store().execute(store.putting("a", "1")));
    assertClosed(store.store().ask(new KvQuery.Get(store.key("a"), 0), ReadLevel.LINEARIZABLE));
    assertClosed(store.store().keepAlive(1));
    assertClosed(store.store().watch(new KvWatch(store.range(""), 0)));
  }

  @Test
  void closingEndsWatches() throws Exception {
    CompletableFuture<List<WatchNotice>> next = other.watch(other.range(""), 0).next();
    other.store().close();

    assertClosed(next);
  }

  @Test
  void otherConnectionsStayOpen() throws Exception {
    KvStore.Notices changes = store.watch(store.range(""), 0);
    other.store().close();
    long last = store.put("a", "1").revision();

    assertEquals(List.of("a=1"), store.changes(Connection.notices(changes, last)));
  }

  private static void assertClosed(CompletableFuture<?> request) {
    Throwable failure =
        assertThrows(ExecutionException.class, () -> Connection.await(request)).getCause();
    assertInstanceOf(IllegalStateException.class, failure);
  }
}

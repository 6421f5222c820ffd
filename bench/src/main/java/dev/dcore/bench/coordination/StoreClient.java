package dev.dcore.bench.coordination;

import dev.dcore.bench.kv.KvClient;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/// Adapts a [KvStore] to the client interface of the load generator. Reads are linearizable.
record StoreClient(KvStore store) implements KvClient {
  @Override
  public CompletableFuture<?> put(String key, byte[] value) {
    return store.execute(new KvOp.Put(bytes(key), value)).thenApply(KvAnswer.Stored.class::cast);
  }

  @Override
  public CompletableFuture<byte[]> get(String key) {
    return store
        .ask(new KvQuery.Get(bytes(key), 0), ReadLevel.LINEARIZABLE)
        .thenApply(
            answer ->
                ((KvAnswer.Found) answer)
                    .items().stream().findFirst().map(KvItem::value).orElse(new byte[0]));
  }

  @Override
  public void close() {
    store.close();
  }

  private static byte[] bytes(String key) {
    return key.getBytes(StandardCharsets.US_ASCII);
  }
}

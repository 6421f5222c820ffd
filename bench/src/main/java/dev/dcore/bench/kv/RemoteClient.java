package dev.dcore.bench.kv;

import dev.dcore.kernel.store.KvItem;
import dev.dcore.node.KeyValues;
import dev.dcore.node.client.DcoreClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/// Accesses our store through the remote client, without joining the cluster. Reads are
/// linearizable.
final class RemoteClient implements KvClient {
  private static final byte[] NOTHING = {};

  private final DcoreClient client;
  private final KeyValues keyValues;

  /// @param agent the data directory of the agent to connect to
  RemoteClient(Path agent) throws IOException {
    this.client = DcoreClient.connect(agent);
    this.keyValues = client.keyValues().bytes();
  }

  @Override
  public CompletableFuture<?> put(String key, byte[] value) {
    return keyValues.put(key.getBytes(StandardCharsets.US_ASCII), value);
  }

  @Override
  public CompletableFuture<byte[]> get(String key) {
    return keyValues
        .get(key.getBytes(StandardCharsets.US_ASCII))
        .thenApply(found -> found.map(KvItem::value).orElse(NOTHING));
  }

  @Override
  public void close() {
    client.close();
  }
}

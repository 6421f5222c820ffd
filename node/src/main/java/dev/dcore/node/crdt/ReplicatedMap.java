package dev.dcore.node.crdt;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.leaderless.Change;
import dev.dcore.node.CrdtListener;
import dev.dcore.node.CrdtMap;
import dev.dcore.node.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/// Presents a [ReplicatedObject] as a map.
public final class ReplicatedMap<V> extends CrdtMap<V> {
  private final ReplicatedObject object;
  private final TypedValues<V> values;

  ReplicatedMap(ReplicatedObject object, Class<V> type) {
    this.object = object;
    this.values = new TypedValues<>(object, type);
  }

  @Override
  public CrdtMap<V> expiringAfter(Duration ttl) {
    return new ReplicatedMap<>(object.expiringAfter(ttl), values.type());
  }

  @Override
  public CompletableFuture<Void> putAsync(String key, V value, Consistency level) {
    return values.put(key, value, level);
  }

  @Override
  public CompletableFuture<Void> removeAsync(String key, Consistency level) {
    return object.remove(key, level);
  }

  @Override
  public void putAll(Map<String, V> entries, Consistency level)
      throws DcoreException, InterruptedException {
    List<Change> changes = new ArrayList<>(entries.size());
    for (Map.Entry<String, V> each : entries.entrySet()) {
      changes.add(values.buildPut(each.getKey(), each.getValue()));
    }
    object.writeAll(changes, level);
  }

  @Override
  public Optional<V> get(String key, Consistency level)
      throws DcoreException, InterruptedException {
    return values.latest(object.read(key, level));
  }

  @Override
  public long size() throws DcoreException, InterruptedException {
    return object.size();
  }

  @Override
  public void forEach(BiConsumer<String, V> action) throws DcoreException, InterruptedException {
    object.forEach(item -> values.latest(item).orElseThrow(), action);
  }

  @Override
  public void clear(Consistency level) throws DcoreException, InterruptedException {
    object.clear(level);
  }

  @Override
  public Subscription onChange(CrdtListener<Optional<V>> listener) {
    return object.onKeyChange(values::latest, listener);
  }
}

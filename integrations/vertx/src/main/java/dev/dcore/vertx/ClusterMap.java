package dev.dcore.vertx;

import static dev.dcore.vertx.StoredMap.FOREVER;

import io.vertx.core.Future;
import io.vertx.core.shareddata.AsyncMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements Vert.x's asynchronous map on top of the store. Each method encodes its arguments
/// before it returns, so the caller may modify them afterwards.
///
/// A call for a key runs after all earlier writes to that key.
@SuppressWarnings({
  "unchecked", // Stored keys and values are assumed to be of types K and V.
  "NullAway" // Vert.x's futures do not declare which of their results may be null.
})
final class ClusterMap<K, V> implements AsyncMap<K, V> {
  private final StoredMap map;
  private final Calls calls;

  ClusterMap(StoredMap map, Calls calls) {
    this.map = map;
    this.calls = calls;
  }

  @Override
  public Future<V> get(K key) {
    return catching(
        () -> {
          StoredMap.Key mapKey = map.key(key);
          ClassLoader loader = Values.callersLoader();
          return calls.runInOrder(
              map, mapKey.canonical(), /* writes= */ false, () -> (V) map.get(mapKey, loader));
        });
  }

  @Override
  public Future<Void> put(K key, V value) {
    return put(key, value, FOREVER);
  }

  @Override
  public Future<Void> put(K key, V value, long ttl) {
    return catching(
        () -> {
          StoredMap.Write write = write(key, value, ttl);
          return calls.runInOrder(
              map,
              write.key().canonical(),
              /* writes= */ true,
              () -> {
                map.put(write);
                return null;
              });
        });
  }

  @Override
  public Future<V> putIfAbsent(K key, V value) {
    return putIfAbsent(key, value, FOREVER);
  }

  @Override
  public Future<V> putIfAbsent(K key, V value, long ttl) {
    return getAndWriteIf(Objects::isNull, key, value, ttl);
  }

  @Override
  public Future<V> remove(K key) {
    return catching(
        () -> {
          StoredMap.Key mapKey = map.key(key);
          ClassLoader loader = Values.callersLoader();
          return calls.runInOrder(
              map, mapKey.canonical(), /* writes= */ true, () -> (V) map.remove(mapKey, loader));
        });
  }

  @Override
  public Future<Boolean> removeIfPresent(K key, V value) {
    return compareAndWrite(key, value, null, FOREVER);
  }

  @Override
  public Future<V> replace(K key, V value) {
    return replace(key, value, FOREVER);
  }

  @Override
  public Future<V> replace(K key, V value, long ttl) {
    return getAndWriteIf(Objects::nonNull, key, value, ttl);
  }

  @Override
  public Future<Boolean> replaceIfPresent(K key, V expected, V value) {
    return replaceIfPresent(key, expected, value, FOREVER);
  }

  @Override
  public Future<Boolean> replaceIfPresent(K key, V expected, V value, long ttl) {
    return compareAndWrite(key, expected, value, ttl);
  }

  private Future<V> getAndWriteIf(Predicate<Object> condition, K key, V value, long ttl) {
    return catching(
        () -> writeIf(condition, write(key, value, ttl)).map(outcome -> (V) outcome.found()));
  }

  /// Writes `value` if the current value matches `expected`. Values match if they are equal or have
  /// the same encoding, because not every class implements `equals`.
  private Future<Boolean> compareAndWrite(K key, V expected, @Nullable V value, long ttl) {
    return catching(
        () -> {
          byte[] encoded = Values.encode(expected);
          ClassLoader loader = Values.callersLoader();
          Predicate<Object> matches =
              found ->
                  found != null
                      && (Arrays.equals(Values.encode(found), encoded)
                          || Objects.deepEquals(found, Values.decode(encoded, loader)));
          return writeIf(matches, write(key, value, ttl)).map(StoredMap.Outcome::written);
        });
  }

  private Future<StoredMap.Outcome> writeIf(Predicate<Object> condition, StoredMap.Write write) {
    ClassLoader loader = Values.callersLoader();
    return calls.runInOrder(
        map,
        write.key().canonical(),
        /* writes= */ true,
        () -> map.writeIf(condition, write, loader));
  }

  private StoredMap.Write write(K key, @Nullable V value, long ttl) {
    if (ttl < 1) {
      throw new IllegalArgumentException("the time to live must be at least 1 ms, not " + ttl);
    }
    return new StoredMap.Write(map.key(key), value == null ? null : Values.encode(value), ttl);
  }

  /// Turns an exception thrown by `call` into a failed future.
  private <T> Future<T> catching(Supplier<Future<T>> call) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      return calls.failed(e);
    }
  }

  @Override
  public Future<Void> clear() {
    return calls.runInOrder(
        map,
        /* key= */ null,
        /* writes= */ true,
        () -> {
          map.clear();
          return null;
        });
  }

  @Override
  public Future<Integer> size() {
    AtomicInteger size = new AtomicInteger();
    return collect(size, _ -> size.incrementAndGet()).map(AtomicInteger::get);
  }

  @Override
  public Future<Set<K>> keys() {
    ClassLoader loader = Values.callersLoader();
    Set<K> keys = new HashSet<>();
    return collect(keys, entry -> keys.add((K) Values.decode(entry.key(), loader)));
  }

  @Override
  public Future<List<V>> values() {
    ClassLoader loader = Values.callersLoader();
    List<V> values = new ArrayList<>();
    return collect(values, entry -> values.add((V) entry.read(loader)));
  }

  @Override
  public Future<Map<K, V>> entries() {
    ClassLoader loader = Values.callersLoader();
    Map<K, V> entries = new HashMap<>();
    return collect(
        entries,
        entry -> entries.put((K) Values.decode(entry.key(), loader), (V) entry.read(loader)));
  }

  private <T> Future<T> collect(T result, Consumer<StoredMap.Entry> collector) {
    return calls.run(
        () -> {
          map.forEach(collector);
          return result;
        });
  }
}

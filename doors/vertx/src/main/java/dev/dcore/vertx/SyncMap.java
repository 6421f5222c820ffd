package dev.dcore.vertx;

import dev.dcore.kernel.errors.DcoreException;
import io.vertx.core.VertxException;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The blocking map in which Vert.x records each instance's HA verticles. A failure of the store is
/// the cause of a [VertxException].
///
/// For a node listener, iteration omits entries that were created after its event. Vert.x fails
/// over every entry that has no member, and would mistake a newer instance for a dead one.
@SuppressWarnings("unchecked") // A map holds whatever its users have put.
final class SyncMap<K, V> extends AbstractMap<K, V> {
  private final StoredMap map;
  private final Members members;

  SyncMap(StoredMap map, Members members) {
    this.map = map;
    this.members = members;
  }

  @Override
  public @Nullable V get(Object key) {
    return (V) SyncMap.<@Nullable Object>call(() -> map.get(map.key(key), Values.callersLoader()));
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public @Nullable V put(K key, V value) {
    return writeIf(_ -> true, key, Values.encode(value));
  }

  @Override
  public @Nullable V putIfAbsent(K key, V value) {
    return writeIf(Objects::isNull, key, Values.encode(value));
  }

  @Override
  public @Nullable V remove(Object key) {
    return writeIf(Objects::nonNull, key, null);
  }

  private @Nullable V writeIf(
      Predicate<@Nullable Object> condition, Object key, byte @Nullable [] value) {
    StoredMap.Write write = new StoredMap.Write(map.key(key), value, StoredMap.FOREVER);
    return (V) call(() -> map.writeIf(condition, write, Values.callersLoader())).found();
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<K, V>> iterator() {
        return new Entries(call(SyncMap.this::read).iterator());
      }

      @Override
      public int size() {
        return call(SyncMap.this::read).size();
      }
    };
  }

  private List<Map.Entry<K, V>> read() throws DcoreException, InterruptedException {
    ClassLoader loader = Values.callersLoader();
    long visible = members.visibleRevision();
    List<Map.Entry<K, V>> entries = new ArrayList<>();
    map.forEach(
        entry -> {
          if (entry.created() <= visible) {
            K key = (K) Values.decode(entry.key(), loader);
            entries.add(Map.entry(key, (V) Values.decode(entry.value(), loader)));
          }
        });
    return entries;
  }

  /// Iterates over a copy, and removes from the store.
  private final class Entries implements Iterator<Map.Entry<K, V>> {
    private final Iterator<Map.Entry<K, V>> copy;
    private @Nullable K last;

    Entries(Iterator<Map.Entry<K, V>> copy) {
      this.copy = copy;
    }

    @Override
    public boolean hasNext() {
      return copy.hasNext();
    }

    @Override
    public Map.Entry<K, V> next() {
      Map.Entry<K, V> entry = copy.next();
      last = entry.getKey();
      return entry;
    }

    @Override
    public void remove() {
      copy.remove();
      SyncMap.this.remove(Objects.requireNonNull(last));
    }
  }

  private static <T extends @Nullable Object> T call(Calls.Call<T> call) {
    try {
      return call.run();
    } catch (DcoreException e) {
      throw new VertxException(e.sentence(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VertxException("the wait for the store was interrupted", e);
    }
  }
}

package dev.dcore.vertx;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Dcore;
import io.vertx.core.VertxException;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The blocking map in which Vert.x records each instance's high availability (HA) verticles. Store
/// failures are wrapped in a [VertxException].
///
/// A call fails as soon as this instance loses its membership. Vert.x calls this map from its node
/// listener, which must also stop the HA verticles when the membership is lost. If the listener
/// stayed blocked here, the verticles would keep running after another instance has taken them
/// over.
///
/// Inside a node listener, iteration omits entries that were created after the event being handled.
/// An instance that joined after the event is not yet in the listener's member list. If Vert.x saw
/// its entry, it would consider that instance dead and fail over its verticles.
@SuppressWarnings("unchecked") // Stored keys and values are assumed to be of types K and V.
final class SyncMap<K, V> extends AbstractMap<K, V> {
  private static final String NOT_A_MEMBER =
      "this Vert.x instance is not a member of its cluster now; try again when it has rejoined";

  private final StoredMap map;
  private final Members members;
  private final Threads threads;
  private final BinaryOperator<Object> valueTransform;

  /// Creates a blocking view of `map`.
  ///
  /// @param valueTransform receives the key and value of each put, and returns the value to store
  SyncMap(StoredMap map, Members members, Threads threads, BinaryOperator<Object> valueTransform) {
    this.map = map;
    this.members = members;
    this.threads = threads;
    this.valueTransform = valueTransform;
  }

  @Override
  public @Nullable V get(Object key) {
    ClassLoader loader = Values.callersLoader();
    return (V) this.<@Nullable Object>call(() -> map.get(map.key(key), loader));
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public @Nullable V put(K key, V value) {
    return writeIf(_ -> true, key, Values.encode(valueTransform.apply(key, value)));
  }

  @Override
  public @Nullable V putIfAbsent(K key, V value) {
    return writeIf(Objects::isNull, key, Values.encode(valueTransform.apply(key, value)));
  }

  @Override
  public @Nullable V remove(Object key) {
    ClassLoader loader = Values.callersLoader();
    return (V) this.<@Nullable Object>call(() -> map.remove(map.key(key), loader));
  }

  private @Nullable V writeIf(Predicate<@Nullable Object> condition, Object key, byte[] value) {
    StoredMap.Write write = new StoredMap.Write(map.key(key), value, StoredMap.FOREVER);
    ClassLoader loader = Values.callersLoader();
    return (V) call(() -> map.writeIf(condition, write, loader)).found();
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<K, V>> iterator() {
        return new Entries(read().iterator());
      }

      @Override
      public int size() {
        return read().size();
      }
    };
  }

  private List<Map.Entry<K, V>> read() {
    ClassLoader loader = Values.callersLoader();
    long visible = members.visibleRevision();
    return call(() -> read(visible, loader));
  }

  private List<Map.Entry<K, V>> read(long visible, ClassLoader loader)
      throws DcoreException, InterruptedException {
    List<Map.Entry<K, V>> entries = new ArrayList<>();
    map.forEach(
        entry -> {
          if (entry.created() <= visible) {
            K key = (K) Values.decode(entry.key(), loader);
            entries.add(Map.entry(key, (V) entry.read(loader)));
          }
        });
    return entries;
  }

  /// Iterates over a copy of the entries. Removing an entry also removes it from the store.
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

  private <T extends @Nullable Object> T call(Calls.Call<T> call) {
    try {
      return whileMember(call);
    } catch (DcoreException e) {
      throw new VertxException(e.sentence(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VertxException("the wait for the store was interrupted", e);
    }
  }

  private <T extends @Nullable Object> T whileMember(Calls.Call<T> call)
      throws DcoreException, InterruptedException {
    CompletableFuture<Void> departure = members.departure();
    if (departure.isDone()) {
      throw new DcoreException(ErrorCode.UNAVAILABLE, NOT_A_MEMBER);
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread worker = threads.start("sync-map", () -> call.runInto(result));
    try {
      var _ = Dcore.await(CompletableFuture.anyOf(result, departure));
    } finally {
      worker.interrupt(); // An abandoned write must not be retried after a newer one.
    }
    if (result.state() != Future.State.SUCCESS) {
      throw new DcoreException(ErrorCode.INDETERMINATE, NOT_A_MEMBER);
    }
    return result.resultNow();
  }
}

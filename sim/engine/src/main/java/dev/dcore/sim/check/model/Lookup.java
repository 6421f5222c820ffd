package dev.dcore.sim.check.model;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A hash table that cannot be iterated, so that hash order cannot influence the model checker's
/// search.
final class Lookup<K, V> {
  private final Map<K, V> map;

  private Lookup(Map<K, V> map) {
    this.map = map;
  }

  /// Compares keys with `equals`. Thread-safe.
  static <K, V> Lookup<K, V> concurrent() {
    return new Lookup<>(new ConcurrentHashMap<>());
  }

  /// Compares keys by identity. Not thread-safe.
  static <V> Lookup<Object, V> identity() {
    return new Lookup<>(new IdentityHashMap<>());
  }

  @Nullable V get(K key) {
    return map.get(key);
  }

  /// Stores the value, and returns whether the key is new.
  boolean put(K key, V value) {
    return map.put(key, value) == null;
  }

  int size() {
    return map.size();
  }

  void clear() {
    map.clear();
  }
}

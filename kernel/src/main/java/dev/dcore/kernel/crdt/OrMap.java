package dev.dcore.kernel.crdt;

import dev.dcore.kernel.annotations.Api;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/// An observed-remove map, which is a CRDT. Each key behaves like a multi-value register
/// ([MvRegister]), so concurrent puts all keep their values. A put wins over a concurrent removal
/// of its key.
///
/// An update does not modify the map. It returns a *delta*, a small map that is applied with
/// `join`; see [DotStore] for the rules.
///
/// If the values are CRDTs themselves, read a key with `get(key).stream().reduce(Crdt::join)`.
///
/// @param <K> the key type, which must be immutable and compare by value
/// @param <V> the value type, which must be immutable and compare by value
@Api
public record OrMap<K, V>(DotStore<Binding<K, V>> store) implements Crdt<OrMap<K, V>> {
  /// One of a key's values.
  public record Binding<K, V>(K key, V value) {
    public Binding {
      Objects.requireNonNull(key, "a key must not be null");
      Objects.requireNonNull(value, "a value must not be null");
    }
  }

  /// Returns the initial state, which has no keys and has seen no update.
  public static <K, V> OrMap<K, V> empty() {
    return new OrMap<>(DotStore.empty());
  }

  /// Returns an unmodifiable copy of the keys.
  public Set<K> keys() {
    return Collections.unmodifiableSet(
        new LinkedHashSet<>(store.values().stream().map(Binding::key).toList()));
  }

  /// Returns the key's concurrent values, or none if the key is absent.
  public List<V> get(K key) {
    return store.values().stream().filter(hasKey(key)).map(Binding::value).toList();
  }

  /// Returns the delta that replaces all of the key's current values with `value`.
  public OrMap<K, V> putting(Writer writer, K key, V value) {
    return new OrMap<>(store.replacing(hasKey(key), writer, new Binding<>(key, value)));
  }

  /// Returns the delta that removes the key.
  public OrMap<K, V> removing(K key) {
    return new OrMap<>(store.removing(hasKey(key)));
  }

  @Override
  public OrMap<K, V> join(OrMap<K, V> other) {
    return new OrMap<>(store.join(other.store));
  }

  private Predicate<Binding<K, V>> hasKey(K key) {
    return binding -> binding.key().equals(key);
  }
}

package dev.dcore.sim.check.model;

import java.util.function.Supplier;

/// Assigns consecutive ids from 0 to distinct keys, and keeps a value for each. Thread-safe.
final class Interner<K, V> {
  private final Lookup<K, Integer> numbers = Lookup.concurrent();
  private final Table<V> values = new Table<>();

  /// Returns the key's id, and assigns the next id if the key is new.
  ///
  /// @param value the supplier of the value to store. It is called only for a new key.
  int number(K key, Supplier<V> value) {
    Integer known = numbers.get(key);
    return known != null ? known : add(key, value);
  }

  private synchronized int add(K key, Supplier<V> value) {
    Integer known = numbers.get(key);
    if (known != null) {
      return known;
    }
    int number = numbers.size();
    values.set(number, value.get());
    numbers.put(key, number);
    return number;
  }

  boolean hasNumber(K key, int number) {
    return Integer.valueOf(number).equals(numbers.get(key));
  }

  V get(int number) {
    return values.get(number);
  }

  int size() {
    return numbers.size();
  }
}

package dev.dcore.io.coordinators;

import dev.dcore.kernel.base.Bytes;

/// A number that programs share; it begins with 0. Thread-safe.
public final class Counter {
  private final KvStore store;
  private final Additions additions;
  private final String key;

  Counter(KvStore store, Additions additions, String key) {
    this.store = store;
    this.additions = additions;
    this.key = key;
  }

  public long get() throws KvStoreFailed, InterruptedException {
    return Additions.number(StoreCalls.get(store, Bytes.utf8(key)).orElse(null));
  }

  /// Adds to it. Concurrent additions of one program share a command of the store.
  ///
  /// @return the sum, which no other call returned for the same addition
  /// @throws KvStoreFailed that is [KvStoreFailed#indeterminate] when it may have been added
  /// @throws ArithmeticException when the sum is no `long`
  public long add(long number) throws KvStoreFailed, InterruptedException {
    return additions.add(key, number);
  }
}

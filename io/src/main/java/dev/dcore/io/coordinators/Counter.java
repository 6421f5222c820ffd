package dev.dcore.io.coordinators;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A number that programs share; it begins with 0. Thread-safe.
public final class Counter {
  private final KvStore store;
  private final byte[] key;

  Counter(KvStore store, byte[] key) {
    this.store = store;
    this.key = key;
  }

  public long get() throws KvStoreFailed, InterruptedException {
    return number(StoreCalls.get(store, key).orElse(null));
  }

  /// Adds to it.
  ///
  /// @return the sum, which no other call returned for the same addition
  /// @throws KvStoreFailed that is [KvStoreFailed#indeterminate] when it may have been added
  /// @throws ArithmeticException when the sum is no `long`
  public long add(long number) throws KvStoreFailed, InterruptedException {
    while (true) {
      KvItem found = StoreCalls.get(store, key).orElse(null);
      long sum = Math.addExact(number(found), number);
      KvCompare unchanged =
          found == null ? KvCompare.absent(key) : KvCompare.revisionIs(key, found.revision());
      KvOp put = new KvOp.Put(key, Bytes.utf8(Long.toString(sum)));
      KvMutation change = new KvMutation.Txn(List.of(unchanged), List.of(put), List.of());
      if (StoreCalls.await(store.execute(change), KvAnswer.Decided.class).succeeded()) {
        return sum;
      }
    }
  }

  private static long number(@Nullable KvItem item) throws KvStoreFailed {
    if (item == null) {
      return 0;
    }
    try {
      return Long.parseLong(Names.text(item.value()));
    } catch (NumberFormatException _) {
      throw new KvStoreFailed("the key " + Names.text(item.key()) + " holds no number", false);
    }
  }
}

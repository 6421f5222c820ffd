package dev.dcore.io.coordinators;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;

/// A [Counter] whose value is stored as decimal text in one key. Concurrent updates are never lost,
/// because each is either a single command or a compare-and-set on the key's revision.
final class StoreCounter extends Counter {
  private final FencedStore store;
  private final CounterBatcher batcher;
  private final String key;

  StoreCounter(FencedStore store, CounterBatcher batcher, String key) {
    this.store = store;
    this.batcher = batcher;
    this.key = key;
  }

  @Override
  public long get() throws KvStoreFailed, InterruptedException {
    return CounterBatcher.number(StoreCalls.get(store, Bytes.utf8(key)).orElse(null));
  }

  @Override
  public long add(long amount) throws KvStoreFailed, InterruptedException {
    return batcher.add(key, amount, store.holders());
  }

  @Override
  public boolean compareAndSet(long expected, long value)
      throws KvStoreFailed, InterruptedException {
    while (true) {
      KvItem found = StoreCalls.get(store, Bytes.utf8(key)).orElse(null);
      if (CounterBatcher.number(found) != expected) {
        return false;
      }
      if (CounterBatcher.replace(store::execute, Bytes.utf8(key), found, value)) {
        return true;
      }
    }
  }

  @Override
  public void delete() throws KvStoreFailed, InterruptedException {
    var _ =
        StoreCalls.await(store.execute(KvOp.Delete.of(Bytes.utf8(key))), KvAnswer.Deleted.class);
  }

  @Override
  public String toString() {
    return "the counter \"" + Names.unescape(key.substring(key.lastIndexOf('/') + 1)) + '"';
  }
}

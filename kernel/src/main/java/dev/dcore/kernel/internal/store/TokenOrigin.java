package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.mvcc.SystemRecords;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateWriter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes a new store's fencing tokens exceed those of every store that was lost before it. Tokens
/// derive from log positions, which begin at 1. So the first leader logs a reading of its clock
/// ([Operation.Begin]), the *origin*, which is added to them. That clock ticks faster than a log
/// grows. A restore moves the position itself above all tokens, so later eras add no origin.
///
/// Clients add the offset in [#BASE_KEY] to a revision. The origin is that key's value until
/// something is stored there, so a store that has only granted locks lists no key.
public final class TokenOrigin {
  public static final String BASE_KEY = "dcore/resource/token-base";

  private static final String RECORD = "token-origin";
  private static final byte[] KEY = Bytes.utf8(BASE_KEY);

  /// This key has the origin in every era, for contenders from the first. It is never stored.
  public static final String FIRST_KEY = "dcore/era/origin";

  private static final byte[] FIRST = Bytes.utf8(FIRST_KEY);
  private static final KeyRange HOSTS = KeyRange.ofPrefix(Bytes.utf8("dcore/resource/host/"));

  /// Standalone stores that begin at the same time need different receipts. This much of their
  /// [IdOffset] is less than a second on the clock.
  private static final long SPREAD = 1 << 16;

  private TokenOrigin() {}

  /// Returns the origin, or 0 if the store has none or was restored.
  public static long of(StateView state) {
    return SystemRecords.era(state) == 0 ? first(state) : 0;
  }

  static long first(StateView state) {
    byte[] record = SystemRecords.get(state, RECORD);
    return record == null ? 0 : Bytes.getLong(record, 0);
  }

  static Change set(long origin) {
    return new Change.Overwrite(SystemRecords.key(RECORD), Bytes.ofLong(origin));
  }

  /// Returns the fencing token for the jobs that a command delivers.
  public static long token(StateWriter state) {
    StateHistory store = state.before();
    long origin = of(store.view());
    return origin == 0
        ? IdOffset.uniqueId(state)
        : origin + state.position() + IdOffset.of(store.view()) % SPREAD;
  }

  /// Returns what a read of `key` finds.
  static @Nullable KvItem read(StateHistory store, byte[] key, @Nullable KvItem stored) {
    long origin =
        Arrays.equals(key, KEY)
            ? of(store.view())
            : Arrays.equals(key, FIRST) ? first(store.view()) : 0;
    return stored != null || origin == 0 ? stored : new KvItem(key, digits(origin), 1, 1, 1, 0);
  }

  /// Stores the offset along with the first host of resources, because hosts learn it from a watch.
  static void publish(List<KvOp> applied, StateWriter state, KvState writes) {
    for (KvOp op : applied) {
      long origin =
          op instanceof KvOp.Put put && HOSTS.contains(put.key()) ? of(state.before().view()) : 0;
      if (origin != 0 && KvState.item(state, KEY) == null) {
        var _ = writes.put(new KvOp.Put(KEY, digits(origin)));
      }
    }
  }

  /// Returns the command with which a restore deletes a [published][#publish] origin. An offset
  /// that an import has raised stays.
  public static KvMutation withdrawal(long origin) {
    return new KvMutation.Txn(
        List.of(KvCompare.valueIs(KEY, digits(origin))), List.of(KvOp.Delete.of(KEY)), List.of());
  }

  private static byte[] digits(long origin) {
    return Bytes.utf8(Long.toString(origin));
  }
}

package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.StateReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets clients of the key-value store detect that it was restored from a backup. A client can also
/// *fence* a transaction, so that it is refused if a restore has happened in the meantime. The
/// [era][StateReader#era] is the revision at which the store resumed after its last restore. Both
/// features use a special key:
///
/// - A query for `dcore/era` returns the era as a decimal number, if the store was ever restored.
/// - A transaction is fenced if its `otherwise` branch consists of one read of `dcore/era/ERA`,
///   where ERA is the era that the client expects.
///
/// Neither key is stored, and neither changes what a command does when it is applied. Other kinds
/// of store therefore see ordinary reads of missing keys.
public final class KvEra {
  private static final byte[] KEY = Bytes.utf8("dcore/era");
  private static final byte[] FENCE = Bytes.utf8("dcore/era/");

  private KvEra() {}

  /// Returns the query for the era. Pass its answer to [#of].
  public static KvQuery query() {
    return new KvQuery.Get(KEY.clone(), 0);
  }

  /// Extracts the era from the answer to [#query]. Returns 0 if the store was never restored, or if
  /// it is an external system such as etcd.
  public static long of(KvAnswer.Found answer) {
    return answer.items().isEmpty()
        ? 0
        : Math.max(0, parseNumber(answer.items().getFirst().value(), 0));
  }

  /// Returns a transaction that the leader refuses with [ErrorCode#CONFLICT] in any later era.
  public static KvMutation.Txn fenced(long era, List<KvCompare> compares, List<KvOp> steps) {
    KvOp fence = new KvOp.Get(Bytes.joined(FENCE, Bytes.utf8(Long.toString(era))));
    return new KvMutation.Txn(compares, steps, List.of(fence));
  }

  /// Reads a key for a query. In a restored store, `dcore/era` yields a synthetic item that holds
  /// the era.
  static @Nullable KvItem item(StateReader state, byte[] key) {
    long era = Arrays.equals(key, KEY) ? state.era() : 0;
    return era == 0
        ? KvState.item(state, key)
        : new KvItem(key, Bytes.utf8(Long.toString(era)), era, era, 1, 0);
  }

  /// Returns the fence that a marker key stands for, or null if the key is no fence.
  static TxnCommand.@Nullable InEra decode(byte[] marker) {
    long era =
        Arrays.mismatch(marker, FENCE) == FENCE.length ? parseNumber(marker, FENCE.length) : -1;
    return era < 0 ? null : new TxnCommand.InEra(era);
  }

  /// Refuses a transaction that was fenced in an earlier era. It is enough that the leader checks
  /// this before it proposes the command. A restore discards the log, so a command that was
  /// accepted before a restore is never applied in the new era.
  static Refusal refusal(long era, StateReader state) {
    return era < state.era()
        ? new Refusal(ErrorCode.CONFLICT, "the store was restored during the call; try again")
        : Refusal.NONE;
  }

  /// Parses the bytes that start at `offset` as a decimal number. Returns -1 if they are not a
  /// number.
  private static long parseNumber(byte[] bytes, int offset) {
    String digits = new String(bytes, offset, bytes.length - offset, StandardCharsets.US_ASCII);
    return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : -1;
  }
}

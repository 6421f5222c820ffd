package dev.dcore.kernel.internal.recipes.locks;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.TokenOrigin;
import dev.dcore.kernel.store.KvItem;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// An offset that is added to revisions to form fencing tokens. It is set when data is imported
/// from another store, so that tokens continue above those that the other store issued. An offset
/// is needed because a store's revisions cannot be made to jump. A new store's offset is its
/// [TokenOrigin].
///
/// It is stored in decimal under one key, and only a restore lowers it. It is 0 if the key does not
/// exist.
public final class TokenBase {
  /// The key that stores the offset. It is under `dcore/resource/` because the programs that share
  /// out resources already watch that prefix, and they need to see the offset change.
  public static final String KEY = TokenOrigin.BASE_KEY;

  private TokenBase() {}

  public static byte[] key() {
    return Bytes.utf8(KEY);
  }

  /// Parses the offset. Returns 0 if the key is missing or its value is malformed.
  ///
  /// @param found the result of reading [#KEY]: one item, or none
  public static long of(List<KvItem> found) {
    if (found.isEmpty()) {
      return 0;
    }
    String digits = new String(found.getFirst().value(), StandardCharsets.US_ASCII);
    return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : 0;
  }
}

package dev.dcore.kernel.internal.store.mvcc;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.StateView;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads the named records that a replica keeps in [KeySpace#SYSTEM].
public final class SystemRecords {
  public static final String VERSION = "version";
  public static final String ERA = "era";
  public static final String ERA_TIME = "era-time";

  private SystemRecords() {}

  /// Returns the key of a record in the whole state.
  public static byte[] key(String name) {
    return KeySpace.SYSTEM.in(Bytes.utf8(name));
  }

  public static byte @Nullable [] get(StateView state, String name) {
    Entry found = state.get(key(name));
    return found == null ? null : found.value();
  }

  /// Returns the newest command version that the log allows.
  public static int version(StateView state) {
    byte[] allowed = get(state, VERSION);
    return allowed == null ? 1 : ByteBuffer.wrap(allowed).getInt();
  }

  /// Returns the position at which the store resumed after its last restore, or 0.
  public static long era(StateView state) {
    return number(state, ERA);
  }

  public static long eraNanos(StateView state) {
    return number(state, ERA_TIME);
  }

  private static long number(StateView state, String name) {
    byte[] record = get(state, name);
    return record == null ? 0 : Bytes.getLong(record, 0);
  }
}

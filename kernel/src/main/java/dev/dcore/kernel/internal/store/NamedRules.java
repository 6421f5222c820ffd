package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StoreLimits;
import java.util.List;

/// Validation and key layout shared by the built-in state machines of [NamedMachines], such as
/// queues and topics. Each check returns an error message, or an empty string if the check passes.
public final class NamedRules {
  /// The maximum length, in characters, of a name that is used in keys.
  public static final int NAME_MAX = 200;

  /// The longest duration that a command may specify.
  public static final long NANOS_MAX = 366L * 24 * 3_600 * 1_000_000_000L;

  /// These state machines must leave `1 / RESERVE_DIVISOR` of the store's capacity free. Otherwise
  /// a queue without workers could fill the store, and block writes of keys and leases.
  private static final int RESERVE_DIVISOR = 4;

  /// The path segments under `dcore/` in which locks and the other coordination primitives keep
  /// their keys.
  public static final List<String> PRIMITIVES =
      List.of("lock", "election", "permits", "gate", "barrier", "counter", "group");

  private NamedRules() {}

  /// Percent-encodes `%` and `/`, so that a name or name prefix forms a single path segment of a
  /// key. Coordination primitives and settings store their names in this form.
  public static String escaped(String prefix) {
    return prefix.replace("%", "%25").replace("/", "%2F");
  }

  /// Returns the key prefix for one kind of record of a named object, such as a queue: the kind
  /// byte, the name and a zero byte. The empty name sorts first.
  public static byte[] keys(byte kind, String name) {
    return Bytes.joined(new byte[] {kind}, Bytes.utf8(name), new byte[1]);
  }

  /// Checks that a name is not blank or too long, and has no control characters.
  ///
  /// @param label how the error message refers to the name
  public static String name(String label, String name) {
    boolean legal = !name.isBlank() && name.length() <= NAME_MAX;
    for (int i = 0; legal && i < name.length(); i = name.offsetByCodePoints(i, 1)) {
      int codePoint = name.codePointAt(i);
      legal =
          !Character.isISOControl(codePoint) && Character.getType(codePoint) != Character.SURROGATE;
    }
    return legal
        ? ""
        : label + " must have 1 to " + NAME_MAX + " characters, and no control characters";
  }

  /// Checks that a duration is in range.
  ///
  /// @param minNanos 0 to allow a zero duration, or 1 to require a positive one
  public static String time(String label, long minNanos, long nanos) {
    return nanos < minNanos || nanos > NANOS_MAX
        ? label + " must be " + (minNanos == 0 ? "at least 0" : "positive") + " and at most a year"
        : "";
  }

  /// Checks that the store has room for more data.
  ///
  /// @param label how the error message refers to the added data
  /// @param bytes the size of the added values
  /// @param keys the number of added keys
  /// @param remedy advice for the user, which is appended to the error message
  public static String room(String label, long bytes, int keys, StateReader state, String remedy) {
    long limitBytes = state.heldBytesMax() - state.heldBytesMax() / RESERVE_DIVISOR;
    long growth = bytes + (long) keys * StoreLimits.KEY_OVERHEAD_BYTES;
    return state.heldBytes() + growth > limitBytes
        ? "the store has no room for more "
            + label
            + ": it holds "
            + state.heldBytes()
            + " bytes, and accepts "
            + label
            + " only up to "
            + limitBytes
            + "; "
            + remedy
        : "";
  }
}

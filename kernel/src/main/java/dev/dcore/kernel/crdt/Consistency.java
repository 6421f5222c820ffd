package dev.dcore.kernel.crdt;

import dev.dcore.kernel.annotations.Api;
import java.util.Locale;

/// How many replicas, including the caller's own, must take part in a read or a write. If a write
/// was acknowledged by W replicas and a read consults R, the read sees the write whenever R + W
/// exceeds the total number of replicas. No level gives linearizability.
@Api
public final class Consistency {
  /// Only the caller's replica, so the call succeeds even in a partition.
  public static final Consistency ONE = new Consistency(1);

  /// More than half of the replicas that count. With a replicated store, its voters do. Without
  /// one, temporary members do not, unless there are no others. Nor do unmarked members, once the
  /// expected number of members is marked as lasting.
  public static final Consistency MAJORITY = new Consistency(-1);

  /// All configured replicas.
  public static final Consistency ALL = new Consistency(-2);

  /// The required number of replicas, or -1 for a majority, or -2 for all.
  private final int code;

  private Consistency(int code) {
    this.code = code;
  }

  /// Returns the level that needs exactly this many replicas.
  ///
  /// @throws IllegalArgumentException if the number is not positive
  public static Consistency of(int replicas) {
    if (replicas < 1) {
      throw new IllegalArgumentException("a consistency level needs at least one replica");
    }
    return replicas == 1 ? ONE : new Consistency(replicas);
  }

  /// Parses `one`, `majority`, `all` or a number, in any letter case.
  ///
  /// @throws IllegalArgumentException if the text is none of these
  public static Consistency parse(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "one" -> ONE;
      case "majority" -> MAJORITY;
      case "all" -> ALL;
      case String number when number.matches("[0-9]{1,9}") -> of(Integer.parseInt(number));
      default ->
          throw new IllegalArgumentException(
              "a consistency level is one, majority, all or a number of replicas");
    };
  }

  /// Returns how many replicas this level needs out of the configured ones.
  public int required(int configured) {
    if (code > 0) {
      return code;
    }
    return equals(MAJORITY) ? configured / 2 + 1 : Math.max(1, configured);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Consistency that && code == that.code;
  }

  @Override
  public int hashCode() {
    return code;
  }

  /// Returns the text that [#parse] reads.
  @Override
  public String toString() {
    if (code > 0) {
      return code == 1 ? "one" : Integer.toString(code);
    }
    return equals(MAJORITY) ? "majority" : "all";
  }
}

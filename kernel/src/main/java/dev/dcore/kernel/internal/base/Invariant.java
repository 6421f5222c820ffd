package dev.dcore.kernel.internal.base;

import org.jspecify.annotations.Nullable;

/// Assertions that are also enabled in production. A node that reaches an impossible state stops,
/// so that it cannot spread the damage.
public final class Invariant {
  private static final String BROKEN = "invariant broken: ";

  private Invariant() {}

  /// Checks an invariant.
  ///
  /// @throws Violation if `condition` is false
  public static void check(boolean condition, String message) {
    if (!condition) {
      throw new Violation(BROKEN + message);
    }
  }

  /// Like [#check], but for a caller's mistake: the message does not report a broken invariant.
  ///
  /// @param message the error message, which should say what the caller has to change
  public static void require(boolean condition, String message) {
    if (!condition) {
      throw new Violation(message);
    }
  }

  /// Checks that the value is not null, and returns it.
  ///
  /// @throws Violation if the value is null
  public static <T> T present(@Nullable T value, String message) {
    if (value == null) {
      throw new Violation(BROKEN + message);
    }
    return value;
  }

  /// Thrown when an invariant is broken. Only the node's event loop catches it, and then stops the
  /// node.
  public static final class Violation extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    Violation(String message) {
      super(message);
    }
  }
}

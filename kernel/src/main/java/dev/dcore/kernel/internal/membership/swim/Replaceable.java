package dev.dcore.kernel.internal.membership.swim;

import java.util.Objects;
import java.util.function.Function;

/// Holds a part of membership that a service can replace once, and names it when it fails.
final class Replaceable<P> {
  private final String role;
  private P part;
  private boolean replaced;

  Replaceable(String role, P standard) {
    this.role = role;
    this.part = standard;
  }

  void replace(P other) {
    if (replaced) {
      throw new IllegalArgumentException("the node already has " + this);
    }
    part = Objects.requireNonNull(other, role);
    replaced = true;
  }

  boolean isReplaced() {
    return replaced;
  }

  /// Calls the part.
  ///
  /// @throws IllegalStateException if it throws
  <R> R ask(Function<P, R> question) {
    try {
      return question.apply(part);
    } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
      throw new IllegalStateException(this + " failed: " + e, e);
    }
  }

  @Override
  public String toString() {
    Class<?> type = part.getClass();
    return "the "
        + role
        + (type.isHidden() || type.isAnonymousClass()
            ? " of " + type.getNestHost().getName()
            : " " + type.getName());
  }
}

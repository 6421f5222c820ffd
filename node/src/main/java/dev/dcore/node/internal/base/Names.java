package dev.dcore.node.internal.base;

import dev.dcore.kernel.internal.store.NamedRules;
import java.util.Objects;

/// Derives the default names of messages, and validates names that become part of a key in the
/// store.
public final class Names {
  private Names() {}

  /// Validates a name and returns it.
  ///
  /// @param description how the error message refers to the name
  /// @throws IllegalArgumentException if the name is invalid
  public static String require(String description, String name) {
    String error = NamedRules.name(description, name);
    if (!error.isEmpty()) {
      throw new IllegalArgumentException(error);
    }
    return name;
  }

  /// Returns a message's default name, which is the simple name of its class.
  public static String ofMessage(Object message) {
    return requireMessage(message).getClass().getSimpleName();
  }

  public static <T> T requireMessage(T message) {
    return Objects.requireNonNull(message, "the message must not be null");
  }
}

package dev.dcore.node.context;

import dev.dcore.kernel.store.NamedRules;

/// Names that become parts of keys in the store.
public final class Names {
  private Names() {}

  /// @throws IllegalArgumentException in one sentence, when the name is not legal
  public static String require(String what, String name) {
    String refusal = NamedRules.name(what, name);
    if (!refusal.isEmpty()) {
      throw new IllegalArgumentException(refusal);
    }
    return name;
  }
}

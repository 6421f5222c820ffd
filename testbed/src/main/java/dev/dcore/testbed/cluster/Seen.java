package dev.dcore.testbed.cluster;

import java.util.Locale;

/// A member's state, as observed by another member.
public enum Seen {
  ALIVE,
  SUSPECT,
  DEAD,
  LEFT;

  /// Parses a member state in the form in which our agents report it.
  static Seen of(String state) {
    return valueOf(state.toUpperCase(Locale.ROOT));
  }
}

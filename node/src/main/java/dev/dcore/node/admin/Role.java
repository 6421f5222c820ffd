package dev.dcore.node.admin;

import java.util.Locale;

/// Rights of a token for the admin API. Each role has those of the ones before it.
public enum Role {
  /// Sees everything, and changes nothing.
  READ,

  /// Also changes data and members.
  OPERATE,

  /// Also changes voters, keys, certificates and the access of others.
  ADMINISTER;

  /// As people write it.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}

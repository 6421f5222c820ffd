package dev.dcore.node.internal.base;

import java.util.Locale;

/// The permissions of an admin API token. Each role includes the permissions of the roles before
/// it.
public enum Role {
  /// Can read only the metrics.
  METRICS,

  /// Can read all data, but change nothing.
  READ,

  /// Can also change data and members.
  OPERATE,

  /// Can also take backups, and change voters, encryption keys, certificates and other users'
  /// access.
  ADMINISTER;

  /// Returns the name in lower case, as users type it.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}

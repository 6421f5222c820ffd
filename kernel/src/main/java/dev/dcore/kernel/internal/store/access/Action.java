package dev.dcore.kernel.internal.store.access;

import java.util.Locale;

/// The operations that [Rights] can allow. As in etcd, write access does not imply read access, or
/// vice versa.
public enum Action {
  READ,
  WRITE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}

package dev.dcore.sim.threads;

import org.jspecify.annotations.Nullable;

/// Marks a class loader whose static state lasts no longer than one run.
public interface OwnLoader {
  /// Whether this loader or one of its ancestors is marked.
  static boolean covers(@Nullable ClassLoader loader) {
    for (ClassLoader each = loader; each != null; each = each.getParent()) {
      if (each instanceof OwnLoader) {
        return true;
      }
    }
    return false;
  }
}

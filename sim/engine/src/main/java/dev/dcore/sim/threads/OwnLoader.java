package dev.dcore.sim.threads;

import org.jspecify.annotations.Nullable;

/// Marks a class loader that a simulation run has to itself. The static fields of its classes never
/// carry values over to another run.
public interface OwnLoader {
  /// Returns whether the loader belongs to a single run. This is true of:
  ///
  /// - an `OwnLoader`;
  /// - a loader whose parent belongs to a single run;
  /// - a loader that was constructed by code that belongs to a single run.
  static boolean covers(@Nullable ClassLoader loader) {
    for (ClassLoader each = loader; each != null; each = each.getParent()) {
      if (each instanceof OwnLoader || covers(Lineage.creatorOf(each))) {
        return true;
      }
    }
    return false;
  }
}

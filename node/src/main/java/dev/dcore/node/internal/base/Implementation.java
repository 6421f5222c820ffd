package dev.dcore.node.internal.base;

import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/// Lets the public API call its implementation without a compile-time dependency on it.
///
/// Each exported package declares a provider interface, such as `NodeProvider`, which its
/// constructors and static methods call. A single class implements all the provider interfaces as
/// well as this one, and is found with `ServiceLoader`.
public interface Implementation {
  /// Returns the implementation, cast to one of the provider interfaces.
  ///
  /// @throws IllegalStateException if the service file is missing from the jar
  static <P> P of(Class<P> provider) {
    class Loaded {
      static final @Nullable Implementation FOUND =
          ServiceLoader.load(Implementation.class, Implementation.class.getClassLoader())
              .findFirst()
              .orElse(null);
    }
    if (Loaded.FOUND == null) {
      throw new IllegalStateException(
          "META-INF/services/"
              + Implementation.class.getName()
              + " is missing: keep the service files of dcore-node when you repackage it");
    }
    return provider.cast(Loaded.FOUND);
  }
}

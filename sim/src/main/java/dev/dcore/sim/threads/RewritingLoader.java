package dev.dcore.sim.threads;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A class loader whose classes may have an [Initialization]. Any code that can refer to them needs
/// checks, so the loader also rewrites the classes that its program defines.
public interface RewritingLoader {
  /// Defines a class for the program.
  ///
  /// @param target this loader, or one that the program has made
  /// @param jvm defines a class file in the target
  /// @return null if the file is to be defined as it is
  @Nullable Class<?> define(
      ClassLoader target, byte[] file, boolean hidden, Function<byte[], Class<?>> jvm);

  /// What the current run finds under the name of a class that this loader has defined.
  ///
  /// @return null if only earlier runs have generated it
  @Nullable Class<?> current(Class<?> loaded);

  /// The nearest one that this loader descends from, or that has loaded its code.
  static @Nullable RewritingLoader behind(@Nullable ClassLoader loader) {
    if (loader == null || loader instanceof RewritingLoader) {
      return (RewritingLoader) loader;
    }
    RewritingLoader ancestor = behind(loader.getParent());
    return ancestor != null ? ancestor : behind(loader.getClass().getClassLoader());
  }
}

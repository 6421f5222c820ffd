package dev.dcore.sim.threads.classes;

import dev.dcore.sim.threads.Lineage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A class loader whose classes are initialized by the simulator instead of the JVM; see
/// [Initialization]. Any code that uses such a class must be rewritten to check first that the
/// class is initialized. The loader therefore also rewrites the classes that the simulated program
/// defines at run time.
public interface RewritingLoader {
  /// Rewrites and defines a class on behalf of the program.
  ///
  /// @param target the loader in which to define the class: this one, or one that the program has
  ///   created
  /// @param jvm a function that makes the JVM define a class file in `target`
  /// @return the class, or null if the caller should define the file unchanged
  @Nullable Class<?> define(
      ClassLoader target, byte[] file, boolean hidden, Function<byte[], Class<?>> jvm);

  /// Returns the class that the current run should see in place of `loaded`. A loader can be
  /// reused, so it may still contain classes that earlier runs generated.
  ///
  /// @return the class, or null if a class with that name was generated only in earlier runs
  @Nullable Class<?> current(Class<?> loaded);

  /// Called when the program constructs a class loader of its own.
  default void onCreated(ClassLoader loader) {}

  /// Finds the rewriting loader that is responsible for the given loader, or returns null if there
  /// is none. The search follows each loader's creator if a simulated program created it, and
  /// otherwise its parent.
  static @Nullable RewritingLoader behind(@Nullable ClassLoader loader) {
    if (loader == null || loader instanceof RewritingLoader) {
      return (RewritingLoader) loader;
    }
    ClassLoader creator = Lineage.creatorOf(loader);
    RewritingLoader ancestor = behind(creator != null ? creator : loader.getParent());
    return ancestor != null ? ancestor : behind(loader.getClass().getClassLoader());
  }
}

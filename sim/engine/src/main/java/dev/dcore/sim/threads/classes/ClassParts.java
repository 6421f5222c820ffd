package dev.dcore.sim.threads.classes;

import java.util.List;

/// The classes of this package that the installation needs.
public final class ClassParts {
  private ClassParts() {}

  public static List<Class<?>> hooks() {
    return List.of(
        HandleHooks.class,
        InitializationHooks.class,
        InitializerFrames.class,
        DefinitionHooks.class,
        ProgramLoaders.class,
        CoverageHooks.class);
  }

  /// The classes that must be initialized before a hook runs.
  public static List<Class<?>> preloaded() {
    return List.of(Mirrors.class, Initialization.class, RewritingLoader.class);
  }
}

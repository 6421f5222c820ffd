package dev.dcore.sim.threads.jvm;

import java.util.List;

/// The classes of this package that the installation needs.
public final class JvmParts {
  private JvmParts() {}

  public static List<Class<?>> hooks() {
    return List.of(
        ProcessHandleHooks.class,
        SourceHooks.class,
        OutsideHooks.class,
        JvmHooks.class,
        JdkStatics.class,
        JdkClasses.class,
        JdkProperties.class,
        HostHooks.class,
        StandardStreams.class,
        IdentityHashes.class);
  }

  /// The classes that must be initialized before a hook runs.
  public static List<Class<?>> preloaded() {
    return List.of(
        Jvm.class, JvmHome.class, Unlisted.SystemProperties.class, Unlisted.Environment.class);
  }
}

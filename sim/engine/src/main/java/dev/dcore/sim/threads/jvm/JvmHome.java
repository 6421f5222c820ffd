package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Home;
import org.jspecify.annotations.Nullable;

/// A [Home] with its view of the JVM. Every process of a run implements it.
public interface JvmHome extends Home {
  static JvmHome of(Home home) {
    return (JvmHome) home;
  }

  @Override
  @Nullable Jvm jvm();

  JdkStatics statics();
}

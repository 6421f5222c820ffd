package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.campaign.runner.ProgramTarget;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.loading.MainMethod;
import dev.dcore.sim.program.Simulated;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/// Finds simulated tests for `dcore sim run`, which has no JUnit of its own.
public final class TestFinder {
  private TestFinder() {}

  /// Whether the class path has all parts of JUnit that a test's lifecycle needs.
  public static boolean hasJUnit(ClassPath path) {
    return path.has(Engines.JUPITER_CLASS) && path.has("org.junit.platform.launcher.Launcher");
  }

  /// Returns the tests of these classes, named as in `WalletTest.withdraws[2]`.
  ///
  /// @throws IllegalArgumentException if a test needs a part of JUnit that is missing, or its
  ///   invocations cannot be listed
  public static List<ProgramTarget> find(ClassPath path, List<Class<?>> classes) {
    if (hasJUnit(path)) {
      return JUnitLoader.discover(path, classes.stream().map(Class::getName).toList());
    } else if (path.has("org.junit.jupiter.api.Test")) {
      throw new IllegalArgumentException(
          "--class-path needs both junit-jupiter-engine and junit-platform-launcher");
    }
    // A test that compiles without JUnit has no lifecycle, so it is enough to call its method.
    List<ProgramTarget> tests = new ArrayList<>();
    for (Class<?> type : classes) {
      for (Method method : type.getDeclaredMethods()) {
        if (method.isAnnotationPresent(SimulatedTest.class)) {
          tests.add(withoutJUnit(path, type, method));
        }
      }
    }
    return tests;
  }

  private static ProgramTarget withoutJUnit(ClassPath path, Class<?> type, Method method) {
    if (method.getParameterCount() > 0) {
      throw new IllegalArgumentException(
          method.getName() + " has parameters, so it needs JUnit in --class-path");
    }
    return IsolatedTest.target(
        type.getSimpleName() + "." + method.getName(),
        path,
        type.getName(),
        copy -> {
          Simulated.failOnRaces();
          new MainMethod(copy, copy.getDeclaredMethod(method.getName())).launch(0);
        });
  }
}

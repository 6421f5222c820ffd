package dev.dcore.sim.base;

/// Tells whether this JDK can load the simulator. JUnit loads a few of our classes in every build
/// that has the dependency, so `pom.xml` compiles those for Java 8. They must ask here before they
/// use any other.
public final class Jdk {
  private static final int FEATURE_MIN = 25;

  private static final String VERSION = System.getProperty("java.specification.version");

  private Jdk() {}

  public static boolean isSupported() {
    return Double.parseDouble(VERSION) >= FEATURE_MIN;
  }

  /// Returns a sentence such as `@SimulatedTest needs JDK 25, but the tests run on 17`.
  public static String neededBy(String feature) {
    return feature + " needs JDK " + FEATURE_MIN + ", but the tests run on " + VERSION;
  }
}

package dev.dcore.sim.base;

/// `-Ddcore.simulate`. Like [Jdk], this class loads on any JDK, so that a build which cannot
/// simulate fails.
public final class SuiteFlag {
  public static final String NAME = "-D" + BuildProperty.SIMULATE;

  private SuiteFlag() {}

  /// Unlike our other properties, this one counts as set if it is empty, since that is how Gradle
  /// and `java` pass a flag.
  public static boolean isSet() {
    return !System.getProperty(BuildProperty.SIMULATE, "false")
        .matches("(?iU)[\\s\\ufeff]*(false|null|\\$\\{.*})[\\s\\ufeff]*");
  }
}

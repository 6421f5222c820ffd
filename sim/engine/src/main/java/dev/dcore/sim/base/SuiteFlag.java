package dev.dcore.sim.base;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;

/// `-Ddcore.simulate`. Like [Jdk], this class loads on any JDK, so that a build which cannot
/// simulate fails.
public final class SuiteFlag {
  public static final String NAME = "-D" + BuildProperty.SIMULATE;

  public static final boolean IS_UNDER_GRADLE =
      System.getProperty("org.gradle.test.worker") != null;

  private SuiteFlag() {}

  /// Unlike our other properties, this one counts as set if it is empty, since that is how Gradle
  /// and `java` pass a flag.
  public static boolean isSet() {
    return !System.getProperty(BuildProperty.SIMULATE, "false")
        .matches("(?iU)[\\s\\ufeff]*(false|null|\\$\\{.*})[\\s\\ufeff]*");
  }

  /// Returns a stream whose text the build shows. Gradle replaces `System.err` and hides its text,
  /// but shows what the process itself writes.
  public static PrintStream console() {
    return IS_UNDER_GRADLE
        ? new PrintStream(new FileOutputStream(FileDescriptor.err), true)
        : System.err;
  }
}

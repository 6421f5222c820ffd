package dev.dcore.sim.base;

import dev.dcore.kernel.internal.base.ShownText;
import java.io.PrintStream;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/// Prints warnings on stderr. Thread-safe.
public final class Warnings {
  private static final Set<String> PRINTED = new ConcurrentSkipListSet<>();

  private Warnings() {}

  public static void print(String text) {
    print(text, System.err);
  }

  public static void print(String text, PrintStream log) {
    log.println("dcore: warning: " + ShownText.lines(text));
  }

  /// Returns the first line, which identifies a warning. Further lines give an example.
  public static String subject(String text) {
    return text.lines().findFirst().orElse("");
  }

  /// Prints a warning only once per JVM, because every seed or test would otherwise repeat it.
  public static void printOnce(String text) {
    if (PRINTED.add(subject(text))) {
      print(text);
    }
  }
}

package dev.dcore.sim.threads.patching;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The ways in which the simulator treats other people's classes specially, and the one table of
/// those classes. A run that meets an exemption which could hide a bug reports it as not explored.
///
/// This code runs during class loading, so it must not contain lambdas.
public enum Exemption {
  /// The class gets no preemption points. Loggers only print. The control flow of Spring Boot's
  /// launcher depends on the path of its jar. That of hash tables which frameworks key by class
  /// differs between JVMs.
  NO_POINTS,

  /// Code that the class calls is not preempted. Either the class holds a lock that outlives a
  /// process or is awaited in real time, or it makes the call only in the first run of a JVM.
  ATOMIC_CALLBACKS,

  /// The class catches assertion errors on purpose, to retry or to skip a test. They do not fail
  /// the run.
  CATCHES_ASSERTIONS,

  /// Its subclasses are generated into the user's code, and their `memoized` fields race by design.
  MEMOIZES,

  /// A copy of the class that outlives the run keeps the real clock.
  REAL_CLOCK,

  /// What a shared copy of the class prints depends on the JVM, so runs are not compared by it.
  JVM_WIDE_OUTPUT,

  /// What the class prints depends on log levels, and is not part of the trace.
  LOG_OUTPUT,

  /// The nodes log through the class. It may hand its work to a thread outside the run.
  NODE_LOGGER,

  /// Reports skip the class when they look for the user's line. What it does counts as its caller's
  /// work, so our own test libraries are listed here, and not with the product in `Stacks`.
  NOT_USER_CODE;

  /// One row of the table.
  ///
  /// @param name the full name of a class, which includes its nested classes, or a prefix that ends
  ///   in `.` or `$`
  /// @param marker a nested class by which copies in other packages are recognized, or null if
  ///   copies are not exempt
  private record Row(String name, @Nullable String marker, List<Exemption> exemptions) {
    boolean covers(String type) {
      return type.startsWith(name)
          && (isPrefix() || type.length() == name.length() || type.charAt(name.length()) == '$');
    }

    boolean isPrefix() {
      return name.endsWith(".") || name.endsWith("$");
    }
  }

  private static final List<Row> TABLE =
      List.of(
          row("org.slf4j.", NO_POINTS, JVM_WIDE_OUTPUT, LOG_OUTPUT, NODE_LOGGER, NOT_USER_CODE),
          row(
              "ch.qos.logback.",
              NO_POINTS,
              REAL_CLOCK,
              JVM_WIDE_OUTPUT,
              LOG_OUTPUT,
              NODE_LOGGER,
              NOT_USER_CODE),
          row("org.apache.logging.", LOG_OUTPUT),
          row("org.springframework.boot.loader.", NO_POINTS),
          hashTable("org.springframework.util.ConcurrentReferenceHashMap", "$ReferenceType"),
          hashTable("com.google.common.cache.LocalCache", "$LocalManualCache"),
          hashTable("com.google.common.collect.MapMakerInternalMap", "$Strength"),
          row("java.io.PrintStream", ATOMIC_CALLBACKS),
          row("java.lang.ClassLoader", ATOMIC_CALLBACKS),
          row("java.lang.ClassValue", ATOMIC_CALLBACKS),
          row("java.net.URLClassLoader", ATOMIC_CALLBACKS),
          row("java.util.ResourceBundle", ATOMIC_CALLBACKS),
          row("java.util.concurrent.ConcurrentHashMap$TreeBin", ATOMIC_CALLBACKS),
          row("java.util.logging.", ATOMIC_CALLBACKS, LOG_OUTPUT),
          row("jdk.internal.loader.", ATOMIC_CALLBACKS),
          row("java.lang.Module", JVM_WIDE_OUTPUT),
          row("sun.misc.Unsafe", JVM_WIDE_OUTPUT),
          row("org.assertj.core.api.Assumptions$", CATCHES_ASSERTIONS),
          row("org.awaitility.core.", CATCHES_ASSERTIONS),
          row("org.mockito.internal.verification.VerificationOverTimeImpl", CATCHES_ASSERTIONS),
          row("org.testcontainers.shaded.org.awaitility.core.", CATCHES_ASSERTIONS),
          row("com.google.protobuf.", MEMOIZES),
          row("org.apache.maven.", REAL_CLOCK, NOT_USER_CODE),
          row("org.gradle.", REAL_CLOCK),
          row("org.jacoco.", REAL_CLOCK),
          row("org.junit.", REAL_CLOCK, NOT_USER_CODE),
          row("java.", NOT_USER_CODE),
          row("javax.", NOT_USER_CODE),
          row("jdk.", NOT_USER_CODE),
          row("sun.", NOT_USER_CODE),
          row("com.sun.", NOT_USER_CODE),
          row("com.fasterxml.", NOT_USER_CODE),
          row("dev.dcore.sim.check.calls.", NOT_USER_CODE),
          row("dev.dcore.sim.junit.OnlySimulated", NOT_USER_CODE),
          row("dev.dcore.sim.campaign.jupiter.", NOT_USER_CODE),
          row("dev.dcore.sim.program.History", NOT_USER_CODE),
          row("dev.dcore.sim.program.Register", NOT_USER_CODE),
          row("dev.dcore.sim.program.Rounds", NOT_USER_CODE),
          row("dev.dcore.sim.program.SimulatedClient", NOT_USER_CODE),
          row("io.micrometer.", NOT_USER_CODE),
          row("io.netty.", NOT_USER_CODE),
          row("org.assertj.", NOT_USER_CODE),
          row("org.awaitility.", NOT_USER_CODE),
          row("org.bouncycastle.", NOT_USER_CODE),
          row("org.hamcrest.", NOT_USER_CODE),
          row("org.mockito.", NOT_USER_CODE),
          row("org.opentest4j.", NOT_USER_CODE),
          row("org.testng.", NOT_USER_CODE),
          row("junit.framework.", NOT_USER_CODE));

  static {
    for (Row row : TABLE) {
      for (Exemption exemption : row.exemptions) {
        exemption.rows.add(row);
      }
    }
  }

  @SuppressWarnings("ImmutableEnumChecker") // Only the static initializer changes it.
  private final List<Row> rows = new ArrayList<>();

  private static Row row(String name, Exemption... exemptions) {
    return new Row(name, null, List.of(exemptions));
  }

  private static Row hashTable(String name, String marker) {
    return new Row(name, marker, List.of(NO_POINTS));
  }

  /// Whether the class with this binary name has the exemption.
  public boolean covers(String type) {
    return rowOf(type) != null;
  }

  /// Returns the package or class through which a class has the exemption, or null if it does not.
  public @Nullable String find(String type) {
    Row row = rowOf(type);
    return row == null ? null : row.name.substring(0, row.name.length() - (row.isPrefix() ? 1 : 0));
  }

  /// Like [#find(String)], but also recognizes the copies that libraries have shaded or adopted. A
  /// copy ends in the original's full name, or has both its simple name and its marker.
  ///
  /// @param exists whether the program has the class with a given binary name
  public @Nullable String find(String type, Predicate<String> exists) {
    int nested = type.indexOf('$', type.lastIndexOf('.') + 1);
    String outer = nested < 0 ? type : type.substring(0, nested);
    for (Row row : rows) {
      if (row.marker != null
          && outer.endsWith(row.name.substring(row.name.lastIndexOf('.')))
          && (outer.endsWith(row.name) || exists.test(outer.concat(row.marker)))) {
        return outer;
      }
    }
    return find(type);
  }

  private @Nullable Row rowOf(String type) {
    for (Row row : rows) {
      if (row.covers(type)) {
        return row;
      }
    }
    return null;
  }
}

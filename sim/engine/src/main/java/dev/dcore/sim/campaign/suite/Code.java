package dev.dcore.sim.campaign.suite;

import dev.dcore.sim.loading.ClassPath;
import java.net.URL;
import java.util.List;
import java.util.regex.Pattern;

/// The part of a project in which a finding lies, in the order of the index.
enum Code {
  PRODUCTION(" in production code"),

  /// A test has failed, which does not show whether the test or the code under it is wrong.
  EITHER(""),

  TEST(" in test code");

  /// Captures the class of a frame, after the names of its loader and module.
  private static final Pattern FRAME =
      Pattern.compile(" at (?:\\S*/)?([^\\s(]+)\\.[^.(\\n]+\\([^()\\n]*\\)");

  /// Matches the directories and jars in which Maven and Gradle put the helpers of tests.
  private static final Pattern TEST_OUTPUT =
      Pattern.compile(".*(/test-classes|/test|/testFixtures|-(tests|test-fixtures)\\.jar!)/");

  /// Follows the count of findings.
  final String suffix;

  Code(String suffix) {
    this.suffix = suffix;
  }

  /// @param stacks a race's accesses, a deadlock's threads, or a failure's stack trace
  static Code of(Finding.Kind kind, String stacks, SuiteTest test) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    ClassPath path;
    try {
      path = ClassPath.of(Class.forName(test.type(), false, loader));
    } catch (ClassNotFoundException _) {
      return EITHER;
    }
    String tests = entryOf(test.type(), loader);
    List<String> entries =
        FRAME
            .matcher(stacks)
            .results()
            .map(frame -> frame.group(1))
            .filter(path::isOfProject)
            .limit(kind == Finding.Kind.FAILURE ? 1 : Long.MAX_VALUE)
            .map(type -> entryOf(type, loader))
            .toList();
    if (entries.stream().anyMatch(it -> !it.equals(tests) && !TEST_OUTPUT.matcher(it).matches())) {
      return PRODUCTION;
    }
    // A test's threads may deadlock inside a library, or wait for work that was lost.
    return kind == Finding.Kind.RACE && !entries.isEmpty() ? TEST : EITHER;
  }

  /// Returns the URL of the directory or jar that has a class.
  private static String entryOf(String type, ClassLoader loader) {
    URL file = loader.getResource(type.replace('.', '/') + ".class");
    String url = String.valueOf(file);
    int end = url.length();
    for (String _ : type.split("\\.", -1)) {
      end = url.lastIndexOf('/', end - 1);
    }
    return url.substring(0, end + 1);
  }
}

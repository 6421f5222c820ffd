package dev.dcore.sim.campaign.suite;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.sim.threads.races.Race;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What a team has accepted, in files such as this:
///
/// ```text
/// Stats.hits                # a race, as for Simulated.acceptRace
/// flaky: CacheTest.expires  # its failures in the simulator do not count
/// skip: StressTest          # it is not simulated
/// ```
///
/// @param flaky names of test methods, classes or packages
/// @param skipped likewise
record Accepted(List<String> races, List<String> flaky, List<String> skipped) {
  static final String FILE = "dcore-accepted-races.txt";

  /// Maven writes a test as `CacheTest#expires`, so here a comment needs a space before it.
  private static final Pattern TEST_LINE =
      Pattern.compile("(?i)(flaky|skip)\\h*:\\h*([^#].*?)(\\(\\))?(\\h+#.*)?");

  /// Kotlin allows spaces and punctuation in the name of a method.
  private static final Pattern TEST_NAME =
      Pattern.compile("(\\p{javaJavaIdentifierPart}+[.#])*[^.#:;*/\\[\\]\\uFFFD]+");

  /// Reads the files of this directory and of all above it.
  ///
  /// @throws IllegalArgumentException if a file is unreadable or invalid
  static Accepted around(Path module) {
    Accepted accepted = new Accepted(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (Path each = module.toAbsolutePath(); each != null; each = each.getParent()) {
      if (Files.exists(each.resolve(FILE))) {
        accepted.read(each.resolve(FILE));
      }
    }
    return accepted;
  }

  private void read(Path file) {
    List<String> lines;
    try {
      lines = TypedText.decode(Files.readAllBytes(file)).lines().map(TypedText::word).toList();
    } catch (TypedText.NotUtf8 e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    } catch (IOException e) {
      throw new IllegalArgumentException(file + " cannot be read: " + e, e);
    }
    for (int i = 0; i < lines.size(); i++) {
      Matcher test = TEST_LINE.matcher(lines.get(i));
      String name = TypedText.word(lines.get(i).replaceFirst("#.*", ""));
      if (test.matches() && TEST_NAME.matcher(test.group(2)).matches()) {
        (test.group(1).equalsIgnoreCase("skip") ? skipped : flaky).add(test.group(2));
      } else if (Race.isName(name)) {
        races.add(name);
      } else if (!name.isEmpty()) {
        throw new IllegalArgumentException(file + ":" + (i + 1) + ": " + problem(name));
      }
    }
  }

  private static String problem(String line) {
    return "expected a name such as Stats.hits, \"flaky: CacheTest.expires\" or \"skip: StressTest\","
        + " not \"%s\"".formatted(ShownText.of(line));
  }

  boolean isFlaky(SuiteTest test) {
    return flaky.stream().anyMatch(name -> isNamed(test, name));
  }

  boolean skips(SuiteTest test) {
    return skipped.stream().anyMatch(name -> isNamed(test, name));
  }

  /// Returns the line that accepts a test's failures. It has no index of an invocation, which
  /// another argument would shift.
  static String flakyLine(SuiteTest test) {
    return "flaky: " + test.type().replace('$', '.') + "." + test.method();
  }

  private static boolean isNamed(SuiteTest test, String name) {
    return dotted(test.type() + "." + test.method()).contains(dotted(name));
  }

  private static String dotted(String name) {
    return "." + name.replaceAll("[$#]", ".") + ".";
  }
}

package dev.dcore.sim.campaign.suite;

import dev.dcore.sim.base.Ending;
import dev.dcore.sim.base.Reasons;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// A suspected bug, as one test has shown it.
///
/// @param title one line that describes it
/// @param replay the command that shows it again
/// @param report the name of its report's file, or an empty string if this test has written none
/// @param acceptance the line that [accepts][Accepted] it, or an empty string for a deadlock
record Finding(
    Kind kind, String title, Code code, String replay, String report, String acceptance) {
  /// Matches the line that ends an assertion's message, or that begins an exception's.
  private static final Pattern LOCATION = Pattern.compile("^\\S+:\\d+(?= )|\\(\\S+:\\d+\\)$");

  enum Kind {
    DEADLOCK("deadlock", "deadlocks"),
    FAILURE("failure in some schedules", "failures in some schedules"),
    RACE("data race", "data races");

    private final String one;
    private final String many;

    Kind(String one, String many) {
      this.one = one;
      this.many = many;
    }

    String count(long count) {
      return count + " " + (count == 1 ? one : many);
    }
  }

  static Kind kindOf(Ending ending) {
    return switch (ending) {
      case RACE -> Kind.RACE;
      case DEADLOCK, HANG -> Kind.DEADLOCK;
      case PASSED, SKIPPED, VIOLATION, STOPPED -> Kind.FAILURE;
    };
  }

  String key() {
    return keyOf(kind, title);
  }

  /// Is equal for the titles of one bug in different seeds and tests.
  static String keyOf(Kind kind, String title) {
    return kind == Kind.RACE ? title : Reasons.of(title) + locationIn(title).orElse("");
  }

  /// Returns the first line of a failure, with its location even if the message has several lines.
  static String titleOf(String failure) {
    String headline = Reasons.headline(failure);
    return headline
        + locationIn(failure).filter(it -> !headline.contains(it)).map(it -> " " + it).orElse("");
  }

  static Optional<String> locationIn(String failure) {
    return LOCATION.matcher(failure).results().findFirst().map(MatchResult::group);
  }
}

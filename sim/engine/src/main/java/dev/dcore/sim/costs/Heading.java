package dev.dcore.sim.costs;

import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Parses a column heading or the title of a user's latency table, for [RoundTripTable]. It
/// determines which quantity the text names, in which unit, and whether times are one-way.
///
/// A unit is represented by the power of ten that converts it to nanoseconds, such as 6 for
/// milliseconds. Ambiguous text causes an [IllegalArgumentException].
final class Heading {
  static final int MILLIS = 6;
  static final String UNITS =
      "[mnuµμ]?s(?:ecs?)?|seconds|(?:milli|micro|nano)(?:s|-?secs?|[ -]?seconds?)";

  private static final String TIMES = "rtts?|round ?trips?|latenc(?:y|ies)|pings?|one ?way";
  private static final String MEANS = "avg|mean|average";
  private static final String MEDIANS = "median|med|p50";
  private static final String EXTREMES =
      "min|minimum|max|maximum|best|worst|peak|last|low|lowest|high|highest|p\\d+|percentile";
  private static final String SPREADS = "jitter|m?dev|std?(?:dev)?|sd|deviation|var|variance";
  private static final String COUNTS =
      "count|cnt|num|number|nr|no$|id|seq|samples|sent|received|size|bytes|interval|timeout|ttl"
          + "|date|timestamp";

  /// The words that typically precede or follow a unit.
  private static final String MEASURES =
      String.join("|", TIMES, MEANS, MEDIANS, EXTREMES, "jitter|times?|delay|trips?|way|units?|in");

  /// Matches the boundary between words that are written together, as in "avgLatency" or "rttms".
  private static final Pattern WORD_BREAK =
      Pattern.compile("(?<=\\pL\\p{Ll})(?=\\p{Lu})|(?<=(?i:rtt))(?=\\pL\\w)");

  /// Matches a unit, unless it follows a number. For example, the "s" in "60 s average" describes
  /// the averaging period, not the column's values.
  private static final Pattern UNIT =
      Pattern.compile("(?iu)(?<![\\pL'’])(?<!\\b\\d{1,3}[ -]?)(" + UNITS + ")(?![\\pL\\d])");

  /// Matches a unit that a title states explicitly, as in "in seconds", "(ms)" or "unit: µs".
  private static final Pattern DECLARED_UNIT =
      Pattern.compile("(?iu)(^|\\bin |[(\\[:,=#]) *(" + UNITS + ")(?!\\pL)|[µμ]s|\\bms\\b");

  private enum WordKind {
    UNIT,
    NAME,
    AMBIGUOUS
  }

  private final String text;

  /// Only the letters and digits of the text, in lower case.
  private final String key;

  /// The text in lower case, without details such as "± jitter" or "20 samples".
  private final String words;

  private final TreeSet<Integer> units = new TreeSet<>();
  private final TreeSet<String> ambiguousUnits = new TreeSet<>();
  private final boolean oneWay;
  private final boolean roundTrip;

  Heading(String text) {
    this.text = text;
    this.key = Regions.key(text);
    String spaced = WORD_BREAK.matcher(text.replaceAll("[\\h\\v]+", " ")).replaceAll("_");
    String lower = spaced.toLowerCase(Locale.ROOT);
    this.words =
        lower
            .replaceFirst("(±|\\+/?-|\\b\\d+[ -](?!way)|\\w+ ?=).*", "")
            .replaceAll("[^\\pL\\d]+", " ")
            .strip();
    // Headings such as "RTT/2" and "half round trip" mean one-way times.
    boolean halved = lower.matches(".*((rtt|trip) ?/ ?2\\b|(half|½).{0,8}(rtt|round)).*");
    this.oneWay = halved || key.contains("oneway") || hasWord("1 ?way|owd");
    this.roundTrip = !halved && (lower.contains("rtt") || key.contains("roundtrip"));
    for (MatchResult unit : UNIT.matcher(spaced).results().toList()) {
      WordKind kind =
          classifyWord(
              spaced.substring(0, unit.start()), unit.group(), spaced.substring(unit.end()));
      if (kind == WordKind.UNIT) {
        units.add(exponent(unit.group()));
      } else if (kind == WordKind.AMBIGUOUS) {
        ambiguousUnits.add(unit.group());
      }
    }
  }

  /// Decides from the surrounding text whether a word is a unit, is part of a name, or could be
  /// either. This matters for "s", "us" and "ns", which can occur in names such as "EU & US",
  /// "us-east", "U.S." and "Region(s)".
  private static WordKind classifyWord(String textBefore, String word, String textAfter) {
    if (!word.matches("(?i)[un]?s")) {
      return WordKind.UNIT;
    }
    boolean followsMeasure = textBefore.matches("(?i)((.*\\PL)?(" + MEASURES + "))?\\PL*");
    boolean isWordSuffix =
        !followsMeasure && word.length() == 1 && textBefore.matches(".*\\pL[(.]");
    if (isWordSuffix
        || textAfter.matches("(?i)[ _-](east|west|central|north|south|gov|region).*")) {
      return WordKind.NAME;
    }
    boolean followsSeparator =
        textBefore.matches(".*([(\\[_]|[,:/] )") && !textBefore.matches("(?i)(.*\\PL)?eu\\PL+");
    boolean endsPhrase =
        textAfter.matches(
            "(?i)\\PL*| ?[()\\[\\],;:].*|[ _](between|from|" + MEASURES + ")(\\PL.*)?");
    if ((followsMeasure || followsSeparator) && endsPhrase) {
      return word.equals("US") && !textBefore.endsWith("_") ? WordKind.AMBIGUOUS : WordKind.UNIT;
    }
    return Character.isUpperCase(word.charAt(0)) ? WordKind.NAME : WordKind.AMBIGUOUS;
  }

  /// Returns the power of ten that converts a unit to nanoseconds.
  ///
  /// @param unit a match of [#UNITS]
  static int exponent(String unit) {
    String lower = unit.toLowerCase(Locale.ROOT);
    return switch (lower.charAt(0)) {
      case 's' -> 9;
      case 'm' -> lower.startsWith("micro") ? 3 : MILLIS;
      case 'n' -> 0;
      default -> 3;
    };
  }

  String text() {
    return text;
  }

  OptionalInt unit() {
    if (units.size() > 1) {
      throw new IllegalArgumentException("'" + text + "' names two units: keep only one");
    }
    if (units.isEmpty() && !ambiguousUnits.isEmpty()) {
      throw new IllegalArgumentException(
          "in '%s', '%s' can be a unit or a name: add the unit, such as (ms) or (µs)"
              .formatted(text, ambiguousUnits.first()));
    }
    return units.isEmpty() ? OptionalInt.empty() : OptionalInt.of(units.first());
  }

  /// Returns the units that a title declares. "in seconds" counts, but "every few seconds" does
  /// not.
  List<Integer> declaredUnits() {
    return DECLARED_UNIT.matcher(text).find() ? List.copyOf(units) : List.of();
  }

  boolean saysOneWay() {
    return oneWay;
  }

  boolean saysRoundTrip() {
    return roundTrip;
  }

  /// Returns the factor that converts this column's times to round trips.
  int roundTripFactor() {
    if (oneWay && roundTrip) {
      throw new IllegalArgumentException(
          "'" + text + "' names both one-way times and round trips: keep only one");
    }
    return oneWay ? 2 : 1;
  }

  /// Returns whether the column holds latencies, rather than counts, jitter or packet loss.
  boolean isTime() {
    boolean isCount =
        hasWord(COUNTS)
            || text.contains("#")
            || (units.isEmpty() && hasWord("pings") && !hasWord(MEANS));
    return (beginsWithMeasure() || hasWord(TIMES))
        && !isCount
        && !isJitter()
        && !isLoss()
        && !hasWord(SPREADS + "|lost");
  }

  boolean isJitter() {
    return key.startsWith("jitter") || hasWord("jitter");
  }

  boolean isLoss() {
    return (key.matches("(packet)?loss.*") || hasWord("loss")) && !hasWord(COUNTS);
  }

  /// Rates how well this column represents the quantity `name`, for choosing among several columns.
  /// The lowest rank wins: an exact match of the name is best, then a mean, then a median, then an
  /// extreme such as a maximum.
  int rank(String name) {
    if (key.matches(name + "(" + UNITS + ")?")) {
      return 0;
    }
    if (!hasWord(MEANS) && hasWord(MEDIANS + "|" + EXTREMES)) {
      return hasWord(MEDIANS) ? 3 : 4;
    }
    return !oneWay && (beginsWithMeasure() || hasWord(MEANS)) ? 1 : 2;
  }

  private boolean beginsWithMeasure() {
    return key.matches(
        "(%s)?(%s|jitter|(packet)?loss).*|(%1$s)(%s)?|ms".formatted(MEANS, TIMES, UNITS));
  }

  private boolean hasWord(String alternatives) {
    return words.matches("(.* )?(" + alternatives + ")( .*)?");
  }
}

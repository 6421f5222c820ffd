package dev.dcore.cli.sim.options;

import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.kernel.internal.base.TypedText;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Parses the values of the variables that `--vary` sets. Invalid input throws an
/// [IllegalArgumentException] with a message for the user.
public final class Values {
  /// A range of up to this many integers is expanded to all of them. A larger range is expanded to
  /// its two ends and to the values of the series 1, 2, 5, 10, 20, … that lie between them.
  private static final int DENSE_MAX = 12;

  private static final Pattern NUMBER = Pattern.compile("(\\d{1,12}(?:\\.\\d*)?|\\.\\d+)(k|%)?");
  private static final Pattern INTEGER = Pattern.compile("\\d+|[\\d.]+k");
  private static final Pattern BANDWIDTH = Pattern.compile("([\\d.]+)([kmg]?)(?:bit(?:/s)?|bps)?");

  /// Matches a list separator. A comma is taken as a thousands separator instead, and does not
  /// match, if it is followed by a three-digit group with a leading zero, as in `50,000`.
  private static final Pattern COMMA = Pattern.compile("(?!(?<=\\d),0\\d\\d(?!\\d))[,;]");

  private Values() {}

  /// Expands a list such as `3,5,7` or `100..50000`.
  public static List<String> list(String name, String input) {
    List<String> values =
        COMMA
            .splitAsStream(input)
            .map(TypedText::word)
            .filter(each -> !each.isEmpty())
            .map(each -> each.replace(",", ""))
            .flatMap(each -> each.contains("..") ? range(name, each) : Stream.of(each))
            .distinct()
            .toList();
    if (values.isEmpty()) {
      throw new IllegalArgumentException(name + " has no value");
    }
    return values;
  }

  private static Stream<String> range(String name, String input) {
    String[] ends = input.split("\\.{2,}", 2);
    if (!Stream.of(ends).allMatch(end -> INTEGER.matcher(normalize(end)).matches())) {
      throw new IllegalArgumentException(
          "a range needs two whole numbers, so list the values of "
              + name
              + " with commas, not as "
              + input);
    }
    int low = integer(name, ends[0]);
    int high = integer(name, ends[1]);
    if (low > high) {
      throw new IllegalArgumentException(name + " has a range that runs backwards: " + input);
    }
    if (high - low < DENSE_MAX) {
      return LongStream.rangeClosed(low, high).mapToObj(Long::toString);
    }
    TreeSet<Long> steps = new TreeSet<>(List.of((long) low, (long) high));
    for (long decade = 1; decade < high; decade *= 10) {
      steps.addAll(List.of(decade, 2 * decade, 5 * decade));
    }
    return steps.subSet((long) low, true, (long) high, true).stream().map(String::valueOf);
  }

  /// Parses a number such as `0.5`, `50%`, `50_000` or `50k`.
  public static double number(String name, String input) {
    Matcher number = NUMBER.matcher(normalize(input));
    if (!number.matches()) {
      throw new IllegalArgumentException(name + " takes numbers, not \"" + input + "\"");
    }
    int shift = number.group(2) == null ? 0 : number.group(2).equals("k") ? 3 : -2;
    return new BigDecimal(number.group(1)).movePointRight(shift).doubleValue();
  }

  /// Parses an integer, in the syntax of [#number].
  public static int integer(String name, String input) {
    double number = number(name, input);
    if (number != (int) number) {
      throw new IllegalArgumentException(
          name + " takes whole numbers below two billion, not \"" + input + "\"");
    }
    return (int) number;
  }

  public static Duration time(String name, String input) {
    return Duration.ofNanos(Math.round(TypedSpan.nanos(name, input)));
  }

  /// Parses a duration into fractional nanoseconds. Unlike [#time], requires a unit, because a
  /// value such as `sync=5` is unlikely to mean seconds.
  public static double costNanos(String name, String input) {
    if (NUMBER.matcher(normalize(input)).matches() && number(name, input) != 0) {
      throw new IllegalArgumentException(
          name + " needs a unit, such as ms, us or ns, after " + input);
    }
    return TypedSpan.nanos(name, input);
  }

  public static Duration cost(String name, String input) {
    return Duration.ofNanos(Math.round(costNanos(name, input)));
  }

  public static double bitsPerSecond(String name, String input) {
    Matcher rate = BANDWIDTH.matcher(normalize(input));
    if (!rate.matches()) {
      throw new IllegalArgumentException(
          name + " takes rates such as 100Mbit or 10Gbit, not \"" + input + "\"");
    }
    int prefix = rate.group(2).isEmpty() ? 0 : 1 + "kmg".indexOf(rate.group(2));
    return number(name, rate.group(1)) * StrictMath.pow(1_000, prefix);
  }

  private static String normalize(String input) {
    return input.toLowerCase(Locale.ROOT).replaceAll("[\\s\\h_]", "");
  }
}

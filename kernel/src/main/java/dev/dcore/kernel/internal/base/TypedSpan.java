package dev.dcore.kernel.internal.base;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and formats durations as users type them: `30s`, `500ms`, `1m30s`, `1d`. A number without
/// a unit means seconds.
public final class TypedSpan {
  /// The longest duration that a user may specify. It leaves room for arithmetic: even ten times
  /// this duration, in nanoseconds, fits in a `long`.
  public static final Duration MAX = Duration.ofDays(10_000);

  private static final String NUMBER = "(\\d{1,15}(?:\\.\\d{1,15})?)";
  private static final Pattern SECONDS = Pattern.compile(NUMBER);
  private static final Pattern PART = Pattern.compile(NUMBER + "(ms|s|m|h|d)");
  private static final Pattern SUB_MILLISECOND =
      Pattern.compile("(\\d{1,12}(?:\\.\\d*)?|\\.\\d+)([nuµμ])s");

  private TypedSpan() {}

  /// Parses a duration into milliseconds. Returns empty if the text is invalid.
  public static Optional<BigDecimal> millis(String text) {
    String span = TypedText.word(text);
    return SECONDS.matcher(span).matches()
        ? Optional.of(new BigDecimal(span).movePointRight(3))
        : sum(span);
  }

  /// Like [#millis], but truncates to whole milliseconds.
  public static Optional<Duration> duration(String text) {
    return millis(text)
        .filter(millis -> millis.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0)
        .map(millis -> Duration.ofMillis(millis.longValue()));
  }

  /// Like [#millis], but returns nanoseconds, and also accepts `10us` and `0.25ns`.
  ///
  /// @param name the setting's name, for the error message
  /// @throws IllegalArgumentException if the text is invalid
  public static double nanos(String name, String text) {
    Matcher subMillisecond =
        SUB_MILLISECOND.matcher(text.toLowerCase(Locale.ROOT).replaceAll("[\\s\\h_]", ""));
    if (subMillisecond.matches()) {
      return Double.parseDouble(subMillisecond.group(1))
          * (subMillisecond.group(2).equals("n") ? 1 : 1e3);
    }
    return millis(text)
        .map(millis -> millis.doubleValue() * 1e6)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    name + " takes times such as 2s, 1ms or 10us, not \"" + text + "\""));
  }

  /// Adds up the parts of a text such as `1m30s`, whose units must be in descending order.
  private static Optional<BigDecimal> sum(String text) {
    BigDecimal sum = BigDecimal.ZERO;
    long previousUnit = Long.MAX_VALUE;
    Matcher part = PART.matcher(text);
    int end = 0;
    while (part.region(end, text.length()).lookingAt()) {
      long unit = unitMillis(part.group(2));
      if (unit >= previousUnit) {
        return Optional.empty();
      }
      sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
      previousUnit = unit;
      end = part.end();
    }
    return end == text.length() && end > 0 ? Optional.of(sum) : Optional.empty();
  }

  /// Returns the length of a unit in milliseconds.
  private static long unitMillis(String unit) {
    return switch (unit) {
      case "ms" -> 1;
      case "m" -> 60_000;
      case "h" -> 3_600_000;
      case "d" -> 86_400_000;
      default -> 1_000;
    };
  }

  /// Formats a duration so that it can be parsed again, such as `1m30s`.
  public static String text(long millis) {
    if (millis == 0) {
      return "0s";
    }
    StringBuilder text = new StringBuilder();
    long remaining = millis;
    for (String unit : new String[] {"d", "h", "m", "s", "ms"}) {
      long length = unitMillis(unit);
      if (remaining >= length) {
        text.append(remaining / length).append(unit);
        remaining %= length;
      }
    }
    return text.toString();
  }
}

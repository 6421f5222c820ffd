package dev.dcore.kernel.base;

import dev.dcore.kernel.annotations.Internal;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A span of time as people write it: `30s`, `500ms`, `1m30s`, `1d`; a number alone is seconds.
@Internal
public final class TypedSpan {
  /// The longest span that is taken from people: ten of them in nanoseconds still fit a number.
  public static final Duration MAX = Duration.ofDays(10_000);

  private static final String NUMBER = "(\\d{1,15}(?:\\.\\d{1,15})?)";
  private static final Pattern SECONDS = Pattern.compile(NUMBER);
  private static final Pattern PART = Pattern.compile(NUMBER + "(ms|s|m|h|d)");
  private static final Pattern BRIEF = Pattern.compile("(\\d{1,12}(?:\\.\\d*)?|\\.\\d+)([nuµμ])s");

  private TypedSpan() {}

  /// @return milliseconds, or empty for any other text
  public static Optional<BigDecimal> millis(String text) {
    String span = TypedText.word(text);
    return SECONDS.matcher(span).matches()
        ? Optional.of(new BigDecimal(span).movePointRight(3))
        : sum(span);
  }

  /// The same, in whole milliseconds.
  public static Optional<Duration> duration(String text) {
    return millis(text)
        .filter(millis -> millis.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0)
        .map(millis -> Duration.ofMillis(millis.longValue()));
  }

  /// As [#millis], but in nanoseconds, and also takes `10us` and `0.25ns`.
  ///
  /// @param name of the setting
  /// @throws IllegalArgumentException with a sentence for the user, for any other text
  public static double nanos(String name, String text) {
    Matcher brief = BRIEF.matcher(text.toLowerCase(Locale.ROOT).replaceAll("[\\s\\h_]", ""));
    if (brief.matches()) {
      return Double.parseDouble(brief.group(1)) * (brief.group(2).equals("n") ? 1 : 1e3);
    }
    return millis(text)
        .map(millis -> millis.doubleValue() * 1e6)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    name + " takes times such as 2s, 1ms or 10us, not \"" + text + "\""));
  }

  /// Of parts that follow each other, the longest unit first.
  private static Optional<BigDecimal> sum(String text) {
    BigDecimal sum = BigDecimal.ZERO;
    long last = Long.MAX_VALUE;
    Matcher part = PART.matcher(text);
    int end = 0;
    while (part.find() && part.start() == end) {
      long unit = length(part.group(2));
      if (unit >= last) {
        return Optional.empty();
      }
      sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
      last = unit;
      end = part.end();
    }
    return end == text.length() && end > 0 ? Optional.of(sum) : Optional.empty();
  }

  private static long length(String unit) {
    return switch (unit) {
      case "ms" -> 1;
      case "m" -> 60_000;
      case "h" -> 3_600_000;
      case "d" -> 86_400_000;
      default -> 1_000;
    };
  }

  /// As it can be given again: `1m30s`.
  public static String text(long millis) {
    if (millis == 0) {
      return "0s";
    }
    StringBuilder text = new StringBuilder();
    long left = millis;
    for (String unit : new String[] {"d", "h", "m", "s", "ms"}) {
      long length = length(unit);
      if (left >= length) {
        text.append(left / length).append(unit);
        left %= length;
      }
    }
    return text.toString();
  }
}

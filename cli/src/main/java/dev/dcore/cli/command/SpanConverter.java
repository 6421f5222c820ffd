package dev.dcore.cli.command;

import dev.dcore.kernel.internal.base.TypedSpan;
import java.math.BigDecimal;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// A picocli converter for positive durations, such as `30s` or `1m30s`. [TypedSpan] defines the
/// syntax.
public final class SpanConverter implements ITypeConverter<Duration> {
  @Override
  public Duration convert(String text) {
    BigDecimal millis = TypedSpan.millis(text).orElse(BigDecimal.ZERO);
    if (millis.signum() == 0) {
      throw new TypeConversionException(
          "a duration must be positive, such as 30s, 500ms, 1m30s or 1d, not \"" + text + "\"");
    }
    if (millis.compareTo(BigDecimal.valueOf(TypedSpan.MAX.toMillis())) > 0) {
      throw new TypeConversionException(
          "a duration can be at most " + TypedSpan.MAX.toDays() + " days, not \"" + text + "\"");
    }
    return Duration.ofMillis(Math.max(1, millis.longValue()));
  }

  /// Formats a duration in the same syntax, such as `1m30s`.
  public static String text(long millis) {
    return TypedSpan.text(millis);
  }
}

package dev.dcore.cli.messages;

import dev.dcore.cli.command.SpanConverter;
import dev.dcore.kernel.internal.base.TypedText;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses `subscribe --from`: `start`, an age such as `1h`, or a time such as `2026-12-21T10:00`. A
/// time without an offset is local.
final class StartConverter implements ITypeConverter<Instant> {
  private static final List<Function<String, Instant>> FORMS =
      List.of(
          Instant::parse,
          text -> LocalDateTime.parse(text).atZone(ZoneId.systemDefault()).toInstant(),
          text -> LocalDate.parse(text).atStartOfDay(ZoneId.systemDefault()).toInstant(),
          text -> Instant.now().minus(new SpanConverter().convert(text)));

  @Override
  public Instant convert(String argument) {
    String text = TypedText.word(argument);
    if (text.equals("start")) {
      return Instant.EPOCH;
    }
    for (Function<String, Instant> form : FORMS) {
      try {
        return form.apply(text);
      } catch (DateTimeParseException | TypeConversionException _) {
        // Try the next format.
      }
    }
    throw new TypeConversionException(
        "expected `start`, an age such as 1h, or a time such as 2026-12-21T10:00, not \""
            + argument
            + "\"");
  }
}

package dev.dcore.cli.command;

import dev.dcore.kernel.internal.base.TypedText;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// An agent's memory budget. Accepts `4g`, `512m` or `4GiB`, and the forms that Kubernetes uses:
/// `512Mi` or a number of bytes.
public record MemorySize(long bytes) {
  /// The smallest allowed budget. An agent without any data already uses half of it.
  private static final long BYTES_MIN = 256L << 20;

  private static final Pattern TEXT = Pattern.compile("(\\d{1,6})([kmgt])i?b?");

  /// Matches a plain number of bytes. It requires at least seven digits, because a smaller number
  /// probably means that the user forgot the unit.
  private static final Pattern BYTES = Pattern.compile("[1-9]\\d{6,17}");

  /// Parses a memory budget.
  ///
  /// @throws IllegalArgumentException if the text is malformed or the budget is too small
  static MemorySize parse(String text) {
    MemorySize size = new MemorySize(bytes("memory", text));
    if (size.bytes < BYTES_MIN) {
      throw new IllegalArgumentException("an agent needs at least 256m of memory, not " + text);
    }
    return size;
  }

  /// Parses a size, with or without a unit, into bytes.
  ///
  /// @param what how an error message refers to the value, such as "memory"
  private static long bytes(String what, String text) {
    String word = TypedText.word(text).toLowerCase(Locale.ROOT);
    if (BYTES.matcher(word).matches()) {
      return Long.parseLong(word);
    }
    Matcher matcher = TEXT.matcher(word);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(what + " must look like 4g or 512m, not \"" + text + "\"");
    }
    int shift =
        switch (matcher.group(2)) {
          case "k" -> 10;
          case "m" -> 20;
          case "g" -> 30;
          default -> 40;
        };
    return Long.parseLong(matcher.group(1)) << shift;
  }

  /// Converts an option's value to bytes, without a minimum.
  public static final class BytesConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      try {
        return bytes("a size", text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }

  /// Converts an option's value to a memory budget.
  public static final class Converter implements ITypeConverter<MemorySize> {
    @Override
    public MemorySize convert(String text) {
      try {
        return parse(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }
}

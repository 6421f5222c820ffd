package dev.dcore.cli.command;

import dev.dcore.kernel.internal.base.TypedText;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// A picocli converter for names, addresses and ids. It trims whitespace and rejects an empty
/// value. Stray whitespace is common when a script reads the value from a file.
public final class Word implements ITypeConverter<String> {
  @Override
  public String convert(String text) {
    String word = TypedText.word(text);
    if (word.isEmpty()) {
      throw new TypeConversionException("it is empty, or the list has an empty item");
    }
    return word;
  }

  /// A converter for a filter option, which matches everything when omitted. It rejects an empty
  /// value, so that an unset variable in a script does not match everything by accident.
  public static final class Named implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      String word = TypedText.word(text);
      if (word.isEmpty()) {
        throw new TypeConversionException("it is empty: give a value, or omit the option");
      }
      return word;
    }
  }

  /// Converts a case-insensitive keyword to lower case.
  public static final class Kind implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return new Word().convert(text).toLowerCase(Locale.ROOT);
    }
  }

  /// Trims a value that is allowed to be empty, such as the value of a tag.
  public static final class OrNone implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return TypedText.word(text);
    }
  }
}

package dev.dcore.cli.command;

import dev.dcore.kernel.base.TypedText;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// A name, an address or an id in an argument, perhaps one of a list that a script has read from a
/// file.
public final class Word implements ITypeConverter<String> {
  @Override
  public String convert(String text) {
    String word = TypedText.word(text);
    if (word.isEmpty()) {
      throw new TypeConversionException("it is empty, or two commas follow each other");
    }
    return word;
  }

  /// Of an option that stands for any when it is not given: a script's variable that is not set
  /// does not mean that.
  public static final class Named implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      String word = TypedText.word(text);
      if (word.isEmpty()) {
        throw new TypeConversionException("it is empty: name one, or leave the option out");
      }
      return word;
    }
  }

  /// One of a few words that the command knows, in any letter case.
  public static final class Kind implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return new Word().convert(text).toLowerCase(Locale.ROOT);
    }
  }

  /// A word that may be empty, like the value of a tag.
  public static final class OrNone implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return TypedText.word(text);
    }
  }
}

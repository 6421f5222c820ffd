package dev.dcore.postgres.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/// Formats the arguments and rows in PostgreSQL's messages as short text, for [Transcript].
final class Values {
  // A long row is abbreviated to its first `FIRST_VALUES` and last `LAST_VALUES` values. Each value
  // is shortened to `CHARACTERS_MAX` characters.
  private static final int FIRST_VALUES = 12;
  private static final int LAST_VALUES = 4;
  private static final int CHARACTERS_MAX = 48;

  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,20}(\\.\\d{1,20})?");

  private Values() {}

  /// Reads the parameter types of a Parse or ParameterDescription message.
  static int[] types(ByteBuffer body) {
    int[] types = new int[body.getChar()];
    Arrays.setAll(types, _ -> body.getInt());
    return types;
  }

  /// Reads the format codes of a Bind message, where 0 means text. A single code applies to all
  /// values.
  static int[] formats(ByteBuffer body) {
    int[] formats = new int[body.getChar()];
    Arrays.setAll(formats, _ -> body.getShort());
    return formats;
  }

  /// Reads the column types of a RowDescription message.
  static int[] columns(ByteBuffer body) {
    int[] types = new int[body.getChar()];
    for (int i = 0; i < types.length; i++) {
      var _ = Messages.string(body);
      // The column's name is followed by 18 bytes of attributes, with the type id at offset 6.
      types[i] = body.getInt(body.position() + 6);
      body.position(body.position() + 18);
    }
    return types;
  }

  /// Returns the values of a Bind or DataRow message, as SQL literals.
  static List<String> row(ByteBuffer body, int[] formats, int[] types) {
    List<String> literals = new ArrayList<>();
    int count = body.getChar();
    for (int i = 0; i < count; i++) {
      int length = body.getInt();
      ByteBuffer value = body.slice(body.position(), Math.max(0, length));
      body.position(body.position() + value.remaining());
      if (length < 0) {
        literals.add("null");
      } else if (formats.length > 0 && formats[Math.min(i, formats.length - 1)] != 0) {
        literals.add(quoted(BinaryValue.text(value, i < types.length ? types[i] : 0)));
      } else {
        literals.add(quoted(new String(value.array(), value.arrayOffset(), length, UTF_8)));
      }
    }
    return literals;
  }

  /// A long list keeps its last values, because in an UPDATE they usually identify the row.
  static String joined(List<String> values) {
    int count = values.size();
    return count <= FIRST_VALUES + LAST_VALUES
        ? String.join(", ", values)
        : joined(values.subList(0, FIRST_VALUES))
            + ", …, "
            + joined(values.subList(count - LAST_VALUES, count));
  }

  static String quoted(String text) {
    return NUMBER.matcher(text).matches() ? text : "'" + shortened(text, CHARACTERS_MAX) + "'";
  }

  /// Shortens a long text by omitting its middle, so that a statement keeps its WHERE clause.
  static String shortened(String text, int lengthMax) {
    if (text.codePointCount(0, text.length()) <= lengthMax) {
      return text;
    }
    return text.substring(0, text.offsetByCodePoints(0, lengthMax / 2))
        + "…"
        + text.substring(text.offsetByCodePoints(text.length(), -lengthMax / 2));
  }
}

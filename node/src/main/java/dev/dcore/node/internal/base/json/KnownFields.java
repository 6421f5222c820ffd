package dev.dcore.node.internal.base.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.dcore.node.internal.base.json.Shape.Part;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks whether a Java type declares every field of a stored JSON value, so that decoding it with
/// [JsonRecords] loses nothing. The check runs on every read of a CRDT value, so it makes one pass
/// over the tokens and builds no objects.
public final class KnownFields {
  private KnownFields() {}

  /// Returns whether the type declares every field that appears in the JSON.
  ///
  /// @return false if a field is unknown, or if the check is inconclusive
  public static boolean cover(byte[] json, Class<?> type) {
    try (JsonParser parser = JsonRecords.EXACT.createParser(json)) {
      return parser.nextToken() != null && cover(parser, Declared.of(type));
    } catch (IOException | RuntimeException _) {
      return false;
    }
  }

  /// Checks one value. The parser must be at the value's first token, and on success is left at its
  /// last.
  private static boolean cover(JsonParser parser, Declared type) throws IOException {
    if (type.raw == Optional.class) {
      return cover(parser, type.argument(0));
    } else if (type.raw == float.class || type.raw == Float.class) {
      // Check that no precision is lost: another version of the class may have written a wider
      // numeric type.
      return !parser.currentToken().isNumeric()
          || parser.getText().equals(Float.toString(parser.getFloatValue()));
    } else if (type.raw == double.class || type.raw == Double.class) {
      return !parser.currentToken().isNumeric()
          || parser.getText().equals(Double.toString(parser.getDoubleValue()));
    } else if (parser.currentToken().isScalarValue() || type.raw == Object.class) {
      parser.skipChildren();
      return true;
    } else if (parser.hasToken(JsonToken.START_ARRAY)) {
      return coverItems(parser, type.raw.isArray() ? type.component() : type.argument(0));
    } else if (type.isRecord()) {
      return coverFields(parser, type);
    } else if (Map.class.isAssignableFrom(type.raw)) {
      return coverEntries(parser, type.argument(1));
    }
    Class<?> variant =
        Variants.FIELD.equals(parser.nextFieldName())
            ? Variants.of(type.raw).get(parser.nextTextValue())
            : null;
    return variant != null && coverFields(parser, type.narrowedTo(variant));
  }

  private static boolean coverItems(JsonParser parser, Declared item) throws IOException {
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      if (!cover(parser, item)) {
        return false;
      }
    }
    return true;
  }

  private static boolean coverEntries(JsonParser parser, Declared value) throws IOException {
    while (parser.nextFieldName() != null) {
      parser.nextToken();
      if (!cover(parser, value)) {
        return false;
      }
    }
    return true;
  }

  /// Checks the fields of a record. They must appear in declaration order, as the encoder writes
  /// them; any other order returns false.
  private static boolean coverFields(JsonParser parser, Declared record) throws IOException {
    List<Part> parts = Shape.plain(record.raw).parts;
    Map<Type, Declared> variables = record.variablesInside();
    int next = 0;
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      while (next < parts.size() && !parts.get(next).name.equals(name)) {
        next++;
      }
      parser.nextToken();
      if (next == parts.size() || !cover(parser, parts.get(next++).typeWith(variables))) {
        return false;
      }
    }
    return true;
  }
}

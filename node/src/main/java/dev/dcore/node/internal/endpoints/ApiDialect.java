package dev.dcore.node.internal.endpoints;

import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.json.Dialect;
import dev.dcore.node.internal.base.json.Shape;
import dev.dcore.node.internal.base.json.Shape.Part;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Defines how the admin API maps Java values to JSON. Both the value formats and the error
/// messages must stay compatible across releases. A `Part` describes one field of a record.
///
/// The scalar types are strings, numbers, booleans, byte arrays, `Duration` (as milliseconds),
/// `Instant` (as ISO 8601), enums (in lower case), and `Object`, which holds any JSON value. If a
/// field is missing or has the wrong type, reading throws an [IOException] that names the field.
final class ApiDialect implements Dialect {
  @Override
  public Shape shape(Class<?> record) {
    return Shape.of(record);
  }

  @Override
  public boolean namesItems() {
    return false; // An error names the enclosing field, not the list item or map key.
  }

  @Override
  public boolean keepsNullEntries() {
    return true;
  }

  @Override
  public boolean readsBytesFromLists() {
    return false; // A list of numbers is not accepted as a byte array.
  }

  /// Converts an `IllegalArgumentException`, with which a record's constructor rejects invalid
  /// values, to an [IOException]. Any other exception is a bug, and is rethrown.
  @Override
  public IOException failure(String what, Exception cause) {
    RuntimeException thrown = Shape.unchecked(cause);
    if (thrown instanceof IllegalArgumentException) {
      return new IOException(thrown.getMessage(), thrown);
    }
    throw thrown;
  }

  // --------------------------------------------------------------------------------------- writing

  @Override
  public JsonObject newObject() {
    return new JsonObject();
  }

  /// Returns whether to leave a field out of the JSON. An optional field is left out if a reader
  /// would default to the same value.
  @Override
  public boolean omits(Part part, @Nullable Object value) {
    return part.optional
        && (value == null || (!(value instanceof Number) && value.equals(empty(part))));
  }

  @Override
  @SuppressWarnings("IfChainToSwitch") // Linking a pattern switch slows CLI startup.
  public Object write(Object scalar, String where) {
    if (scalar instanceof Number) {
      return scalar;
    } else if (scalar instanceof Duration duration) {
      return duration.toMillis();
    } else if (scalar instanceof byte[] bytes) {
      return Base64.getEncoder().encodeToString(bytes);
    } else if (scalar instanceof Instant) {
      return scalar.toString();
    }
    return scalar instanceof Enum ? word(scalar) : scalar;
  }

  @Override
  public String writeKey(@Nullable Object key, String where) {
    return String.valueOf(key);
  }

  private static String word(Object constant) {
    return ((Enum<?>) constant).name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The constants of an enum as the API spells them.
  static List<String> words(Class<?> type) {
    List<String> words = new ArrayList<>();
    for (Object each : type.getEnumConstants()) {
      words.add(word(each));
    }
    return words;
  }

  // --------------------------------------------------------------------------------------- reading

  /// Returns the default for a field that has no value, or throws if the field is required.
  @Override
  public @Nullable Object absent(Part part, boolean present) throws IOException {
    return part.mayBeAbsent() || part.isNullable() ? empty(part) : read(null, part.type, part.name);
  }

  private static @Nullable Object empty(Part part) {
    Class<?> type = part.type;
    if (part.isNullable()) {
      return null;
    } else if (type == boolean.class) {
      return false;
    } else if (type == List.class) {
      return List.of();
    } else if (type == Map.class) {
      return Map.of();
    } else if (type == byte[].class) {
      return new byte[0];
    }
    return type == String.class ? "" : number(type, 0);
  }

  @Override
  public Object read(@Nullable Object json, Class<?> type, String where) throws IOException {
    Object value = null;
    if (json instanceof Number number && number(type, 0) != null) {
      value = number(type, number);
      if (value == null) {
        throw new IOException("the field " + where + " is out of range");
      }
    } else if (type.isInstance(json) || (type == boolean.class && json instanceof Boolean)) {
      value = json;
    } else if (json instanceof String text) {
      value = parseText(type, text);
    }
    if (value == null) {
      throw new IOException("the field " + where + " is missing or not " + describeType(type));
    }
    return value;
  }

  /// Converts a JSON number to the given type. Returns null if that type is not represented by a
  /// number, or if the number is out of its range.
  static @Nullable Object number(Class<?> type, Number number) {
    if (type == double.class || type == Double.class) {
      return Double.isFinite(number.doubleValue()) ? number.doubleValue() : null;
    } else if (!(number instanceof Long) && Math.abs(number.doubleValue()) >= 0x1p63) {
      return null;
    } else if (type == long.class || type == Long.class) {
      return number.longValue();
    } else if (type == int.class || type == Integer.class) {
      return number.intValue() == number.longValue() ? number.intValue() : null;
    }
    return type == Duration.class ? Duration.ofMillis(number.longValue()) : null;
  }

  private static @Nullable Object parseText(Class<?> type, String text) {
    try {
      if (type == Instant.class) {
        return Instant.parse(text);
      } else if (type == byte[].class) {
        return Base64.getDecoder().decode(text);
      }
      return type.isEnum() ? constant(type, text) : null;
    } catch (DateTimeParseException | IllegalArgumentException _) {
      return null;
    }
  }

  /// Returns the enum constant with this API spelling, or null if there is none.
  static @Nullable Object constant(Class<?> type, String word) {
    for (Object each : type.getEnumConstants()) {
      if (word(each).equalsIgnoreCase(word)) {
        return each;
      }
    }
    return null;
  }

  private static String describeType(Class<?> type) {
    if (type == boolean.class || type == Boolean.class) {
      return "true or false";
    } else if (type == List.class) {
      return "a list";
    } else if (type == Instant.class) {
      return "a time";
    } else if (type.isEnum()) {
      return Query.oneOf(words(type));
    } else if (type == String.class || type == byte[].class) {
      return "a text";
    }
    return number(type, 0) != null ? "a number" : "a JSON object";
  }
}

package dev.dcore.node.admin;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.internal.base.json.EncodedBytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON object that preserves the order of its fields. Servers and commands use it to build JSON,
/// and to read external JSON, field by field. Reading a field that is missing or has the wrong type
/// throws an [IOException] that names the field.
@Api
public final class JsonObject extends LinkedHashMap<String, @Nullable Object> {
  private static final long serialVersionUID = 1;

  /// Creates an empty object.
  public JsonObject() {}

  /// Creates an object with the entries of a map as its fields, in the map's order.
  public JsonObject(Map<String, ? extends @Nullable Object> fields) {
    super(fields);
  }

  /// Adds a field, or replaces its value.
  public JsonObject with(String field, @Nullable Object value) {
    put(field, value);
    return this;
  }

  /// Adds bytes, as a string if they are valid UTF-8 and in Base64 otherwise.
  ///
  /// @param encodingField the name of the field that records the encoding: `utf-8` or `base64`
  public JsonObject withBytes(String field, String encodingField, byte[] bytes) {
    EncodedBytes.put(this, field, encodingField, bytes);
    return this;
  }

  /// Reads bytes that [#withBytes] added. If the encoding field is absent, the value is read as
  /// UTF-8.
  public byte[] bytes(String field, String encodingField) throws IOException {
    return EncodedBytes.decode(field, exact(field), textOrNull(encodingField));
  }

  /// Parses a JSON object.
  ///
  /// @throws IOException if the text is not valid JSON, or is another kind of value
  public static JsonObject parse(String text) throws IOException {
    return of(read(text), "the answer");
  }

  /// Parses a JSON array of objects.
  ///
  /// @throws IOException if the text is not valid JSON, or is another kind of value
  public static List<JsonObject> parseList(String text) throws IOException {
    return listOf(read(text), "the answer");
  }

  private static @Nullable Object read(String text) throws IOException {
    try {
      return JSON.std.anyFrom(text);
    } catch (IOException e) {
      // Jackson's own message spans several lines and is meant for developers.
      throw new IOException("the text is not complete JSON", e);
    }
  }

  /// Returns a string field, sanitized for display so that text from another node cannot control a
  /// terminal. [#texts] sanitizes lists in the same way.
  public String text(String field) throws IOException {
    return ShownText.of(exact(field));
  }

  /// Returns a string field exactly as it was sent.
  public String exact(String field) throws IOException {
    if (get(field) instanceof String text) {
      return text;
    }
    throw new IOException("the field " + field + " is missing or not a string");
  }

  /// Like [#text], but returns null if the field is missing or null.
  public @Nullable String textOrNull(String field) throws IOException {
    return get(field) == null ? null : text(field);
  }

  /// Returns a numeric field, without any fraction.
  public long number(String field) throws IOException {
    if (get(field) instanceof Number number) {
      return number.longValue();
    }
    throw new IOException("the field " + field + " is missing or not a number");
  }

  /// Like [#number], but returns null if the field is missing or null.
  public @Nullable Long numberOrNull(String field) throws IOException {
    return get(field) == null ? null : number(field);
  }

  /// Returns a numeric field with its fraction, or null if the field is missing or null.
  public @Nullable Double decimalOrNull(String field) throws IOException {
    return switch (get(field)) {
      case null -> null;
      case Number number -> number.doubleValue();
      default -> throw new IOException("the field " + field + " is not a number");
    };
  }

  /// Returns a field that is `true` or `false`. A string or number is not converted.
  public boolean flag(String field) throws IOException {
    if (get(field) instanceof Boolean flag) {
      return flag;
    }
    throw new IOException("the field " + field + " is missing or not a boolean");
  }

  /// Like [#flag], but returns false if the field is missing or null.
  public boolean flagOrFalse(String field) throws IOException {
    return get(field) != null && flag(field);
  }

  /// Returns the elements of an array field as strings, sanitized in the same way as by [#text].
  public List<String> texts(String field) throws IOException {
    if (!(get(field) instanceof List<?> list)) {
      throw new IOException("the field " + field + " is missing or not a list");
    }
    return list.stream().map(String::valueOf).map(ShownText::of).toList();
  }

  /// Like [#texts], but returns an empty list if the field is missing or null.
  public List<String> textsOrNone(String field) throws IOException {
    return get(field) == null ? List.of() : texts(field);
  }

  /// Returns a field that holds a nested object.
  public JsonObject object(String field) throws IOException {
    return of(get(field), field);
  }

  /// Returns a field that holds an array of objects.
  public List<JsonObject> list(String field) throws IOException {
    return listOf(get(field), field);
  }

  private static JsonObject of(@Nullable Object value, String description) throws IOException {
    if (!(value instanceof Map<?, ?> map)) {
      throw new IOException(description + " is not a JSON object");
    }
    JsonObject object = new JsonObject();
    map.forEach((key, element) -> object.put(String.valueOf(key), element));
    return object;
  }

  private static List<JsonObject> listOf(@Nullable Object value, String description)
      throws IOException {
    if (!(value instanceof List<?> list)) {
      throw new IOException(description + " is not a JSON array");
    }
    List<JsonObject> objects = new ArrayList<>();
    for (Object element : list) {
      objects.add(of(element, "an element of " + description));
    }
    return objects;
  }
}

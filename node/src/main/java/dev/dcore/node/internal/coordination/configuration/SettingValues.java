package dev.dcore.node.internal.coordination.configuration;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.base.evolution.UnknownFields;
import dev.dcore.node.internal.base.json.Comparison;
import dev.dcore.node.internal.base.json.JsonRecords;
import dev.dcore.node.internal.base.json.Mapper;
import dev.dcore.node.internal.base.json.Shape;
import dev.dcore.node.internal.base.json.Shape.Part;
import java.io.IOException;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Encodes and parses the values of one setting. People type these values or save them in files, so
/// parsing is lenient. Field names, booleans and enum constants are case-insensitive. A byte order
/// mark or a trailing newline, which an editor may add, is ignored.
///
/// A record is written as a JSON object. If a field is missing or null, it is copied from the
/// setting's default value. The exception is an `Optional` field, which null makes empty. Null is
/// rejected anywhere else. An unknown field may be a typo or may belong to another version of the
/// record, so the caller decides whether to ignore it.
///
/// @param initial the setting's default value
record SettingValues<T>(Class<T> type, T initial) {
  private static final JsonRecords JSON = JsonRecords.SETTINGS;
  private static final String TRAILING_TEXT = "something follows the value";

  /// @throws IOException if the value cannot be encoded
  byte[] write(T value) throws IOException {
    return switch (value) {
      case byte[] bytes -> bytes.clone();
      case String text -> Texts.utf8(text);
      case Duration span -> Bytes.utf8(TypedSpan.text(span.toMillis()));
      case Enum<?> constant -> Bytes.utf8(constant.name());
      default -> JSON.encode(value);
    };
  }

  /// Encodes a value, and fails if a record would not read back unchanged. Null fields are exempt,
  /// because they read back as their defaults.
  byte[] writeExactly(T value) throws IOException {
    byte[] bytes = write(value);
    if (value instanceof Record) {
      Comparison.requireEqual(value, read(bytes, _ -> false), (_, _, field) -> field == null);
    }
    return bytes;
  }

  /// Returns the bytes to store when `newValue` replaces `stored`. If the stored value has fields
  /// that this type does not know, they are copied into the result, so that they are not lost.
  byte[] replacing(byte[] stored, byte[] newValue) throws UnknownFields.WouldBeLost {
    return UnknownFields.carry(List.of(stored), newValue, bytes -> write(read(bytes, _ -> true)));
  }

  /// Parses a value.
  ///
  /// @param ignoreUnknown a test that receives an unknown field's name, and returns true to ignore
  ///   the field or false to reject it
  /// @throws IOException if the bytes are not a valid value of this type
  T read(byte[] bytes, Predicate<String> ignoreUnknown) throws IOException {
    if (type == byte[].class) {
      return type.cast(bytes.clone());
    }
    String text = text(bytes);
    if (type == String.class) {
      return type.cast(text.replaceFirst("\\R\\z", ""));
    }
    String trimmed = TypedText.word(text);
    if (trimmed.isEmpty()) {
      throw new IOException("it is empty, and not of the type " + type.getSimpleName());
    }
    if (type == Duration.class) {
      return type.cast(parseDuration(trimmed));
    }
    if (type == Boolean.class && trimmed.matches("(?i)true|false")) {
      return type.cast(Boolean.valueOf(trimmed));
    }
    if (type.isEnum()) {
      return constant(trimmed);
    }
    Object json =
        JsonRecords.isText(type) && !trimmed.startsWith("\"") ? trimmed : parse(text, trimmed);
    if (initial instanceof Record record && json instanceof Map<?, ?> fields) {
      json = fillInDefaults(fields, record.getClass(), record, ignoreUnknown);
    }
    return JSON.decodeTree(json, type);
  }

  /// Decodes a stored value. Unlike other text it may be UTF-16, because `dcore config` stores a
  /// file's bytes as they are.
  private static String text(byte[] bytes) throws IOException {
    String text = new String(bytes, charset(bytes)).replace("\uFEFF", "");
    long line = text.substring(0, text.indexOf('\uFFFD') + 1).lines().count();
    // A positive `line` is the first line that contains the replacement character U+FFFD. That
    // usually marks a decoding error, but valid text may contain it too. To tell them apart, check
    // whether the bytes survive a round trip through UTF-8.
    if (line > 0 && !Arrays.equals(bytes, Bytes.utf8(new String(bytes, StandardCharsets.UTF_8)))) {
      throw new IOException("line " + line + " is not in UTF-8: save the file as UTF-8");
    }
    return text;
  }

  /// Recognises UTF-16 by its byte order mark, or by the zero byte of a first ASCII character.
  private static Charset charset(byte[] bytes) {
    if (bytes.length < 2) {
      return StandardCharsets.UTF_8;
    } else if (bytes[1] == 0 || (bytes[0] == (byte) 0xFF && bytes[1] == (byte) 0xFE)) {
      return StandardCharsets.UTF_16LE;
    } else if (bytes[0] == 0 || (bytes[0] == (byte) 0xFE && bytes[1] == (byte) 0xFF)) {
      return StandardCharsets.UTF_16BE;
    }
    return StandardCharsets.UTF_8;
  }

  /// Parses the text as JSON.
  ///
  /// @param trimmed `text` without leading and trailing whitespace and invisible characters
  private @Nullable Object parse(String text, String trimmed) throws IOException {
    // Pad with blanks, so that errors report the lines and columns of the original text.
    String lead = text.substring(0, text.indexOf(trimmed)).replaceAll("[^\r\n]", " ");
    try (JsonParser parser = JsonRecords.EXACT.createParser(lead + trimmed)) {
      parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
      Object json = JsonRecords.parse(parser);
      if (parser.nextToken() != null) {
        throw new JsonParseException(parser, TRAILING_TEXT, parser.currentTokenLocation());
      }
      return json;
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation();
      throw new IOException(
          "it is not valid JSON for the type "
              + type.getSimpleName()
              + (at == null ? "" : ", at line " + at.getLineNr() + ", column " + at.getColumnNr())
              + hint(String.valueOf(e.getOriginalMessage())));
    }
  }

  /// Names the common mistakes. The parser's own message may quote the value, so it is not shown.
  private static String hint(String message) {
    if (message.contains("comment")) {
      return ": JSON has no comments";
    } else if (message.matches(
        "(?s)Unexpected character \\('[}\\]]'.*(double-quote|valid value).*")) {
      return ": a comma or a colon has nothing after it";
    } else if (message.startsWith("Duplicate field")) {
      return ": a field occurs twice";
    } else if (message.startsWith("Unexpected end-of-input")) {
      return ": it ends too early";
    }
    return message.equals(TRAILING_TEXT) ? ": " + TRAILING_TEXT : "";
  }

  private static Duration parseDuration(String trimmed) throws IOException {
    try {
      return Duration.ofMillis(
          TypedSpan.millis(trimmed)
              .orElseThrow(ArithmeticException::new)
              .toBigInteger()
              .longValueExact());
    } catch (ArithmeticException e) {
      throw new IOException("it is not a duration: write it like 30s, 500ms, 1m30s or 1d", e);
    }
  }

  private T constant(String trimmed) throws IOException {
    List<String> names = new ArrayList<>();
    for (T constant : type.getEnumConstants()) {
      String name = ((Enum<?>) constant).name();
      if (name.equalsIgnoreCase(trimmed) || ("\"" + name + "\"").equalsIgnoreCase(trimmed)) {
        return constant;
      }
      names.add(name);
    }
    throw new IOException("it is not one of " + String.join(", ", names));
  }

  /// Normalizes the case of a record's field names, and fills in missing fields from the default.
  ///
  /// @param initial the record's default value. It is null if the record is inside an `Optional`
  ///   that is empty by default
  private static Map<String, @Nullable Object> fillInDefaults(
      Map<?, ?> fields, Class<?> type, @Nullable Record initial, Predicate<String> ignoreUnknown)
      throws IOException {
    Map<String, @Nullable Object> merged = new LinkedHashMap<>();
    byte[] json = JSON.encode(initial);
    if (JsonRecords.EXACT.anyFrom(json) instanceof Map<?, ?> defaults) {
      defaults.forEach((name, value) -> merged.put(String.valueOf(name), value));
    }
    Set<String> seenNames = new HashSet<>();
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      Part component = component(String.valueOf(field.getKey()), type, ignoreUnknown);
      if (component == null) {
        continue;
      }
      if (!seenNames.add(component.name)) {
        throw new IOException("it has the field \"" + component.name + "\" twice");
      }
      if (field.getValue() == null && !Mapper.isOptional(component.type)) {
        continue;
      }
      merged.put(
          component.name,
          fillInNestedDefaults(field.getValue(), component, initial, ignoreUnknown));
    }
    return merged;
  }

  /// Applies [#fillInDefaults] to a field that is itself a record, or an `Optional` of one.
  private static @Nullable Object fillInNestedDefaults(
      @Nullable Object json,
      Part component,
      @Nullable Record outer,
      Predicate<String> ignoreUnknown)
      throws IOException {
    if (!(json instanceof Map<?, ?> fields)) {
      return json;
    }
    Object initial = outer == null ? null : component.of(outer);
    Type declared = component.generic;
    if (declared instanceof ParameterizedType parameterized
        && parameterized.getRawType() == Optional.class) {
      declared = parameterized.getActualTypeArguments()[0];
      initial = initial instanceof Optional<?> optional ? optional.orElse(null) : null;
    } else if (outer != null && initial == null) {
      return json;
    }
    if (initial instanceof Record record) {
      return fillInDefaults(fields, record.getClass(), record, ignoreUnknown);
    }
    return declared instanceof Class<?> type && type.isRecord()
        ? fillInDefaults(fields, type, null, ignoreUnknown)
        : json;
  }

  /// Finds a record component by name, ignoring case. Returns null for an ignored unknown field.
  private static @Nullable Part component(
      String fieldName, Class<?> type, Predicate<String> ignoreUnknown) throws IOException {
    List<String> names = new ArrayList<>();
    Part caseInsensitiveMatch = null;
    for (Part component : components(type)) {
      if (component.name.equals(fieldName)) {
        return component;
      }
      if (caseInsensitiveMatch == null && component.name.equalsIgnoreCase(fieldName)) {
        caseInsensitiveMatch = component;
      }
      names.add(component.name);
    }
    if (caseInsensitiveMatch != null || ignoreUnknown.test(fieldName)) {
      return caseInsensitiveMatch;
    }
    throw new IOException(
        "it has a field \""
            + fieldName
            + "\", but the valid fields are: "
            + String.join(", ", names));
  }

  private static List<Part> components(Class<?> type) throws IOException {
    try {
      return Shape.plain(type).parts;
    } catch (InaccessibleObjectException e) {
      throw JSON.failure("the fields of " + type.getSimpleName() + " cannot be read", e);
    }
  }
}

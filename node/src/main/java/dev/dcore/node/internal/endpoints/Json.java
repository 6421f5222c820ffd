package dev.dcore.node.internal.endpoints;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.json.Mapper;
import dev.dcore.node.internal.base.json.Shape;
import dev.dcore.node.internal.base.json.Shape.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts the records of the admin API to JSON objects and back, in the [ApiDialect].
public final class Json {
  private static final Mapper MAPPER = new Mapper(new ApiDialect());

  private Json() {}

  /// Converts a record to a JSON object, with the fields in declaration order.
  public static JsonObject object(Record record) {
    return (JsonObject) Objects.requireNonNull(tree(record));
  }

  /// Converts a value to a tree of maps, lists and scalars.
  public static @Nullable Object tree(@Nullable Object value) {
    try {
      return MAPPER.write(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Reads a record from parsed JSON.
  public static <T> T read(Class<T> type, @Nullable Object json) throws IOException {
    if (!(json instanceof Map)) {
      throw new IOException("the answer is not a JSON object");
    }
    return MAPPER.read(json, type);
  }

  /// Returns the value with all its strings escaped, so that they are safe to print on a terminal.
  /// Byte arrays are unchanged.
  @SuppressWarnings("unchecked") // Each part is replaced by one of its declared type.
  public static <T> T shown(T value) {
    return (T) escaped(value);
  }

  /// Escapes the strings in a value recursively. Returns the same instance if there is nothing to
  /// escape, which is the common case.
  @SuppressWarnings("ReferenceEquality")
  private static Object escaped(Object value) {
    if (value instanceof String text) {
      String safe = ShownText.of(text);
      return safe.equals(text) ? text : safe;
    }
    List<@Nullable Object> parts = new ArrayList<>();
    if (value instanceof Record) {
      for (Part part : Shape.of(value.getClass()).parts) {
        parts.add(part.of(value));
      }
    } else if (value instanceof List<?> list) {
      parts.addAll(list);
    } else if (value instanceof Map<?, ?> map && !(value instanceof JsonObject)) {
      parts.addAll(map.keySet());
      parts.addAll(map.values());
    }
    boolean changed = false;
    for (int i = 0; i < parts.size(); i++) {
      Object part = parts.get(i);
      Object safe = part == null ? null : escaped(part);
      changed |= safe != part;
      parts.set(i, safe);
    }
    if (!changed) {
      return value;
    } else if (value instanceof Map<?, ?> map) {
      Map<@Nullable Object, @Nullable Object> safe = new LinkedHashMap<>();
      for (int i = 0; i < map.size(); i++) {
        // `parts` holds all the keys, followed by all the values.
        safe.put(parts.get(i), parts.get(map.size() + i));
      }
      return safe;
    }
    return value instanceof Record ? Shape.of(value.getClass()).make(parts.toArray()) : parts;
  }

  /// Maps the empty string, which means "none" inside a node, to null.
  public static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}

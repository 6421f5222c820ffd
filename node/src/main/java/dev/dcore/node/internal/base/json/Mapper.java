package dev.dcore.node.internal.base.json;

import dev.dcore.node.internal.base.json.Shape.Part;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Converts values to and from the trees of maps, lists and scalars that Jackson prints and parses.
///
/// A record or a map becomes an object, a collection or an array becomes a list, and an `Optional`
/// becomes its value or null. If a record's declared type is a sealed interface, its object also
/// gets a type tag with the class name; see [Variants]. Unknown fields are ignored when reading.
/// The [Dialect] decides everything else.
///
/// Throughout this class, a `Part` is one component of a record, and the parameter `where` names
/// the current value for error messages.
///
/// Every CLI command runs this code, so it avoids lambdas and pattern switches, each of which takes
/// milliseconds to link.
public final class Mapper {
  /// The word that error messages use for the outermost value.
  private static final String ROOT = "it";

  private final Dialect dialect;

  public Mapper(Dialect dialect) {
    this.dialect = dialect;
  }

  public static boolean isOptional(Class<?> type) {
    return type == Optional.class
        || type == OptionalInt.class
        || type == OptionalLong.class
        || type == OptionalDouble.class;
  }

  private String itemOf(String where) {
    return dialect.namesItems() ? "an item of ".concat(where) : where;
  }

  // --------------------------------------------------------------------------------------- writing

  /// Converts a value without a declared type, so no record gets a type tag.
  public @Nullable Object write(@Nullable Object value) throws IOException {
    return write(value, null, ROOT);
  }

  @Nullable Object write(@Nullable Object value, Type type) throws IOException {
    return write(value, Declared.of(type), ROOT);
  }

  private @Nullable Object write(@Nullable Object value, @Nullable Declared type, String where)
      throws IOException {
    if (value == null || value instanceof String || value instanceof Boolean) {
      return value;
    } else if (value instanceof Number || value instanceof Enum || value instanceof CharSequence) {
      return dialect.write(value, where);
    } else if (value instanceof Record) {
      Map<String, @Nullable Object> object = dialect.newObject();
      Class<?> actualClass = value.getClass();
      if (type != null && type.raw != actualClass && !Variants.of(type.raw).isEmpty()) {
        object.put(Variants.FIELD, actualClass.getSimpleName());
      }
      addFields(object, value, type == null ? null : type.narrowedTo(actualClass), where);
      return object;
    } else if (value instanceof Map<?, ?> map) {
      return writeMap(map, argument(type, 1), where);
    } else if (value instanceof Collection<?> items) {
      return writeItems(items.toArray(), argument(type, 0), where);
    } else if (value.getClass().isArray() && !(value instanceof byte[])) {
      Declared item = type != null && type.raw.isArray() ? type.component() : null;
      return writeItems(value, item, where);
    }
    return isOptional(value.getClass())
        ? write(content(value), argument(type, 0), where)
        : dialect.write(value, where);
  }

  private static @Nullable Declared argument(@Nullable Declared type, int index) {
    return type == null ? null : type.argument(index);
  }

  private void addFields(
      Map<String, @Nullable Object> object, Object record, @Nullable Declared type, String where)
      throws IOException {
    try {
      Map<Type, Declared> variables = type == null ? null : type.variablesInside();
      for (Part part : dialect.shape(record.getClass()).parts) {
        Declared declared = variables == null ? null : part.typeWith(variables);
        addField(object, part, part.accessor.invoke(record), declared);
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw dialect.failure(where + " cannot be read", e);
    }
  }

  private void addField(
      Map<String, @Nullable Object> object,
      Part part,
      @Nullable Object value,
      @Nullable Declared type)
      throws IOException {
    if (part.flat) {
      if (value != null) {
        addFields(object, value, type, part.name);
      }
    } else if (value instanceof byte[] bytes && part.encoding != null) {
      EncodedBytes.put(object, part.name, part.encoding, bytes);
    } else if (!dialect.omits(part, value)) {
      Object json = write(value, type, part.name);
      object.put(part.name, json);
      if (part.alias != null) {
        object.put(part.alias, json);
      }
    }
  }

  private Object writeMap(Map<?, ?> map, @Nullable Declared values, String where)
      throws IOException {
    Map<String, @Nullable Object> object = dialect.newObject();
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      String key = dialect.writeKey(entry.getKey(), where);
      if (object.containsKey(key)) {
        throw new IOException(where + " has two keys with the same text");
      } else if (entry.getValue() != null || dialect.keepsNullEntries()) {
        object.put(key, write(entry.getValue(), values, itemOf(where)));
      }
    }
    return object;
  }

  private Object writeItems(Object array, @Nullable Declared items, String where)
      throws IOException {
    int length = Array.getLength(array);
    String item = itemOf(where);
    List<@Nullable Object> list = new ArrayList<>(length);
    for (int i = 0; i < length; i++) {
      list.add(
          write(array instanceof Object[] objects ? objects[i] : Array.get(array, i), items, item));
    }
    return list;
  }

  private static @Nullable Object content(Object optional) {
    if (optional instanceof OptionalInt number) {
      return number.isPresent() ? number.getAsInt() : null;
    } else if (optional instanceof OptionalLong number) {
      return number.isPresent() ? number.getAsLong() : null;
    } else if (optional instanceof OptionalDouble number) {
      return number.isPresent() ? number.getAsDouble() : null;
    }
    return ((Optional<?>) optional).orElse(null);
  }

  // --------------------------------------------------------------------------------------- reading

  /// Converts a JSON tree to a value of this type. A primitive is returned boxed. The result is
  /// null only if the dialect accepts null.
  @SuppressWarnings({"unchecked", "NullAway"})
  public <T> T read(@Nullable Object json, Class<T> type) throws IOException {
    return (T) read(json, Declared.of(type), ROOT);
  }

  @Nullable Object read(@Nullable Object json, Declared type) throws IOException {
    return read(json, type, ROOT);
  }

  private @Nullable Object read(@Nullable Object json, Declared type, String where)
      throws IOException {
    Class<?> raw = type.raw;
    if (isOptional(raw)) {
      return readOptional(json, type, where);
    } else if (json instanceof String || json instanceof Number || json instanceof Boolean) {
      return dialect.read(json, raw, where);
    } else if (json instanceof Map<?, ?> fields) {
      if (type.isRecord()) {
        return readRecord(fields, type, where);
      }
      if (Map.class.isAssignableFrom(raw) && isContainer(type, 2, json)) {
        return readMap(fields, raw, type.argument(0), type.argument(1), where);
      }
      if (!raw.isInstance(json) && !Variants.of(raw).isEmpty()) {
        return readRecord(fields, type.narrowedTo(variant(fields, raw, where)), where);
      }
    } else if (json instanceof List<?> items) {
      if (raw.isArray() && (raw != byte[].class || dialect.readsBytesFromLists())) {
        return readArray(items, type.component(), where);
      }
      if (Iterable.class.isAssignableFrom(raw) && !type.isRecord() && isContainer(type, 1, json)) {
        Declared item = type.argument(0);
        List<@Nullable Object> result = readItems(items, item, where);
        return raw.isInstance(result)
            ? result
            : Containers.collection(raw, item.raw, result, where);
      }
    }
    return dialect.read(json, raw, where);
  }

  /// Returns whether the type is a generic container whose elements must be converted one by one. A
  /// raw `List` or `Map` is not: the parsed JSON already has that type, and is passed to the
  /// dialect as a whole.
  ///
  /// @param parameters the expected number of type parameters: 1 for a collection, 2 for a map
  private static boolean isContainer(Declared type, int parameters, Object json) {
    return type.arguments().length == parameters
        || (!type.raw.isInstance(json) && type.raw.getTypeParameters().length == parameters);
  }

  private static Class<?> variant(Map<?, ?> fields, Class<?> sealed, String where)
      throws IOException {
    Object name = fields.get(Variants.FIELD);
    Class<?> variant = Variants.of(sealed).get(String.valueOf(name));
    if (variant == null || !variant.isRecord()) {
      throw new IOException(
          where
              + (name == null ? " has no " + Variants.FIELD : " is of type " + name)
              + ", so it is not one of the records of "
              + sealed.getSimpleName());
    }
    return variant;
  }

  private Object readRecord(Map<?, ?> fields, Declared type, String where) throws IOException {
    try {
      Shape shape = dialect.shape(type.raw);
      if (fields.get(Variants.FIELD) instanceof String name
          && Variants.namesAnother(name, type.raw)) {
        throw new IOException(where + " is of type " + name + ", not " + type.raw.getSimpleName());
      }
      Map<Type, Declared> variables = type.variablesInside();
      @Nullable Object[] values = new Object[shape.parts.size()];
      for (int i = 0; i < values.length; i++) {
        Part part = shape.parts.get(i);
        values[i] = readField(fields, part, part.typeWith(variables));
      }
      return shape.constructor.newInstance(values);
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw dialect.failure(where + " is not a valid " + type.raw.getSimpleName(), e);
    }
  }

  private @Nullable Object readField(Map<?, ?> fields, Part part, Declared type)
      throws IOException {
    if (part.flat) {
      return containsFlattened(fields, part) || !part.isNullable()
          ? readRecord(fields, type, part.name)
          : null;
    }
    String name = part.nameIn(fields);
    Object json = fields.get(name);
    if (json == null && !isOptional(type.raw)) {
      return dialect.absent(part, fields.containsKey(name));
    } else if (json instanceof String text && part.encoding != null) {
      Object encodingJson = fields.get(part.encoding);
      Object encoding =
          encodingJson == null ? null : dialect.read(encodingJson, String.class, part.encoding);
      return EncodedBytes.decode(part.name, text, (String) encoding);
    }
    return read(json, type, part.name);
  }

  /// Returns whether the JSON object contains a flattened record, which is a record whose fields
  /// are inlined into its parent. At least one of the record's fields must be present, and no
  /// required field may be missing.
  private boolean containsFlattened(Map<?, ?> fields, Part flat) {
    boolean any = false;
    for (Part part : dialect.shape(flat.type).parts) {
      boolean present =
          part.flat ? containsFlattened(fields, part) : fields.containsKey(part.nameIn(fields));
      if (!present && !part.mayBeAbsent() && !part.isNullable()) {
        return false;
      }
      any |= present;
    }
    return any;
  }

  private Object readMap(Map<?, ?> fields, Class<?> raw, Declared key, Declared value, String where)
      throws IOException {
    boolean keepNulls = dialect.keepsNullEntries() && !isOptional(value.raw);
    Map<@Nullable Object, @Nullable Object> result = new LinkedHashMap<>();
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      String name = String.valueOf(field.getKey());
      Object json = field.getValue();
      result.put(
          key.raw == String.class ? name : readKey(name, key, where),
          json == null && keepNulls ? null : read(json, value, itemOf(where)));
    }
    return raw.isInstance(result) ? result : Containers.map(raw, key.raw, result, where);
  }

  /// Parses a map key, which is always a string in JSON.
  private @Nullable Object readKey(String name, Declared type, String where) throws IOException {
    Object json = name;
    if (type.raw == Boolean.class
        && (name.equalsIgnoreCase("true") || name.equalsIgnoreCase("false"))) {
      json = Boolean.valueOf(name);
    } else if (Number.class.isAssignableFrom(type.raw) && isNumeric(name.strip())) {
      json = JsonRecords.parse(name);
    }
    return read(json, type, dialect.namesItems() ? "a key of ".concat(where) : where);
  }

  private static boolean isNumeric(String text) {
    for (int i = 0; i < text.length(); i++) {
      if ("0123456789+-.eE".indexOf(text.charAt(i)) < 0) {
        return false;
      }
    }
    return !text.isEmpty();
  }

  private List<@Nullable Object> readItems(List<?> items, Declared type, String where)
      throws IOException {
    String item = itemOf(where);
    List<@Nullable Object> result = new ArrayList<>(items.size());
    for (Object json : items) {
      result.add(read(json, type, item));
    }
    return result;
  }

  private Object readArray(List<?> items, Declared type, String where) throws IOException {
    List<@Nullable Object> result = readItems(items, type, where);
    Object array = Array.newInstance(type.raw, result.size());
    for (int i = 0; i < result.size(); i++) {
      Array.set(array, i, result.get(i));
    }
    return array;
  }

  private Object readOptional(@Nullable Object json, Declared type, String where)
      throws IOException {
    if (type.raw == OptionalInt.class) {
      Object number = json == null ? null : dialect.read(json, Integer.class, where);
      return number == null ? OptionalInt.empty() : OptionalInt.of((Integer) number);
    } else if (type.raw == OptionalLong.class) {
      Object number = json == null ? null : dialect.read(json, Long.class, where);
      return number == null ? OptionalLong.empty() : OptionalLong.of((Long) number);
    } else if (type.raw == OptionalDouble.class) {
      Object number = json == null ? null : dialect.read(json, Double.class, where);
      return number == null ? OptionalDouble.empty() : OptionalDouble.of((Double) number);
    }
    return Optional.ofNullable(json == null ? null : read(json, type.argument(0), where));
  }
}

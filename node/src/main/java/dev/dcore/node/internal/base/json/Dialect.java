package dev.dcore.node.internal.base.json;

import dev.dcore.node.internal.base.json.Shape.Part;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Customizes a JSON [Mapper]: how scalars are written, what null means, and how errors are worded.
/// A scalar is any value other than a record, map, collection, array or `Optional`. A `Part` is one
/// field of a record.
///
/// The parameter `where` identifies the value in error messages.
public interface Dialect {
  /// Returns how the components of a record class map to JSON fields.
  Shape shape(Class<?> record);

  /// Whether an error inside a list or map says that an item or a key is at fault. If false, it
  /// names only the enclosing field.
  boolean namesItems();

  /// Whether a map can have null values. Otherwise they are neither written nor accepted.
  boolean keepsNullEntries();

  /// Whether a list of numbers is accepted for bytes, in addition to a string.
  boolean readsBytesFromLists();

  /// Creates the map that holds a JSON object. It keeps the order of its entries.
  Map<String, @Nullable Object> newObject();

  /// Whether a record is written without this field.
  boolean omits(Part part, @Nullable Object value) throws IOException;

  /// Converts a scalar to an object that Jackson can print.
  Object write(Object scalar, String where) throws IOException;

  String writeKey(@Nullable Object key, String where) throws IOException;

  /// Reads a scalar. Throws if the JSON does not match the type.
  @Nullable Object read(@Nullable Object json, Class<?> type, String where) throws IOException;

  /// Returns the value to use for a field that is missing or null. Throws if the field is required.
  ///
  /// @param present true if the field is explicitly null, and false if it is missing
  @Nullable Object absent(Part part, boolean present) throws IOException;

  /// Returns the error for a record whose accessor or constructor failed. A dialect for the
  /// library's internal records may throw instead, because the failure is then a bug.
  ///
  /// @param prefix the beginning of the message, such as "it is not a valid Order"
  IOException failure(String prefix, Exception cause);
}

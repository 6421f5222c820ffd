package dev.dcore.node;

import dev.dcore.node.internal.base.json.CheckedFormat;
import dev.dcore.node.internal.base.json.Declared;
import dev.dcore.node.internal.base.json.ExactTypes;
import dev.dcore.node.internal.base.json.JsonRecords;
import dev.dcore.node.internal.base.json.KnownFields;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The default codec, [Codec#JSON_RECORDS], which encodes records as JSON. Its superclass rejects
/// values that would not survive a round trip.
final class JsonCodec extends CheckedFormat implements Codec {
  /// The full type that was passed to [#forType], such as `List<Order>`. The codec uses it whenever
  /// a caller passes the corresponding raw class, such as `List.class`.
  private final Type generic;

  private final Class<?> raw;

  JsonCodec(Type generic) {
    this.generic = generic;
    this.raw = Declared.of(generic).raw;
  }

  @Override
  public Codec forType(Type type) {
    return new JsonCodec(type);
  }

  @Override
  protected byte[] write(@Nullable Object value, Class<?> type) throws IOException {
    return JsonRecords.MESSAGES.encode(value, type == raw ? generic : type);
  }

  @Override
  protected boolean isExact(Class<?> type) {
    return ExactTypes.has(type);
  }

  /// Returns whether the reader, not the writer, chooses the concrete class for this type. That is
  /// the case for `Record`, and for unsealed interfaces other than collections and maps. A producer
  /// can thus declare an interface while each consumer declares a concrete record.
  @Override
  protected boolean leavesClassToReader(Class<?> type) {
    return (type == Record.class || (type.isInterface() && !type.isSealed()))
        && !Iterable.class.isAssignableFrom(type)
        && !Map.class.isAssignableFrom(type);
  }

  @Override
  public boolean readsAllOf(byte[] bytes, Class<?> type) {
    return KnownFields.cover(bytes, type);
  }

  @Override
  public <T> T decode(byte[] bytes, Class<T> type) throws IOException {
    return JsonRecords.MESSAGES.decodeAs(bytes, type == raw ? generic : type);
  }
}

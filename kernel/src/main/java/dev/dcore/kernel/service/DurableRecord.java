package dev.dcore.kernel.service;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.Arrays;

/// A [DurableValue] that holds a record instead of bytes. Created by [Host#value(String, Record)].
///
/// @param <R> the type of the record
@Api
public final class DurableRecord<R extends Record> {
  private static final ClassValue<RecordCodec<?>> CODECS =
      new ClassValue<>() {
        @Override
        protected RecordCodec<?> computeValue(Class<?> type) {
          return RecordCodec.strict(type);
        }
      };

  /// The number of padding bytes after the encoded fields. Without padding, a record whose fields
  /// are all zero would encode to an empty array, and would be mistaken for a value that was never
  /// saved.
  private static final int PADDING_BYTES = 1;

  private final DurableValue value;
  private final R initial;

  DurableRecord(DurableValue value, R initial) {
    this.value = value;
    this.initial = initial;
    RecordCodec<R> _ = codec(); // Fail early if a component's type is unsupported.
  }

  /// Returns the record last passed to [#save], which may not be durable yet. Returns the initial
  /// record if none was ever saved. Do not call this before [Service#start].
  ///
  /// @throws IllegalStateException if the node's directory holds a value of another type
  public R get() {
    byte[] bytes = value.get();
    try {
      return bytes.length == 0
          ? initial
          : codec().decode(Arrays.copyOf(bytes, bytes.length - PADDING_BYTES));
    } catch (MalformedFrame e) {
      throw new IllegalStateException(
          "the saved value is not a " + initial.getClass().getSimpleName() + ": " + e.reason(), e);
    }
  }

  /// Replaces the record, like [DurableValue#save].
  ///
  /// @param saved the callback to run once this record or a later one is durable
  public void save(R record, Runnable saved) {
    byte[] bytes = codec().encode(record);
    value.save(Arrays.copyOf(bytes, bytes.length + PADDING_BYTES), saved);
  }

  @SuppressWarnings("unchecked") // A record's class is final, so it is the class of every R.
  private RecordCodec<R> codec() {
    return (RecordCodec<R>) CODECS.get(initial.getClass());
  }
}

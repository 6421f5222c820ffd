package dev.dcore.kernel.transport;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Maps each message type to its numeric code and its codec. The types in one table form a
/// *family*: they are the records that implement one sealed interface.
///
/// @param <M> the sealed interface that the messages implement
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class MessageTable<M> {
  /// The exclusive upper bound for codes.
  public static final int CODES = 256;

  private final @Nullable RecordCodec<?>[] byCode;

  /// The message types and their codes. There are few, so a scan is faster than a hash lookup.
  private final Class<?>[] classes;

  private final int[] codes;

  private MessageTable(@Nullable RecordCodec<?>[] byCode, Map<Class<?>, Integer> byClass) {
    this.byCode = byCode;
    this.classes = byClass.keySet().toArray(Class<?>[]::new);
    this.codes = byClass.values().stream().mapToInt(Integer::intValue).toArray();
  }

  /// Returns the message's code for `Frame.type`. Codes are never reused.
  ///
  /// @hidden
  @Internal
  public int typeOf(M message) {
    int at = 0;
    while (at < classes.length && classes[at] != message.getClass()) {
      at++;
    }
    Invariant.check(at < classes.length, "the message's type is not in the table");
    return codes[at];
  }

  /// Returns whether the family has a message with this code.
  ///
  /// @hidden
  @Internal
  public boolean knows(int type) {
    return type >= 0 && type < CODES && byCode[type] != null;
  }

  /// Returns the name of the first message's class, which identifies the family.
  ///
  /// @hidden
  @Internal
  public String name() {
    return classes.length == 0 ? "" : classes[0].getName();
  }

  /// Returns a message's fields in the wire format, without the code of its type.
  public byte[] encode(M message) {
    return encode(message, 0, 0).bytes();
  }

  /// Encodes a message into one array, leaving room for the rest of the frame around it.
  ///
  /// @param before free bytes before the message
  /// @param after free bytes after it
  /// @hidden
  @Internal
  public Slice encode(M message, int before, int after) {
    return codec(typeOf(message)).encode(message, before, after);
  }

  /// Returns the codec for a code, which must be in the table.
  @SuppressWarnings("unchecked") // the builder takes only records of the family
  RecordCodec<M> codec(int type) {
    return (RecordCodec<M>) Invariant.present(byCode[type], "the code is not in the table");
  }

  /// Decodes a message. Unknown fields are skipped, so messages from newer senders can be read.
  ///
  /// @throws MalformedFrame if the bytes are not a valid message; no other exception is thrown
  /// @hidden
  @Internal
  public M decode(int type, Slice body) throws MalformedFrame {
    if (!knows(type)) {
      throw new MalformedFrame("message type " + type + " is not known");
    }
    return codec(type).decode(body);
  }

  /// Decodes a message that fills the whole array.
  ///
  /// @hidden
  @Internal
  public M decode(int type, byte[] body) throws MalformedFrame {
    return decode(type, Slice.of(body));
  }

  /// Encodes the messages of a family with a leading type byte.
  ///
  /// ```text
  /// offset  0      1
  ///         +------+---------
  ///         | type | message
  ///         +------+---------
  /// ```
  ///
  /// @hidden
  @Internal
  public record Typed<M>(MessageTable<M> table) {
    public byte[] encode(M message) {
      Slice body = table.encode(message, 1, 0);
      body.bytes()[0] = (byte) table.typeOf(message);
      return body.bytes();
    }

    /// Decodes a message.
    ///
    /// @throws MalformedFrame if the bytes are not a valid message; no other exception is thrown
    public M decode(byte[] bytes) throws MalformedFrame {
      if (bytes.length == 0) {
        throw new MalformedFrame("the message has no type");
      }
      return table.decode(Byte.toUnsignedInt(bytes[0]), new Slice(bytes, 1, bytes.length - 1));
    }

    /// Like [#decode], but throws an exception of the caller's choice on failure.
    ///
    /// @param what how the error message refers to the bytes, such as "a command"
    /// @param error creates the exception from the error message
    public <E extends Exception> M decodeOrThrow(
        byte[] bytes, String what, Function<String, E> error) throws E {
      try {
        return decode(bytes);
      } catch (MalformedFrame e) {
        throw error.apply(what + " cannot be read: " + e.reason());
      }
    }
  }

  /// Builds a [MessageTable].
  public static final class Builder<M> {
    private final @Nullable RecordCodec<?>[] byCode = new RecordCodec<?>[CODES];
    private final Map<Class<?>, Integer> byClass = new LinkedHashMap<>();

    /// Creates an empty builder. A builder is not thread-safe.
    public Builder() {}

    /// Adds a message type with its own codec.
    ///
    /// @param message a record of the family
    public <T extends M> Builder<M> add(int code, Class<T> message, RecordCodec<T> codec) {
      Invariant.check(
          code > 0 && code < CODES && byCode[code] == null,
          "message codes must be unique, and from 1 to 255");
      byCode[code] = codec;
      byClass.put(message, code);
      return this;
    }

    /// Adds a message type whose codec is derived from its record components by
    /// [RecordCodec#plain].
    public <T extends M> Builder<M> plain(
        int code, String name, Class<T> message, RecordCodec<?>... parts) {
      return add(code, message, RecordCodec.plain(name, message, parts));
    }

    /// Returns an immutable table of the types added so far.
    public MessageTable<M> build() {
      return new MessageTable<>(byCode.clone(), byClass);
    }

    /// Builds the table, and wraps it in an encoder that prefixes each message with its type code.
    ///
    /// @hidden
    @Internal
    public Typed<M> typed() {
      return new Typed<>(build());
    }
  }
}

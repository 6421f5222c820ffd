package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.node.Codec;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.internal.base.evolution.Reencoding;
import dev.dcore.node.internal.base.json.CheckedFormat;
import dev.dcore.node.internal.base.json.Declared;
import dev.dcore.node.internal.base.json.SealedArguments;
import dev.dcore.node.internal.base.json.Variants;
import dev.dcore.node.internal.store.ValueCodec;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes users' messages, jobs and replies. Byte arrays bypass the codec.
/// Thread-safe.
public final class Payloads implements ValueCodec {
  /// Thrown if a message is a valid subtype (*variant*) of a sealed type, but not the variant that
  /// the subscriber asked for. The subscriber skips the message.
  public static final class OtherVariant extends IOException {
    private static final long serialVersionUID = 1;

    private OtherVariant(IOException refusal) {
      super(refusal.getMessage(), refusal);
    }
  }

  private final Codec codec;

  public Payloads(Codec codec) {
    this.codec = codec;
  }

  /// Returns an instance whose codec knows the type arguments of a generic type. See
  /// [Codec#forType].
  public Payloads forType(Type type) {
    return type instanceof Class ? this : new Payloads(codec.forType(type));
  }

  @SuppressWarnings("unchecked") // The caller guarantees that T matches the type.
  public static <T> Class<T> classOf(Type type) {
    return (Class<T>) Declared.of(type).raw;
  }

  public byte[] encode(@Nullable Object message) throws IOException {
    return message instanceof byte[] raw ? raw.clone() : codec.encode(message);
  }

  public byte[] encode(@Nullable Object message, int bytesMax) throws IOException {
    byte[] body = encode(message);
    if (body.length > bytesMax) {
      throw new IOException("it has " + body.length + " bytes; the limit is " + bytesMax);
    }
    return body;
  }

  /// Encodes a value that must be readable as this type.
  public byte[] encodeAs(@Nullable Object value, Class<?> type) throws IOException {
    return value == null || type == byte[].class ? encode(value) : codec.encode(value, type);
  }

  /// Encodes a value for a queue or topic that was declared with `type`.
  ///
  /// If `type` is `Object`, the value is encoded like a plain message, and consumers choose the
  /// type. If `type` is one variant of a sealed type, the encoding includes the variant's name,
  /// because other variants may share the queue or topic. Variant names are omitted if they would
  /// make the result exceed `bytesMax`.
  @Override
  public byte[] encodeFor(@Nullable Object value, Class<?> type, int bytesMax) throws IOException {
    byte[] plain = encodeOuter(value, type, bytesMax);
    return value == null ? plain : withInnerNames(plain, value, type, bytesMax);
  }

  private byte[] encodeOuter(@Nullable Object value, Class<?> type, int bytesMax)
      throws IOException {
    if (value != null && value.getClass() == type && Variants.parentOf(type) != type) {
      try {
        return encode(value, bytesMax);
      } catch (IOException _) {
        // Adding the variant's name exceeded the size limit, or the variant's format does not allow
        // a name. Encode the value without the name.
      }
    }
    return type == Object.class ? encode(value) : encodeAs(value, type);
  }

  /// Re-encodes a generic value so that each variant nested in it is tagged with its name. The new
  /// encoding is used only if it merely adds fields to `plain`. A custom codec might change the
  /// format in other ways, which older consumers could not read.
  private byte[] withInnerNames(byte[] plain, Object value, Class<?> type, int bytesMax) {
    try {
      if (SealedArguments.infer(value, type) instanceof ParameterizedType generic) {
        byte[] named = forType(generic).encodeAs(value, classOf(generic));
        if (named.length <= bytesMax
            && !Arrays.equals(named, plain)
            && SealedArguments.onlyAddsFields(
                decode(named, Object.class), decode(plain, Object.class))) {
          return named;
        }
      }
    } catch (IOException | RuntimeException _) {
      // Fall back to `plain`: the codec does not support type arguments, or cannot name a variant.
    }
    return plain;
  }

  @Override
  public <T> T decode(byte[] body, Class<T> type) throws IOException {
    return type.equals(byte[].class) ? type.cast(body) : codec.decode(body, type);
  }

  /// Decodes a message of a topic.
  ///
  /// @throws OtherVariant if the message is valid, but not for subscribers of this type
  public <T> T decodePublished(byte[] body, Class<T> type) throws IOException {
    try {
      return decode(body, type);
    } catch (IOException e) {
      boolean other =
          Variants.sealedAbove(type).stream().anyMatch(each -> isOtherVariant(body, each, type));
      throw other ? new OtherVariant(e) : e;
    }
  }

  /// Whether the body is a variant of `sealed` other than `type`. This needs a trial decoding,
  /// because only the codec knows how variants are named.
  private boolean isOtherVariant(byte[] body, Class<?> sealed, Class<?> type) {
    try {
      Object message = decode(body, sealed);
      return sealed.isInstance(message) && !type.isInstance(message);
    } catch (IOException | RuntimeException _) {
      return false;
    }
  }

  /// Returns a function that decodes bytes as this type and encodes the result again.
  @Override
  public Reencoding reencoding(Class<?> type) {
    return codec instanceof CheckedFormat format && type != byte[].class
        ? new BuiltInReencoding(format, type)
        : body -> encodeAs(decode(body.clone(), type), type);
  }

  private record BuiltInReencoding(CheckedFormat format, Class<?> type) implements Reencoding {
    @Override
    public byte[] of(byte[] body) throws IOException {
      return format.reencode(body, type);
    }

    @Override
    public boolean keepsAllOf(byte[] body) {
      return format.readsAllOf(body, type);
    }
  }

  /// Decodes the reply to a request.
  ///
  /// @throws CompletionException wrapping a [MessageFailed], if the reply is not of this type
  public <A> A decodeAnswer(byte[] body, Class<A> type) {
    try {
      return decode(body, type);
    } catch (IOException | RuntimeException e) {
      throw MessageBus.failed(
          ErrorCode.INDETERMINATE,
          "the answer is not a valid " + type.getSimpleName() + detailText(e));
    }
  }

  /// Returns the error for a message that cannot be encoded or has an invalid name.
  public static MessageFailed unsendable(String name, Exception cause) {
    return new MessageFailed(
        ErrorCode.INVALID_ARGUMENT, "\"" + name + "\" cannot be sent" + detailText(cause));
  }

  static String detailText(Throwable e) {
    String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    return ": " + reason;
  }

  /// Decodes an internal message between nodes.
  ///
  /// @throws IOException if it is malformed
  public static <T> T read(RecordCodec<T> codec, byte[] bytes) throws IOException {
    try {
      return codec.decode(bytes);
    } catch (MalformedFrame e) {
      throw new IOException(e.reason(), e);
    }
  }
}

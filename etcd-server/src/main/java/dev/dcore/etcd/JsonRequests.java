package dev.dcore.etcd;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import java.io.IOException;
import java.io.StringReader;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses a JSON request in the same way as etcd's gateway, which differs from protobuf's
/// `JsonFormat` in three ways:
///
/// - Unknown fields are ignored, but unknown enum names are rejected. `JsonFormat` can only ignore
///   both or reject both. Ignoring a misspelled enum name would silently turn one kind of
///   comparison into another.
/// - A value must have the type of its field. `JsonFormat` would read the number 8080 or the word
///   `my-key` as Base64, and accept a revision that the client has rounded to `1.8e15`.
/// - Base64 may contain line breaks, because the `base64` tool and many libraries insert them.
///
/// It builds no tree of the JSON, which could take fifty times the memory of the text.
final class JsonRequests {
  /// Maximum length of a value that an error message quotes.
  private static final int QUOTED_CHARS_MAX = 100;

  private static final Pattern INTEGER = Pattern.compile("-?[0-9]++");
  private static final Pattern UNPAIRED_SURROGATE = Pattern.compile("\\p{Cs}");

  private final JsonReader reader;

  private JsonRequests(String text) {
    reader = new JsonReader(new StringReader(text));
    reader.setStrictness(Strictness.STRICT);
  }

  /// Parses a JSON object into a request message.
  ///
  /// @param prototype any instance of the request's message type
  static Message parse(String text, Message prototype) throws EtcdFailed {
    try {
      return new JsonRequests(text).message(prototype.newBuilderForType());
    } catch (IOException _) {
      throw Status.refusal(Code.INVALID_ARGUMENT, "dcore: the request is not valid JSON");
    }
  }

  private Message message(Message.Builder message) throws IOException, EtcdFailed {
    reader.beginObject();
    while (reader.hasNext()) {
      FieldDescriptor field = fieldNamed(reader.nextName(), message.getDescriptorForType());
      if (field == null) {
        reader.skipValue();
      } else {
        readField(message.clearField(field), field); // Of duplicates, the last one counts.
      }
    }
    reader.endObject();
    return message.build();
  }

  private static @Nullable FieldDescriptor fieldNamed(String name, Descriptor type) {
    for (FieldDescriptor field : type.getFields()) {
      if (name.equals(field.getName()) || name.equals(field.getJsonName())) {
        return field;
      }
    }
    return null;
  }

  private void readField(Message.Builder message, FieldDescriptor field)
      throws IOException, EtcdFailed {
    if (reader.peek() == JsonToken.NULL) {
      reader.nextNull();
    } else if (field.isRepeated()) {
      expect(JsonToken.BEGIN_ARRAY, field, "an array").beginArray();
      while (reader.hasNext()) {
        message.addRepeatedField(field, value(message, field));
      }
      reader.endArray();
    } else {
      OneofDescriptor oneof = field.getContainingOneof();
      if (oneof != null && message.hasOneof(oneof)) {
        throw mustBe(
            field, "absent if \"" + message.getOneofFieldDescriptor(oneof).getName() + "\" is set");
      }
      message.setField(field, value(message, field));
    }
  }

  private Object value(Message.Builder parent, FieldDescriptor field)
      throws IOException, EtcdFailed {
    return switch (field.getJavaType()) {
      case MESSAGE -> {
        var _ = expect(JsonToken.BEGIN_OBJECT, field, "an object");
        yield message(parent.newBuilderForField(field));
      }
      case BYTE_STRING -> bytes(field);
      case BOOLEAN -> expect(JsonToken.BOOLEAN, field, "true or false").nextBoolean();
      case INT, LONG -> integer(field);
      case ENUM -> constant(field);
      case STRING -> wellFormed(expect(JsonToken.STRING, field, "a string").nextString());
      case FLOAT, DOUBLE -> throw new IllegalStateException("etcd's requests have no fractions");
    };
  }

  private ByteString bytes(FieldDescriptor field) throws IOException, EtcdFailed {
    String lines = expect(JsonToken.STRING, field, "a string in Base64").nextString();
    String text = lines.replace("\n", "").replace("\r", "");
    try {
      if (text.length() % 4 == 0) {
        return ByteString.copyFrom(Base64.getDecoder().decode(text));
      }
    } catch (IllegalArgumentException _) {
      // Fall through to the same error as for missing padding.
    }
    throw mustBe(field, "in padded Base64");
  }

  private Number integer(FieldDescriptor field) throws IOException, EtcdFailed {
    boolean scalar = reader.peek() == JsonToken.NUMBER || reader.peek() == JsonToken.STRING;
    String digits = scalar ? reader.nextString() : null;
    if (digits == null || !INTEGER.matcher(digits).matches()) {
      throw mustBe(field, "an integer in digits");
    }
    try {
      if (field.getJavaType() != FieldDescriptor.JavaType.LONG) {
        return Integer.parseInt(digits);
      }
      return field.getType() == FieldDescriptor.Type.UINT64
          ? Long.parseUnsignedLong(digits)
          : Long.parseLong(digits);
    } catch (NumberFormatException _) {
      throw mustBe(field, "in the range of " + field.getType().name().toLowerCase(Locale.ROOT));
    }
  }

  /// Reads an enum's name or unquoted number. As in gRPC, the number need not be known.
  private EnumValueDescriptor constant(FieldDescriptor field) throws IOException, EtcdFailed {
    if (reader.peek() == JsonToken.NUMBER) {
      return field.getEnumType().findValueByNumberCreatingIfUnknown(integer(field).intValue());
    }
    String name = expect(JsonToken.STRING, field, "a name or an integer").nextString();
    EnumValueDescriptor constant = field.getEnumType().findValueByName(name);
    if (constant == null) {
      String quoted = wellFormed(name.substring(0, Math.min(name.length(), QUOTED_CHARS_MAX)));
      throw mustBe(field, "one of " + field.getEnumType().getValues() + ", not \"" + quoted + "\"");
    }
    return constant;
  }

  /// Replaces what UTF-8 cannot represent.
  private static String wellFormed(String text) {
    return UNPAIRED_SURROGATE.matcher(text).replaceAll("\uFFFD");
  }

  private JsonReader expect(JsonToken token, FieldDescriptor field, String expected)
      throws IOException, EtcdFailed {
    if (reader.peek() != token) {
      throw mustBe(field, expected);
    }
    return reader;
  }

  private static EtcdFailed mustBe(FieldDescriptor field, String expected) {
    return Status.refusal(
        Code.INVALID_ARGUMENT, "dcore: \"" + field.getName() + "\" must be " + expected);
  }
}

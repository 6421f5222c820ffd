package dev.dcore.etcd;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.io.StringReader;
import java.util.regex.Pattern;

/// Parses a JSON request in the same way as etcd's gateway, which differs from protobuf's
/// [JsonFormat] in three ways:
///
/// - Unknown fields are ignored, but unknown enum names are rejected. [JsonFormat] can only ignore
///   both or reject both. Ignoring a misspelled enum name would silently turn one kind of
///   comparison into another.
/// - A value must have the type of its field. [JsonFormat] would read the number 8080 or the word
///   `my-key` as Base64, and accept a revision that the client has rounded to `1.8e15`.
/// - Base64 may contain line breaks, because the `base64` tool and many libraries insert them.
final class JsonRequests {
  /// Maximum length of a parser's error message, which may quote the request.
  private static final int REASON_CHARS_MAX = 200;

  private static final JsonFormat.Parser PARSER = JsonFormat.parser();

  private static final Pattern INTEGER = Pattern.compile("-?[0-9]+");

  /// Matches Base64 in the standard alphabet. The length is checked separately.
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]*+={0,2}");

  private JsonRequests() {}

  /// Parses JSON text into a request message.
  ///
  /// @param prototype any instance of the request's message type
  static Message parse(String text, Message prototype) throws Status.Refusal {
    Message.Builder request = prototype.newBuilderForType();
    JsonReader reader = new JsonReader(new StringReader(text));
    reader.setStrictness(Strictness.STRICT);
    try {
      JsonObject json = JsonParser.parseReader(reader).getAsJsonObject();
      PARSER.merge(knownFields(json, prototype.getDescriptorForType()).toString(), request);
    } catch (InvalidProtocolBufferException | JsonParseException e) {
      String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
      throw new Status.Refusal(
          Status.INVALID_ARGUMENT,
          reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)));
    }
    return request.build();
  }

  private static JsonObject knownFields(JsonObject json, Descriptor type) {
    JsonObject known = new JsonObject();
    for (FieldDescriptor field : type.getFields()) {
      JsonElement value =
          json.get(json.has(field.getName()) ? field.getName() : field.getJsonName());
      if (value != null && !value.isJsonNull()) {
        known.add(
            field.getName(),
            field.isRepeated() ? normalizeArray(value, field) : normalizeValue(value, field));
      }
    }
    return known;
  }

  private static JsonArray normalizeArray(JsonElement value, FieldDescriptor field) {
    require(value.isJsonArray(), field, "an array");
    JsonArray normalized = new JsonArray();
    value.getAsJsonArray().forEach(each -> normalized.add(normalizeValue(each, field)));
    return normalized;
  }

  private static JsonElement normalizeValue(JsonElement value, FieldDescriptor field) {
    JsonPrimitive scalar = value instanceof JsonPrimitive primitive ? primitive : null;
    switch (field.getJavaType()) {
      case MESSAGE -> {
        require(value.isJsonObject(), field, "an object");
        return knownFields(value.getAsJsonObject(), field.getMessageType());
      }
      case BYTE_STRING -> {
        require(scalar != null && scalar.isString(), field, "a string in Base64");
        String text = value.getAsString().replace("\n", "").replace("\r", "");
        require(
            text.length() % 4 == 0 && BASE64.matcher(text).matches(), field, "in padded Base64");
        return new JsonPrimitive(text);
      }
      case BOOLEAN -> require(scalar != null && scalar.isBoolean(), field, "true or false");
      case INT, LONG -> require(scalar != null && isInteger(scalar), field, "an integer in digits");
      // Accept a non-numeric string or an unquoted integer, but not a quoted integer.
      case ENUM ->
          require(
              scalar != null && scalar.isString() != isInteger(scalar),
              field,
              "a name or an integer");
      case STRING -> require(scalar != null && scalar.isString(), field, "a string");
      case FLOAT, DOUBLE -> require(scalar != null, field, "a number");
    }
    return value;
  }

  private static boolean isInteger(JsonPrimitive value) {
    return INTEGER.matcher(value.getAsString()).matches();
  }

  private static void require(boolean condition, FieldDescriptor field, String expected) {
    if (!condition) {
      throw new JsonParseException("dcore: \"" + field.getName() + "\" must be " + expected);
    }
  }
}

package dev.dcore.etcd;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

/// Parses a request as etcd's gateway does, where that differs from [JsonFormat].
///
/// - Unknown fields are ignored, but an unknown name in an enum is refused. [JsonFormat] can only
///   ignore both, which would turn a misspelled comparison into another one.
/// - Base64 may have line breaks, as `base64` and many libraries write it.
final class JsonRequests {
  /// The parser's messages quote the request.
  private static final int REASON_CHARS_MAX = 200;

  private static final JsonFormat.Parser PARSER = JsonFormat.parser();

  private JsonRequests() {}

  /// @param type any message of the request's type
  static Message parse(String text, Message type) throws Status.Refusal {
    Message.Builder request = type.newBuilderForType();
    try {
      JsonObject given = JsonParser.parseString(text).getAsJsonObject();
      PARSER.merge(knownFields(given, type.getDescriptorForType()).toString(), request);
    } catch (InvalidProtocolBufferException | JsonParseException e) {
      String reason = String.valueOf(e.getMessage());
      throw new Status.Refusal(
          Status.INVALID_ARGUMENT,
          reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)));
    }
    return request.build();
  }

  private static JsonObject knownFields(JsonObject given, Descriptor type) {
    JsonObject known = new JsonObject();
    for (FieldDescriptor field : type.getFields()) {
      JsonElement value =
          given.get(given.has(field.getName()) ? field.getName() : field.getJsonName());
      if (value != null) {
        known.add(field.getName(), normalized(value, field));
      }
    }
    return known;
  }

  /// Leaves a value of the wrong type for the parser to refuse.
  private static JsonElement normalized(JsonElement value, FieldDescriptor field) {
    return switch (value) {
      case JsonArray elements -> {
        JsonArray all = new JsonArray(elements.size());
        elements.forEach(each -> all.add(normalized(each, field)));
        yield all;
      }
      case JsonObject object when field.getType() == FieldDescriptor.Type.MESSAGE ->
          knownFields(object, field.getMessageType());
      case JsonPrimitive base64 when field.getType() == FieldDescriptor.Type.BYTES ->
          new JsonPrimitive(base64.getAsString().replace("\n", "").replace("\r", ""));
      default -> value;
    };
  }
}

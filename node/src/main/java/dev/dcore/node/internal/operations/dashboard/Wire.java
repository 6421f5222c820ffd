package dev.dcore.node.internal.operations.dashboard;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.endpoints.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// Encodes the records that agents send each other for the dashboard, as the admin API's JSON.
final class Wire {
  private Wire() {}

  static byte[] bytes(Record record) throws IOException {
    return JSON.std.with(JSON.Feature.WRITE_NULL_PROPERTIES).asBytes(Json.object(record));
  }

  static <A> A read(byte[] bytes, Class<A> type) throws IOException {
    return Json.read(type, JsonObject.parse(text(bytes)));
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}

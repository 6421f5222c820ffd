package dev.dcore.node.internal.base.json;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Writes JSON in the format of the admin API's responses: one line, including null fields.
public final class JsonLine {
  private JsonLine() {}

  /// Encodes a map, or a list of maps, as one line of UTF-8. It builds no intermediate string, to
  /// save memory for large responses.
  public static byte[] of(Object json) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try {
      JSON.std.with(JSON.Feature.WRITE_NULL_PROPERTIES).write(json, line);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    line.write('\n');
    return line.toByteArray();
  }
}

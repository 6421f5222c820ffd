package dev.dcore.node.internal.base.evolution;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.dcore.node.internal.base.Gzip;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A minimal mutable JSON tree, with a parser and a printer for plain or gzipped JSON. Numbers are
/// kept as text, so they never lose precision.
final class Trees {
  static final Tree NULL = new Literal("null");

  private static final JsonFactory JSON = new JsonFactory();

  sealed interface Tree {
    default Collection<Tree> children() {
      return List.of();
    }
  }

  /// A JSON object.
  record Fields(Map<String, Tree> byName) implements Tree {
    @Override
    public Collection<Tree> children() {
      return byName.values();
    }
  }

  /// A JSON array.
  record Items(List<Tree> children) implements Tree {}

  record Text(String text) implements Tree {}

  /// A number, a boolean or null, as it was written.
  record Literal(String text) implements Tree {}

  private Trees() {}

  /// Parses plain or gzipped JSON.
  ///
  /// @return the tree, or null if the bytes are not JSON
  static @Nullable Tree parse(byte @Nullable [] bytes) {
    if (bytes == null) {
      return null;
    }
    try (JsonParser parser = JSON.createParser(Gzip.unpack(bytes))) {
      Tree tree = parser.nextToken() == null ? null : read(parser);
      return parser.nextToken() == null ? tree : null;
    } catch (IOException _) {
      return null;
    }
  }

  /// Wraps a root value in an object with a single field, so that the root can be replaced like any
  /// other field. [#unwrap] unwraps it.
  static Fields wrap(Tree value) {
    return new Fields(new LinkedHashMap<>(Map.of("value", value)));
  }

  static Tree unwrap(Fields wrapper) {
    return wrapper.children().iterator().next();
  }

  private static Tree read(JsonParser parser) throws IOException {
    if (parser.hasToken(JsonToken.START_OBJECT)) {
      Map<String, Tree> fields = new LinkedHashMap<>();
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        parser.nextToken();
        fields.put(name, read(parser));
      }
      return new Fields(fields);
    } else if (parser.hasToken(JsonToken.START_ARRAY)) {
      List<Tree> items = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        items.add(read(parser));
      }
      return new Items(items);
    }
    String text = parser.getText();
    return parser.hasToken(JsonToken.VALUE_STRING) ? new Text(text) : new Literal(text);
  }

  static byte[] print(Tree tree, boolean gzip) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator out = JSON.createGenerator(bytes)) {
      write(tree, out);
    }
    return gzip ? Gzip.pack(bytes.toByteArray()) : bytes.toByteArray();
  }

  private static void write(Tree tree, JsonGenerator out) throws IOException {
    switch (tree) {
      case Fields(Map<String, Tree> fields) -> {
        out.writeStartObject();
        for (Map.Entry<String, Tree> field : fields.entrySet()) {
          out.writeFieldName(field.getKey());
          write(field.getValue(), out);
        }
        out.writeEndObject();
      }
      case Items(List<Tree> items) -> {
        out.writeStartArray();
        for (Tree item : items) {
          write(item, out);
        }
        out.writeEndArray();
      }
      case Text(String text) -> out.writeString(text);
      case Literal(String text) -> out.writeRawValue(text);
    }
  }
}

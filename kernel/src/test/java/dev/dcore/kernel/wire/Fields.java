package dev.dcore.kernel.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits an encoded message body into its fields and reassembles it with changes.
public final class Fields {
  /// @param shape the shape of the nested record, or null if the value is not a record
  private record Field(int tag, byte[] value, @Nullable Shape shape) {
    int number() {
      return WireFormat.getTagFieldNumber(tag);
    }
  }

  /// Writes extra data between the fields of every record, at every nesting level.
  @FunctionalInterface
  public interface Extra {
    void write(CodedOutputStream out) throws IOException;
  }

  private Fields() {}

  /// Returns the body with `extra` inserted before, between and after the fields of every record.
  static byte[] withEverywhere(byte[] body, Shape shape, Extra extra) {
    return build(
        out -> {
          extra.write(out);
          for (Field field : parse(body, shape)) {
            Shape nested = field.shape;
            writeField(
                out,
                field.tag,
                nested == null ? field.value : withEverywhere(field.value, nested, extra));
            extra.write(out);
          }
        });
  }

  /// Chooses the replacement for each occurrence of a field.
  interface Redraw {
    /// Returns how many times to write a field that holds a nested record.
    int times(int tag);

    /// Returns the new value of a field that does not hold a record.
    ///
    /// @param record the name of the enclosing record
    byte[] value(String record, int tag, byte[] value);
  }

  /// Returns the body with its values replaced by `redraw`, at every nesting level.
  static byte[] redrawn(byte[] body, Shape shape, Redraw redraw) {
    return build(
        out -> {
          for (Field field : parse(body, shape)) {
            Shape nested = field.shape;
            int times = nested == null ? 1 : redraw.times(field.tag);
            for (int i = 0; i < times; i++) {
              writeField(
                  out,
                  field.tag,
                  nested == null
                      ? redraw.value(shape.name(), field.tag, field.value)
                      : redrawn(field.value, nested, redraw));
            }
          }
        });
  }

  /// A body with one field removed.
  ///
  /// @param record the name of the record that lacks the field
  record Lacking(String record, int field, byte[] body) {}

  /// For each field of each record, returns the body with all occurrences of that field removed
  /// from that record.
  static List<Lacking> withoutEach(byte[] body, Shape shape) {
    List<Lacking> all = new ArrayList<>();
    List<Field> fields = parse(body, shape);
    for (int number : fields.stream().map(Field::number).distinct().toList()) {
      byte[] rest =
          build(
              out -> {
                for (Field field : fields) {
                  if (field.number() != number) {
                    writeField(out, field.tag, field.value);
                  }
                }
              });
      all.add(new Lacking(shape.name(), number, rest));
    }
    for (int i = 0; i < fields.size(); i++) {
      int at = i;
      Shape nested = fields.get(i).shape;
      if (nested == null) {
        continue;
      }
      for (Lacking inner : withoutEach(fields.get(i).value, nested)) {
        byte[] changed =
            build(
                out -> {
                  for (int j = 0; j < fields.size(); j++) {
                    byte[] value = j == at ? inner.body : fields.get(j).value;
                    writeField(out, fields.get(j).tag, value);
                  }
                });
        all.add(new Lacking(inner.record, inner.field, changed));
      }
    }
    return all;
  }

  private static List<Field> parse(byte[] body, Shape shape) {
    List<Field> fields = new ArrayList<>();
    CodedInputStream in = CodedInputStream.newInstance(body);
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        byte[] value = readValue(in, tag);
        fields.add(new Field(tag, value, shape.nested().get(WireFormat.getTagFieldNumber(tag))));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return fields;
  }

  private static byte[] readValue(CodedInputStream in, int tag) throws IOException {
    return switch (WireFormat.getTagWireType(tag)) {
      case WireFormat.WIRETYPE_LENGTH_DELIMITED -> in.readByteArray();
      case WireFormat.WIRETYPE_FIXED64 -> in.readRawBytes(Long.BYTES);
      default -> {
        long varint = in.readUInt64();
        yield build(out -> out.writeUInt64NoTag(varint));
      }
    };
  }

  private static void writeField(CodedOutputStream out, int tag, byte[] value) throws IOException {
    out.writeUInt32NoTag(tag);
    if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
      out.writeUInt32NoTag(value.length);
    }
    out.writeRawBytes(value);
  }

  public static byte[] build(Extra content) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      content.write(out);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}

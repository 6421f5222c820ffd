package dev.dcore.kernel.transport;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.wire.encoding.WireReader;
import dev.dcore.kernel.internal.wire.encoding.WireWriter;
import java.io.IOException;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Encodes and decodes one field of a record for [RecordCodec], in the Protocol Buffers wire
/// format. A field has a number, a wire type and an accessor. This file defines the scalar fields;
/// fields that contain nested records are defined in [RecordCodec].
///
/// A [WireWriter] is filled from its end, so a field writes its value first and its tag last.
abstract class Field<T> {
  /// The highest field number. It is small because a decoder allocates arrays indexed by field
  /// number.
  private static final int NUMBER_MAX = 32;

  final int number;
  final int tag;

  Field(int number, int wireType) {
    Invariant.check(number > 0 && number <= NUMBER_MAX, "invalid field number " + number);
    this.number = number;
    this.tag = (number << WireReader.WIRE_TYPE_BITS) | wireType;
  }

  abstract void write(T record, WireWriter out);

  abstract void read(WireReader in, RecordCodec.Values values) throws IOException;

  final void writeDelimited(byte[] bytes, WireWriter out) {
    out.bytes(bytes);
    writeHeader(bytes.length, out);
  }

  /// Writes the tag and length of a delimited value. The output is written backwards, so call this
  /// after writing the value.
  final void writeHeader(int length, WireWriter out) {
    out.varint(length);
    out.varint(tag);
  }

  static final class NumberField<T> extends Field<T> {
    private final boolean fixed;
    private final ToLongFunction<T> get;

    NumberField(int number, boolean fixed, ToLongFunction<T> get) {
      super(number, fixed ? WireReader.FIXED : WireReader.VARINT);
      this.fixed = fixed;
      this.get = get;
    }

    @Override
    void write(T record, WireWriter out) {
      long value = get.applyAsLong(record);
      if (value == 0) {
        return;
      }
      if (fixed) {
        out.fixed(value);
      } else {
        out.varint(value);
      }
      out.varint(tag);
    }

    @Override
    void read(WireReader in, RecordCodec.Values values) throws IOException {
      values.numbers[number] = fixed ? in.fixed() : in.varint();
    }
  }

  static final class TextField<T> extends Field<T> {
    private final Function<T, String> get;

    TextField(int number, Function<T, String> get) {
      super(number, WireReader.DELIMITED);
      this.get = get;
    }

    @Override
    void write(T record, WireWriter out) {
      String value = get.apply(record);
      if (!value.isEmpty()) {
        writeDelimited(Bytes.utf8(value), out);
      }
    }

    @Override
    void read(WireReader in, RecordCodec.Values values) throws IOException {
      values.objects[number] = in.text();
    }
  }

  static final class BytesField<T> extends Field<T> {
    private final Function<T, byte[]> get;

    BytesField(int number, Function<T, byte[]> get) {
      super(number, WireReader.DELIMITED);
      this.get = get;
    }

    @Override
    void write(T record, WireWriter out) {
      byte[] value = get.apply(record);
      if (value.length > 0) {
        writeDelimited(value, out);
      }
    }

    @Override
    void read(WireReader in, RecordCodec.Values values) throws IOException {
      values.objects[number] = in.bytes();
    }
  }

  static final class IdField<T> extends Field<T> {
    private static final int BYTES = 16;
    private final Function<T, NodeId> get;

    IdField(int number, Function<T, NodeId> get) {
      super(number, WireReader.DELIMITED);
      this.get = get;
    }

    @Override
    void write(T record, WireWriter out) {
      NodeId id = get.apply(record);
      if (!id.equals(NodeId.NONE)) {
        out.fixed(id.low());
        out.fixed(id.high());
        writeHeader(BYTES, out);
      }
    }

    @Override
    void read(WireReader in, RecordCodec.Values values) throws IOException {
      if ((int) in.varint() != BYTES) {
        throw new IllegalArgumentException("an id must have 16 bytes");
      }
      values.objects[number] = new NodeId(in.fixed(), in.fixed());
    }
  }
}

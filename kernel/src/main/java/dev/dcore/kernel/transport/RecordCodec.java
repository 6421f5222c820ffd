package dev.dcore.kernel.transport;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.wire.encoding.EnumCodes;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.internal.wire.encoding.WireReader;
import dev.dcore.kernel.internal.wire.encoding.WireWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes one record type in the Protocol Buffers wire format. A schema lists each
/// component's field number, type and accessor, so no message needs its own encoding code.
///
/// Numbers, flags and enum constants are varints, values that use all 64 bits are fixed-width,
/// strings are UTF-8, ids take 16 bytes, nested records are length-delimited, and lists are
/// repeated fields. Zero values are omitted. The decoder skips unknown field numbers. To evolve a
/// record, only add fields, with numbers that were never used.
///
/// Nested records are required. All other fields default to zero, empty or [NodeId#NONE].
/// Thread-safe.
///
/// @param <T> the record type
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class RecordCodec<T> {
  /// Maximum number of elements in a decoded list. A decoded element is larger than its encoding,
  /// so a hostile frame could otherwise exhaust the heap. The limit suffices for the member list of
  /// the largest cluster.
  static final int LIST_ELEMENTS_MAX = 1 << 17;

  private final String name;
  private final Field<T>[] fields;
  private final @Nullable Field<T>[] byNumber;
  private final Function<Values, T> constructor;

  /// Whether a known field of another type is an error, instead of being skipped.
  private final boolean isStrict;

  private RecordCodec(
      String name,
      Field<T>[] fields,
      @Nullable Field<T>[] byNumber,
      Function<Values, T> constructor,
      boolean isStrict) {
    this.isStrict = isStrict;
    this.name = name;
    this.fields = fields;
    this.byNumber = byNumber;
    this.constructor = constructor;
  }

  /// Starts a schema.
  ///
  /// @param name the record's name in error messages
  public static <T> Schema<T> of(String name) {
    return new Schema<>(name);
  }

  /// Returns a codec that numbers the record's components from 1 in declaration order, so new
  /// components must be added at the end. The codec uses reflection; for a record that is encoded
  /// on every request, build a schema with [#of].
  ///
  /// @param parts the codecs of nested records and list elements, in order; if omitted, they are
  ///   derived in the same way
  /// @throws IllegalArgumentException if a component has an unsupported type
  public static <T> RecordCodec<T> plain(String name, Class<T> record, RecordCodec<?>... parts) {
    return PlainRecords.codec(name, record, Arrays.asList(parts).iterator(), List.of(), false);
  }

  /// Like [#plain], for a user's record, which may have been edited since the bytes were written. A
  /// component of another type is refused, instead of being read as zero.
  ///
  /// @hidden
  @Internal
  public static <T> RecordCodec<T> strict(Class<T> record) {
    return PlainRecords.codec(
        record.getSimpleName(), record, Collections.emptyIterator(), List.of(), true);
  }

  /// Returns the record in the wire format, in a new array.
  public byte[] encode(T record) {
    return encode(record, 0, 0).bytes();
  }

  /// Encodes the record into an array that has spare space around it.
  ///
  /// @param before the number of bytes to leave free before the record
  /// @param after the number of bytes to leave free after the record
  Slice encode(T record, int before, int after) {
    WireWriter out = new WireWriter();
    int _ = write(record, out);
    return out.toSlice(before, after);
  }

  /// Decodes a record.
  ///
  /// @throws MalformedFrame if the bytes are not a valid record; no other exception is thrown
  /// @hidden
  @Internal
  public T decode(byte[] bytes) throws MalformedFrame {
    return decode(Slice.of(bytes));
  }

  /// Decodes a record.
  ///
  /// @throws MalformedFrame if the bytes are not a valid record; no other exception is thrown
  /// @hidden
  @Internal
  public T decode(Slice slice) throws MalformedFrame {
    try {
      return read(new WireReader(slice), new Values(name, byNumber.length));
    } catch (IOException | IllegalArgumentException e) {
      throw new MalformedFrame(name + ": " + e.getMessage());
    }
  }

  /// Decodes trusted bytes that this program wrote itself.
  ///
  /// @param what how the error message refers to the record
  /// @throws IllegalStateException if the bytes are not a valid record
  /// @hidden
  @Internal
  public T decodeOwn(byte[] bytes, String what) {
    try {
      return decode(bytes);
    } catch (MalformedFrame e) {
      throw new IllegalStateException(what + " cannot be read: " + e.reason(), e);
    }
  }

  /// Writes the record's fields, last one first, because the buffer is filled backwards.
  ///
  /// @return the number of bytes written
  private int write(T record, WireWriter out) {
    int initialLength = out.length();
    for (int i = fields.length - 1; i >= 0; i--) {
      fields[i].write(record, out);
    }
    return out.length() - initialLength;
  }

  /// Reads a record from the rest of the input.
  ///
  /// @param values scratch space for the decoded fields, which must be empty
  private T read(WireReader in, Values values) throws IOException {
    while (in.hasMore()) {
      int tag = in.tag();
      int number = tag >>> WireReader.WIRE_TYPE_BITS;
      Field<T> field = number < byNumber.length ? byNumber[number] : null;
      if (field != null && field.tag == tag) {
        field.read(in, values);
      } else if (field != null && isStrict) {
        throw new IllegalArgumentException("component " + number + " has another type");
      } else {
        in.skip(tag);
      }
    }
    return constructor.apply(values);
  }

  /// The decoded fields of one record, indexed by field number. They are passed to the function
  /// that constructs the record, and are valid only until that function returns.
  public static final class Values {
    private static final byte[] NO_BYTES = {};

    private final String name;
    final long[] numbers;
    final @Nullable Object[] objects;

    /// Scratch space for decoding nested records, and the codec that it was created for. It is
    /// reused while the codec stays the same, which saves an allocation for each element of a list.
    private @Nullable Values nested;

    private @Nullable RecordCodec<?> nestedCodec;

    private Values(String name, int size) {
      this.name = name;
      this.numbers = new long[size];
      this.objects = new Object[size];
    }

    /// Returns empty values for a record that is nested in this one.
    private Values nested(RecordCodec<?> codec) {
      if (nested != null && codec.equals(nestedCodec)) {
        nested.clear();
      } else {
        nested = new Values(codec.name, codec.byNumber.length);
        nestedCodec = codec;
      }
      return nested;
    }

    /// Resets the values for another record of the same type.
    private void clear() {
      Arrays.fill(numbers, 0);
      Arrays.fill(objects, null);
    }

    /// Returns a varint or fixed-width field, or 0 if it is missing.
    public long number(int field) {
      return numbers[field];
    }

    /// Returns a numeric field as an `int`, or 0 if it is missing.
    ///
    /// @throws IllegalArgumentException if the value does not fit in an `int`
    public int integer(int field) {
      long number = numbers[field];
      if (number != (int) number) {
        throw new IllegalArgumentException("a number is out of range");
      }
      return (int) number;
    }

    /// Returns a boolean field, or false if it is missing.
    public boolean flag(int field) {
      return numbers[field] != 0;
    }

    /// Returns a string field, or an empty string if it is missing.
    public String text(int field) {
      return objects[field] instanceof String text ? text : "";
    }

    /// Returns a field of bytes, or an empty array if it is missing.
    public byte[] bytes(int field) {
      return objects[field] instanceof byte[] bytes ? bytes : NO_BYTES;
    }

    /// Returns a node's id, or [NodeId#NONE] if the field is missing.
    public NodeId id(int field) {
      return objects[field] instanceof NodeId id ? id : NodeId.NONE;
    }

    /// Returns an enum field.
    ///
    /// @throws IllegalArgumentException if the sender used a constant that this version does not
    ///   know
    /// @hidden
    @Internal
    public <E extends Enum<E>> E constant(int field, EnumCodes<E> codes) {
      return codes.constant(numbers[field]);
    }

    /// Returns a nested record.
    ///
    /// @throws IllegalArgumentException if the field is missing
    @SuppressWarnings({"unchecked", "unused"}) // the schema pairs the number with this codec
    public <M> M record(int field, RecordCodec<M> codec) {
      Object value = objects[field];
      if (value == null) {
        throw new IllegalArgumentException(name + " lacks field " + field);
      }
      return (M) value;
    }

    /// Returns whether the field is present and of a kind that this version can read.
    public boolean has(int field) {
      return objects[field] != null && !(objects[field] instanceof IllegalArgumentException);
    }

    /// Returns a nested record whose type is one of those in `family`, the subtypes of a sealed
    /// type.
    ///
    /// @throws IllegalArgumentException if the field is missing
    @SuppressWarnings({"unchecked", "unused"}) // the schema pairs the number with this family
    public <M> M oneOf(int field, MessageTable<M> family) {
      Object value = objects[field];
      if (value instanceof IllegalArgumentException unreadable) {
        throw unreadable;
      }
      if (value == null) {
        throw new IllegalArgumentException(name + " lacks field " + field);
      }
      return (M) value;
    }

    /// Returns the elements of a repeated field in their order, or an empty list if it is missing.
    @SuppressWarnings({"unchecked", "unused"}) // the schema pairs the number with this codec
    public <M> List<M> list(int field, RecordCodec<M> codec) {
      Object value = objects[field];
      return value == null ? List.of() : ((Elements<M>) value).list;
    }
  }

  /// A list that is being decoded. All its elements reuse one [Values] instance.
  private static final class Elements<M> {
    final List<M> list = new ArrayList<>();
    final Values values;

    Elements(RecordCodec<M> codec) {
      this.values = new Values(codec.name, codec.byNumber.length);
    }
  }

  /// Builds the schema of one record. Confined to the thread that builds it.
  public static final class Schema<T> {
    private final String name;
    private final List<Field<T>> fields = new ArrayList<>();
    boolean isStrict;

    private Schema(String name) {
      this.name = name;
    }

    /// Adds a varint field, meant for non-negative numbers. A negative number takes ten bytes.
    public Schema<T> number(int field, ToLongFunction<T> get) {
      return add(new Field.NumberField<>(field, false, get));
    }

    /// Adds a fixed-width 64-bit field. It takes eight bytes, or none if it is zero.
    public Schema<T> fixed(int field, ToLongFunction<T> get) {
      return add(new Field.NumberField<>(field, true, get));
    }

    /// Adds a boolean field, which takes no space if it is false.
    public Schema<T> flag(int field, Function<T, Boolean> get) {
      return number(field, record -> get.apply(record) ? 1 : 0);
    }

    /// @hidden
    @Internal
    public <E extends Enum<E>> Schema<T> constant(
        int field, EnumCodes<E> codes, Function<T, E> get) {
      return number(field, record -> codes.code(get.apply(record)));
    }

    /// Adds a string field, encoded as UTF-8.
    public Schema<T> text(int field, Function<T, String> get) {
      return add(new Field.TextField<>(field, get));
    }

    /// Adds a field of raw bytes, preceded by their length.
    public Schema<T> bytes(int field, Function<T, byte[]> get) {
      return add(new Field.BytesField<>(field, get));
    }

    /// Adds a field for a node's id, which takes 16 bytes.
    public Schema<T> id(int field, Function<T, NodeId> get) {
      return add(new Field.IdField<>(field, get));
    }

    /// Adds a field that holds one nested record.
    public <M> Schema<T> record(int field, RecordCodec<M> codec, Function<T, M> get) {
      return add(new RecordField<>(field, codec, get));
    }

    /// Adds a field that holds a record of any type in `family`, the subtypes of a sealed type. The
    /// field is encoded as a one-byte type code followed by the record. A record that this version
    /// cannot read counts as missing (see [Values#has]).
    public <M> Schema<T> oneOf(int field, MessageTable<M> family, Function<T, M> get) {
      return add(new OneOfField<>(field, family, get));
    }

    /// Adds a repeated field of nested records. A decoder rejects more than 131,072 elements.
    public <M> Schema<T> list(int field, RecordCodec<M> codec, Function<T, List<M>> get) {
      return add(new ListField<>(field, codec, get));
    }

    /// Builds the codec.
    ///
    /// @param constructor creates the record; if it throws `IllegalArgumentException`, the bytes
    ///   count as malformed
    public RecordCodec<T> build(Function<Values, T> constructor) {
      int size = 1;
      for (Field<T> field : fields) {
        size = Math.max(size, field.number + 1);
      }
      @SuppressWarnings({"unchecked", "rawtypes"}) // arrays have no type parameters
      @Nullable Field<T>[] byNumber = new Field[size];
      for (Field<T> field : fields) {
        byNumber[field.number] = field;
      }
      @SuppressWarnings({"unchecked", "rawtypes"}) // arrays have no type parameters
      Field<T>[] inOrder = fields.toArray(new Field[0]);
      return new RecordCodec<>(name, inOrder, byNumber, constructor, isStrict);
    }

    private Schema<T> add(Field<T> field) {
      for (Field<T> other : fields) {
        Invariant.check(other.number != field.number, "field numbers must be unique");
      }
      fields.add(field);
      return this;
    }
  }

  private static final class RecordField<T, M> extends Field<T> {
    private final RecordCodec<M> codec;
    private final Function<T, M> get;

    RecordField(int number, RecordCodec<M> codec, Function<T, M> get) {
      super(number, WireReader.DELIMITED);
      this.codec = codec;
      this.get = get;
    }

    @Override
    void write(T record, WireWriter out) {
      writeHeader(codec.write(get.apply(record), out), out);
    }

    @Override
    void read(WireReader in, Values values) throws IOException {
      values.objects[number] = readNested(codec, in, values.nested(codec));
    }
  }

  private static final class OneOfField<T, M> extends Field<T> {
    private final MessageTable<M> family;
    private final Function<T, M> get;

    OneOfField(int number, MessageTable<M> family, Function<T, M> get) {
      super(number, WireReader.DELIMITED);
      this.family = family;
      this.get = get;
    }

    @Override
    void write(T record, WireWriter out) {
      M value = get.apply(record);
      int type = family.typeOf(value);
      int length = family.codec(type).write(value, out);
      out.octet(type);
      writeHeader(1 + length, out);
    }

    @Override
    void read(WireReader in, Values values) throws IOException {
      WireReader value = in.nested();
      int type = value.octet();
      if (family.knows(type)) {
        try {
          RecordCodec<M> codec = family.codec(type);
          values.objects[number] = codec.read(value, values.nested(codec));
        } catch (IllegalArgumentException unreadable) {
          // Store the error instead of failing now. Values.has() then reports the field as missing,
          // and Values.oneOf() throws the error.
          values.objects[number] = unreadable;
        }
      }
    }
  }

  private static final class ListField<T, M> extends Field<T> {
    private final RecordCodec<M> codec;
    private final Function<T, List<M>> get;

    ListField(int number, RecordCodec<M> codec, Function<T, List<M>> get) {
      super(number, WireReader.DELIMITED);
      this.codec = codec;
      this.get = get;
    }

    @Override
    void write(T record, WireWriter out) {
      List<M> elements = get.apply(record);
      for (int i = elements.size() - 1; i >= 0; i--) {
        writeHeader(codec.write(elements.get(i), out), out);
      }
    }

    @Override
    @SuppressWarnings("unchecked") // only this field writes to its slot in values.objects
    void read(WireReader in, Values values) throws IOException {
      Elements<M> elements = (Elements<M>) values.objects[number];
      if (elements == null) {
        elements = new Elements<>(codec);
        values.objects[number] = elements;
      } else {
        elements.values.clear();
      }
      if (elements.list.size() >= LIST_ELEMENTS_MAX) {
        throw new IllegalArgumentException("a list of over " + LIST_ELEMENTS_MAX + " elements");
      }
      elements.list.add(readNested(codec, in, elements.values));
    }
  }

  /// Reads a length-delimited nested record.
  ///
  /// @param values scratch space for the decoded fields, which must be empty
  private static <M> M readNested(RecordCodec<M> codec, WireReader in, Values values)
      throws IOException {
    int outer = in.enter();
    M nested = codec.read(in, values);
    in.leave(outer);
    return nested;
  }
}

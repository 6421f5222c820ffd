package dev.dcore.kernel.internal.wire.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.Slice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks that the reader decodes the same values and rejects the same inputs as the Protocol
/// Buffers library.
class WireReaderTest {
  private static final String REFUSED = "refused";

  /// Input fragments: small numbers and tags, long varints, and UTF-8 sequences (valid, U+FFFD,
  /// overlong, a surrogate, and beyond the last code point).
  private static final String[] PIECES =
      ("00 01 02 03 04 08 09 0a 0b 0c 0d 0e 0f 7f 80 81 ff 80808080 ffffffff 8280808010"
              + " ffffffffffffffffff c3a9 e282ac f09f9880 efbfbd c080 eda080 f4908080 f09f98")
          .split(" ", -1);

  interface Read<I> {
    Object from(I in) throws IOException;
  }

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  enum Kind {
    VARINT(WireReader::varint, CodedInputStream::readUInt64),
    FIXED(WireReader::fixed, CodedInputStream::readFixed64),
    TEXT(WireReader::text, CodedInputStream::readStringRequireUtf8),
    BYTES(in -> hex(in.bytes()), in -> hex(in.readByteArray())),
    UNKNOWN_FIELD(WireReaderTest::skip, WireReaderTest::skip),
    ENTERED(WireReaderTest::entered, WireReaderTest::entered),
    NESTED(in -> rest(in.nested()), in -> hex(in.readByteArray()));

    final Read<WireReader> ours;
    final Read<CodedInputStream> theirs;

    Kind(Read<WireReader> ours, Read<CodedInputStream> theirs) {
      this.ours = ours;
      this.theirs = theirs;
    }
  }

  @ParameterizedTest
  @EnumSource
  void itReadsAndRefusesWhatProtobufDoes(Kind kind) {
    Choice choice = Choices.seeded(1, "test").choice("bytes");
    int runs = 5_000;
    int refused = 0;
    for (int run = 0; run < runs; run++) {
      Slice slice = draw(choice);
      String expected =
          outcome(
              CodedInputStream.newInstance(slice.bytes(), slice.offset(), slice.length()),
              in -> kind.theirs.from(in) + " before " + rest(in));
      String actual =
          outcome(new WireReader(slice), in -> kind.ours.from(in) + " before " + rest(in));

      // The library accepts some varints over ten bytes long when reading, but not when skipping.
      boolean endless = kind == Kind.VARINT && hex(slice.copy()).matches("([89a-f].){10}.*");
      assertEquals(endless ? REFUSED : expected, actual, hex(slice.copy()));
      refused += actual.equals(REFUSED) ? 1 : 0;
    }
    assertTrue(refused > runs / 50 && refused < runs - runs / 50, refused + " were refused");
  }

  @Test
  void aTextMayContainTheReplacementCharacter() throws IOException {
    assertEquals("a\uFFFD", new WireReader(Slice.of(HexFormat.of().parseHex("0461efbfbd"))).text());
  }

  /// Returns random input embedded in a larger array, whose other bytes must not be read.
  private static Slice draw(Choice choice) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.write(1);
    for (int left = 1 + choice.below(8); left > 0; left--) {
      all.writeBytes(HexFormat.of().parseHex(PIECES[choice.below(PIECES.length)]));
    }
    int length = all.size() - 1;
    all.writeBytes(new byte[16]);
    return new Slice(all.toByteArray(), 1, length);
  }

  private static <I> String outcome(I in, Read<I> read) {
    try {
      return read.from(in).toString();
    } catch (IOException _) {
      return REFUSED;
    } catch (IllegalArgumentException _) {
      return "a group";
    }
  }

  private static int skip(WireReader in) throws IOException {
    int tag = in.tag();
    in.skip(tag);
    return tag;
  }

  private static int skip(CodedInputStream in) throws IOException {
    int tag = in.readTag();
    if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP || !in.skipField(tag)) {
      throw new IllegalArgumentException();
    }
    return tag;
  }

  private static String entered(WireReader in) throws IOException {
    int outer = in.enter();
    String inside = rest(in);
    in.leave(outer);
    return inside;
  }

  private static String entered(CodedInputStream in) throws IOException {
    int outer = in.pushLimit(in.readRawVarint32());
    String inside = rest(in);
    in.popLimit(outer);
    return inside;
  }

  private static String rest(WireReader in) throws IOException {
    ByteArrayOutputStream rest = new ByteArrayOutputStream();
    while (in.hasMore()) {
      rest.write(in.octet());
    }
    return hex(rest.toByteArray());
  }

  private static String rest(CodedInputStream in) throws IOException {
    return hex(in.readRawBytes(in.getBytesUntilLimit()));
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}

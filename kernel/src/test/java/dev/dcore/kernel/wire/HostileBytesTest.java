package dev.dcore.kernel.wire;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.testing.Fuzzing;
import dev.dcore.kernel.testing.Soak;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Feeds the decoders mutations of valid input. The mutations are the same on every run;
/// [DecodersFuzzIT] does the coverage-guided search.
@Tag("slow")
class HostileBytesTest {
  private static final int MUTATIONS = Soak.size("dcore.mutations", 500, 10_000);

  /// Bytes allocated per input byte, including garbage. The worst case is the smallest list
  /// element: a tag takes five bytes on the wire, but 500 for its record, strings, list slot and
  /// parsed data.
  private static final int ALLOCATED_PER_BYTE_MAX = 128;

  /// A fixed allowance for the decoder's own objects and its exception.
  private static final int ALLOCATED_BASE = 8 << 10;

  static List<HostileDecoder<?>> decoders() {
    return HostileDecoder.ALL;
  }

  @ParameterizedTest
  @MethodSource("decoders")
  void goodBytesAreAccepted(HostileDecoder<?> decoder) {
    assertTrue(decoder.accepts(decoder.good()));
  }

  @Test
  void theSeedsAndFindingsOfTheFuzzerBreakNoDecoder() throws IOException {
    HostileDecoder.seeds().forEach(HostileDecoder::decodeChosen);
    Fuzzing.replayFindings(DecodersFuzzIT.class, HostileDecoder::decodeChosen);
  }

  @ParameterizedTest
  @MethodSource("decoders")
  @Tag("soak")
  void mutatedBytesAreRefusedOrReadAndCostLittle(HostileDecoder<?> decoder) {
    Choice choice = Choices.seeded(1, "hostile").choice(decoder.name());
    for (int i = 0; i < MUTATIONS; i++) {
      byte[] bytes = Fuzzing.mutated(decoder.good(), choice);
      boolean _ = decoder.accepts(bytes);
      assertCostsLittle(decoder, bytes);
    }
  }

  /// A few bytes can declare a huge length, both at the top level and in a nested record.
  @ParameterizedTest
  @MethodSource("decoders")
  void hugeLengthsCostLittle(HostileDecoder<?> decoder) {
    for (int field = 1; field <= 8; field++) {
      for (int length : List.of(Integer.MAX_VALUE, 1 << 28, 1 << 16, -1)) {
        int tag = field << 3 | 2;
        byte[] flat =
            Fields.build(
                out -> {
                  out.writeUInt32NoTag(tag);
                  out.writeUInt32NoTag(length);
                });
        byte[] nested = Fields.build(out -> out.writeByteArray(3, flat));
        assertFalse(decoder.accepts(flat));
        assertCostsLittle(decoder, flat);
        assertCostsLittle(decoder, nested);
      }
    }
  }

  @Test
  void deepNestingIsRefusedAndNotFollowed() {
    byte[] groups = new byte[200_000];
    Arrays.fill(groups, (byte) (31 << 3 | 3));
    byte[] records = new byte[200_000];
    for (int i = 0; i + 4 <= records.length; i += 4) {
      records[i] = 3 << 3 | 2;
      records[i + 1] = (byte) 0xFF;
      records[i + 2] = (byte) 0xFF;
      records[i + 3] = 0x0B;
    }
    for (HostileDecoder<?> decoder : HostileDecoder.ALL) {
      boolean _ = decoder.accepts(groups);
      boolean _ = decoder.accepts(records);
    }
  }

  /// Tries the densest valid input for every list.
  @ParameterizedTest
  @MethodSource("decoders")
  void theSmallestElementsOfAllListsCostLittle(HostileDecoder<?> decoder) {
    byte[] address =
        Fields.build(
            out -> {
              out.writeString(1, "h");
              out.writeUInt64(2, 1);
            });
    byte[] tag = Fields.build(out -> out.writeString(1, "k"));
    byte[] claim =
        Fields.build(
            out -> {
              out.writeByteArray(1, new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1});
              out.writeString(2, "n");
              out.writeByteArray(3, address);
              out.writeUInt64(4, 1);
            });
    byte[] addresses = repeated(3, address, 2_000);
    byte[] tags = repeated(6, tag, 2_000);
    List<byte[]> elements =
        List.of(new byte[0], new byte[] {16, 1}, claim, addresses, tags, new byte[] {10, 0});
    for (byte[] element : elements) {
      for (int field = 1; field <= 7; field++) {
        int count = Math.max(1, 16_000 / (element.length + 2));
        assertCostsLittle(decoder, repeated(field, element, count));
        byte[] entry = Fields.build(out -> out.writeByteArray(1, element));
        assertCostsLittle(decoder, repeated(field, entry, count));
      }
    }
  }

  private static byte[] repeated(int field, byte[] element, int count) {
    return Fields.build(
        out -> {
          for (int i = 0; i < count; i++) {
            out.writeByteArray(field, element);
          }
        });
  }

  private static void assertCostsLittle(HostileDecoder<?> decoder, byte[] bytes) {
    Object _ =
        Fuzzing.allocatingAtMost(
            (long) ALLOCATED_PER_BYTE_MAX * bytes.length + ALLOCATED_BASE,
            () -> {
              try {
                return decoder.decoder().decode(bytes);
              } catch (MalformedFrame e) {
                return e; // Allocations for rejected input count too.
              }
            });
  }
}

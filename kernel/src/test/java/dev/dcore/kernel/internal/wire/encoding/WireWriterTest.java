package dev.dcore.kernel.internal.wire.encoding;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.CodedOutputStream;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.Slice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WireWriterTest {
  @Test
  void itMakesTheBytesThatProtobufWritesForwards() throws IOException {
    Choice choice = Choices.seeded(1, "test").choice("values");
    for (int run = 0; run < 500; run++) {
      WireWriter backwards = new WireWriter();
      List<byte[]> parts = new ArrayList<>();
      for (int left = choice.below(40); left > 0; left--) {
        parts.addFirst(writeAny(choice, backwards));
      }
      ByteArrayOutputStream expected = new ByteArrayOutputStream();
      parts.forEach(expected::writeBytes);

      Slice made = backwards.toSlice(3, 5);
      assertArrayEquals(expected.toByteArray(), made.copy(), "run " + run);
      assertEquals(3, made.offset());
      assertEquals(5, made.bytes().length - made.end());
    }
  }

  /// Writes a random value to `backwards` and returns protobuf's encoding of that value.
  private static byte[] writeAny(Choice choice, WireWriter backwards) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream forwards = CodedOutputStream.newInstance(bytes);
    long number = choice.bits() >>> choice.below(Long.SIZE);
    switch (choice.below(3)) {
      case 0 -> {
        backwards.varint(number);
        forwards.writeUInt64NoTag(number);
      }
      case 1 -> {
        backwards.fixed(number);
        forwards.writeFixed64NoTag(number);
      }
      default -> {
        byte[] array = new byte[choice.below(130)];
        for (int i = 0; i < array.length; i++) {
          array[i] = (byte) choice.bits();
        }
        backwards.bytes(array);
        forwards.writeRawBytes(array);
      }
    }
    forwards.flush();
    return bytes.toByteArray();
  }
}

package dev.dcore.kernel.internal.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class TypedTextTest {
  private static final String TEXT = "# Größe\r\n10.0.0.5:7000\r\n";

  @Test
  void byteOrderMarksAreDropped() throws Exception {
    assertEquals(TEXT, TypedText.decode(TEXT.getBytes(StandardCharsets.UTF_8)));
    byte[] twoFiles = ("\ufeff" + TEXT).repeat(2).getBytes(StandardCharsets.UTF_8);
    assertEquals(TEXT + TEXT, TypedText.decode(twoFiles));
    assertEquals("", TypedText.decode(new byte[0]));
  }

  @Test
  void otherEncodingsAreRefusedWithTheLine() {
    assertRefused(2, ("\r\n" + TEXT).getBytes(StandardCharsets.ISO_8859_1));
    assertRefused(1, TEXT.getBytes(StandardCharsets.UTF_16));
    assertRefused(1, "ascii".getBytes(StandardCharsets.UTF_16LE));
    assertRefused(1, "ascii".getBytes(StandardCharsets.UTF_16BE));
    assertRefused(3, new byte[] {'\n', '\n', (byte) 0xC3});
  }

  private static void assertRefused(int line, byte[] bytes) {
    assertEquals(
        "line " + line + " is not UTF-8 text: save the file as UTF-8",
        assertThrows(TypedText.NotUtf8.class, () -> TypedText.decode(bytes)).getMessage());
  }

  @Test
  void invisibleCharactersAreStrippedFromBothEnds() {
    assertEquals("a b", TypedText.word("\ufeff\u00a0a b \r\n"));
    assertEquals("", TypedText.word(" \t"));
  }
}

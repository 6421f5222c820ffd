package dev.dcore.kernel.internal.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShownTextTest {
  /// Covers ASCII and C1 controls, bidirectional controls, a Unicode line separator, the byte order
  /// mark and an unpaired surrogate.
  @ParameterizedTest
  @ValueSource(
      chars = {
        '\u001b', '\b', '\u007f', '\u0085', '\u009b', '\u200f', '\u202e', '\u2066', '\u2028',
        '\ufeff', '\ud83d'
      })
  void controlCharactersAreReplaced(char c) {
    assertFalse(ShownText.isHarmless("a" + c));
    assertEquals("a?b", ShownText.of("a" + c + "b"));
    assertEquals("a?b", ShownText.lines("a" + c + "b"));
  }

  @Test
  void wordsOfAllLanguagesAndEmojisStay() {
    String text = "имя Größe 日本 שלום می\u200cخواهم 👩\u200d🚀";
    assertSame(text, ShownText.of(text));
  }

  @Test
  void onlyMultilineTextKeepsLineBreaks() {
    assertEquals("a?b?c", ShownText.of("a\nb\tc"));
    assertEquals("a↵b⇥c↵d?", ShownText.inline("a\nb\tc\r\nd\r"));
    assertEquals("a\nb\tc", ShownText.lines("a\nb\tc"));
  }

  @Test
  void anAmbiguousListValueIsQuoted() {
    assertEquals("west", ShownText.among(',', "west"));
    assertEquals("\"west,rack=7\"", ShownText.among(',', "west,rack=7"));
    assertEquals("\"a \\\" b=1\"", ShownText.among(' ', "a \" b=1"));
    assertEquals("\"\"", ShownText.among(' ', ""));
  }

  @Test
  void jsonEscapesInvisibleTagCharactersButNotEmoji() {
    assertEquals(
        "\"😀\\udb40\\udc41\"", ShownText.json("\"😀" + Character.toString(0xE0041) + '"'));
  }

  @Test
  void escapedJsonKeepsItsMeaning() {
    assertEquals(
        "{\n \"a\": \"\\u009b\\u202e имя\"}", ShownText.json("{\n \"a\": \"\u009b\u202e имя\"}"));
  }
}

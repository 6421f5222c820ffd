package dev.dcore.sim.picture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

final class MessageTextTest {
  private record Inner(long index) {}

  private record Sent(String text, byte[] data, List<Inner> few, List<Integer> many, String none) {}

  @Test
  void longPartsAreCountedAndEmptyOnesLeftOut() {
    Sent message =
        new Sent("two words", new byte[3], List.of(new Inner(7)), List.of(1, 2, 3, 4, 5), "");

    assertEquals(
        "Sent text=\"two words\" data=3 bytes few=(index=7) many=5 items", MessageText.of(message));
  }

  @Test
  void aMessageWithoutFieldsIsItsName() {
    record Nothing() {}

    assertEquals("Nothing", MessageText.of(new Nothing()));
  }
}

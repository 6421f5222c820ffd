package dev.dcore.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class JsonRecordsTest {
  record Dot(int x) {}

  /// Names that getters of beans have too.
  record Beans(boolean isActive, String getName, int URL) {}

  record Exact(BigDecimal price, BigInteger small, BigInteger large) {}

  record Box<T>(T value, List<T> more) {}

  record Boxes(Box<Dot> dots, Box<List<Dot>> lists, List<? extends Dot> wild) {}

  record Keys(Map<Integer, String> numbers, Map<Kind, Dot> kinds, Map<Boolean, Long> flags) {}

  record Anything(Object value) {}

  record At(Instant time, Duration took, ZonedDateTime there, Map<LocalDate, LocalTime> opens) {}

  record Maybe(Optional<Dot> dot, List<Optional<Instant>> times, OptionalInt count) {}

  enum Kind {
    GOOD;

    @Override
    public String toString() {
      return "good";
    }
  }

  static List<Record> messages() {
    Dot dot = new Dot(1);
    return List.of(
        new Beans(true, "ann", 7),
        new Exact(new BigDecimal("1234567890123456789.10"), BigInteger.ONE, BigInteger.TWO.pow(90)),
        new Boxes(new Box<>(dot, List.of(dot)), new Box<>(List.of(dot), List.of()), List.of(dot)),
        new Keys(Map.of(-5, "five"), Map.of(Kind.GOOD, dot), Map.of(true, 1L)),
        new At(
            Instant.ofEpochSecond(1_700_000_000, 1),
            Duration.ofMillis(1500),
            ZonedDateTime.parse("2024-03-01T10:00+01:00[Europe/Paris]"),
            Map.of(LocalDate.EPOCH, LocalTime.NOON)),
        new Maybe(Optional.of(dot), List.of(Optional.of(Instant.EPOCH)), OptionalInt.of(3)),
        new Maybe(Optional.empty(), List.of(Optional.empty()), OptionalInt.empty()),
        new Anything(Map.of("half", 0.5, "list", List.of(1, "two"))));
  }

  @ParameterizedTest
  @MethodSource("messages")
  void recordsArriveAsTheyWereSent(Record message) throws Exception {
    byte[] bytes = Codec.JSON_RECORDS.encode(message);
    assertEquals(message, Codec.JSON_RECORDS.decode(bytes, message.getClass()));
  }

  /// Else the receiver refuses them, and a reliable message becomes a dead letter.
  @Test
  void theSenderRefusesValuesThatNoMessageHas() {
    assertEquals(
        "value is of type java.util.Locale; use a text, a number or a record",
        refusal(new Anything(Optional.of(Locale.ROOT))));
    List<Object> itself = new ArrayList<>();
    itself.add(itself);
    assertEquals("it is nested too deeply, or contains itself", refusal(itself));
  }

  private static String refusal(Object message) {
    return assertThrows(IOException.class, () -> Codec.JSON_RECORDS.encode(message)).getMessage();
  }
}

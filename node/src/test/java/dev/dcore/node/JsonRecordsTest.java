package dev.dcore.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.base.json.ExactTypes;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@SuppressWarnings({"JdkObsolete", "NonApiType"}) // Users declare such fields.
class JsonRecordsTest {
  private static final BigInteger DIGITS_1000 = BigInteger.TEN.pow(999);

  interface Open {}

  record Dot(int x) implements Open {}

  record Opened(Open open) {}

  /// Its component names look like JavaBean getters.
  record Beans(boolean isActive, String getName, int URL) {}

  record Exact(BigDecimal price, BigInteger small, BigInteger large) {}

  record Box<T>(T value, List<T> more) {}

  record Boxes(Box<Dot> dots, Box<List<Dot>> lists, List<? extends Dot> wild) {}

  record Keys(Map<Integer, String> numbers, Map<Kind, Dot> kinds, Map<Boolean, Long> flags) {}

  record Anything(Object value) {}

  record At(Instant time, Duration took, ZonedDateTime there, Map<LocalDate, LocalTime> opens) {}

  record Maybe(Optional<Dot> dot, List<Optional<Instant>> times, OptionalInt count) {}

  record Sets(HashSet<Dot> a, EnumSet<Kind> b, SortedSet<String> c, SequencedSet<Long> d) {}

  record Lists(LinkedList<Dot> a, Deque<String> b, CopyOnWriteArrayList<Long> c) {}

  record Maps(
      SortedMap<String, Dot> a,
      EnumMap<Kind, Long> b,
      ConcurrentMap<Long, String> c,
      Map<String, String> d) {}

  record Zeros(double a, float b, Object c, double d) {}

  record Stored(
      @Field(name = "other", flat = true) Dot dot,
      Duration took,
      Kind kind,
      byte[] data,
      Optional<Dot> none) {}

  record Rows(List<Dot>[] rows) {}

  sealed interface Result<T> {}

  record Ok<T>(T value) implements Result<T> {}

  sealed interface Failure<T> extends Result<T> {}

  record Partial<T>(List<T> done) implements Failure<T> {}

  record Results(List<Result<Dot>> all) {}

  sealed interface Shape {}

  record Circle(int radius) implements Shape {}

  record Pending(Collection<String> names, Queue<String> next) {}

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
        new Sets(
            new HashSet<>(List.of(dot)),
            EnumSet.noneOf(Kind.class),
            new TreeSet<>(List.of("b", "a")),
            new LinkedHashSet<>(List.of(2L, 1L))),
        new Lists(
            new LinkedList<>(List.of(dot)),
            new LinkedList<>(List.of("a")),
            new CopyOnWriteArrayList<>(List.of(1L))),
        new Maps(
            new TreeMap<>(Map.of("a", dot)),
            new EnumMap<>(Map.of(Kind.GOOD, 1L)),
            new ConcurrentHashMap<>(Map.of(1L, "a")),
            Collections.singletonMap("phone", null)),
        new Results(List.of(new Ok<>(dot), new Partial<>(List.of(dot)))),
        new Zeros(-0.0, -0.0f, -0.0, 0.0),
        new Exact(new BigDecimal("-0." + "9".repeat(999)), BigInteger.ONE, DIGITS_1000.negate()),
        new Anything(Map.of("é".repeat(25_000), 1)),
        new Anything(Map.of("half", 0.5, "list", List.of(1, "two"))));
  }

  @ParameterizedTest
  @MethodSource("messages")
  void recordsArriveAsTheyWereSent(Record message) throws Exception {
    byte[] bytes = Codec.JSON_RECORDS.encode(message);
    assertEquals(message, Codec.JSON_RECORDS.decode(bytes, message.getClass()));
  }

  /// The admin API uses the same mapper, but serializes each of these fields differently.
  @Test
  void theStoredBytesDoNotChange() throws IOException {
    Stored stored =
        new Stored(
            new Dot(1), Duration.ofSeconds(2), Kind.GOOD, new byte[] {'a'}, Optional.empty());
    assertEquals(
        """
        {"dot":{"x":1},"took":"PT2S","kind":"GOOD","data":"YQ==","none":null}\
        """,
        Texts.of(Codec.JSON_RECORDS.encode(stored)));
  }

  @Test
  void aWrongValueForAGenericArrayIsNamed() {
    byte[] wrong = Texts.utf8("{\"rows\":5}");
    assertEquals(
        "rows is a number, which is not a valid List[]",
        assertThrows(IOException.class, () -> Codec.JSON_RECORDS.decode(wrong, Rows.class))
            .getMessage());
  }

  @Test
  void noErrorQuotesTheValue() {
    for (String wrong :
        List.of(
            "x4111",
            "{\"flags\":x4111}",
            "{\"flags\":4111}",
            "{\"flags\":{\"true\":\"4111\"}}",
            "{\"flags\":{\"true\":0.4111}}",
            "{\"flags\":{\"true\":4111e99999999999}}",
            "{\"flags\":{\"4111\":1}}",
            "{\"numbers\":{\"4111\":[]}}")) {
      Throwable error =
          assertThrows(
              IOException.class, () -> Codec.JSON_RECORDS.decode(Texts.utf8(wrong), Keys.class));
      for (; error != null; error = error.getCause()) {
        assertFalse(error.toString().contains("4111"), error::toString);
      }
    }
  }

  /// Otherwise the receiver would reject them, and a reliable message would become a dead letter.
  @Test
  void theSenderRefusesUnsupportedValues() {
    assertEquals(
        "value is of type java.util.BitSet; use a string, a number or a record, or the Jackson codec",
        refusal(new Anything(Optional.of(new BitSet()))));
    List<Object> itself = new ArrayList<>();
    itself.add(itself);
    assertEquals("it is nested too deeply, or contains itself", refusal(itself));
  }

  @Test
  void aRecordNamesItsClassOnlyWhereItMayBeReadAsASealedType() throws IOException {
    Codec codec = Codec.JSON_RECORDS;
    String named = "{\"@type\":\"Circle\",\"radius\":1}";

    assertEquals("{\"radius\":1}", Texts.of(codec.encode(new Circle(1), Circle.class)));
    assertEquals(named, Texts.of(codec.encode(new Circle(1), Shape.class)));
    assertEquals(named, Texts.of(codec.encode(new Circle(1))));
    assertEquals(new Circle(1), codec.decode(Texts.utf8(named), Shape.class));
    assertEquals(new Circle(1), codec.decode(Texts.utf8(named), Circle.class));
    byte[] newer = Texts.utf8("{\"@type\":\"Square\"}");
    assertEquals(
        "it is of type Square, so it is not one of the records of Shape",
        assertThrows(IOException.class, () -> codec.decode(newer, Shape.class)).getMessage());
  }

  /// Jackson's default limit on string length is lower than the message size limit.
  @Test
  void aVeryLongTextIsReadBack() throws IOException {
    byte[] bytes = Codec.JSON_RECORDS.encode("x".repeat(20_000_001));
    assertEquals(20_000_001, Codec.JSON_RECORDS.decode(bytes, String.class).length());
  }

  @Test
  void aCollectionIsAMessageOfItsOwn() throws IOException {
    Codec codec = Codec.JSON_RECORDS;

    assertEquals(Set.of("a"), codec.decode(codec.encode(Set.of("a"), Set.class), Set.class));
    assertEquals(Map.of("a", 1), codec.decode(codec.encode(Map.of("a", 1)), TreeMap.class));
    assertEquals(new Dot(1), codec.decode(codec.encode(List.of(new Dot(1))), Dot[].class)[0]);
    assertEquals(List.of(Map.of("x", 1)), copy(List.of(new Dot(1)), List.class));
  }

  /// Release 0.3 did the same, so programs rely on it.
  @Test
  @SuppressWarnings("NullOptional") // That mistake is under test.
  void aValueWhoseClassIsNotDeclaredArrivesAsItsJson() throws IOException {
    UUID id = new UUID(1, 2);
    Map<Object, Object> arrivals =
        Map.ofEntries(
            Map.entry(5L, 5),
            Map.entry(0.1f, 0.1),
            Map.entry(new BigDecimal("1.10"), 1.1),
            Map.entry(id, id.toString()),
            Map.entry(Kind.GOOD, "GOOD"),
            Map.entry(Optional.of('a'), "a"),
            Map.entry(new byte[] {'a'}, "YQ=="),
            Map.entry(new long[] {1}, List.of(1)),
            Map.entry(Set.of(new Dot(1)), List.of(Map.of("x", 1))),
            Map.entry(new Opened(new Dot(1)), Map.of("open", Map.of("x", 1))),
            Map.entry(Map.of(7, Instant.EPOCH), Map.of("7", "1970-01-01T00:00:00Z")));
    for (var each : arrivals.entrySet()) {
      assertEquals(
          new Anything(each.getValue()), copy(new Anything(each.getKey()), Anything.class));
      assertEquals(Map.of("k", each.getValue()), copy(Map.of("k", each.getKey()), Map.class));
    }
    assertEquals(
        new Pending(List.of("a"), null), copy(new Pending(Set.of("a"), null), Pending.class));
    assertEquals(
        new Maybe(Optional.empty(), List.of(Optional.empty()), OptionalInt.empty()),
        copy(new Maybe(null, Collections.singletonList(null), null), Maybe.class));
    assertEquals("a", copy(new String[] {"a"}, Object[].class)[0]);
    byte[] produced = Codec.JSON_RECORDS.encode(new Dot(1), Open.class);
    assertEquals(new Dot(1), Codec.JSON_RECORDS.decode(produced, Dot.class));
  }

  @Test
  void onlyATypeThatMayLoseSomethingIsReadBackOnEachWrite() {
    for (Class<?> type : List.of(Dot.class, Boxes.class, At.class, Shape.class, Results.class)) {
      assertTrue(ExactTypes.has(type), type::toString);
    }
    for (Class<?> type : List.of(Anything.class, Opened.class, Pending.class, Result.class)) {
      assertFalse(ExactTypes.has(type), type::toString);
    }
  }

  private static <T> T copy(Object value, Class<T> type) throws IOException {
    return Codec.JSON_RECORDS.decode(Codec.JSON_RECORDS.encode(value, type), type);
  }

  @Test
  void theSenderRefusesWhatWouldBeUnreadableOrLoseData() {
    BigDecimal precise = new BigDecimal("0.12345678901234567890");
    assertEquals(
        "value would be read back as Double instead of BigDecimal; store it in a field that is declared with its actual class",
        refusal(new Anything(precise)));
    assertEquals(
        "value would be read back as Map instead of Exact; store it in a field that is declared with its actual class",
        refusal(List.of(new Anything(new Exact(precise, null, null)))));
    assertEquals(
        "value has two keys with the same text",
        refusal(new Anything(new Anything(Map.of(1, "a", "1", "b")))));
    assertEquals(
        "value is a locale that has no language tag", refusal(new Anything(Locale.of("a b"))));
    assertEquals(
        "next would be read back as List instead of a queue with a comparator; use a list",
        refusal(new Pending(null, new PriorityQueue<>(Comparator.reverseOrder()))));
    assertEquals(
        "it could not be read back as Opened: open is an object, which is not a valid Open",
        refusal(new Opened(new Dot(1))));
    record Lines(Set<Deque<Integer>> all) {}
    Deque<Integer> line = new ArrayDeque<>(List.of(1));
    assertEquals(
        "an item of all would be read back as a duplicate, or not at all; use a list, or keys that differ as JSON",
        refusal(new Lines(Set.of(line, new ArrayDeque<>(line)))));
  }

  @Test
  void theSenderRefusesWhatExceedsTheLimitsOfTheReceiver() {
    String limits = " is too long: the limit is 1000 digits for a number and 50000 bytes for a key";
    assertEquals("value" + limits, refusal(new Anything(DIGITS_1000.multiply(BigInteger.TEN))));
    assertEquals("a key of value" + limits, refusal(new Anything(Map.of("é".repeat(25_001), 1))));
  }

  @Test
  void theSenderRefusesAKeyWithHalfASurrogatePair() {
    assertEquals(
        "a key of value is invalid: the text has half of a surrogate pair at index 1, which UTF-8"
            + " cannot encode",
        refusal(new Anything(Map.of("a\ud83d", 1))));
  }

  @Test
  void theRefusalOfARecordAsAKeyDoesNotAdviseARecord() {
    assertEquals(
        "a key of value is of type %s; use a string or a number, or the Jackson codec"
            .formatted(Dot.class.getName()),
        refusal(new Anything(Map.of(new Dot(1), 1))));
  }

  private static String refusal(Object message) {
    return assertThrows(IOException.class, () -> Codec.JSON_RECORDS.encode(message)).getMessage();
  }
}

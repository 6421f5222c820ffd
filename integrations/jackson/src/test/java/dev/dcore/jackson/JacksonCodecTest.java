package dev.dcore.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.dcore.node.Codec;
import dev.dcore.node.CrdtMultiMap;
import dev.dcore.node.Crdts;
import dev.dcore.node.LocalCluster;
import java.io.IOException;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

@Tag("real-time")
class JacksonCodecTest {
  private static final Codec CODEC = JacksonCodec.create();

  private static LocalCluster cluster;

  /// Has no `equals`.
  @JsonIgnoreProperties("trace")
  static class Mail {
    private String to;
    public int attempts = 3;
    public Set<Mail> replies = Set.of();
    @JsonIgnore Object connection;
    public String trace;

    public String getTo() {
      return to;
    }

    static Mail to(String to) {
      Mail mail = new Mail();
      mail.to = to;
      return mail;
    }
  }

  static final class Urgent extends Mail {}

  static final class Hidden {
    public String shown = "a";
    int secret;
  }

  static final class Order {
    @JsonManagedReference public Line line;
  }

  static final class Line {
    @JsonBackReference public Order order;
  }

  sealed interface Shape {}

  record Circle(int radius) implements Shape {}

  static final class Square implements Shape {
    public int side;
  }

  enum Point implements Shape {
    ORIGIN
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  sealed interface Payment {}

  @JsonTypeName("card")
  record Card(String number) implements Payment {}

  record Renamed(@JsonAlias("name") String fullName, @JsonProperty("years") int age) {}

  record Day(@JsonFormat(pattern = "dd.MM.yyyy") LocalDate date, @JsonProperty("n") int count) {}

  record Loose(Object value) {}

  @BeforeAll
  static void start() throws Exception {
    cluster = LocalCluster.start(1, node -> node.codec(CODEC));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void aPlainClassArrivesWithoutItsIgnoredFields() throws IOException {
    Mail mail = Mail.to("ann");
    mail.replies = Set.of(Mail.to("bob"), Mail.to("cy"));
    mail.connection = new Object();
    mail.trace = "t";

    Mail copy = CODEC.decode(CODEC.encode(mail), Mail.class);

    assertEquals("ann", copy.getTo());
    assertEquals(List.of("bob", "cy"), copy.replies.stream().map(Mail::getTo).sorted().toList());
  }

  @Test
  void aMissingFieldTakesItsDefaultAndAnUnknownOneIsSkipped() throws IOException {
    assertEquals(3, read(CODEC, "{\"to\":\"ann\",\"newer\":1}", Mail.class).attempts);
    assertEquals(new Circle(0), read(CODEC, "{}", Circle.class));
  }

  @Test
  void objectsMayReferToEachOther() throws IOException {
    Order order = new Order();
    order.line = new Line();
    order.line.order = order;

    Order copy = CODEC.decode(CODEC.encode(order), Order.class);

    assertSame(copy, copy.line.order);
  }

  @Test
  void aValueThatWouldChangeIsRefused() {
    Hidden hidden = new Hidden();
    hidden.secret = 1;

    assertEquals("secret would be read back with a different value", refusal(hidden, Hidden.class));
    assertEquals(
        "it would be read back as Mail instead of Urgent", refusal(new Urgent(), Mail.class));
    assertThrows(IOException.class, () -> CODEC.encode(List.of(hidden)));
    assertThrows(IOException.class, () -> CODEC.encode(new Loose(hidden)));
    record Dates(Set<Date> all) {}
    assertEquals(
        "an item of all would be read back as Date instead of Timestamp",
        refusal(new Dates(Set.of(Timestamp.valueOf("2020-01-01 00:00:00.000001"))), Dates.class));
  }

  @Test
  void aSealedTypeNeedsNoAnnotation() throws IOException {
    assertEquals("{\"@type\":\"Circle\",\"radius\":1}", write(CODEC, new Circle(1), Shape.class));
    assertEquals("{\"radius\":1}", write(CODEC, new Circle(1), Circle.class));
    assertInstanceOf(Square.class, CODEC.decode(CODEC.encode(new Square()), Shape.class));
    assertEquals(Point.ORIGIN, CODEC.decode(CODEC.encode(Point.ORIGIN, Shape.class), Shape.class));
  }

  @Test
  void aSealedTypeKeepsItsOwnNames() throws IOException {
    assertEquals(
        "{\"kind\":\"card\",\"number\":\"1\"}", write(CODEC, new Card("1"), Payment.class));
  }

  @Test
  void aRenamedFieldIsReadUnderEachOfItsNames() throws IOException {
    Renamed ann = new Renamed("Ann", 7);

    assertEquals("{\"fullName\":\"Ann\",\"years\":7}", write(CODEC, ann, Renamed.class));
    assertEquals(ann, read(CODEC, "{\"name\":\"Ann\",\"years\":7}", Renamed.class));
    assertEquals(ann, CODEC.decode(Codec.JSON_RECORDS.encode(ann), Renamed.class));
  }

  @Test
  void aFieldWithItsOwnFormatIsReadAsTheDefaultCodecStoredIt() throws IOException {
    Day day = new Day(LocalDate.EPOCH, 2);

    assertEquals(day, CODEC.decode(Codec.JSON_RECORDS.encode(day), Day.class));
    String wrong = "{\"date\":\"01.01.1970\",\"n\":2.5}";
    String why = assertThrows(IOException.class, () -> read(CODEC, wrong, Day.class)).getMessage();
    assertTrue(why.startsWith("n: ") && why.lines().count() == 1, why);
  }

  private record Payer(int number, Map<String, LocalDate> uses, Day day) {}

  @Test
  void noErrorQuotesTheValue() {
    for (String wrong :
        List.of(
            "x4111",
            "{\"number\":\"4111-1\"}",
            "{\"number\":41110000000000}",
            "{\"uses\":{\"4111\":\"x4111\"}}",
            "{\"day\":\"4111\"}")) {
      Throwable error = assertThrows(IOException.class, () -> read(CODEC, wrong, Payer.class));
      for (; error != null; error = error.getCause()) {
        assertFalse(error.toString().contains("4111"), error::toString);
      }
    }
  }

  private record Plan(String name, Map<Day, String> notes) {}

  @Test
  void aMapWithUnsupportedKeysIsReadWhileItIsEmpty() throws IOException {
    Plan empty = new Plan("a", Map.of());
    Plan filled = new Plan("a", Map.of(new Day(LocalDate.EPOCH, 2), "b"));

    assertEquals(empty, CODEC.decode(Codec.JSON_RECORDS.encode(empty), Plan.class));
    String why =
        assertThrows(IOException.class, () -> write(CODEC, filled, Plan.class)).getMessage();
    assertTrue(why.contains("Key deserializer"), why);
  }

  @Test
  void anApplicationsMapperKeepsItsNamesButNotItsStrictnessOrDefaultTyping() throws IOException {
    var any = BasicPolymorphicTypeValidator.builder().allowIfBaseType(Object.class).build();
    Codec codec =
        JacksonCodec.of(
            JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .activateDefaultTyping(any, DefaultTyping.JAVA_LANG_OBJECT)
                .build());
    Renamed ann = new Renamed("Ann", 7);

    assertEquals("{\"full_name\":\"Ann\",\"years\":7}", write(codec, ann, Renamed.class));
    assertEquals(ann, read(codec, "{\"fullName\":\"Ann\",\"age\":7,\"x\":1}", Renamed.class));
    assertEquals(
        new Loose(List.of("java.util.TreeMap", Map.of())),
        read(codec, "{\"value\":[\"java.util.TreeMap\",{}]}", Loose.class));
  }

  @Test
  void anOlderClassKeepsTheFieldsThatItLacks() throws Exception {
    record Newer(String to, int attempts, Shape shape, String coupon) {}
    Crdts crdts = cluster.node(1).crdts();
    crdts.multiMap("mails", Newer.class).put("k", new Newer("ann", 1, new Circle(2), "WINTER"));

    crdts.multiMap("mails", Mail.class).update("k", mails -> Mail.to(mails.getFirst().to + "a"));

    assertEquals(
        List.of(new Newer("anna", 3, new Circle(2), "WINTER")),
        crdts.multiMap("mails", Newer.class).get("k"));
  }

  @Test
  void aFieldUnderItsFormerNameIsNotKeptAsUnknown() throws Exception {
    record Older(String name) {}
    Crdts crdts = cluster.node(1).crdts();
    crdts.multiMap("people", Older.class).put("k", new Older("Ann"));

    CrdtMultiMap<Renamed> people = crdts.multiMap("people", Renamed.class);
    people.update("k", all -> new Renamed(all.getFirst().fullName() + "a", 7));

    assertEquals(List.of(new Renamed("Anna", 7)), people.get("k"));
  }

  private static String write(Codec codec, Object value, Class<?> type) throws IOException {
    return new String(codec.encode(value, type), UTF_8);
  }

  private static <T> T read(Codec codec, String json, Class<T> type) throws IOException {
    return codec.decode(json.getBytes(UTF_8), type);
  }

  /// Returns the reason without its remedy.
  private static String refusal(Object value, Class<?> type) {
    return assertThrows(IOException.class, () -> CODEC.encode(value, type))
        .getMessage()
        .replaceFirst("; .*", "");
  }
}

package dev.dcore.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.dcore.node.Codec;
import dev.dcore.node.internal.base.evolution.UnknownFields;
import dev.dcore.node.internal.base.evolution.UnknownFields.WouldBeLost;
import dev.dcore.node.internal.messaging.Payloads;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/// Values that another version of a class, or the other codec, has stored.
class ChangedClassesTest {
  private static final Codec CODEC =
      JacksonCodec.of(
          JsonMapper.builder()
              .enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
              .build());

  enum Status {
    @JsonAlias("FRESH")
    NEW,
    @JsonProperty("settled")
    PAID,
    @JsonEnumDefaultValue
    UNKNOWN
  }

  enum Size {
    S;

    @JsonCreator
    static Size of(String name) {
      return name.equals("S") ? S : null;
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, defaultImpl = Other.class)
  sealed interface Payment {}

  record Other() implements Payment {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  static class Order {
    public int count;
    public Status status;
    public Size size;
    @JsonInclude public Size box;
    public List<Status> history;
    public Set<Status> seen;
    public Map<Status, Integer> totals;
    public List<Order> parts;
    public Payment payment;
    public Float weight;
    public Instant time;
    public Date created;

    public String getLabel() {
      return "order " + count;
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'status':'REFUNDED'",
        "'size':'XL'",
        "'box':'XL'",
        "'history':['NEW','REFUNDED']",
        "'seen':['UNKNOWN','LOST','REFUNDED']",
        "'totals':{'NEW':1,'LOST':2,'REFUNDED':3}",
        "'parts':[{'box':null,'count':0,'label':'order 0','status':'REFUNDED'}]",
        "'payment':{'@type':'Cash'}",
        "'payment':{'@type':'Card','number':'1'}",
        "'added':null",
        "'parts':[{'box':null,'count':0,'label':'order 0','added':null}]",
        "'created':'2020-01-01T00:00:00.123456Z'",
        "'weight':0.123456789012"
      })
  void whatTheClassCannotHoldSurvivesAChangeOfAnotherField(String field) throws Exception {
    JsonNode written = update("{'count':1," + field + "}", order -> order.count++);

    var expected =
        JsonMapper.shared().readTree(bytes("{" + field + "}")).properties().iterator().next();
    assertEquals(expected.getValue(), written.get(expected.getKey()));
    assertEquals(2, written.get("count").asInt());
  }

  @Test
  void anUnknownNullDoesNotBlockAWrite() throws Exception {
    JsonNode written =
        update("{'parts':[{'added':null}]}", order -> order.parts.getFirst().count++);
    assertEquals(1, written.at("/parts/0/count").asInt());
  }

  static class Built {
    public final int sum;

    private Built(int one, int other) {
      sum = one + other;
    }
  }

  @Test
  void jacksonsOwnRefusalsNameARemedy() {
    interface Open {}
    record Some(int number) implements Open {}
    record Holder(Open open) {}
    Order cycle = new Order();
    cycle.parts = List.of(cycle);

    Map.of(
            cycle,
            "@JsonBackReference",
            new Built(1, 2),
            "@JsonCreator",
            new Holder(new Some(1)),
            "seal")
        .forEach(
            (value, remedy) -> {
              String said = assertThrows(IOException.class, () -> CODEC.encode(value)).getMessage();
              assertTrue(said.contains(remedy), said);
            });
  }

  @Test
  void aConstantSurvivesAsTheWholeValue() throws Exception {
    byte[] written =
        UnknownFields.carry(
            List.of(bytes("'LOST'")),
            CODEC.encode(Status.UNKNOWN),
            new Payloads(CODEC).reencoding(Status.class));
    assertEquals("LOST", CODEC.decode(written, String.class));
  }

  @Test
  void aProgramMaySetAnotherConstant() throws Exception {
    assertEquals(
        "NEW",
        update("{'status':'LOST'}", order -> order.status = Status.NEW).get("status").asString());
    assertEquals("S", update("{'size':'XL'}", order -> order.size = Size.S).get("size").asString());
  }

  @Test
  void aChangeAroundAnUnknownConstantIsRefused() {
    assertThrows(
        WouldBeLost.class,
        () -> update("{'history':['LOST']}", order -> order.history.add(Status.NEW)));
    assertThrows(
        WouldBeLost.class,
        () -> update("{'totals':{'LOST':1}}", order -> order.totals.put(Status.NEW, 1)));
    assertThrows(
        WouldBeLost.class,
        () -> update("{'parts':[{'status':'LOST'}]}", order -> order.parts.getFirst().count++));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'status':'FRESH'",
        "'history':['PAID']",
        "'totals':{'PAID':1}",
        "'seen':['NEW','NEW']",
        "'weight':2",
        "'time':'2020-01-01T01:00:00+01:00'",
        "'time':17",
        "'label':'computed'"
      })
  void anotherSpellingDoesNotCountAsDataLoss(String field) throws IOException {
    String json = "{'count':1," + field + "}";
    assertEquals(1, read(json, Order.class).count);
    assertFalse(UnknownFields.areIn(bytes(json), new Payloads(CODEC).reencoding(Order.class)));
  }

  /// Has the two constructors of a JPA entity. [LombokTest] has the generated ones.
  static class Mail {
    public int retries = 3;
    public List<String> copies = new ArrayList<>();

    @JsonInclude(JsonInclude.Include.NON_NULL)
    public String note = "none";

    protected Mail() {}

    Mail(
        @JsonProperty("retries") int retries,
        @JsonProperty("copies") List<String> copies,
        @JsonProperty("note") String note) {
      this.retries = retries;
      this.copies = copies;
      this.note = note;
    }
  }

  @Test
  void aMissingArgumentIsTheFieldsInitialValue() throws IOException {
    Mail mail = read("{}", Mail.class);
    assertEquals(3, mail.retries);
    assertEquals(List.of(), mail.copies);
    assertNotSame(mail.copies, read("{}", Mail.class).copies);
  }

  @Test
  void aStoredNullOrZeroStays() throws IOException {
    Mail mail = CODEC.decode(CODEC.encode(new Mail(0, null, null)), Mail.class);
    assertEquals(0, mail.retries);
    assertNull(mail.copies);
    assertNull(mail.note);
  }

  @Test
  void jacksonReadsTheDefaultCodecsSpellings() throws IOException {
    record Address(String city, BigDecimal tax) {}
    record Person(String name, @JsonUnwrapped Address address) {}
    record Visit(
        List<Person> people,
        Status status,
        Map<Status, Integer> totals,
        @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day,
        int added) {}
    Person ann = new Person("Ann", new Address("Rome", new BigDecimal("1.10")));
    Visit visit = new Visit(List.of(ann), Status.PAID, Map.of(Status.PAID, 1), LocalDate.EPOCH, 0);
    String stored = new String(Codec.JSON_RECORDS.encode(visit), UTF_8).replace("added", "removed");

    assertEquals(visit, read(stored, Visit.class));
    assertEquals(visit, CODEC.decode(CODEC.encode(visit), Visit.class));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "de",
        "en-US",
        "zh-Hant-TW",
        "sr-Latn",
        "und-US",
        "de-DE-1996",
        "zh-Hant-TW-u-ca-roc"
      })
  void theDefaultCodecReadsJacksonsLocaleKeys(String tag) throws IOException {
    record Names(Map<Locale, String> all) {}
    Names names = new Names(Map.of(Locale.forLanguageTag(tag), "a"));
    assertEquals(
        names,
        Codec.JSON_RECORDS.decode(JsonMapper.shared().writeValueAsBytes(names), Names.class));
  }

  sealed interface Id {}

  record Serial(int number) implements Id {
    @Override
    public String toString() {
      return Integer.toString(number);
    }
  }

  @Test
  void aSealedTypeKeepsTheFormatOfItsModule() throws IOException {
    var reader =
        new ValueDeserializer<Id>() {
          @Override
          public Id deserialize(JsonParser parser, DeserializationContext context) {
            return new Serial(parser.getValueAsInt());
          }
        };
    var plain =
        new ValueSerializer<Object>() {
          @Override
          public void serialize(Object id, JsonGenerator out, SerializationContext context) {
            out.writeString(id.toString());
          }
        };
    for (ValueSerializer<Object> writer : List.of(plain, ToStringSerializer.instance)) {
      var module =
          new SimpleModule().addSerializer(Id.class, writer).addDeserializer(Id.class, reader);
      Codec codec = JacksonCodec.of(JsonMapper.builder().addModule(module).build());
      assertEquals("\"7\"", new String(codec.encode(new Serial(7), Id.class), UTF_8));
    }
  }

  private static JsonNode update(String stored, Consumer<Order> change) throws Exception {
    Order order = read(stored, Order.class);
    change.accept(order);
    return JsonMapper.shared()
        .readTree(
            UnknownFields.carry(
                List.of(bytes(stored)),
                CODEC.encode(order),
                new Payloads(CODEC).reencoding(Order.class)));
  }

  private static <T> T read(String json, Class<T> type) throws IOException {
    return CODEC.decode(bytes(json), type);
  }

  private static byte[] bytes(String json) {
    return json.replace('\'', '"').getBytes(UTF_8);
  }
}

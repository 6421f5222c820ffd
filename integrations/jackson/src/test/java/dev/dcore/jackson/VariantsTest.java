package dev.dcore.jackson;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.dcore.node.Codec;
import dev.dcore.node.internal.messaging.Payloads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

class VariantsTest {
  private static final Codec JACKSON = JacksonCodec.create();

  sealed interface Event {}

  sealed interface Money extends Event {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Paid(String order, int cents) implements Money {}

  record Refunded(String order, int cents) implements Money {}

  record Cancelled(String order, String reason) implements Event {}

  sealed interface Newer {}

  record Payment(String order, int cents) implements Newer {}

  record Shipped(String order) implements Newer {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  sealed interface Pet {}

  record Cat(String name) implements Pet {}

  record Dog(String name) implements Pet {}

  static List<Codec> codecs() {
    return List.of(Codec.JSON_RECORDS, JACKSON, Codec.compressing(JACKSON, 0));
  }

  @ParameterizedTest
  @MethodSource("codecs")
  void subscribersSkipOtherVariants(Codec codec) throws IOException {
    assertSkipped(codec, new Refunded("a", 1), Paid.class);
    assertSkipped(codec, new Cancelled("a", "fraud"), Paid.class);
    assertSkipped(codec, new Cancelled("a", "fraud"), Money.class);
    assertSkipped(codec, new Dog("rex"), Cat.class);
  }

  @ParameterizedTest
  @MethodSource("codecs")
  void anotherVariantInAFieldIsUnreadable(Codec codec) throws IOException {
    record Events(Map<String, List<Event>> all) {}
    record Payments(Map<String, List<Paid>> all) {}
    byte[] bytes = codec.encode(new Events(Map.of("a", List.of(new Refunded("a", 1)))));

    assertUnreadable(codec, bytes, Payments.class, "is of type Refunded, not Paid");
  }

  @ParameterizedTest
  @MethodSource("codecs")
  void aNewerVariantIsUnreadable(Codec codec) throws IOException {
    assertUnreadable(codec, codec.encode(new Shipped("a")), Paid.class, "Shipped, not Paid");
    assertUnreadable(codec, codec.encode(new Payment("a", 1)), Paid.class, "Payment, not Paid");
  }

  @ParameterizedTest
  @MethodSource("codecs")
  void viewsAndUntaggedValuesAreRead(Codec codec) throws IOException {
    record Summary(String order) {}
    byte[] paid = codec.encode(new Paid("a", 1));

    assertEquals(new Summary("a"), codec.decode(paid, Summary.class));
    assertEquals(new Paid("a", 0), codec.decode(codec.encode(new Summary("a")), Paid.class));
  }

  sealed interface Parcel {}

  static non-sealed class Box implements Parcel {
    public int grams = 1;
  }

  static final class TrackedBox extends Box {}

  @Test
  void aReaderMayExtendAVariant() throws IOException {
    Box box = new Box();
    box.grams = 7;

    assertEquals(7, JACKSON.decode(JACKSON.encode(box), TrackedBox.class).grams);
  }

  sealed interface Door {}

  @JsonTypeName("opened")
  record Opened(int door) implements Door {}

  @JsonTypeName("closed")
  record Closed(int door) implements Door {}

  @JsonDeserialize(using = LockedReader.class)
  record Locked(int door) implements Door {}

  static final class LockedReader extends ValueDeserializer<Locked> {
    @Override
    public Locked deserialize(JsonParser parser, DeserializationContext context) {
      return new Locked(context.readTree(parser).path("door").asInt());
    }
  }

  @Test
  void aVariantIsKnownByItsAnnotatedName() throws IOException {
    byte[] newer = "{\"@type\":\"opened\",\"door\":1,\"by\":2}".getBytes(StandardCharsets.UTF_8);

    assertSkipped(JACKSON, new Closed(1), Opened.class);
    assertEquals(new Opened(1), JACKSON.decode(newer, Opened.class));
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, visible = true)
  sealed interface Lamp {}

  record On(int lamp) implements Lamp {}

  record Off(int lamp) implements Lamp {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS, property = "@type", visible = true)
  sealed interface Valve {}

  record Shut(int valve) implements Valve {}

  @Test
  void aVariantIsKnownByTheNameThatJacksonDerives() throws IOException {
    assertSkipped(JACKSON, new On(1), Off.class);
    assertEquals(new On(1), JACKSON.decode(JACKSON.encode(new On(1)), Lamp.class));
    assertEquals(new Shut(1), JACKSON.decode(JACKSON.encode(new Shut(1)), Valve.class));
  }

  @Test
  void aVariantWithItsOwnDeserializerGetsNoOther() throws IOException {
    assertSkipped(JACKSON, new Closed(1), Locked.class);
    assertSkipped(JACKSON, new Locked(1), Closed.class);
  }

  private static void assertSkipped(Codec codec, Object message, Class<?> type) throws IOException {
    Payloads payloads = new Payloads(codec);
    byte[] bytes = payloads.encodeFor(message, message.getClass(), 1_000);
    assertThrows(Payloads.OtherVariant.class, () -> payloads.decodePublished(bytes, type));
    assertEquals(message, payloads.decodePublished(bytes, message.getClass()));
  }

  private static void assertUnreadable(Codec codec, byte[] bytes, Class<?> type, String why) {
    var e = assertThrows(IOException.class, () -> new Payloads(codec).decodePublished(bytes, type));
    assertEquals(IOException.class, e.getClass());
    assertTrue(e.getMessage().endsWith(why), e.getMessage());
  }
}

package dev.dcore.jackson;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.dcore.node.Codec;
import dev.dcore.node.internal.messaging.Payloads;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.type.TypeReference;

/// A producer opens its queue or topic without type arguments, and the consumer declares them.
class RawTypesTest {
  private static final String CODECS = "dev.dcore.jackson.VariantsTest#codecs";

  sealed interface Event {}

  record Paid(int cents) implements Event {}

  record Cancelled(String reason) implements Event {}

  record Code(@JsonValue String text) implements Event {}

  record Envelope<T>(T body) {}

  record Page<K, T>(K cursor, List<T> items) {}

  @ParameterizedTest
  @MethodSource(CODECS)
  void aVariantIsNotReadAsAnother(Codec codec) throws IOException {
    var type = new TypeReference<Envelope<Paid>>() {};
    assertArrives(codec, new Envelope<>(new Paid(1)), Envelope.class, type);
    assertThrows(
        IOException.class,
        () -> assertArrives(codec, new Envelope<>(new Cancelled("late")), Envelope.class, type));
  }

  @ParameterizedTest
  @MethodSource(CODECS)
  void variantsArriveThroughTheirSealedType(Codec codec) throws IOException {
    List<Event> events = List.of(new Paid(1), new Cancelled("late"));
    assertArrives(codec, events, List.class, new TypeReference<List<Event>>() {});
    assertArrives(codec, Set.copyOf(events), Object.class, new TypeReference<Set<Event>>() {});
    assertArrives(
        codec, new Page<>(7L, events), Page.class, new TypeReference<Page<Long, Event>>() {});
    assertArrives(
        codec,
        Map.of(1, new Envelope<>(events)),
        Map.class,
        new TypeReference<Map<Integer, Envelope<List<Event>>>>() {});
  }

  @Test
  void aVariantWithoutRoomForItsNameKeepsItsFormat() throws IOException {
    Codec codec = JacksonCodec.create();
    List<Code> codes = List.of(new Code("a"));
    assertArrayEquals(
        codec.encode(codes, List.class), new Payloads(codec).encodeFor(codes, List.class, 1_000));
  }

  @Test
  void theNamesDoNotMakeAValueTooLarge() throws IOException {
    Payloads payloads = new Payloads(Codec.JSON_RECORDS);
    List<Paid> batch = List.of(new Paid(1));
    byte[] plain = payloads.encode(batch);
    assertArrayEquals(plain, payloads.encodeFor(batch, List.class, plain.length));

    byte[] lone = payloads.encodeAs(new Paid(1), Paid.class);
    assertArrayEquals(lone, payloads.encodeFor(new Paid(1), Paid.class, lone.length));
  }

  private static void assertArrives(Codec codec, Object value, Class<?> raw, TypeReference<?> as)
      throws IOException {
    byte[] bytes = new Payloads(codec).encodeFor(value, raw, 1_000);
    assertEquals(value, codec.forType(as.getType()).decode(bytes, Payloads.classOf(as.getType())));
  }
}

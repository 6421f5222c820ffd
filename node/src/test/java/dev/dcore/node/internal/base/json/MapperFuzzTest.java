package dev.dcore.node.internal.base.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.FuzzTarget;
import dev.dcore.kernel.testing.Fuzzing;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.crdt.CrdtApi;
import dev.dcore.node.internal.endpoints.Json;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Currency;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// In each dialect, the mapper reads a value or throws an `IOException`, with bounded allocation.
/// What it has read survives a round trip. The first byte of an input selects the type.
class MapperFuzzTest extends FuzzTarget {
  enum Colour {
    RED,
    DARK_BLUE
  }

  sealed interface Tree {}

  record Leaf(int weight) implements Tree {}

  record Branch(List<Tree> children, Optional<String> name) implements Tree {}

  record Box<T>(T item, T[] more) {}

  record Scalars(
      byte b, short s, long l, float f, double d, char c, boolean z, BigInteger i, BigDecimal x) {}

  record Names(UUID id, URI uri, Currency currency, ZoneId zone, byte[] bytes, Colour colour) {}

  record Keys(
      Map<Long, Integer> longs, Map<Boolean, int[]> flags, Map<LocalDate, Set<String>> days) {}

  record Loose(
      Object any,
      SortedSet<Integer> sorted,
      EnumMap<Colour, OptionalLong> colours,
      Box<Leaf> box,
      Map<Double, YearMonth> months) {}

  record Report(
      @Field(flat = true) Leaf leaf,
      @Field(alias = "old") long count,
      @Field(optional = true) List<Colour> colours,
      @Nullable Duration age,
      @Nullable Instant at,
      @Nullable Double share,
      @Field(optional = true) Map<String, String> tags) {}

  /// @param json a valid value, with `'` for `"`
  private record Sample(Class<?> type, String json) {}

  private static final List<Sample> SAMPLES =
      List.of(
          new Sample(
              Tree.class,
              "{'@type':'Branch','children':[{'@type':'Leaf','weight':1}],'name':'\\u00e9'}"),
          new Sample(
              Scalars.class,
              "{'b':1,'s':2,'l':3e2,'f':'NaN','d':-0.0,'c':'x','z':true,'i':4,'x':1.50}"),
          new Sample(
              Names.class,
              "{'id':'0-0-0-0-1','uri':'a://b/c?d','currency':'EUR','zone':'UTC+1','bytes':'YQ==','colour':'RED'}"),
          new Sample(
              Keys.class, "{'longs':{'1':2},'flags':{'true':[1,2]},'days':{'2020-02-29':['a']}}"),
          new Sample(
              Loose.class,
              "{'any':{'a':[1.5,null]},'sorted':[2,1],'colours':{'RED':1},'box':{'item':{'weight':1},'more':[{}]},'months':{'0.5':'2020-01'}}"),
          // Outside a record, nothing else catches the exceptions of a scalar's parser.
          new Sample(Duration[].class, "['1m30s','P1DT0.5S']"),
          new Sample(Period.class, "'P1Y2W3D'"),
          new Sample(Instant.class, "'2020-01-01T00:00:00.5Z'"),
          new Sample(ZonedDateTime.class, "'2020-10-25T02:30+01:00[Europe/Paris]'"),
          new Sample(Locale[].class, "['de-CH','zh_TW_#Hant']"),
          new Sample(long[].class, "[1,2.0,3e1]"),
          new Sample(Object.class, "[{'a':1.5},'b',true]"),
          new Sample(
              Report.class,
              "{'weight':1,'old':2,'colours':['dark-blue'],'age':3,'at':'2020-01-01T00:00:00Z','share':0.5,'tags':{'a':'b'}}"),
          new Sample(
              CrdtApi.Edits.class,
              "{'edits':[{'replaces':'x','key':'a','value':'YQ==','encoding':'base64'}]}"));

  /// Compares every value with its decoded copy, even if [ExactTypes] says that there is no need.
  private static final CheckedFormat CHECKED =
      new CheckedFormat() {
        @Override
        protected byte[] write(Object value, Class<?> type) throws IOException {
          return JsonRecords.MESSAGES.encode(value, type);
        }

        @Override
        public <T> T decode(byte[] bytes, Class<T> type) throws IOException {
          return JsonRecords.MESSAGES.decode(bytes, type);
        }
      };

  private interface Step<T> {
    T run() throws IOException;
  }

  MapperFuzzTest() {
    super(MapperFuzzIT.class);
  }

  @Override
  protected List<byte[]> validInputs() {
    return IntStream.range(0, SAMPLES.size())
        .mapToObj(i -> json((char) i + SAMPLES.get(i).json))
        .toList();
  }

  @Override
  protected boolean accepts(byte[] input) {
    if (input.length == 0) {
      return false;
    }
    Class<?> type = SAMPLES.get((input[0] & 0xFF) % SAMPLES.size()).type;
    byte[] json = Arrays.copyOfRange(input, 1, input.length);
    return (type == Report.class || type == CrdtApi.Edits.class)
        ? acceptsInApi(json, type)
        : acceptsAsMessage(json, type);
  }

  private static boolean acceptsAsMessage(byte[] json, Class<?> type) {
    Optional<?> message = read(json, () -> JsonRecords.MESSAGES.decode(json, type));
    Optional<?> setting = read(json, () -> JsonRecords.SETTINGS.decode(json, type));
    assertTrue(message.isPresent() || setting.isEmpty(), "settings are stricter than messages");
    boolean _ = KnownFields.cover(json, type);
    message.ifPresent(
        value -> {
          if (ExactTypes.has(type) && attempt(() -> CHECKED.write(value, type)).isPresent()) {
            assertDoesNotThrow(() -> CHECKED.encode(value, type));
          } else {
            var _ = attempt(() -> CHECKED.encode(value, type));
          }
        });
    return message.isPresent();
  }

  private static boolean acceptsInApi(byte[] json, Class<?> type) {
    Optional<?> value = read(json, () -> readInApi(json, type));
    if (value.isPresent()) {
      byte[] written = JsonLine.of(Json.tree(value.get()));
      Object copy = assertDoesNotThrow(() -> readInApi(written, type));
      assertEquals(Json.tree(value.get()), Json.tree(copy));
    }
    return value.isPresent();
  }

  @Test
  void anOverflowIsRefusedLikeAnyInvalidValue() {
    assertFalse(acceptsAsMessage(json("'P2147483647W'"), Period.class));
    assertFalse(acceptsAsMessage(json("1e99999999999"), Object.class));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'weight':4294967297",
        "'count':18446744073709551617",
        "'age':1e30",
        "'share':1e999"
      })
  void theApiRefusesANumberThatDoesNotFit(String field) {
    assertTrue(acceptsInApi(json("{'weight':1,'count':2}"), Report.class));
    String others = field.contains("weight") ? "'count':2" : "'weight':1,'old':2";
    assertFalse(acceptsInApi(json("{" + others + "," + field + "}"), Report.class));
  }

  @ParameterizedTest
  @ValueSource(strings = {"'flags':{'yes':[]}", "'longs':{'null':1}", "'longs':{'1 2':1}"})
  void aKeyOfAnotherTypeIsRefused(String field) {
    assertFalse(acceptsAsMessage(json("{" + field + "}"), Keys.class));
  }

  private static Object readInApi(byte[] json, Class<?> type) throws IOException {
    return Json.read(type, JsonObject.parse(new String(json, UTF_8)));
  }

  private static Optional<?> read(byte[] json, Step<?> reader) {
    return Fuzzing.allocatingAtMost((256 << 10) + 1_024L * json.length, () -> attempt(reader));
  }

  private static <T> Optional<T> attempt(Step<T> step) {
    try {
      return Optional.ofNullable(step.run());
    } catch (IOException e) {
      assertNotNull(e.getMessage());
      return Optional.empty();
    }
  }

  private static byte[] json(String text) {
    return bytes(text.replace('\'', '"'));
  }
}

package dev.dcore.node.internal.coordination.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Tests the parsing of setting values as people type them or save them in files.
class SettingValuesTest {
  enum Level {
    INFO,
    DEBUG
  }

  record Inner(String name, boolean on) {}

  record Outer(double rate, Inner inner) {}

  private static <T> T read(Class<T> type, T initial, String typed) throws IOException {
    return new SettingValues<>(type, initial)
        .read(typed.getBytes(StandardCharsets.UTF_8), _ -> false);
  }

  private static <T> T read(SettingValues<T> values, byte[] bytes) throws IOException {
    return values.read(bytes, _ -> false);
  }

  @Test
  void byteOrderMarksCaseAndTrailingNewlinesAreIgnored() throws Exception {
    assertEquals("a \n b", read(String.class, "", "\uFEFFa \n b\r\n"));
    assertEquals("", read(String.class, "x", ""));
    assertEquals(12, read(Integer.class, 1, "\uFEFF 12\r\n"));
    assertEquals(true, read(Boolean.class, false, "True\n"));
    assertEquals(Level.DEBUG, read(Level.class, Level.INFO, "debug"));
    assertEquals(Duration.ofMillis(1500), read(Duration.class, Duration.ZERO, "1.5s"));
    Outer initial = new Outer(0.5, new Inner("a", true));
    assertEquals(
        new Outer(2.5, new Inner("b", true)),
        read(Outer.class, initial, " { \"Rate\" : 2.5,\r\n \"INNER\": {\"name\": \"b\"}}\r\n"));
  }

  @Test
  void encodingRoundTrips() throws Exception {
    Outer value = new Outer(0.5, new Inner("ä", false));
    SettingValues<Outer> values =
        new SettingValues<>(Outer.class, new Outer(1, new Inner("", true)));
    assertEquals(value, read(values, values.write(value)));
    SettingValues<Duration> spans = new SettingValues<>(Duration.class, Duration.ZERO);
    assertEquals(Duration.ofDays(3), read(spans, spans.write(Duration.ofDays(3))));
  }

  @Test
  void aFieldThatWouldChangeIsRefusedUnlessItIsNull() throws Exception {
    record Loose(Object value) {}
    SettingValues<Loose> values = new SettingValues<>(Loose.class, new Loose("default"));

    Loose precise = new Loose(new BigDecimal("0.12345678901234567890"));
    assertThrows(IOException.class, () -> values.writeExactly(precise));
    assertEquals(new Loose(1), read(values, values.writeExactly(new Loose(1L))));
    assertEquals(new Loose("default"), read(values, values.writeExactly(new Loose(null))));
  }

  @Test
  void aValueOfTheWrongTypeIsRefused() {
    assertThrows(IOException.class, () -> read(Integer.class, 1, ""));
    assertThrows(IOException.class, () -> read(Integer.class, 1, "1.5"));
    assertThrows(IOException.class, () -> read(Integer.class, 1, "twelve"));
    assertThrows(IOException.class, () -> read(Level.class, Level.INFO, "loud"));
    assertThrows(
        IOException.class, () -> read(Inner.class, new Inner("", true), "{\"nmae\": \"b\"}"));
  }

  record Limits(int rps, Optional<Instant> until, List<Inner> rules) {}

  private static final Limits LIMITS = new Limits(50, Optional.of(Instant.EPOCH), List.of());

  private static String refusal(String typed) {
    return assertThrows(IOException.class, () -> read(Limits.class, LIMITS, typed)).getMessage();
  }

  @Test
  void nullIsTheDefaultOrRefusedAndNeverZero() throws Exception {
    assertEquals(LIMITS, read(Limits.class, LIMITS, "{\"rps\": null, \"rules\": null}"));
    assertEquals("it is null: give it a value", refusal("null"));
    assertEquals("an item of rules is null: give it a value", refusal("{\"rules\": [null]}"));
    assertEquals("on is null: give it a value", refusal("{\"rules\": [{\"on\": null}]}"));
    assertThrows(IOException.class, () -> read(Integer.class, 1, "null"));
  }

  @Test
  void anEmptyOptionalAndATimeAreValues() throws Exception {
    SettingValues<Limits> values = new SettingValues<>(Limits.class, LIMITS);
    Limits open = new Limits(1, Optional.empty(), List.of());
    assertEquals(open, read(values, values.write(open)));
    assertEquals(Instant.EPOCH, read(Instant.class, Instant.MAX, "1970-01-01T01:00:00+01:00\n"));
  }

  record Offer(UUID id, Instant from, BigDecimal price, Optional<Inner> rule) {}

  private static <T> void assertSurvives(Class<T> type, T value) throws IOException {
    SettingValues<T> values = new SettingValues<>(type, value);
    assertEquals(value, read(values, values.write(value)));
  }

  @Test
  void timesIdsAndDecimalsAreExactAloneAndInRecords() throws Exception {
    UUID id = new UUID(0xabcL, 7);
    Instant from = Instant.parse("2026-01-02T03:04:05.123456789Z");
    BigDecimal price = new BigDecimal("12345678901234567890.10");
    assertSurvives(UUID.class, id);
    assertSurvives(Instant.class, from);
    assertSurvives(BigDecimal.class, price);
    assertSurvives(Offer.class, new Offer(id, from, price, Optional.empty()));

    assertEquals(
        id, read(UUID.class, new UUID(0, 0), id.toString().toUpperCase(Locale.ROOT) + "\n"));
    assertEquals(price, read(BigDecimal.class, BigDecimal.ONE, price + "\n"));
    assertEquals(BigDecimal.TEN, read(BigDecimal.class, BigDecimal.ONE, "10"));
    assertThrows(IOException.class, () -> read(UUID.class, id, "abc"));
    assertThrows(IOException.class, () -> read(Instant.class, from, "tomorrow"));
  }

  @Test
  void aRecordInAnOptionalIsReadLikeAnyOther() throws Exception {
    Offer without = new Offer(new UUID(1, 2), Instant.EPOCH, BigDecimal.ONE, Optional.empty());
    Offer with =
        new Offer(without.id, without.from, without.price, Optional.of(new Inner("a", true)));
    String renamed = "{\"rule\": {\"NAME\": \"b\"}}";
    assertEquals(Optional.of(new Inner("b", true)), read(Offer.class, with, renamed).rule);
    assertEquals(Optional.of(new Inner("b", false)), read(Offer.class, without, renamed).rule);
    assertEquals(
        "it has a field \"nmae\", but the valid fields are: name, on",
        assertThrows(
                IOException.class,
                () -> read(Offer.class, without, "{\"rule\": {\"nmae\": \"b\"}}"))
            .getMessage());
  }

  @Test
  void aJsonErrorIsReportedWithItsPosition() {
    String no = "it is not valid JSON for the type Limits, at line ";
    assertEquals(
        no + "4, column 1: a comma or a colon has nothing after it",
        refusal("\n{\n \"rps\": 1,\n}"));
    assertEquals(no + "1, column 2: JSON has no comments", refusal("{// more\n}"));
    assertEquals(no + "1, column 4: something follows the value", refusal("{} {}"));
    assertEquals(no + "1, column 17: a field occurs twice", refusal("{\"rps\": 1, \"rps\": 2}"));
    assertEquals(no + "1, column 10: it ends too early", refusal("{\"rps\": 1"));
    assertEquals(no + "1, column 9", refusal("{\"rps\": secret}"));
    assertEquals("it has the field \"rps\" twice", refusal("{\"rps\": 1, \"RPS\": 2}"));
  }

  @Test
  void textIsReadInItsEncodingOrRefused() throws Exception {
    SettingValues<String> values = new SettingValues<>(String.class, "");
    assertEquals("Köln", read(values, "Köln".getBytes(StandardCharsets.UTF_16)));
    assertEquals("Köln", read(values, "Köln".getBytes(StandardCharsets.UTF_16LE)));
    assertEquals("\uFFFD", read(values, values.write("\uFFFD")));
    byte[] latin = "Bonn\nKöln".getBytes(StandardCharsets.ISO_8859_1);
    assertEquals(
        "line 2 is not in UTF-8: save the file as UTF-8",
        assertThrows(IOException.class, () -> read(values, latin)).getMessage());
  }
}

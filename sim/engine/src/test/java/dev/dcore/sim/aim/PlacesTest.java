package dev.dcore.sim.aim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PlacesTest {
  private static String describe(String request) {
    return Places.describe(ByteBuffer.wrap(request.getBytes(ISO_8859_1)), false);
  }

  private static Place at(Places places, String request, int line) {
    var frame = new StackTraceElement("Shop", "buy", "Shop.java", line);
    return places.of("shop sends", request, " to bank:80", List.of(frame));
  }

  private static long distinct(IntFunction<Place> place) {
    return IntStream.range(1, 2_000).mapToObj(place).map(it -> it.id).distinct().count();
  }

  @Test
  void aNameHasNoData() {
    assertEquals("PUT /orders/*/pay", describe("PUT /orders/ab-7f/pay?key=x HTTP/1.1\r\n"));
    assertEquals("SADD", describe("*3\r\n$4\r\nSADD\r\n$4\r\npaid\r\n"));
    assertEquals("get", describe("get user\r\n"));
    assertEquals("4 to 7 bytes", describe("\27\3\3\0\1x"));
    assertEquals("log.*", Places.describeFile("/data/log.1a"));
  }

  @Test
  void aNameHasNoControlCharacters() {
    Place place = new Places().of("shop writes", "a\n\033b", "", List.of());
    assertEquals("shop writes a??b", place.name);
  }

  @Test
  void linesSeparatePlacesButMovingThemKeepsTheIds() {
    Places places = new Places();
    assertEquals(at(new Places(), "GET /", 20).id, at(places, "GET /", 10).id);
    assertNotEquals(at(places, "GET /", 10).id, at(places, "GET /", 11).id);
  }

  @Test
  void theNumberOfPlacesIsBounded() {
    Places paths = new Places();
    Places lines = new Places();
    assertEquals(Places.DETAILS_MAX + 1, distinct(i -> at(paths, "GET /" + i, 1)));
    assertEquals(Places.PLACES_MAX + 1, distinct(i -> at(lines, "GET /", i)));
  }
}

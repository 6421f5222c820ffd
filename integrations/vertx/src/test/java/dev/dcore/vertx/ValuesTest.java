package dev.dcore.vertx;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.GregorianCalendar;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ValuesTest {
  @BeforeAll
  static void filter() {
    SerialFilter.install();
  }

  private record Forbidden(int number) implements Serializable {}

  private record Unlisted() implements Serializable {}

  private static final class UnlistedToo extends Empty {}

  private static final class ForbiddenToo extends Empty {}

  private static class Empty implements ClusterSerializable {
    @Override
    public void writeToBuffer(Buffer buffer) {}

    @Override
    public int readFromBuffer(int position, Buffer buffer) {
      return position;
    }
  }

  private static Object decode(byte[] encoded) {
    return Values.decode(encoded, Values.callersLoader());
  }

  private static void assertStored(String hex, Object value) {
    assertEquals(hex, HexFormat.of().formatHex(Values.encode(value)));
    assertEquals(value, decode(HexFormat.of().parseHex(hex)));
  }

  @Test
  void theStoredFormIsPinned() {
    assertStored("73c3a9", "é");
    assertStored("7561", Buffer.buffer("a"));
    assertStored("6f7b7d", new JsonObject());
    assertStored("615b5d", new JsonArray());
    assertStored("5a01", true);
    assertStored("43ffff", '\uffff');
    assertStored("42ff", (byte) -1);
    assertStored("53fffe", (short) -2);
    assertStored("4900000003", 3);
    assertStored("4a0000000000000004", 4L);
    assertStored("463f800000", 1f);
    assertStored("443ff0000000000000", 1d);
  }

  @Test
  void otherObjectsAreSerialized() {
    for (Object value : List.of("\ud800", new BigDecimal("1.50"), List.of(1, "a"), int.class)) {
      assertEquals(value, decode(Values.encode(value)));
    }
  }

  @Test
  void theFilterOfTheJvmRejectsClasses() throws IOException {
    for (Object value : List.of(new Forbidden(1), new ForbiddenToo())) {
      assertRefused(value, "REJECTED");
    }
  }

  @Test
  void aClassThatNobodyHasAllowedIsNeitherWrittenNorRead() throws IOException {
    for (Object value : List.of(new Unlisted(), List.of(new Unlisted()), new UnlistedToo())) {
      assertRefused(value, "jdk.serialFilter");
    }
  }

  @Test
  void theJdksValuesAndCollectionsNeedNoFilter() {
    List<Object> values =
        List.of(
            UUID.randomUUID(),
            ZonedDateTime.parse("2020-01-02T03:04+01:00[Europe/Oslo]"),
            new GregorianCalendar(2020, 1, 2),
            EnumSet.of(DayOfWeek.MONDAY),
            new ConcurrentHashMap<>(Map.of("a", new ArrayList<>(List.of(1L)))));
    assertEquals(values, decode(Values.encode(values)));
  }

  private static void assertRefused(Object value, String reason) throws IOException {
    Exception unwritten = assertThrows(IllegalArgumentException.class, () -> Values.encode(value));
    assertTrue(unwritten.getMessage().contains(reason), unwritten::toString);
    byte[] stored = storedByAnother(value);
    Exception unread = assertThrows(IllegalStateException.class, () -> decode(stored));
    assertTrue(unread.getMessage().contains(reason), unread::toString);
  }

  private static byte[] storedByAnother(Object value) throws IOException {
    if (value instanceof ClusterSerializable) {
      byte[] name = value.getClass().getName().getBytes(UTF_8);
      return Buffer.buffer("c").appendInt(name.length).appendBytes(name).getBytes();
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write('j');
    try (ObjectOutputStream stream = new ObjectOutputStream(bytes)) {
      stream.writeObject(value);
    }
    return bytes.toByteArray();
  }

  @Test
  void aClassThatItsModuleHidesIsRefusedWithTheRemedy() {
    Exception refused =
        assertThrows(IllegalArgumentException.class, () -> Values.constructor(Math.class));

    assertTrue(
        refused.getMessage().contains("--add-opens java.base/java.lang="), refused::toString);
  }

  @Test
  void aClassThatIsNotClusterSerializableIsNotInstantiated() {
    byte[] name = Object.class.getName().getBytes(UTF_8);
    Buffer forged = Buffer.buffer("c").appendInt(name.length).appendBytes(name);

    Exception refused = assertThrows(IllegalStateException.class, () -> decode(forged.getBytes()));

    assertTrue(refused.getMessage().contains("not ClusterSerializable"), refused::toString);
  }
}

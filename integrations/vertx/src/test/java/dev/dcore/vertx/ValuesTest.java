package dev.dcore.vertx;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.ObjectInputFilter;
import java.io.Serializable;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValuesTest {
  private record Forbidden(int number) implements Serializable {}

  private static final class ForbiddenToo implements ClusterSerializable {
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

  /// The JVM-wide filter can be set only once, so it rejects only the two classes of this test.
  @Test
  void theFilterOfTheJvmDecidesWhichClassesAreRead() {
    ObjectInputFilter.Config.setSerialFilter(
        ObjectInputFilter.Config.createFilter("!" + Forbidden.class.getName() + "*"));

    for (Object value : List.of(new Forbidden(1), new ForbiddenToo())) {
      byte[] encoded = Values.encode(value);
      Exception refused = assertThrows(IllegalStateException.class, () -> decode(encoded));
      assertTrue(refused.getMessage().contains("REJECTED"), refused::toString);
    }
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

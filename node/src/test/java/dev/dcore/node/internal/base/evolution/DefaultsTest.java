package dev.dcore.node.internal.base.evolution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.Codec;
import dev.dcore.node.internal.messaging.Payloads;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DefaultsTest {
  record Range(long least, long most) {}

  record Stats(Range range, Map<String, Long> counts, @Nullable String holder) {}

  private static final Payloads JSON = new Payloads(Codec.JSON_RECORDS);
  private static final Stats INITIAL = new Stats(new Range(99, 0), Map.of("a", 1L), "nobody");

  private static Defaults defaults(Reencoding reencoding) throws IOException {
    return new Defaults(INITIAL, JSON.encode(INITIAL), reencoding);
  }

  @Test
  void nestedRecordsAreCompletedButMapsAreNot() throws IOException {
    byte[] stored = "{\"range\":{\"most\":7},\"counts\":{}}".getBytes(UTF_8);
    byte[] completed = defaults(JSON.reencoding(Stats.class)).complete(stored);
    assertEquals(
        new Stats(new Range(99, 7), Map.of(), "nobody"), JSON.decode(completed, Stats.class));
  }

  @Test
  void aNullThatWasWrittenIsNotMissing() throws IOException {
    Defaults defaults = defaults(JSON.reencoding(Stats.class));
    Stats state = new Stats(new Range(0, 0), Map.of(), null);
    byte[] stored = defaults.withNulls(JSON.encode(state));
    assertEquals(state, JSON.decode(defaults.complete(stored), Stats.class));
  }

  @Test
  void aStateThatRejectsTheInitialFieldsIsReadAsItIs() throws IOException {
    byte[] stored = "{\"kind\":\"closed\"}".getBytes(UTF_8);
    Reencoding strict =
        bytes -> {
          if (!Arrays.equals(bytes, stored)) {
            throw new IOException("it has an unknown field");
          }
          return bytes;
        };
    assertArrayEquals(stored, defaults(strict).complete(stored));
  }
}

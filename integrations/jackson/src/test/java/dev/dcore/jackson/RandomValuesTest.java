package dev.dcore.jackson;

import static dev.dcore.jackson.RandomTypes.describe;
import static dev.dcore.jackson.RandomTypes.describeJson;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.jackson.RandomTypes.Drawn;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Codec;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that both codecs either round-trip or reject values of random record types. Types that
/// the manual lists as supported are never rejected, and each codec can read them from the other's
/// output. Values of other types, such as `Object`, need only be equal as JSON.
@Tag("slow")
@Tag("soak")
class RandomValuesTest {
  private static final int TYPES = Soak.size("dcore.codecs.types", 60, 5_000);
  private static final int VALUES_PER_TYPE = 8;
  private static final Codec JACKSON = JacksonCodec.create();

  private record Sample(Object value, boolean supported) {}

  private static final List<Sample> SAMPLES = new ArrayList<>();

  private final List<String> faults = new ArrayList<>();
  private int refused;

  @BeforeAll
  static void draw(@TempDir Path classes) throws IOException {
    for (Drawn type : new RandomTypes(Soak.FRESH_SEED).compile(TYPES, classes)) {
      for (int i = 0; i < VALUES_PER_TYPE; i++) {
        SAMPLES.add(new Sample(type.values().get(), type.supported()));
      }
    }
  }

  @Test
  void theDefaultCodecReadsBackWhatItAccepts() {
    check(SAMPLES, Codec.JSON_RECORDS, Codec.JSON_RECORDS);
    assertTrue(refused > 0, "no value was refused");
  }

  @Test
  void jacksonReadsBackWhatItAccepts() {
    check(SAMPLES, JACKSON, JACKSON);
    assertTrue(refused > 0, "no value was refused");
  }

  @Test
  void jacksonReadsWhatTheDefaultCodecStored() {
    check(SAMPLES, Codec.JSON_RECORDS, JACKSON);
  }

  @Test
  void theDefaultCodecReadsWhatJacksonWritesOfItsTypes() {
    check(SAMPLES.stream().filter(Sample::supported).toList(), JACKSON, Codec.JSON_RECORDS);
  }

  private void check(List<Sample> samples, Codec writer, Codec reader) {
    samples.forEach(each -> check(each, writer, reader));
    assertEquals(
        "",
        String.join("\n", faults.subList(0, Math.min(faults.size(), 10))),
        "replay with -Ddcore.seeds.fresh=" + Soak.FRESH_SEED + " -Ddcore.codecs.types=" + TYPES);
    assertTrue(refused < samples.size() / 2, refused + " of " + samples.size() + " were refused");
  }

  private void check(Sample sample, Codec writer, Codec reader) {
    Object value = sample.value();
    byte[] bytes;
    try {
      bytes = writer.encode(value, value.getClass());
    } catch (IOException e) {
      refused++;
      if (sample.supported()) {
        fault(value, "is refused: " + e.getMessage());
      }
      return;
    }
    String stored = "is stored as " + new String(bytes, StandardCharsets.UTF_8);
    try {
      Object copy = reader.decode(bytes, value.getClass());
      if (!describe(copy).equals(describe(value))
          && (sample.supported() || !describeJson(copy).equals(describeJson(value)))) {
        fault(value, stored + " and read as " + describe(copy));
      }
    } catch (IOException e) {
      fault(value, stored + " and not read: " + e.getMessage());
    }
  }

  private void fault(Object value, String what) {
    var fields =
        Stream.of(value.getClass().getRecordComponents()).map(RecordComponent::getGenericType);
    faults.add(describe(value) + " with the fields " + fields.toList() + " " + what);
  }
}

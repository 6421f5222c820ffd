package dev.dcore.jackson;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.jackson.RandomClasses.Drawn;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Codec;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Values of random classes arrive with every field or are refused, whatever their `equals` says.
@Tag("slow")
@Tag("soak")
class RandomClassesTest {
  private static final int CLASSES = Soak.size("dcore.codecs.classes", 40, 3_000);
  private static final int VALUES_PER_CLASS = 8;
  private static final String REPLAY =
      "replay with -Ddcore.seeds.fresh=" + Soak.FRESH_SEED + " -Ddcore.codecs.classes=" + CLASSES;

  private final Codec codec = JacksonCodec.create();

  @Test
  void aValueArrivesWholeOrIsRefused(@TempDir Path directory) throws Exception {
    List<Drawn> classes =
        Stream.generate(new RandomClasses(Soak.FRESH_SEED)::next).limit(CLASSES).toList();
    StringBuilder source = new StringBuilder("import com.fasterxml.jackson.annotation.*;\n");
    classes.forEach(each -> source.append(each.source()));
    ClassLoader loader = RandomTypes.compile(source, directory);
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(loader); // Jackson resolves type ids with it.
    Random random = new Random(Soak.FRESH_SEED);
    int refused = 0;
    try {
      for (Drawn type : classes) {
        Method draw = loader.loadClass(type.name()).getDeclaredMethod("draw", Random.class);
        draw.setAccessible(true);
        for (int i = 0; i < VALUES_PER_CLASS; i++) {
          refused += arrives(draw.invoke(null, random), type) ? 0 : 1;
        }
      }
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
    int values = CLASSES * VALUES_PER_CLASS;
    String share =
        "%d of %d values (%d %%) were refused".formatted(refused, values, 100 * refused / values);
    System.out.println(share);
    assertTrue(refused > 0 && refused < values / 2, share + "; " + REPLAY);
  }

  private boolean arrives(Object value, Drawn type) throws Exception {
    String expected = describe(value);
    String context = "\n" + type.source() + REPLAY;
    byte[] bytes;
    try {
      bytes = codec.encode(value, value.getClass());
    } catch (IOException e) {
      assertFalse(type.supported(), expected + " is refused: " + e.getMessage() + context);
      assertTrue(e.getMessage().matches(".*field\\d+.*; .+"), e.getMessage() + context);
      return false;
    }
    assertEquals(expected, describe(codec.decode(bytes, value.getClass())), context);
    return true;
  }

  /// Spells out every field, without the codec's comparison or the classes' own methods.
  private static String describe(Object value) throws IllegalAccessException {
    List<String> parts = new ArrayList<>();
    if (value instanceof Map<?, ?> map) {
      Map<?, ?> sorted = new TreeMap<>(map);
      return sorted.keySet() + describe(sorted.values());
    } else if (value instanceof Collection<?> items) {
      for (Object item : items) {
        parts.add(describe(item));
      }
      return value instanceof Set ? "Set" + parts.stream().sorted().toList() : "List" + parts;
    } else if (value == null || value.getClass().getClassLoader() == null) {
      return RandomTypes.describe(value);
    }
    for (Class<?> type = value.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!field.getName().startsWith("skip")) {
          field.setAccessible(true);
          parts.add(field.getName() + "=" + describe(field.get(value)));
        }
      }
    }
    return value.getClass().getName() + parts;
  }
}

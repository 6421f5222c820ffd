package dev.dcore.kernel.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Finds the schema of every record that the kernel reads, including the services' records, and
/// feeds it random field values. The decoder must either throw `MalformedFrame` or return a value
/// that survives a round trip.
@Tag("slow")
class EveryRecordTest {
  private static final int DRAWS = 300;

  /// Limits nesting, because some schemas are recursive.
  private static final int DEPTH_MAX = 4;

  private static final List<Long> NUMBERS =
      List.of(0L, 1L, 2L, -1L, 255L, 256L, 1L << 31, 1L << 53, Long.MAX_VALUE, Long.MIN_VALUE);

  private static final List<String> TEXTS =
      List.of("", "a", "key/abc", "\u001b[2J\u0000\u202e", "\u20ac", "x".repeat(300));

  @Test
  void anyValuesAreRefusedOrReadAsTheyAreWritten() throws Exception {
    Map<String, RecordCodec<?>> codecs = codecs();
    assertTrue(codecs.size() > 150, codecs.size() + " schemas were found");
    for (Map.Entry<String, RecordCodec<?>> each : codecs.entrySet()) {
      Choice choice = Choices.seeded(1, "records").choice(each.getKey());
      for (int i = 0; i < DRAWS; i++) {
        byte[] bytes = drawn(each.getValue(), choice, 0);
        try {
          check(each.getValue(), bytes);
        } catch (RuntimeException | AssertionError e) {
          throw new AssertionError(each.getKey() + " with draw " + i, e);
        }
      }
    }
  }

  private static <T> void check(RecordCodec<T> codec, byte[] bytes) {
    T read;
    try {
      read = codec.decode(bytes);
    } catch (MalformedFrame _) {
      return;
    }
    byte[] written = codec.encode(read);
    try {
      assertArrayEquals(written, codec.encode(codec.decode(written)));
    } catch (MalformedFrame e) {
      throw new AssertionError("what was read is written and then refused: " + e.reason(), e);
    }
  }

  private static byte[] drawn(RecordCodec<?> codec, Choice choice, int depth) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    double share = choice.chance(0.5) ? 1 : 0.7;
    for (Object each : (Object[]) value(RecordCodec.class, "fields", codec)) {
      var field = (dev.dcore.kernel.transport.Field<?>) each;
      int times = !choice.chance(share) ? 0 : choice.chance(0.9) ? 1 : 2;
      for (int i = 0; i < times; i++) {
        write(field, choice, depth, out);
      }
    }
    out.flush();
    return bytes.toByteArray();
  }

  private static void write(
      dev.dcore.kernel.transport.Field<?> field, Choice choice, int depth, CodedOutputStream out)
      throws Exception {
    int number = field.number;
    switch (WireFormat.getTagWireType(field.tag)) {
      case WireFormat.WIRETYPE_VARINT -> out.writeUInt64(number, number(choice));
      case WireFormat.WIRETYPE_FIXED64 -> out.writeFixed64(number, number(choice));
      default -> {
        if (depth < DEPTH_MAX || field.getClass().getEnclosingClass() != RecordCodec.class) {
          out.writeByteArray(number, bytes(field, choice, depth));
        }
      }
    }
  }

  private static long number(Choice choice) {
    return choice.chance(0.5) ? choice.below(6) : NUMBERS.get(choice.below(NUMBERS.size()));
  }

  private static byte[] bytes(dev.dcore.kernel.transport.Field<?> field, Choice choice, int depth)
      throws Exception {
    return switch (field.getClass().getSimpleName()) {
      case "RecordField", "ListField" ->
          drawn((RecordCodec<?>) value(field.getClass(), "codec", field), choice, depth + 1);
      case "OneOfField" -> {
        MessageTable<?> family = (MessageTable<?>) value(field.getClass(), "family", field);
        List<Integer> codes = codes(family);
        int code = codes.get(choice.below(codes.size()));
        byte[] message = drawn(family.codec(code), choice, depth + 1);
        byte[] coded = new byte[message.length + 1];
        coded[0] = (byte) code;
        System.arraycopy(message, 0, coded, 1, message.length);
        yield coded;
      }
      case "IdField" -> {
        byte[] id = new byte[16];
        id[15] = (byte) choice.below(3);
        yield id;
      }
      default -> TEXTS.get(choice.below(TEXTS.size())).getBytes(StandardCharsets.UTF_8);
    };
  }

  private static List<Integer> codes(MessageTable<?> family) {
    return Stream.iterate(0, code -> code < MessageTable.CODES, code -> code + 1)
        .filter(family::knows)
        .toList();
  }

  private static Object value(Class<?> type, String name, Object of) throws Exception {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field.get(of);
  }

  /// Returns the schemas held in static fields of the kernel's classes.
  private static Map<String, RecordCodec<?>> codecs() throws Exception {
    String self = RecordCodec.class.getName().replace('.', '/') + ".class";
    Path file = Path.of(RecordCodec.class.getClassLoader().getResource(self).toURI());
    Path root = file;
    for (int i = 0; i < Path.of(self).getNameCount(); i++) {
      root = root.getParent();
    }
    Map<String, RecordCodec<?>> found = new TreeMap<>();
    for (String name : classes(root, root.resolve("dev/dcore/kernel"))) {
      for (Field field :
          Class.forName(name, false, RecordCodec.class.getClassLoader()).getDeclaredFields()) {
        if (Modifier.isStatic(field.getModifiers())) {
          add(found, name + "." + field.getName(), field);
        }
      }
    }
    return found;
  }

  private static void add(Map<String, RecordCodec<?>> found, String name, Field field)
      throws Exception {
    if (field.getType() == RecordCodec.class) {
      field.setAccessible(true);
      found.put(name, (RecordCodec<?>) field.get(null));
    } else if (field.getType() == MessageTable.class
        || field.getType() == MessageTable.Typed.class) {
      field.setAccessible(true);
      Object family = field.get(null);
      MessageTable<?> table =
          family instanceof MessageTable.Typed<?> typed ? typed.table() : (MessageTable<?>) family;
      codes(table).forEach(code -> found.put(name + " " + code, table.codec(code)));
    }
  }

  private static List<String> classes(Path root, Path under) throws IOException {
    try (Stream<Path> files = Files.walk(under)) {
      return files
          .map(file -> root.relativize(file).toString())
          .filter(name -> name.endsWith(".class") && !name.endsWith("-info.class"))
          .map(name -> name.replace(".class", "").replace(File.separatorChar, '.'))
          .sorted()
          .toList();
    }
  }
}

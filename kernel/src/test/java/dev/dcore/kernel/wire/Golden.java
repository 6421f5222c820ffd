package dev.dcore.kernel.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.transport.MessageTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Collectors;

/// Golden files that pin the wire format. Each sample has a file under `src/test/resources/golden`,
/// with 32 hexadecimal digits per line.
///
/// `-Ddcore.golden=rewrite` regenerates the files. Use it only for new messages: a change to an
/// existing file breaks every mixed-version cluster.
public final class Golden {
  private static final Path DIRECTORY =
      Path.of(System.getProperty("basedir", ""), "src", "test", "resources", "golden");
  private static final int LINE_DIGITS = 32;

  private Golden() {}

  public static void check(String name, byte[] actual) throws IOException {
    Path file = DIRECTORY.resolve(name + ".hex");
    if ("rewrite".equals(System.getProperty("dcore.golden"))) {
      Files.createDirectories(DIRECTORY);
      Files.writeString(file, lines(actual));
    }
    assertEquals(
        Files.readString(file),
        lines(actual),
        name + ".hex differs; a new message is added with -Ddcore.golden=rewrite");
  }

  /// Checks that each message type of a family has a sample, and that each sample matches its
  /// golden file.
  ///
  /// @param samples the samples, keyed by file name without the prefix
  public static <M> void check(
      String prefix, MessageTable.Typed<M> codec, Map<String, M> samples, Class<M> family)
      throws Exception {
    for (Map.Entry<String, M> each : samples.entrySet()) {
      check(prefix + each.getKey(), codec.encode(each.getValue()));
      byte[] golden = read(prefix + each.getKey());
      assertArrayEquals(golden, codec.encode(codec.decode(golden)));
    }
    for (Class<?> each : family.getPermittedSubclasses()) {
      assertTrue(samples.values().stream().anyMatch(each::isInstance), each + " has a sample");
    }
  }

  public static byte[] read(String name) throws IOException {
    String digits =
        Files.readAllLines(DIRECTORY.resolve(name + ".hex")).stream().collect(Collectors.joining());
    return HexFormat.of().parseHex(digits);
  }

  private static String lines(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    String digits = HexFormat.of().formatHex(bytes);
    for (int at = 0; at < digits.length(); at += LINE_DIGITS) {
      text.append(digits, at, Math.min(digits.length(), at + LINE_DIGITS)).append('\n');
    }
    return text.toString();
  }
}

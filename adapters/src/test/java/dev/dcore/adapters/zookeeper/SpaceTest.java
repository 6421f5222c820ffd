package dev.dcore.adapters.zookeeper;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.persistence.state.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.apache.zookeeper.common.PathUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpaceTest {
  private static final Space SPACE = Space.of("main");

  @ParameterizedTest
  @CsvSource({
    "a,a=",
    "a/b,a/b=",
    "a/,a/=",
    "//,%/%/=",
    "../.,%2E./%2E=",
    "größe/日本,größe/日本=",
    "50% = 1/2,50%25%20%3D%201/2=",
    "\uD83D\uDE00,%F0%9F%98%80="
  })
  void znodePathsAreHumanReadable(String key, String node) {
    assertEquals("/dcore/main/keys/" + node, SPACE.node(utf8(key)));
  }

  @Test
  void everyKeyMapsToAValidPathAndBack() {
    Random random = new Random(1);
    byte[] likely = utf8("//..%=a\u0000\u00e9");
    for (int i = 0; i < 20_000; i++) {
      byte[] key = new byte[1 + random.nextInt(8)];
      random.nextBytes(key);
      for (int at = 0; at < key.length; at++) {
        key[at] = random.nextBoolean() ? likely[random.nextInt(likely.length)] : key[at];
      }
      String node = SPACE.node(key);
      assertDoesNotThrow(() -> PathUtils.validatePath(node));
      assertArrayEquals(key, SPACE.key(node));
    }
  }

  @ParameterizedTest
  @CsvSource({"a/b/,a/b0,a/b/", "a/b/c,a/b/d,a/b/", "a/b/c,a/c,a/", "a/b,b,''", "a/b,,''"})
  void theCommonDirectoryHasTheWholeRange(String from, String to, String directory) {
    KeyRange range = new KeyRange(utf8(from), to == null ? null : utf8(to));

    assertArrayEquals(utf8(directory), Space.commonPrefix(range));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}

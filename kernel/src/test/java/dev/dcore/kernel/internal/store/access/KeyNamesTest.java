package dev.dcore.kernel.internal.store.access;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.persistence.state.KeyRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyNamesTest {
  @ParameterizedTest
  @CsvSource({
    "dcore/lock/shop%2F100%25/w/1, \"shop/100%\" in locks",
    "dcore/config/shop%2Frate/past/1, \"shop/rate\" in settings",
    "dcore/service/shop/at/, \"shop\" in services",
    "dcore/election/scheduled%2Fshop%2Fa.b/1, the scheduled method \"shop/a.b\"",
    "dcore/scheduled-run/shop/a.b, the scheduled method \"shop/a.b\"",
    "dcore/vertx/shop/live/, the Vert.x cluster \"shop\""
  })
  void theProductsKeysAreNamedByWhatTheyHold(String key, String name) {
    assertEquals(name, KeyNames.of(utf8(key)));
    assertEquals(name, KeyNames.of("any", KeyRange.ofPrefix(utf8(key))));
    assertEquals(name, KeyNames.of("any", new KeyRange(utf8(key), utf8(key + "\0"))));
  }

  @Test
  void aRangeIsNamedByItsBounds() {
    assertEquals("all keys", KeyNames.of("all", KeyRange.ALL));
    assertEquals(
        "any keys with the prefix \"a/\"", KeyNames.of("any", KeyRange.ofPrefix(utf8("a/"))));
    assertEquals(
        "all keys from \"dcore/lock/a/\" to \"z\"",
        KeyNames.of("all", new KeyRange(utf8("dcore/lock/a/"), utf8("z"))));
  }

  @Test
  void aKeyStaysOneShortLine() {
    assertEquals("the key \"a?b\"", KeyNames.of(utf8("a\nb")));
    assertEquals("the key \"" + "a".repeat(200) + "…\"", KeyNames.of(utf8("a".repeat(999))));
  }
}

package dev.dcore.sim.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.threads.patching.Exemption;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExemptionTest {
  @ParameterizedTest
  @CsvSource({
    "org.slf4j.helpers.Util, org.slf4j",
    "org.slf4jx.Mine,",
    "com.google.common.cache.LocalCache$Segment, com.google.common.cache.LocalCache",
    "com.google.common.cache.LocalCacheTest,",
    "shaded.com.google.common.cache.LocalCache, shaded.com.google.common.cache.LocalCache",
    "renamed.cache.LocalCache$Segment, renamed.cache.LocalCache",
    "com.example.cache.LocalCache,",
    "com.example.ConcurrentReferenceHashMap,"
  })
  void onlyALibraryAndItsCopiesAreExempt(String type, String expected) {
    assertEquals(
        expected,
        Exemption.NO_POINTS.find(type, "renamed.cache.LocalCache$LocalManualCache"::equals));
  }
}

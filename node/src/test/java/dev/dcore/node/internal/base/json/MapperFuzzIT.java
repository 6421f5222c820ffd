package dev.dcore.node.internal.base.json;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Searches the target of [MapperFuzzTest], guided by coverage.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
class MapperFuzzIT {
  private static final MapperFuzzTest TARGET = new MapperFuzzTest();

  @MethodSource("seeds")
  @FuzzTest(maxDuration = "60s")
  void noInputBreaksTheContract(byte[] input) {
    boolean _ = TARGET.accepts(input);
  }

  static Stream<Arguments> seeds() {
    return TARGET.seeds();
  }
}

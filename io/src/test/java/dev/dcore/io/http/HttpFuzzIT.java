package dev.dcore.io.http;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Searches the target of [HttpFuzzTest], guided by coverage.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
class HttpFuzzIT {
  private static final HttpFuzzTest TARGET = new HttpFuzzTest();

  @MethodSource("seeds")
  @FuzzTest(maxDuration = "60s")
  void noInputBreaksTheContract(byte[] input) {
    boolean _ = TARGET.accepts(input);
  }

  static Stream<Arguments> seeds() {
    return TARGET.seeds();
  }
}

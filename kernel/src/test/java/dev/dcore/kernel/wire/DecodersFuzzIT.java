package dev.dcore.kernel.wire;

import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Uses coverage-guided fuzzing to find input that makes a decoder violate its contract.
///
/// The search is not deterministic, so only `soak` runs it. It needs its own JVM because Jazzer
/// rewrites classes. Failing inputs are saved to `DecodersFuzzITInputs` in the test resources.
/// Commit them with the fix, and [HostileBytesTest] will replay them in every `check`.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
class DecodersFuzzIT {
  @MethodSource("seeds")
  @FuzzTest(maxDuration = "90s")
  void noBytesBreakADecoder(byte[] input) {
    HostileDecoder.decodeChosen(input);
  }

  static Stream<Arguments> seeds() {
    return HostileDecoder.seeds().map(seed -> arguments((Object) seed));
  }
}

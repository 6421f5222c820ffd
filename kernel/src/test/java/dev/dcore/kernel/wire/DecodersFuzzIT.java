package dev.dcore.kernel.wire;

import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Looks for bytes that make a decoder break its promise, guided by the code they reach.
///
/// The search is not repeatable, so only `soak` runs it. It has a JVM of its own, since Jazzer
/// rewrites classes. It writes what it finds to `DecodersFuzzITInputs` among the test resources:
/// commit that with the fix, and [HostileBytesTest] replays it in every `check`.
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

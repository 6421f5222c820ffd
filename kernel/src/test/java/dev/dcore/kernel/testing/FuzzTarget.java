package dev.dcore.kernel.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.Arguments;

/// A parser of untrusted bytes, and the contract that it must keep for any input.
///
/// A subclass inherits tests that mutate its valid inputs, in the same way in every `check`. In
/// `soak`, a class with Jazzer's `@FuzzTest` also searches the target, guided by coverage. Jazzer
/// saves each failing input to a file. Commit it with the fix, in the resource directory `<that
/// class>Inputs`, and these tests replay it.
@Tag("slow")
public abstract class FuzzTarget {
  private static final int MUTATIONS = Soak.size("dcore.mutations", 1_500, 100_000);

  /// Boundary values and delimiters, which changes of single bytes rarely produce.
  private static final List<String> TOKENS =
      List.of(
          "-1",
          "0",
          "2147483647",
          "4294967496",
          "99999999999999999999",
          "3ffffff",
          "1e999",
          "1e99999999999",
          "null",
          "[]",
          "{}",
          "\"\"",
          "\\ud800",
          "\r\n",
          "%",
          ";",
          ",",
          " ");

  private final Class<?> search;

  /// @param search the class with the `@FuzzTest`
  protected FuzzTarget(Class<?> search) {
    this.search = search;
  }

  /// Returns the inputs from which mutations start.
  protected abstract List<byte[]> validInputs();

  /// Returns whether the parser accepts the input, and throws if the parser breaks its contract.
  protected abstract boolean accepts(byte[] input);

  /// Returns the valid inputs as the arguments of a `@FuzzTest`.
  public final Stream<Arguments> seeds() {
    return validInputs().stream().map(input -> Arguments.of((Object) input));
  }

  /// Returns a small size of reads in which to deliver the input. It depends only on the input, so
  /// a failure replays.
  protected static int pieceBytes(byte[] input) {
    return 1 + Math.floorMod(Arrays.hashCode(input), 23);
  }

  /// Converts each character to one byte.
  protected static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  @Test
  protected final void validInputsAreAccepted() {
    validInputs().forEach(input -> assertTrue(check(input), () -> shown(input)));
  }

  @Test
  @Tag("soak")
  protected final void mutationsAndEarlierFindingsKeepTheContract() throws IOException {
    Fuzzing.replayFindings(search, this::accepts);
    Choice choice = Choices.seeded(Soak.FRESH_SEED, "hostile").choice("mutation");
    List<byte[]> valid = validInputs();
    int accepted = 0;
    for (int i = 0; i < MUTATIONS; i++) {
      byte[] good = valid.get(i % valid.size());
      accepted +=
          check(choice.below(2) == 0 ? Fuzzing.mutated(good, choice) : withToken(good, choice))
              ? 1
              : 0;
    }
    assertTrue(accepted > 0 && accepted < MUTATIONS, "both outcomes must occur");
  }

  /// Replaces up to three bytes with a token.
  private static byte[] withToken(byte[] good, Choice choice) {
    int at = choice.below(good.length);
    String token = TOKENS.get(choice.below(TOKENS.size()));
    return bytes(
        new StringBuilder(new String(good, ISO_8859_1))
            .replace(at, at + choice.below(4), token)
            .toString());
  }

  private boolean check(byte[] input) {
    return assertDoesNotThrow(
        () -> accepts(input),
        () -> "with -Ddcore.seeds.fresh=" + Soak.FRESH_SEED + ", the input " + shown(input));
  }

  /// Formats the input with Java's octal escapes.
  private static String shown(byte[] input) {
    StringBuilder text = new StringBuilder();
    for (byte each : input) {
      text.append(
          each >= ' ' && each != '\\' ? Character.toString(each) : "\\%03o".formatted(each));
    }
    return text.toString();
  }
}

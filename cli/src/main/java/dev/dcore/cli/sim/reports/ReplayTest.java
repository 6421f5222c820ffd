package dev.dcore.cli.sim.reports;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.sim.campaign.runner.Shrunk;
import dev.dcore.sim.shrink.Attempt;
import java.util.stream.Collectors;

/// Generates the source of a JUnit test, for `--junit`. The test replays a failed simulation that
/// has been shrunk, so that only the random choices that cause the failure remain. These choices
/// are called *surprises*.
///
/// @param inPackage the package of the test; empty for the unnamed package
/// @param body the statements that perform one run. They use the variables `seed` and `choices`,
///   and throw if it fails
public record ReplayTest(String inPackage, Shrunk shrunk, String body) {
  /// Generates the tests for one kind of target.
  public interface Generator {
    /// @throws CommandFailed if the simulated code is not accessible from a test
    ReplayTest test(Shrunk shrunk) throws CommandFailed;
  }

  public String source(String name) {

    return """
    %s%simport dev.dcore.sim.runtime.ParallelSeeds;
    import dev.dcore.sim.runtime.RunChoices;
    import java.util.List;
    import org.junit.jupiter.api.Test;

    /// %s failed as follows:
    ///
    /// ```text
    %s/// ```
    ///
    /// To replay it: `%s`
    class %s {
      private static final long SEED = %sL;

      /// How many seeds to try if the code has changed so that the surprises no longer occur.
      private static final int SEARCHED_SEEDS = 100;

      /// The random draws that cause the failure. All others take their fault-free values.
      private static final List<String> SURPRISES =
          List.of(%s);

      @Test
      void thisRunPasses() {
        RunChoices saved = RunChoices.only(SURPRISES);
        run(SEED, saved);
        if (saved.warnIfStale()) {
          System.err.println("dcore: searching for the failure again");
          ParallelSeeds.check(
              ParallelSeeds.chosen(SEED, SEARCHED_SEEDS),
              seed -> "this test and -Ddcore.seed=" + seed,
              seed -> run(seed, RunChoices.plain()));
        }
      }

      private static void run(long seed, RunChoices choices) {
        %s
      }
    }
    """
        .formatted(
            inPackage.isEmpty() ? "" : "package " + inPackage + ";\n\n",
            body.contains("assertEquals")
                ? "import static org.junit.jupiter.api.Assertions.assertEquals;\n\n"
                : "",
            shrunk.plan().title(shrunk.seed()),
            comment(),
            shrunk.plan().replay(shrunk.seed()),
            name,
            shrunk.seed(),
            shrunk.smallest().surprises().stream()
                .map(each -> "\n          \"" + each + '"')
                .collect(Collectors.joining(",")),
            body);
  }

  private String comment() {
    return shrunk.smallest().wholeStory().stream()
        .map(Attempt.Happened::toString)
        .collect(Collectors.joining("\n"))
        .replace("\\u", "\\ u") // Unicode escapes apply even in comments.
        .lines()
        .map(line -> "/// " + line + "\n")
        .collect(Collectors.joining());
  }
}

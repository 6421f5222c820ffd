package dev.dcore.cli.chaos;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.node.admin.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore chaos random`.
@Command(
    name = "random",
    description = {
      "Injects random faults while clients use the store.",
      "Checks that no acknowledged write is lost and that the history is linearizable. "
          + "Exits 1 if a check or an --expect condition fails."
    })
final class RandomCommand extends AskingCommand {
  private static final int SEEDS = 1_000_000;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "Random seed. The same seed injects the same faults (default: a new seed each time).")
  private @Nullable Long seed;

  @Option(
      names = "--for",
      paramLabel = "TIME",
      defaultValue = "1m",
      description = "How long to inject faults (default: ${DEFAULT-VALUE}).")
  private Duration lasts = Duration.ZERO;

  @Option(
      names = "--expect",
      paramLabel = "CONDITION",
      description =
          "A condition that the run must meet, such as 'kv.p99 < 500ms'; repeatable. "
              + "Metrics: kv.p50, kv.p99, kv.max, kv.reads, kv.writes, kv.errors and kv.lost; "
              + "with --protocol, also app.answers and app.errors.")
  private List<String> expected = List.of();

  @Option(
      names = "--protocol",
      description =
          "Also sends requests to the protocol of `dcore up --app`, as the clients in its "
              + "simulate do, and checks the answers against their model.")
  private boolean protocol;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    List<Expectation> expectations;
    try {
      expectations = expected.stream().map(Expectation::parse).toList();
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
    if (!protocol && expectations.stream().anyMatch(it -> it.metric().startsWith("app."))) {
      throw CommandFailed.usage("a condition on app.answers or app.errors needs --protocol");
    }
    long runSeed = seed == null ? System.currentTimeMillis() % SEEDS : seed;
    System.err.println("seed " + runSeed + ", for " + SpanConverter.text(lasts.toMillis()));
    RandomRun.Outcome outcome;
    try (Interrupts _ = Interrupts.to(this::interrupted)) {
      outcome = new RandomRun(agents, runSeed, lasts, protocol, System.err::println).run();
    }
    List<String> missed = new ArrayList<>();
    for (int i = 0; i < expectations.size(); i++) {
      if (!expectations.get(i).isMet(outcome.figures())) {
        missed.add(expected.get(i));
      }
    }
    JsonObject answer =
        new JsonObject()
            .with("seed", runSeed)
            .with("figures", outcome.figures())
            .with("linearizable", outcome.violation().isEmpty())
            .with("missed", missed);
    int _ = output.lines(answer, _ -> text(outcome, missed));
    return outcome.passed() && missed.isEmpty() ? 0 : 1;
  }

  /// Clears all faults on Ctrl-C.
  ///
  /// @return the exit code
  private int interrupted() {
    try {
      var _ = new ChaosClient(agents).heal();
      System.err.println("cleared all faults; `dcore up --detach` restarts any killed agents");
    } catch (CommandFailed e) {
      System.err.println("dcore: " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return 1;
  }

  private static String text(RandomRun.Outcome outcome, List<String> missed) {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, Double> each : outcome.figures().entrySet()) {
      boolean time = Expectation.TIMES.contains(each.getKey());
      text.append(
          String.format(
              Locale.ROOT,
              time ? "%-11s %8.1f ms\n" : "%-11s %6.0f\n",
              each.getKey(),
              each.getValue()));
    }
    text.append(
        outcome.violation().isEmpty()
            ? "all answers are linearizable\n"
            : outcome.violation() + "\n");
    missed.forEach(each -> text.append("NOT as expected: ").append(each).append('\n'));
    return text.toString();
  }
}

package dev.dcore.cli.chaos;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.node.Chaos;
import dev.dcore.node.internal.operations.chaos.ChaosApi.Injected;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/// The base class for `dcore chaos` commands that inject one fault.
abstract class FaultCommand extends AskingCommand {
  @Option(
      names = "--force",
      description =
          "Injects the fault even if the voters lose their majority, which makes the store "
              + "unavailable.")
  private boolean force;

  /// Returns the fault in the syntax that [Fault#parse] reads.
  abstract String fault();

  Duration lasts() {
    return Chaos.LASTS;
  }

  /// A command whose fault expires automatically.
  abstract static class Timed extends FaultCommand {
    @Option(
        names = "--for",
        paramLabel = "TIME",
        defaultValue = "1m",
        description = "How long the fault lasts (default: ${DEFAULT-VALUE}).")
    private Duration lasts = Duration.ZERO;

    @Override
    final Duration lasts() {
      return lasts;
    }
  }

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return output.line(begin(new ChaosClient(agents)), FaultCommand::text);
  }

  /// Parses the fault and injects it.
  final Injected begin(ChaosClient chaos) throws CommandFailed, InterruptedException {
    Fault fault;
    try {
      fault = Fault.parse(fault());
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
    return chaos.begin(fault, lasts(), force);
  }

  private static String text(Injected injected) {
    String fault = injected.fault();
    return (Fault.parse(fault) instanceof Fault.Kill
            ? fault + ": `dcore chaos restart` starts it again"
            : fault + " for " + SpanConverter.text(injected.lasts().toMillis()))
        + missing(injected.missing());
  }

  /// Returns a message suffix that lists the agents that were not notified, if any.
  static String missing(List<String> missing) {
    return missing.isEmpty()
        ? ""
        : "; could not notify these agents: " + String.join(", ", missing);
  }
}

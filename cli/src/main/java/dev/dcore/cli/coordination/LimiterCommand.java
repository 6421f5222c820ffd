package dev.dcore.cli.coordination;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.node.internal.coordination.limiter.LimiterApi;
import java.math.BigDecimal;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore limiter`.
@Command(
    name = "limiter",
    description = "Limits a rate across all programs in the cluster.",
    subcommands = {
      LimiterCommand.Acquire.class,
      LimiterCommand.Show.class,
      LimiterCommand.SetRate.class,
      LimiterCommand.Reset.class
    })
public final class LimiterCommand extends CommandGroup {
  abstract static class NamedCommand extends AskingCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the rate limiter.")
    String name = "";

    int print(LimiterApi.Shown shown) throws CommandFailed {
      String rate = BigDecimal.valueOf(shown.rate()).stripTrailingZeros().toPlainString();
      String source = shown.set() ? "set" : "declared";
      return output.line(
          shown,
          _ ->
              "%s: %s per second, burst %s (%s); %s available"
                  .formatted(shown.name(), rate, shown.burst(), source, shown.available()));
    }
  }

  @Command(name = "acquire", description = "Takes a permit, or exits with 1 if there is none.")
  static final class Acquire extends NamedCommand {
    /// The longest pause between two requests, so that a raised rate is noticed.
    private static final long PAUSE_MILLIS_MAX = 1_000;

    @Option(
        names = "--rate",
        paramLabel = "N",
        description = "Permits per second, unless the limiter has another rate. Needs --burst.")
    private @Nullable Double rate;

    @Option(names = "--burst", paramLabel = "N", description = "Most permits at once.")
    private @Nullable Integer burst;

    @Option(
        names = "--wait",
        paramLabel = "TIME",
        converter = HoldingCommand.TimeoutConverter.class,
        description = "Maximum time to wait for a permit, such as 30s (default: 0).")
    private Duration wait = Duration.ZERO;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      long startNanos = System.nanoTime();
      while (true) {
        LimiterApi.Acquired answer =
            agents.callStore(LimiterApi.ACQUIRE, new LimiterApi.Acquire(name, rate, burst));
        long leftMillis = wait.minusNanos(System.nanoTime() - startNanos).toMillis();
        if (answer.acquired() || leftMillis <= 0) {
          String refusal = "the limit is reached; try again in " + answer.retryMillis() + " ms";
          return print(answer, answer.acquired(), "acquired", refusal);
        }
        Thread.sleep(Math.min(leftMillis, Math.clamp(answer.retryMillis(), 1, PAUSE_MILLIS_MAX)));
      }
    }
  }

  @Command(name = "show", description = "Shows the rate, and the permits that are left.")
  static final class Show extends NamedCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return print(agents.callStore(LimiterApi.SHOW, new LimiterApi.Named(name)));
    }
  }

  @Command(name = "set", description = "Sets a rate that overrides the one that programs declare.")
  static final class SetRate extends NamedCommand {
    @Option(
        names = "--rate",
        paramLabel = "N",
        required = true,
        description = "Permits per second.")
    private double rate;

    @Option(
        names = "--burst",
        paramLabel = "N",
        required = true,
        description = "Most permits at once.")
    private int burst;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return print(agents.callStore(LimiterApi.SET, new LimiterApi.SetRate(name, rate, burst)));
    }
  }

  @Command(name = "reset", description = "Removes the rate that was set.")
  static final class Reset extends NamedCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      LimiterApi.WasReset answer = agents.callStore(LimiterApi.RESET, new LimiterApi.Named(name));
      return print(answer, answer.reset(), "reset " + name, "no rate is set for " + name);
    }
  }
}

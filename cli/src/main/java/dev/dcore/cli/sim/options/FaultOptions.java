package dev.dcore.cli.sim.options;

import static dev.dcore.cli.sim.options.Usage.require;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultChoice.Strength;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.runtime.Preemption;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that control fault injection and thread preemption when a source file is simulated.
public final class FaultOptions {
  @Option(
      names = "--faults",
      paramLabel = "KINDS",
      description =
          "Faults to inject, such as crash,partition; or all, or none (default: all that "
              + "the file does not exclude).")
  private @Nullable String faults;

  @Option(
      names = "--strength",
      paramLabel = "STRENGTH",
      description =
          "Number and length of faults: light, mixed or heavy (default: mixed, which varies "
              + "by seed).")
  private @Nullable Strength strength;

  @Option(
      names = "--preempt",
      paramLabel = "WHERE",
      description =
          "Where a program's threads can be preempted: synchronization (default), fields (also "
              + "at plain fields; slower), or none.")
  private @Nullable Preemption preemption;

  /// Applies `--quiet`, which disables all faults, and returns these options.
  public FaultOptions disabledIf(boolean quiet) throws CommandFailed {
    if (quiet) {
      require(!isSet(), "use --quiet or --faults and --strength, not both");
      faults = "none";
    }
    return this;
  }

  /// Returns whether `--faults` or `--strength` was given.
  public boolean isSet() {
    return faults != null || strength != null;
  }

  /// Returns whether `--preempt` was given.
  public boolean isPreemptionSet() {
    return preemption != null;
  }

  public Preemption preemption() {
    return preemption == null ? Preemption.SYNCHRONIZATION : preemption;
  }

  public FaultChoice choice() throws CommandFailed {
    Strength chosen = strength == null ? Strength.MIXED : strength;
    List<FaultKind> kinds = new ArrayList<>();
    List<String> words = faults == null ? List.of() : List.of(faults.split(",", -1));
    for (String argument : words) {
      String word = argument.strip().toLowerCase(Locale.ROOT).replace('_', '-').replace(' ', '-');
      switch (word) {
        case "none" -> {
          require(words.size() == 1, "--faults cannot combine none with other kinds");
          return new FaultChoice(List.of(), Strength.NONE);
        }
        case "all" -> kinds.addAll(EnumSet.complementOf(EnumSet.copyOf(FaultPlan.ON_REQUEST)));
        case "" -> {}
        default -> kinds.add(kind(word));
      }
    }
    require(
        faults == null || !kinds.isEmpty(),
        "--faults is empty: pass a list of fault kinds, all, or none");
    return new FaultChoice(kinds, chosen);
  }

  private static FaultKind kind(String word) throws CommandFailed {
    List<String> known = new ArrayList<>();
    for (FaultKind each : FaultKind.values()) {
      if (TargetPlan.faultName(each).equals(word)) {
        return each;
      }
      known.add(TargetPlan.faultName(each));
    }
    throw CommandFailed.unknown("fault", word, known);
  }
}

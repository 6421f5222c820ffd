package dev.dcore.cli.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.released.Promises;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Range;

/// Extracts the parts of commands that scripts depend on: names, aliases, options, parameters and
/// environment variables.
///
/// Most facts describe what a command accepts, and must not be removed. Facts that start with
/// `requires` describe mandatory input, and must not be added to a released command.
public final class CommandFacts {
  private static final String REQUIRES = "requires ";

  /// Represents this number of values or more.
  private static final int MANY = 5;

  private CommandFacts() {}

  /// Returns the facts of a command and all its subcommands.
  public static Promises of(CommandLine command) {
    Promises promises = new Promises();
    add(command.getCommandSpec().qualifiedName(), command.getCommandSpec(), promises);
    return promises;
  }

  /// Fails if the current commands break a promise that any release has recorded in `file`.
  public static void assertKept(String file, Promises today) throws IOException {
    today.recordIfAsked(file);
    for (Map.Entry<String, Promises> release : Promises.released(file).entrySet()) {
      assertEquals(
          "",
          String.join("\n", breaks(release.getValue(), today)),
          "scripts written for " + release.getKey() + " rely on these");
    }
  }

  /// Returns the released promises that the current commands break, each as `COMMAND: FACT`.
  public static List<String> breaks(Promises released, Promises today) {
    List<String> breaks = new ArrayList<>(released.missingFrom(today));
    breaks.removeIf(each -> each.contains(": " + REQUIRES));
    for (String command : released.subjects()) {
      today.of(command).stream()
          .filter(fact -> fact.startsWith(REQUIRES) && !released.of(command).contains(fact))
          .forEach(fact -> breaks.add(command + ": never " + fact));
    }
    return breaks;
  }

  /// @param name the command as typed; its facts are also recorded under each alias
  private static void add(String name, CommandSpec command, Promises promises) {
    promises.add(name, "exists");
    for (String alias : command.aliases()) {
      promises.add(name, "has the alias " + alias);
    }
    command.options().forEach(option -> promises.addAll(name, facts(command, option)));
    promises.addAll(name, parameters(command.positionalParameters()));
    for (ArgGroupSpec group : command.argGroups()) {
      if (group.multiplicity().min() > 0 && group.positionalParameters().isEmpty()) {
        promises.add(name, REQUIRES + "a choice from a group");
      } else if (group.exclusive() && !group.positionalParameters().isEmpty()) {
        group
            .options()
            .forEach(each -> promises.add(name, each.longestName() + " replaces a parameter"));
      }
    }
    command
        .subcommands()
        .forEach((word, each) -> add(name + " " + word, each.getCommandSpec(), promises));
  }

  private static List<String> facts(CommandSpec command, OptionSpec option) {
    List<String> facts = new ArrayList<>();
    for (String name : option.names()) {
      counts(option.arity()).forEach(count -> facts.add(name + " takes " + count));
    }
    String name = option.longestName();
    if (option.negatable()) {
      facts.add(command.negatableOptionTransformer().makeNegative(name, command) + " takes 0");
    }
    if (option.isMultiValue()) {
      facts.add(name + " can be repeated");
    }
    if (!option.splitRegex().isEmpty()) {
      facts.add(name + " is split at " + option.splitRegex());
    }
    if (option.required() && option.group() == null) {
      facts.add(REQUIRES + name);
    }
    if (command.findOption("--config") != null && !option.usageHelp()) {
      facts.add("reads DCORE_" + name.substring(2).replace('-', '_').toUpperCase(Locale.ROOT));
    }
    facts.addAll(choices(name, option));
    return facts;
  }

  private static List<String> parameters(List<PositionalParamSpec> parameters) {
    List<String> facts = new ArrayList<>();
    int least = 0;
    int most = 0;
    for (PositionalParamSpec each : parameters) {
      least +=
          each.group() == null || each.group().multiplicity().min() > 0 ? each.arity().min() : 0;
      most +=
          each.isMultiValue() && each.index().max() >= MANY
              ? MANY
              : Math.min(each.arity().max(), MANY);
      facts.addAll(choices("parameter " + each.index(), each));
    }
    counts(Range.valueOf(least + ".." + most)).forEach(count -> facts.add("parameters: " + count));
    return facts;
  }

  private static List<String> counts(Range arity) {
    List<String> counts = new ArrayList<>();
    for (int count = arity.min(); count <= Math.min(arity.max(), MANY); count++) {
      counts.add(count == MANY ? "many" : Integer.toString(count));
    }
    return counts;
  }

  /// Returns one fact for each value that an enum argument accepts.
  private static List<String> choices(String name, ArgSpec argument) {
    List<String> facts = new ArrayList<>();
    if (argument.completionCandidates() != null) {
      for (String choice : argument.completionCandidates()) {
        facts.add(name + " can be " + choice.toLowerCase(Locale.ROOT));
      }
    }
    return facts;
  }
}

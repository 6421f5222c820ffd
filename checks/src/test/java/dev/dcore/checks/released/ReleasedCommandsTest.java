package dev.dcore.checks.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.Main;
import dev.dcore.cli.released.CommandFacts;
import dev.dcore.kernel.released.Promises;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Checks that every released command, option and environment variable still exists. `bench` is
/// tested in its own module.
class ReleasedCommandsTest {
  private static final String FILE = "commands.txt";
  private static final Path ROOT = Path.of("..");

  /// An arm of the `case` at the end of the launcher.
  private static final Pattern ARM = Pattern.compile("(?m)^  ([a-z'][-a-z' |]*)\\)");

  /// Matches a variable name as a whole Java string literal or in a shell expansion.
  private static final Pattern VARIABLE = Pattern.compile("(?:\"(?=\\w+\")|\\$\\{)(DCORE_[A-Z_]+)");

  @Test
  void everyReleasedCommandOptionAndVariableIsKept() throws IOException {
    Promises today = of(Main.commandLine(), ROOT);
    CommandFacts.assertKept(FILE, today);
  }

  @Test
  void aBreakIsFound() {
    assertEquals(List.of("c: --a takes 0"), breaks(command(option("--a", "0")), command()));
    assertEquals(
        List.of("c: --a takes 0"),
        breaks(command(option("--a", "0")), command(option("--a", "1"))));
    assertEquals(
        List.of("c: never requires --a"),
        breaks(command(), command(option("--a", "1").required(true))));
    assertEquals(List.of("c: parameters: 0"), breaks(parameter("0..1"), parameter("1")));
    assertEquals(List.of("c: parameters: 1"), breaks(parameter("0..1"), command()));
    assertEquals(List.of("c: has the alias d"), breaks(command().aliases("d"), command()));
    assertEquals(
        List.of("c sub: exists", "c sub: parameters: 0"),
        breaks(command().addSubcommand("sub", CommandSpec.create()), command()));
  }

  @Test
  void additionsAreAllowed() {
    assertEquals(List.of(), breaks(command(), command(option("--a", "1")).aliases("d")));
    assertEquals(
        List.of(),
        breaks(command(option("--a", "1").required(true)), command(option("--a", "0..1"))));
    assertEquals(List.of(), breaks(parameter("1"), parameter("0..1")));
    assertEquals(List.of(), breaks(command(), command().addSubcommand("sub", parameter("1"))));
  }

  /// @param root the root of the source tree
  static Promises of(CommandLine dcore, Path root) throws IOException {
    Promises promises = CommandFacts.of(dcore);
    // An option's variable is derived from the option's name, so it is in no source file.
    promises.addAll(
        "the environment",
        promises.subjects().stream()
            .flatMap(command -> promises.of(command).stream())
            .filter(fact -> fact.startsWith("reads "))
            .map(fact -> fact.replace("reads ", "has "))
            .toList());
    String launcher = Files.readString(root.resolve("dcore"));
    ARM.matcher(launcher.substring(launcher.lastIndexOf("\ncase ")))
        .results()
        .flatMap(arm -> Stream.of(arm.group(1).split(" \\| ")))
        .filter(word -> word.matches("[a-z]+"))
        .forEach(word -> promises.add("the launcher", "runs " + word));
    try (Stream<Path> cli = Files.walk(root.resolve("cli/src"));
        Stream<Path> scripts = Files.list(root.resolve("scripts"))) {
      Stream<Path> files = Stream.concat(cli, scripts);
      StringBuilder sources = new StringBuilder(launcher);
      for (Path file : files.filter(each -> isSource(root.relativize(each))).toList()) {
        sources.append(Files.readString(file));
      }
      VARIABLE
          .matcher(sources)
          .results()
          .forEach(found -> promises.add("the environment", "has " + found.group(1)));
    }
    return promises;
  }

  private static boolean isSource(Path file) {
    return file.toString().matches("cli/src/(main/.*\\.java|dist/bin/dcore)|scripts/.*\\.sh");
  }

  private static List<String> breaks(CommandSpec before, CommandSpec after) {
    return CommandFacts.breaks(
        CommandFacts.of(new CommandLine(before)), CommandFacts.of(new CommandLine(after)));
  }

  private static CommandSpec command(OptionSpec.Builder... options) {
    CommandSpec command = CommandSpec.create().name("c");
    Stream.of(options).forEach(option -> command.addOption(option.build()));
    return command;
  }

  private static OptionSpec.Builder option(String name, String arity) {
    return OptionSpec.builder(name).arity(arity);
  }

  private static CommandSpec parameter(String arity) {
    return command().addPositional(PositionalParamSpec.builder().index("0").arity(arity).build());
  }
}

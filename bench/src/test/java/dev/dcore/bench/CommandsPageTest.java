package dev.dcore.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/// `docs/commands.md` has the help text of every command, as `--help` prints it. The launcher
/// prints help from this page.
///
/// ```
/// ## dcore kv put
///
/// ```text
/// Usage: dcore kv put …
/// ```
///
/// ```
/// ```
class CommandsPageTest {
  private static final Path PAGE = Path.of("../docs/commands.md");
  private static final int WIDTH = 80;

  /// What follows this heading is written by hand: commands that the launcher runs itself.
  private static final String BY_HAND = "# Working on the project\n";

  private static final String HEAD =
      """
      # Commands

      The help text of every command. `./dcore help` prints the first one, `./dcore help kv put` that
      of `kv put`, and so does `./dcore kv put --help`.

      A test keeps this part of the page equal to the commands. To write it anew:
      `./dcore test -pl bench -Dtest=CommandsPageTest -Ddcore.golden=rewrite`.

      """;

  /// Fails when the page is another; `-Ddcore.golden=rewrite` makes it this one.
  @Test
  void thePageHasTheHelpOfEachCommand() throws IOException {
    CommandLine all = Main.commandLine().setUsageHelpAutoWidth(false).setUsageHelpWidth(WIDTH);
    StringBuilder page = new StringBuilder(HEAD);
    append(all, page);
    String written = Files.readString(PAGE);
    String now = page + written.substring(written.indexOf(BY_HAND));
    if ("rewrite".equals(System.getProperty("dcore.golden"))) {
      Files.writeString(PAGE, now);
    }
    assertEquals(
        Files.readString(PAGE),
        now,
        "to rewrite: ./dcore test -pl bench -Dtest=CommandsPageTest -Ddcore.golden=rewrite");
  }

  private static void append(CommandLine command, StringBuilder page) {
    page.append("## ")
        .append(command.getCommandSpec().qualifiedName())
        .append("\n\n```text\n")
        .append(command.getUsageMessage(Ansi.OFF))
        .append("```\n\n");
    command.getSubcommands().values().stream().distinct().forEach(each -> append(each, page));
  }
}

package dev.dcore.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.UsageMessageSpec;

/// Keeps two golden files in sync with the commands: the help that the launcher prints without a
/// build, and the manual's command list. The test is here because only this module has the `bench`
/// command.
@Tag("static")
class CommandsPageTest {
  private static final Path HELP = Path.of("../scripts/help.md");
  private static final Path MANUAL = Path.of("../docs/reference/cli.md");
  private static final int WIDTH = 80;
  private static final String REWRITE =
      "./dcore test -pl bench -Dtest=CommandsPageTest -Ddcore.golden=rewrite";

  /// The text after this heading is handwritten. It covers commands that the launcher runs itself.
  private static final String BY_HAND = "# Working on the project\n";

  private static final String FENCE = "```text\n";

  private static final String HEAD =
      """
      # Commands

      The help text of every command. `./dcore help` reads this file, so that it needs no build.

      The part before "Working on the project" is generated. To regenerate it, run
      `%s`.

      """
          .formatted(REWRITE);

  private final CommandLine all =
      Main.commandLine().setUsageHelpAutoWidth(false).setUsageHelpWidth(WIDTH);

  @Test
  void theLauncherHasTheHelpOfEachCommand() throws IOException {
    StringBuilder help = new StringBuilder(HEAD);
    append(all, help);
    assertGolden(HELP, help + byHand());
  }

  /// The list is the last `text` block on the page.
  @Test
  void theManualListsEachCommand() throws IOException {
    String built =
        all.getHelpSectionMap()
            .get(UsageMessageSpec.SECTION_KEY_COMMAND_LIST)
            .render(all.setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF)).getHelp());
    String byHand = byHand();
    int from = byHand.indexOf(FENCE) + FENCE.length();
    String ofTheLauncher = byHand.substring(from, byHand.indexOf("\n\n", from));
    String page = Files.readString(MANUAL);
    String prose = page.substring(0, page.lastIndexOf(FENCE));
    assertGolden(MANUAL, prose + FENCE + built.strip() + "\n\n" + ofTheLauncher + "\n```\n");
  }

  private static String byHand() throws IOException {
    String help = Files.readString(HELP);
    return help.substring(help.indexOf(BY_HAND));
  }

  private static void assertGolden(Path file, String now) throws IOException {
    if ("rewrite".equals(System.getProperty("dcore.golden"))) {
      Files.writeString(file, now);
    }
    assertEquals(Files.readString(file), now, "to rewrite: " + REWRITE);
  }

  private static void append(CommandLine command, StringBuilder help) {
    help.append("## ")
        .append(command.getCommandSpec().qualifiedName())
        .append("\n\n" + FENCE)
        .append(command.getUsageMessage(Ansi.OFF))
        .append("```\n\n");
    command.getSubcommands().values().stream().distinct().forEach(each -> append(each, help));
  }
}

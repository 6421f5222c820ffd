package dev.dcore.checks.manual;

import static dev.dcore.checks.manual.ManualPage.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Checks that every `./dcore …` command line in the documentation uses existing commands and
/// options. This also covers the command lines that no test can run.
@Tag("static")
class ManualCommandsTest {
  private static final Pattern NAMED =
      Pattern.compile("(?:\\./|bin/)dcore ([^ `\n|;)>&][^`\n|;)>&]*)");
  private static final Pattern OPTION = Pattern.compile("--?[a-z][a-z-]*");

  private static final CommandLine ALL = Main.commandLine();

  /// Commands that the launcher script implements itself.
  private static final Set<String> OF_THE_LAUNCHER =
      Set.of(
          "check",
          "test",
          "soak",
          "example",
          "fmt",
          "pictures",
          "install",
          "javadoc",
          "dist",
          "jdk",
          "help");

  @Test
  void pagesNameOnlyExistingCommandsAndOptions() throws IOException {
    List<Path> pages = new ArrayList<>();
    for (String folder : List.of("docs", "examples")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
        files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
      }
    }
    for (String page : List.of("README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md")) {
      pages.add(ROOT.resolve(page));
    }
    List<String> wrong = new ArrayList<>();
    for (Path page : pages) {
      complaints(Files.readString(page))
          .forEach(it -> wrong.add(ROOT.relativize(page) + ": " + it));
    }
    assertEquals(List.of(), wrong);
  }

  /// Returns the command lines in a text that name an unknown command or option.
  static List<String> complaints(String text) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (MatchResult named : NAMED.matcher(text).results().toList()) {
      String complaint = complaint(named.group(1).replaceFirst("\\s#\\s.*", "").strip());
      if (!complaint.isEmpty()) {
        wrong.add("./dcore " + named.group(1) + ": " + complaint);
      }
    }
    return wrong;
  }

  private static String complaint(String arguments) throws IOException {
    String[] words = arguments.split("\\s+", -1);
    if (words[0].isEmpty() || OF_THE_LAUNCHER.contains(words[0]) || !words[0].matches("[a-z-]+")) {
      return "";
    }
    if (words[0].equals("bench")) {
      return complaintOfBench(words);
    }
    CommandLine command = ALL;
    for (String word : words) {
      if (word.equals("--")) {
        return ""; // What follows is no option, as the command of a worker.
      }
      if (OPTION.matcher(word.replaceFirst("=.*", "")).matches()) {
        String option = word.replaceFirst("=.*", "");
        CommandLine.Model.CommandSpec spec = command.getCommandSpec();
        if (spec.findOption(option) == null && !spec.negatedOptionsMap().containsKey(option)) {
          return "no option " + option;
        }
      } else if (command.getSubcommands().containsKey(word)) {
        command = command.getSubcommands().get(word);
      } else if (command.getParent() == null) {
        return "no command " + word;
      }
    }
    return "";
  }

  /// Checks the options of `bench` against `scripts/help.md`, which a golden test keeps current.
  /// This module does not depend on the benchmark module.
  private static String complaintOfBench(String[] words) throws IOException {
    String reference = Files.readString(ROOT.resolve("scripts/help.md"));
    int start = reference.indexOf("Usage: dcore bench");
    String help = reference.substring(start, reference.indexOf("```", start));
    List<String> options = OPTION.matcher(help).results().map(MatchResult::group).toList();
    return Stream.of(words)
        .map(word -> word.replaceFirst("=.*", ""))
        .filter(word -> OPTION.matcher(word).matches() && !options.contains(word))
        .map(option -> "no option " + option)
        .findFirst()
        .orElse("");
  }
}

package dev.dcore.checks.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// A page of the manual, and the blocks of code that it shows.
///
/// @param text all of it
record ManualPage(Path file, String text, List<Block> blocks) {
  private static final Pattern FENCED =
      Pattern.compile("^```(sh|java)\\b *([^\n]*)\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);

  /// A text that has such blocks itself.
  private static final Pattern QUOTED =
      Pattern.compile("^````.*?^````$", Pattern.DOTALL | Pattern.MULTILINE);

  /// How a block is meant, by the words behind its opening fence.
  enum Kind {
    /// `sh`: runs in order, in one shell for the page.
    SHELL,
    /// `sh endless`: each line runs until Ctrl-C.
    ENDLESS,
    /// `sh long`: takes minutes, or rights, or installs something.
    LONG,
    /// `sh hosts`: on several machines, which `SeveralMachinesIT` has.
    HOSTS,
    /// `java`: a whole file.
    JAVA;

    static Kind of(String language, String word) {
      return switch (language + " " + word) {
        case "sh " -> SHELL;
        case "sh endless" -> ENDLESS;
        case "sh long" -> LONG;
        case "sh hosts" -> HOSTS;
        case "java " -> JAVA;
        default -> throw new AssertionError("no kind of block: " + language + " " + word);
      };
    }
  }

  record Block(Kind kind, String code) {
    /// The lines that are commands, without comments and blank lines.
    List<String> commands() {
      return code.lines()
          .map(line -> line.replaceFirst("(^|\\s)#\\s.*", "").strip())
          .filter(line -> !line.isEmpty())
          .toList();
    }
  }

  static ManualPage read(Path file) throws IOException {
    String text = Files.readString(file);
    List<Block> blocks = new ArrayList<>();
    String shown = QUOTED.matcher(text).replaceAll("");
    for (MatchResult block : FENCED.matcher(shown).results().toList()) {
      blocks.add(new Block(Kind.of(block.group(1), block.group(2).strip()), block.group(3)));
    }
    return new ManualPage(file, text, blocks);
  }

  String name() {
    return file.getFileName().toString().replace(".md", "");
  }

  /// Whether there is something to run.
  boolean runs() {
    return blocks.stream()
        .anyMatch(block -> block.kind() != Kind.LONG && block.kind() != Kind.HOSTS);
  }
}

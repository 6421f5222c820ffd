package dev.dcore.checks.manual;

import dev.dcore.testbed.maven.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A page of the manual and its examples.
///
/// A `text output` block is the expected output of the preceding example. A program without such a
/// block must print exactly the trailing comments of its `println` lines. Commands without such a
/// block only have to succeed.
///
/// @param name for example `README`, `store` for `docs/guides/store.md`, or `examples/api` for that
///   example's page
record ManualPage(String name, String text, List<Block> blocks) {
  static final Path ROOT = Path.of("").toAbsolutePath().getParent();

  /// Matches a fenced block. A block with a longer fence may contain nested blocks.
  private static final Pattern FENCED =
      Pattern.compile("^(```+)([^\n]*)\n(.*?)^\\1$", Pattern.DOTALL | Pattern.MULTILINE);

  private static final Pattern PRINTED = Pattern.compile("\\bprintln\\b.*; // (.*)");

  /// How a block is run. The info string after the opening fence selects the kind.
  enum Kind {
    /// `sh`: all such blocks of a page run in order in the same shell.
    SHELL,
    /// `sh long`: like `sh`, but runs only in `soak`.
    LONG,
    /// `sh endless`: one command, which gets Ctrl-C once it has printed its output.
    ENDLESS,
    /// `sh background`: like `sh endless`, but the rest of the page runs before the Ctrl-C. Such a
    /// page binds the examples' ports, so it runs only in `soak`.
    BACKGROUND,
    /// `sh hosts`: needs several machines, and is not run here; see `ProceduresIT`.
    HOSTS,
    /// `java`: a whole file. Its `main` or its tests are run.
    JAVA;

    static Kind of(String info) {
      return switch (info) {
        case "sh" -> SHELL;
        case "sh long" -> LONG;
        case "sh endless" -> ENDLESS;
        case "sh background" -> BACKGROUND;
        case "sh hosts" -> HOSTS;
        case "java" -> JAVA;
        default -> throw new IllegalArgumentException("no kind of block: " + info);
      };
    }
  }

  /// @param line the line number of the opening fence
  record Block(String page, int line, Kind kind, String code, Optional<ShownOutput> shown) {
    /// @throws AssertionError if the output differs from what the page shows
    void compare(String printed) {
      if (shown.isPresent() && !shown.get().matches(printed)) {
        throw new AssertionError(
            place() + " shows:\n" + shown.get().text() + "\nbut the example printed:\n" + printed);
      }
    }

    String place() {
      return page + ", line " + line;
    }

    private Block showing(String output) {
      return new Block(page, line, kind, code, Optional.of(new ShownOutput(output)));
    }
  }

  /// Returns the README, followed by the pages in `docs` and `examples`.
  static List<ManualPage> all() throws IOException {
    return all(ROOT);
  }

  /// As [#all()], in another checkout.
  static List<ManualPage> all(Path root) throws IOException {
    List<ManualPage> pages = new ArrayList<>();
    pages.add(parse("README", Files.readString(root.resolve("README.md"))));
    for (var page : Manual.pages(root).entrySet()) {
      pages.add(parse(page.getKey(), Files.readString(page.getValue())));
    }
    try (Stream<Path> examples = Files.list(root.resolve("examples"))) {
      for (Path folder : examples.sorted().toList()) {
        Path page = folder.resolve("README.md");
        if (Files.exists(page)) {
          pages.add(parse("examples/" + folder.getFileName(), Files.readString(page)));
        }
      }
    }
    return pages;
  }

  static ManualPage readme() throws IOException {
    return parse("README", Files.readString(ROOT.resolve("README.md")));
  }

  /// Returns the page with this name from `docs`.
  static ManualPage named(String name) throws IOException {
    return parse(name, Files.readString(Manual.page(name)));
  }

  static ManualPage parse(String name, String text) {
    List<Block> blocks = new ArrayList<>();
    int endOfExample = -1;
    for (MatchResult fenced : FENCED.matcher(text).results().toList()) {
      String info = fenced.group(2).strip();
      String content = fenced.group(3);
      int line = (int) text.substring(0, fenced.start()).lines().count() + 1;
      String place = name + ", line " + line;
      if (info.matches("(sh|java)\\b.*")) {
        Block block = new Block(name, line, Kind.of(info), content, Optional.empty());
        blocks.add(block.kind() == Kind.JAVA ? block.showing(printedComments(content)) : block);
        endOfExample = fenced.end();
      } else if (info.equals("text output")) {
        if (endOfExample < 0 || blocks.getLast().kind() == Kind.HOSTS) {
          throw new IllegalArgumentException(place + ": no example that runs has this output");
        }
        blocks.add(blocks.removeLast().showing(content));
        endOfExample = -1;
      } else if (endOfExample >= 0 && text.substring(endOfExample, fenced.start()).isBlank()) {
        throw new IllegalArgumentException(place + ": mark an example's output `text output`");
      }
    }
    return new ManualPage(name, text, List.copyOf(blocks));
  }

  private static String printedComments(String program) {
    return PRINTED
        .matcher(program)
        .results()
        .map(comment -> comment.group(1))
        .collect(Collectors.joining("\n"));
  }

  /// Returns group 1 of the first match in the page's text.
  String find(String regex) {
    return Pattern.compile(regex)
        .matcher(text)
        .results()
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " has no match for " + regex))
        .group(1);
  }

  List<Block> blocks(Kind kind) {
    return blocks.stream().filter(block -> block.kind() == kind).toList();
  }
}

package dev.dcore.cli.sim.lessons;

import dev.dcore.cli.command.CommandFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An exercise of `dcore sim lessons`: a protocol with one bug. It is parsed from Markdown:
///
/// ````text
/// # Bank: a coin arrives twice
///
/// What the protocol promises.
///
/// ```java
/// class Bank implements Service {
/// ...
/// ```
///
/// ## Hint
/// Any number of these sections.
///
/// ## Answer
/// What is wrong, and how to fix it:
///
/// ```diff
/// -      received++;
/// +      if (known.add(number)) received++;
/// ```
/// ````
///
/// @param name the name of the class and its file
/// @param source the source with the bug
/// @param answer the explanation, including the diff
/// @param fixedSource the source with the diff applied
record Lesson(
    String name,
    String title,
    String promise,
    String source,
    List<String> hints,
    String answer,
    String fixedSource) {
  private static final Pattern TEXT =
      Pattern.compile("\\s*# (\\w+): ([^\n]+)\n(.*?)\n```java\n(.*?)```\n(.*)", Pattern.DOTALL);
  private static final Pattern DIFF = Pattern.compile("```diff\n(.*?)```", Pattern.DOTALL);

  Lesson {
    hints = List.copyOf(hints);
  }

  /// Parses a lesson from its Markdown text.
  ///
  /// @param file the file name to use in error messages
  static Lesson parse(String file, String text) throws CommandFailed {
    Matcher parts = TEXT.matcher(text.replace("\r\n", "\n") + "\n");
    if (!parts.matches()) {
      throw new CommandFailed(
          file + " is not a lesson: it must start with `# Name: title` and have a ```java block");
    }
    List<String> hints = new ArrayList<>();
    String answer = "";
    for (String section : parts.group(5).split("(?m)^## ", -1)) {
      if (section.startsWith("Hint")) {
        hints.add(section.substring("Hint".length()).strip());
      } else if (section.startsWith("Answer")) {
        answer = section.substring("Answer".length()).strip();
      } else if (!section.isBlank()) {
        String heading = section.lines().findFirst().orElse("");
        throw new CommandFailed(
            file + ": a section must be named Hint or Answer, not \"" + heading + "\"");
      }
    }
    String source = parts.group(4);
    return new Lesson(
        parts.group(1),
        parts.group(2).strip(),
        parts.group(3).strip(),
        source,
        hints,
        answer,
        fixedSource(file, source, answer));
  }

  /// Applies the diff in the answer to the source, and returns the fixed source.
  private static String fixedSource(String file, String source, String answer)
      throws CommandFailed {
    Matcher diff = DIFF.matcher(answer);
    if (!diff.find()) {
      throw new CommandFailed(file + ": the answer needs a ```diff block with the fix");
    }
    String fixedSource = source;
    for (String hunk : diff.group(1).split("(?m)^@@.*\n", -1)) {
      String oldLines = side(hunk, '-');
      int at = fixedSource.indexOf(oldLines);
      if (oldLines.isEmpty() || at < 0 || fixedSource.indexOf(oldLines, at + 1) >= 0) {
        throw new CommandFailed(
            file
                + ": these lines of the answer must occur exactly once in the source:\n"
                + oldLines.stripTrailing());
      }
      fixedSource =
          fixedSource.substring(0, at)
              + side(hunk, '+')
              + fixedSource.substring(at + oldLines.length());
    }
    return fixedSource;
  }

  /// Returns the old (`-`) or new (`+`) side of a hunk, including its context lines.
  private static String side(String diff, char sign) {
    StringBuilder side = new StringBuilder();
    diff.lines()
        .filter(line -> line.isEmpty() || line.charAt(0) == ' ' || line.charAt(0) == sign)
        .forEach(line -> side.append(line.isEmpty() ? "" : line.substring(1)).append('\n'));
    return side.toString();
  }

  String file() {
    return name + ".java";
  }
}

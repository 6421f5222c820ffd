package dev.dcore.cli;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.internal.base.TypedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses a file with one option per line: `NAME = VALUE`, `NAME: VALUE`, `NAME VALUE`, or just
/// `NAME` for a flag.
///
/// - Names are case-insensitive. Leading dashes are optional, and `_` is equivalent to `-`.
/// - `#` at the beginning of a line or after a space begins a comment.
/// - A value may be quoted to preserve `#` and spaces. There are no escape sequences.
final class OptionsFile {
  /// Maximum file size. It is generous: the longest realistic option lists a hundred addresses.
  static final int BYTES_MAX = 64 << 10;

  private static final Pattern NAME = Pattern.compile("-*(\\w[\\w-]*)(?:\\s*([=:])\\s*|\\s+|$)");
  private static final Pattern COMMENT = Pattern.compile("(?:^|\\s)#");

  /// A list in YAML or TOML syntax. A bracketed IPv6 address does not match, because it has no
  /// quote or comma.
  private static final Pattern LIST = Pattern.compile("\\[(?:[\"']|[^\\],]*,).*\\]");

  private OptionsFile() {}

  /// One option from the file.
  ///
  /// @param number the line number, starting at 1
  /// @param option the name with its dashes, such as `--data-dir`
  /// @param value the value, or null if the line has only a name
  record Line(int number, String option, @Nullable String value) {}

  /// Returns the file's options in order.
  ///
  /// @throws CommandFailed if the file is unreadable or malformed
  static List<Line> read(Path file) throws CommandFailed {
    String text = text(file);
    if (text.chars().anyMatch(c -> Character.isISOControl(c) && !Character.isWhitespace(c))) {
      throw CommandFailed.usage(file + " is not a text file: write one option per line");
    }
    List<Line> lines = new ArrayList<>();
    int number = 0;
    for (String each : text.lines().toList()) {
      number++;
      String line = normalize(each);
      if (!line.isEmpty() && line.charAt(0) != '#') {
        lines.add(parse(number, line, location(file, number)));
      }
    }
    return lines;
  }

  /// Undoes the typographic dashes, quotes and spaces that phones and word processors substitute.
  private static String normalize(String line) {
    return TypedText.word(line)
        .replace('\u00A0', ' ')
        .replace('\u201C', '"')
        .replace('\u201D', '"')
        .replaceFirst("^[\u2013\u2014]+", "--");
  }

  /// Returns a line's location for error messages.
  static String location(Path file, int number) {
    return file + ", line " + number;
  }

  private static String text(Path file) throws CommandFailed {
    if (!Files.exists(file)) {
      throw CommandFailed.usage("the options file " + file + " does not exist");
    }
    // Reject pipes, because the file is read twice: by the launcher and by the agent.
    if (!Files.isRegularFile(file)) {
      throw CommandFailed.usage(file + " is not a regular file: name a file with options");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw CommandFailed.usage(
            file + " is larger than " + (BYTES_MAX >> 10) + " KiB: name a file with options");
      }
      return TypedText.decode(bytes);
    } catch (TypedText.NotUtf8 e) {
      throw CommandFailed.usage(file + ": " + e.getMessage());
    } catch (IOException _) {
      throw CommandFailed.usage(
          "the options file " + file + " cannot be read: check its permissions");
    }
  }

  private static Line parse(int number, String line, String location) throws CommandFailed {
    Matcher name = NAME.matcher(line);
    if (!name.lookingAt()) {
      throw CommandFailed.usage(location + ": write NAME = VALUE, not '" + line + "'");
    }
    String rest = line.substring(name.end());
    String value = value(rest, location);
    String option = "--" + name.group(1).toLowerCase(Locale.ROOT).replace('_', '-');
    boolean nameOnly = name.group(2) == null && (rest.isEmpty() || rest.charAt(0) == '#');
    return new Line(number, option, nameOnly ? null : value);
  }

  /// Extracts the value, without its quotes or a trailing comment.
  ///
  /// @param rest the part of the line after the name
  private static String value(String rest, String location) throws CommandFailed {
    if (rest.startsWith("\"") || rest.startsWith("'")) {
      int end = rest.indexOf(rest.charAt(0), 1);
      String after = end < 0 ? rest : TypedText.word(rest.substring(end + 1));
      if (!after.isEmpty() && after.charAt(0) != '#') {
        throw CommandFailed.usage(
            location + ": put the whole value in one pair of quotes, or in none, not " + rest);
      }
      return rest.substring(1, end);
    }
    Matcher comment = COMMENT.matcher(rest);
    String value = TypedText.word(comment.find() ? rest.substring(0, comment.start()) : rest);
    if (LIST.matcher(value).matches()) {
      throw CommandFailed.usage(
          location + ": write a list as a, b, c, without brackets and quotes");
    }
    return value;
  }
}

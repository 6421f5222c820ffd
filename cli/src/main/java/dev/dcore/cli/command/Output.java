package dev.dcore.cli.command;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.endpoints.Json;
import dev.dcore.node.process.OperatingSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Prints what a command has found: text for people, JSON for programs. A mixin of commands.
public final class Output extends HelpOption {
  private static final String GAP = "  ";

  /// A longer cell does not widen its column. It fits no terminal, and one key of 64 KiB would pad
  /// every row to that length.
  private static final int COLUMN_CHARS_MAX = 200;

  /// Words that a shell takes as they are.
  private static final Pattern PLAIN = Pattern.compile("[\\w./:=+@%,-]+");

  private static final Pattern PLAIN_IN_CMD = Pattern.compile("[\\w./:+@~\\\\-]+");

  @Option(names = "--json", description = "Prints the output as JSON.")
  private boolean json;

  /// Whether the command has begun to print its answer, to which a failure then adds no JSON.
  private boolean answered;

  /// An answer as text for people.
  @FunctionalInterface
  public interface Text<E extends Exception> {
    String of(JsonObject answer) throws E;
  }

  /// A typed answer as text for people.
  @FunctionalInterface
  public interface TextOf<A, E extends Exception> {
    String of(A answer) throws E;
  }

  /// Whether to print JSON, for a command that is about to print its answer itself.
  public boolean json() {
    answered = true;
    return json;
  }

  /// Whether to tell people of progress before the answer.
  public boolean showsProgress() {
    return !json;
  }

  /// Prints an answer on one line.
  ///
  /// @return the exit code 0
  public <E extends Exception> int line(JsonObject answer, Text<E> text) throws E {
    answered = true;
    System.out.println(json ? json(answer) : text.of(answer));
    return 0;
  }

  /// Prints an answer on several lines.
  ///
  /// @param text with its last line break
  /// @return the exit code 0
  public <E extends Exception> int lines(JsonObject answer, Text<E> text) throws E {
    answered = true;
    System.out.print(json ? prettyJson(answer) + "\n" : text.of(answer));
    return 0;
  }

  /// Prints a record on one line.
  ///
  /// @param text gets the answer as [#shown] makes it
  /// @return the exit code 0
  public <A extends Record, E extends Exception> int line(A answer, TextOf<A, E> text) throws E {
    answered = true;
    System.out.println(json ? json(answer) : text.of(shown(answer)));
    return 0;
  }

  /// Prints a record on several lines.
  ///
  /// @param text gets the answer as [#shown] makes it, and ends with a line break
  /// @return the exit code 0
  public <A extends Record, E extends Exception> int lines(A answer, TextOf<A, E> text) throws E {
    answered = true;
    System.out.print(json ? prettyJson(answer) + "\n" : text.of(shown(answer)));
    return 0;
  }

  /// With `--json`, prints a failure as the admin API answers one.
  public void failure(ErrorCode code, String sentence) {
    if (json && !answered) {
      System.out.println(json(new JsonObject().with("error", sentence).with("code", code.name())));
    }
  }

  /// A copy of a text, record, list or map for people: no text in it does anything to a terminal.
  public static <A> A shown(A answer) {
    return Json.shown(answer);
  }

  /// Prints one of many lines as it comes.
  ///
  /// @throws CommandFailed when it cannot be written
  public static void next(String line) throws CommandFailed {
    System.out.println(line);
    if (System.out.checkError()) {
      throw new CommandFailed("the output was closed, or its disk is full");
    }
  }

  /// Columns as wide as their widest cell; the last is not padded. No cell does anything to a
  /// terminal.
  public static String table(List<List<String>> rows) {
    int columns = rows.getFirst().size();
    int[] widths = new int[columns];
    for (List<String> row : rows) {
      for (int i = 0; i < columns; i++) {
        int width = ShownText.of(row.get(i)).length();
        widths[i] = Math.max(widths[i], width > COLUMN_CHARS_MAX ? 0 : width);
      }
    }
    StringBuilder text = new StringBuilder();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < columns; i++) {
        String cell = ShownText.of(row.get(i));
        line.append(cell);
        if (i < columns - 1) {
          line.repeat(' ', Math.max(0, widths[i] - cell.length())).append(GAP);
        }
      }
      text.append(line.toString().stripTrailing()).append('\n');
    }
    return text.toString();
  }

  /// One row of CSV, without its line break. A map becomes `a=1;b=2`, and null an empty cell.
  public static String csv(Collection<? extends @Nullable Object> cells) {
    return cells.stream().map(Output::cell).collect(Collectors.joining(","));
  }

  private static String cell(@Nullable Object value) {
    String text =
        value instanceof Map<?, ?> labels
            ? labels.entrySet().stream().map(String::valueOf).collect(Collectors.joining(";"))
            : value == null ? "" : value.toString();
    return text.matches("[^,\"\\r\\n]*") ? text : '"' + text.replace("\"", "\"\"") + '"';
  }

  /// On one line, nulls included.
  public static String json(@Nullable Object value) {
    try {
      return ShownText.json(
          JSON.std.with(JSON.Feature.WRITE_NULL_PROPERTIES).asString(Json.tree(value)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// On several lines, for what is printed once.
  public static String prettyJson(@Nullable Object value) {
    try {
      return ShownText.json(
          JSON.std
              .with(JSON.Feature.WRITE_NULL_PROPERTIES, JSON.Feature.PRETTY_PRINT_OUTPUT)
              .asString(Json.tree(value)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// `1 key`, `2 keys`.
  public static String count(long number, String what) {
    return number + " " + what + (number == 1 ? "" : "s");
  }

  /// The value as text, or a dash for a missing one in a table.
  public static String orDash(@Nullable Object value) {
    return value == null || value.toString().isEmpty() ? "-" : value.toString();
  }

  /// A word as an argument for this system's shell, which is cmd on Windows.
  public static String quoted(String word) {
    return quoted(word, OperatingSystem.current() == OperatingSystem.WINDOWS);
  }

  static String quoted(String word, boolean windows) {
    if (!windows) {
      return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
    // A program reads backslashes before a quote as escapes.
    return PLAIN_IN_CMD.matcher(word).matches()
        ? word
        : '"' + word.replaceFirst("\\\\+\\z", "$0$0") + '"';
  }

  /// A size in the largest unit that it fills, such as `1.5 MiB`.
  public static String bytes(long value) {
    String[] units = {"B", "KiB", "MiB", "GiB", "TiB"};
    double left = value;
    int unit = 0;
    while (left >= 1_024 && unit < units.length - 1) {
      left /= 1_024;
      unit++;
    }
    return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", left, units[unit]);
  }
}

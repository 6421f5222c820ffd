package dev.dcore.cli.command;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.Words;
import dev.dcore.node.internal.endpoints.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Prints a command's result as text, or as JSON with `--json`. Commands include it as a mixin.
public final class Output extends HelpOption {
  private static final String GAP = "  ";

  /// Maximum column width. Longer cells are ignored when sizing a column; otherwise one key of 64
  /// KiB would pad every row to that length.
  private static final int COLUMN_CHARS_MAX = 200;

  @Option(names = "--json", description = "Prints the output as JSON.")
  private boolean json;

  /// Whether the command has started printing its result. If it fails after that, the error is not
  /// printed as JSON, so that stdout never holds two results.
  private boolean resultStarted;

  /// Formats a result as text.
  @FunctionalInterface
  public interface TextOf<A, E extends Exception> {
    String of(A answer) throws E;
  }

  /// Returns whether `--json` was given. Call it only when about to print the result, because it
  /// also stops [#failure] from printing JSON.
  public boolean json() {
    resultStarted = true;
    return json;
  }

  /// Whether to print progress messages before the result.
  public boolean showsProgress() {
    return !json;
  }

  /// Prints an answer on one line.
  ///
  /// @return the exit code 0
  public <E extends Exception> int line(JsonObject answer, TextOf<JsonObject, E> text) throws E {
    resultStarted = true;
    System.out.println(json ? json(answer) : text.of(answer));
    return 0;
  }

  /// Prints an answer on several lines.
  ///
  /// @param text formats the answer, including the final line break
  /// @return the exit code 0
  public <E extends Exception> int lines(JsonObject answer, TextOf<JsonObject, E> text) throws E {
    resultStarted = true;
    System.out.print(json ? prettyJson(answer) + "\n" : text.of(answer));
    return 0;
  }

  /// Prints a record on one line.
  ///
  /// @param text formats the answer, after [#shown] has escaped it
  /// @return the exit code 0
  public <A extends Record, E extends Exception> int line(A answer, TextOf<A, E> text) throws E {
    resultStarted = true;
    System.out.println(json ? json(answer) : text.of(shown(answer)));
    return 0;
  }

  /// Prints a record on several lines.
  ///
  /// @param text the formatter, whose result must end with a line break. It receives the answer as
  ///   escaped by [#shown]
  /// @return the exit code 0
  public <A extends Record, E extends Exception> int lines(A answer, TextOf<A, E> text) throws E {
    resultStarted = true;
    System.out.print(json ? prettyJson(answer) + "\n" : text.of(shown(answer)));
    return 0;
  }

  /// With `--json`, prints a failure in the admin API's error format.
  public void failure(ErrorCode code, String message) {
    if (json && !resultStarted) {
      System.out.println(json(new JsonObject().with("error", message).with("code", code.name())));
    }
  }

  /// Returns a copy of a string, record, list or map with terminal control characters escaped.
  public static <A> A shown(A answer) {
    return Json.shown(answer);
  }

  /// Prints one line of streaming output.
  ///
  /// @throws CommandFailed if the line cannot be written
  public static void next(String line) throws CommandFailed {
    System.out.println(line);
    if (System.out.checkError()) {
      throw new CommandFailed("the output was closed, or its disk is full");
    }
  }

  /// Formats a table, escaping terminal control characters. Each column but the last is padded to
  /// its widest cell.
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

  /// Formats one CSV row, without a line break. A map is written as `a=1;b=2`, and null is written
  /// as an empty cell.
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

  /// Returns JSON on one line, including null fields.
  public static String json(@Nullable Object value) {
    return json(JSON.std, value);
  }

  private static String json(JSON format, @Nullable Object value) {
    try {
      return ShownText.json(
          format.with(JSON.Feature.WRITE_NULL_PROPERTIES).asString(Json.tree(value)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns indented JSON, for output that is not streamed.
  public static String prettyJson(@Nullable Object value) {
    return json(JSON.std.with(JSON.Feature.PRETTY_PRINT_OUTPUT), value);
  }

  /// Returns a number with its noun: `1 key`, `2 keys`.
  public static String count(long number, String noun) {
    return Words.count(number, noun);
  }

  /// Formats a value for a table cell. A null or empty value becomes a dash.
  public static String orDash(@Nullable Object value) {
    return value == null || value.toString().isEmpty() ? "-" : value.toString();
  }

  /// Quotes an argument for this system's shell, which is cmd on Windows.
  public static String quoted(String word) {
    return Words.quoted(word);
  }

  /// Formats a byte count with a binary unit, such as `1.5 MiB`.
  public static String bytes(long value) {
    String[] units = {"B", "KiB", "MiB", "GiB", "TiB"};
    double scaled = value;
    int unit = 0;
    while (scaled >= 1_024 && unit < units.length - 1) {
      scaled /= 1_024;
      unit++;
    }
    return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", scaled, units[unit]);
  }
}

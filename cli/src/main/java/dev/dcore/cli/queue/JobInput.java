package dev.dcore.cli.queue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.kernel.internal.base.TypedText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import org.jspecify.annotations.Nullable;

/// Splits the standard input of `dcore queue put` into jobs: one per non-blank line, or per
/// multi-line JSON object or array. Each job is returned as soon as it is complete, so the input
/// can be an endless stream.
final class JobInput {
  /// The store's limit for one job, and for a batch.
  static final int BYTES_MAX = 256 << 10;

  /// Maximum length of a line or a multi-line JSON value: twice the maximum job size. Without a
  /// limit, a missing line end or bracket could exhaust the memory.
  private static final int CHARS_MAX = 2 * BYTES_MAX;

  private final BufferedReader lines;
  private int lineNumber;
  private boolean afterCarriageReturn;

  JobInput(InputStream input) {
    // ISO 8859-1 keeps the bytes as they are. Each line is decoded later, so that all jobs before
    // an invalid line are returned, and the error has the right line number.
    this.lines = new BufferedReader(new InputStreamReader(input, ISO_8859_1));
  }

  /// Returns the next job, or null at the end of the input.
  ///
  /// @throws IOException if the input is not UTF-8 text, or contains malformed JSON
  @Nullable String next() throws IOException {
    for (String line = line(); line != null; line = line()) {
      if (!TypedText.word(line).isEmpty()) {
        return beginsJson(line) ? json(line) : line;
      }
    }
    return null;
  }

  /// Returns the error for a job that ends in the current line and exceeds the limit.
  IOException tooLarge() {
    return new IOException(
        "the job in line %d is too large: the limit is %d bytes".formatted(lineNumber, BYTES_MAX));
  }

  /// Like `readLine`, but with a limit.
  private @Nullable String line() throws IOException {
    lineNumber++;
    int c = lines.read();
    c = afterCarriageReturn && c == '\n' ? lines.read() : c;
    StringBuilder line = new StringBuilder();
    for (; c >= 0 && c != '\n' && c != '\r'; c = lines.read()) {
      if (line.append((char) c).length() > CHARS_MAX) {
        throw tooLarge();
      }
    }
    afterCarriageReturn = c == '\r';
    return c < 0 && line.isEmpty()
        ? null
        : TypedText.decode(line.toString().getBytes(ISO_8859_1), lineNumber);
  }

  /// Returns whether the line starts a JSON object or array that continues on the next line. This
  /// is false for `[WARN] disk full`, which is not JSON, and for `{}`, which is complete.
  private static boolean beginsJson(String line) {
    String text = line.strip();
    return (text.startsWith("{") || text.startsWith("["))
        && depth(text) > 0
        && isIncompleteJson(text + "\n");
  }

  private String json(String first) throws IOException {
    int firstLineNumber = lineNumber;
    StringBuilder buffer = new StringBuilder(first);
    for (int open = depth(first); open > 0 && buffer.length() <= CHARS_MAX; ) {
      String line = line();
      if (line == null) {
        break;
      }
      buffer.append('\n').append(line);
      open += depth(line);
    }
    String text = buffer.toString().strip();
    if (text.length() > CHARS_MAX) {
      throw new IOException(
          "the JSON that begins in line "
              + firstLineNumber
              + " is too large for a job: write one job per line");
    }
    if (parseFailure(text) != null || !(text.endsWith("}") || text.endsWith("]"))) {
      throw new IOException(
          "lines "
              + firstLineNumber
              + " to "
              + lineNumber
              + " begin as JSON, but are not a complete JSON value:"
              + " correct them, or write one job per line");
    }
    return text;
  }

  /// Returns whether the text is incomplete JSON. Checks the error message, because Jackson does
  /// not use one exception type for all truncated input.
  private static boolean isIncompleteJson(String text) {
    IOException failure = parseFailure(text);
    return failure != null
        && String.valueOf(failure.getMessage()).startsWith("Unexpected end-of-input");
  }

  /// Parses the text as JSON, and returns the parser's error, or null if the text is valid.
  private static @Nullable IOException parseFailure(String text) {
    try {
      var _ = JSON.std.anyFrom(text);
      return null;
    } catch (IOException e) {
      return e;
    }
  }

  /// Returns the number of opening brackets minus the number of closing ones, ignoring those in
  /// strings. Each line can be counted separately, because a JSON string cannot span lines.
  private static int depth(String line) {
    int depth = 0;
    boolean quoted = false;
    boolean escaped = false;
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      if (escaped || c == '\\') {
        escaped = !escaped;
      } else if (c == '"') {
        quoted = !quoted;
      } else if (!quoted && (c == '{' || c == '[')) {
        depth++;
      } else if (!quoted && (c == '}' || c == ']')) {
        depth--;
      }
    }
    return depth;
  }
}

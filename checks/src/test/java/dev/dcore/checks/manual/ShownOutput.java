package dev.dcore.checks.manual;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The output that a page shows for an example. It must match the whole actual output line by line,
/// ignoring blank lines and the amount of whitespace. An ellipsis stands for varying or omitted
/// text:
///
/// | where `…` is | what it matches |
/// |---|---|
/// | within a line | one value, such as an id, a port or a time: no space or quote, and a comma only as a thousands separator |
/// | at the end of a line | the rest of that line |
/// | on a line by itself | any number of lines |
///
/// Output that consists only of ellipses and punctuation is rejected, because it would match
/// anything.
record ShownOutput(String text) {
  private static final String ELLIPSIS = "…";
  private static final String VALUE = "(?:\\d{1,3}(?:,\\d{3})+|[^ ,\"]+)";
  private static final Pattern SAYS_SOMETHING = Pattern.compile("[\\p{L}\\p{N}]");

  ShownOutput {
    if (text.contains(ELLIPSIS) && !SAYS_SOMETHING.matcher(text).find()) {
      throw new IllegalArgumentException("this output would match anything: " + text);
    }
  }

  boolean matches(String printed) {
    List<String> lines = lines(printed);
    // reached[i] is true if the shown lines so far match exactly the first i printed lines.
    boolean[] reached = new boolean[lines.size() + 1];
    reached[0] = true;
    for (String shown : lines(text)) {
      boolean[] next = new boolean[reached.length];
      Pattern pattern = pattern(shown);
      for (int i = 0; i < next.length; i++) {
        next[i] =
            shown.equals(ELLIPSIS)
                ? reached[i] || (i > 0 && next[i - 1])
                : i > 0 && reached[i - 1] && pattern.matcher(lines.get(i - 1)).matches();
      }
      reached = next;
    }
    return reached[lines.size()];
  }

  private static Pattern pattern(String line) {
    boolean open = line.endsWith(ELLIPSIS);
    String closed = open ? line.substring(0, line.length() - ELLIPSIS.length()) : line;
    return Pattern.compile(
        Stream.of(closed.split(ELLIPSIS, -1))
            .map(Pattern::quote)
            .collect(Collectors.joining(VALUE, "", open ? ".+" : "")));
  }

  private static List<String> lines(String text) {
    return text.lines()
        .map(line -> line.strip().replaceAll("\\s+", " "))
        .filter(line -> !line.isEmpty())
        .toList();
  }
}

package dev.dcore.sim.explain.cause;

import dev.dcore.sim.base.Decimals;
import dev.dcore.sim.explain.spans.Explanation;
import dev.dcore.sim.explain.spans.Explanation.Row;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Puts spans and explanations into words.
public final class Phrases {
  /// Explains the notation of [#rows].
  public static final String KEY =
      "key: each request or task has a letter; ! marks a likely cause; 7 < 16 is line 7, called from line 16";

  private static final int CHARACTERS_MAX = 170;

  private Phrases() {}

  /// Returns a span's text, shortened, with a statement's arguments in place.
  public static String of(Span span) {
    return switch (span.kind()) {
      case STATEMENT -> Words.shortened(Sql.abridged(span), CHARACTERS_MAX);
      case FAULT, DEATH -> Words.shortened(span.text(), 2 * CHARACTERS_MAX);
      default -> Words.shortened(span.text(), CHARACTERS_MAX);
    };
  }

  /// Like [#of], with the user's line.
  public static String located(Span span) {
    return of(span) + inParentheses(span.line());
  }

  /// Names who had the lock that a call asks for. It is empty for other calls, or a free lock.
  public static String holderOf(Span call) {
    Span grant = call.link();
    return grant != null
        ? ", which "
            + grant.lane()
            + " acquired at "
            + seconds(grant.start().nanos())
            + " s"
            + (grant.line() == null ? "" : " in " + grant.line())
        : "";
  }

  /// Returns all that is known of a span, on one line.
  public static String inFull(Span span) {
    boolean isStatement = span.kind() == Kind.STATEMENT;
    Span parent = span.parent();
    Span link = span.link();
    return "%s #%d%s %s %s: "
            .formatted(
                Decimals.of(span.start().nanos(), 1_000_000_000, 6),
                span.id(),
                parent != null ? " in #" + parent.id() : "",
                span.lane(),
                span.kind().name().toLowerCase(Locale.ROOT))
        + (isStatement ? Sql.withArguments(span) : span.text())
        + outcome(span)
        + (isStatement && !span.returned().isEmpty() ? " " + span.returned() : "")
        + (link != null ? ", see #" + link.id() : "")
        + (span.isOpen()
            ? ", unfinished"
            : nanosOf(span) == 0 || span.kind() == Kind.FAULT ? "" : ", " + duration(span))
        + inParentheses(span.line());
  }

  static String outcome(Span span) {
    return span.result() == null || span.result().isEmpty() ? "" : " -> " + span.result();
  }

  static String inParentheses(@Nullable String line) {
    return line == null ? "" : " (" + line + ")";
  }

  static long nanosOf(Span span) {
    return span.end().nanos() - span.start().nanos();
  }

  public static String duration(Span span) {
    long nanos = nanosOf(span);
    return nanos < 100_000_000
        ? Decimals.of(nanos, 1_000_000, 2) + " ms"
        : Decimals.of(nanos, 1_000_000_000, 1) + " s";
  }

  public static String seconds(long nanos) {
    return Decimals.of(nanos, 1_000_000_000, 3);
  }

  /// Returns the clues as the console shows them.
  public static List<String> clues(Explanation explanation) {
    return explanation.clues().stream().map(clue -> "- " + clue.text()).toList();
  }

  /// Returns the rows as the console shows them.
  public static List<String> rows(Explanation explanation) {
    List<String> lines = new ArrayList<>();
    for (Row row : explanation.rows()) {
      lines.add(
          "%s%7s %s %s %s%s%s"
              .formatted(
                  row.decisive() ? "!" : " ",
                  seconds(row.nanos()),
                  Objects.toString(row.label(), " "),
                  row.span().kind() == Kind.FAULT ? "fault:" : row.machine(),
                  row.text(),
                  inParentheses(row.line()),
                  row.times() == 1 ? "" : " [" + row.times() + " times]"));
    }
    return lines;
  }
}

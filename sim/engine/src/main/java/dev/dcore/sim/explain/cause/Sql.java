package dev.dcore.sim.explain.cause;

import dev.dcore.sim.base.Plural;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Words;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the simple statements that applications and ORMs send. It finds nothing in others.
final class Sql {
  private static final int COLUMNS_CHARACTERS_MAX = 40;
  private static final int ROWS_CHARACTERS_MAX = 70;

  /// A quoted string, or else a placeholder.
  private static final Pattern PLACEHOLDER = Pattern.compile("'[^']*'|\\$(\\d{1,5})");

  private static final String LITERAL = "(?:'[^']*')++|-?\\b\\d[\\d.]*|\\btrue\\b|\\bfalse\\b";
  private static final Pattern EQUALITY =
      Pattern.compile("(?i)(\\w+)\"? ?= ?\\(?(" + LITERAL + ")");
  private static final Pattern TABLE =
      Pattern.compile(
          "(?i)\\b(?:from|join|into|table|(?<!for |do )update) (?:\"?\\w+\"?\\.)?\"?(\\w+)");
  private static final Pattern COLUMNS =
      Pattern.compile("(?i)^(select ).{" + COLUMNS_CHARACTERS_MAX + ",}?( from )");
  private static final Pattern JOINS =
      Pattern.compile("(?i)( join ).{" + COLUMNS_CHARACTERS_MAX + ",}?( where )");
  private static final Pattern WHERE = Pattern.compile("(?i) where ");

  /// PostgreSQL's command tags, such as `INSERT 0 1`.
  private static final Pattern ROW_COUNT =
      Pattern.compile("(?:SELECT|INSERT 0|UPDATE|DELETE|MERGE) (\\d{1,18})");

  private Sql() {}

  static boolean is(Span span, String... verbs) {
    return span.kind() == Kind.STATEMENT
        && Stream.of(verbs)
            .anyMatch(verb -> span.text().regionMatches(true, 0, verb, 0, verb.length()));
  }

  /// Whether the statement has changed a row.
  static boolean writes(Span span) {
    String tag = span.result();
    return is(span, "insert", "update", "delete", "merge")
        && !span.hasFailed()
        && tag != null
        && !tag.endsWith(" 0");
  }

  /// Returns when others could first see a statement's change, or null if they never could.
  static Span.@Nullable Time commitOf(Span write) {
    Span parent = write.parent();
    Span unit = parent != null && parent.kind() == Kind.TRANSACTION ? parent : write;
    return unit.isOpen() || unit.hasFailed() ? null : unit.end();
  }

  static List<String> tables(Span statement) {
    return TABLE
        .matcher(statement.text())
        .results()
        .map(each -> each.group(1).toLowerCase(Locale.ROOT))
        .toList();
  }

  /// Returns the columns that an update sets to constants, with these.
  static Map<String, String> assignments(Span update) {
    return equalities(WHERE.split(withArguments(update), 2)[0]);
  }

  /// Returns the columns that the `where` clause compares to constants, with these.
  static Map<String, String> key(Span statement) {
    String[] parts = WHERE.split(withArguments(statement), 2);
    return equalities(parts.length == 2 ? parts[1] : "");
  }

  private static Map<String, String> equalities(String clause) {
    Map<String, String> values = new TreeMap<>();
    EQUALITY
        .matcher(clause)
        .results()
        .forEach(each -> values.put(each.group(1).toLowerCase(Locale.ROOT), each.group(2)));
    return values;
  }

  static String withArguments(Span statement) {
    List<String> arguments = statement.arguments();
    return PLACEHOLDER
        .matcher(statement.text())
        .replaceAll(
            each -> {
              int number = each.group(1) == null ? 0 : Integer.parseInt(each.group(1));
              return Matcher.quoteReplacement(
                  number < 1 || number > arguments.size()
                      ? each.group()
                      : arguments.get(number - 1));
            });
  }

  /// Like [#withArguments], without a long list of columns or joins.
  static String abridged(Span statement) {
    String text = COLUMNS.matcher(withArguments(statement)).replaceFirst("$1…$2");
    return JOINS.matcher(text).replaceFirst("$1…$2");
  }

  /// Such as ` -> 1 row, returning (7, 'paid')`. It is empty if it would only repeat the statement.
  static String outcome(Span statement) {
    String result = statement.result();
    if (result == null || result.equalsIgnoreCase(statement.text())) {
      return "";
    }
    String rows = Words.shortened(String.join(", ", statement.returned()), ROWS_CHARACTERS_MAX);
    Matcher tag = ROW_COUNT.matcher(result);
    return " -> "
        + (tag.matches() ? Plural.of(Long.parseLong(tag.group(1)), "row") : result)
        + (rows.isEmpty() ? "" : ", returning (" + rows + ")");
  }
}

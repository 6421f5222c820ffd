package dev.dcore.sim.costs;

import dev.dcore.kernel.internal.base.TypedText;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Parses a CSV file (RFC 4180), and detects which separator and decimal mark it uses. Empty rows
/// are dropped, and comment rows are listed separately.
final class Sheet {
  /// The separators to try, in order. The comma is last, because it can also be a decimal mark.
  private static final String SEPARATORS = "\t;|,";

  /// Matches a number such as 1,234, whose separator could be a decimal mark or a thousands
  /// separator.
  private static final Pattern AMBIGUOUS = Pattern.compile("[1-9][.,]\\d{3}");

  /// Replaces [#AMBIGUOUS] for units smaller than a millisecond. More numbers are ambiguous in such
  /// units: 92,000 µs could plausibly mean either 92 µs or 92 ms.
  private static final Pattern AMBIGUOUS_SUB_MILLISECOND =
      Pattern.compile("[1-9]\\d{0,2}[.,]\\d{3}");

  private static final Pattern NUMBER = Pattern.compile("\\d*[.,]\\d+");

  /// One row of the file.
  ///
  /// @param line the number of the line on which the row begins, counted from 1
  record Row(int line, List<String> cells) {
    String cell(int column) {
      return column >= 0 && column < cells.size() ? cells.get(column) : "";
    }

    boolean isComment() {
      return cell(0).startsWith("#") && cell(0).length() > 1;
    }

    // Returns the number of non-empty cells.
    long nonEmptyCells() {
      return cells.stream().filter(cell -> !cell.isEmpty()).count();
    }
  }

  private final List<Row> rows;
  private final List<Row> comments;

  /// The decimal marks found in the file's unambiguous numbers. They determine how the ambiguous
  /// numbers are read.
  private final List<Character> decimalMarks;

  private final List<Character> subMillisecondDecimalMarks;

  Sheet(String text) {
    String lines = text.replace("\r\n", "\n").replace('\r', '\n');
    List<Row> split = List.of();
    for (int i = 0; i < SEPARATORS.length() && !isTable(split); i++) {
      split = split(lines, SEPARATORS.charAt(i));
    }
    this.rows = split.stream().filter(row -> !row.isComment()).toList();
    this.comments = split.stream().filter(Row::isComment).toList();
    this.decimalMarks = decimalMarks(rows, AMBIGUOUS);
    this.subMillisecondDecimalMarks = decimalMarks(rows, AMBIGUOUS_SUB_MILLISECOND);
  }

  private static List<Character> decimalMarks(List<Row> rows, Pattern ambiguous) {
    return rows.stream()
        .filter(row -> row.nonEmptyCells() > 1)
        .flatMap(row -> row.cells.stream())
        .flatMap(cell -> NUMBER.matcher(cell).results())
        .filter(number -> !ambiguous.matcher(number.group()).matches())
        .map(number -> number.group().contains(",") ? ',' : '.')
        .distinct()
        .toList();
  }

  List<Row> rows() {
    return rows;
  }

  List<Row> comments() {
    return comments;
  }

  /// Parses a number. If its separator is ambiguous, the rest of the file decides what it means.
  ///
  /// @param digits the text, which may have a decimal mark, group separators and an exponent
  /// @param subMillisecond whether the number's unit is smaller than a millisecond
  BigDecimal number(String digits, boolean subMillisecond) {
    String plain = digits.replaceAll("[\\h'’]", "");
    char mark = plain.lastIndexOf(',') > plain.lastIndexOf('.') ? ',' : '.';
    if ((subMillisecond ? AMBIGUOUS_SUB_MILLISECOND : AMBIGUOUS).matcher(plain).matches()) {
      List<Character> known = subMillisecond ? subMillisecondDecimalMarks : decimalMarks;
      if (known.size() == 1) {
        mark = known.getFirst();
      } else if (mark == ',') {
        throw new IllegalArgumentException(
            "write " + plain.replace(',', '.') + " or " + plain.replace(",", ""));
      }
    }
    return new BigDecimal(plain.replace(mark == ',' ? "." : ",", "").replace(',', '.'));
  }

  private static boolean isTable(List<Row> rows) {
    return rows.stream().filter(row -> !row.isComment() && row.cells.size() > 1).count() > 1;
  }

  private static List<Row> split(String text, char separator) {
    List<Row> rows = new ArrayList<>();
    List<String> cells = new ArrayList<>();
    StringBuilder cell = new StringBuilder();
    boolean quoted = false;
    int line = 1;
    int rowStartLine = 1;
    for (int i = 0; i <= text.length(); i++) {
      char c = i < text.length() ? text.charAt(i) : '\n';
      line += c == '\n' ? 1 : 0;
      if (c == '"' && quoted && text.startsWith("\"", i + 1)) {
        cell.append(text.charAt(++i));
      } else if (c == '"' && (quoted || cell.chars().allMatch(Character::isWhitespace))) {
        quoted = !quoted;
      } else if ((quoted && i < text.length()) || (c != separator && c != '\n')) {
        cell.append(c);
      } else {
        cells.add(TypedText.word(cell.toString()));
        cell.setLength(0);
        if (c == '\n') {
          Row row = new Row(rowStartLine, List.copyOf(cells));
          if (row.nonEmptyCells() > 0) {
            rows.add(row);
          }
          cells.clear();
          rowStartLine = line;
        }
      }
    }
    return rows;
  }
}

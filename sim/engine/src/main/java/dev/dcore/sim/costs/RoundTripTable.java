package dev.dcore.sim.costs;

import dev.dcore.sim.costs.Sheet.Row;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses [Regions] from a user's latency table, which is a matrix or a list:
///
/// ```text
///      ,paris,oslo          from ,to  ,rtt,jitter,loss
/// paris,     ,28 ± 2        paris,oslo,28 ,2     ,0.1%
/// oslo ,     ,
/// ```
///
/// If only one direction is given, it is used for both. The latency within a region defaults to the
/// latency within a rack. Times are round trips in milliseconds, unless their cell or heading says
/// otherwise. The heading of a matrix is its corner cell. Titles and notes are ignored, but a table
/// is rejected if they contradict these defaults.
///
/// A time unit is represented by the power of ten that converts it to nanoseconds, such as 6 for
/// ms.
final class RoundTripTable {
  private static final int REGIONS_MAX = 1_000;

  private static final Pattern QUANTITY =
      Pattern.compile(
          "(?iu)([+-]?[\\d.,][\\d.,'’\\h]*(?:e[+-]?\\d\\d?)?)\\h*(%|" + Heading.UNITS + ")?");
  private static final Pattern PLUS_MINUS = Pattern.compile("\\h*(±|\\+/?-)\\h*");
  private static final Pattern ABSENT = Pattern.compile("(?i)[-–—]*|#?n/a|null|nan");

  private static final Pattern FROM = Pattern.compile("(from|source|src|origin)(region)?");
  private static final Pattern TO = Pattern.compile("(to|destination|dest|dst|target)(region)?");
  private static final Pattern UNIT = Pattern.compile("(rtt|latency|time)?units?");

  /// A column and its parsed heading.
  ///
  /// @param index the column's position, or -1 if the table has no such column
  private record Column(Row header, int index, Heading heading) {
    Column(Row header, int index) {
      this(header, index, new Heading(header.cell(index)));
    }

    String cell(Row row) {
      return row.cell(index);
    }
  }

  private final Sheet sheet;
  private final Set<String> warnings = new LinkedHashSet<>();

  /// Maps each region's normalized name ([Regions#key]) to its name as written.
  private final Map<String, String> names = new LinkedHashMap<>();

  /// The links, by the normalized names of both ends.
  private final Map<List<String>, Link> links = new LinkedHashMap<>();

  /// In a table in list form, the index of the column that gives each row's unit, or -1 if there is
  /// none.
  private int unitColumn = -1;

  /// Whether some round-trip time had no unit, so that milliseconds were assumed.
  private boolean assumedMillis;

  private RoundTripTable(String csv) {
    this.sheet = new Sheet(csv);
  }

  static Regions parse(String csv, Consumer<String> onWarning) {
    RoundTripTable table = new RoundTripTable(csv);
    Regions regions = table.read();
    table.warnings.forEach(onWarning);
    return regions;
  }

  private Regions read() {
    List<Row> rows = sheet.rows();
    for (int i = 0; i + 1 < rows.size(); i++) {
      Row header = rows.get(i);
      List<Row> body = rows.subList(i + 1, rows.size());
      if (column(header, FROM) >= 0 && column(header, TO) >= 0) {
        readList(header, withoutRepeatedHeaders(header, body));
        return regions();
      }
      int labels = labelColumn(header, body);
      if (labels >= 0) {
        readMatrix(header, labels, withoutRepeatedHeaders(header, body));
        return regions();
      }
    }
    throw new IllegalArgumentException(
        "expected a matrix with the same regions above and to the left,"
            + " or a list with the columns from, to and rtt");
  }

  private static List<Row> withoutRepeatedHeaders(Row header, List<Row> body) {
    return body.stream().filter(row -> !row.cells().equals(header.cells())).toList();
  }

  private void readList(Row header, List<Row> body) {
    unitColumn = column(header, UNIT);
    List<Row> data = body.stream().filter(row -> row.nonEmptyCells() > 1).toList();
    Column time =
        chooseColumn(
            header, data, "rtt", Heading::isTime, (row, it) -> link(row, it.cell(row), it));
    if (time.index < 0) {
      throw error(header, "there is no column rtt: give that name to the column of round trips");
    }
    int from = column(header, FROM);
    int to = column(header, TO);
    Column jitter =
        chooseColumn(
            header, data, "jitter", Heading::isJitter, (row, it) -> jitterNanos(row, it, time));
    Column loss = chooseColumn(header, data, "loss", Heading::isLoss, this::lossFraction);
    for (Row row : data) {
      for (int column = header.cells().size(); column < row.cells().size(); column++) {
        if (isQuantity(row.cell(column))) {
          throw error(row, row.cell(column) + " has no heading above it");
        }
      }
      long nanos = link(row, time.cell(row), time).roundTripNanos();
      Link link =
          validatedLink(row, nanos, jitterNanos(row, jitter, time), lossFraction(row, loss));
      add(row, registerRegion(row, row.cell(from)), registerRegion(row, row.cell(to)), link);
    }
    checkNotes(
        time,
        sheet.rows().stream()
            .filter(row -> row.line() < header.line() || row.nonEmptyCells() == 1));
  }

  /// Returns the column whose heading best matches `name`, according to [Heading#rank]. Warns if
  /// several columns match equally well but have different values.
  private Column chooseColumn(
      Row header,
      List<Row> data,
      String name,
      Predicate<Heading> isCandidate,
      BiFunction<Row, Column, Object> value) {
    TreeMap<Integer, List<Column>> ranked = new TreeMap<>();
    for (int index = 0; index < header.cells().size(); index++) {
      Column column = new Column(header, index);
      int rank = column.heading.rank(name);
      if (isCandidate.test(column.heading)
          && (rank == 0 || data.stream().map(column::cell).anyMatch(RoundTripTable::hasDigit))) {
        ranked.computeIfAbsent(rank, _ -> new ArrayList<>()).add(column);
      }
    }
    if (ranked.isEmpty()) {
      return new Column(header, -1);
    }
    List<Column> best = ranked.firstEntry().getValue();
    Column first = best.getFirst();
    for (Column other : best.subList(1, best.size())) {
      if (data.stream()
          .filter(row -> isQuantity(other.cell(row)))
          .anyMatch(row -> !value.apply(row, first).equals(value.apply(row, other)))) {
        warnings.add(
            "the column '%s' is used, not '%s': rename the correct one to %s"
                .formatted(first.heading.text(), other.heading.text(), name));
      }
    }
    return first;
  }

  /// Rejects the table if a title or note suggests that the defaults (round trips, in milliseconds)
  /// are wrong. A title such as "One-way times in µs" may or may not describe the numbers, so the
  /// user is asked to make the column heading explicit.
  private void checkNotes(Column time, Stream<Row> rows) {
    List<Column> notes = new ArrayList<>();
    for (Row row : Stream.concat(rows, sheet.comments().stream()).toList()) {
      for (int index = 0; index < row.cells().size(); index++) {
        String cell = row.cell(index);
        if (!isAbsent(cell) && !isQuantity(cell) && !names.containsKey(Regions.key(cell))) {
          notes.add(new Column(row, index));
        }
      }
    }
    boolean unitKnown =
        !assumedMillis
            || notes.stream().anyMatch(it -> it.heading.declaredUnits().contains(Heading.MILLIS));
    boolean factorKnown =
        time.heading.saysOneWay()
            || time.heading.saysRoundTrip()
            || notes.stream().anyMatch(it -> it.heading.saysRoundTrip());
    String place = " in column " + (time.index + 1) + " of line " + time.header.line();
    for (Column note : notes) {
      String quoted = "'" + note.heading.text() + "'";
      if (!unitKnown && !note.heading.declaredUnits().isEmpty()) {
        throw error(note.header, quoted + " suggests a unit other than ms: write the unit" + place);
      }
      if (!factorKnown && note.heading.saysOneWay()) {
        throw error(note.header, quoted + " suggests one-way times: write one-way or rtt" + place);
      }
    }
  }

  /// Finds the column with a matrix's row labels, by looking for a cell that repeats a name from
  /// the header. Returns -1 if there is none. Numbers do not count as names, because a data row of
  /// a symmetric matrix could then be mistaken for the header.
  private static int labelColumn(Row header, List<Row> body) {
    List<String> keys = keys(header);
    for (Row row : body.subList(0, Math.min(3, body.size()))) {
      for (int column = 0; column < row.cells().size(); column++) {
        String cell = row.cell(column);
        String key = Regions.key(cell);
        int headerIndex = keys.lastIndexOf(key);
        if (!key.isEmpty()
            && !isAbsent(cell)
            && !isQuantity(cell)
            && headerIndex >= 0
            && headerIndex != column) {
          return column;
        }
      }
    }
    return -1;
  }

  private void readMatrix(Row header, int labels, List<Row> body) {
    Column corner = new Column(header, labels);
    List<String> columns = keys(header);
    List<Row> rows = new ArrayList<>();
    for (Row row : body) {
      String key = Regions.key(row.cell(labels));
      if (!key.isEmpty() && columns.contains(key)) {
        rows.add(row);
        String _ = registerRegion(row, row.cell(labels));
      } else if (row.cells().stream().skip(1).anyMatch(RoundTripTable::isQuantity)) {
        throw error(row, "the row '" + row.cell(labels) + "' has no column of that name");
      }
    }
    for (Row row : rows) {
      for (int column = 0; column < row.cells().size(); column++) {
        String cell = row.cell(column);
        String to = column < columns.size() ? columns.get(column) : "";
        // Numbers to the left of the labels are row numbers.
        if (!names.containsKey(to) && column > labels && isQuantity(cell)) {
          throw error(
              row,
              to.isEmpty()
                  ? cell + " has no region above it"
                  : "the column '" + header.cell(column) + "' has no row of that name");
        }
        if (names.containsKey(to) && column != labels && !isAbsent(cell)) {
          add(row, Regions.key(row.cell(labels)), to, link(row, cell, corner));
        }
      }
    }
    checkNotes(corner, sheet.rows().stream());
  }

  private String registerRegion(Row row, String name) {
    String key = Regions.key(name);
    if (key.isEmpty()) {
      throw error(row, "the name of a region is missing");
    }
    names.putIfAbsent(key, name);
    if (names.size() > REGIONS_MAX) {
      throw error(row, "a table can have at most 1,000 regions");
    }
    return key;
  }

  private void add(Row row, String from, String to, Link link) {
    Link earlier = links.put(List.of(from, to), link);
    if (earlier != null && !earlier.equals(link)) {
      throw error(row, "there are two values from " + names.get(from) + " to " + names.get(to));
    }
  }

  private Regions regions() {
    if (names.isEmpty()) {
      throw new IllegalArgumentException("the table has no rows below its header");
    }
    List<Link> matrix = new ArrayList<>();
    for (String from : names.keySet()) {
      for (String to : names.keySet()) {
        Link link = links.getOrDefault(List.of(from, to), links.get(List.of(to, from)));
        if (link == null && !from.equals(to)) {
          throw new IllegalArgumentException(
              "add the round trip between " + names.get(from) + " and " + names.get(to));
        }
        matrix.add(link == null ? Presets.IN_RACK : link);
      }
    }
    return new Regions(List.copyOf(names.values()), matrix);
  }

  // ----------------------------------------------------------------------------------------- cells

  private Link link(Row row, String cell, Column column) {
    String[] parts = PLUS_MINUS.split(cell, 2);
    OptionalInt explicitUnit = unit(row, cell, column);
    int unit = explicitUnit.orElse(Heading.MILLIS);
    // The factor is 2 for one-way times, and 1 for round trips.
    int factor = withLineNumber(column.header, column.heading::roundTripFactor);
    long nanos = nanos(row, parts[0], unit);
    assumedMillis |= explicitUnit.isEmpty() && nanos > 0;
    long jitterNanos = parts.length == 1 ? 0 : nanos(row, parts[1], unit);
    return validatedLink(row, factor * nanos, factor * jitterNanos, 0);
  }

  private long jitterNanos(Row row, Column jitter, Column time) {
    Link rttLink = link(row, time.cell(row), time);
    String cell = jitter.cell(row);
    if (isAbsent(cell)) {
      return rttLink.jitterNanos();
    }
    OptionalInt explicitUnit = unit(row, cell, jitter);
    long nanos = nanos(row, cell, explicitUnit.orElse(Heading.MILLIS));
    if (explicitUnit.isEmpty()) {
      long nanosInRttUnit =
          nanos(row, cell, unit(row, time.cell(row), time).orElse(Heading.MILLIS));
      if (nanosInRttUnit != nanos && nanosInRttUnit <= rttLink.roundTripNanos()) {
        warnings.add("the jitter is read in ms, unlike the round trip: add its unit");
      }
    }
    return nanos;
  }

  /// Returns a cell's unit, if stated. In "280 ± 20 µs", the unit applies to both numbers.
  private OptionalInt unit(Row row, String cell, Column column) {
    OptionalInt cellUnit =
        PLUS_MINUS.splitAsStream(cell).flatMapToInt(part -> unitSuffix(part).stream()).findFirst();
    if (cellUnit.isPresent()) {
      return cellUnit;
    }
    OptionalInt headingUnit = withLineNumber(column.header, column.heading::unit);
    // The unit column holds a bare unit. Prefixing "1" lets it be parsed as a quantity.
    return headingUnit.isPresent() ? headingUnit : unitSuffix("1" + row.cell(unitColumn));
  }

  private static OptionalInt unitSuffix(String cell) {
    Matcher quantity = QUANTITY.matcher(cell);
    String unit = quantity.matches() ? quantity.group(2) : null;
    return unit == null || unit.equals("%")
        ? OptionalInt.empty()
        : OptionalInt.of(Heading.exponent(unit));
  }

  private static Link validatedLink(Row row, long roundTripNanos, long jitterNanos, double loss) {
    return withLineNumber(row, () -> new Link(roundTripNanos, jitterNanos, loss));
  }

  /// Adds the row's line number to any parse error.
  private static <T> T withLineNumber(Row row, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw error(row, String.valueOf(e.getMessage()));
    }
  }

  private long nanos(Row row, String cell, int unit) {
    if (cell.endsWith("%")) {
      throw error(row, "'" + cell + "' is not a time");
    }
    int exponent = unitSuffix(cell).orElse(unit);
    BigDecimal number = number(row, cell, exponent < Heading.MILLIS);
    // Cap the result, so that a huge value fails validation later instead of overflowing.
    return Math.round(Math.min(number.movePointRight(exponent).doubleValue(), 1e18));
  }

  private double lossFraction(Row row, Column loss) {
    String cell = loss.cell(row);
    boolean percent = (cell + loss.heading.text()).matches("(?is).*(%|percent|pct).*");
    return isAbsent(cell)
        ? 0
        : number(row, cell, false).movePointLeft(percent ? 2 : 0).doubleValue();
  }

  private BigDecimal number(Row row, String cell, boolean subMillisecond) {
    Matcher quantity = QUANTITY.matcher(cell);
    try {
      return sheet.number(quantity.matches() ? quantity.group(1) : "", subMillisecond);
    } catch (NumberFormatException _) {
      throw error(
          row, cell.isEmpty() ? "a round trip is missing" : "'" + cell + "' is not a number");
    } catch (IllegalArgumentException e) {
      throw error(row, "'" + cell + "' is ambiguous: " + e.getMessage());
    }
  }

  private static boolean isQuantity(String cell) {
    return QUANTITY.matcher(PLUS_MINUS.split(cell, 2)[0]).matches();
  }

  private static boolean hasDigit(String cell) {
    return cell.chars().anyMatch(Character::isDigit);
  }

  private static boolean isAbsent(String cell) {
    return ABSENT.matcher(cell).matches();
  }

  private static List<String> keys(Row row) {
    return row.cells().stream().map(Regions::key).toList();
  }

  private static int column(Row header, Pattern heading) {
    List<String> keys = keys(header);
    return keys.stream()
        .filter(heading.asMatchPredicate())
        .findFirst()
        .map(keys::indexOf)
        .orElse(-1);
  }

  private static IllegalArgumentException error(Row row, String message) {
    return new IllegalArgumentException("line " + row.line() + ": " + message);
  }
}

package dev.dcore.cli.members;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// Draws members on a text map by projecting their three-dimensional network coordinates onto two
/// axes. The first axis runs through the two members that are farthest apart. The second is chosen
/// in the same way, in the plane perpendicular to the first (Faloutsos and Lin, "FastMap", SIGMOD
/// 1995, section 3).
final class TopologyMap {
  private static final int COLUMNS = 72;
  private static final int ROWS = 18;

  /// A character is about twice as high as wide.
  private static final double ASPECT = 2;

  /// The finest scale: a microsecond per column. Smaller distances are noise.
  private static final double COLUMN_MILLIS_MIN = 1e-3;

  /// Maximum number of members to label by name. In a larger cluster, each member is drawn as its
  /// zone's letter.
  private static final int NAMED_MAX = 16;

  private TopologyMap() {}

  /// A member's position in network coordinates. It also serves as a vector.
  ///
  /// @param x the first coordinate, in milliseconds like `y` and `z`
  record Point(String name, String zone, double x, double y, double z) {
    private Point minus(Point other) {
      return new Point(name, zone, x - other.x, y - other.y, z - other.z);
    }

    private double dot(Point other) {
      return x * other.x + y * other.y + z * other.z;
    }

    private Point times(double factor) {
      return new Point(name, zone, x * factor, y * factor, z * factor);
    }
  }

  /// Returns the map, or "" for fewer than three points, which need no map.
  static String draw(List<Point> points) {
    if (points.size() < 3) {
      return "";
    }
    Point firstAxis = axis(points);
    List<Point> flat =
        points.stream().map(each -> each.minus(firstAxis.times(each.dot(firstAxis)))).toList();
    Point secondAxis = axis(flat);
    double[] across = project(points, point -> point.dot(firstAxis));
    double[] down = project(points, point -> point.dot(secondAxis));
    double millisPerColumn =
        Math.max(
            Math.max(max(across) / (COLUMNS - 1), max(down) / ((ROWS - 1) * ASPECT)),
            COLUMN_MILLIS_MIN);
    int rows = 1 + (int) Math.round(max(down) / (millisPerColumn * ASPECT));
    char[][] grid = new char[Math.min(rows, ROWS)][COLUMNS];
    for (char[] row : grid) {
      Arrays.fill(row, ' ');
    }
    Map<String, Character> letters = letters(points);
    for (int i = 0; i < points.size(); i++) {
      int column = (int) Math.round(across[i] / millisPerColumn);
      int row = Math.min(grid.length - 1, (int) Math.round(down[i] / (millisPerColumn * ASPECT)));
      String label =
          points.size() <= NAMED_MAX
              ? points.get(i).name()
              : String.valueOf(letters.get(points.get(i).zone()));
      put(grid[row], column, label);
    }
    return text(grid, millisPerColumn, points.size() <= NAMED_MAX ? Map.of() : letters);
  }

  /// Finds two points that are approximately the farthest apart, and returns the unit vector from
  /// one to the other. Returns the zero vector if all points coincide.
  private static Point axis(List<Point> points) {
    Point from = points.getFirst();
    Point to = from;
    for (int i = 0; i < 3; i++) {
      Point next = farthest(points, to);
      from = to;
      to = next;
    }
    Point line = to.minus(from);
    double length = Math.sqrt(line.dot(line));
    return length < 1e-9 ? line.times(0) : line.times(1 / length);
  }

  private static Point farthest(List<Point> points, Point from) {
    Point best = from;
    double distance = 0;
    for (Point each : points) {
      Point line = each.minus(from);
      if (line.dot(line) > distance) {
        distance = line.dot(line);
        best = each;
      }
    }
    return best;
  }

  private static double[] project(List<Point> points, ToDoubleFunction<Point> axis) {
    double[] positions = points.stream().mapToDouble(axis).toArray();
    double least = Arrays.stream(positions).min().orElse(0);
    return Arrays.stream(positions).map(each -> each - least).toArray();
  }

  private static double max(double[] values) {
    return Arrays.stream(values).max().orElse(0);
  }

  /// Writes a label if its place is free. Otherwise marks the overlap with a star.
  private static void put(char[] row, int column, String label) {
    int start = Math.clamp(column, 0, Math.max(0, COLUMNS - label.length()));
    int end = Math.min(COLUMNS, start + label.length());
    boolean free = true;
    for (int i = Math.max(0, start - 1); i < Math.min(COLUMNS, end + 1); i++) {
      free &= row[i] == ' ';
    }
    if (free) {
      label.getChars(0, end - start, row, start);
    } else if (!label.equals(String.valueOf(row[start]))) {
      markOverlap(row, start);
    }
  }

  /// Puts a star after the label that is there already.
  private static void markOverlap(char[] row, int column) {
    int labelEnd = column;
    while (labelEnd < COLUMNS && row[labelEnd] != ' ' && row[labelEnd] != '*') {
      labelEnd++;
    }
    row[Math.min(labelEnd, COLUMNS - 1)] = '*';
  }

  private static Map<String, Character> letters(List<Point> points) {
    Map<String, Character> letters = new LinkedHashMap<>();
    points.forEach(
        point -> letters.computeIfAbsent(point.zone(), _ -> (char) ('A' + letters.size() % 26)));
    return letters;
  }

  private static String text(
      char[][] grid, double millisPerColumn, Map<String, Character> letters) {
    StringBuilder text = new StringBuilder("\n");
    for (char[] row : grid) {
      text.append(("  " + String.valueOf(row)).stripTrailing()).append('\n');
    }
    text.append(
        String.format(
            Locale.ROOT,
            "  (ten columns are %.2f ms, a star marks several members",
            10 * millisPerColumn));
    List<String> legend = new ArrayList<>();
    letters.forEach((zone, letter) -> legend.add(letter + " is " + zone));
    legend.forEach(each -> text.append(", ").append(each));
    return text.append(")\n").toString();
  }
}

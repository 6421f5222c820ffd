package dev.dcore.cli.sim.measure;

import static dev.dcore.sim.base.Html.escape;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/// A plot of latencies in SVG, on logarithmic axes, with a whisker for each confidence interval. It
/// has its own background, so it is legible whatever the colour of the page.
final class Chart {
  private static final int LEFT = 64;
  private static final int RIGHT = 716;
  private static final int TOP = 44;
  private static final int BOTTOM = 344;
  private static final int WIDTH = 750;
  private static final int LEGEND_TOP = BOTTOM + 64;
  private static final int LEGEND_ROW = 20;

  /// The characters that fit in one of the legend's two columns.
  private static final int LEGEND_NAME_MAX = 36;

  private static final int CAPTION_ROW = 16;
  private static final int CAPTION_CHARS_MAX = 110;

  /// Okabe and Ito's palette, which most colour-blind readers can tell apart.
  private static final List<String> COLOURS =
      List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#000000");

  /// One plotted point.
  ///
  /// @param x a throughput, or the index of a category
  /// @param hollow whether to draw the marker unfilled, which shows that the system was saturated
  record Mark(double x, Estimate millis, boolean hollow) {}

  record Series(String name, List<Mark> marks) {
    Series {
      marks = marks.stream().filter(mark -> mark.millis.mean() > 0).toList();
    }
  }

  /// A logarithmic axis with ticks at 1, 2, 5, 10 and so on. All data lies between the first and
  /// the last tick.
  private record Axis(List<BigDecimal> ticks) {
    static Axis around(DoubleStream numbers) {
      DoubleSummaryStatistics range = numbers.summaryStatistics();
      double low = range.getCount() == 0 ? 1 : range.getMin();
      List<BigDecimal> ticks = new ArrayList<>();
      // There are three ticks per power of ten, so step -18 is the tick at 0.000001.
      for (int step = -18;
          ticks.size() < 2 || ticks.getLast().doubleValue() < range.getMax();
          step++) {
        int digit = List.of(1, 2, 5).get(Math.floorMod(step, 3));
        BigDecimal tick = BigDecimal.valueOf(digit).scaleByPowerOfTen(Math.floorDiv(step, 3));
        if (tick.doubleValue() <= low) {
          ticks.clear();
        }
        ticks.add(tick);
      }
      return new Axis(ticks);
    }

    /// Returns a number's position: 0 at the first tick, and 1 at the last.
    double fraction(double number) {
      double low = ticks.getFirst().doubleValue();
      double span = StrictMath.log(ticks.getLast().doubleValue() / low);
      return Math.min(1, StrictMath.log(Math.max(number, low) / low) / span);
    }
  }

  private final String title;
  private final List<Series> series;
  private final List<String> categories;
  private final Axis xAxis;
  private final Axis yAxis;
  private final StringBuilder svg = new StringBuilder();

  /// @param categories the labels of the horizontal axis; empty if it shows throughput
  Chart(String title, List<Series> series, List<String> categories) {
    this.title = title;
    this.series = series;
    this.categories = categories;
    List<Mark> marks = series.stream().flatMap(each -> each.marks.stream()).toList();
    this.xAxis = Axis.around(marks.stream().mapToDouble(Mark::x));
    this.yAxis = Axis.around(marks.stream().mapToDouble(mark -> mark.millis.mean()));
  }

  /// Breaks a caption into lines at its semicolons.
  private static List<String> wrap(String caption) {
    List<String> lines = new ArrayList<>();
    for (String part : caption.split("(?<=;) ", -1)) {
      boolean fits =
          !lines.isEmpty() && lines.getLast().length() + part.length() < CAPTION_CHARS_MAX;
      lines.add(fits ? lines.removeLast() + " " + part : part);
    }
    return lines;
  }

  /// Renders the chart as an SVG document.
  ///
  /// @param captions the paragraphs to print below the legend
  String svg(List<String> captions) {
    List<String> lines = captions.stream().flatMap(it -> wrap(it).stream()).toList();
    int captionTop = LEGEND_TOP + Math.ceilDiv(series.size(), legendColumns()) * LEGEND_ROW;
    int height = captionTop + lines.size() * CAPTION_ROW;
    svg.setLength(0);
    line(
        "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %1$d %2$d'"
            + " font-family='system-ui,sans-serif' font-size='13' fill='#1f2328'>",
        WIDTH, height);
    line("<title>%s</title>", escape(title));
    line(
        "<rect x='.5' y='.5' width='%d' height='%d' rx='6' fill='#fff' stroke='#d1d9e0'/>",
        WIDTH - 1, height - 1);
    line("<text x='16' y='24' font-weight='600'>%s</text>", escape(title));
    axes();
    for (int index = 0; index < series.size(); index++) {
      series(index);
    }
    for (int index = 0; index < lines.size(); index++) {
      line(
          "<text x='16' y='%d' font-size='11'>%s</text>",
          captionTop + index * CAPTION_ROW, escape(lines.get(index)));
    }
    return svg + "</svg>\n";
  }

  private void axes() {
    for (BigDecimal tick : yAxis.ticks) {
      double y = y(tick.doubleValue());
      line("<path d='M%d %.1fH%d' stroke='#e4e8ec'/>", LEFT, y, RIGHT);
      line(
          "<text x='%d' y='%.1f' text-anchor='end'>%s</text>",
          LEFT - 8, y + 4, tick.toPlainString());
    }
    line(
        "<text transform='translate(16 %d) rotate(-90)' text-anchor='middle' font-size='11'>"
            + "ms, logarithmic</text>",
        (TOP + BOTTOM) / 2);
    for (int index = 0; index < categories.size(); index++) {
      label(x(index), BOTTOM + 20, categories.get(index));
    }
    if (categories.isEmpty()) {
      for (BigDecimal tick : xAxis.ticks) {
        line("<path d='M%.1f %dV%d' stroke='#e4e8ec'/>", x(tick.doubleValue()), TOP, BOTTOM);
        label(x(tick.doubleValue()), BOTTOM + 20, tick.toPlainString());
      }
      label(
          (LEFT + RIGHT) / 2.0,
          BOTTOM + 40,
          "operations per second, logarithmic; hollow points are saturated");
    }
  }

  private void series(int index) {
    Series plotted = series.get(index);
    String colour = COLOURS.get(index % COLOURS.size());
    int cycle = index / COLOURS.size();
    // Within a category, the series stand side by side.
    double shift = categories.isEmpty() ? 0 : 0.6 * ((index + 0.5) / series.size() - 0.5);
    line("<g stroke='%s' fill='%1$s' stroke-width='1.5'>", colour);
    StringBuilder points = new StringBuilder();
    for (Mark mark : categories.isEmpty() ? plotted.marks : List.<Mark>of()) {
      points.append(String.format(Locale.ROOT, "%.1f,%.1f ", x(mark.x), y(mark.millis.mean())));
    }
    line("<polyline points='%s' fill='none' stroke-dasharray='6 %d'/>", points, 3 * cycle);
    for (Mark mark : plotted.marks) {
      double x = x(mark.x + shift);
      Estimate millis = mark.millis;
      if (millis.margin() > 0) {
        whisker(x, millis.mean() - millis.margin(), millis.mean() + millis.margin());
      }
      dot(x, y(millis.mean()), cycle, mark.hollow, plotted.name + ": " + millis.full() + " ms");
    }
    int left = LEFT + index % legendColumns() * (RIGHT - LEFT) / 2;
    int top = LEGEND_TOP + index / legendColumns() * LEGEND_ROW;
    dot(left, top - 4, cycle, false, plotted.name);
    line("</g><text x='%d' y='%d'>%s</text>", left + 12, top, escape(plotted.name));
  }

  /// Draws a confidence interval, with an arrowhead at an end that lies beyond the axis.
  private void whisker(double x, double low, double high) {
    line("<path d='M%.1f %.1fV%.1f'/>", x, y(low), y(high));
    String head = "<path d='M%.1f %dl-3 %dh6z'><title>the interval continues</title></path>";
    if (low < yAxis.ticks.getFirst().doubleValue()) {
      line(head, x, BOTTOM, -6);
    }
    if (high > yAxis.ticks.getLast().doubleValue()) {
      line(head, x, TOP, 6);
    }
  }

  private int legendColumns() {
    return series.stream().allMatch(it -> it.name.length() <= LEGEND_NAME_MAX) ? 2 : 1;
  }

  /// Draws a marker. Colours are reused if there are many series, so the shape alternates between a
  /// circle and a square with each cycle through the palette.
  private void dot(double x, double y, int cycle, boolean hollow, String title) {
    line(
        "<rect x='%.1f' y='%.1f' width='7' height='7' rx='%d'%s><title>%s</title></rect>",
        x - 3.5, y - 3.5, cycle % 2 == 0 ? 4 : 0, hollow ? " fill='#fff'" : "", escape(title));
  }

  private void label(double x, int y, String text) {
    line("<text x='%.1f' y='%d' text-anchor='middle'>%s</text>", x, y, escape(text));
  }

  private double x(double value) {
    double fraction =
        categories.isEmpty() ? xAxis.fraction(value) : (value + 0.5) / categories.size();
    return LEFT + fraction * (RIGHT - LEFT);
  }

  private double y(double millis) {
    return BOTTOM - yAxis.fraction(millis) * (BOTTOM - TOP);
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private void line(String format, Object... arguments) {
    svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }
}

package dev.dcore.sim.history;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.base.Html;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Renders a non-linearizable history as one HTML file without scripts. Each client has a row, and
/// each operation is a bar. The numbers on the bars show the longest valid linearization that was
/// found. The operation that cannot extend that linearization is red. A table below the picture
/// lists the state after each step.
///
/// Each column represents one event rather than a fixed time span, so that pauses of seconds and
/// operations of microseconds fit in one picture.
@Internal
public final class HistoryPicture {
  /// Maximum number of operations drawn before the *stuck* operation, the one that cannot be
  /// linearized.
  private static final int SHOWN_BEFORE = 60;

  private static final int SHOWN_AFTER = 20;
  private static final int SHOWN_IN_TEXT = 5;
  private static final int COLUMN = 46;
  private static final int ROW = 34;
  private static final int BAR = 22;
  private static final int LEFT = 80;
  private static final int TOP = 20;

  private HistoryPicture() {}

  /// Renders a violation as HTML.
  ///
  /// @param model the model that the violation was found with
  /// @return the content of the HTML file
  public static <S, I, O> String html(SequentialModel<S, I, O> model, Verdict.Violation violation) {
    @SuppressWarnings("unchecked") // a violation holds the operations that the model checked
    List<Operation<I, O>> operations = (List<Operation<I, O>>) violation.operations();
    Operation<I, O> stuck = operations.get(violation.stuck());
    StringBuilder page = new StringBuilder(16_384);
    page.append("<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><title>")
        .append("A history that is not linearizable</title><style>")
        .append("body{font:14px sans-serif;margin:24px;color:#222;max-width:100%}")
        .append("svg{font:11px monospace}.scroll{overflow-x:auto;border:1px solid #ddd}")
        .append(".placed{fill:#cfe3f7}.later{fill:#eee}.stuck{fill:#f2a3a3}")
        .append("table{border-collapse:collapse;font:12px monospace}td,th{padding:2px 10px;")
        .append("border-bottom:1px solid #eee;text-align:left}.bad td{background:#f9d7d7}")
        .append("</style><h1>A history that is not linearizable</h1><p>Object <b>")
        .append(Html.escape(String.valueOf(violation.part())))
        .append("</b>, ")
        .append(operations.size())
        .append(" operations. The longest valid linearization covers ")
        .append(violation.placed().size())
        .append(" of them; then <b>")
        .append(Html.escape(model.describe(stuck.input(), stuck.output())))
        .append("</b> of client ")
        .append(stuck.client())
        .append(" returned, and cannot be appended to it.</p><div class=\"scroll\">");
    draw(page, model, operations, violation);
    page.append("</div><p>Blue: linearized, and numbered in that order. Red: cannot be ")
        .append("linearized. Grey: not reached. A bar spans from the invocation to the return; ")
        .append("a bar without an end has an unknown outcome.</p>");
    table(page, model, operations, violation);
    return page.append("</html>\n").toString();
  }

  /// Describes a violation in a few lines: the last operations that could be ordered, and the
  /// operation that could not.
  public static <S, I, O> String text(SequentialModel<S, I, O> model, Verdict.Violation violation) {
    return text(model, violation, _ -> "");
  }

  /// Like [#text(SequentialModel, Verdict.Violation)], with a remark after each operation.
  public static <S, I, O> String text(
      SequentialModel<S, I, O> model,
      Verdict.Violation violation,
      Function<Operation<I, O>, String> remark) {
    @SuppressWarnings("unchecked") // a violation holds the operations that the model checked
    List<Operation<I, O>> operations = (List<Operation<I, O>>) violation.operations();
    List<Integer> linearized = violation.placed();
    StringBuilder text = new StringBuilder(256);
    text.append("no order explains the history of ")
        .append(operations.size())
        .append(" operations");
    text.append(violation.part().equals("") ? "" : " on " + violation.part());
    text.append("; the longest valid order has ").append(linearized.size()).append(", ending with");
    for (int i :
        linearized.subList(Math.max(0, linearized.size() - SHOWN_IN_TEXT), linearized.size())) {
      text.append("\n    ")
          .append(line(model, operations.get(i)))
          .append(remark.apply(operations.get(i)));
    }
    return text.append("\n  and this operation cannot follow:\n    ")
        .append(line(model, operations.get(violation.stuck())))
        .append(remark.apply(operations.get(violation.stuck())))
        .toString();
  }

  private static <I, O> String line(SequentialModel<?, I, O> model, Operation<I, O> operation) {
    return String.format(
        Locale.ROOT,
        "%8.3f client %d: %s",
        operation.invokedNanos() / 1e9,
        operation.client(),
        model.describe(operation.input(), operation.output()));
  }

  private static <S, I, O> void draw(
      StringBuilder page,
      SequentialModel<S, I, O> model,
      List<Operation<I, O>> operations,
      Verdict.Violation violation) {
    int[] numbers = new int[operations.size()];
    for (int i = 0; i < violation.placed().size(); i++) {
      numbers[violation.placed().get(i)] = i + 1;
    }
    int from = Math.max(0, violation.stuck() - SHOWN_BEFORE);
    int to = Math.min(operations.size(), violation.stuck() + SHOWN_AFTER + 1);
    List<Operation<I, O>> visible = operations.subList(from, to);
    List<Long> instants = instants(visible);
    List<Integer> clients = visible.stream().map(Operation::client).distinct().sorted().toList();
    int width = LEFT + (instants.size() + 1) * COLUMN;
    page.append(
        String.format(
            Locale.ROOT,
            "<svg width=\"%d\" height=\"%d\">",
            width,
            TOP * 2 + clients.size() * ROW));
    for (int row = 0; row < clients.size(); row++) {
      text(page, 4, TOP + row * ROW + BAR - 7, "client " + clients.get(row));
    }
    for (int i = from; i < to; i++) {
      Operation<I, O> operation = operations.get(i);
      int x = LEFT + instants.indexOf(operation.invokedNanos()) * COLUMN;
      int end =
          operation.returned()
              ? LEFT + instants.indexOf(operation.returnedNanos()) * COLUMN
              : width - 4;
      int y = TOP + clients.indexOf(operation.client()) * ROW;
      String kind = i == violation.stuck() ? "stuck" : numbers[i] > 0 ? "placed" : "later";
      String label = model.describe(operation.input(), operation.output());
      page.append(
          String.format(
              Locale.ROOT,
              "<g><title>%s</title><rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\""
                  + " rx=\"3\"/>",
              Html.escape(label),
              kind,
              x,
              y,
              Math.max(end - x - 2, 4),
              BAR));
      text(page, x + 3, y + BAR - 7, (numbers[i] > 0 ? numbers[i] + ": " : "") + label);
      page.append("</g>");
    }
    page.append("</svg>");
  }

  /// Lists the longest valid order, with the object's state after each step.
  private static <S, I, O> void table(
      StringBuilder page,
      SequentialModel<S, I, O> model,
      List<Operation<I, O>> operations,
      Verdict.Violation violation) {
    page.append(
        "<table><tr><th></th><th>client</th><th>operation</th><th>resulting state</th></tr>");
    @Nullable S state = model.initial();
    List<Integer> linearized = violation.placed();
    for (int i = 0; i < linearized.size() && state != null; i++) {
      Operation<I, O> operation = operations.get(linearized.get(i));
      state = model.apply(state, operation.input(), operation.output());
      if (i >= linearized.size() - SHOWN_BEFORE) {
        row(page, "", String.valueOf(i + 1), operation, model, String.valueOf(state));
      }
    }
    Operation<I, O> stuck = operations.get(violation.stuck());
    row(page, " class=\"bad\"", "✗", stuck, model, "cannot be linearized");
    page.append("</table>");
  }

  private static <S, I, O> void row(
      StringBuilder page,
      String style,
      String number,
      Operation<I, O> operation,
      SequentialModel<S, I, O> model,
      String resultingState) {
    page.append("<tr").append(style).append(">");
    for (String cell :
        List.of(
            number,
            String.valueOf(operation.client()),
            model.describe(operation.input(), operation.output()),
            resultingState)) {
      page.append("<td>").append(Html.escape(cell)).append("</td>");
    }
    page.append("</tr>");
  }

  private static <I, O> List<Long> instants(List<Operation<I, O>> visible) {
    List<Long> instants = new ArrayList<>();
    for (Operation<I, O> operation : visible) {
      instants.add(operation.invokedNanos());
      if (operation.returned()) {
        instants.add(operation.returnedNanos());
      }
    }
    return instants.stream().distinct().sorted().toList();
  }

  private static void text(StringBuilder page, int x, int y, String text) {
    page.append(String.format(Locale.ROOT, "<text x=\"%d\" y=\"%d\">", x, y))
        .append(Html.escape(text))
        .append("</text>");
  }
}

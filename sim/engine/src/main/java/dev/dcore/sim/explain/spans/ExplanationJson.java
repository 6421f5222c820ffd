package dev.dcore.sim.explain.spans;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.explain.spans.Explanation.Clue;
import dev.dcore.sim.explain.spans.Explanation.Row;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Writes an [Explanation] as JSON. Spans refer to each other by `id`, and absent values are
/// omitted.
public final class ExplanationJson {
  private final StringJoiner fields = new StringJoiner(",", "{", "}");

  private ExplanationJson() {}

  /// Returns an object with the arrays `clues`, `rows` and `spans`.
  ///
  /// @param header further fields, whose values are strings, numbers, or lists and maps of these
  public static String of(Explanation explanation, Map<String, ?> header) {
    ExplanationJson json = new ExplanationJson();
    header.forEach(json::with);
    return json.with("clues", explanation.clues())
        .with("rows", explanation.rows())
        .with("spans", explanation.spans().stream().map(ExplanationJson::inFull).toList())
        .toString();
  }

  private static ExplanationJson inFull(Span span) {
    return new ExplanationJson()
        .with("id", span)
        .with("kind", span.kind().name())
        .with("lane", span.lane())
        .with("caller", span.caller().lane().equals(span.lane()) ? null : span.caller().lane())
        .with("parent", span.parent())
        .with("link", span.link())
        .with("text", span.text())
        .with("arguments", span.arguments())
        .with("result", span.result())
        .with("returned", span.returned())
        .with("line", span.line())
        .with("endLine", span.endLine())
        .with("start", span.start())
        .with("end", span.isOpen() ? null : span.end())
        .with("failed", span.hasFailed());
  }

  private ExplanationJson with(String name, @Nullable Object value) {
    if (value != null) {
      fields.add(quoted(name) + ":" + encoded(value));
    }
    return this;
  }

  private static Object encoded(Object value) {
    return switch (value) {
      case String text -> quoted(text);
      case List<?> list -> list.stream().map(ExplanationJson::encoded).toList();
      case Map<?, ?> map -> {
        ExplanationJson object = new ExplanationJson();
        map.forEach((name, inner) -> object.with(String.valueOf(name), inner));
        yield object;
      }
      case Span span -> span.id();
      case Span.Time time ->
          new ExplanationJson().with("order", time.order()).with("nanos", time.nanos());
      case Lane lane ->
          new ExplanationJson()
              .with("machine", lane.machine())
              .with("name", lane.name())
              .with("number", lane.number());
      case Clue clue -> new ExplanationJson().with("text", clue.text()).with("spans", clue.spans());
      case Row row ->
          new ExplanationJson()
              .with("span", row.span())
              .with("nanos", row.nanos())
              .with("label", row.label())
              .with("machine", row.machine())
              .with("text", row.text())
              .with("line", row.line())
              .with("times", row.times())
              .with("decisive", row.decisive());
      default -> value;
    };
  }

  private static String quoted(String text) {
    String escaped =
        text.replace("\\", "\\\\")
            .replace("\"", "\\\"")
            .replace("\n", "\\n")
            .replace("\r", "\\r")
            .replace("\t", "\\t");
    return '"' + ShownText.json(escaped) + '"';
  }

  @Override
  public String toString() {
    return fields.toString();
  }
}

package dev.dcore.sim.explain.state;

import dev.dcore.kernel.service.Service;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Records how the fields of the nodes' services change during one run. It keeps the latest state
/// and the steps that led to it, so a reader can go backwards from the failure.
public final class StateLog {
  /// Earlier steps are dropped beyond this many characters, so that a report opens quickly.
  private static final long CHARACTERS_MAX = 10_000_000;

  /// The limits of the text report. The page has the rest.
  private static final int NODES_LISTED = 12;

  private static final int VALUE_LISTED = 160;
  private static final int LINE_WIDTH = 100;

  /// The characters that a long value shows around its change.
  private static final int CONTEXT = 20;

  /// The pseudo-field of a node that has no services.
  private static final String DOWN = "(down)";

  /// A change of one field. A value is null while the field does not exist.
  public record Change(String node, String field, @Nullable String before, @Nullable String after) {
    /// Returns a phrase such as `term: 1 → 2`, without the parts that two long values share.
    @Override
    public String toString() {
      if (before == null || after == null) {
        return field + ": " + brief(String.valueOf(after));
      }
      int start = 0;
      int end = 0;
      int shared = Math.min(before.length(), after.length());
      if (before.length() + after.length() > LINE_WIDTH) {
        while (start < shared && before.charAt(start) == after.charAt(start)) {
          start++;
        }
        while (end < shared - start
            && before.charAt(before.length() - 1 - end) == after.charAt(after.length() - 1 - end)) {
          end++;
        }
      }
      return field + ": " + part(before, start, end) + " → " + part(after, start, end);
    }

    private static String part(String value, int start, int end) {
      int from = Math.max(0, start - CONTEXT);
      int to = Math.min(value.length(), value.length() - end + CONTEXT);
      return brief(
          (from > 0 ? "…" : "")
              + ValueText.part(value, from, to)
              + (to < value.length() ? "…" : ""));
    }
  }

  /// One step, and the changes that it made.
  ///
  /// @param cause a sentence such as `n2 receives Vote from n1`
  public record Step(long nanos, String cause, List<Change> changes) {
    /// Describes the new values of the node that took the step.
    public List<String> phrases(String node) {
      return changes.stream()
          .filter(each -> each.node.equals(node) && each.after != null && !each.field.equals(DOWN))
          .map(Change::toString)
          .toList();
    }

    private long characters() {
      return cause.length()
          + changes.stream().mapToLong(it -> (it.field + it.before + it.after).length() + 32).sum();
    }
  }

  private final UnaryOperator<String> names;
  private final Map<String, Map<String, String>> nodes = new LinkedHashMap<>();
  private final Deque<Step> steps = new ArrayDeque<>();
  private long characters;
  private long count;
  private boolean hasFields;

  /// @param names replaces the ids in a text with the nodes' names
  public StateLog(UnaryOperator<String> names) {
    this.names = names;
  }

  /// Reads a node's fields, and returns those that have changed since the last time.
  ///
  /// @param services empty if the node is down
  public List<Change> read(String node, List<? extends Service> services) {
    Map<String, String> after =
        services.isEmpty() ? Collections.singletonMap(DOWN, "yes") : Fields.of(services);
    Map<String, String> before = nodes.getOrDefault(node, Collections.emptyMap());
    nodes.put(node, after);
    hasFields |= !services.isEmpty() && !after.isEmpty();
    return Stream.concat(after.keySet().stream(), before.keySet().stream())
        .distinct()
        .filter(field -> !Objects.equals(before.get(field), after.get(field)))
        .map(field -> new Change(node, field, named(before.get(field)), named(after.get(field))))
        .toList();
  }

  private @Nullable String named(@Nullable String value) {
    return value == null ? null : names.apply(value);
  }

  public void add(Step step) {
    steps.add(step);
    count++;
    characters += step.characters();
    while (characters > CHARACTERS_MAX) {
      characters -= steps.remove().characters();
    }
  }

  /// Returns the number of steps so far, including those that were dropped.
  public long count() {
    return count;
  }

  /// Returns the most recent steps, oldest first.
  public List<Step> steps() {
    return List.copyOf(steps);
  }

  /// Returns the latest fields, by node. It is empty if no service has any.
  public Map<String, Map<String, String>> state() {
    Map<String, Map<String, String>> state = new LinkedHashMap<>();
    if (hasFields) {
      nodes.forEach(
          (node, fields) -> {
            Map<String, String> shown = new LinkedHashMap<>(fields);
            shown.replaceAll((_, value) -> names.apply(value));
            state.put(node, shown);
          });
    }
    return state;
  }

  /// Returns [#state] as an indented paragraph, or an empty string.
  ///
  /// @param story the text above it. Of many nodes, those that it names last are listed
  public String text(String story) {
    Map<String, Map<String, String>> state = state();
    List<String> words = Pattern.compile("[^\\w-]+").splitAsStream(story).toList();
    List<String> listed =
        Stream.concat(words.reversed().stream(), state.keySet().stream())
            .filter(state::containsKey)
            .distinct()
            .limit(NODES_LISTED)
            .toList();
    List<String> lines = new ArrayList<>();
    state.entrySet().stream()
        .filter(it -> listed.contains(it.getKey()))
        .forEach(it -> lines.add(text(it.getKey(), it.getValue())));
    if (state.size() > NODES_LISTED) {
      lines.add("… " + (state.size() - NODES_LISTED) + " more, which a report lists");
    }
    return lines.isEmpty()
        ? ""
        : "  the nodes at the failure:\n" + String.join("\n", lines).indent(4);
  }

  private static String text(String node, Map<String, String> fields) {
    if (fields.containsKey(DOWN)) {
      return node + " is down";
    }
    List<String> values =
        fields.entrySet().stream().map(it -> it.getKey() + "=" + brief(it.getValue())).toList();
    String line = node + "  " + String.join("  ", values);
    return line.length() <= LINE_WIDTH
        ? line
        : values.stream()
            .collect(Collectors.joining("\n" + " ".repeat(node.length() + 2), node + "  ", ""));
  }

  private static String brief(String value) {
    return value.length() <= VALUE_LISTED
        ? value
        : ValueText.part(value, 0, VALUE_LISTED / 2)
            + " … "
            + ValueText.part(value, value.length() - VALUE_LISTED / 2, value.length());
  }
}

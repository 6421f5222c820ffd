package dev.dcore.sim.explain.tracing;

import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Spans;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.threads.Stacks;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// Records which of the user's lines each thread passes, so that a race shows both of its sides. It
/// sees the lines that have a preemption point.
final class Steps {
  private static final int LINES_MAX = 6;

  private final Spans spans;
  private final Callers callers;

  /// The line of each point, or none if it is in a library.
  private final Map<Integer, Optional<String>> sites = new LinkedHashMap<>();

  private final SequencedSet<String> lines = new LinkedHashSet<>();
  private @Nullable Span current;

  Steps(Spans spans, Callers callers) {
    this.spans = spans;
    this.callers = callers;
  }

  void onPoint(int site) {
    String line =
        sites.computeIfAbsent(site, _ -> OwnFrames.callerOfHook().map(Stacks::lineOf)).orElse(null);
    if (line == null) {
      return;
    }
    if (current == null
        || !spans.isLatest(current)
        || current.lane().number() != callers.thread().number()) {
      lines.clear();
      current = spans.start(Kind.STEPS, callers.at(null), line);
      current.finish();
    }
    if (lines.size() < LINES_MAX && lines.add(line)) {
      String file = lines.getFirst().replaceFirst("\\d+$", "");
      boolean isOneFile = lines.stream().allMatch(each -> each.startsWith(file));
      String list = String.join(", ", lines);
      current.describe("runs " + (isOneFile ? list.replace(", " + file, ", ") : list), List.of());
    }
  }
}

package dev.dcore.sim.explain.spans;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The story of a traced run, with the cause of its failure first. Observers receive it when the
/// run ends. It is not part of the run's trace.
///
/// @param clues what most likely explains the failure, such as a stale write or who waits for whom
/// @param rows the few events that matter, in order; empty if the run passed
/// @param spans everything, in the order of the starts
/// @param threadDump the stacks of all threads, including idle ones; empty unless the run hangs
public record Explanation(List<Clue> clues, List<Row> rows, List<Span> spans, String threadDump)
    implements TraceEvent {
  public static final Explanation NONE = new Explanation(List.of(), List.of(), List.of(), "");

  /// A sentence, and the spans that it is about.
  public record Clue(String text, List<Span> spans) {}

  /// The start or the end of a span.
  ///
  /// @param label a letter that the rows of one request or background thread share; null for an
  ///   event that belongs to none
  /// @param text a phrase that follows the machine's name
  /// @param times how many equal events the row stands for
  /// @param decisive whether it is a fault, a preemption or the subject of a clue
  public record Row(
      Span span,
      long nanos,
      @Nullable String label,
      String machine,
      String text,
      @Nullable String line,
      int times,
      boolean decisive) {}

  @Override
  public String name() {
    return "explanation";
  }

  @Override
  public Level level() {
    return Level.DETAIL;
  }

  @Override
  public void describe(TraceFields fields) {}
}

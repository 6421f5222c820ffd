package dev.dcore.sim.explain.tracing;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.explain.spans.Caller;
import dev.dcore.sim.explain.spans.Lane;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Knows for which span each thread is working, which is its *context*. A task in a thread pool
/// inherits the context of the thread that submitted it.
final class Callers {
  /// Enough to get past a helper or two.
  private static final int FRAMES_MAX = 3;

  /// Older tasks lose their context. They may have been cancelled.
  private static final int SUBMITTED_MAX = 256;

  private record Submitted(Object task, Span context) {}

  private final Carrier carrier;
  private final Map<Integer, @Nullable Span> contexts = new TreeMap<>();

  /// Not a map, because hashing a task would change the program's identity hashes.
  private final List<Submitted> submitted = new ArrayList<>();

  Callers(Carrier carrier) {
    this.carrier = carrier;
  }

  static Lane laneOf(SimThread thread) {
    return new Lane(thread.home().name(), thread.name(), thread.number());
  }

  /// Formats the innermost frames as `Stock.java:41 < Shop.java:17 < 9`, naming each file once.
  static @Nullable String lineOf(List<StackTraceElement> frames) {
    StringJoiner text = new StringJoiner(" < ");
    String file = "?";
    for (String line : frames.stream().map(Stacks::lineOf).distinct().limit(FRAMES_MAX).toList()) {
      text.add(line.startsWith(file + ":") ? line.substring(file.length() + 1) : line);
      file = line.replaceFirst(":\\d+$", "");
    }
    return frames.isEmpty() ? null : ShownText.of(text.toString());
  }

  SimThread thread() {
    return Objects.requireNonNull(carrier.running());
  }

  /// Describes the running thread, which costs a stack walk.
  Caller current() {
    return at(lineOf(OwnFrames.innermost(FRAMES_MAX + 1)));
  }

  Caller at(@Nullable String line) {
    return new Caller(laneOf(thread()), contextOf(thread()), line);
  }

  @Nullable Span contextOf(SimThread thread) {
    return contexts.get(thread.number());
  }

  /// Sets the running thread's context.
  void enter(@Nullable Span context) {
    contexts.put(thread().number(), context);
  }

  void onSubmit(Object task) {
    Span context = contextOf(thread());
    if (context != null
        && submitted.add(new Submitted(task, context))
        && submitted.size() > SUBMITTED_MAX) {
      submitted.removeFirst();
    }
  }

  @SuppressWarnings("ReferenceEquality") // A task's equals is the program's code.
  void onTaskStart(Object task) {
    enter(null);
    for (int i = 0; i < submitted.size(); i++) {
      if (submitted.get(i).task == task) {
        enter(submitted.remove(i).context);
        return;
      }
    }
  }
}

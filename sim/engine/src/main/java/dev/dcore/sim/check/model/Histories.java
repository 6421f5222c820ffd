package dev.dcore.sim.check.model;

import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.history.Linearizability;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.history.SequentialModel;
import dev.dcore.sim.history.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Assigns ids to the client histories found during model checking, and checks each new history for
/// linearizability. History 0 is empty. Two histories get the same id if they have the same
/// operations, results and real-time order. The real-time order says which operations returned
/// before which others were invoked. Thread-safe.
final class Histories {
  /// The estimated size of a history, including its table entries.
  private static final int HISTORY_BYTES = 400;

  /// One client operation.
  ///
  /// @param input the id of its request
  /// @param output the id of its response, or -1 until it returns
  /// @param predecessors the bit set of the operations that had returned when this one was invoked
  private record Call(int input, int output, long predecessors) {}

  private record History(List<Call> calls, List<Move.Event> events, @Nullable Failure failure) {}

  private record Extension(int history, List<Move.Event> events) {}

  private final Subject subject;
  private final Nodes nodes;
  private final Interner<List<Call>, History> histories = new Interner<>();
  private final Lookup<Extension, Integer> extensions = Lookup.concurrent();

  private volatile boolean hasAnswer;

  /// For each kind of request, whether one has been answered or refused. Guarded by `nodes`.
  private final Map<String, Boolean> isAnswered = new TreeMap<>();

  Histories(Subject subject, Nodes nodes) {
    this.subject = subject;
    this.nodes = nodes;
    int _ = histories.number(List.of(), () -> new History(List.of(), List.of(), null));
  }

  int operations(int history) {
    return histories.get(history).calls.size();
  }

  @Nullable Failure failure(int history) {
    return histories.get(history).failure;
  }

  /// Describes the answers that no history has had. Without them, the check proves too little.
  List<String> missingAnswers() {
    if (!hasAnswer) {
      return List.of(Answers.REQUIRED);
    }
    synchronized (nodes) {
      return isAnswered.entrySet().stream()
          .filter(kind -> !kind.getValue())
          .map(kind -> Answers.REQUIRED + " to " + kind.getKey())
          .toList();
    }
  }

  long sizeBytes() {
    return (long) HISTORY_BYTES * extensions.size();
  }

  int extend(int history, List<Move.Event> events) {
    Extension extension = new Extension(history, events);
    Integer known = extensions.get(extension);
    if (known != null) {
      return known;
    }
    List<Call> calls = new ArrayList<>(histories.get(history).calls);
    events.forEach(event -> add(calls, event));
    List<Move.Event> allEvents =
        Stream.concat(histories.get(history).events.stream(), events.stream()).toList();
    int number = histories.number(calls, () -> new History(calls, allEvents, check(allEvents)));
    extensions.put(extension, number);
    return number;
  }

  private void add(List<Call> calls, Move.Event event) {
    if (!subject.linearizable) {
      if (!event.response()) {
        calls.add(new Call(0, -1, 0)); // Without the check, calls are only counted.
      }
    } else if (event.response()) {
      Call call = calls.get(event.operation());
      calls.set(event.operation(), new Call(call.input, event.value(), call.predecessors));
    } else {
      long returned = 0;
      for (int i = 0; i < calls.size(); i++) {
        returned |= calls.get(i).output < 0 ? 0 : 1L << i;
      }
      calls.add(new Call(event.value(), -1, returned));
    }
  }

  @SuppressWarnings("unchecked") // The model's types match the requests and responses.
  private @Nullable Failure check(List<Move.Event> events) {
    if (!subject.linearizable || subject.clients == null) {
      return null;
    }
    var model = (SequentialModel<?, Object, Object>) subject.clients.model();
    synchronized (nodes) {
      List<Operation<Object, Object>> history = operations(events);
      return nodes.evaluate(
          "the clients' model", () -> check(new Answers<>(model, history), history));
    }
  }

  private static Optional<Failure> check(
      SequentialModel<?, Object, Object> model, List<Operation<Object, Object>> history) {
    return switch (Linearizability.check(model, history)) {
      case Verdict.Linearizable _ -> Optional.empty();
      case Verdict.Violation _ -> Optional.of(new Failure(describe(model, history), null));
      case Verdict.Unknown _ ->
          throw new NotCheckable("a history is too long to be checked: allow fewer operations");
    };
  }

  /// Pairs invocations with responses. The index of an event serves as its time.
  private List<Operation<Object, Object>> operations(List<Move.Event> events) {
    Map<Integer, Operation<Object, Object>> byNumber = new TreeMap<>();
    for (int time = 0; time < events.size(); time++) {
      int number = events.get(time).operation();
      Object value = nodes.value(events.get(time).value());
      Operation<Object, Object> invoked = byNumber.get(number);
      isAnswered.merge(
          Answers.kindOf(invoked == null ? value : invoked.input()),
          invoked != null && !Answers.isUnknown(value),
          Boolean::logicalOr);
      if (invoked == null) {
        byNumber.put(number, Operation.unknown(number, value, time));
      } else if (Answers.isRefusal(value)) {
        byNumber.remove(number);
      } else if (!Answers.isUnknown(value)) {
        hasAnswer = true;
        byNumber.put(
            number, new Operation<>(number, invoked.input(), value, invoked.invokedNanos(), time));
      }
    }
    return List.copyOf(byNumber.values());
  }

  private static String describe(
      SequentialModel<?, Object, Object> model, List<Operation<Object, Object>> history) {
    return history.stream()
        .map(each -> model.describe(each.input(), each.output()))
        .collect(Collectors.joining(", ", "the clients' history is not linearizable: ", ""));
  }
}

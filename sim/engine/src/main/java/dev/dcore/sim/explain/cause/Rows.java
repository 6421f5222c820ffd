package dev.dcore.sim.explain.cause;

import dev.dcore.sim.explain.spans.Explanation.Row;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the rows of an explanation from the spans and activities that [Cause] has picked.
final class Rows {
  /// An activity with more rows loses the least informative ones.
  private static final int ACTIVITY_ROWS_MAX = 12;

  /// The arrival of a request or reply gets its own row only if it took longer than this.
  private static final long PROMPT_NANOS = 100_000_000;

  private static final int TARGET_CHARACTERS_MAX = 60;
  private static final int OUTCOME_CHARACTERS_MAX = 120;

  /// A row that has no label yet.
  private record Draft(Span span, Span.Time time, String text, @Nullable String line) {}

  private record Entry(Draft draft, @Nullable Activity activity, int times) {}

  private final Set<Span> decisive;
  private final Map<Long, Entry> entries = new TreeMap<>();

  Rows(Set<Span> decisive) {
    this.decisive = decisive;
  }

  int size() {
    return entries.size();
  }

  /// Adds a single span, such as a fault.
  void add(Span span, @Nullable Activity activity) {
    drafts(span, List.of())
        .forEach(each -> entries.put(each.time.order(), new Entry(each, activity, 1)));
  }

  /// Adds an activity's actions, and folds those that it repeats.
  ///
  /// @param times how many equal activities it stands for
  void add(Activity activity, int times) {
    Map<Span, List<Span>> children = new TreeMap<>();
    for (Span each : activity.actions) {
      Span parent = each.parent();
      if (parent != null) {
        children.computeIfAbsent(parent, _ -> new ArrayList<>()).add(each);
      }
    }
    Map<String, List<Draft>> equal = new LinkedHashMap<>();
    for (Span each : essentials(activity)) {
      if (!isPlainHandler(each, children)) {
        List<Span> inner = children.getOrDefault(each, List.of());
        drafts(each, inner.stream().filter(it -> !isPlainHandler(it, children)).toList())
            .forEach(
                draft ->
                    equal
                        .computeIfAbsent(
                            each.lane().machine() + draft.text + draft.line, _ -> new ArrayList<>())
                        .add(draft));
      }
    }
    equal.values().stream()
        .flatMap(
            same ->
                same.size() >= Activity.POLLS_MIN
                    ? Stream.of(new Entry(same.getFirst(), activity, times * same.size()))
                    : same.stream().map(each -> new Entry(each, activity, times)))
        .sorted(Comparator.comparingInt(each -> rank(each.draft.span)))
        .limit(ACTIVITY_ROWS_MAX)
        .forEach(each -> entries.put(each.draft.time.order(), each));
  }

  /// Leaves out an ORM's many other statements, if a clue names some.
  private List<Span> essentials(Activity activity) {
    List<Span> statements =
        activity.actions.stream().filter(each -> each.kind() == Kind.STATEMENT).toList();
    List<Span> named = statements.stream().filter(decisive::contains).toList();
    if (named.isEmpty() || statements.size() <= ACTIVITY_ROWS_MAX / 2) {
      return activity.actions;
    }
    return activity.actions.stream()
        .filter(
            each ->
                each.kind() != Kind.STATEMENT
                    || each.hasFailed()
                    || named.contains(each)
                    || named.stream().anyMatch(write -> commits(each, write)))
        .toList();
  }

  private static boolean commits(Span statement, Span write) {
    return Sql.is(statement, "commit")
        && Sql.writes(write)
        && Objects.equals(statement.parent(), write.parent());
  }

  /// Whether a handler has only sent a reply that arrived, so that its request's row says it all.
  private static boolean isPlainHandler(Span span, Map<Span, List<Span>> children) {
    Span request = span.parent();
    return span.kind() == Kind.HANDLER
        && !children.containsKey(span)
        && request != null
        && isPrompt(request)
        && Objects.equals(request.result(), span.result());
  }

  private static boolean isPrompt(Span span) {
    return !span.isOpen() && Phrases.nanosOf(span) < PROMPT_NANOS;
  }

  /// Lower ranks are kept first.
  private int rank(Span span) {
    if (decisive.contains(span) || (span.parent() == null && span.kind() == Kind.REQUEST)) {
      return 0;
    }
    return switch (span.kind()) {
      case OUTPUT -> 4;
      case STATEMENT -> Sql.writes(span) || span.hasFailed() ? 1 : Sql.is(span, "begin") ? 3 : 2;
      case READ -> 2;
      case WRITE -> span.isDiscarded() && !span.hasFailed() ? 3 : 1;
      default -> 1;
    };
  }

  private static List<Draft> drafts(Span span, List<Span> children) {
    String text = Phrases.of(span);
    return switch (span.kind()) {
      case CALL ->
          List.of(atStart(span, "calls " + text + (span.isOpen() ? "" : " -> " + span.result())));
      case REQUEST -> ofRequest(span, children);
      case HANDLER -> ofHandler(span);
      case TRANSACTION -> ofTransaction(span);
      case READ, WRITE -> ofCall(span);
      case ATTEMPT -> ofAttempt(span, children);
      case GRANT -> List.of();
      case STATEMENT -> ofStatement(span, children);
      case LOCK_WAIT -> {
        Span blocker = span.link();
        String holder =
            blocker != null
                ? ", blocked by the session \""
                    + blocker.lane().name()
                    + '"'
                    + Phrases.inParentheses(blocker.line())
                : "";
        yield List.of(
            new Draft(
                span,
                span.start(),
                "waits " + Phrases.duration(span) + " for " + text + holder,
                null));
      }
      case OUTPUT ->
          Words.isStackFrame(span.text()) || text.isBlank() || isLibraryChatter(span)
              ? List.of()
              : List.of(new Draft(span, span.start(), "prints: " + text, innermost(span.line())));
      case PREEMPTION ->
          List.of(
              atStart(
                  span,
                  thread(span) + text + (span.isOpen() ? "" : ", for " + Phrases.duration(span))));
      case STEPS -> List.of(atStart(span, thread(span) + text));
      case DEATH -> List.of(atStart(span, "fails: " + text));
      case FAULT ->
          List.of(atStart(span, text.replaceAll("(?<=:\\d{1,6}) from ", " < ") + targetOf(span)));
      case FILE, ERROR, PROCESS -> List.of(atStart(span, text));
    };
  }

  private static boolean isLibraryChatter(Span output) {
    return output.parent() != null && output.line() == null && Words.isRoutine(output.text());
  }

  private static String targetOf(Span fault) {
    Span target = fault.link();
    // A fault that is aimed at a call on dcore names that call itself.
    return target == null
            || EnumSet.of(Kind.READ, Kind.WRITE, Kind.TRANSACTION).contains(target.kind())
        ? ""
        : "; this hits " + Words.shortened(Phrases.of(target), TARGET_CHARACTERS_MAX);
  }

  private static String sending(Span request) {
    Span link = request.link();
    if (link == null) {
      return "sends " + Phrases.of(request) + (request.isOpen() ? ", and reads no reply" : "");
    }
    return link.kind() == Kind.FAULT
        ? "is about to send " + Phrases.of(request)
        : "sends " + Phrases.of(request) + ", and reads the reply to an earlier request";
  }

  private static List<Draft> ofRequest(Span request, List<Span> handlers) {
    String sends = sending(request);
    String result = request.result();
    if (result == null) {
      return List.of(atStart(request, sends));
    } else if (handlers.isEmpty() && isPrompt(request)) {
      return List.of(atStart(request, sends + " -> " + result));
    }
    boolean arrivesAsSent =
        handlers.stream()
            .anyMatch(
                each ->
                    result.equals(each.result())
                        && request.end().nanos() - each.end().nanos() < PROMPT_NANOS);
    return arrivesAsSent
        ? List.of(atStart(request, sends))
        : List.of(atStart(request, sends), atEnd(request, "gets " + result, request.endLine()));
  }

  private static List<Draft> ofHandler(Span handler) {
    List<Draft> drafts = new ArrayList<>();
    Span request = handler.parent();
    boolean isLate =
        request != null && handler.start().nanos() - request.start().nanos() > PROMPT_NANOS;
    if (isLate || handler.result() == null) {
      drafts.add(
          new Draft(
              handler,
              handler.start(),
              "receives " + Phrases.of(handler),
              handler.caller().line()));
    }
    if (handler.result() != null) {
      drafts.add(atEnd(handler, "replies " + handler.result(), innermost(handler.endLine())));
    }
    return drafts;
  }

  /// A database's transaction has a lane of its own, and a statement that commits it.
  private static List<Draft> ofTransaction(Span transaction) {
    if (transaction.lane().equals(transaction.caller().lane())) {
      return transaction.isOpen()
          ? List.of()
          : List.of(
              atEnd(
                  transaction, "ends the transaction" + outcome(transaction), transaction.line()));
    }
    return transaction.hasFailed()
        ? List.of(atEnd(transaction, "has its transaction " + transaction.result(), null))
        : List.of();
  }

  private static List<Draft> ofCall(Span call) {

    String text =
        (StoreClues.isBuffered(call) ? "calls, in a transaction, " : "calls ")
            + Phrases.of(call)
            + Phrases.holderOf(call);
    if (call.isOpen() || isPrompt(call)) {
      return List.of(
          atStart(call, text + (call.isOpen() ? ", and gets no answer" : outcome(call))));
    }
    return List.of(
        atStart(call, text),
        atEnd(call, "returns after " + Phrases.duration(call) + outcome(call), call.line()));
  }

  private static List<Draft> ofAttempt(Span attempt, List<Span> children) {
    String text = "works on " + Phrases.of(attempt);
    return attempt.isOpen() || (children.isEmpty() && isPrompt(attempt))
        ? List.of(atStart(attempt, text + outcome(attempt)))
        : List.of(
            atStart(attempt, text), atEnd(attempt, "ends the attempt" + outcome(attempt), null));
  }

  private static String outcome(Span span) {
    return Words.shortened(Phrases.outcome(span), OUTCOME_CHARACTERS_MAX);
  }

  private static List<Draft> ofStatement(Span statement, List<Span> lockWaits) {
    String text = "runs " + Phrases.of(statement);
    if (statement.text().isEmpty()
        || Sql.is(statement, "set application_name", "set extra_float_digits")) {
      return List.of(); // A driver or a pool sends these on its own.
    }
    return lockWaits.isEmpty() || statement.isOpen()
        ? List.of(atStart(statement, text + Sql.outcome(statement)))
        : List.of(
            atStart(statement, text),
            atEnd(statement, "stops waiting" + Sql.outcome(statement), null));
  }

  private static String thread(Span span) {
    return '"' + span.lane().name() + "\" ";
  }

  private static @Nullable String innermost(@Nullable String line) {
    return line == null ? null : line.replaceFirst(" < .*", "");
  }

  private static Draft atStart(Span span, String text) {
    return new Draft(span, span.start(), text, span.line());
  }

  private static Draft atEnd(Span span, String text, @Nullable String line) {
    return new Draft(span, span.end(), text, line);
  }

  /// Returns the rows in order, with a letter for each activity.
  List<Row> labelled() {
    List<Activity> order =
        entries.values().stream().map(Entry::activity).filter(Objects::nonNull).distinct().toList();
    List<Row> rows = new ArrayList<>();
    for (Entry entry : entries.values()) {
      Span span = entry.draft.span;
      rows.add(
          new Row(
              span,
              entry.draft.time.nanos(),
              entry.activity == null
                  ? null
                  : Character.toString('A' + order.indexOf(entry.activity) % 26),
              span.caller().lane().machine(),
              entry.draft.text,
              entry.draft.line,
              entry.times,
              decisive.contains(span)));
    }
    return rows;
  }
}

package dev.dcore.sim.explain.cause;

import dev.dcore.sim.explain.spans.Explanation.Clue;
import dev.dcore.sim.explain.spans.Lane;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the well-known misuses of dcore's store and locks. Each method returns all cases, the
/// earliest first.
final class StoreClues {
  /// How many of the latest writes of a key, or at a line, each case is compared with.
  private static final int COMPARED_MAX = 50;

  /// A write outside a transaction, or a transaction that may have written.
  ///
  /// @param words the values that it writes
  private record Change(Span span, Set<String> words) {}

  /// Two changes that one request or job makes in a row, the second of which may be missing.
  private record Pair(Change first, @Nullable Change next) {}

  private static final Comparator<Span> BY_COMMIT =
      Comparator.<Span>comparingLong(each -> unitOf(each).end().order()).thenComparingInt(Span::id);

  private StoreClues() {}

  static boolean isBuffered(Span call) {
    Span parent = call.parent();
    return parent != null && parent.kind() == Kind.TRANSACTION;
  }

  /// Returns the call that commits a write.
  private static Span unitOf(Span write) {
    return isBuffered(write) ? Objects.requireNonNull(write.parent()) : write;
  }

  private static boolean mayHaveWritten(Span call) {
    return call.kind() == Kind.WRITE && !call.isDiscarded();
  }

  /// Finds the writes that nothing protects: an activity reads a key outside a transaction, another
  /// writes that key, and the first then overwrites it without reading it again.
  static List<Clue> staleReads(List<Activity> activities) {
    Map<String, List<Span>> writes = new TreeMap<>();
    activities.stream()
        .flatMap(each -> each.actions.stream())
        .filter(each -> mayHaveWritten(each) && each.key() != null)
        .sorted(BY_COMMIT)
        .forEach(each -> writes.computeIfAbsent(each.key(), _ -> new ArrayList<>()).add(each));
    List<Clue> clues = new ArrayList<>();
    // Outside a request or a job, a thread may wait for any time between its read and its write.
    Map<Lane, Map<String, Span>> readsOfThreads = new LinkedHashMap<>();
    for (Activity activity : activities) {
      Map<String, Span> readsOfActivity = new TreeMap<>();
      for (Span each : activity.actions) {
        Map<String, Span> reads =
            unitOf(each).parent() == null
                ? readsOfThreads.computeIfAbsent(each.caller().lane(), _ -> new TreeMap<>())
                : readsOfActivity;
        String key = each.key();
        if (key != null && each.kind() == Kind.READ && !each.hasFailed()) {
          reads.put(key, each);
        } else if (key != null && mayHaveWritten(each) && isUnconditional(each)) {
          Span read = reads.remove(key);
          if (read == null || (isBuffered(read) && unitOf(read).equals(unitOf(each)))) {
            continue;
          }
          List<Span> all = Objects.requireNonNull(writes.get(key));
          int index = Collections.binarySearch(all, each, BY_COMMIT);
          all.subList(Math.max(0, index - COMPARED_MAX), index).reversed().stream()
              .filter(
                  other ->
                      Collections.binarySearch(activity.actions, other) < 0
                          && isUnseen(other, read))
              .findFirst()
              .ifPresent(other -> clues.add(staleRead(read, other, each)));
        }
      }
    }
    return clues;
  }

  private static boolean isUnconditional(Span write) {
    return write.text().startsWith("put(") || write.text().startsWith("delete(");
  }

  /// Returns the result of a read that follows the write.
  private static String valueOf(Span write) {
    return write.arguments().size() < 2 ? "nothing" : write.arguments().get(1);
  }

  private static boolean isUnseen(Span write, Span read) {
    return read.start().isBefore(unitOf(write).end())
        && isUnconditional(write)
        && !valueOf(write).equals(read.result());
  }

  private static Clue staleRead(Span read, Span other, Span write) {
    String text =
        "stale read: %s gets %s for %s%s, then %s writes that key%s, and then the first overwrites it%s%s"
            .formatted(
                actor(read),
                read.result(),
                read.key(),
                Phrases.inParentheses(read.line()),
                actor(other),
                Phrases.inParentheses(other.line()),
                Phrases.inParentheses(write.line()),
                isBuffered(write) ? ", in a transaction that has not read it" : "");
    return new Clue(text, List.of(read, other, write));
  }

  /// Finds the changes that are torn apart: an activity makes the first of two that others make in
  /// a row, but the second fails or is never reached, and nobody makes up for it.
  static List<Clue> tornWrites(List<Activity> activities, List<Span> faults) {
    Map<String, List<Pair>> byLine = new LinkedHashMap<>();
    for (Activity activity : activities) {
      List<Change> changes = changesOf(activity);
      for (int i = 0; i < changes.size(); i++) {
        Change first = changes.get(i);
        Change next =
            changes.subList(i + 1, changes.size()).stream()
                .filter(each -> Objects.equals(each.span.parent(), first.span.parent()))
                .findFirst()
                .filter(each -> !Objects.equals(each.span.line(), first.span.line()))
                .orElse(null);
        byLine
            .computeIfAbsent(String.valueOf(first.span.line()), _ -> new ArrayList<>())
            .add(new Pair(first, next));
      }
    }
    List<Clue> clues = new ArrayList<>();
    for (List<Pair> pairs : byLine.values()) {
      List<Pair> whole =
          pairs.stream().filter(it -> it.next != null && !isCut(it.next.span)).toList();
      Set<String> constants = constantsOf(whole);
      pairs.reversed().stream()
          .filter(each -> isTorn(each, faults))
          .limit(COMPARED_MAX)
          .filter(torn -> whole.stream().noneMatch(each -> makesUpFor(each, torn, constants)))
          .forEach(torn -> tornWrite(torn, whole, activities).ifPresent(clues::add));
    }
    clues.sort(Comparator.comparing(each -> each.spans().getFirst()));
    return clues;
  }

  private static List<Change> changesOf(Activity activity) {
    Map<Span, Set<String>> words = new TreeMap<>();
    for (Span each : activity.actions) {
      if (each.kind() == Kind.WRITE && (mayHaveWritten(each) || !isBuffered(each))) {
        words
            .computeIfAbsent(unitOf(each), _ -> new TreeSet<>())
            .addAll(each.arguments().stream().flatMap(Words::in).toList());
      }
    }
    return words.entrySet().stream().map(it -> new Change(it.getKey(), it.getValue())).toList();
  }

  private static boolean isCut(Span call) {
    return call.hasFailed() || call.isOpen();
  }

  private static boolean isTorn(Pair pair, List<Span> faults) {
    Span first = pair.first.span;
    Span work = first.parent();
    if (first.isDiscarded()) {
      return false;
    }
    return pair.next != null
        ? isCut(pair.next.span)
        : isCut(first)
            || (work != null
                && isCut(work)
                && faults.stream().anyMatch(each -> first.equals(each.link())));
  }

  /// Returns the words that all second changes have, and that therefore name no order or customer.
  /// Nothing is known if the changes are all alike.
  private static Set<String> constantsOf(List<Pair> whole) {
    List<Set<String>> all =
        whole.stream().map(each -> Objects.requireNonNull(each.next).words).distinct().toList();
    Set<String> constants = new TreeSet<>(all.size() < 2 ? List.of() : all.getFirst());
    all.forEach(constants::retainAll);
    return constants;
  }

  /// Whether a later second change concerns the same things, such as the same order.
  private static boolean makesUpFor(Pair later, Pair torn, Set<String> constants) {
    Change next = Objects.requireNonNull(later.next);
    List<String> subject =
        next.words.stream()
            .filter(each -> later.first.words.contains(each) && !constants.contains(each))
            .toList();
    return torn.first.span.id() < next.span.id()
        && !subject.isEmpty()
        && torn.first.words.containsAll(subject);
  }

  private static Optional<Clue> tornWrite(Pair torn, List<Pair> whole, List<Activity> activities) {
    Span first = torn.first.span;
    Optional<Span> second =
        torn.next != null
            ? Optional.of(torn.next.span)
            : whole.stream()
                .map(each -> Objects.requireNonNull(each.next))
                .max(
                    Comparator.comparingLong(
                        it -> it.words.stream().filter(torn.first.words::contains).count()))
                .map(Change::span);
    Optional<Span> retry = retryOf(first, activities);
    return second.map(
        next ->
            new Clue(
                "not atomic: %s %s %s, but %s%s"
                    .formatted(
                        actor(first),
                        first.kind() == Kind.TRANSACTION ? "commits" : "calls",
                        Phrases.located(first),
                        (torn.next == null
                                ? "gets no answer, and skips the write that follows in other cases, such as "
                                : next.isDiscarded() ? "then fails in " : "then gets no answer to ")
                            + Phrases.located(next),
                        retry
                            .map(
                                read ->
                                    "; %s then finds %s%s, and writes nothing"
                                        .formatted(
                                            actor(read),
                                            read.key(),
                                            Phrases.inParentheses(read.line())))
                            .orElse("")),
                Stream.concat(Stream.of(first, next), retry.stream()).toList()));
  }

  /// Returns the read with which a retry of a transaction finds its work done, and writes nothing.
  private static Optional<Span> retryOf(Span change, List<Activity> activities) {
    List<Span> calls = activities.stream().flatMap(each -> each.actions.stream()).toList();
    List<Span> writes =
        calls.stream().filter(each -> mayHaveWritten(each) && unitOf(each).equals(change)).toList();
    return calls.stream()
        .filter(each -> each.kind() == Kind.READ && each.key() != null && each.id() > change.id())
        .filter(each -> isBuffered(each) && Objects.equals(unitOf(each).line(), change.line()))
        .filter(
            read ->
                writes.stream()
                    .anyMatch(
                        it ->
                            Objects.equals(it.key(), read.key())
                                && valueOf(it).equals(read.result())))
        .min(Comparator.naturalOrder())
        .filter(
            read ->
                !isCut(unitOf(read))
                    && calls.stream()
                        .noneMatch(it -> mayHaveWritten(it) && unitOf(it).equals(unitOf(read))));
  }

  /// Finds the jobs whose handler writes the same key in two attempts.
  static List<Clue> repeatedJobs(List<Activity> activities) {
    Map<String, Span> writes = new TreeMap<>();
    List<Clue> clues = new ArrayList<>();
    for (Activity activity : activities) {
      Span attempt = activity.first();
      // Only one transaction that ends an attempt can commit.
      if (attempt.kind() != Kind.ATTEMPT
          || activity.actions.stream().anyMatch(StoreClues::endsJob)) {
        continue;
      }
      for (Span each : activity.actions) {
        boolean writesKey = mayHaveWritten(each) && each.key() != null;
        Span earlier = writesKey ? writes.put(attempt.key() + each.key(), each) : null;
        if (earlier != null && !earlier.root().equals(attempt)) {
          String text =
              "done twice: %s on %s writes %s%s but is not acknowledged, and then %s writes it again"
                  .formatted(
                      Clues.requestOf(earlier),
                      earlier.lane().machine(),
                      each.key(),
                      Phrases.inParentheses(earlier.line()),
                      each.lane().machine());
          clues.add(new Clue(text, List.of(earlier, each)));
        }
      }
    }
    return clues;
  }

  private static boolean endsJob(Span call) {
    return call.text().startsWith("ackIn(") || call.text().startsWith("continueIn(");
  }

  /// Finds the locks that were granted while an earlier holder had neither released them nor
  /// stopped.
  static List<Clue> lostLocks(List<Span> spans) {
    return spans.stream()
        .filter(each -> each.kind() == Kind.GRANT)
        .flatMap(
            grant ->
                Stream.ofNullable(grant.link())
                    .map(
                        lost ->
                            new Clue(
                                "two holders: %s acquires %s at %s s, and has lost it but not released it when %s acquires it at %s s"
                                    .formatted(
                                        lost.lane(),
                                        Phrases.located(lost),
                                        Phrases.seconds(lost.start().nanos()),
                                        grant.lane(),
                                        Phrases.seconds(grant.start().nanos())),
                                List.of(lost, grant))))
        .toList();
  }

  private static String actor(Span call) {
    String work = Clues.requestOf(call);
    return work.equals(call.lane().toString()) ? work : work + " on " + call.lane().machine();
  }
}

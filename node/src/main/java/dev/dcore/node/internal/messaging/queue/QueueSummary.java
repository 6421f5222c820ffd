package dev.dcore.node.internal.messaging.queue;

import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.node.internal.base.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the metrics and the dashboard show of one queue, or of several together.
public record QueueSummary(
    @Field("The queue's name, or `*` for all queues that are not listed.") String queue,
    long waiting,
    @Field("The jobs behind an earlier job of their key. They do not count as waiting.")
        long heldBack,
    long delayed,
    long taken,
    long dead,
    @Field(
            value = "The age of the oldest pending job. Null if the leader runs release 0.7.",
            name = "oldestMillis")
        @Nullable Duration oldest,
    @Field("Whether counting stopped at its limit, so that the counts are lower bounds.")
        boolean partial) {
  /// Users can create any number of queues, and each name is seven series in a metrics database.
  static final int NAMED_MAX = 50;

  static final String OTHERS = "*";

  /// The ways in which a queue can be among the worst, each from the worst to the best.
  private static final List<Comparator<QueueSummary>> RANKINGS =
      Stream.<Comparator<QueueSummary>>of(
              Comparator.comparingLong(QueueSummary::dead),
              Comparator.comparing(it -> Objects.requireNonNullElse(it.oldest, Duration.ZERO)),
              Comparator.comparingLong(it -> it.waiting + it.heldBack + it.delayed + it.taken))
          .map(Comparator::reversed)
          .toList();

  /// Returns the [#NAMED_MAX] worst queues, followed by the sum of the others if there are any. The
  /// rankings take turns, so that many queues with one kind of trouble cannot hide another kind.
  public static List<QueueSummary> worst(QueueAnswer.Queues answer) {
    List<QueueSummary> all = new ArrayList<>();
    boolean hasAges = answer.oldestAgeNanos().size() == answer.queues().size();
    for (QueueAnswer.Counts it : answer.queues()) {
      Duration age = hasAges ? Duration.ofNanos(answer.oldestAgeNanos().get(all.size())) : null;
      all.add(
          new QueueSummary(
              it.queue(),
              it.waiting() - it.heldBack(),
              it.heldBack(),
              it.delayed(),
              it.taken(),
              it.dead(),
              age,
              it.partial()));
    }
    // A queue that is itself named `*` counts among the others, so that no name appears twice.
    List<QueueSummary> candidates = all.stream().filter(it -> !it.queue.equals(OTHERS)).toList();
    List<List<QueueSummary>> ranked =
        RANKINGS.stream().map(ranking -> candidates.stream().sorted(ranking).toList()).toList();
    Set<QueueSummary> named = new LinkedHashSet<>();
    for (int turn = 0; named.size() < Math.min(NAMED_MAX, candidates.size()); turn++) {
      named.add(ranked.get(turn % ranked.size()).get(turn / ranked.size()));
    }
    var others = all.stream().filter(it -> !named.contains(it)).reduce(QueueSummary::plus);
    // Adding nothing renames a single queue.
    var nothing = new QueueSummary(OTHERS, 0, 0, 0, 0, 0, null, false);
    return Stream.concat(named.stream(), others.map(nothing::plus).stream()).toList();
  }

  private QueueSummary plus(QueueSummary other) {
    return new QueueSummary(
        OTHERS,
        waiting + other.waiting,
        heldBack + other.heldBack,
        delayed + other.delayed,
        taken + other.taken,
        dead + other.dead,
        oldest == null || (other.oldest != null && other.oldest.compareTo(oldest) > 0)
            ? other.oldest
            : oldest,
        partial || other.partial);
  }
}

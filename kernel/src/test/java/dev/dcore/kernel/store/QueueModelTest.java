package dev.dcore.kernel.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.store.queue.Jobs;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueState;
import dev.dcore.kernel.testing.Soak;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs random commands, with valid and invalid receipts, and compares the answers with a naive
/// model that scans all jobs.
class QueueModelTest {
  private static final int RUNS = Soak.size("dcore.queue.runs", 10, 100);
  private static final int COMMANDS = 3_000;
  private static final long SECOND = 1_000_000_000;
  private static final Pattern ARRAY = Pattern.compile("\\[B@\\w+");

  private static final Comparator<QueuedJob> BY_DUE =
      Comparator.comparingLong(QueuedJob::dueNanos).thenComparingLong(QueuedJob::number);

  private final Map<Long, QueuedJob> model = new LinkedHashMap<>();
  private long now;
  private long position;
  private boolean combines;

  @Test
  @Tag("soak")
  void queueDoesWhatTheModelDoes() throws Exception {
    for (int seed = 1; seed <= RUNS; seed++) {
      Choice choice = Choices.seeded(seed, "queue").choice("commands");
      Jobs jobs = new Jobs();
      model.clear();
      now = 0;
      position = 0;
      combines = false;
      List<QueuedJob> taken =
          new ArrayList<>(List.of(new QueuedJob(9, "", new byte[0], 0, 1, 0, 0, 9, "", false, 0)));
      for (int i = 0; i < COMMANDS; i++) {
        if (i == COMMANDS / 2) {
          jobs.allow(6);
          combines = true;
          position++;
        }
        now += choice.below(3) * SECOND;
        position++;
        QueueCommand command = command(choice, taken.get(choice.below(taken.size())));
        QueueAnswer expected = expected(command);
        QueueAnswer answer = jobs.apply(now / (double) SECOND, command);
        assertEquals(
            ARRAY.matcher(expected.toString()).replaceAll(""),
            ARRAY.matcher(answer.toString()).replaceAll(""),
            "seed " + seed + ", " + command);
        if (answer
            instanceof
            QueueAnswer.Taken(long _, List<QueuedJob> given, long _, boolean _, boolean _)) {
          taken.addAll(given);
        }
      }
    }
  }

  private static QueueCommand command(Choice choice, QueuedJob job) {
    long nanos = choice.below(9) * SECOND;
    int bodyBytes = choice.chance(0.3) ? QueueState.LARGE_BODY_BYTES : 3;
    return switch (choice.below(12)) {
      case 0, 1, 2, 3 ->
          new QueueCommand.Put("q", "", new byte[bodyBytes], nanos / 4 * 4, 1 + choice.below(3));
      case 4, 5, 6 -> new QueueCommand.Take("q", 1 + choice.below(4), nanos + SECOND);
      case 7 ->
          job.number() % 2 == 0
              ? new QueueCommand.Release("q", job.number(), job.taken(), nanos)
              : new QueueCommand.Fail("q", job.number(), job.taken(), nanos, "no route");
      case 8 -> new QueueCommand.Extend("q", job.number(), job.taken(), nanos + SECOND);
      case 9 -> new QueueCommand.Retry("q", choice.below(2) * job.number());
      case 10 -> new QueueCommand.Delete("q", choice.chance(0.2) ? 0 : job.number());
      default -> new QueueCommand.Ack("q", job.number(), job.taken());
    };
  }

  private QueueAnswer expected(QueueCommand command) {
    return switch (command) {
      case QueueCommand.GiveBack _,
          QueueCommand.Clear _,
          QueueCommand.KeyedPut _,
          QueueCommand.PutAll _ ->
          throw new AssertionError("never drawn");
      case QueueCommand.Put put -> {
        set(
            new QueuedJob(
                position,
                "",
                put.body(),
                0,
                put.attemptsMax(),
                now,
                now + put.delayNanos(),
                0,
                "",
                false,
                0));
        yield new QueueAnswer.Added(position, true);
      }
      case QueueCommand.Take take -> take(take);
      case QueueCommand.Ack(String _, long number, long by) ->
          changed(
              held(number, by).stream().filter(job -> model.remove(job.number()) != null).count());
      case QueueCommand.Release(String _, long number, long by, long delay) ->
          set(held(number, by).stream().map(job -> job.released(now + delay)).toList());
      case QueueCommand.Fail(String queue, long number, long by, long delay, String _) ->
          expected(new QueueCommand.Release(queue, number, by, delay));
      case QueueCommand.Extend(String _, long number, long by, long nanos) ->
          set(held(number, by).stream().map(job -> job.withDueTime(now + nanos)).toList());
      case QueueCommand.Retry(String _, long number) ->
          set(dead(number).stream().map(job -> job.retried(now)).toList());
      case QueueCommand.Delete(String _, long number, boolean _) -> {
        List<QueuedJob> all = number == 0 ? dead(0) : with(number);
        all.forEach(job -> model.remove(job.number()));
        yield changed(all.size());
      }
    };
  }

  private QueueAnswer take(QueueCommand.Take take) {
    List<QueuedJob> live =
        model.values().stream()
            .filter(job -> job.attempts() < job.attemptsMax())
            .sorted(BY_DUE)
            .toList();
    List<QueuedJob> given =
        live.stream()
            .filter(job -> job.dueNanos() <= now)
            .limit(take.max())
            .map(job -> job.taken(position, now + take.nanos()))
            .toList();
    given.forEach(this::set);
    long next = given.isEmpty() && !live.isEmpty() ? live.getFirst().dueNanos() : 0;
    return new QueueAnswer.Taken(now, given, next, combines, false);
  }

  private List<QueuedJob> with(long number) {
    return model.values().stream().filter(job -> job.number() == number).toList();
  }

  private List<QueuedJob> held(long number, long by) {
    return with(number).stream().filter(job -> job.taken() == by).toList();
  }

  private List<QueuedJob> dead(long number) {
    return model.values().stream()
        .filter(job -> job.state(now) == QueuedJob.State.DEAD)
        .filter(job -> number == 0 || number == job.number())
        .toList();
  }

  private void set(QueuedJob job) {
    model.put(job.number(), job);
  }

  private QueueAnswer set(List<QueuedJob> jobs) {
    jobs.forEach(this::set);
    return changed(jobs.size());
  }

  private static QueueAnswer changed(long jobs) {
    return new QueueAnswer.Changed((int) jobs);
  }
}

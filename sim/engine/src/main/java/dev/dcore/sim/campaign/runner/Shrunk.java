package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.base.Plural;
import dev.dcore.sim.campaign.seeds.Progress;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.shrink.Attempt;
import dev.dcore.sim.shrink.Shrink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The result of shrinking a failing simulation run. A *surprise* is a random choice of the
/// simulator that deviates from a fault-free run, such as a crash or a delay. Shrinking removes the
/// surprises that are not needed to reproduce the failure.
///
/// @param plan the settings that replay the reduced run
/// @param originalSurprises the number of surprises in the original run
/// @param timedOut whether shrinking reached its time limit
public record Shrunk(
    TargetPlan plan, long seed, int originalSurprises, Attempt smallest, boolean timedOut) {
  /// The time limit for shrinking, which usually takes a few seconds.
  private static final Duration TIME_LIMIT = Duration.ofMinutes(1);

  /// If runs are slow, the time limit is extended to allow at least this many runs.
  private static final int RUNS_MIN = 30;

  /// The limits of [#briefly]. It makes a few runs even if they are slow.
  static final Duration BRIEF_TIME = Duration.ofSeconds(30);

  private static final int BRIEF_RUNS_MIN = 5;
  private static final int BRIEF_RUNS_MAX = 150;

  /// Maximum number of events in the text output; `--json` lists all.
  private static final int LINES_MAX = 40;

  /// Maximum number of random draws that [#needs] describes.
  private static final int DRAWS_MAX = 3;

  /// Shrinks the run of a seed. It first removes surprises, and then shortens the period during
  /// which faults are injected.
  ///
  /// @param budget the time after which no run starts; null for a default that grows if runs are
  ///   slow
  /// @param runForPlan a function that returns the seed's run for a given plan
  /// @return the reduced run, or null if the original run passes
  public static @Nullable Shrunk of(
      TargetPlan plan,
      long seed,
      int jobs,
      @Nullable Duration budget,
      Function<TargetPlan, Attempt.Run> runForPlan) {
    Progress progress = new Progress();
    long startNanos = System.nanoTime();
    long limitNanos = (budget == null ? TIME_LIMIT : budget).toNanos();
    List<Integer> sizes = new ArrayList<>();
    AtomicLong budgetNanos = new AtomicLong(limitNanos);
    DoubleSupplier budgetFractionUsed =
        () -> (System.nanoTime() - startNanos) / (double) budgetNanos.get();
    Attempt smallest =
        Shrink.of(
            runForPlan.apply(plan),
            jobs,
            budgetFractionUsed,
            smaller -> {
              if (sizes.isEmpty() && budget == null) {
                budgetNanos.accumulateAndGet(
                    RUNS_MIN * (System.nanoTime() - startNanos), Math::max);
              }
              sizes.add(smaller.surprises().size());
              progress.show(
                  String.format(
                      Locale.ROOT, "%,d of %,d surprises left", sizes.getLast(), sizes.getFirst()));
            });
    progress.clear();
    if (smallest == null) {
      return null;
    }
    int originalSurprises = sizes.getFirst();
    boolean timedOut = budgetFractionUsed.getAsDouble() >= 1;
    for (Target target : plan.target().shorter()) {
      TargetPlan shorter = plan.with(target);
      boolean hasTime = System.nanoTime() - startNanos < limitNanos;
      Attempt rerun = hasTime ? smallest.again(runForPlan.apply(shorter)) : null;
      if (rerun != null) {
        return new Shrunk(
            shorter.withOnly(rerun.surprises()), seed, originalSurprises, rerun, timedOut);
      }
    }
    return new Shrunk(
        plan.withOnly(smallest.surprises()), seed, originalSurprises, smallest, timedOut);
  }

  /// Shrinks just enough to explain a failure, one run at a time. Returns null if the run passes.
  static @Nullable Shrunk briefly(TargetPlan plan, long seed, Attempt.Run run) {
    long startNanos = System.nanoTime();
    AtomicInteger runs = new AtomicInteger();
    Progress progress = new Progress();
    DoubleSupplier used =
        () ->
            runs.get() < BRIEF_RUNS_MIN
                ? 0
                : Math.max(
                    runs.get() / (double) BRIEF_RUNS_MAX,
                    (System.nanoTime() - startNanos) / (double) BRIEF_TIME.toNanos());
    List<Integer> sizes = new ArrayList<>();
    Attempt smallest =
        Shrink.of(
            (choices, watch) -> {
              progress.show("shrinking the failure, run " + runs.incrementAndGet());
              return run.run(choices, watch);
            },
            1,
            used,
            smaller -> sizes.add(smaller.surprises().size()));
    progress.clear();
    return smallest == null
        ? null
        : new Shrunk(
            plan.withOnly(smallest.surprises()),
            seed,
            sizes.getFirst(),
            smallest,
            used.getAsDouble() >= 1);
  }

  /// Says in a few lines what the run needs, for a report whose explanation shows the faults.
  String needs() {
    long faults = smallest.story().stream().filter(each -> each.what() instanceof Fault).count();
    List<String> draws =
        smallest.story().stream()
            .filter(each -> each.what() instanceof RunChoices.Drawn)
            .map(Attempt.Happened::words)
            .distinct()
            .toList();
    String others =
        draws.isEmpty()
            ? ""
            : draws.size() > DRAWS_MAX
                ? "; it also has small delays"
                : "; besides, " + String.join(", and ", draws);
    String left = smallest.surprises().size() + " of its " + originalSurprises;
    String size =
        faults == 0 && plan.dialect() == Dialect.JUNIT
            ? left + " preemptions and other random events"
            : "%s, with %s surprises"
                .formatted(faults == 0 ? "no fault" : Plural.of(faults, "fault"), left);
    return "  shrunk to "
        + size
        + others
        + "\n"
        + (timedOut
            ? "  shrinking was cut short, so the run may not need all that is shown\n"
            : "");
  }

  public String text() {
    List<Attempt.Happened> events = smallest.wholeStory();
    // The last event is the failure itself.
    int faults = events.size() - 1;
    StringBuilder text = new StringBuilder(plan.title(seed));
    text.append(
        switch (faults) {
          case 0 -> " fails without any fault:\n";
          case 1 -> " fails with this alone:\n";
          default -> " fails with these " + faults + ":\n";
        });
    text.append(abridged(smallest.story(), plan.dialect())).append(events.getLast()).append('\n');
    text.append(
        String.format(
            Locale.ROOT,
            "  %,d of its %,d surprises are left\n",
            smallest.surprises().size(),
            originalSurprises));
    text.append(timedOut ? "  shrinking timed out, so the run may not be minimal\n" : "");
    return text + replay();
  }

  String replay() {
    return plan.dialect().either("  again with: ", "  again, shrunk: ") + plan.replay(seed) + "\n";
  }

  /// Formats at most [#LINES_MAX] events. If there are too many, individual random choices are
  /// omitted first and faults last. Within each kind, earlier events are omitted first.
  static String abridged(List<Attempt.Happened> events, Dialect dialect) {
    String lines =
        IntStream.range(0, events.size())
            .boxed()
            .sorted(Comparator.comparingInt(index -> weight(events.get(index))))
            .skip(Math.max(0, events.size() - LINES_MAX))
            .sorted()
            .map(index -> events.get(index) + "\n")
            .collect(Collectors.joining());
    return events.size() <= LINES_MAX
        ? lines
        : "  … "
            + (events.size() - LINES_MAX)
            + dialect.either(" more, which --json lists\n", " more\n")
            + lines;
  }

  private static int weight(Attempt.Happened event) {
    return switch (event.what()) {
      case Fault _ -> 2;
      case RunChoices.Drawn _ -> 0;
      default -> 1;
    };
  }
}

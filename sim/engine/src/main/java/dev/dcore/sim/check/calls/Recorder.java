package dev.dcore.sim.check.calls;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.explain.tracing.Tracer;
import dev.dcore.sim.history.Verdict;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Stacks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Records the calls of one history, and fails the run if they are not linearizable.
///
/// It checks after each return while that is cheap, so that a run usually ends at the wrong result,
/// and once more when `main` returns. All bookkeeping runs inside [Carrier#really], where the race
/// detector sees nothing and no thread is preempted.
public final class Recorder<M> {
  /// The budget for all checks before the last. It covers about 200 calls, in milliseconds.
  private static final long EARLY_STEPS = 20_000;

  /// What the last check of an object may spend on backtracking: about a second.
  private static final long FINAL_STEPS = 1_000_000;

  /// The calls of one independent object, such as one key of a map.
  private static final class Part<M> {
    final String key;
    final List<Call<M>> calls = new ArrayList<>();
    boolean isChecked = true;

    Part(List<Value> keys) {
      this.key = keys.stream().map(each -> "[" + each + "]").collect(Collectors.joining());
    }
  }

  private final World world = World.current();
  private final Carrier carrier = Objects.requireNonNull(Carrier.current());
  private final String name;
  private final Supplier<M> newModel;
  private final Map<List<Value>, Part<M>> parts = new LinkedHashMap<>();
  private long ticks;
  private long earlyStepsLeft = EARLY_STEPS;

  /// Adds a history to the calling thread's run.
  public Recorder(String name, Supplier<M> newModel) {
    this.name = ShownText.of(name);
    this.newModel = Objects.requireNonNull(newModel);
    all(world).add(this);
  }

  private static List<Recorder<?>> all(World world) {
    return world.shared(Recorder.class, ArrayList::new);
  }

  /// Makes a call on the object that has these keys, and records its outcome.
  public <R extends @Nullable Object> R call(
      List<Value> keys, Supplier<Action<M>> action, Callable<R> real) throws Exception {
    if (!World.current().equals(world)) {
      throw new IllegalStateException(title() + " belongs to another run: create it in the test");
    }
    Part<M> part = carrier.really(() -> parts.computeIfAbsent(keys, Part::new));
    String thread = Objects.requireNonNull(carrier.running()).name();
    Call<M> call = carrier.really(() -> onInvoked(part, action.get(), thread));
    call.span = Tracer.startCall(call.action.name());
    R result;
    try {
      result = real.call();
    } catch (Exception e) {
      call.failure = e.getClass().getName();
      Tracer.finishCall(call.span, call.failure, true);
      throw e;
    }
    Value value = carrier.really(() -> Value.of(result));
    Tracer.finishCall(call.span, Value.NONE.equals(value) ? "ok" : value.toString(), false);
    unobserved(() -> onReturned(part, call, value));
    return result;
  }

  private Call<M> onInvoked(Part<M> part, Action<M> action, String thread) {
    String caller = carrier.home().name() + " \"" + thread + '"';
    String line = Stacks.line(Thread.currentThread().getStackTrace());
    part.calls.add(new Call<>(action, caller, line, ticks++, nowNanos()));
    return part.calls.getLast();
  }

  private void onReturned(Part<M> part, Call<M> call, Value result) {
    call.result = result;
    call.returnedTick = ticks++;
    call.returnedNanos = nowNanos();
    part.isChecked = false;
    if (earlyStepsLeft > 0) {
      earlyStepsLeft -= check(part, earlyStepsLeft);
    }
  }

  /// Checks all histories of a run. Call it on the thread of `main`, when that has returned.
  public static void checkAll(World world) {
    List.copyOf(all(world)).forEach(each -> each.unobserved(each::checkFinally));
  }

  private void checkFinally() {
    for (Part<M> part : parts.values()) {
      long _ = check(part, FINAL_STEPS + (long) Check.STEPS_PER_CALL * part.calls.size());
      if (!part.isChecked) {
        long unknown = part.calls.stream().filter(each -> !each.hasReturned()).count();
        carrier.fail(
            "%s is undecided; the search gave up on %s calls, %s of them with an unknown outcome: make fewer calls, or use fewer clients"
                .formatted(title(), part.calls.size(), unknown),
            lastCallOf(part));
      }
    }
  }

  private String lastCallOf(Part<M> part) {
    Call<M> last = part.calls.getLast();
    return "  the last call: " + last + " (" + last.line + ")";
  }

  /// Returns the number of steps taken.
  private long check(Part<M> part, long stepsMax) {
    if (part.isChecked || carrier.failure() != null || carrier.isOver()) {
      return 0;
    }
    try {
      Model<M> model = new Model<>(newModel.get());
      Check<M> check = new Check<>(model, part.calls, stepsMax);
      switch (check.run()) {
        case Verdict.Linearizable _ -> part.isChecked = true;
        case Verdict.Violation violation -> fail(part, Conflict.of(model, violation));
        case Verdict.Unknown _ -> {}
      }
      return check.steps();
    } catch (NotCheckable e) {
      carrier.fail(title() + " cannot be checked: " + e.getMessage(), lastCallOf(part));
    } catch (RuntimeException e) {
      carrier.fail(e); // The caller would take it for a failed call.
    }
    return 0;
  }

  private void fail(Part<M> part, Conflict<M> conflict) {
    Tracer.blame(
        conflict.calls().stream().map(each -> each.span).filter(Objects::nonNull).toList());
    String key = part.key.isEmpty() ? "" : "at " + part.key + ", ";
    carrier.fail(title() + " is not linearizable; " + key + conflict.summary(), conflict.table());
  }

  /// Warns of the histories that prove nothing. A campaign fails if that holds in all its seeds.
  public static void reviewAll(World world, boolean hasPassed) {
    all(world).forEach(each -> each.review(hasPassed));
  }

  private static String situation(String title) {
    return "a call in " + title + " returns a value";
  }

  private void review(boolean hasPassed) {
    List<Call<M>> calls = parts.values().stream().flatMap(each -> each.calls.stream()).toList();
    List<Call<M>> writes = calls.stream().filter(each -> each.action.written() != null).toList();
    boolean hasValue =
        calls.stream().anyMatch(it -> it.hasReturned() && !Value.NONE.equals(it.result));
    if (hasPassed || hasValue) {
      world.evidence().sometimes(situation(title()), hasValue);
    }
    if (!hasPassed) {
      return;
    }
    if (!parts.values().stream().allMatch(each -> each.isChecked)) {
      world.warn(
          title() + " has calls that were not checked: wait for them, and then return from main");
    } else if (!hasValue) {
      warn(
          world,
          " proves nothing, because no call returned a value" + failureOf(calls),
          situation(title()));
    } else if (!writes.isEmpty() && writes.stream().noneMatch(Call::hasReturned)) {
      warn(world, " proves little, because no write succeeded" + failureOf(writes), null);
    }
  }

  private void warn(World world, String problem, @Nullable String unless) {
    world.warn(new Caveat(ShownText.of(title() + problem), Caveat.Kind.WEAK_RUN, unless));
  }

  private String failureOf(List<Call<M>> calls) {
    return calls.stream()
        .filter(each -> each.failure != null)
        .findFirst()
        .map(each -> ": " + each.line + " throws " + each.failure)
        .orElse("");
  }

  private String title() {
    return "the history of \"" + name + '"';
  }

  private long nowNanos() {
    return world.simulation().queue().nowNanos();
  }

  private void unobserved(Runnable work) {
    boolean _ =
        carrier.really(
            () -> {
              work.run();
              return true;
            });
  }
}

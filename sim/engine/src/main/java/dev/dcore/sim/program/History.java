package dev.dcore.sim.program;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.sim.check.calls.Action;
import dev.dcore.sim.check.calls.Recorder;
import dev.dcore.sim.check.calls.Value;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Records concurrent calls, and fails the run unless they are *linearizable*: each seems to take
/// effect at one instant between its start and its end, with the result that a model gives. For
/// reads and writes, use [Register].
///
/// ```java
/// History<ArrayDeque<Integer>> jobs = History.of("jobs", ArrayDeque::new);
/// SimulatedClient.run(20,
///     n -> jobs.run("add " + n, () -> service.add(n), model -> model.add(n)),
///     n -> jobs.call("poll", service::poll, ArrayDeque::poll));
/// ```
///
/// A call that throws or never returns has an unknown outcome: it may take effect at any later
/// time, or never. The run checks the history by itself, at the latest when the test returns. It
/// also fails if the search cannot decide, and warns if no call has returned a value.
///
/// Any thread may record calls, including those of a process with which the history is
/// [shared][Simulated#share]. Recording does not synchronize threads.
///
/// @param <M> the model: a plain, deterministic class whose whole state is in its instance fields.
///   If it throws an exception, the call must not succeed in that state
@Api
public final class History<M> {
  private final Recorder<M> recorder;

  private History(Recorder<M> recorder) {
    this.recorder = recorder;
  }

  /// Begins a history.
  ///
  /// @param name what a failure calls the history
  /// @param model creates a new model in its initial state, each time that it is called
  /// @throws IllegalStateException outside a run
  public static <M> History<M> of(String name, Supplier<M> model) {
    return new History<>(new Recorder<>(name, model));
  }

  /// Makes a call, and returns its result. Collections, arrays, records and enums are compared with
  /// the model's result by content, and other results with `equals`.
  ///
  /// @param name what a failure shows for the call, such as `withdraw 5`
  /// @param real the call of the system under test
  /// @param onModel the same call of the model. It runs later and repeatedly, so it must use only
  ///   the model and immutable arguments
  /// @throws Exception if `real` throws it
  public <R extends @Nullable Object> R call(String name, Callable<R> real, Function<M, R> onModel)
      throws Exception {
    return recorder.call(List.of(), () -> new Action<>(name, onModel, null), real);
  }

  /// Like [#call], for a call without a result.
  public void run(String name, Simulated.Program real, Consumer<M> onModel) throws Exception {
    Value _ =
        call(
            name,
            withoutResult(real),
            model -> {
              onModel.accept(model);
              return Value.NONE;
            });
  }

  static Callable<Value> withoutResult(Simulated.Program real) {
    return () -> {
      real.run();
      return Value.NONE;
    };
  }
}

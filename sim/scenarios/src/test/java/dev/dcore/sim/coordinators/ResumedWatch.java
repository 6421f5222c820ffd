package dev.dcore.sim.coordinators;

import dev.dcore.kernel.base.EffectQueue;
import dev.dcore.kernel.internal.recipes.locks.WatchResume;
import dev.dcore.kernel.internal.recipes.locks.WatchResume.Effect;
import dev.dcore.kernel.internal.recipes.locks.WatchResume.Input;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.sim.time.EventQueue;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated watch that resumes after its stream breaks, even partway through the changes of one
/// revision. It mimics the watches of the etcd adapter, in order to test the production class
/// [WatchResume], which must deliver each change once and in order.
final class ResumedWatch {
  private final EventQueue queue;
  private final Connection connection;
  private final KvWatch watch;
  private final Consumer<List<WatchNotice>> watcher;
  private final WatchResume resume;
  private final EffectQueue<Effect> effects = new EffectQueue<>(this::onEffect);
  private Connection.@Nullable Stream currentStream;
  private boolean ended;

  ResumedWatch(
      EventQueue queue, Connection connection, KvWatch watch, Consumer<List<WatchNotice>> watcher) {
    this.queue = queue;
    this.connection = connection;
    this.watch = watch;
    this.watcher = watcher;
    this.resume = new WatchResume(watch.from(), WatchLimits.DEFAULT);
  }

  void begin() {
    step(new Input.Start());
    step(new Input.Take());
  }

  void end() {
    ended = true;
    cancel();
  }

  private void step(Input input) {
    if (!ended) {
      resume.step(queue.nowNanos(), input, effects);
      effects.handleAll();
    }
  }

  private void onEffect(Effect effect) {
    switch (effect) {
      case Effect.Open(long stream, long from, long afterNanos) -> {
        cancel();
        queue.in(afterNanos, () -> open(stream, from));
      }
      // Deliver the notices, and ask for the next ones.
      case Effect.Give(List<WatchNotice> notices) -> {
        watcher.accept(notices);
        step(new Input.Take());
      }
    }
  }

  private void open(long stream, long from) {
    if (!ended) {
      cancel();
      currentStream =
          connection.watch(
              new KvWatch(watch.range(), from),
              notices -> notices.forEach(notice -> onNotice(stream, notice)),
              _ -> step(new Input.Broken(stream)));
    }
  }

  private void cancel() {
    if (currentStream != null) {
      currentStream.end();
    }
  }

  private void onNotice(long stream, WatchNotice notice) {
    switch (notice) {
      case WatchNotice.Resync(long revision) -> step(new Input.Forgotten(stream, revision));
      case WatchNotice.Events(long _, List<KvEvent> events) -> {
        for (int i = 0; i < events.size(); i++) {
          boolean endsRevision = i == events.size() - 1;
          step(new Input.Changed(stream, events.subList(i, i + 1), endsRevision));
          // Randomly break the stream between two changes of the same revision.
          if (!endsRevision && connection.dropsNextMessage()) {
            step(new Input.Broken(stream));
          }
        }
      }
    }
  }
}

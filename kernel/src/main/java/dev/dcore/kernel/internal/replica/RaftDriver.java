package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.EffectQueue;
import dev.dcore.kernel.internal.base.TimerQueue;
import dev.dcore.kernel.internal.raft.Raft;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftInput;
import dev.dcore.kernel.internal.raft.RaftTimer;
import java.util.List;
import java.util.function.Function;

/// Steps a replica's [Raft] instance, and owns its timers and the queue of its effects.
///
/// Invariant: effects are handled in order, and only in [#drain]. A handler may step Raft again,
/// but Raft is never reentered within its own step.
final class RaftDriver {
  private final Function<Choices, Raft> factory;
  private final Choices choices;
  private final Steps steps;
  private final EffectQueue<RaftEffect> effects;
  private final TimerQueue<RaftTimer> timers = new TimerQueue<>();

  /// The current Raft instance. A restore from backup creates a new Raft group, and the instance is
  /// replaced when the replica joins it. Other classes must therefore not keep a reference to it.
  private Raft raft;

  /// The time of the replica's latest input. It serves as the current time while queued effects are
  /// handled.
  private long nowNanos;

  /// Creates the driver and its first Raft instance.
  ///
  /// @param factory a function that creates a Raft instance with the given source of randomness
  /// @param effects the queue that passes Raft's effects to their handler
  RaftDriver(
      Function<Choices, Raft> factory,
      Choices choices,
      Steps steps,
      EffectQueue<RaftEffect> effects) {
    this.factory = factory;
    this.choices = choices;
    this.steps = steps;
    this.effects = effects;
    this.raft = factory.apply(choices);
  }

  /// The current instance, for queries. Inputs must go through [#step].
  Raft raft() {
    return raft;
  }

  TimerQueue<RaftTimer> timers() {
    return timers;
  }

  long nowNanos() {
    return nowNanos;
  }

  void setTime(long nowNanos) {
    this.nowNanos = nowNanos;
  }

  /// Steps Raft, and queues its effects.
  void step(long nowNanos, RaftInput input) {
    steps.input(raft, input);
    raft.step(nowNanos, input, effects);
  }

  /// Handles all queued effects and their consequences. Returns at once if called from a handler.
  void drain(long nowNanos) {
    setTime(nowNanos);
    effects.handleAll();
  }

  /// Restores the commit index that was known before a restart.
  void recallCommit(long nowNanos, long index) {
    raft.recall(nowNanos, index, effects);
  }

  /// Drops the entries through this index from Raft's log in memory.
  void compact(long nowNanos, long through) {
    if (through > raft.boundary()) {
      step(nowNanos, new RaftInput.Compact(through));
    }
  }

  /// Replaces the Raft instance with one for another group. The caller must start the new instance.
  void reset(long group) {
    List.of(RaftTimer.values()).forEach(timers::cancel);
    raft = factory.apply(choices.of("group-" + group));
  }
}

package dev.dcore.sim.crdt;

import dev.dcore.kernel.annotations.Api;
import java.util.BitSet;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// An update in a [ReplicaHistory]. Until its outcome is reported, it may take effect at any time,
/// or never.
///
/// @param <V> the type of the values
@Api
public final class Update<V> {
  private enum Outcome {
    PENDING,
    ACKNOWLEDGED,
    INDETERMINATE,
    REJECTED
  }

  private final KeyHistory<V> key;
  private final KeyHistory.View view;
  final int index;

  /// The written value, or null for a deletion.
  final @Nullable V value;

  /// The indexes of the writes that this update is certain to supersede, directly or transitively,
  /// if it takes effect.
  final BitSet past;

  /// In addition to [#past], this update may have superseded any write whose index is below this
  /// limit.
  private int horizon = Integer.MAX_VALUE;

  /// The writes in [#past] that the caller reported explicitly, as opposed to those inferred from
  /// session guarantees.
  private final BitSet replaced = new BitSet();

  private Outcome outcome = Outcome.PENDING;

  Update(KeyHistory<V> key, KeyHistory.View view, int index, @Nullable V value, BitSet past) {
    this.key = key;
    this.view = view;
    this.index = index;
    this.value = value;
    this.past = past;
  }

  /// Reports the complete set of values that the update supersedes if it takes effect. These are
  /// the values that the replica held when it applied the update. Calling this method is optional.
  /// Without it, the checker must assume that the update may supersede any concurrent value, and
  /// therefore fails to detect some lost updates.
  public Update<V> replaces(Collection<? extends V> values) {
    horizon = 0;
    return replacesAtLeast(values);
  }

  /// Reports some of the values that the update supersedes if it takes effect, such as the values
  /// that the replica held when the update was requested. Calling this method is optional. It helps
  /// the checker to detect superseded values that reappear.
  public Update<V> replacesAtLeast(Collection<? extends V> values) {
    BitSet found = key.writesOf(values);
    replaced.or(found);
    replaced.or(key.past(found));
    past.or(replaced);
    return this;
  }

  /// Reports that the update took effect and must never be lost.
  public void acknowledged() {
    end(Outcome.ACKNOWLEDGED);
    // The session's later operations are checked against this update.
    view.fromUpdates().learn(index, value != null, past);
  }

  /// Reports that the outcome is unknown, for example because the node crashed: the update either
  /// has already taken effect or never will. You may also call this after [#acknowledged], if a
  /// fault has destroyed every copy of the update. The update is then no longer required to
  /// survive.
  public void indeterminate() {
    end(Outcome.INDETERMINATE);
  }

  /// Reports that the update had no effect.
  public void rejected() {
    end(Outcome.REJECTED);
    key.onRejected(this);
  }

  private void end(Outcome next) {
    if (outcome != Outcome.PENDING
        && (outcome != Outcome.ACKNOWLEDGED || next != Outcome.INDETERMINATE)) {
      throw new IllegalStateException(this + " already has an outcome");
    }
    outcome = next;
    horizon = Math.min(horizon, key.horizon());
  }

  /// Removes from [#past] the writes that were only inferred from session guarantees.
  void dropInferredPast() {
    past.and(replaced);
  }

  boolean isPending() {
    return outcome == Outcome.PENDING;
  }

  boolean isAcknowledged() {
    return outcome == Outcome.ACKNOWLEDGED;
  }

  boolean isRejected() {
    return outcome == Outcome.REJECTED;
  }

  KeyHistory.View view() {
    return view;
  }

  boolean maySupersede(Update<V> write) {
    return past.get(write.index) || (write.index < horizon && !write.past.get(index));
  }

  @Override
  public String toString() {
    return (value == null ? "a deletion" : "the write of " + value) + " by " + view.session();
  }
}

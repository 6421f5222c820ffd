package dev.dcore.kernel.crdt;

import dev.dcore.kernel.annotations.Api;
import java.util.List;

/// A replicated counter that can be incremented and decremented. The value overflows as a `long`
/// does.
///
/// An update does not modify the counter. It returns a *delta*, a small counter that is applied
/// with `join`; see [DotStore] for the rules. A delta carries the running total of its writer's
/// additions, so it makes up for any of that writer's earlier deltas that were lost.
@Api
public record Counter(DotStore<Long> store) implements Crdt<Counter> {
  /// The initial state, to which nobody has added anything.
  public static final Counter ZERO = new Counter(DotStore.empty());

  /// Returns the sum of all additions that this state has seen.
  public long value() {
    return store.entries().stream().mapToLong(DotStore.Tagged::value).sum();
  }

  /// Returns the delta that adds the amount, which may be negative.
  public Counter adding(Writer writer, long amount) {
    long sum = amount;
    for (DotStore.Tagged<Long> writerTotal : store.entries()) {
      sum += writerTotal.dot().writer().equals(writer) ? writerTotal.value() : 0;
    }
    Dot dot = store.context().next(writer);
    // A dot is the id of one update, and a delta's context lists the updates that it has seen. This
    // context includes all of the writer's earlier dots, so that the new total replaces whichever
    // older total a replica holds.
    CausalContext deltaContext = new CausalContext(VersionVector.EMPTY.with(dot), List.of());
    return new Counter(new DotStore<>(List.of(new DotStore.Tagged<>(dot, sum)), deltaContext));
  }

  @Override
  public Counter join(Counter other) {
    return new Counter(store.join(other.store));
  }
}

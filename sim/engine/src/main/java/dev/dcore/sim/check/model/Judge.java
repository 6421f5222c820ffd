package dev.dcore.sim.check.model;

import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Evaluates a protocol's properties for the model checker, and caches the result per *view*: the
/// part of a state that properties can see ([Layout]). Many states share a view, because they
/// differ only in their messages and fault counts. Thread-safe.
final class Judge {
  /// The estimated size of a cache entry.
  private static final int VIEW_BYTES = 160;

  /// The cache is cleared when it exceeds `1 / MEMORY_DIVISOR` of the memory limit.
  private static final int MEMORY_DIVISOR = 8;

  private record View(int[] numbers) {
    @Override
    public int hashCode() {
      long hash = 0;
      for (int number : numbers) {
        hash = (hash + number) * 0x9E3779B97F4A7C15L;
      }
      return (int) (hash >>> Integer.SIZE);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof View that && Arrays.equals(numbers, that.numbers);
    }
  }

  private final Symmetry symmetry;
  private final Layout layout;
  private final long viewsMax;
  private final Lookup<View, Judgement> views = Lookup.concurrent();
  private final BitSet reached = new BitSet();

  Judge(Symmetry symmetry, Layout layout, long memoryBytes) {
    this.symmetry = symmetry;
    this.layout = layout;
    this.viewsMax = memoryBytes / MEMORY_DIVISOR / VIEW_BYTES;
  }

  Judgement of(int[] state) {
    View view = new View(layout.view(state));
    Judgement judgement = views.get(view);
    if (judgement == null) {
      judgement = symmetry.judge(view.numbers);
      addToCache(view, judgement);
    }
    return judgement;
  }

  private synchronized void addToCache(View view, Judgement judgement) {
    if (views.size() > viewsMax) {
      views.clear();
    }
    views.put(view, judgement);
    reached.or(judgement.reached());
  }

  /// Returns whether the `sometimes` property with this index has held in any state so far. Such a
  /// property is expected to hold in at least one reachable state.
  synchronized boolean hasReached(int property) {
    return reached.get(property);
  }

  long sizeBytes() {
    return (long) VIEW_BYTES * views.size();
  }
}

package dev.dcore.sim.mutants;

import dev.dcore.kernel.internal.store.QuotaHistory;
import java.util.List;
import java.util.function.LongFunction;

/// One seeded history of writes under quotas. [Zoo] reloads it for each mutant.
public final class QuotaRun implements LongFunction<List<String>> {
  @Override
  public List<String> apply(long seed) {
    return QuotaHistory.violations(seed);
  }
}

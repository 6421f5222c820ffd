package dev.dcore.sim.campaign.seeds;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.base.Reasons;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Prints failures while a campaign (a run of many seeds) is still in progress, so that they are
/// not lost if it is killed. If several seeds fail for the same reason, only the first is printed.
/// Thread-safe.
public final class FirstFailures {
  /// Maximum number of distinct reasons to print, in case every seed fails differently.
  private static final int REASONS_MAX = 100;

  private final Set<String> reasons = new TreeSet<>();
  private final Consumer<String> log;

  public FirstFailures(Consumer<String> log) {
    this.log = log;
  }

  public synchronized void onFailure(long seed, String message, String replay) {
    if (reasons.size() < REASONS_MAX && reasons.add(Reasons.of(message))) {
      log.accept(
          ShownText.lines(
              "dcore: seed "
                  + seed
                  + " fails: "
                  + Reasons.headline(message)
                  + "\n  again: "
                  + replay));
    }
  }
}

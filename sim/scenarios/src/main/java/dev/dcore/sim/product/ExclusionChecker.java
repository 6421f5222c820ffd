package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Checks mutual exclusion for a lock, a lease or a job, here called a *grant*. A holder reports
/// each action that requires the grant as a *step*. Once a holder has taken a step, no earlier
/// holder may take another, and no two holders may have the same fencing token.
///
/// The documented guarantees allow a stale holder to act after certain faults. Such a holder is
/// *excused*; see [#isExcused]. A crashed holder takes no steps, and so needs no special case.
final class ExclusionChecker {
  private static final Duration STEP = Duration.ofMillis(250);

  /// When a paused process resumes, it may take this long to interrupt a holder whose lease has
  /// expired. The delay arises because a node checks its leases only once a second.
  private static final Duration RESUME_GRACE = Duration.ofSeconds(2);

  /// How a holder learns that it has lost its grant. This determines which faults excuse a stale
  /// holder.
  enum Guard {
    /// The holder calls `held()` before each step. The answer can be wrong only after the machine
    /// was suspended, or while the old store runs beside a restored one.
    POLLS,
    /// The holder's thread is interrupted. The interrupt can be late in the same cases as for
    /// [#POLLS], and also after a process pause.
    INTERRUPTED
  }

  /// The period in which one holder believes that it has the grant.
  final class Tenure {
    private final Incarnation holder;

    /// The position of this tenure among all tenures. It is the fencing token if there is one, and
    /// otherwise a counter that increases whenever a tenure begins.
    private final long rank;

    private final boolean hasFencingToken;
    private final boolean mayReuseToken;

    private Tenure(Incarnation holder, long rank, boolean hasFencingToken, boolean mayReuseToken) {
      this.holder = holder;
      this.rank = rank;
      this.hasFencingToken = hasFencingToken;
      this.mayReuseToken = mayReuseToken;
    }

    /// Records an action that only the holder may take.
    void step() {
      Tenure other = latest;
      boolean excused = isExcused(holder);
      if (other == null || rank > other.rank) {
        // Without fencing tokens, tenures are ranked by start time. An excused holder may start
        // late with a grant that is already stale. Recording it as the latest would make the
        // rightful holder look stale.
        latest = hasFencingToken || !excused ? this : other;
      } else if (rank == other.rank) {
        boolean same = other == this || (mayReuseToken && holder == other.holder);
        check(same, "%s and %s have the same token for %s", this, other, grantName);
      } else {
        check(excused, "%s acts as the holder of %s after %s took over", this, grantName, other);
      }
    }

    /// Takes steps for the given time, or until the grant is lost.
    void work(Duration time, BooleanSupplier held) throws InterruptedException {
      for (Duration left = time; held.getAsBoolean(); left = left.minus(STEP)) {
        step();
        if (!left.isPositive()) {
          return;
        }
        Thread.sleep(left.compareTo(STEP) < 0 ? left : STEP);
      }
    }

    @Override
    public String toString() {
      return hasFencingToken ? holder + " with token " + rank : holder.toString();
    }
  }

  private final RunState runState;
  private final String grantName;
  private final Guard guard;
  private final Duration lease;

  /// The tenure with the highest rank that has taken a step.
  private @Nullable Tenure latest;

  private long tenuresBegun;

  /// Creates a checker for one grant.
  ///
  /// @param grantName the grant's name, for error messages
  /// @param lease the time within which a stale holder learns that it has lost the grant
  ExclusionChecker(RunState runState, String grantName, Guard guard, Duration lease) {
    this.runState = runState;
    this.grantName = grantName;
    this.guard = guard;
    this.lease = lease;
  }

  Tenure begin(Incarnation holder, long fencingToken) {
    return new Tenure(holder, fencingToken, true, false);
  }

  /// Like [#begin], but allows the previous holder to continue with the same token.
  Tenure beginOrResume(Incarnation holder, long fencingToken) {
    return new Tenure(holder, fencingToken, true, true);
  }

  /// Begins a tenure for a grant that has no fencing token.
  Tenure begin(Incarnation holder) {
    return new Tenure(holder, ++tenuresBegun, false, false);
  }

  /// Whether the guarantees allow this node to act on a grant that it has lost.
  boolean isExcused(Incarnation holder) {
    long now = Simulated.nanos();
    long since = now - lease.toNanos();
    return runState.wasSuspendedSince(holder, since)
        || (guard != Guard.POLLS && runState.wasPausedSince(holder, now - RESUME_GRACE.toNanos()))
        || runState.sawSplitBrainSince(holder, since);
  }
}

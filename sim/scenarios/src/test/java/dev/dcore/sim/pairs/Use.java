package dev.dcore.sim.pairs;

import java.util.Collection;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/// The ordinary use of a feature, through handles that stay open for a whole run.
sealed interface Use {
  /// Acts with a value that is new in each round.
  interface Call {
    void with(String value) throws Exception;
  }

  /// Tells whether the call with this value has taken effect, as another member sees it.
  interface Effect {
    boolean of(String value) throws Exception;
  }

  /// What undoes an effect.
  enum Lifetime {
    /// A restore of an earlier backup.
    STORE,
    /// A withdrawal, which ends the client's session.
    SESSION,
    /// No condition.
    LASTING
  }

  /// A call that leaves nothing behind, and asserts its own result.
  record Query(Call call) implements Use {}

  /// A call that must have its effect if it succeeds, and none if it is refused.
  record Change(Call call, Effect effect, Lifetime lifetime) implements Use {}

  /// A listener of the caller, which must receive what another member sends.
  ///
  /// @param durable whether it must also receive what was sent during an outage
  record Listener(Call send, Collection<String> received, boolean durable) implements Use {
    Listener(Call send, Collection<String> received) {
      this(send, received, true);
    }
  }

  /// Work that a feature does in the background. The probe prompts it, and tells whether it is
  /// done.
  record Background(Callable<Boolean> probe) implements Use {}

  /// Something that the caller holds. It must never believe so after the cluster has ended it.
  record Hold(BooleanSupplier believed, Callable<Boolean> actual) implements Use {}

  static Use stored(Call call, Effect effect) {
    return new Change(call, effect, Lifetime.STORE);
  }

  static Use unstored(Call call, Effect effect) {
    return new Change(call, effect, Lifetime.LASTING);
  }
}

package dev.dcore.kernel.internal.store.limiter;

import static dev.dcore.kernel.internal.store.limiter.LimiterMessages.ANSWERS;
import static dev.dcore.kernel.internal.store.limiter.LimiterMessages.COMMANDS;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.Metered;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.internal.store.StoreVersion;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Charge;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Command;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Reset;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.SetRate;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Status;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Sweep;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Take;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The state machine of rate limiters.
///
/// ```text
/// l name 0        a Limiter
/// n               the earliest time in the index (8 bytes), if it has entries
/// x time:8 name   the index: when to check whether the bucket is full
/// ```
///
/// A take does not move the index entry. The sweep does that, if the bucket is not full yet.
public final class LimiterMachine implements StateMachine, Metered {
  public static final String NAME = NamedMachines.LIMITER;

  /// The refusal beside an earlier release.
  public static final String TOO_OLD =
      "rate limiters need a key-value store whose agents and replicas all run 0.8 or later";

  static final byte[] NEXT_SWEEP = {'n'};
  private static final byte[] INDEX = {'x'};

  /// Sweeps are due at multiples of this time, so that one log entry removes many limiters.
  private static final long SWEEP_PERIOD_NANOS = 1_000_000_000;

  /// The most limiters that one sweep checks, which takes a few milliseconds.
  private static final int SWEEP_MAX = 500;

  /// The charge for a record's value and its index entry, without the name.
  private static final int RECORD_BYTES = 256;

  @Override
  public byte[] apply(byte[] bytes, StateWriter state) throws UnknownCommand {
    return switch (COMMANDS.decodeOrThrow(bytes, "a limiter command", UnknownCommand::new)) {
      case Take take -> ANSWERS.encode(onTake(take, state));
      case Charge(String name, Rate declared) ->
          onTake(new Take(name, declared, 1, 0), state).granted() == 1
              ? LimiterMessages.paid()
              : new byte[0];
      case SetRate(String name, Rate rate) -> ANSWERS.encode(onSetRate(name, rate, state));
      case Reset(String name) -> ANSWERS.encode(onSetRate(name, Rate.NONE, state));
      case Sweep _ -> onSweep(state);
    };
  }

  private static Status onTake(Take take, StateWriter state) {
    long now = state.nowNanos();
    Limiter limiter = Limiter.find(state, take.name(), take.declared(), now);
    if (limiter == null || (!limiter.isSet() && take.declared().equals(Rate.NONE))) {
      return Status.UNKNOWN;
    }
    Rate rate = limiter.bucket().rate();
    int granted = Math.min(take.permits(), limiter.bucket().permits());
    Bucket rest = limiter.bucket().without(granted);
    // No program gets more in advance than the bucket regains while the permits are valid.
    int spareMax = Math.min(rest.permits(), (int) rate.permitsIn(rate.holdNanos()));
    int spare = Math.min(take.spare(), spareMax);
    Limiter after = limiter.with(rest.withoutSpare(spare, now));
    if (granted > 0) {
      save(take.name(), after, state);
    }
    return after.status(now, granted, spare);
  }

  /// @param rate the new rate, or [Rate#NONE] to return to the declared one
  private static Status onSetRate(String name, Rate rate, StateWriter state) {
    Limiter limiter = Limiter.find(state, name, rate, state.nowNanos());
    boolean sets = !rate.equals(Rate.NONE);
    if (limiter == null || !(sets || limiter.isSet())) {
      return Status.UNKNOWN;
    }
    Limiter after =
        (sets ? limiter.with(limiter.bucket().with(rate)) : limiter)
            .withSet(sets, state.nowNanos());
    save(name, after, state);
    return after.status(state.nowNanos(), 0, 0);
  }

  /// Writes the record. Every record whose bucket is not full has one index entry.
  private static void save(String name, Limiter limiter, StateWriter state) {
    Limiter indexed = limiter;
    if (limiter.sweepNanos() == 0) {
      long fullNanos = Math.max(limiter.fullNanos(), state.nowNanos());
      long dueNanos = (fullNanos / SWEEP_PERIOD_NANOS + 2) * SWEEP_PERIOD_NANOS;
      Entry _ = state.overwrite(indexKey(dueNanos, name), new byte[0]);
      if (dueNanos < nextSweepNanos(state)) {
        Entry _ = state.overwrite(NEXT_SWEEP, Bytes.ofLong(dueNanos));
      }
      indexed = limiter.withSweep(dueNanos);
    }
    Entry _ = state.overwrite(Limiter.key(name), Limiter.CODEC.encode(indexed));
  }

  private static byte[] onSweep(StateWriter state) {
    long now = state.nowNanos();
    KeyRange due = new KeyRange(INDEX, indexKey(now + 1, ""));
    for (Entry entry : state.list(due, SWEEP_MAX, Order.ASCENDING)) {
      int start = INDEX.length + Long.BYTES;
      String name =
          new String(entry.key(), start, entry.key().length - start, StandardCharsets.UTF_8);
      Limiter limiter =
          Invariant.present(Limiter.find(state, name, Rate.NONE, now), "a limiter is missing")
              .withSweep(0);
      boolean _ = state.erase(entry.key());
      if (limiter.fullNanos() > now) {
        save(name, limiter, state);
      } else if (limiter.isSet()) {
        Entry _ = state.overwrite(Limiter.key(name), Limiter.CODEC.encode(limiter));
      } else {
        boolean _ = state.erase(Limiter.key(name));
      }
    }
    List<Entry> next = state.list(KeyRange.ofPrefix(INDEX), 1, Order.ASCENDING);
    if (next.isEmpty()) {
      boolean _ = state.erase(NEXT_SWEEP);
    } else {
      long dueNanos = Bytes.getLong(next.getFirst().key(), INDEX.length);
      Entry _ = state.overwrite(NEXT_SWEEP, Bytes.ofLong(dueNanos));
    }
    return new byte[0];
  }

  private static byte[] indexKey(long dueNanos, String name) {
    return Bytes.joined(INDEX, Bytes.ofLong(dueNanos), Bytes.utf8(name));
  }

  static long nextSweepNanos(StateReader state) {
    byte[] value = state.get(NEXT_SWEEP);
    return value == null ? Companion.NEVER : Bytes.getLong(value, 0);
  }

  @Override
  public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
    throw new UnknownQuery("only the leader knows the time of a rate limiter");
  }

  @Override
  public String refusal(byte[] command, StateReader state) {
    return codedRefusal(command, state).sentence();
  }

  @Override
  public Refusal codedRefusal(byte[] bytes, StateReader state) {
    if (StoreVersion.of(state) < StoreVersion.LIMITERS) {
      return new Refusal(ErrorCode.UNSUPPORTED, TOO_OLD);
    }
    Command command;
    try {
      command = COMMANDS.decode(bytes);
    } catch (MalformedFrame e) {
      return new Refusal(ErrorCode.UNSUPPORTED, "a limiter command cannot be read: " + e.reason());
    }
    String problem =
        switch (command) {
          case Take take ->
              take.permits() < 1 || take.spare() < 0
                  ? "a take needs at least one permit"
                  : problem(take.name(), take.declared());
          case Charge charge -> problem(charge.name(), charge.declared());
          case SetRate(String name, Rate rate) ->
              rate.equals(Rate.NONE) ? rate.problem() : problem(name, rate);
          case Reset reset -> problem(reset.name(), Rate.NONE);
          case Sweep _ -> "only the leader removes idle rate limiters";
        };
    if (!problem.isEmpty()) {
      return new Refusal(ErrorCode.INVALID_ARGUMENT, problem);
    }
    // Limiters may use the room that queues must leave, because the workers of a full queue need
    // it.
    return state.heldBytes() + RECORD_BYTES <= state.heldBytesMax()
            || command instanceof Reset
            || state.get(Limiter.key(command.name())) != null
        ? Refusal.NONE
        : new Refusal(
            ErrorCode.STORE_FULL, "the store has no room for more rate limiters; delete some data");
  }

  /// Returns why a name or a declared rate is invalid, or an empty string.
  public static String problem(String name, Rate declared) {
    String problem = NamedRules.name("the name of a rate limiter", name);
    return problem.isEmpty() && !declared.equals(Rate.NONE) ? declared.problem() : problem;
  }

  @Override
  public byte[] meteredKinds() {
    return new byte[] {Limiter.KIND};
  }

  /// The charge is constant, so a limiter that has a record works even if its quota is full.
  @Override
  public long meteredBytes(Entry record) {
    return (long) RECORD_BYTES + record.key().length;
  }

  @Override
  public Companion companion() {
    return new LimiterCompanion();
  }
}

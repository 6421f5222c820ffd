package dev.dcore.sim.check.model;

import dev.dcore.kernel.internal.base.Mix;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reduces the model checker's state space by dropping datagrams that their receiver will ignore
/// forever, such as votes from a past term. States that differ only in such leftover messages then
/// become one state.
///
/// The search optimistically assumes that a datagram that is ignored once will always be ignored.
/// [#verify] checks this in every later state of the receiver, including states after a crash. If
/// the assumption is wrong for a type of message, it throws [Refuted].
final class StaleMessages {
  /// The estimated size of a table entry.
  private static final int ENTRY_BYTES = 80;

  /// The claim that a node ignores a message in a given state.
  ///
  /// @param local the id of the node's state
  /// @param message the id of the message
  private record Claim(int local, int message) {
    @Override
    public int hashCode() {
      return (int) Mix.combine(Mix.finish(local), message);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Claim that && local == that.local && message == that.message;
    }
  }

  private final Nodes nodes;
  private final Symmetry symmetry;
  private final List<Integer> neverStaleTypes;
  private final Lookup<Claim, Boolean> stale = Lookup.concurrent();
  private final Queue<Claim> unverified = new ConcurrentLinkedQueue<>();

  /// Maps the id of a node state to the messages that the node must ignore in that state.
  private final Table<Set<Integer>> ignored = new Table<>();

  /// Maps the id of a node state to the states that can follow it.
  private final Table<Set<Integer>> successors = new Table<>();

  private int changesRead;
  private final AtomicLong entries = new AtomicLong();

  /// Creates the reduction for one search.
  ///
  /// @param neverStaleTypes the message types that must never be dropped, because the assumption
  ///   has already proved wrong for them
  StaleMessages(Nodes nodes, Symmetry symmetry, List<Integer> neverStaleTypes) {
    this.nodes = nodes;
    this.symmetry = symmetry;
    this.neverStaleTypes = neverStaleTypes;
  }

  long sizeBytes() {
    return ENTRY_BYTES * (entries.get() + stale.size());
  }

  /// Returns whether a message may be dropped while its receiver is in this state. Thread-safe.
  boolean isStale(int local, int message) {
    Claim claim = new Claim(local, message);
    Boolean result = stale.get(claim);
    if (result == null) {
      result =
          !nodes.message(message).stream()
              && !neverStaleTypes.contains(nodes.message(message).type())
              && nodes.local(local).status().up()
              && ignores(claim, symmetry::moves);
      if (stale.put(claim, result) && result) {
        unverified.add(claim);
      }
    }
    return result;
  }

  /// Whether delivering the message has no effect. A delivery that uses the clock does not qualify,
  /// because it might have an effect at another time.
  private static boolean ignores(Claim claim, Function<Move.Cause, Move[]> steps) {
    Move.Cause cause = new Move.Cause(claim.local, Input.RECEIVE.of(claim.message), 0, 0);
    return Stream.of(steps.apply(cause)).allMatch(move -> move.isIdle(cause) && !move.usesTime());
  }

  /// Checks that each dropped message would be ignored in every known later state of its receiver.
  /// Call it while no thread is exploring.
  ///
  /// @throws Refuted if a dropped message could have had an effect
  void verify() {
    for (Nodes.Change change : nodes.changesFrom(changesRead)) {
      changesRead++;
      if (row(successors, change.from()).add(change.to())) {
        entries.incrementAndGet();
        row(ignored, change.from()).forEach(it -> unverified.add(new Claim(change.to(), it)));
      }
    }
    Set<Integer> refuted = new TreeSet<>();
    for (Claim claim = unverified.poll(); claim != null; claim = unverified.poll()) {
      int message = claim.message;
      int type = nodes.message(message).type();
      if (refuted.contains(type) || !row(ignored, claim.local).add(message)) {
        continue;
      }
      entries.incrementAndGet();
      if (nodes.local(claim.local).status().up() && !ignores(claim, nodes::moves)) {
        refuted.add(type);
      }
      row(successors, claim.local).forEach(next -> unverified.add(new Claim(next, message)));
    }
    if (!refuted.isEmpty()) {
      throw new Refuted(assumed -> assumed.withNeverStaleTypes(refuted));
    }
  }

  private static Set<Integer> row(Table<Set<Integer>> table, int local) {
    if (table.find(local) == null) {
      table.set(local, new TreeSet<>());
    }
    return table.get(local);
  }
}

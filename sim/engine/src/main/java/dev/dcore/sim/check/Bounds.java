package dev.dcore.sim.check;

import dev.dcore.kernel.annotations.Api;
import java.util.Locale;

/// Limits the model checker's search. Within the bounds, messages are delayed for any time, and
/// datagrams arrive in any order.
///
/// @param nodes the number of nodes
/// @param crashes the maximum number of crashes in a run, or [#AUTO]. Each disk write in flight may
///   or may not survive, and the node may restart at any later step
/// @param losses the maximum number of lost messages in a run, or [#AUTO]. A datagram may also be
///   delayed forever, so invariants are in effect checked for any number of lost datagrams
/// @param duplicates the maximum number of duplicated datagrams in a run, or [#AUTO]
/// @param suspicions how many times in a run a node may declare a peer dead, rightly or not. The
///   node may see the peer revive at any later step
/// @param pauses how many times in a run the clock may jump ahead by an hour before any timer
///   fires. This applies only to a service that reads its clock
/// @param timers the maximum number of timers that fire on each node. Timers without a delay are
///   not counted
/// @param operations the maximum number of operations of all clients together
/// @param draws the maximum number of values that are tried for a random draw. A wider range is
///   sampled evenly, including both ends
/// @param depth the maximum number of steps in a run, or [#UNLIMITED]
/// @param time how clocks and timers behave
@Api
public record Bounds(
    int nodes,
    int crashes,
    int losses,
    int duplicates,
    int suspicions,
    int pauses,
    int timers,
    int operations,
    int draws,
    int depth,
    Time time) {
  /// Selects a fault's bound automatically: 1 if the protocol claims to survive that kind of fault,
  /// and otherwise 0.
  public static final int AUTO = -1;

  /// No bound on the depth.
  public static final int UNLIMITED = Integer.MAX_VALUE;

  /// The largest cluster. A search of more nodes would not finish, and a set of nodes must fit in a
  /// few bits.
  public static final int NODES_MAX = 9;

  /// Bounds within which a small protocol is searched in seconds.
  public static final Bounds DEFAULT =
      new Bounds(3, AUTO, AUTO, AUTO, 0, 1, 2, 3, 4, UNLIMITED, Time.AUTO);

  /// How clocks and timers behave. In every model, a clock advances in only three ways: to the
  /// deadline of a timer that fires, by an hour in a pause, and by a millisecond at a restart.
  public enum Time {
    /// [#FREE] if the protocol claims to survive a suspended machine, and otherwise [#SHARED].
    AUTO,
    /// Each node has its own clock, and timers fire in any order.
    FREE,
    /// All nodes share one clock. A timer never fires early, but may be late by any time.
    SHARED,
    /// All nodes share one clock, and timers fire in the order of their deadlines.
    PUNCTUAL;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// @throws IllegalArgumentException if a bound is out of range
  public Bounds {
    if (nodes < 1 || nodes > NODES_MAX) {
      throw new IllegalArgumentException("nodes must be between 1 and " + NODES_MAX);
    }
    requireAtLeast(0, crashes == AUTO ? 0 : crashes, "crashes");
    requireAtLeast(0, losses == AUTO ? 0 : losses, "losses");
    requireAtLeast(0, duplicates == AUTO ? 0 : duplicates, "duplicates");
    requireAtLeast(0, suspicions, "suspicions");
    requireAtLeast(0, pauses, "pauses");
    requireAtLeast(0, timers, "timers");
    requireAtLeast(0, operations, "operations");
    if (operations > Long.SIZE) {
      throw new IllegalArgumentException("operations must be at most " + Long.SIZE);
    }
    requireAtLeast(2, draws, "draws");
    requireAtLeast(1, depth, "depth");
  }

  private static void requireAtLeast(int min, int value, String name) {
    if (value < min) {
      throw new IllegalArgumentException(name + " must be at least " + min);
    }
  }

  /// Returns a copy that searches a cluster of this size, at most [#NODES_MAX].
  public Bounds withNodes(int nodes) {
    return new Bounds(
        nodes,
        crashes,
        losses,
        duplicates,
        suspicions,
        pauses,
        timers,
        operations,
        draws,
        depth,
        time);
  }

  /// Returns a copy that allows this many crashes in a run, or [#AUTO].
  public Bounds withCrashes(int crashes) {
    return new Bounds(
        nodes,
        crashes,
        losses,
        duplicates,
        suspicions,
        pauses,
        timers,
        operations,
        draws,
        depth,
        time);
  }

  /// Returns a copy that allows this many lost messages in a run, or [#AUTO].
  public Bounds withLosses(int losses) {
    return new Bounds(
        nodes,
        crashes,
        losses,
        duplicates,
        suspicions,
        pauses,
        timers,
        operations,
        draws,
        depth,
        time);
  }

  /// Returns a copy that allows this many duplicated datagrams in a run, or [#AUTO].
  public Bounds withDuplicates(int duplicates) {
    return new Bounds(
        nodes,
        crashes,
        losses,
        duplicates,
        suspicions,
        pauses,
        timers,
        operations,
        draws,
        depth,
        time);
  }

  /// Returns a copy that allows this many suspicions in a run. In a suspicion, a node declares a
  /// peer dead, rightly or not.
  public Bounds withSuspicions(int suspicions) {
    return new Bounds(
        nodes,
        crashes,
        losses,
        duplicates,
        suspicions,
        pauses,
        timers,
        operations,
        draws,
        depth,
        time);
  }

  /// Returns a copy that allows this many pauses in a run. In a pause, the clock jumps ahead by an
  /// hour before any timer fires.
  public Bounds withPauses(int pauses) {
    return new Bounds(
        nodes,
        crashes,
        losses,
        duplicates,
        suspicions,
        pauses,
        timers,
        operations,
        draws,
        depth,
        time);
  }

  /// Returns a copy in which at most this many timers fire on each node.
  public Bounds withTimers(int timers) {
    return new Bounds(
        nodes,
        crashes,
        losses,
        duplicates,
        suspicions,
        pauses,
        timers,
        operations,
        draws,
        depth,
        time);
  }

  /// Returns a copy in which all clients together start at most this many operations.
  public Bounds withOperations(int operations) {
    return new Bounds(
        nodes,
        crashes,
        losses,
        duplicates,
        suspicions,
        pauses,
        timers,
        operations,
        draws,
        depth,
        time);
  }

  /// Returns a copy that tries at most this many values whenever the protocol asks for a random
  /// number.
  public Bounds withDraws(int draws) {
    return new Bounds(
        nodes,
        crashes,
        losses,
        duplicates,
        suspicions,
        pauses,
        timers,
        operations,
        draws,
        depth,
        time);
  }

  /// Returns a copy that ends each run after this many steps, or [#UNLIMITED].
  public Bounds withDepth(int depth) {
    return new Bounds(
        nodes,
        crashes,
        losses,
        duplicates,
        suspicions,
        pauses,
        timers,
        operations,
        draws,
        depth,
        time);
  }

  /// Returns a copy with another model of clocks and timers.
  public Bounds withTime(Time time) {
    return new Bounds(
        nodes,
        crashes,
        losses,
        duplicates,
        suspicions,
        pauses,
        timers,
        operations,
        draws,
        depth,
        time);
  }
}

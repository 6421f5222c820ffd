package dev.dcore.sim.leaderless;

import dev.dcore.sim.crdt.Session;
import dev.dcore.sim.leaderless.Data.Row;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks that values with a time to live (TTL) expire neither early nor late, for [CrdtScenario].
///
/// *Early expiry.* Once a value is old enough to expire, this class adds a pending deletion of just
/// that value to the operation history. If the value disappears before that, or a newer value
/// disappears with it, the history check reports a lost update. If a member has started since the
/// write, wall clocks count. One that is ahead may hide the value on its own member, and nowhere
/// else. One that was behind may also hide it on members that copy it from there. Neither affects a
/// quorum. Only with two wrong clocks may the value expire at any time.
///
/// *Late expiry.* Each replica's copy of a value has its own deadline. The sender passes on the
/// remaining TTL, so the receiver's deadline is later by the time that the value spent in transit.
/// This class assumes the longest possible transit, which starts as soon as the sender has the
/// value and the receiver's current disk exists. A new member therefore gets only the remaining
/// TTL, and replacing members cannot keep a value alive.
final class Expiries {
  /// A value may expire after this fraction of its TTL. The margin allows for clocks that run fast.
  private static final double EARLIEST_FRACTION = 0.8;

  /// The rate of the slowest monotonic clock.
  private static final double RATE_MIN = 0.95;

  /// How late a value may expire. This allows for syncing the deletion, and for stalls that are too
  /// short for [#overdue] to notice.
  private static final long SLACK_NANOS = Duration.ofSeconds(1).toNanos();

  private record Write(Row row, long value) {}

  /// One replica's copy of a value.
  ///
  /// @param sinceNanos when the replica received the value
  /// @param dueNanos the latest time at which the copy expires
  private record Copy(long sinceNanos, long dueNanos) {}

  /// The copies of one value.
  ///
  /// @param ttlNanos the TTL, extended to allow for the slowest clock
  /// @param copies all copies that have ever existed
  /// @param byReplica each replica's current copy. An expired copy stays here until [#forgetCopies]
  ///   removes it
  private record Lifetime(long ttlNanos, List<Copy> copies, Map<Replica, Copy> byReplica) {}

  private final Simulation simulation;
  private final Session<Row, Long> session;
  private final List<Write> writes = new ArrayList<>();
  private final Set<Write> allowedToExpire = new LinkedHashSet<>();
  private final Map<Write, Lifetime> lifetimes = new LinkedHashMap<>();
  private final Map<Replica, Long> diskCreatedNanos = new LinkedHashMap<>();

  /// The clock against which late expiry is measured. It stops while a process or a disk is
  /// stalled.
  private long steadyNanos;

  private List<Replica> busy = List.of();
  private int writtenBeforeLastStart;
  private boolean wallClockJumped;

  /// The members whose wall clocks have jumped, and whether any of those has gone back.
  private final Set<Replica> wrongClocks = new LinkedHashSet<>();

  private boolean mayBeBehind;

  Expiries(Simulation simulation, Session<Row, Long> session) {
    this.simulation = simulation;
    this.session = session;
  }

  void onWriting(Row row, long value, long ttlMillis) {
    Write write = new Write(row, value);
    writes.add(write);
    long longestNanos = (long) (Duration.ofMillis(ttlMillis).toNanos() / RATE_MIN);
    lifetimes.put(write, new Lifetime(longestNanos, new ArrayList<>(), new LinkedHashMap<>()));
    long nanos = (long) (EARLIEST_FRACTION * Duration.ofMillis(ttlMillis).toNanos());
    simulation.queue().in(nanos, () -> allowExpiry(write));
  }

  /// Records that a replica has received a value, and computes when its copy must expire. If a wall
  /// clock has jumped, the copy gets a full TTL, because a restart may have reset the timer.
  void onHeld(Replica replica, Row row, long value) {
    Lifetime life = lifetimes.get(new Write(row, value));
    if (life == null || life.byReplica.containsKey(replica)) {
      return;
    }
    long diskSinceNanos = diskCreatedNanos.getOrDefault(replica, 0L);
    long remainingNanos =
        life.copies.stream()
            .mapToLong(source -> source.dueNanos - Math.max(source.sinceNanos, diskSinceNanos))
            .max()
            .orElse(life.ttlNanos);
    Copy copy =
        new Copy(
            steadyNanos,
            steadyNanos + (wallClockJumped ? life.ttlNanos : Math.max(0, remainingNanos)));
    life.copies.add(copy);
    life.byReplica.put(replica, copy);
  }

  /// Records that the replica joins, or restarts with an empty disk.
  void onNewDisk(Replica replica) {
    diskCreatedNanos.put(replica, steadyNanos);
  }

  /// Stops checking the deadlines of a replica's copies. Those deadlines no longer apply once the
  /// replica has lost data, or has restarted after a clock jump.
  void forgetCopies(Replica replica) {
    lifetimes.values().forEach(life -> life.byReplica.remove(replica));
  }

  /// Returns a violation for each value that a running replica should have removed by now.
  ///
  /// @param passedNanos the time since the previous call
  List<String> overdue(List<Replica> replicas, long passedNanos) {
    if (lifetimes.isEmpty()) {
      return List.of();
    }
    // A replica counts as stalled if it is busy in two consecutive calls.
    List<Replica> previouslyBusy = busy;
    busy = replicas.stream().filter(each -> each.process.running() && !each.isSaved()).toList();
    steadyNanos += busy.stream().anyMatch(previouslyBusy::contains) ? 0 : passedNanos;
    List<String> violations = new ArrayList<>();
    lifetimes.forEach(
        (write, life) ->
            life.byReplica.forEach(
                (replica, copy) -> {
                  if (steadyNanos > copy.dueNanos + SLACK_NANOS
                      && replica.process.running()
                      && holds(replica, write)) {
                    violations.add(
                        replica.name()
                            + " keeps "
                            + write.value
                            + " in "
                            + write.row
                            + " beyond its time to live");
                  }
                }));
    return violations;
  }

  void onStarted(Replica replica) {
    if (wallClockJumped) {
      forgetCopies(replica);
    }
    writtenBeforeLastStart = writes.size();
    allowEarly();
  }

  void onClockJumped(Replica replica, boolean behind) {
    mayBeBehind |= !wrongClocks.add(replica) || behind;
    wallClockJumped = true;
    allowEarly();
  }

  /// Returns whether all values with a TTL have disappeared from the replica, according to its
  /// change listener.
  boolean allExpired(Replica replica) {
    return writes.stream().noneMatch(each -> holds(replica, each));
  }

  private static boolean holds(Replica replica, Write write) {
    return replica.mirror().getOrDefault(write.row, List.of()).contains(write.value);
  }

  /// Returns whether a wrong wall clock may hide a value of this row from the replica's callers.
  boolean mayHide(Replica replica, Row row) {
    return (wrongClocks.contains(replica) || mayBeBehind || mayExpireEarly())
        && writes.subList(0, writtenBeforeLastStart).stream().anyMatch(it -> it.row.equals(row));
  }

  private boolean mayExpireEarly() {
    return wrongClocks.size() > 1;
  }

  private void allowEarly() {
    if (mayExpireEarly()) {
      writes.subList(0, writtenBeforeLastStart).forEach(this::allowExpiry);
    }
  }

  private void allowExpiry(Write write) {
    if (allowedToExpire.add(write)) {
      var _ = session.delete(write.row).replaces(List.of(write.value));
    }
  }
}

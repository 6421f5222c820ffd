package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.costs.Costs;
import dev.dcore.sim.costs.Regions;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Writes wait longer than a client's retransmission timeout, under a stable leader. The client's
/// retries must not add to the backlog.
final class SlowGroupTest {
  private static final Costs FAST = Costs.of(Regions.of("rack"));
  private static final Costs SLOW = FAST.withSync(Duration.ofMillis(200));
  private static final KvOp.Put SMALL = new KvOp.Put(Bytes.utf8("small"), new byte[1]);
  private static final KvOp.Put LARGE = new KvOp.Put(Bytes.utf8("large"), new byte[512 << 10]);

  private SimulatedGroup group = groupWith(RaftConfig.DEFAULT);

  @Test
  void aBurstOnSlowDisksIsLoggedOnce() {
    SimProcess writer = started(SLOW);

    assertLoggedOnce(() -> burst(writer, LARGE, 24));
  }

  /// The first retry finds its command in flight, and the others find theirs applied.
  @Test
  void writesThatCommitTogetherAfterAStallAreLoggedOnce() {
    SimProcess writer = started(FAST);

    assertLoggedOnce(() -> stalled(6, () -> burst(writer, SMALL, 10)));
  }

  @Test
  void writesThatDrainSlowlyAfterAStallAreLoggedOnce() {
    SimProcess writer = started(SLOW);

    assertLoggedOnce(() -> stalled(3, () -> burst(writer, LARGE, 16)));
  }

  /// The client of the queued write sees no progress, however often it retries.
  @Test
  void aWriteBehindAnotherClientsBurstIsLoggedOnce() {
    SimProcess writer = started(SLOW);

    assertLoggedOnce(
        () -> {
          List<Long> writes = new ArrayList<>(burst(group.leader(), LARGE, 24));
          group.runFor(1);
          writes.add(group.begin(writer, SMALL));
          return writes;
        });
  }

  /// Rejecting one client's writes must not affect another client's retries.
  @Test
  void writesAreLoggedOnceThoughTheLeaderIsFull() {
    group = groupWith(CommandOrderTest.TIGHT);
    SimProcess writer = started(FAST);

    assertLoggedOnce(
        () ->
            stalled(
                4,
                () -> {
                  List<Long> writes = new ArrayList<>(burst(writer, SMALL, 10));
                  group.runFor(1);
                  writes.addAll(burst(group.leader(), LARGE, 3));
                  return writes;
                }));
  }

  private static SimulatedGroup groupWith(RaftConfig raft) {
    return new SimulatedGroup(
        5,
        3,
        3,
        _ -> new KvMachine(StoreLimits.DEFAULT),
        voters -> GroupConfig.of(voters).withRaft(raft));
  }

  /// @param writes starts the writes and returns their tickets
  private void assertLoggedOnce(Supplier<List<Long>> writes) {
    long before = committed();
    List<Long> tickets = writes.get();
    group.runFor(15);

    assertEquals(tickets.size(), committed() - before, "entries");
    assertEquals(tickets, tickets.stream().filter(group::succeeded).toList());
  }

  private List<Long> burst(SimProcess writer, KvOp.Put put, int count) {
    return IntStream.range(0, count).mapToObj(_ -> group.begin(writer, put)).toList();
  }

  /// Starts the writes while all disks hang for the given number of seconds.
  private List<Long> stalled(int seconds, Supplier<List<Long>> writes) {
    group.voters().forEach(each -> each.disk().hang());
    List<Long> tickets = writes.get();
    group.runFor(seconds);
    group.voters().forEach(each -> each.disk().answer());
    return tickets;
  }

  /// Starts the nodes and opens a client session on each.
  ///
  /// @return a follower
  private SimProcess started(Costs costs) {
    var _ = group.simulation.charge(costs);
    group.startAll();
    group.runFor(30);
    group.voters().forEach(each -> group.put(each, "session", "open"));
    return group.node(1) == group.leader() ? group.node(2) : group.node(1);
  }

  private long committed() {
    return group.status(group.leader()).raft().commit();
  }
}

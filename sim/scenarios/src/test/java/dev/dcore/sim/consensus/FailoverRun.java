package dev.dcore.sim.consensus;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/// Simulates three or five voters and a writing member that has no replica. In each round, streams
/// break, the leader refuses connections, or the leader is killed. Each round checks that:
///
/// - A running leader that a majority can reach keeps its term.
/// - A voter whose connections the leader refuses campaigns at most once, however long that lasts.
/// - A killed leader is replaced in one term, and a write succeeds long before an election timeout.
public final class FailoverRun implements LongFunction<List<String>> {
  private static final int ROUNDS = 8;
  private static final long MILLISECOND = 1_000_000;

  /// Shorter than the fastest failover by election timeout, which counts from the last heartbeat.
  private static final long FAILOVER_NANOS_MAX = 250 * MILLISECOND;

  /// Shorter than an election timeout, even with a heartbeat interval added at each end.
  private static final long BRIEF_NANOS_MAX = 250 * MILLISECOND;

  private enum Fault {
    STREAMS_BREAK,
    /// The leader also stalls, so to the minority it looks exactly as if the leader had exited.
    MINORITY_REFUSED,
    ALL_REFUSED_BRIEFLY,
    /// The leader loses its quorum, and must be replaced.
    ALL_REFUSED_FOR_LONG,
    LEADER_KILLED
  }

  /// Lists a run's elections after the initial one, ignoring violations of the invariants.
  public static final class Elections implements LongFunction<List<String>> {
    /// Public, because it is instantiated through another class loader.
    public Elections() {}

    /// @return for each election, the fault that caused it
    @Override
    public List<String> apply(long seed) {
      return new Rounds(seed).run().elections;
    }
  }

  /// Public, because it is instantiated through another class loader.
  public FailoverRun() {}

  /// @return the violations
  @Override
  public List<String> apply(long seed) {
    return new Rounds(seed).run().violations;
  }

  private static final class Rounds implements Observer {
    private final SimulatedGroup group;
    private final Simulation simulation;
    private final Choice choice;
    private final SimProcess client;
    private final List<String> violations = new ArrayList<>();
    private final List<String> elections = new ArrayList<>();
    private Fault fault = Fault.STREAMS_BREAK;
    private long term;
    private int preCampaigns;

    Rounds(long seed) {
      int voters = seed % 3 == 0 ? 5 : 3;
      group = new SimulatedGroup(seed, voters, voters);
      simulation = group.simulation;
      simulation.observe(Observer.both(group, this));
      choice = simulation.choices("world").choice("failover");
      group.startAll();
      client = group.client();
    }

    Rounds run() {
      group.runFor(3);
      group.put(client, "first", "write");
      elections.clear();
      List<Fault> faults = List.of(Fault.values());
      for (int round = 0; round < ROUNDS; round++) {
        fault = faults.get(choice.below(faults.size()));
        round();
      }
      return this;
    }

    private void round() {
      long before = term;
      preCampaigns = 0;
      // With writes in flight, the followers' logs may differ.
      for (int writes = choice.below(2) * 20; writes > 0; writes--) {
        var _ = write();
        simulation.runFor(choice.between(0, 2 * MILLISECOND));
      }
      SimProcess leader = group.leader();
      List<SimProcess> followers = new ArrayList<>(group.voters());
      followers.remove(leader);
      switch (fault) {
        case STREAMS_BREAK -> breakStreams();
        case MINORITY_REFUSED -> refuseMinority(leader, followers);
        case ALL_REFUSED_BRIEFLY -> refuse(leader, followers, choice.between(0, BRIEF_NANOS_MAX));
        case ALL_REFUSED_FOR_LONG -> refuse(leader, followers, 2_000 * MILLISECOND);
        case LEADER_KILLED -> kill(leader);
      }
      simulation.runFor(choice.between(2_500 * MILLISECOND, 3_000 * MILLISECOND));
      long terms = term - before;
      require(
          fault == Fault.ALL_REFUSED_FOR_LONG || terms == (fault == Fault.LEADER_KILLED ? 1 : 0),
          terms + " terms began");
    }

    private void breakStreams() {
      for (int breaks = 1 + choice.below(10); breaks > 0; breaks--) {
        simulation.network().resetStreams(choice.below(group.voters().size()));
        simulation.runFor(choice.between(0, 20 * MILLISECOND));
      }
    }

    private void refuseMinority(SimProcess leader, List<SimProcess> followers) {
      int minority = followers.size() / 2;
      while (followers.size() > minority) {
        followers.remove(choice.below(followers.size()));
      }
      int stalls = 1 + choice.below(15);
      refuse(leader, followers, stalls * 100L * MILLISECOND);
      for (; stalls > 0; stalls--) {
        leader.pause();
        simulation.runFor(100 * MILLISECOND);
        leader.resume();
      }
      require(preCampaigns <= minority, minority + " voters began " + preCampaigns + " pre-votes");
    }

    private void refuse(SimProcess leader, List<SimProcess> refused, long nanos) {
      refused.forEach(each -> simulation.network().refuse(each.index(), leader.index(), nanos));
    }

    private void kill(SimProcess leader) {
      leader.kill();
      long ticket = write();
      simulation.runFor(FAILOVER_NANOS_MAX);
      require(group.succeeded(ticket), "no write succeeded in time");
      group.runFor(2);
      leader.start();
    }

    private long write() {
      return group.begin(client, new KvOp.Put(new byte[] {1}, new byte[] {2}));
    }

    private void require(boolean holds, String otherwise) {
      if (!holds) {
        long millis = simulation.queue().nowNanos() / MILLISECOND;
        violations.add(millis + " ms, " + fault + ": " + otherwise);
      }
    }

    @Override
    public void traced(SimProcess process, TraceEvent event) {
      if (event instanceof RaftTrace.RoleChanged(Role role, long itsTerm, var _)) {
        term = Math.max(term, itsTerm);
        preCampaigns += role == Role.PRE_CANDIDATE ? 1 : 0;
        if (role == Role.LEADER) {
          elections.add(fault.name());
        }
      }
    }
  }
}

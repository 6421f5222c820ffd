package dev.dcore.sim.consensus;

import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.raft.RaftMessages;
import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.transport.LinkProfile;
import dev.dcore.sim.transport.NetworkTap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/// Three voters on a network with a fixed delay, and one caller. The invariants:
///
/// - Each follower applies an entry at most [RaftConfig#NOTICE_NANOS] and one delay after the
///   leader, even though nobody waits there. Watchers, lock waiters and local reads all depend on
///   that moment, whenever they begin.
/// - Writes and reads cost no more frames than they need.
public final class NoticeRun implements LongFunction<List<String>> {
  private static final int OPERATIONS = 100;
  private static final long DELAY_NANOS = 100_000;
  private static final RaftConfig CONFIG = RaftConfig.DEFAULT.withNotice(RaftConfig.NOTICE_NANOS);

  /// Replication and read frames have the type codes from this one through [#LAST_TYPE].
  private static final int FIRST_TYPE =
      RaftMessages.TABLE.typeOf(new RaftMessage.Append(1, 0, 0, 0, List.of()));

  private static final int LAST_TYPE = RaftMessages.TABLE.typeOf(new RaftMessage.IndexIs(1, 1, 1));

  /// Public so that the mutant loader can call it.
  public NoticeRun() {}

  /// @return the violations
  @Override
  public List<String> apply(long seed) {
    return new Load(seed).run();
  }

  private static final class Load implements Observer, NetworkTap {
    private final SimulatedGroup group;
    private final Simulation simulation;
    private final List<String> violations = new ArrayList<>();

    /// When each entry was first applied, by its index.
    private final Map<Long, Long> appliedNanos = new LinkedHashMap<>();

    private long frames;

    Load(long seed) {
      group =
          new SimulatedGroup(
              seed,
              3,
              3,
              _ -> new KvMachine(StoreLimits.DEFAULT),
              voters -> GroupConfig.of(voters).withRaft(CONFIG));
      simulation = group.simulation;
    }

    List<String> run() {
      simulation.network().profile(new LinkProfile(DELAY_NANOS, 0, 0, 0, 0, 0, 0));
      group.startAll();
      group.runFor(3);
      group.put(group.leader(), "first", "write");
      group.runFor(1);
      simulation.observe(Observer.both(group, this));
      simulation.network().tap(this);
      SimProcess follower = group.node(group.leader().index() == 0 ? 2 : 1);
      repeat("writes in quick succession", 4.2, () -> write(RaftConfig.NOTICE_NANOS / 2));
      repeat("writes with short pauses", 6.5, () -> write(2 * RaftConfig.NOTICE_NANOS));
      repeat("isolated writes", 6.5, () -> write(10 * RaftConfig.NOTICE_NANOS));
      repeat("reads at a follower", 6.1, () -> group.get(follower, "first", ReadLevel.FOLLOWER));
      return violations;
    }

    private void write(long pauseNanos) {
      long ticket = group.begin(group.leader(), new KvOp.Put(new byte[] {1}, new byte[] {2}));
      if (!simulation
          .queue()
          .runUntil(() -> group.succeeded(ticket), now() + CONFIG.electionNanos())) {
        violations.add("a write does not succeed");
      }
      simulation.runFor(pauseNanos);
    }

    /// @param framesMax the limit per operation, excluding the four frames of each periodic
    ///   heartbeat
    private void repeat(String name, double framesMax, Runnable operation) {
      long began = now();
      frames = 0;
      for (int i = 0; i < OPERATIONS; i++) {
        operation.run();
      }
      long periodic = 4 * ((now() - began) / CONFIG.heartbeatNanos());
      double each = (frames - periodic) / (double) OPERATIONS;
      if (each > framesMax) {
        violations.add(name + " cost " + each + " frames each");
      }
    }

    private long now() {
      return simulation.queue().nowNanos();
    }

    @Override
    public void streamFrame(int from, int to, byte[] frame) {
      int type = Frame.type(frame);
      frames += type >= FIRST_TYPE && type <= LAST_TYPE ? 1 : 0;
    }

    @Override
    public void traced(SimProcess process, TraceEvent event) {
      if (event instanceof GroupTrace.Carried(var entry)) {
        long lag = now() - appliedNanos.computeIfAbsent(entry.index(), _ -> now());
        if (lag > RaftConfig.NOTICE_NANOS + DELAY_NANOS) {
          violations.add(process.name() + " applies an entry " + lag + " ns after the leader");
        }
      }
    }
  }
}

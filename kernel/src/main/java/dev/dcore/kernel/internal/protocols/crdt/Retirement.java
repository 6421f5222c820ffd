package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.crdt.Message.Survey;
import dev.dcore.kernel.internal.protocols.crdt.Message.Surveyed;
import dev.dcore.kernel.service.Host;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Keeps the version vector small by removing old entries. Each time a node starts, it becomes a
/// new *writer* with its own entry in the vector. The writer's *epoch* is the time at which it
/// began. Retirement replaces the entries of old writers with *floors*, one for each group of
/// writers (*lineage*). A floor states that the replica has seen every update of the writers that
/// began before a given epoch.
///
/// The first member in the list of replicas ([Roster]) runs these steps, and only while all members
/// are running:
///
/// 1. **Choose** a cutoff epoch that is old enough by every member's wall clock.
/// 2. **Close** the old writers. Every member saves the cutoff. If its current writer is older, it
///    switches to a new one.
/// 3. **Collect** all updates of the old writers, by running anti-entropy ([Repair]) with each
///    member.
/// 4. **Confirm** that no member has restarted and that the roster has not changed.
/// 5. **Raise** the floors to the cutoff. Other members receive them as part of the version vector.
///
/// A floor marks updates as seen. Raising it too early could therefore lose an update, but could
/// never bring back a deleted value. Clocks are used only to choose the cutoff, and the steps are
/// safe for any choice. An attempt's progress is not saved, and attempts by different members do
/// not conflict.
final class Retirement {
  /// Number of anti-entropy periods to wait between attempts. An attempt costs a few calls per
  /// member.
  private static final int PAUSE_PERIODS = 5;

  private final Host host;
  private final NodeId self;
  private final Replica replica;
  private final Roster roster;
  private final Peers peers;
  private final Repair repair;
  private final Quorums quorums;
  private final long ageMillis;
  private final int replicasMin;
  private boolean running;
  private int pause;

  Retirement(
      Host host,
      NodeId self,
      Replica replica,
      Roster roster,
      Peers peers,
      Repair repair,
      Quorums quorums,
      LeaderlessConfig config) {
    this.host = host;
    this.self = self;
    this.replica = replica;
    this.roster = roster;
    this.peers = peers;
    this.repair = repair;
    this.quorums = quorums;
    this.ageMillis = config.writerAge().toMillis();
    this.replicasMin = config.replicasMin();
  }

  void onPeriod() {
    if (pause > 0) {
      pause--;
    } else if (!running
        && isFirstInRoster()
        && isWorthRetiring(host.wallMillis() - ageMillis)
        && allLive()) {
      running = true;
      new Attempt().choose();
    }
  }

  private boolean isFirstInRoster() {
    return roster.size() > 0 && roster.members().firstEntry().getValue().equals(self);
  }

  /// Returns whether every member that may hold updates is in the roster and live. This is false if
  /// a running member has not joined the roster yet. It is also false if the roster has fewer than
  /// `replicasMin` members, which can happen when the data directory was restored from an old copy,
  /// or if it lacks a majority of the members that count ([Census]).
  private boolean allLive() {
    return roster.size() >= replicasMin
        && roster.departed().isEmpty()
        && roster.members().values().stream().allMatch(peers::isLive)
        && peers.live().size() == roster.size() - 1
        && quorums.shortageOfRunning(Consistency.MAJORITY) == null;
  }

  /// Returns whether it is worth trying to retire the writers that began before this epoch. That is
  /// true in two cases:
  ///
  /// - There are more old writers than members. Each member uses only one writer at a time, so some
  ///   of them must be obsolete.
  /// - An old writer's updates have a gap, because some were lost with a disk. The version vector
  ///   cannot advance past the gap, so the later updates stay in [Residuals] until a floor covers
  ///   them.
  private boolean isWorthRetiring(long epoch) {
    return countRetirableWriters(replica.seen(), epoch) > roster.size()
        || replica.residuals().contexts().stream()
            .anyMatch(
                residual -> countRetirableWriters(residual.beyond(replica.seen()), epoch) > 0);
  }

  private long countRetirableWriters(VersionVector vector, long epoch) {
    return vector.dots().stream()
        .map(Dot::writer)
        .filter(writer -> writer.epoch() < epoch && replica.seen().floor(writer.lineage()) > 0)
        .count();
  }

  private final class Attempt {
    private final long rosterChanges = roster.changes();
    private final List<NodeId> others =
        roster.members().values().stream().filter(id -> !id.equals(self)).toList();
    // The run id that each member last reported. It changes when the member restarts.
    private final Map<NodeId, Long> runs = new LinkedHashMap<>();
    private long wallMillisMin = host.wallMillis();
    private long epoch;
    private int unanswered;
    private boolean ended;

    void choose() {
      survey(this::close);
    }

    private void close() {
      epoch = Math.max(0, wallMillisMin) - ageMillis;
      if (isWorthRetiring(epoch)) {
        replica.closeWritersBefore(epoch);
        quorums.onCollecting(epoch, replica.seen());
        survey(() -> collect(0));
      } else {
        end();
      }
    }

    private void collect(int member) {
      if (member == others.size()) {
        survey(this::raise);
        return;
      }
      repair.pull(
          others.get(member),
          completed -> {
            if (completed) {
              collect(member + 1);
            } else {
              end();
            }
          });
    }

    private void raise() {
      if (roster.changes() == rosterChanges) {
        int writers = replica.seen().dots().size();
        replica.seen().floors().forEach(floor -> replica.retire(floor.lineage(), epoch));
        host.trace(new LeaderlessTrace.WritersRetired(writers - replica.seen().dots().size()));
      }
      end();
    }

    /// Sends this replica's vector and cutoff epoch to all other members, which save their state
    /// before they reply. Runs `then` when all have replied. Ends the attempt instead if a call
    /// fails or a member has restarted.
    private void survey(Runnable then) {
      unanswered = others.size();
      for (NodeId member : others) {
        peers.call(
            member,
            new Survey(),
            Surveyed.class,
            (_, reply) -> onSurveyed(member, reply, then),
            this::end);
      }
      if (others.isEmpty()) {
        then.run();
      }
    }

    private void onSurveyed(NodeId member, Surveyed reply, Runnable then) {
      wallMillisMin = Math.min(wallMillisMin, reply.wallMillis());
      if (Objects.requireNonNullElse(runs.put(member, reply.run()), reply.run()) != reply.run()) {
        end();
      } else if (--unanswered == 0 && !ended) {
        then.run();
      }
    }

    private void end() {
      if (!ended) {
        ended = true;
        running = false;
        pause = PAUSE_PERIODS;
      }
    }
  }
}

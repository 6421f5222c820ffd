package dev.dcore.sim.guided;

import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.consensus.Entry;
import dev.dcore.kernel.consensus.RaftTrace;
import dev.dcore.kernel.consensus.Role;
import java.util.ArrayList;
import java.util.List;

/// The state of each Raft replica without its numbers: its role, and how its term, log and voters
/// compare with the most advanced in the cluster. These are the variables of Raft's specification,
/// which guide better than code coverage does (Gulcan et al., "Model-guided fuzzing of distributed
/// systems", OOPSLA 2025).
final class ReplicaShapes {
  private static final class Replica {
    Role role = Role.FOLLOWER;
    long term;
    long lastIndex;
    long lastTerm;
    long commit;

    /// The first entry of its last term.
    long termIndex;

    /// The last entry that names voters.
    long votersIndex;

    boolean joint;
  }

  private final List<Replica> replicas = new ArrayList<>();

  /// The highest of any replica.
  private final Replica front = new Replica();

  void traced(int node, RaftTrace event) {
    Replica replica = replica(node);
    switch (event) {
      case RaftTrace.Started started -> {
        replica.role = Role.FOLLOWER;
        replica.term = started.ballot().term();
        reset(replica, started.boundary().index(), started.boundary().term());
        started.entries().forEach(entry -> append(replica, entry));
      }
      case RaftTrace.RoleChanged changed -> {
        replica.role = changed.role();
        replica.term = changed.term();
      }
      case RaftTrace.Appended(Entry entry) -> append(replica, entry);
      case RaftTrace.Truncated(long from) when from <= replica.votersIndex -> {
        replica.votersIndex = 0;
        replica.joint = false;
      }
      case RaftTrace.Committed committed -> replica.commit = committed.through();
      case RaftTrace.Installed state -> reset(replica, state.index(), state.entryTerm());
      default -> {}
    }
    front.term = Math.max(front.term, replica.term);
    front.lastTerm = Math.max(front.lastTerm, replica.lastTerm);
    front.commit = Math.max(front.commit, replica.commit);
  }

  private static void reset(Replica replica, long index, long term) {
    replica.lastIndex = index;
    replica.lastTerm = term;
    replica.commit = index;
    replica.termIndex = 0;
    replica.votersIndex = 0;
    replica.joint = false;
  }

  private static void append(Replica replica, Entry entry) {
    replica.termIndex = entry.term() == replica.lastTerm ? replica.termIndex : entry.index();
    replica.lastIndex = entry.index();
    replica.lastTerm = entry.term();
    if (entry.kind() == Entry.Kind.CONFIGURATION) {
      replica.votersIndex = entry.index();
      replica.joint = Configuration.decode(entry.data()).joint();
    }
  }

  /// Returns a number that is the same for replicas of the same shape.
  int of(int node) {
    Replica replica = replica(node);
    int shape = replica.role.label().hashCode();
    shape = with(shape, replica.term < front.term);
    shape = with(shape, replica.lastTerm < front.lastTerm);
    shape = with(shape, replica.lastIndex < front.commit);
    shape = with(shape, replica.lastIndex > front.commit);
    shape = with(shape, replica.termIndex > replica.commit);
    shape = with(shape, replica.votersIndex > replica.commit);
    return with(shape, replica.joint);
  }

  private Replica replica(int node) {
    while (replicas.size() <= node) {
      replicas.add(new Replica());
    }
    return replicas.get(node);
  }

  private static int with(int shape, boolean fact) {
    return 2 * shape + (fact ? 1 : 0);
  }
}

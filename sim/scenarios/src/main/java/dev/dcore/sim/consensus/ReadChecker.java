package dev.dcore.sim.consensus;

import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.raft.RaftMessages;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.transport.NetworkTap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks Raft's read index rule (Ongaro's thesis, section 6.4). After a linearizable read arrives,
/// the leader must send a new round of heartbeats. The read may be served only once a majority has
/// answered that round. A read that breaks this rule is rarely stale, so the clients' history alone
/// would seldom reveal the bug.
///
/// Reads are numbered as they arrive. A round of heartbeats *covers* the reads that arrived before
/// its first heartbeat was sent. A heartbeat with round 0 only announces the commit index, and
/// covers no reads.
final class ReadChecker implements NetworkTap, Observer {
  /// The message types to inspect. The dummy messages serve only to look up their type codes.
  private static final List<Integer> RELEVANT_TYPES =
      Stream.of(
              new RaftMessage.Heartbeat(1, 0, 1),
              new RaftMessage.HeartbeatAnswered(1, 1, new Abilities(1, 1, List.of())),
              new RaftMessage.IndexIs(1, 1, 1))
          .map(RaftMessages.TABLE::typeOf)
          .toList();

  /// The heartbeat rounds of one leader in one term.
  ///
  /// @param covered maps each round to the number of the last read that it covers
  /// @param answered maps each follower to the number of the last read that its responses cover
  private record Leadership(long term, Map<Long, Long> covered, Map<Integer, Long> answered) {}

  private static final class Replica {
    private @Nullable Leadership leadership;

    /// The number of the last read that the replica may serve.
    private long confirmed;
  }

  private final QuorumChecker quorums;
  private final Consumer<String> reportViolation;
  private final Map<Integer, Replica> replicas = new LinkedHashMap<>();

  /// Maps the ticket (request id) of each unanswered read to the read's number.
  private final Map<Long, Long> pending = new LinkedHashMap<>();

  private long lastRead;

  /// Creates a checker.
  ///
  /// @param quorums supplies each replica's voters. It must receive each event before this checker
  ///   does
  ReadChecker(QuorumChecker quorums, Consumer<String> reportViolation) {
    this.quorums = quorums;
    this.reportViolation = reportViolation;
  }

  /// Records a request just before a node receives it.
  void asked(long ticket, GroupRequest request) {
    if (request instanceof GroupRequest.Call(ClientCall.Query query) && query.linearizable()) {
      pending.put(ticket, ++lastRead);
    }
  }

  @Override
  public void delivered(SimProcess process, Delivery delivery) {
    if (delivery instanceof Delivery.GroupAnswered(long ticket, GroupAnswer answer)) {
      Long read = pending.remove(ticket);
      if (read != null
          && answer instanceof GroupAnswer.Replied(ClientReply.Answered _)
          && read > replica(process.index()).confirmed) {
        reportViolation.accept(
            process.name()
                + " serves a read, but no majority has answered a heartbeat that was sent after"
                + " the read arrived");
      }
    }
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (event instanceof RaftTrace.RoleChanged changed && changed.role() == Role.LEADER) {
      replica(process.index()).leadership =
          new Leadership(changed.term(), new LinkedHashMap<>(), new LinkedHashMap<>());
    } else if (event instanceof RaftTrace.Appended(Entry entry)
        && entry.kind() == Entry.Kind.CONFIGURATION) {
      // The voters have changed, so check again: the responses so far may be a majority of the new
      // voters.
      confirm(process.index(), entry.term());
    }
  }

  @Override
  public void streamFrame(int from, int to, byte[] frame) {
    RaftMessage message = decodeIfRelevant(from, frame);
    if (message instanceof RaftMessage.Heartbeat heartbeat && heartbeat.round() > 0) {
      Leadership leadership = leadership(from, heartbeat.term());
      if (leadership != null) {
        leadership.covered().putIfAbsent(heartbeat.round(), lastRead);
      }
    } else if (message instanceof RaftMessage.IndexIs index && index.index() > 0) {
      // The leader sends a read index to a follower. The follower may then serve the reads that the
      // leader has confirmed.
      replica(to).confirmed = Math.max(replica(to).confirmed, replica(from).confirmed);
    }
  }

  @Override
  public void streamFramePassed(int from, int to, byte[] frame, long sentNanos, long arrivedNanos) {
    if (arrivedNanos != LOST
        && decodeIfRelevant(from, frame) instanceof RaftMessage.HeartbeatAnswered answer) {
      Leadership leadership = leadership(to, answer.term());
      if (leadership != null) {
        long covered = leadership.covered().getOrDefault(answer.round(), 0L);
        leadership.answered().merge(from, covered, Math::max);
        confirm(to, answer.term());
      }
    }
  }

  /// Lets the leader serve every read that the responses of a majority cover.
  private void confirm(int leader, long term) {
    Leadership leadership = leadership(leader, term);
    if (leadership == null) {
      return;
    }
    Replica replica = replica(leader);
    Map<Integer, Long> answered = leadership.answered();
    for (long read : answered.values()) {
      if (read > replica.confirmed
          && quorums.isMajority(
              leader, voter -> voter == leader || answered.getOrDefault(voter, 0L) >= read)) {
        replica.confirmed = read;
      }
    }
  }

  /// Returns the heartbeat rounds of the node as leader of this term. Returns null if the node's
  /// latest election win was not in this term.
  private @Nullable Leadership leadership(int node, long term) {
    Leadership last = replica(node).leadership;
    return last != null && last.term() == term ? last : null;
  }

  private @Nullable RaftMessage decodeIfRelevant(int from, byte[] frame) {
    int type = Frame.type(frame);
    try {
      return RELEVANT_TYPES.contains(type)
          ? RaftMessages.TABLE.decode(type, Frame.ofStreamFrame(frame).body())
          : null;
    } catch (MalformedFrame e) {
      reportViolation.accept(RaftScenario.name(from) + " sends a malformed message: " + e.reason());
      return null;
    }
  }

  private Replica replica(int node) {
    return replicas.computeIfAbsent(node, _ -> new Replica());
  }
}

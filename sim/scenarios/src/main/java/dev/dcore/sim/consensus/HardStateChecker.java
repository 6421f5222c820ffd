package dev.dcore.sim.consensus;

import static dev.dcore.sim.consensus.RaftScenario.name;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.raft.RaftMessages;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.transport.NetworkTap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Checks that a Raft node's term and vote are durable before it sends them, by watching its
/// messages across restarts:
///
/// - A node votes for at most one candidate per term.
/// - A node never sends a lower term than it did before a restart.
/// - After a restart, a node's term is at least the highest that it has sent, and the node
///   remembers its vote in that term.
///
/// A node may lose its *ballot* (term and vote) only if its files were damaged. The node may then
/// vote again, but [RaftChecker] still checks that no term has two leaders. Votes and
/// acknowledgements are passed on to the [QuorumChecker].
final class HardStateChecker implements NetworkTap, Observer {

  /// The types of the messages to check: those that promise something about the sender's durable
  /// state. The dummy messages serve only to look up their type codes.
  private static final List<Integer> PROMISES =
      Stream.of(
              new RaftMessage.Appended(1, 1),
              new RaftMessage.HeartbeatAnswered(1, 1, new Abilities(1, 1, List.of())),
              new RaftMessage.Voted(1, true),
              new RaftMessage.RequestVote(1, 0, 0, false),
              new RaftMessage.Offer(1, 1, 1, Configuration.of(List.of(new NodeId(1, 1)))))
          .map(RaftMessages.TABLE::typeOf)
          .toList();

  private record NodeTerm(int node, long term) {}

  /// The highest terms that a node has sent.
  ///
  /// @param boot the number of the node's current start
  /// @param term the highest term sent since that start
  /// @param beforeRestart the highest term sent before that start
  private record SentTerm(long boot, long term, long beforeRestart) {}

  private final QuorumChecker quorums;
  private final Consumer<String> onViolation;
  private final Map<NodeTerm, Integer> votes = new LinkedHashMap<>();

  /// The last log entry that each candidate reported.
  private final Map<NodeTerm, DurableLog.End> candidateLogEnds = new LinkedHashMap<>();

  private final Map<Integer, SentTerm> sentTerms = new LinkedHashMap<>();

  /// The votes that nodes have forgotten because their ballot was lost.
  private final Set<NodeTerm> forgotten = new LinkedHashSet<>();

  /// The nodes whose files have been damaged, and that are therefore allowed to lose their ballot.
  /// A node is removed when it starts with its ballot intact.
  private final Set<String> damaged = new LinkedHashSet<>();

  HardStateChecker(QuorumChecker quorums, Consumer<String> onViolation) {
    this.quorums = quorums;
    this.onViolation = onViolation;
  }

  /// Called when the simulator has injected a fault.
  @Override
  public void struck(Fault fault) {
    if (fault.kind().equals(DataLossNemesis.KIND)) {
      damaged.add(fault.victim());
    }
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (event instanceof RaftTrace.Started started) {
      onStarted(process, started.ballot());
    } else if (event instanceof RaftTrace.RoleChanged changed && changed.role() == Role.LEADER) {
      int leader = process.index();
      quorums.elected(
          process,
          changed.term(),
          voter ->
              voter == leader
                  || votes.getOrDefault(new NodeTerm(voter, changed.term()), -1) == leader);
    }
  }

  /// Checks the term and vote that a node recovered. This detects a forgotten vote even if no
  /// second candidate ever asks for it.
  private void onStarted(SimProcess process, Ballot ballot) {
    if (ballot.lost()) {
      if (!damaged.contains(process.name())) {
        onViolation.accept(process.name() + " has lost its ballot, but its files were not damaged");
      }
      sentTerms.remove(process.index());
      votes.keySet().stream()
          .filter(vote -> vote.node() == process.index())
          .forEach(forgotten::add);
      return;
    }
    damaged.remove(process.name());
    SentTerm last = sentTerms.getOrDefault(process.index(), new SentTerm(0, 0, 0));
    long term = Math.max(last.beforeRestart(), last.term());
    NodeTerm vote = new NodeTerm(process.index(), ballot.term());
    // The index of the candidate that this node voted for, if any. In the simulation, the low half
    // of a node's id is its index plus one.
    Integer candidate = forgotten.contains(vote) ? null : votes.get(vote);
    if (ballot.term() < term) {
      onViolation.accept(
          process.name()
              + " starts in term "
              + ballot.term()
              + ", but has already sent term "
              + term);
    } else if (candidate != null && ballot.votedFor().low() != candidate + 1) {
      onViolation.accept(
          process.name()
              + " has forgotten that it voted for "
              + name(candidate)
              + " in term "
              + ballot.term());
    }
  }

  @Override
  public void streamFrame(int from, int to, byte[] frame) {
    int type = Frame.type(frame);
    if (!PROMISES.contains(type)) {
      return;
    }
    try {
      Frame parsedFrame = Frame.ofStreamFrame(frame);
      RaftMessage message = RaftMessages.TABLE.decode(type, parsedFrame.body());
      onTerm(from, parsedFrame.boot(), message.term());
      if (message instanceof RaftMessage.RequestVote request) {
        candidateLogEnds.put(
            new NodeTerm(from, request.term()),
            new DurableLog.End(request.lastTerm(), request.lastIndex()));
        onVote(from, message.term(), from);
      } else if (message instanceof RaftMessage.Voted(long term, boolean granted) && granted) {
        onVote(from, term, to);
        DurableLog.End end = candidateLogEnds.get(new NodeTerm(to, term));
        if (end != null) {
          quorums.voted(from, to, term, end);
        }
      } else if (message instanceof RaftMessage.Appended(long term, long match)) {
        quorums.acknowledged(from, term, match);
      } else if (message instanceof RaftMessage.Offer offer) {
        quorums.offered(from, offer.index(), offer.configuration());
      }
    } catch (MalformedFrame e) {
      onViolation.accept(name(from) + " sends a malformed message: " + e.reason());
    }
  }

  private void onVote(int node, long term, int candidate) {
    NodeTerm vote = new NodeTerm(node, term);
    if (forgotten.remove(vote)) {
      votes.remove(vote);
    }
    Integer earlierVote = votes.putIfAbsent(vote, candidate);
    if (earlierVote != null && earlierVote != candidate) {
      onViolation.accept(
          name(node)
              + " votes in term "
              + term
              + " for "
              + name(earlierVote)
              + " and for "
              + name(candidate));
    }
  }

  /// Checks that a sent term is not lower than one that the node sent before a restart. Terms
  /// within one boot are not compared, because messages to different peers can be observed out of
  /// order.
  private void onTerm(int node, long boot, long term) {
    SentTerm last = sentTerms.getOrDefault(node, new SentTerm(boot, 0, 0));
    long beforeRestart =
        boot == last.boot() ? last.beforeRestart() : Math.max(last.beforeRestart(), last.term());
    if (term < beforeRestart) {
      onViolation.accept(
          name(node)
              + " is in term "
              + term
              + ", but was in term "
              + beforeRestart
              + " before it restarted");
    }
    long highestTerm = boot == last.boot() ? Math.max(last.term(), term) : term;
    sentTerms.put(node, new SentTerm(boot, highestTerm, beforeRestart));
  }
}

package dev.dcore.kernel.node;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.consensus.Role;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.persistence.SharedDisk;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.runtime.GroupRequest;
import dev.dcore.kernel.runtime.RuntimeTrace;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.voters.Autopilot;
import dev.dcore.kernel.voters.Autopilot.Change;
import dev.dcore.kernel.voters.Roster;
import dev.dcore.kernel.voters.Seniority;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Carries out the decisions of the [Autopilot]. It is started if the store's initial voters were
/// discovered rather than configured. The leader changes the voters periodically, and when a node
/// resigns ([Resignations]). It sends the [Seniority] to the voters, any of which may lead next.
///
/// Invariant: only the leader decides on resignations, and none while a change is in progress. So
/// no node is allowed to leave while a change depends on it.
final class AutomaticVoters {
  private static final String SENIORITY = "dcore-seniority";
  private static final Outcome OK = new Outcome.Ok(new byte[0]);
  private static final Outcome ASK_AGAIN = new Outcome.Rejected(ErrorCode.UNAVAILABLE, "ask again");

  /// After a former voter restarts, the autopilot runs at this shorter interval for the next
  /// [#EAGER_NANOS]. The aim is that during a rolling restart, each node becomes a voter again
  /// before the next one stops.
  private static final long EAGER_PERIOD_NANOS = Duration.ofMillis(500).toNanos();

  private static final long EAGER_NANOS = Duration.ofSeconds(30).toNanos();

  private enum Timer {
    CHOOSE
  }

  private final Host host;
  private final GroupPart group;
  private final SharedDisk disk;
  private final Resignations resignations;
  private final Timers<Timer> timers;

  /// The voters that have been sent the current seniority in [#informedTerm].
  private final Set<NodeId> informed = new TreeSet<>();

  private long informedTerm;
  private @Nullable SeniorityFile file;

  /// Null unless this node manages the voters, and has loaded the seniority.
  private @Nullable Autopilot autopilot;

  private long eagerUntilNanos = Long.MIN_VALUE;

  /// Whether a change that this node has proposed is in progress.
  private boolean changing;

  AutomaticVoters(Host host, GroupPart group, SharedDisk disk, Resignations resignations) {
    this.host = host;
    this.group = group;
    this.disk = disk;
    this.resignations = resignations;
    this.timers = host.timers(_ -> choose());
    host.serve(
        Resignations.RESIGN, (from, body, answer) -> onResign(from, body.length > 0, answer));
    host.serve(SENIORITY, (from, body, answer) -> answer.accept(onSeniority(from, body)));
  }

  void start(List<NodeId> initialVoters) {
    Autopilot pilot = new Autopilot(initialVoters);
    resignations.use(pilot);
    Consumer<Seniority> onLoaded =
        saved -> {
          pilot.adopt(saved);
          autopilot = pilot;
          timers.set(Timer.CHOOSE, 0);
        };
    file = new SeniorityFile(host, disk, pilot.seniority(), onLoaded);
    file.load();
  }

  void onMember(MemberEvent event) {
    NodeId id = event.member().id();
    informed.remove(id);
    if (autopilot != null && event.member().alive() && autopilot.seniority().hasClaim(id)) {
      if (host.nowNanos() >= eagerUntilNanos) {
        timers.set(Timer.CHOOSE, EAGER_PERIOD_NANOS);
      }
      eagerUntilNanos = host.nowNanos() + EAGER_NANOS;
    }
  }

  /// Whether the member votes, or would get its vote back. Only voters know, because the leader
  /// sends the seniority to nobody else.
  boolean claimsVote(NodeId id) {
    return autopilot != null
        && autopilot.seniority().proposed().contains(host.members().getFirst().id())
        && autopilot.seniority().ranking().contains(id);
  }

  private void choose() {
    boolean eager = host.nowNanos() < eagerUntilNanos;
    timers.set(Timer.CHOOSE, eager ? EAGER_PERIOD_NANOS : Autopilot.PERIOD_NANOS);
    Autopilot pilot = autopilot;
    RaftStatus raft = group.runningRaft();
    if (pilot != null && raft != null && !changing) {
      Roster roster = resignations.roster(raft);
      learnKinds(roster);
      Optional<Change> change = pilot.next(host.nowNanos(), roster);
      share(pilot.seniority(), raft);
      change.ifPresent(next -> propose(next, _ -> {}));
    }
  }

  /// @param expectsSuccessor whether the node knows of a learner that the leader may not know yet
  private void onResign(NodeId from, boolean expectsSuccessor, Consumer<Outcome> answer) {
    resignations.onStopping(from);
    Consumer<Boolean> mayLeave =
        allowed -> {
          if (allowed) {
            resignations.onLeaving(from);
          }
          answer.accept(allowed ? OK : ASK_AGAIN);
        };
    Autopilot pilot = autopilot;
    RaftStatus raft = group.runningRaft();
    if (raft == null || !isSettledLeader(raft)) {
      mayLeave.accept(false);
      return;
    }
    if (pilot == null || !raft.configuration().votes(from)) {
      mayLeave.accept(true);
      return;
    }
    Roster roster = resignations.roster(raft);
    learnKinds(roster);
    if (roster.presentReplicas().anyMatch(resignations.kinds()::isAsking)) {
      mayLeave.accept(false);
      return;
    }
    boolean waits = expectsSuccessor || roster.shouldAwaitSuccessor(from);
    Optional<Change> change = pilot.handOver(from, roster).or(() -> pilot.demote(from, roster));
    share(pilot.seniority(), raft);
    change.ifPresentOrElse(next -> propose(next, mayLeave), () -> mayLeave.accept(!waits));
  }

  /// Followers learn the voters' kinds too, because a voter may have left by the time they lead.
  private void learnKinds(Roster roster) {
    roster.presentReplicas().forEach(resignations.kinds()::learn);
  }

  private boolean isSettledLeader(RaftStatus raft) {
    NodeId leader = raft.leader();
    return raft.role() == Role.LEADER
        && !changing
        && !raft.configuration().joint()
        && leader != null
        && raft.configuration().votes(leader);
  }

  private void propose(Change change, Consumer<Boolean> onEnded) {
    host.trace(new RuntimeTrace.VotersChosen(change.add().toString(), change.remove().toString()));
    changing = true;
    group.toReplica(
        new GroupRequest.ChangeVoters(change.add(), change.remove()),
        answer -> {
          changing = false;
          boolean done = answer instanceof GroupAnswer.Done;
          if (done) {
            timers.set(Timer.CHOOSE, 0);
          }
          onEnded.accept(done);
        });
  }

  /// Saves the seniority. A leader also sends it to the current and proposed voters that lack it.
  private void share(Seniority seniority, RaftStatus raft) {
    if ((file != null && file.save(seniority)) || raft.term() != informedTerm) {
      informed.clear();
      informedTerm = raft.term();
    }
    if (raft.role() == Role.LEADER) {
      Stream.concat(seniority.voters().stream(), seniority.proposed().stream())
          .filter(voter -> !voter.equals(raft.leader()) && resignations.isPresent(voter))
          .forEach(voter -> inform(voter, seniority));
    }
  }

  private void inform(NodeId voter, Seniority seniority) {
    if (informed.add(voter)) {
      host.call(
          voter,
          SENIORITY,
          Seniority.CODEC.encode(seniority),
          Autopilot.PERIOD_NANOS,
          outcome -> {
            if (!Resignations.isFinal(outcome)) {
              informed.remove(voter);
            }
          });
    }
  }

  private Outcome onSeniority(NodeId from, byte[] body) {
    if (file == null || body.length > SeniorityFile.VALUE_BYTES_MAX) {
      return new Outcome.Rejected(ErrorCode.UNSUPPORTED, "this node cannot keep the seniority");
    }
    Autopilot pilot = autopilot;
    RaftStatus raft = group.runningRaft();
    if (pilot == null || raft == null || !from.equals(raft.leader())) {
      return ASK_AGAIN;
    }
    try {
      pilot.adopt(Seniority.CODEC.decode(body));
      share(pilot.seniority(), raft);
      learnKinds(resignations.roster(raft));
      return OK;
    } catch (MalformedFrame e) {
      return new Outcome.Rejected(ErrorCode.UNSUPPORTED, e.reason());
    }
  }
}

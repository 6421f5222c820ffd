package dev.dcore.kernel.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.marks.Flag;
import dev.dcore.kernel.cluster.marks.Mark;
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
import dev.dcore.kernel.voters.Change;
import dev.dcore.kernel.voters.Observation;
import dev.dcore.kernel.voters.Replica;
import dev.dcore.kernel.voters.Replica.State;
import dev.dcore.kernel.voters.Risk;
import dev.dcore.kernel.voters.Roster;
import dev.dcore.kernel.voters.Rule;
import dev.dcore.kernel.voters.Seniority;
import dev.dcore.kernel.voters.Stopwatch;
import dev.dcore.kernel.voters.VotersTrace;
import java.time.Duration;
import java.util.ArrayList;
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

  /// After a former voter or a successor starts, the autopilot runs at this shorter interval for
  /// the next [#EAGER_NANOS]. The aim is that during a rolling restart, each node becomes a voter
  /// again before the next one stops.
  private static final long EAGER_PERIOD_NANOS = Duration.ofMillis(500).toNanos();

  private static final long EAGER_NANOS = Duration.ofSeconds(30).toNanos();

  /// The leader logs a risk that has lasted this long, which gives the rules time to remove it.
  private static final long RISK_NANOS = Duration.ofSeconds(45).toNanos();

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

  private final Stopwatch<Risk> riskAges = new Stopwatch<>(RISK_NANOS);

  /// The current risks that have been logged.
  private final List<Risk> logged = new ArrayList<>();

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
    host.serve(Resignations.RESIGN, this::onResign);
    host.answer(Risk.Ask.class, (_, answer) -> answer.accept(risks()));
    host.serve(SENIORITY, (from, body, answer) -> answer.accept(onSeniority(from, body)));
  }

  void start(List<NodeId> initialVoters) {
    Autopilot pilot = new Autopilot(initialVoters, host.members());
    resignations.use(pilot);
    Consumer<Seniority> onLoaded =
        saved -> {
          pilot.adopt(saved.settled()); // The node cannot tell for how long it was down.
          autopilot = pilot;
          timers.set(Timer.CHOOSE, 0);
        };
    file = new SeniorityFile(host, disk, pilot.seniority(), onLoaded);
    file.load();
  }

  void onMember(MemberEvent event) {
    NodeId id = event.member().id();
    informed.remove(id);
    if (autopilot != null && event.member().alive() && autopilot.expects(event.member())) {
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
      Observation seen = resignations.observe(raft);
      Optional<Change> change = pilot.next(seen);
      Roster roster = pilot.roster(seen, List.of());
      learnKinds(roster);
      List<Risk> risks = raft.role() == Role.LEADER ? Risk.of(roster, seen::nameOf) : List.of();
      riskAges.update(risks, seen.nowNanos());
      logged.retainAll(risks);
      risks.stream().filter(risk -> riskAges.hasElapsed(risk, seen.nowNanos())).forEach(this::log);
      share(pilot.seniority(), raft);
      change.ifPresent(next -> propose(next, () -> {}));
    }
  }

  private List<Risk> risks() {
    RaftStatus raft = group.runningRaft();
    if (raft == null || raft.configuration().joint() || raft.configuration().voters().isEmpty()) {
      return List.of();
    }
    Observation seen = resignations.observe(raft);
    List<NodeId> learners =
        host.members().stream()
            .filter(member -> raft.role() != Role.LEADER && !Flag.WITHOUT_REPLICA.marks(member))
            .map(Member::id)
            .toList();
    Autopilot pilot =
        autopilot != null ? autopilot : new Autopilot(raft.configuration().voters(), List.of());
    // Where the operator chooses the voters, nobody expects a successor.
    return Risk.of(pilot.roster(seen, learners), seen::nameOf).stream()
        .filter(risk -> autopilot != null || risk.kind() == Risk.Kind.ZONE)
        .toList();
  }

  private void log(Risk risk) {
    if (risk.kind() != Risk.Kind.REPLACEMENT_OF_ALL && !logged.contains(risk)) {
      logged.add(risk);
      host.trace(new VotersTrace.MajorityAtRisk(risk.message()));
    }
  }

  private void onResign(NodeId from, byte[] body, Consumer<Outcome> answer) {
    resignations.onStopping(from);
    Autopilot pilot = autopilot;
    RaftStatus raft = group.runningRaft();
    if (raft == null || !isSettledLeader(raft)) {
      answer.accept(ASK_AGAIN);
      return;
    }
    Observation seen = resignations.observe(raft);
    boolean votes = raft.configuration().votes(from);
    if (pilot == null || !(votes || pilot.isSuccessor(seen, from))) {
      resignations.onLeaving(from);
      answer.accept(OK);
      return;
    }
    List<NodeId> unseen =
        resignations.standbysIn(body).stream()
            .filter(id -> raft.followers().stream().noneMatch(it -> it.id().equals(id)))
            .toList();
    Roster roster =
        pilot
            .roster(seen, unseen)
            .assuming(it -> it.id().equals(from) && it.runs(), State.RESIGNING);
    learnKinds(roster);
    if (roster.replicas().map(Replica::id).anyMatch(resignations.kinds()::isAsking)) {
      answer.accept(ASK_AGAIN);
      return;
    }
    Optional<Change> change = pilot.decide(seen, roster);
    share(pilot.seniority(), raft);
    if (change.isPresent()) {
      // A successor asks again, since this change may have filled another vacancy than its own.
      propose(change.get(), () -> answer.accept(votes && mayLeaveNow(from) ? OK : ASK_AGAIN));
    } else if (awaitsSuccessor(roster, from.equals(raft.leader()))) {
      answer.accept(ASK_AGAIN);
    } else {
      answer.accept(letLeaveWithVote(from, pilot, raft, unseen));
    }
  }

  private boolean mayLeaveNow(NodeId member) {
    boolean demoted = !group.isVoter(member);
    if (demoted) {
      resignations.onLeaving(member);
    }
    return demoted;
  }

  /// Whether a resigning voter should wait for a learner that is catching up. An unmarked one is
  /// worth the wait only if the majority depends on it, or if an election would restart its
  /// catch-up.
  private static boolean awaitsSuccessor(Roster roster, boolean leads) {
    boolean patient = leads || roster.isUrgent();
    Roster later =
        roster.assuming(
            it -> it.state() == State.LAGGING && (patient || it.mark() == Mark.LASTING),
            State.READY);
    return Rule.next(later).isPresent();
  }

  /// If the majority ends with this departure, the replicas that stay first get the whole log. They
  /// can then take over without loss, in case the voters never return.
  private Outcome letLeaveWithVote(
      NodeId voter, Autopilot pilot, RaftStatus raft, List<NodeId> unseen) {
    resignations.onLeaving(voter);
    Observation seen = resignations.observe(raft);
    if (raft.configuration().decides(resignations::isPresent)) {
      Risk.of(pilot.roster(seen, unseen), seen::nameOf).stream()
          .filter(risk -> risk.kind() == Risk.Kind.REPLACEMENT)
          .forEach(this::log);
      return OK;
    }
    boolean lags =
        raft.followers().stream()
            .anyMatch(it -> seen.stays(it.id()) && it.match() < raft.lastIndex());
    return lags || unseen.stream().anyMatch(seen::stays)
        ? Resignations.CATCHING_UP
        : Resignations.MAJORITY_ENDS;
  }

  /// Followers learn the voters' kinds too, because a voter may have left by the time they lead.
  private void learnKinds(Roster roster) {
    roster
        .replicas()
        .filter(it -> it.mark() == Mark.NONE)
        .map(Replica::id)
        .filter(resignations::isPresent)
        .forEach(resignations.kinds()::learn);
  }

  private boolean isSettledLeader(RaftStatus raft) {
    NodeId leader = raft.leader();
    return raft.role() == Role.LEADER
        && !changing
        && !raft.configuration().joint()
        && leader != null
        && raft.configuration().votes(leader);
  }

  private void propose(Change change, Runnable onEnded) {
    host.trace(new RuntimeTrace.VotersChosen(change.add().toString(), change.remove().toString()));
    changing = true;
    group.toReplica(
        new GroupRequest.ChangeVoters(change.add(), change.remove()),
        answer -> {
          changing = false;
          if (answer instanceof GroupAnswer.Done) {
            timers.set(Timer.CHOOSE, 0);
          }
          onEnded.run();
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
          seniority.encode(),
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
      pilot.adopt(Seniority.decode(body));
      share(pilot.seniority(), raft);
      learnKinds(pilot.roster(resignations.observe(raft), List.of()));
      return OK;
    } catch (MalformedFrame e) {
      return new Outcome.Rejected(ErrorCode.UNSUPPORTED, e.reason());
    }
  }
}

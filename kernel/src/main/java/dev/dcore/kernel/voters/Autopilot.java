package dev.dcore.kernel.voters;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.consensus.RaftStatus.Follower;
import dev.dcore.kernel.consensus.Role;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.voters.Replica.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Keeps the times and the [Seniority] that the rules need, and turns each [Observation] into a
/// [Roster]. Every replica has an autopilot, because any voter may lead next.
public final class Autopilot {
  /// How often to call [#next].
  public static final long PERIOD_NANOS = Duration.ofSeconds(5).toNanos();

  /// The least [Observation#silenceNanos]: ten default heartbeats.
  public static final long SILENCE_NANOS = Duration.ofSeconds(1).toNanos();

  /// A voter is overdue once it has been absent for this long, which is longer than a reboot takes.
  private static final long ABSENCE_NANOS = Duration.ofMinutes(5).toNanos();

  /// A learner is steady after it has stayed caught up for this long. The delay lets an operator
  /// demote a node and stop it before it is promoted again.
  private static final long STEADY_NANOS = Duration.ofSeconds(30).toNanos();

  /// A learner counts as caught up if it lags by fewer entries than this.
  private static final long LAG_MAX = 1_000;

  private final Stopwatch<NodeId> absence = new Stopwatch<>(ABSENCE_NANOS);
  private final Stopwatch<NodeId> readiness = new Stopwatch<>(STEADY_NANOS);

  /// A new learner seems unable until it has answered a heartbeat.
  private final Stopwatch<NodeId> inability = new Stopwatch<>(PERIOD_NANOS);

  private final Stopwatch<List<NodeId>> rolling = new Stopwatch<>(ABSENCE_NANOS);

  /// When this node first saw each member that it lists.
  private final Map<NodeId, Long> joinedNanos = new LinkedHashMap<>();

  /// When this node saw each member leave that has not returned.
  private final Map<NodeId, Long> leftNanos = new LinkedHashMap<>();

  private final int founderCount;
  private Seniority seniority;

  /// @param initialVoters the voters with which the store began; empty if it must never shrink
  /// @param members the members that are listed already, none of which counts as new
  public Autopilot(List<NodeId> initialVoters, List<Member> members) {
    founderCount = initialVoters.isEmpty() ? Configuration.VOTERS_MAX : initialVoters.size();
    seniority = Seniority.of(initialVoters.stream().sorted().toList());
    members.forEach(member -> joinedNanos.put(member.id(), Long.MIN_VALUE));
  }

  public int founderCount() {
    return founderCount;
  }

  public Seniority seniority() {
    return seniority;
  }

  /// Adopts the seniority that was saved, or that the leader has sent.
  public void adopt(Seniority known) {
    seniority = known;
  }

  public void onMember(long nowNanos, MemberEvent event) {
    NodeId id = event.member().id();
    joinedNanos.putIfAbsent(id, nowNanos);
    switch (event.kind()) {
      case LEFT -> onLeaving(nowNanos, id);
      case JOINED, RESTARTED, REVIVED -> leftNanos.remove(id);
      // A voter whose name has been taken is no longer listed, but still needs a successor.
      case REAPED, REPLACED -> {
        joinedNanos.remove(id);
        leftNanos.keySet().removeIf(it -> !joinedNanos.containsKey(it) && !isRanked(it));
      }
      case DIED, SUSPECTED, REFUTED, UPDATED -> {}
    }
  }

  private boolean isRanked(NodeId id) {
    return seniority.ranking().contains(id);
  }

  /// Notes a departure that gossip may report only after the successor's arrival.
  public void onLeaving(long nowNanos, NodeId id) {
    leftNanos.putIfAbsent(id, nowNanos);
  }

  /// Returns the next change of voters, if one is needed and safe. Every replica calls this
  /// periodically, but only the leader gets changes.
  public Optional<Change> next(Observation seen) {
    long nowNanos = seen.nowNanos();
    RaftStatus raft = seen.raft();
    boolean leads = raft.role() == Role.LEADER;
    absence.update(
        raft.configuration().voters().stream().filter(id -> leads && !isPresent(seen, id)).toList(),
        nowNanos);
    readiness.update(learners(raft, it -> it.able() && isCaughtUp(seen, it)), nowNanos);
    inability.update(learners(raft, it -> !it.able() && !seen.isSilent(it)), nowNanos);
    rolling.update(List.of(seniority.replaced()), nowNanos);
    if (rolling.hasElapsed(seniority.replaced(), nowNanos)) {
      seniority = seniority.settled();
    }
    return leads && !raft.configuration().joint()
        ? decide(seen, roster(seen, List.of()))
        : Optional.empty();
  }

  private static List<NodeId> learners(RaftStatus raft, Predicate<Follower> condition) {
    return raft.followers().stream()
        .filter(it -> !it.votes() && condition.test(it))
        .map(Follower::id)
        .toList();
  }

  /// Whether a rule may give this member a vote as soon as it has caught up.
  public boolean expects(Member member) {
    return seniority.isFormerVoter(member.id())
        || Mark.of(member) == Mark.LASTING
        || !seniority.replaced().isEmpty();
  }

  /// Applies the rules, and records the change that they return. Call it only on the leader, whose
  /// configuration must not be joint.
  public Optional<Change> decide(Observation seen, Roster roster) {
    Optional<Change> change = Rule.next(roster);
    seniority =
        change
            .map(
                it ->
                    roster.proposing(
                        it, id -> seen.members().apply(id) == null || seen.writtenOff().test(id)))
            .orElse(roster.seniority());
    return change;
  }

  /// @param others members that replicate the store, and that Raft may not know. They are listed as
  ///   lagging
  public Roster roster(Observation seen, Collection<NodeId> others) {
    Configuration configuration = seen.raft().configuration();
    Map<NodeId, State> states = new LinkedHashMap<>();
    configuration.voters().forEach(id -> states.put(id, stateOfVoter(seen, id)));
    for (Follower each : seen.raft().followers()) {
      if (!each.votes() && (seen.stays(each.id()) || isSuccessor(seen, each.id()))) {
        states.put(each.id(), stateOfLearner(seen, each));
      }
    }
    others.stream().filter(seen::stays).forEach(id -> states.putIfAbsent(id, State.LAGGING));
    // A voter that is no longer listed must not reopen the votes to unmarked members.
    boolean marked =
        configuration.voters().stream()
            .noneMatch(id -> seen.is(id, member -> Mark.of(member) != Mark.LASTING));
    List<Replica> replicas = new ArrayList<>();
    states.forEach(
        (id, state) -> {
          Member member = seen.members().apply(id);
          replicas.add(
              new Replica(
                  id,
                  state,
                  member != null ? Mark.of(member) : marked ? Mark.LASTING : Mark.NONE,
                  seen.kinds().apply(id),
                  member == null ? Metadata.EMPTY : member.metadata(),
                  joinedNanos.getOrDefault(id, Long.MIN_VALUE),
                  leftNanos.getOrDefault(id, Long.MAX_VALUE)));
        });
    return new Roster(replicas, seniority, founderCount, configuration.policy());
  }

  /// Whether this is a lasting learner that joined after a voter had left. It takes that vote even
  /// while it stops, because the voter's disk may have been deleted.
  public boolean isSuccessor(Observation seen, NodeId id) {
    List<NodeId> voters = seen.raft().configuration().voters();
    long joined = joinedNanos.getOrDefault(id, Long.MIN_VALUE);
    return seen.is(id, it -> it.alive() && Mark.of(it) == Mark.LASTING)
        && !seen.leaving().test(id)
        && !voters.contains(id)
        && voters.stream().anyMatch(it -> leftNanos.getOrDefault(it, Long.MAX_VALUE) < joined);
  }

  private State stateOfVoter(Observation seen, NodeId id) {
    if (isPresent(seen, id)) {
      return seen.stays(id) ? State.PRESENT : State.STOPPING;
    }
    if (absence.hasElapsed(id, seen.nowNanos()) || seen.writtenOff().test(id)) {
      return State.OVERDUE;
    }
    boolean left =
        seen.members().apply(id) == null
            ? leftNanos.containsKey(id)
            : seen.is(id, member -> member.state() == MemberState.LEFT);
    return left ? State.LEFT : State.ABSENT;
  }

  private State stateOfLearner(Observation seen, Follower learner) {
    if (!learner.able()) {
      return inability.hasElapsed(learner.id(), seen.nowNanos()) ? State.UNABLE : State.LAGGING;
    }
    if (!isCaughtUp(seen, learner)) {
      return State.LAGGING;
    }
    if (seen.is(learner.id(), member -> member.phase() == Phase.DRAINING)) {
      return State.DRAINED;
    }
    return readiness.hasElapsed(learner.id(), seen.nowNanos()) ? State.STEADY : State.READY;
  }

  private static boolean isCaughtUp(Observation seen, Follower learner) {
    return learner.match() > 0
        && seen.raft().commit() - learner.match() < LAG_MAX
        && !seen.isSilent(learner)
        && seen.is(learner.id(), Member::alive);
  }

  private static boolean isPresent(Observation seen, NodeId id) {
    return seen.is(id, Member::alive)
        && !seen.leaving().test(id)
        && seen.raft().followers().stream()
            .noneMatch(it -> it.id().equals(id) && seen.isSilent(it));
  }
}

package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.kernel.internal.membership.former.FormerMembers;
import dev.dcore.kernel.internal.membership.former.WriteOff;
import dev.dcore.kernel.internal.membership.topology.Zone;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.LogEnd;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.replica.restore.TakeOver;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Carries out a [TakeOver]. The replica with the most advanced log begins a new era from it, and
/// the others follow as they do after a restore. So does a former voter that returns after all.
///
/// ```text
///   LOG_END   to every member with a replica   where does your log end?
///   BEGIN     to the most advanced one         begin an era with these survivors
/// ```
///
/// Invariant: no era begins while a member with a replica is neither surveyed nor written off,
/// because it may have later writes, or run a store behind a partition. The request itself writes
/// off the voters that stopped gracefully, which have passed their logs on. Only its caller can
/// know that they have not restarted behind a partition.
public final class Survivors {
  /// Connects the takeover to the rest of its node. It has no answer.
  ///
  /// @param changes submits a change of the voters
  public record Attach(
      FormerMembers former, BiConsumer<GroupRequest, Consumer<GroupAnswer>> changes)
      implements Question<Void> {
    public Attach {}
  }

  private static final String LOG_END = "dcore-log-end";
  private static final String BEGIN = "dcore-take-over";
  private static final long SURVEY_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

  /// How long the new era may take to commit an entry. A majority must first copy the whole store.
  private static final long BEGIN_NANOS = Duration.ofMinutes(10).toNanos();

  /// How much longer the answer waits for the other survivors, so that a call to them succeeds.
  private static final long FOLLOW_NANOS = Duration.ofSeconds(20).toNanos();

  /// How long a write-off that was made on another member may take to arrive.
  private static final long RELAY_NANOS = Duration.ofSeconds(2).toNanos();

  /// @param survivors the members that have said where their logs end
  /// @param preferred those of them that should vote, best first
  /// @param withoutLog the members that have answered that they run no replica
  private record Begin(List<NodeId> survivors, List<NodeId> preferred, List<NodeId> withoutLog) {}

  private record Answer(Member member, Outcome logEnd) {}

  /// Lasting members come first, and temporary ones last.
  private static final Comparator<Answer> BY_DURABILITY =
      Comparator.comparing((Answer it) -> Mark.of(it.member()));

  private static final RecordCodec<LogEnd> LOG_ENDS = RecordCodec.plain("log end", LogEnd.class);
  private static final RecordCodec<Begin> BEGINS = RecordCodec.plain("take-over", Begin.class);

  private static final Refusal NO_REPLICA =
      new Refusal(ErrorCode.FAILED_PRECONDITION, "no running member has a copy of the store");

  private final Host host;
  private final Timers<Runnable> timers;
  private @Nullable Succession succession;
  private @Nullable Attach node;

  Survivors(Host host) {
    this.host = host;
    this.timers = host.timers(Runnable::run);
    host.answer(TakeOver.class, (_, answer) -> survey(answer));
    host.answer(Attach.class, (attach, _) -> onAttach(attach));
    host.serve(LOG_END, (_, _, answer) -> answer.accept(logEnd()));
    host.serve(BEGIN, (_, body, answer) -> onBegin(body, answer));
  }

  void attach(Succession replica) {
    succession = replica;
  }

  private void onAttach(Attach attach) {
    node = attach;
    attach.former().keepReplicasWhile(this::lacksLeader);
  }

  private boolean lacksLeader() {
    Succession replica = succession;
    return replica != null && !replica.isReplicaStopped() && replica.status().leader() == null;
  }

  private Attach node() {
    return Invariant.present(node, "the node has not started");
  }

  // ------------------------------------------------------------------------------------ the survey

  private void survey(Consumer<Refusal> answer) {
    List<Member> asked = host.members().stream().filter(Survivors::runsReplica).toList();
    List<Answer> answers = new ArrayList<>();
    for (Member member : asked) {
      host.call(
          member.id(),
          LOG_END,
          new byte[0],
          SURVEY_NANOS,
          logEnd -> {
            answers.add(new Answer(member, logEnd));
            if (answers.size() == asked.size()) {
              onSurveyed(answers, answer);
            }
          });
    }
    if (asked.isEmpty()) {
      answer.accept(NO_REPLICA);
    }
  }

  private void onSurveyed(List<Answer> answers, Consumer<Refusal> answer) {
    // Every node must choose alike, or concurrent calls would begin two eras.
    answers.sort(BY_DURABILITY.thenComparing(it -> it.member().name()));
    Map<NodeId, LogEnd> ends = new LinkedHashMap<>();
    List<NodeId> withoutLog = new ArrayList<>();
    List<NodeId> unknown = new ArrayList<>();
    for (Answer each : answers) {
      try {
        if (each.logEnd() instanceof Outcome.Ok(byte[] body)) {
          ends.put(each.member().id(), LOG_ENDS.decode(body));
        } else if (each.logEnd() instanceof Outcome.Rejected rejected && hasNoLog(rejected)) {
          withoutLog.add(each.member().id());
        } else {
          unknown.add(each.member().id());
        }
      } catch (MalformedFrame _) {
        unknown.add(each.member().id());
      }
    }
    if (!unknown.isEmpty()) {
      answer.accept(
          new Refusal(
              ErrorCode.UNAVAILABLE,
              names(unknown)
                  + " may have later writes, but cannot say so now: try again, and if this lasts,"
                  + " see `dcore doctor` there"));
      return;
    }
    LogEnd furthest = ends.values().stream().reduce(new LogEnd(0, 0), LogEnd::furthest);
    if (furthest.index() == 0) {
      answer.accept(NO_REPLICA);
      return;
    }
    answers.removeIf(it -> !ends.containsKey(it.member().id()));
    List<NodeId> preferred =
        answers.stream()
            .filter(it -> BY_DURABILITY.compare(it, answers.getFirst()) == 0)
            .map(it -> it.member().id())
            .toList();
    byte[] body = BEGINS.encode(new Begin(List.copyOf(ends.keySet()), preferred, withoutLog));
    host.call(
        ends.keySet().stream()
            .filter(id -> furthest.equals(ends.get(id)))
            .findFirst()
            .orElseThrow(),
        BEGIN,
        body,
        BEGIN_NANOS + 2 * FOLLOW_NANOS,
        outcome -> answer.accept(refusalOf(outcome)));
  }

  /// Whether the member has no running replica, or runs a release that cannot take over.
  private static boolean hasNoLog(Outcome.Rejected rejected) {
    return rejected.code() == ErrorCode.NOT_FOUND || rejected.code() == ErrorCode.UNSUPPORTED;
  }

  private static Refusal refusalOf(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Ok _ -> Refusal.NONE;
      case Outcome.Rejected rejected -> rejected.refusal();
      case Outcome.Indeterminate(String reason) ->
          new Refusal(
              ErrorCode.INDETERMINATE,
              reason
                  + "; the takeover may still complete, even after a restart: do not start the old voters");
    };
  }

  // ---------------------------------------------------------------------------------- each replica

  private Outcome logEnd() {
    Succession replica = succession;
    if (replica == null || replica.isReplicaStopped()) {
      return new Outcome.Rejected(ErrorCode.NOT_FOUND, "this member has no running replica");
    }
    LogEnd end = replica.logEnd();
    return end == null
        ? new Outcome.Rejected(ErrorCode.UNAVAILABLE, "this replica is being opened or replaced")
        : new Outcome.Ok(LOG_ENDS.encode(end));
  }

  private void onBegin(byte[] body, Consumer<Outcome> answer) {
    try {
      begin(BEGINS.decode(body), host.nowNanos(), answer);
    } catch (MalformedFrame e) {
      answer.accept(new Outcome.Rejected(ErrorCode.INVALID_ARGUMENT, e.reason()));
    }
  }

  private void begin(Begin request, long sinceNanos, Consumer<Outcome> answer) {
    Succession replica = succession;
    if (replica == null || replica.isReplicaStopped() || replica.logEnd() == null) {
      answer.accept(logEnd());
      return;
    }
    Member self = host.members().getFirst();
    Configuration voters = replica.status().configuration();
    List<Member> chosen = choose(voters, request);
    Refusal refusal = check(voters, request).or(check(voters, chosen));
    if (refusal.isEmpty()) {
      // Only this replica has the new state, so it votes at first even if it was not chosen.
      List<NodeId> ids =
          Stream.concat(Stream.of(self), chosen.stream()).map(Member::id).distinct().toList();
      refusal = replica.beginEra(host.nowNanos(), host.wallMillis(), ids);
    }
    long patienceNanos = refusal.code() == ErrorCode.UNAVAILABLE ? FOLLOW_NANOS : RELAY_NANOS;
    if (refusal.isEmpty()) {
      voters.all().stream()
          .filter(id -> !runs(id))
          .forEach(id -> node().former().writeOff(new WriteOff(id.toString(), id)));
      awaitFollowers(
          replica,
          request.survivors(),
          host.nowNanos() + BEGIN_NANOS,
          Mark.of(self).mayVote() ? answer : outcome -> resign(outcome, answer));
    } else if (host.nowNanos() - sinceNanos < patienceNanos && !voters.decides(this::runs)) {
      timers.set(() -> begin(request, sinceNanos, answer), POLL_NANOS);
    } else {
      answer.accept(Outcome.failed(refusal));
    }
  }

  /// Checks that the old store has ended, and that no replica can continue it elsewhere.
  private Refusal check(Configuration voters, Begin request) {
    List<NodeId> unasked =
        host.members().stream()
            .filter(Survivors::runsReplica)
            .map(Member::id)
            .filter(id -> !request.survivors().contains(id))
            .filter(id -> voters.all().contains(id) || !request.withoutLog().contains(id))
            .toList();
    if (voters.decides(this::runs)) {
      return refusal(
          "a majority of the voters is running, so there is nothing to take over:"
              + " run `dcore voters` to replace a voter that is gone for good");
    }
    List<String> absent = absent(voters);
    if (!absent.isEmpty()) {
      return refusal(
          String.join(", ", absent)
              + " cannot be reached, and may have later writes or still serve the store:"
              + " start them, or run `dcore write-off NAME` on "
              // A new member may not know them.
              + host.name()
              + " for each that is gone for good");
    }
    return unasked.isEmpty()
        ? Refusal.NONE
        : refusal(
            names(unasked)
                + " may have later writes, but cannot take over: try again, and if this lasts,"
                + " repair them, or stop them and write them off");
  }

  /// Returns the replicas that must be written off first, as `dcore write-off` takes them.
  private List<String> absent(Configuration voters) {
    FormerMembers former = node().former();
    Map<NodeId, String> absent = former.absentReplicas();
    for (NodeId voter : voters.all()) {
      if (runs(voter) || former.hasLeft(voter)) {
        absent.remove(voter);
      } else {
        absent.putIfAbsent(voter, voter.toString());
      }
    }
    return absent.values().stream().distinct().sorted().toList();
  }

  private static Refusal check(Configuration before, List<Member> chosen) {
    if (chosen.isEmpty()) {
      return refusal("only temporary members survive: start a member that may vote, and try again");
    }
    String unmet = unmet(before, chosen);
    return unmet.isEmpty()
        ? Refusal.NONE
        : refusal(
            "the survivors could not write under the quorum policy ("
                + unmet
                + "): change their tags with `dcore tags`, and try again");
  }

  private static Refusal refusal(String reason) {
    return new Refusal(ErrorCode.FAILED_PRECONDITION, reason);
  }

  /// Chooses this node and preferred survivors from as many zones as possible: no more than there
  /// were, and three rather than four. Others are added while the quorum policy is not met. A
  /// temporary member is never chosen.
  private List<Member> choose(Configuration before, Begin request) {
    List<Member> chosen = candidates(List.of(host.members().getFirst().id()), List.of());
    int max = Configuration.VOTERS_MAX - 1 + chosen.size();
    List<Member> preferred = candidates(request.preferred(), chosen);
    int count = Math.min(Math.min(before.voters().size(), max), chosen.size() + preferred.size());
    while (chosen.size() < (count > 2 && count % 2 == 0 ? count - 1 : count)) {
      chosen.add(next(preferred, chosen));
    }
    List<Member> rest = candidates(request.survivors(), chosen);
    while (!unmet(before, chosen).isEmpty() && !rest.isEmpty() && chosen.size() < max) {
      chosen.add(next(rest, chosen));
    }
    return chosen;
  }

  private List<Member> candidates(List<NodeId> ids, List<Member> chosen) {
    List<Member> candidates = new ArrayList<>();
    for (NodeId id : ids.stream().distinct().toList()) {
      Member member = host.member(id);
      if (member != null
          && Mark.of(member).mayVote()
          && chosen.stream().noneMatch(it -> it.id().equals(id))) {
        candidates.add(member);
      }
    }
    return candidates;
  }

  /// Removes and returns the first candidate among those whose zone has the fewest voters.
  private static Member next(List<Member> candidates, List<Member> chosen) {
    Member best =
        Collections.min(
            candidates,
            Comparator.comparingLong(
                it -> chosen.stream().filter(other -> Zone.of(other).equals(Zone.of(it))).count()));
    candidates.remove(best);
    return best;
  }

  private static String unmet(Configuration before, List<Member> chosen) {
    return before.policy().unmet(chosen.stream().map(Member::metadata).toList());
  }

  private void awaitFollowers(
      Succession replica, List<NodeId> survivors, long deadlineNanos, Consumer<Outcome> answer) {
    RaftStatus raft = replica.status();
    boolean serves =
        !replica.isSuperseded() && raft.leader() != null && raft.commit() > raft.boundary();
    List<NodeId> missing = new ArrayList<>(survivors);
    missing.remove(host.members().getFirst().id());
    raft.followers().stream().filter(it -> it.match() > 0).forEach(it -> missing.remove(it.id()));
    boolean late = host.nowNanos() >= deadlineNanos;
    if (serves && (late || missing.isEmpty())) {
      answer.accept(new Outcome.Ok(new byte[0]));
    } else if (late || replica.isReplicaStopped()) {
      answer.accept(
          new Outcome.Indeterminate(
              "the survivors have begun to take over, but cannot write yet: see the disk space and the logs of "
                  + names(survivors)));
    } else {
      long next = serves ? Math.min(deadlineNanos, host.nowNanos() + FOLLOW_NANOS) : deadlineNanos;
      timers.set(() -> awaitFollowers(replica, survivors, next, answer), POLL_NANOS);
    }
  }

  /// Gives up this node's vote once the new store serves.
  private void resign(Outcome begun, Consumer<Outcome> answer) {
    Outcome stillVotes =
        new Outcome.Indeterminate(
            "the survivors have taken over, but the temporary member "
                + host.name()
                + " may still vote: remove it with `dcore voters`");
    if (begun instanceof Outcome.Ok) {
      node()
          .changes()
          .accept(
              new GroupRequest.ChangeVoters(List.of(), List.of(host.members().getFirst().id())),
              result -> answer.accept(result instanceof GroupAnswer.Done ? begun : stillVotes));
    } else {
      answer.accept(begun);
    }
  }

  private static boolean runsReplica(Member member) {
    return member.state().participates() && !Flag.WITHOUT_REPLICA.marks(member);
  }

  private boolean runs(NodeId id) {
    Member member = host.member(id);
    return member != null && member.state().participates();
  }

  private String names(List<NodeId> ids) {
    return ids.stream()
        .map(id -> Optional.ofNullable(host.member(id)).map(Member::name).orElse(id.toString()))
        .sorted()
        .collect(Collectors.joining(", "));
  }
}

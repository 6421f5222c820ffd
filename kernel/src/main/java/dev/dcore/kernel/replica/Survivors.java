package dev.dcore.kernel.replica;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.marks.Flag;
import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.cluster.topology.Zone;
import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.consensus.LogEnd;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.restore.TakeOver;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Carries out a [TakeOver]. The replica with the most advanced log begins a new era from it, and
/// the others follow as they do after a restore. So does a former voter that returns after all.
///
/// ```text
///   LOG_END   to every member with a replica   where does your log end?
///   BEGIN     to the most advanced one         begin an era with these survivors
/// ```
///
/// Invariant: no era begins while the voters that have not left could form a majority, because they
/// may be serving the store behind a partition.
final class Survivors {
  private static final String LOG_END = "dcore-log-end";
  private static final String BEGIN = "dcore-take-over";
  private static final long SURVEY_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

  /// How long the new era may take to commit an entry. A majority must first copy the whole store.
  private static final long BEGIN_NANOS = Duration.ofMinutes(10).toNanos();

  /// How much longer the answer waits for the other survivors, so that a call to them succeeds.
  private static final long FOLLOW_NANOS = Duration.ofSeconds(20).toNanos();

  /// @param preferred the survivors that are most likely to be servers
  private record Begin(List<NodeId> survivors, List<NodeId> preferred) {}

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
  private Predicate<NodeId> hasLeft = _ -> false;

  Survivors(Host host) {
    this.host = host;
    this.timers = host.timers(Runnable::run);
    host.answer(TakeOver.class, (_, answer) -> survey(answer));
    host.answer(TakeOver.Attach.class, (attach, _) -> hasLeft = attach.hasLeft());
    host.serve(LOG_END, (_, _, answer) -> answer.accept(logEnd()));
    host.serve(BEGIN, (_, body, answer) -> onBegin(body, answer));
  }

  void attach(Succession replica) {
    succession = replica;
  }

  // ------------------------------------------------------------------------------------ the survey

  private void survey(Consumer<Refusal> answer) {
    List<Member> asked =
        host.members().stream()
            .filter(member -> member.state().participates() && !Flag.WITHOUT_REPLICA.marks(member))
            .toList();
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
    answers.sort(BY_DURABILITY.thenComparing(it -> it.member().id()));
    Map<NodeId, LogEnd> ends = new LinkedHashMap<>();
    List<NodeId> unknown = new ArrayList<>();
    for (Answer each : answers) {
      try {
        if (each.logEnd() instanceof Outcome.Ok(byte[] body)) {
          ends.put(each.member().id(), LOG_ENDS.decode(body));
        } else if (!(each.logEnd() instanceof Outcome.Rejected rejected && hasNoLog(rejected))) {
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
            .filter(it -> Mark.of(it.member()).mayVote())
            .map(it -> it.member().id())
            .toList();
    byte[] body = BEGINS.encode(new Begin(List.copyOf(ends.keySet()), preferred));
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
      begin(BEGINS.decode(body), host.nowNanos() + FOLLOW_NANOS, answer);
    } catch (MalformedFrame e) {
      answer.accept(new Outcome.Rejected(ErrorCode.INVALID_ARGUMENT, e.reason()));
    }
  }

  private void begin(Begin request, long deadlineNanos, Consumer<Outcome> answer) {
    List<NodeId> survivors = request.survivors();
    Succession replica = succession;
    if (replica == null || replica.isReplicaStopped() || replica.logEnd() == null) {
      answer.accept(logEnd());
      return;
    }
    Configuration voters = replica.status().configuration();
    List<Member> chosen = choose(voters, request);
    Refusal refusal = check(voters, survivors, chosen);
    if (refusal.isEmpty()) {
      List<NodeId> ids = chosen.stream().map(Member::id).toList();
      refusal = replica.beginEra(host.nowNanos(), host.wallMillis(), ids);
    }
    if (refusal.isEmpty()) {
      awaitFollowers(replica, survivors, host.nowNanos() + BEGIN_NANOS, answer);
    } else if (refusal.code() == ErrorCode.UNAVAILABLE && host.nowNanos() < deadlineNanos) {
      timers.set(() -> begin(request, deadlineNanos, answer), POLL_NANOS);
    } else {
      answer.accept(Outcome.failed(refusal));
    }
  }

  private Refusal check(Configuration voters, List<NodeId> survivors, List<Member> chosen) {
    Predicate<NodeId> runs = id -> is(id, member -> member.state().participates());
    Predicate<NodeId> crashed =
        id -> !runs.test(id) && !hasLeft.test(id) && !is(id, it -> it.state() == MemberState.LEFT);
    List<NodeId> unasked =
        voters.all().stream().filter(id -> runs.test(id) && !survivors.contains(id)).toList();
    String reason = null;
    if (voters.decides(runs)) {
      reason =
          "a majority of the voters is running, so there is nothing to take over:"
              + " run `dcore write-off NAME` for a voter that is gone for good";
    } else if (voters.decides(runs.or(crashed))) {
      reason =
          names(voters.all().stream().filter(crashed).toList())
              + " may not have stopped gracefully, and may still serve the store or have later writes:"
              + " start them, or run `dcore write-off NAME` on "
              // A new member may not know these voters.
              + host.members().getFirst().name()
              + " for those that are gone for good";
    } else if (!unasked.isEmpty()) {
      reason =
          names(unasked)
              + " may have later writes, but cannot take over: upgrade or repair them, or stop them";
    } else if (!unmet(voters, chosen).isEmpty()) {
      reason =
          "the survivors could not write under the quorum policy ("
              + unmet(voters, chosen)
              + "): change their tags with `dcore tags`, and try again";
    }
    return reason == null ? Refusal.NONE : new Refusal(ErrorCode.FAILED_PRECONDITION, reason);
  }

  /// Chooses this node and preferred survivors from as many zones as possible: no more than there
  /// were, and three rather than four. Others are added while the quorum policy is not met.
  private List<Member> choose(Configuration before, Begin request) {
    List<Member> chosen = new ArrayList<>(List.of(host.members().getFirst()));
    List<Member> preferred = others(request.preferred(), chosen);
    int count = Math.min(before.voters().size(), 1 + preferred.size());
    while (chosen.size() < (count > 2 && count % 2 == 0 ? count - 1 : count)) {
      chosen.add(next(preferred, chosen));
    }
    List<Member> rest = others(request.survivors(), chosen);
    while (!unmet(before, chosen).isEmpty()
        && !rest.isEmpty()
        && chosen.size() < Configuration.VOTERS_MAX) {
      chosen.add(next(rest, chosen));
    }
    return chosen;
  }

  private List<Member> others(List<NodeId> ids, List<Member> chosen) {
    List<Member> others = new ArrayList<>();
    for (NodeId id : ids.stream().distinct().toList()) {
      Member member = host.member(id);
      if (member != null && chosen.stream().noneMatch(it -> it.id().equals(id))) {
        others.add(member);
      }
    }
    return others;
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

  private boolean is(NodeId id, Predicate<Member> condition) {
    Member member = host.member(id);
    return member != null && condition.test(member);
  }

  private String names(List<NodeId> ids) {
    return ids.stream()
        .map(id -> Optional.ofNullable(host.member(id)).map(Member::name).orElse(id.toString()))
        .sorted()
        .collect(Collectors.joining(", "));
  }
}

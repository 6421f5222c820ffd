package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.limits.Handshakes;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.membership.topology.Coordinate;
import dev.dcore.kernel.internal.membership.topology.PeerPaths;
import dev.dcore.kernel.internal.membership.topology.PeerReport;
import dev.dcore.kernel.internal.membership.topology.TopologyMessages;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs *surveys*, and answers those of other nodes. A survey asks members which peers they can
/// reach, and how fast. This data is needed only when a user asks for it, so it is not gossiped.
///
/// Invariant: a survey completes once, with a report or an error for every selected member.
final class Surveys {
  /// The name under which every member registers its handler for survey queries.
  static final String SUBJECT = "peers";

  /// Maximum number of members that one survey queries. Each needs a stream in both directions, so
  /// this is half of the streams that a node may have.
  static final int MEMBERS_MAX = 2_048;

  /// Limits the concurrent queries of one survey, so that the replies do not fill this node's
  /// sockets.
  static final int PARALLEL_MAX = 64;

  /// Maximum number of concurrent surveys. A low limit is enough, because only operators start
  /// them.
  static final int SURVEYS_MAX = 4;

  /// A query times out once no member has replied for this long. While others reply, it may only be
  /// waiting behind their handshakes.
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  /// The queries begin in groups, so that the first handshakes finish early.
  private static final int PARALLEL_PER_TICK = 8;

  private static final long TICK_NANOS = TIMEOUT_NANOS / 8;

  private record Sent(Member member, long nanos) {}

  private static final class Survey {
    // The caller's id for the command, which is returned with the result.
    final long commandTicket;
    final PeerReport.Query query;
    final Deque<Member> waiting = new ArrayDeque<>();
    final List<Delivery.Surveyed.Reply> replies = new ArrayList<>();
    final Map<NodeId, Sent> pending = new LinkedHashMap<>();
    int parallel;
    long repliedNanos = Long.MIN_VALUE;

    Survey(Command.Survey command) {
      this.commandTicket = command.ticket();
      this.query = command.query();
    }
  }

  private final Host host;
  private final Swim swim;
  private final Loop loop;
  private final Timers<Survey> ticks;
  private int inFlight;

  Surveys(Host host, Swim swim, Loop loop) {
    this.host = host;
    this.swim = swim;
    this.loop = loop;
    this.ticks = host.timers(this::onTick);
    host.serve(SUBJECT, (_, body, answer) -> answer.accept(answer(body)));
  }

  void onSurvey(Command.Survey command) {
    if (inFlight >= SURVEYS_MAX) {
      loop.deliver(
          new Delivery.Surveyed(
              command.ticket(), List.of(), SURVEYS_MAX + " surveys are in progress; try again"));
      return;
    }
    inFlight++;
    Survey survey = new Survey(command);
    for (Member member : swim.members()) {
      boolean selected = command.asked().isEmpty() || command.asked().contains(member.id());
      if (!selected) {
        continue;
      }
      if (swim.isSelf(member.id())) {
        recordReply(survey, member, report(command.query()), "");
      } else if (!member.state().participates()) {
        recordReply(survey, member, null, "it is " + member.state().label());
      } else if (survey.waiting.size() >= MEMBERS_MAX) {
        recordReply(survey, member, null, "a survey queries at most " + MEMBERS_MAX + " members");
      } else {
        survey.waiting.add(member);
      }
    }
    onTick(survey);
  }

  private void onTick(Survey survey) {
    ticks.set(survey, TICK_NANOS);
    survey.parallel += PARALLEL_PER_TICK;
    for (Sent sent : List.copyOf(survey.pending.values())) {
      if (host.nowNanos() - Math.max(sent.nanos, survey.repliedNanos) >= TIMEOUT_NANOS) {
        survey.pending.remove(sent.member.id());
        recordReply(survey, sent.member, null, "no answer in time");
      }
    }
    queryMore(survey);
  }

  private Outcome answer(byte[] question) {
    try {
      PeerReport report = report(TopologyMessages.QUERY.decode(question));
      return new Outcome.Ok(TopologyMessages.REPORT.encode(report));
    } catch (MalformedFrame e) {
      return new Outcome.Rejected(
          ErrorCode.INVALID_ARGUMENT, "the query cannot be read: " + e.reason());
    }
  }

  private void onAnswered(Survey survey, Member member, Outcome outcome) {
    if (survey.pending.remove(member.id()) == null) {
      return;
    }
    survey.parallel++;
    switch (outcome) {
      case Outcome.Ok(byte[] body) -> {
        survey.repliedNanos = host.nowNanos();
        try {
          recordReply(survey, member, TopologyMessages.REPORT.decode(body), "");
        } catch (MalformedFrame e) {
          recordReply(survey, member, null, "the reply cannot be read: " + e.reason());
        }
      }
      case Outcome.Rejected(String reason) -> recordReply(survey, member, null, reason);
      case Outcome.Indeterminate(String reason) -> recordReply(survey, member, null, reason);
    }
    queryMore(survey);
  }

  private void queryMore(Survey survey) {
    while (survey.pending.size() < Math.min(survey.parallel, PARALLEL_MAX)
        && !survey.waiting.isEmpty()) {
      Member next = survey.waiting.removeFirst();
      survey.pending.put(next.id(), new Sent(next, host.nowNanos()));
      host.call(
          next.id(),
          SUBJECT,
          TopologyMessages.QUERY.encode(survey.query),
          Handshakes.TIMEOUT.toNanos(),
          outcome -> onAnswered(survey, next, outcome));
    }
    if (survey.pending.isEmpty() && survey.waiting.isEmpty()) {
      ticks.cancel(survey);
      inFlight--;
      loop.deliver(new Delivery.Surveyed(survey.commandTicket, survey.replies, ""));
    }
  }

  private PeerReport report(PeerReport.Query query) {
    PeerPaths paths = swim.paths();
    List<PeerReport.Row> rows = new ArrayList<>();
    for (Member member : swim.members()) {
      boolean selected = query.about().isEmpty() || query.about().contains(member.id());
      if (selected && !swim.isSelf(member.id()) && rows.size() < PeerReport.ROWS_MAX) {
        PeerReport.Row row = paths.row(host.nowNanos(), member);
        if (row.missed() || !query.missedOnly()) {
          rows.add(row);
        }
      }
    }
    return new PeerReport(paths.coordinate(), rows);
  }

  /// Records one member's result: either a report and an empty `error`, or no report and the
  /// reason.
  private void recordReply(
      Survey survey, Member member, @Nullable PeerReport report, String error) {
    Coordinate lastCoordinate = swim.paths().coordinate(member.id());
    survey.replies.add(new Delivery.Surveyed.Reply(member, report, lastCoordinate, error));
  }
}

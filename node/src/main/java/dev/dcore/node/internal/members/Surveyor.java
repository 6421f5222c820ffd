package dev.dcore.node.internal.members;

import static dev.dcore.node.internal.members.NetworkApi.rounded;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.topology.Coordinate;
import dev.dcore.kernel.internal.membership.topology.PeerReport;
import dev.dcore.kernel.internal.membership.topology.Zone;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.node.MemberReport;
import dev.dcore.node.Messages;
import dev.dcore.node.Overview;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.json.JsonRecords;
import dev.dcore.node.internal.context.FanOut;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.members.NetworkApi.Place;
import dev.dcore.node.internal.members.NetworkApi.ReachabilityInfo;
import dev.dcore.node.internal.members.NetworkApi.RoundTripInfo;
import dev.dcore.node.internal.members.NetworkApi.TopologyInfo;
import dev.dcore.node.internal.members.NetworkApi.ZonePair;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Queries the members and combines their replies into the cluster's topology, reachability,
/// round-trip times and overview. Thread-safe.
public final class Surveyor {
  private static final double NANOS_PER_MILLI = 1e6;

  /// Timeout for a member's report. A reply takes milliseconds, unless the member is opening its
  /// store.
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

  /// Clock skew above this is reported. Synchronized clocks differ by less.
  private static final long SKEW_MILLIS_MAX = 1_000;

  /// An id that no member has. A query normally returns the responder's network coordinate and its
  /// ping results for the listed members. Listing only this id fetches just the coordinate.
  private static final NodeId UNUSED_ID = new NodeId(0, 1);

  private final NodeContext context;
  private final Messages messages;

  Surveyor(NodeContext context, Messages messages) {
    this.context = context;
    this.messages = messages;
  }

  public CompletableFuture<TopologyInfo> topology() {
    return survey(List.of(), new PeerReport.Query(List.of(UNUSED_ID), false))
        .thenApply(this::topology);
  }

  /// Groups members by zone, and estimates the round-trip times between zones from the members'
  /// network coordinates.
  private TopologyInfo topology(List<Delivery.Surveyed.Reply> replies) {
    TreeMap<String, List<Delivery.Surveyed.Reply>> zones = new TreeMap<>();
    for (Delivery.Surveyed.Reply reply : replies) {
      if (reply.member().state().participates()) {
        zones.computeIfAbsent(Zone.of(reply.member()), _ -> new ArrayList<>()).add(reply);
      }
    }
    List<Place> places = new ArrayList<>();
    List<ZonePair> pairs = new ArrayList<>();
    for (var from : zones.entrySet()) {
      from.getValue().forEach(reply -> places.add(Place.of(reply.member(), coordinate(reply))));
      for (var to : zones.tailMap(from.getKey(), true).entrySet()) {
        boolean sameZone = from.getKey().equals(to.getKey());
        double[] millis = roundTrips(from.getValue(), to.getValue(), sameZone);
        if (millis.length > 0) {
          double median = rounded(millis[millis.length / 2]);
          pairs.add(
              new ZonePair(
                  Json.orNull(from.getKey()), Json.orNull(to.getKey()), median, millis.length));
        }
      }
    }
    return new TopologyInfo(context.name(), places, pairs);
  }

  /// Returns the estimated round-trip time in milliseconds for each pair of a member in `from` and
  /// a member in `to`, in ascending order.
  private static double[] roundTrips(
      List<Delivery.Surveyed.Reply> from, List<Delivery.Surveyed.Reply> to, boolean sameZone) {
    List<Double> millis = new ArrayList<>();
    for (int i = 0; i < from.size(); i++) {
      for (int j = sameZone ? i + 1 : 0; j < to.size(); j++) {
        Coordinate one = coordinate(from.get(i));
        Coordinate other = coordinate(to.get(j));
        if (one != null && other != null) {
          millis.add(one.roundTripMillis(other));
        }
      }
    }
    return millis.stream().mapToDouble(Double::doubleValue).sorted().toArray();
  }

  public CompletableFuture<ReachabilityInfo> reachability() {
    return members()
        .thenCompose(
            members -> {
              boolean missedOnly = members.size() > Reachability.ALL_PATHS_MEMBERS_MAX;
              return survey(List.of(), new PeerReport.Query(List.of(), missedOnly));
            })
        .thenApply(replies -> Reachability.of(context.name(), replies));
  }

  /// Requests a report from all members in parallel, so that a frozen or slow member does not hold
  /// up the others.
  public CompletableFuture<Overview> overview() {
    return members().thenCompose(this::overview);
  }

  private CompletableFuture<Overview> overview(List<Member> members) {
    Map<String, Long> clockOffsets = new ConcurrentSkipListMap<>();
    Map<Member, CompletableFuture<MemberReport>> pending = new LinkedHashMap<>();
    FanOut fanOut = new FanOut(context.scheduler());
    for (Member member : members) {
      if (member.state().participates()) {
        pending.put(member, fanOut.submit(() -> requestReport(member, clockOffsets)));
      }
    }
    return CompletableFuture.allOf(pending.values().toArray(CompletableFuture[]::new))
        .handle(
            (_, _) -> {
              List<MemberReport> reports = new ArrayList<>();
              Map<String, String> errors = new TreeMap<>();
              pending.forEach(
                  (member, answer) -> {
                    if (answer.isCompletedExceptionally()) {
                      Throwable cause = Failures.causeOf(answer.exceptionNow());
                      errors.put(member.name(), String.valueOf(cause.getMessage()));
                    } else {
                      reports.add(answer.join());
                    }
                  });
              members.stream()
                  .filter(member -> member.state() == MemberState.DEAD)
                  .forEach(member -> errors.putIfAbsent(member.name(), "it is dead"));
              return new Overview(
                  context.name(), reports, errors, Conflicts.of(members, reports, clockOffsets));
            });
  }

  private CompletableFuture<MemberReport> requestReport(
      Member member, Map<String, Long> clockOffsets) {
    long sentMillis = context.scheduler().currentMillis();
    return messages
        .request(member.id().toString(), Reports.NAME, new byte[0], byte[].class, REPORT_TIMEOUT)
        .thenApply(answer -> report(answer, sentMillis, clockOffsets));
  }

  /// Decodes a member's report, and checks the member's clock for skew.
  ///
  /// @param sentMillis when the request was sent, in wall-clock milliseconds
  /// @param clockOffsets collects clock offsets by member name. The responder is added if its
  ///   offset is too large to be explained by the round-trip time
  private MemberReport report(byte[] answer, long sentMillis, Map<String, Long> clockOffsets) {
    try {
      Reports.Answer decoded = JsonRecords.MESSAGES.decode(answer, Reports.Answer.class);
      long clock = decoded.clockMillis();
      long offsetMillis =
          clock
              - Math.clamp(
                  clock, sentMillis, Math.max(sentMillis, context.scheduler().currentMillis()));
      if (Math.abs(offsetMillis) > SKEW_MILLIS_MAX) {
        clockOffsets.put(decoded.report().name(), offsetMillis);
      }
      return decoded.report();
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /// Returns the estimated and measured round-trip times between two members.
  ///
  /// @return a future that fails with `NoSuchElementException` if either member is unknown
  public CompletableFuture<RoundTripInfo> roundTrip(String from, String to) {
    return members()
        .thenCompose(
            members -> {
              Member first = find(members, from);
              Member second = find(members, to);
              List<NodeId> both = List.of(first.id(), second.id());
              return survey(both, new PeerReport.Query(both, false))
                  .thenApply(replies -> roundTrip(first, second, replies));
            });
  }

  private static RoundTripInfo roundTrip(
      Member from, Member to, List<Delivery.Surveyed.Reply> replies) {
    Map<NodeId, Delivery.Surveyed.Reply> byId = new LinkedHashMap<>();
    replies.forEach(reply -> byId.put(reply.member().id(), reply));
    Delivery.Surveyed.Reply first = byId.get(from.id());
    Delivery.Surveyed.Reply second = byId.get(to.id());
    Coordinate fromCoordinate = first == null ? null : coordinate(first);
    Coordinate toCoordinate = second == null ? null : coordinate(second);
    Double estimated =
        fromCoordinate == null || toCoordinate == null
            ? null
            : rounded(fromCoordinate.roundTripMillis(toCoordinate));
    Double error =
        fromCoordinate == null || toCoordinate == null
            ? null
            : rounded((fromCoordinate.error() + toCoordinate.error()) / 2);
    return new RoundTripInfo(
        from.name(),
        to.name(),
        from.id().equals(to.id()) ? Double.valueOf(0) : estimated,
        error,
        measured(first, to.id()),
        Json.orNull((note(first) + note(second)).strip()));
  }

  private CompletableFuture<List<Delivery.Surveyed.Reply>> survey(
      List<NodeId> targets, PeerReport.Query query) {
    return context
        .command(requestId -> new Command.Survey(requestId, targets, query))
        .thenApply(
            answer -> {
              Delivery.Surveyed surveyed = (Delivery.Surveyed) answer;
              if (!surveyed.refused().isEmpty()) {
                throw new CompletionException(new IllegalStateException(surveyed.refused()));
              }
              return surveyed.replies();
            });
  }

  private CompletableFuture<List<Member>> members() {
    return context
        .command(Command.ListMembers::new)
        .thenApply(answer -> ((Delivery.Members) answer).members());
  }

  private Member find(List<Member> members, String name) {
    return members.stream()
        .filter(member -> member.name().equals(name) || member.id().toString().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new NoSuchElementException(
                    context.name() + " does not know a member \"" + name + "\""));
  }

  private static @Nullable Coordinate coordinate(Delivery.Surveyed.Reply reply) {
    PeerReport report = reply.report();
    return report == null ? reply.lastCoordinate() : report.coordinate();
  }

  private static @Nullable Double measured(Delivery.Surveyed.@Nullable Reply reply, NodeId target) {
    PeerReport report = reply == null ? null : reply.report();
    if (report != null) {
      for (PeerReport.Row row : report.rows()) {
        if (row.member().equals(target) && row.roundTripNanos() >= 0) {
          return rounded(row.roundTripNanos() / NANOS_PER_MILLI);
        }
      }
    }
    return null;
  }

  private static String note(Delivery.Surveyed.@Nullable Reply reply) {
    return reply == null || reply.error().isEmpty()
        ? ""
        : reply.member().name() + " did not answer: " + reply.error() + ". ";
  }
}

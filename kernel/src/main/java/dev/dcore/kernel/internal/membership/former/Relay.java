package dev.dcore.kernel.internal.membership.former;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Sends new [Departures] to this node's successors on a few hash rings of the live members. A ring
/// reaches everyone, several rings do so in few hops, and a join changes few successors. Nothing is
/// sent while neither the records nor the successors change.
final class Relay {
  static final String SUBJECT = "dcore.departures";

  private static final int RINGS = 3;

  /// Changes within this time are sent together.
  private static final long BATCH_NANOS = Duration.ofMillis(200).toNanos();

  /// The timeout of a request, and the pause before its retry.
  private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();

  private enum Timer {
    BATCH,
    RETRY
  }

  private final Host host;
  private final Departures departures;
  private final Predicate<Departure> isGone;
  private final Timers<Timer> timers;

  /// The version that each successor has been sent. After a failure it gets everything again.
  private final Map<NodeId, Long> sent = new LinkedHashMap<>();

  /// The members that do not run this service. The rings skip them.
  private final Set<NodeId> unsupported = new TreeSet<>();

  private boolean active;
  private boolean scheduled;

  Relay(Host host, Departures departures, Predicate<Departure> isGone) {
    this.host = host;
    this.departures = departures;
    this.isGone = isGone;
    this.timers = host.timers(_ -> send());
  }

  /// Sets whether any record is worth a connection, and if so sends the changes soon.
  void update(boolean worthSending) {
    active = worthSending;
    if (active && !scheduled) {
      scheduled = true;
      timers.set(Timer.BATCH, BATCH_NANOS);
    }
  }

  void onMember(MemberEvent event) {
    switch (event.kind()) {
      case JOINED, RESTARTED, REVIVED, DIED, LEFT -> {
        sent.remove(event.member().id());
        unsupported.remove(event.member().id());
        update(active);
      }
      case SUSPECTED, REFUTED, UPDATED, REAPED, REPLACED -> {}
    }
  }

  private void send() {
    scheduled = false;
    Set<NodeId> successors = successors();
    sent.keySet().retainAll(successors);
    for (NodeId to : successors) {
      List<Departure> news =
          departures.changedAfter(sent.getOrDefault(to, 0L)).stream().filter(isGone).toList();
      sent.put(to, departures.version());
      if (!news.isEmpty()) {
        host.call(
            to,
            SUBJECT,
            Departure.LIST.encode(news),
            RETRY_NANOS,
            outcome -> onOutcome(to, outcome));
      }
    }
  }

  private void onOutcome(NodeId to, Outcome outcome) {
    if (outcome instanceof Outcome.Rejected rejected && rejected.code() == ErrorCode.UNSUPPORTED) {
      unsupported.add(to);
      update(active);
    } else if (!(outcome instanceof Outcome.Ok)) {
      sent.remove(to);
      timers.set(Timer.RETRY, RETRY_NANOS);
    }
  }

  private Set<NodeId> successors() {
    List<Member> members = host.members();
    NodeId self = members.getFirst().id();
    Set<NodeId> successors = new TreeSet<>();
    for (int i = 0; i < RINGS; i++) {
      int ring = i;
      members.stream()
          .skip(1)
          .filter(each -> each.state().participates() && !unsupported.contains(each.id()))
          .map(Member::id)
          .min(
              Comparator.comparing(
                  id -> place(id, ring) - place(self, ring), Long::compareUnsigned))
          .ifPresent(successors::add);
    }
    return successors;
  }

  private static long place(NodeId id, int ring) {
    return Mix.combine(Mix.combine(ring, id.high()), id.low());
  }
}

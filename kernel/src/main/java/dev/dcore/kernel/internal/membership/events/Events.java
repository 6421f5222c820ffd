package dev.dcore.kernel.internal.membership.events;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Broadcasts user events by gossip, like Serf's user events. While events are queued, each round
/// sends one datagram to each of [#FANOUT] random members. These datagrams are separate from those
/// of membership, so neither protocol can crowd out the other. Events carry a Lamport time. A
/// *coalesced* event supersedes the older coalesced events of its name.
///
/// ```text
///   Send --(first since start: AskTime, TimeIs)--> create --> queue --round--> Spread --> others
///   Received Spread --> duplicate? superseded? --> queue, Happened
/// ```
///
/// Anti-entropy repairs what a partitioned member missed (Demers et al., "Epidemic algorithms for
/// replicated database maintenance", PODC 1987). While a member has [RecentEvents], it periodically
/// sends their digest to a random member. If the digests differ, the two exchange the missing
/// events.
///
/// Invariant: an event is delivered at most once per run of the process, and anti-entropy delivers
/// no event that was created before that run.
public final class Events implements Protocol<EventsInput, EventsEffect> {
  /// The gossip interval, the same as membership's default.
  static final long ROUND_NANOS = Duration.ofMillis(100).toNanos();

  /// The number of members that each round sends to.
  static final int FANOUT = 3;

  /// In a cluster of `n` members, each member transmits an event `ln(n) + EXTRA_TRANSMITS` times.
  /// The expected number of members that miss the event is then `e^-10`, or about 0.001 if 25% of
  /// datagrams are lost (SWIM section 4.1; Eugster et al., "Epidemic Information Dissemination in
  /// Distributed Systems", IEEE Computer 37(5), 2004). The margin is wide because anti-entropy
  /// takes many seconds to recover a missed event.
  private static final int EXTRA_TRANSMITS = 10;

  /// The anti-entropy interval. A digest costs about a hundred bytes.
  static final long COMPARE_NANOS = Duration.ofSeconds(10).toNanos();

  /// How many rounds the first event waits for the peers' Lamport time. Without that time a
  /// restarted node would count from 1, and peers would drop its coalesced events as superseded.
  private static final int TIME_REQUEST_ROUNDS_MAX = 3;

  /// Maximum number of local events that wait for the peers' Lamport time. Further events are
  /// rejected.
  private static final int WAITING_MAX = 32;

  /// Maximum encoded size of a message, excluding its events.
  private static final int FIELDS_BYTES_MAX = 8;

  private static final String OVERLOADED = "too many events are in progress: retry in a second";

  /// The members to gossip with.
  public interface Peers {
    /// Returns the number of members, including this node.
    int size();

    /// Returns the addresses of up to `count` random live members other than this node.
    List<Address> pick(int count);
  }

  private final Peers peers;
  private final EventQueue queue = new EventQueue();
  private final RecentEvents recent = new RecentEvents();

  /// Local events that are waiting for the Lamport clock to be synchronized. The clock is
  /// synchronized only once, so the list is empty from then on.
  private final List<EventsInput.Send> waiting = new ArrayList<>();

  /// Creates local events and filters received ones. It is null until the node has started.
  private @Nullable UserEvents events;

  /// Whether the peers have reported their Lamport time, or the wait for them has ended.
  private boolean clockSynchronized;

  /// Number of rounds in which this node has requested the peers' Lamport time.
  private int timeRequestRounds;

  /// Number of peers that have not yet replied to the latest time request.
  private int timeRepliesMissing;

  private long startedNanos;

  /// When the next digest is due.
  private long nextDigestNanos;

  /// The deadline of the round timer, or [Long#MAX_VALUE] if it is not set.
  private long nextRoundNanos = Long.MAX_VALUE;

  public Events(Peers peers) {
    this.peers = peers;
  }

  @Override
  public void step(long nowNanos, EventsInput input, Effects<EventsEffect> effects) {
    if (input instanceof EventsInput.Start(NodeIdentity identity)) {
      Invariant.check(events == null, "the protocol was started twice");
      events = new UserEvents(identity);
      startedNanos = nowNanos;
      return;
    }
    UserEvents local = events;
    if (local == null) {
      if (input instanceof EventsInput.Send send) {
        effects.add(new EventsEffect.Sent(send.ticket(), "the node has not started yet", 0));
      }
      return;
    }
    switch (input) {
      case EventsInput.Start _ -> throw new AssertionError("handled above");
      case EventsInput.Send send -> onSend(nowNanos, local, send, effects);
      case EventsInput.Received(Address from, EventMessage message) -> {
        switch (message) {
          case EventMessage.Spread(List<UserEvent> received) ->
              onSpread(nowNanos, local, received, effects);
          case EventMessage.AskTime _ ->
              effects.add(
                  new EventsEffect.SendDatagram(from, new EventMessage.TimeIs(local.time())));
          case EventMessage.TimeIs(long time) -> onTime(nowNanos, local, time, effects);
          case EventMessage.Recent(long digest) -> onRecent(from, digest, effects);
          case EventMessage.Have have -> onHave(nowNanos, from, have, effects);
          case EventMessage.Missed(List<EventMessage.Old> missed) ->
              onMissed(nowNanos, local, missed, effects);
        }
      }
      case EventsInput.RoundDue _ -> onRound(nowNanos, local, effects);
    }
    scheduleRound(nowNanos, effects);
  }

  /// Returns how many times each member transmits an event in a cluster of this size.
  static int sendsMax(int members) {
    return EXTRA_TRANSMITS + (int) StrictMath.ceil(StrictMath.log(members));
  }

  private void onSend(
      long nowNanos, UserEvents local, EventsInput.Send send, Effects<EventsEffect> effects) {
    if (clockSynchronized || peers.size() == 1) {
      send(nowNanos, local, send, effects);
    } else if (waiting.size() >= WAITING_MAX) {
      effects.add(new EventsEffect.Sent(send.ticket(), OVERLOADED, 0));
    } else {
      waiting.add(send);
      if (timeRequestRounds == 0) {
        requestTime(effects);
      }
    }
  }

  private void send(
      long nowNanos, UserEvents local, EventsInput.Send send, Effects<EventsEffect> effects) {
    if (!queue.hasRoom(send.name(), send.coalesced())) {
      effects.add(new EventsEffect.Sent(send.ticket(), OVERLOADED, 0));
      return;
    }
    UserEvent created;
    try {
      created = local.create(send.name(), send.payload(), send.coalesced());
    } catch (IllegalArgumentException e) {
      effects.add(new EventsEffect.Sent(send.ticket(), String.valueOf(e.getMessage()), 0));
      return;
    }
    accept(nowNanos, created, effects);
    // The empty rejection reason tells the caller that the event was accepted.
    effects.add(new EventsEffect.Sent(send.ticket(), "", created.time()));
  }

  private void onSpread(
      long nowNanos, UserEvents local, List<UserEvent> received, Effects<EventsEffect> effects) {
    for (UserEvent event : received) {
      if (local.witness(event)) {
        accept(nowNanos, event, effects);
      }
    }
  }

  private void onRecent(Address from, long digest, Effects<EventsEffect> effects) {
    if (digest != recent.digest()) {
      effects.add(new EventsEffect.SendStream(from, new EventMessage.Have(recent.names(), false)));
    }
  }

  private void onHave(
      long nowNanos, Address from, EventMessage.Have have, Effects<EventsEffect> effects) {
    List<EventMessage.Old> missing = recent.missingFrom(have.names(), nowNanos);
    if (!missing.isEmpty()) {
      effects.add(new EventsEffect.SendStream(from, new EventMessage.Missed(missing)));
    }
    if (!have.answer() && !recent.containsAll(have.names())) {
      effects.add(new EventsEffect.SendStream(from, new EventMessage.Have(recent.names(), true)));
    }
  }

  /// Delivers the events that anti-entropy has recovered. They are not gossiped again, because any
  /// other member that missed them recovers them in the same way.
  private void onMissed(
      long nowNanos,
      UserEvents local,
      List<EventMessage.Old> missed,
      Effects<EventsEffect> effects) {
    for (EventMessage.Old each : missed) {
      if (each.ageNanos() <= RecentEvents.AGE_NANOS_MAX) {
        long createdNanos = nowNanos - each.ageNanos();
        remember(nowNanos, each.event(), createdNanos);
        if (local.witness(each.event()) && createdNanos >= startedNanos) {
          deliver(each.event(), effects);
        }
      }
    }
  }

  /// Handles a peer's Lamport time. The clock needs the highest time of all queried peers, so
  /// waiting events are sent only after the last reply.
  private void onTime(long nowNanos, UserEvents local, long time, Effects<EventsEffect> effects) {
    local.witness(time);
    timeRepliesMissing--;
    if (timeRepliesMissing == 0 && timeRequestRounds > 0) {
      sendWaiting(nowNanos, local, effects);
    }
  }

  private void onRound(long nowNanos, UserEvents local, Effects<EventsEffect> effects) {
    nextRoundNanos = Long.MAX_VALUE;
    if (!waiting.isEmpty()) {
      if (timeRequestRounds >= TIME_REQUEST_ROUNDS_MAX) {
        sendWaiting(nowNanos, local, effects);
      } else {
        requestTime(effects);
      }
    }
    if (nowNanos >= nextDigestNanos) {
      sendDigest(nowNanos, effects);
    }
    if (queue.isEmpty()) {
      return;
    }
    int sendsMax = sendsMax(peers.size());
    for (Address peer : peers.pick(FANOUT)) {
      List<UserEvent> batch =
          queue.take(Frame.DATAGRAM_BODY_BYTES_MAX - FIELDS_BYTES_MAX, sendsMax);
      if (!batch.isEmpty()) {
        effects.add(new EventsEffect.SendDatagram(peer, new EventMessage.Spread(batch)));
      }
    }
    if (peers.size() == 1) {
      queue.clear(); // No peer is left. Anti-entropy repairs a partitioned member later.
    }
  }

  private void sendDigest(long nowNanos, Effects<EventsEffect> effects) {
    nextDigestNanos = nowNanos + COMPARE_NANOS;
    recent.expire(nowNanos);
    if (!recent.isEmpty()) {
      for (Address peer : peers.pick(1)) {
        effects.add(new EventsEffect.SendDatagram(peer, new EventMessage.Recent(recent.digest())));
      }
    }
  }

  private void requestTime(Effects<EventsEffect> effects) {
    timeRequestRounds++;
    List<Address> targets = peers.pick(FANOUT);
    timeRepliesMissing = targets.size();
    targets.forEach(
        peer -> effects.add(new EventsEffect.SendDatagram(peer, new EventMessage.AskTime())));
  }

  private void sendWaiting(long nowNanos, UserEvents local, Effects<EventsEffect> effects) {
    clockSynchronized = true;
    List<EventsInput.Send> released = List.copyOf(waiting);
    waiting.clear();
    released.forEach(send -> send(nowNanos, local, send, effects));
  }

  /// Keeps a new event for anti-entropy, queues it for gossip, and delivers it.
  private void accept(long nowNanos, UserEvent event, Effects<EventsEffect> effects) {
    remember(nowNanos, event, nowNanos);
    for (UserEvent evicted : queue.add(event)) {
      effects.add(
          new EventsEffect.Trace(new EventsTrace.Displaced(evicted.name(), evicted.time())));
    }
    deliver(event, effects);
  }

  private void remember(long nowNanos, UserEvent event, long createdNanos) {
    if (recent.isEmpty()) {
      nextDigestNanos = nowNanos + COMPARE_NANOS;
    }
    recent.add(event, createdNanos);
  }

  private static void deliver(UserEvent event, Effects<EventsEffect> effects) {
    effects.add(
        new EventsEffect.Trace(
            new EventsTrace.Happened(event.name(), event.time(), event.origin().toString())));
    effects.add(new EventsEffect.Happened(event));
  }

  /// Sets the timer for the next gossip round, or for the next digest if nothing is pending. An
  /// earlier deadline is kept.
  private void scheduleRound(long nowNanos, Effects<EventsEffect> effects) {
    boolean busy = !(queue.isEmpty() && waiting.isEmpty());
    long deadline =
        busy ? nowNanos + ROUND_NANOS : recent.isEmpty() ? Long.MAX_VALUE : nextDigestNanos;
    if (deadline < nextRoundNanos) {
      nextRoundNanos = deadline;
      effects.add(new EventsEffect.SetRound(deadline));
    }
  }
}

package dev.dcore.kernel.internal.protocols.secrets;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.kernel.internal.membership.SpanningTree;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides when and with whom this node exchanges [Secrets].
///
/// - A starting node compares with the first member that answers, usually its seed.
/// - Every change, whatever its source, is forwarded to the neighbours in the [SpanningTree].
/// - The author of a change to keys or rights also pushes it to every member at once.
/// - A few members compare with one that returns, so that it need not wait for the tree.
/// - A failed exchange is retried, and another member is asked to relay it.
/// - A rare comparison with a random member repairs whatever remains.
///
/// Invariant: each neighbour has all of this node's entries, or a timer or request is pending.
final class Dissemination implements Exchange.Listener {
  /// Certificates that arrive within this time are forwarded together.
  private static final long BATCH_NANOS = Duration.ofMillis(500).toNanos();

  /// The same for keys and rights. Their author's own push normally arrives within this time.
  private static final long URGENT_NANOS = Duration.ofMillis(100).toNanos();

  /// Certificates wait until the member list has been unchanged for this long. During a mass join,
  /// each incomplete list would give other neighbours.
  private static final long SETTLE_NANOS = Duration.ofSeconds(2).toNanos();

  /// The longest such wait, and the time within which a node hears of a new member.
  private static final long SETTLE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

  /// Up to this many members, waiting would save next to nothing.
  private static final int FEW_MEMBERS = 5;

  /// How many members, on average, compare with a member that returns.
  private static final int COMPARISONS_PER_RETURN = 8;

  /// After this many consecutive failures, the tree bypasses a member.
  private static final int FAILURES_MAX = 2;

  private static final BackoffPolicy RETRIES =
      new BackoffPolicy(Duration.ofSeconds(1).toNanos(), Duration.ofSeconds(40).toNanos());

  /// The interval between comparisons with a random member, each of which opens a connection.
  private static final long REPAIR_NANOS = Duration.ofHours(1).toNanos();

  private enum Timer {
    INTRODUCE,
    FORWARD,
    FORWARD_URGENTLY,
    REPAIR
  }

  private final Host host;
  private final Supplier<Secrets> local;
  private final Exchange exchange;
  private final Timers<Timer> timers;
  private final Timers<NodeId> retryTimers;
  private final Choice partner;
  private final Choice returns;

  /// The secrets that each neighbour has, or has been sent. Without an entry, it needs a
  /// comparison.
  private final Map<NodeId, Secrets> sent = new TreeMap<>();

  /// The consecutive failures of each live member whose last exchange failed.
  private final Map<NodeId, Integer> failures = new TreeMap<>();

  /// The members whose retry timer is set.
  private final Set<NodeId> retrying = new TreeSet<>();

  private Set<NodeId> neighbours = new TreeSet<>();

  /// The other live members, or null if they have changed since they were last listed.
  private @Nullable List<NodeId> others;

  /// The number of live members at that time, plus those that have appeared since.
  private int size = 1;

  /// Whether a comparison has succeeded since the start, and whether the first one is in flight.
  private boolean introduced;

  private boolean introducing;
  private boolean urgent;

  /// The latest time for the next forwarding, or [Long#MAX_VALUE] if none is scheduled.
  private long forwardByNanos = Long.MAX_VALUE;

  /// Until when a member that appears may have joined before this node's last change of rights.
  private long lateJoinsUntilNanos = Long.MIN_VALUE;

  Dissemination(Host host, Supplier<Secrets> local, Consumer<Secrets> adopt) {
    this.host = host;
    this.local = local;
    this.timers = host.timers(this::onTimer);
    this.retryTimers = host.timers(this::retry);
    this.partner = host.choices().choice("partner");
    this.returns = host.choices().choice("newcomers");
    this.exchange = new Exchange(host, local, adopt, this);
  }

  void enable() {
    exchange.enable();
  }

  void start() {
    timers.set(Timer.REPAIR, REPAIR_NANOS);
  }

  /// Runs [Exchange#compare] for a caller that waits.
  void compareNow(NodeId peer, Consumer<@Nullable Secrets> onResult) {
    exchange.hurry();
    compare(peer, onResult);
  }

  private void compare(NodeId peer, Consumer<@Nullable Secrets> onResult) {
    exchange.compare(
        peer,
        NodeId.NONE,
        theirs -> {
          introduced |= theirs != null;
          onResult.accept(theirs);
        });
  }

  /// Called after this node has written these entries.
  void onWritten(Collection<String> names) {
    if (!names.stream().allMatch(name -> name.startsWith(Secrets.CERTIFICATE))) {
      exchange.hurry();
      pushToAll(names);
      lateJoinsUntilNanos = host.nowNanos() + SETTLE_NANOS_MAX;
    }
  }

  /// All nodes of a mass start may create a first key, so a large cluster only forwards it.
  void onFirstKey(Collection<String> names) {
    if (others().size() < FEW_MEMBERS) {
      pushToAll(names);
    }
  }

  private void pushToAll(Collection<String> names) {
    Secrets delta = local.get().only(names);
    others().forEach(member -> exchange.push(member, delta));
  }

  /// Called after every change of the local secrets.
  void onChanged(Secrets before) {
    if (!introduced || !local.get().differsBeyondCertificates(before)) {
      forwardSoon();
    } else if (!urgent) {
      urgent = true;
      exchange.hurry();
      timers.set(Timer.FORWARD_URGENTLY, URGENT_NANOS);
    }
  }

  void onMember(MemberEvent event) {
    NodeId id = event.member().id();
    switch (event.kind()) {
      case JOINED -> onAppeared(id, false);
      case REVIVED, RESTARTED -> onAppeared(id, returns.below(size) < COMPARISONS_PER_RETURN);
      case DIED, LEFT, REPLACED -> onListChanged(id);
      case SUSPECTED, REFUTED, UPDATED, REAPED -> {}
    }
  }

  private void onAppeared(NodeId id, boolean sampled) {
    size++;
    onListChanged(id);
    if (sampled || host.nowNanos() < lateJoinsUntilNanos) {
      compare(id, _ -> {});
    } else if (!introduced) {
      timers.set(Timer.INTRODUCE, 0);
    }
  }

  private void onListChanged(NodeId id) {
    others = null;
    sent.remove(id);
    failures.remove(id);
    forwardIn(SETTLE_NANOS);
  }

  private void onTimer(Timer timer) {
    switch (timer) {
      case INTRODUCE -> introduce();
      case FORWARD, FORWARD_URGENTLY -> forward();
      case REPAIR -> {
        timers.set(Timer.REPAIR, REPAIR_NANOS);
        anyOf(others()).ifPresent(member -> compare(member, _ -> {}));
      }
    }
  }

  private void introduce() {
    if (!introduced && !introducing) {
      for (NodeId first : others().stream().filter(this::answers).limit(1).toList()) {
        introducing = true;
        compare(first, _ -> introducing = false);
      }
    }
  }

  // ------------------------------------------------------------------------------------ forwarding

  void forwardSoon() {
    if (forwardByNanos == Long.MAX_VALUE) {
      forwardIn(BATCH_NANOS);
    }
  }

  private void forwardIn(long delayNanos) {
    forwardByNanos = Math.min(forwardByNanos, host.nowNanos() + SETTLE_NANOS_MAX);
    long leftNanos = size <= FEW_MEMBERS ? 0 : forwardByNanos - host.nowNanos();
    timers.set(Timer.FORWARD, Math.clamp(leftNanos, 0, delayNanos));
  }

  private void forward() {
    timers.cancel(Timer.FORWARD);
    forwardByNanos = Long.MAX_VALUE;
    urgent = false;
    size = others().size() + 1;
    neighbours = new TreeSet<>(SpanningTree.neighbours(host.members(), this::forwards));
    sent.keySet().retainAll(neighbours);
    Secrets current = local.get();
    Map<Long, Secrets> deltas = new TreeMap<>();
    for (NodeId neighbour : neighbours.stream().filter(this::answers).toList()) {
      Secrets before = sent.put(neighbour, current);
      if (before == null || before.horizon() != current.horizon()) {
        compare(neighbour, _ -> {});
      } else if (before != current) {
        exchange.push(
            neighbour, deltas.computeIfAbsent(before.digest(), _ -> current.since(before)));
      }
    }
  }

  private boolean forwards(NodeId id) {
    return failures.getOrDefault(id, 0) < FAILURES_MAX;
  }

  @Override
  public void onUpToDate(NodeId member) {
    if (neighbours.contains(member)) {
      sent.put(member, local.get());
    }
  }

  // -------------------------------------------------------------------------------------- failures

  @Override
  public void onAnswered(NodeId member) {
    if (failures.remove(member) != null) {
      forwardSoon();
    }
  }

  @Override
  public void onFailed(NodeId member) {
    sent.remove(member);
    if (isLive(member) && retrying.add(member)) {
      int count = failures.merge(member, 1, Integer::sum);
      retryTimers.set(member, RETRIES.pauseNanos(count - 1, partner::between));
      if (count == FAILURES_MAX) {
        forwardSoon();
      }
    }
    timers.set(Timer.INTRODUCE, URGENT_NANOS);
  }

  @Override
  public void onAskedToRelay(NodeId member) {
    // The delay lets the requester's own entries arrive first.
    if (isLive(member) && retrying.add(member)) {
      retryTimers.set(member, BATCH_NANOS);
    }
  }

  private void retry(NodeId member) {
    retrying.remove(member);
    if (isLive(member)) {
      compare(member, _ -> {});
      // Only a neighbour asks for a relay, so that relays do not recruit further relays.
      if (neighbours.contains(member) && failures.getOrDefault(member, 0) >= FAILURES_MAX) {
        anyOf(others().stream().filter(this::answers).toList())
            .ifPresent(relay -> exchange.compare(relay, member, _ -> {}));
      }
    }
  }

  private boolean answers(NodeId id) {
    return !failures.containsKey(id);
  }

  private boolean isLive(NodeId id) {
    Member member = host.member(id);
    return member != null && member.state().participates();
  }

  private Optional<NodeId> anyOf(List<NodeId> ids) {
    return ids.isEmpty() ? Optional.empty() : Optional.of(ids.get(partner.below(ids.size())));
  }

  private List<NodeId> others() {
    if (others == null) {
      others =
          host.members().stream()
              .skip(1)
              .filter(each -> each.state().participates())
              .map(Member::id)
              .toList();
    }
    return others;
  }
}

package dev.dcore.kernel.internal.replica.upstream;

import static dev.dcore.kernel.internal.replica.upstream.LinkMessages.KEEP_ALIVE_NANOS;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.kernel.internal.base.limits.Handshakes;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.replica.restore.StoreEra;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds a replica of the member's store, by asking one candidate at a time.
///
/// Each member ranks the candidates by a hash of both ids (rendezvous hashing), and returns to a
/// better one when it can. That spreads the members evenly, also after a rolling restart.
///
/// Invariant: the first store found is saved before it is used. From then on, only that store and
/// its restores are accepted. A restore is accepted only once the old store has been abandoned.
final class ReplicaSearch {
  private static final BackoffPolicy BACKOFF =
      new BackoffPolicy(Duration.ofMillis(20).toNanos(), Duration.ofSeconds(1).toNanos());

  /// The mean time between attempts to move from a healthy upstream to a better ranked one.
  private static final long REBALANCE_NANOS = Duration.ofMinutes(1).toNanos();

  /// How often a new member asks a candidate that awaits the bootstrap. The others probably wait
  /// too, and asking each would cost a handshake.
  private static final int BOOTSTRAP_ATTEMPTS = 16;

  /// What one member's two handshakes take on a replica with a quarter of a core.
  private static final long TURN_NANOS = Duration.ofMillis(150).toNanos();

  /// In a smaller cluster, the members of a failed replica reconnect well within their leases.
  private static final int STANDBY_MEMBERS_MIN = 32;

  private static final Refusal OLD_STORE_RUNS =
      new Refusal(
          ErrorCode.CONFLICT,
          "other nodes have restored the store, but a majority of the earlier voters still runs");

  interface Listener {
    /// Offers a replica that has opened a link. The search continues unless [#use] is called.
    void onFound(Member replica, long link, LinkMessages.Welcome welcome);
  }

  private enum Timer {
    ASK,
    STANDBY
  }

  private final Host host;
  private final long timeoutNanos;
  private final Listener listener;
  private final DurableValue savedStore;
  private final Timers<Timer> timers;
  private final Choice random;

  /// Why each candidate could not serve this member when it was last asked, oldest first.
  private final LinkedHashMap<NodeId, Refusal> refusals = new LinkedHashMap<>();

  /// The candidates that have had their turn in this pass.
  private final Set<NodeId> asked = new TreeSet<>();

  private @Nullable StoreEra store;

  /// The store's voters, as last reported. Empty until a store has been found.
  private List<NodeId> voters = List.of();

  private NodeId current = NodeId.NONE;

  /// The last leader that an upstream has reported.
  private NodeId leader = NodeId.NONE;

  private boolean healthy;
  private boolean asking;
  private long lastLink;
  private int attempts;
  private boolean standbyScheduled;

  ReplicaSearch(Host host, long timeoutNanos, Listener listener) {
    this.host = host;
    this.timeoutNanos = timeoutNanos;
    this.listener = listener;
    this.savedStore = host.value("dcore-upstream");
    this.timers = host.timers(this::onTimer);
    this.random = host.choices().choice("search");
  }

  void start() {
    if (savedStore.get().length > 0) {
      store = StoreEra.CODEC.decodeOwn(savedStore.get(), "service-dcore-upstream");
      voters = store.voters();
    }
    schedule();
  }

  /// Records the member's upstream. An unhealthy one has time for an election before it is left.
  void use(NodeId upstream, boolean isHealthy) {
    if (!upstream.equals(current) || isHealthy != healthy) {
      current = upstream;
      healthy = isHealthy;
      attempts = 0;
      asked.clear();
      refusals.clear();
      timers.set(Timer.ASK, healthy ? rebalanceNanos() : timeoutNanos);
    }
  }

  void onStatus(ReplicaStatus reported) {
    voters = reported.voters().all();
    leader = reported.hasLeader() ? reported.leader() : leader;
  }

  /// Returns whether the leader has failed and the upstream has not. Handshakes with all members
  /// would then only delay the election.
  boolean awaitsElection() {
    return !isAlive(leader) && isAlive(current);
  }

  private boolean isAlive(NodeId id) {
    Member member = host.member(id);
    return member != null && member.alive();
  }

  void onLost(Refusal why) {
    asked.clear();
    asked.add(current);
    refusals.putLast(current, why);
    current = NodeId.NONE;
    healthy = false;
    attempts = 0;
    schedule();
  }

  /// Called for each call to the leader. A member that makes them may hold leases, so it stays
  /// connected to its next choice.
  void keepStandby() {
    if (!standbyScheduled) {
      standbyScheduled = true;
      timers.set(Timer.STANDBY, random.between(KEEP_ALIVE_NANOS / 3, KEEP_ALIVE_NANOS));
    }
  }

  private void onTimer(Timer timer) {
    if (timer == Timer.ASK) {
      askNext();
      return;
    }
    standbyScheduled = false;
    if (healthy && host.members().size() >= STANDBY_MEMBERS_MIN) {
      byte[] ping = LinkMessages.REQUESTS.encode(new LinkMessages.Confirm(0));
      alternatives().stream()
          .limit(1)
          .forEach(next -> host.call(next, Downstreams.SUBJECT, ping, KEEP_ALIVE_NANOS, _ -> {}));
    }
  }

  /// How long a replica may need for the handshakes of all members.
  private long crowdNanos() {
    return Math.min(host.members().size() * TURN_NANOS, Handshakes.TIMEOUT.toNanos());
  }

  private long rebalanceNanos() {
    return REBALANCE_NANOS / 2 + random.between(0, REBALANCE_NANOS);
  }

  private void schedule() {
    timers.set(
        Timer.ASK, healthy ? rebalanceNanos() : BACKOFF.pauseNanos(attempts, random::between));
  }

  /// Returns up to two live replicas other than the upstream: the best ranked, and then the leader.
  List<NodeId> alternatives() {
    List<NodeId> others =
        ranked().filter(Member::alive).map(Member::id).filter(id -> !id.equals(current)).toList();
    return Stream.of(
            others.stream().limit(1), others.stream().filter(leader::equals), others.stream())
        .flatMap(each -> each)
        .distinct()
        .limit(2)
        .toList();
  }

  /// Offers this replica next, without waiting for another that is being asked.
  void moveTo(NodeId replica) {
    Member member = host.member(replica);
    if (member != null && !replica.equals(current)) {
      open(member);
    }
  }

  private List<Member> candidates() {
    return ranked()
        .takeWhile(each -> !healthy || !each.id().equals(current))
        .filter(each -> !each.id().equals(current))
        .toList();
  }

  private Stream<Member> ranked() {
    List<Member> members = host.members();
    long self = members.getFirst().id().low();
    return members.stream()
        .skip(1)
        .filter(each -> each.state().participates() && !Flag.WITHOUT_REPLICA.marks(each))
        .sorted(
            Comparator.comparing((Member each) -> !each.alive())
                .thenComparing(Member::temporary)
                .thenComparingLong(each -> Mix.combine(self, each.id().low())));
  }

  private void askNext() {
    if (!healthy && attempts == 0 && awaitsElection()) {
      attempts++;
      timers.set(Timer.ASK, random.between(0, crowdNanos()));
      return;
    }
    List<Member> candidates = asking ? List.of() : candidates();
    attempts = Math.max(attempts, attempts + 1); // Saturates.
    if (candidates.isEmpty()) {
      schedule();
      return;
    }
    refusals.keySet().removeIf(id -> host.member(id) == null);
    if (candidates.stream().map(Member::id).allMatch(asked::contains)) {
      asked.clear();
    }
    open(candidates.stream().filter(each -> asked.add(each.id())).findFirst().orElseThrow());
  }

  /// Asks a replica for a link. The answer to an earlier request no longer counts.
  private void open(Member next) {
    long link = random.bits() >>> 1;
    asking = true;
    lastLink = link;
    host.call(
        next.id(),
        Downstreams.SUBJECT,
        LinkMessages.REQUESTS.encode(new LinkMessages.Open(link)),
        Math.max(timeoutNanos, crowdNanos() / 3),
        outcome -> {
          if (link == lastLink) {
            Link.dispatch(
                outcome, body -> onWelcome(next, link, body), why -> onRefused(next, why));
          }
        });
  }

  private void onWelcome(Member replica, long link, byte[] body) {
    try {
      LinkMessages.Welcome welcome = LinkMessages.WELCOME.decode(body);
      Runnable offer =
          () -> {
            asking = false;
            refusals.remove(replica.id());
            schedule();
            listener.onFound(replica, link, welcome);
          };
      boolean restored = store != null && welcome.store().supersedes(store);
      if (restored && !isAbandoned(replica, welcome.store())) {
        onRefused(replica, OLD_STORE_RUNS);
      } else if (store == null || restored) {
        store = welcome.store();
        savedStore.save(StoreEra.CODEC.encode(store), offer);
      } else if (welcome.store().group() == store.group()) {
        offer.run();
      } else {
        onRefused(
            replica,
            new Refusal(
                ErrorCode.CONFLICT,
                "it holds another store than this member has used; to switch to that store, start this"
                    + " member with an empty directory"));
      }
    } catch (MalformedFrame e) {
      onRefused(replica, Link.unreadable(e));
    }
  }

  /// Returns whether an old voter has moved to the restored store, or a majority of them is down.
  /// Otherwise the restore may be a trial that joined by mistake, and writes to it would be lost.
  private boolean isAbandoned(Member holder, StoreEra restored) {
    return voters.contains(holder.id())
        || restored.voters().stream().anyMatch(voters::contains)
        || 2 * voters.stream().filter(this::isRunning).count() <= voters.size();
  }

  private boolean isRunning(NodeId id) {
    Member member = host.member(id);
    return member != null && member.state().participates();
  }

  private void onRefused(Member candidate, Refusal why) {
    asking = false;
    refusals.putLast(candidate.id(), why);
    if (store == null
        && why.code() == ErrorCode.UNAVAILABLE
        && attempts % BOOTSTRAP_ATTEMPTS != 0) {
      asked.remove(candidate.id());
    }
    schedule();
  }

  /// Explains why there is no upstream. A replica's reason is preferred to "I have no replica".
  String obstacle() {
    for (Map.Entry<NodeId, Refusal> each : refusals.reversed().entrySet()) {
      Member member = host.member(each.getKey());
      ErrorCode code = each.getValue().code();
      if (member != null && member.state().participates() && code != ErrorCode.NOT_FOUND) {
        return member.name() + " cannot serve it: " + each.getValue().sentence();
      }
    }
    return "has found no member with one: "
        + (store == null
            ? "check its seeds, and start the members that hold the store"
            : "start the members that hold the store; if it was restored on new machines, they form"
                + " another cluster, so merge the two with `dcore join`, or start this member with"
                + " an empty directory");
  }

  /// Returns why a majority of the voters has stopped, or [Refusal#NONE] if it has not.
  Refusal stoppedMajority() {
    List<Refusal> stopped =
        voters.stream()
            .flatMap(id -> Stream.ofNullable(refusals.get(id)))
            .filter(
                why ->
                    why.code() == ErrorCode.STORE_FULL
                        || why.code() == ErrorCode.FAILED_PRECONDITION)
            .toList();
    return 2 * stopped.size() > voters.size()
        ? new Refusal(
            stopped.getFirst().code(),
            "on a majority of the voters, " + stopped.getFirst().sentence())
        : Refusal.NONE;
  }
}

package dev.dcore.node.internal.store.gossip;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Answer;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.node.Messages;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exchanges lease confirmations for the [GossipStore]. The member that granted a lease is its
/// *owner*. A row (store entry) with a lease is visible only while the owner keeps confirming, in a
/// [Vouch] message, that it still maintains its leases. A lease is *dormant* if it expired while
/// its owner was down, and its rows are then hidden.
///
/// This class has two tasks:
///
/// - It answers other members' requests for confirmation, as long as the local replica works. When
///   its answer changes, it prompts them to ask again.
/// - It queries the other owners in rounds. From their replies, [Liveness] decides which owners to
///   trust. The `Mirror`, which is the local copy of the store, then shows only their leased rows.
///
/// It writes nothing and has its own thread, so a full or stalled disk cannot delay it.
/// Thread-safe.
final class Witness {
  private static final Logger LOG = LoggerFactory.getLogger(Witness.class);

  /// For how long a changed answer is announced to members that appear. After a restart, this
  /// member may not know them all yet.
  private static final Duration ANNOUNCEMENT_TIME = Duration.ofSeconds(5);

  /// The pause between rounds doubles up to the maximum, and is reset when members or owners
  /// change.
  private static final Duration PAUSE_MIN = Duration.ofMillis(20);

  private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

  /// A disk that takes this long for one write has stalled.
  private static final Duration STALL_THRESHOLD = Duration.ofSeconds(10);

  /// Maximum time that the store's first read waits for the owners' confirmations.
  private static final Duration FIRST_CONFIRMATIONS_TIMEOUT = Duration.ofSeconds(3);

  /// Timeout of the replica query in [#isCutOff]. It is short, so that a replica that is still
  /// loading does not delay the agent's status response.
  private static final Duration STATUS_TIMEOUT = Duration.ofMillis(200);

  private final NodeContext context;
  private final Scheduler scheduler;
  private final VouchRequests requests;
  private final Mirror mirror;
  private final KeyView view;
  private final OwnLeases leases;

  private volatile boolean loaded;
  private volatile boolean requestReceived;
  private volatile boolean cutOff;

  // The owners to query in the next round, even if they are not due. This field and the next three
  // are guarded by this.
  private Set<String> urgentOwners = new TreeSet<>();
  private boolean wakeRequested;
  private @Nullable Thread thread;

  /// The owners whose state was known after the last round: either confirmed or down.
  private Set<String> resolved = new TreeSet<>();

  // Accessed only by this object's background thread.
  private final Liveness liveness;
  private @Nullable CompletableFuture<Answer<Long>> probe;
  private long probedNanos;
  private final Set<String> announcedTo = new TreeSet<>();
  private long announcedRun;
  private long announceUntilNanos = Long.MIN_VALUE;

  Witness(NodeContext context, Messages messages, Mirror mirror, KeyView view, OwnLeases leases) {
    this.context = context;
    this.scheduler = context.scheduler();
    this.mirror = mirror;
    this.view = view;
    this.leases = leases;
    this.liveness = new Liveness(context.name(), scheduler.nanoTime());
    this.requests = new VouchRequests(context, messages, mirror, this::vouch);
  }

  /// Starts to answer datagrams. Even a member that does not use the store answers roll calls.
  void listen() {
    requests.listen(owner -> querySoon(Set.of(owner)));
  }

  synchronized void start() {
    thread = scheduler.start("dcore-gossip-witness", this::run);
  }

  synchronized void halt() {
    if (thread != null) {
      thread.interrupt();
    }
  }

  /// Called once the mirror has loaded the stored rows. Waits briefly for the owners'
  /// confirmations, because leased rows would otherwise appear to be missing.
  void onLoaded() throws InterruptedException {
    loaded = true;
    Set<String> owners = new TreeSet<>(mirror.digests().keySet());
    owners.remove(context.name());
    boolean _ =
        scheduler.await(this, FIRST_CONFIRMATIONS_TIMEOUT.toNanos(), () -> hasResolved(owners));
    if (leases.hasInherited()) {
      // Some leases predate this member's restart, and may have run out. Wait for another member's
      // request, which says how long this member was absent.
      boolean _ = scheduler.await(this, PAUSE_MAX.toNanos(), () -> requestReceived);
      context.members().stream().findFirst().ifPresent(self -> leases.restartInherited(self.id()));
      mirror.hideOwnDormant();
    }
  }

  private synchronized boolean hasResolved(Set<String> owners) {
    return resolved.containsAll(owners);
  }

  /// Schedules a prompt query of these owners, because rows have arrived that they have not
  /// confirmed.
  synchronized void querySoon(Set<String> owners) {
    if (urgentOwners.addAll(owners)) {
      wake();
    }
  }

  /// Returns whether this member reaches less than half of the cluster. May block. Before [#start],
  /// the result is based only on the failure detector and the configured cluster size.
  boolean isCutOff() throws KvStoreFailed, InterruptedException {
    synchronized (this) {
      if (thread != null) {
        return cutOff;
      }
    }
    Status status = Mirror.await(context.ask(new Questions.AskStatus(), STATUS_TIMEOUT));
    Liveness.MemberSets membership = Liveness.MemberSets.of(context.members(), status);
    // Run one round without queries on a throwaway instance.
    Liveness scratch = new Liveness(context.name(), 0);
    Set<String> none = new TreeSet<>();
    scratch.end(scratch.begin(0, membership, none, none), new TreeMap<>(), new TreeMap<>());
    return scratch.cutOff();
  }

  private Vouch vouch(long hiddenNanos) {
    leases.onAbsence(hiddenNanos);
    mirror.hideOwnDormant();
    if (!requestReceived) {
      requestReceived = true;
      wake();
    }
    return canVouch() ? mirror.vouch() : Vouch.REFUSED;
  }

  private boolean canVouch() {
    return loaded && view.failure() == null;
  }

  private synchronized void wake() {
    wakeRequested = true;
    notifyAll();
  }

  private synchronized boolean isWakeRequested() {
    return wakeRequested;
  }

  private synchronized Set<String> takeUrgentOwners() {
    Set<String> taken = urgentOwners;
    urgentOwners = new TreeSet<>();
    wakeRequested = false;
    return taken;
  }

  // Background thread.

  private void run() {
    Subscription members = null;
    try {
      for (long pauseNanos = PAUSE_MIN.toNanos(); !context.isStopped(); ) {
        try {
          if (members == null) {
            members = context.subscribe(context.memberChanges(), _ -> wake());
          }
          Set<String> urgent = takeUrgentOwners();
          checkReplica();
          announceChange();
          round(urgent);
        } catch (KvStoreFailed | IllegalStateException e) {
          LOG.debug("cannot query the owners of leases; will retry", e);
        }
        scheduler.sleep(PAUSE_MIN);
        pauseNanos =
            scheduler.await(this, pauseNanos, this::isWakeRequested)
                ? PAUSE_MIN.toNanos()
                : Math.min(2 * pauseNanos, PAUSE_MAX.toNanos());
      }
    } catch (InterruptedException _) {
      // The node has stopped.
    } finally {
      if (members != null) {
        members.close();
      }
    }
  }

  /// Checks whether the disk has stalled, and marks the mirror as stale (freezes it) if so. The
  /// check needs no write. It times a size query, which the replica answers only after it has saved
  /// everything that it has received.
  private void checkReplica() {
    boolean late = scheduler.nanoTime() - probedNanos >= STALL_THRESHOLD.toNanos();
    if (probe != null && !probe.isDone()) {
      if (loaded && late) {
        mirror.freeze(
            "%s has waited over %d s for its disk, so its shared data is stale; use another agent"
                .formatted(context.name(), STALL_THRESHOLD.toSeconds()));
      }
      return;
    }
    if (probe != null && !probe.isCompletedExceptionally()) {
      Answer<Long> answer = probe.resultNow();
      if (answer.ok() && !late) {
        mirror.thaw();
      } else if (!answer.ok() && answer.refusal().code() == ErrorCode.UNAVAILABLE) {
        cutOff = false;
        mirror.freeze(answer.refusal().sentence());
      }
    }
    probedNanos = scheduler.nanoTime();
    probe = context.ask(new Questions.Size(GossipStore.MAP));
  }

  /// Prompts the others to ask again if this owner has restarted or has stopped vouching. In a
  /// large cluster, their next regular query may be minutes away.
  private void announceChange() throws InterruptedException {
    long run = canVouch() ? mirror.run() : 0;
    if (run != announcedRun && mirror.digest(context.name()) != 0) {
      announcedTo.clear();
      announceUntilNanos = scheduler.nanoTime() + ANNOUNCEMENT_TIME.toNanos();
    }
    announcedRun = run;
    if (scheduler.nanoTime() < announceUntilNanos) {
      List<Member> rest = runningOthers(context.members(), name -> !announcedTo.contains(name));
      rest.forEach(member -> announcedTo.add(member.name()));
      requests.announce(rest);
    }
  }

  private static List<Member> runningOthers(List<Member> members, Predicate<String> byName) {
    return members.stream()
        .skip(1)
        .filter(member -> member.state().participates() && byName.test(member.name()))
        .toList();
  }

  private void round(Set<String> urgent) throws KvStoreFailed, InterruptedException {
    List<Member> members = context.members();
    Liveness.MemberSets membership = Liveness.MemberSets.of(members, mirror.status());
    Set<String> owners = mirror.digests().keySet();
    urgent.addAll(mirror.ownersOfDormant());
    Liveness.Round round = liveness.begin(scheduler.nanoTime(), membership, owners, urgent);
    // Show the leased rows of only those owners that have confirmed recently. runs() maps each such
    // owner to an id that changes when it restarts.
    mirror.setTrustedOwners(liveness.runs());
    VouchRequests.Answers replies = requests.ask(runningOthers(members, round.targets()::contains));
    Map<String, Vouch> answers = replies.all();
    answers.forEach(
        (name, vouch) -> {
          if (vouch.given()) {
            mirror.hideDormant(name, vouch.dormant().stream().map(Vouch.Dormant::lease).toList());
          }
        });
    if (view.failure() != null) {
      // The local rows are stale, so discard all confirmations. After the disk recovers, an owner's
      // rows are shown again only once the local copy of them has caught up.
      answers.replaceAll((_, _) -> Vouch.REFUSED);
      liveness.distrustAll();
    }
    liveness.end(round, answers, mirror.digests());
    replies.byDatagram().forEach(owner -> liveness.renewAtHalfLife(owner, round));
    cutOff = liveness.cutOff();
    Map<String, Long> runs = liveness.runs();
    mirror.setTrustedOwners(runs);
    Set<String> known = new TreeSet<>(runs.keySet());
    if (!cutOff && context.phase().compareTo(Phase.UP) >= 0) {
      owners.stream().filter(name -> !membership.running().contains(name)).forEach(known::add);
    }
    synchronized (this) {
      resolved = known;
      notifyAll();
    }
  }
}

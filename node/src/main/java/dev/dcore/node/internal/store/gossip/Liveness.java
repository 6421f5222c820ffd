package dev.dcore.node.internal.store.gossip;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides whether the [GossipStore] shows the keys that are attached to other members' leases. Not
/// thread-safe.
///
/// The member that granted a lease is its *owner*. An owner is *trusted* while this member has a
/// recent confirmation ([Vouch]) that the owner still maintains its leases. Only the keys of
/// trusted owners are visible. The [Witness] calls this class in rounds: [#begin] returns the
/// members to query, and [#end] processes their replies.
///
/// An owner is no longer trusted once it refuses to confirm, leaves, dies or stops replying.
/// However, a healthy owner also appears dead or unresponsive if this member is partitioned. Before
/// it distrusts such an owner, this member therefore checks its own connectivity by querying the
/// other members (a *roll call*). If it reaches less than half of the cluster, it is *cut off*, and
/// keeps trusting the same owners.
final class Liveness {
  /// The minimum interval between queries to a trusted owner.
  private static final long PERIOD_NANOS_MIN = Duration.ofSeconds(5).toNanos();

  /// With many owners, the query interval is this value times their number. An idle member
  /// therefore sends at most ten queries per second.
  private static final long PERIOD_NANOS_PER_OWNER = Duration.ofMillis(100).toNanos();

  /// A confirmation is valid for this many query intervals, so two replies in a row may be lost.
  private static final int VOUCH_PERIODS = 3;

  /// How long to wait for the local copy of an owner's leased keys to match the checksum (digest)
  /// that the owner reports. After this time the owner is trusted anyway, because anti-entropy has
  /// run by then. Waiting longer is pointless: if the owner keeps writing, the digests may never
  /// match.
  private static final long CATCH_UP_NANOS = Duration.ofSeconds(5).toNanos();

  /// How long a cut-off member keeps trusting unreachable owners. There must be a limit, because a
  /// crash of the majority looks like a partition, and the crashed members' services must not
  /// appear healthy forever.
  private static final long CUT_OFF_NANOS_MAX = Duration.ofMinutes(15).toNanos();

  /// Number of members that a roll call queries at first. Without sampling, each death would make
  /// all members query all others.
  private static final int SAMPLE = 16;

  /// Maximum number of sampled members that may fail to reply. If more fail, the next round queries
  /// all members.
  private static final int SAMPLE_SILENT_MAX = 2;

  /// A snapshot of the membership, as sets of names.
  ///
  /// @param running the members that are alive or suspect
  /// @param gone the members that have left, or that are dead and no longer count as replicas
  /// @param sizeMin the configured size of the cluster
  record MemberSets(Set<String> alive, Set<String> running, Set<String> gone, int sizeMin) {
    static MemberSets of(List<Member> members, Status replica) {
      Set<String> replicas = new TreeSet<>();
      replica.roster().forEach(each -> replicas.add(each.name()));
      Set<String> alive = new TreeSet<>();
      Set<String> running = new TreeSet<>();
      Set<String> gone = new TreeSet<>();
      for (Member each : members) {
        if (each.alive()) {
          alive.add(each.name());
        }
        if (each.state().participates()) {
          running.add(each.name());
        } else if (each.state() == MemberState.LEFT
            || (replica.active() && !replicas.contains(each.name()))) {
          gone.add(each.name());
        }
      }
      gone.removeAll(running);
      return new MemberSets(alive, running, gone, replica.replicasMin());
    }
  }

  /// One round of queries to the members in `targets`.
  ///
  /// @param rollCall whether the round also checks if this member is cut off
  record Round(long nanos, MemberSets membership, Set<String> targets, boolean rollCall) {}

  /// @param renewalNanos when to query the owner again, or empty to query it in every interval
  private record Confirmation(long run, long untilNanos, OptionalLong renewalNanos) {}

  private final String self;
  private final Map<String, Confirmation> trusted = new TreeMap<>();

  /// For each owner whose digest differs from the local rows, when that was first noticed.
  private final Map<String, Long> behindSinceNanos = new TreeMap<>();

  /// The members that count towards the cluster's size: those seen running since this member was
  /// last connected.
  private final Set<String> counted = new TreeSet<>();

  /// The members that missed the last roll call, while this member is cut off.
  private final Set<String> unresponsive = new TreeSet<>();

  /// Whether this member has ever reached the cluster. Until it has, it assumes that the cluster
  /// has at least the configured size.
  private boolean joined;

  /// Whether the last round's sample was inconclusive.
  private boolean inconclusive;

  private boolean cutOff;
  private long connectedNanos;
  private long lastQueryNanos;
  private long lastRoundNanos;

  Liveness(String self, long nowNanos) {
    this.self = self;
    this.connectedNanos = nowNanos;
    this.lastQueryNanos = nowNanos;
    this.lastRoundNanos = nowNanos;
  }

  boolean cutOff() {
    return cutOff;
  }

  /// Maps each trusted owner to its [run id][Vouch#run], which changes when the owner restarts.
  Map<String, Long> runs() {
    Map<String, Long> runs = new TreeMap<>();
    trusted.forEach((name, confirmation) -> runs.put(name, confirmation.run));
    return runs;
  }

  void distrustAll() {
    trusted.clear();
  }

  /// Starts a round, and chooses the members to query.
  ///
  /// @param owners the members that have leased keys
  /// @param urgentOwners the owners to query in this round even if they are trusted
  Round begin(long nowNanos, MemberSets membership, Set<String> owners, Set<String> urgentOwners) {
    trusted.keySet().removeAll(membership.gone);
    trusted
        .keySet()
        .removeIf(name -> !owners.contains(name) && isExpiredOrDown(name, nowNanos, membership));
    counted.addAll(membership.running);
    counted.removeAll(membership.gone);
    boolean due = nowNanos - lastQueryNanos >= periodNanos(owners.size());
    lastQueryNanos = due ? nowNanos : lastQueryNanos;
    boolean lostContact =
        !membership.running.containsAll(counted)
            || trusted.keySet().stream()
                .anyMatch(name -> isExpiredOrDown(name, nowNanos, membership));
    if (!cutOff && nowNanos - lastRoundNanos >= PERIOD_NANOS_MIN) {
      // A long gap since the last round means that this process was paused. Drop the confirmations
      // that expired during the pause. They would otherwise be retained if this round finds that
      // this member is cut off.
      trusted.values().removeIf(confirmation -> nowNanos - confirmation.untilNanos >= 0);
    }
    lastRoundNanos = nowNanos;
    boolean rollCall = cutOff ? due : lostContact;
    Set<String> targets = new TreeSet<>(membership.running);
    targets.remove(self);
    // Sort by a hash that includes this member's name, so that each member samples different peers.
    List<String> rollCallTargets =
        targets.stream()
            .sorted(Comparator.comparingLong(this::hash))
            .limit(!rollCall ? 0 : cutOff || inconclusive ? targets.size() : SAMPLE)
            .toList();
    targets.retainAll(owners);
    targets.removeIf(name -> !needsQuery(name, nowNanos, due) && !urgentOwners.contains(name));
    targets.addAll(rollCallTargets);
    return new Round(nowNanos, membership, targets, rollCall);
  }

  private boolean needsQuery(String owner, long nowNanos, boolean intervalEnded) {
    Confirmation confirmation = trusted.get(owner);
    if (confirmation == null) {
      return true;
    }
    OptionalLong renewal = confirmation.renewalNanos;
    return renewal.isPresent() ? nowNanos - renewal.getAsLong() >= 0 : intervalEnded;
  }

  /// Queries an owner that has confirmed in this round only twice per lifetime of its confirmation,
  /// and then in every round until it replies. That suffices for an owner that announces its
  /// changes. The confirmation expires as before. Each pair of members has its own phase, to avoid
  /// bursts.
  void renewAtHalfLife(String owner, Round round) {
    trusted.computeIfPresent(
        owner,
        (_, it) -> {
          long halfNanos = (it.untilNanos - round.nanos) / 2;
          long waitNanos = halfNanos - Math.floorMod(round.nanos + hash(owner), halfNanos);
          return new Confirmation(it.run, it.untilNanos, OptionalLong.of(round.nanos + waitNanos));
        });
  }

  private long hash(String member) {
    return Mix.combine(Mix.combine(0, self), member);
  }

  /// Ends a round: updates the trusted owners, and decides whether this member is cut off.
  ///
  /// @param answers the replies, by member name. Members that did not reply have no entry
  /// @param digests for each owner, the digest of this member's copy of that owner's leased keys
  void end(Round round, Map<String, Vouch> answers, Map<String, Long> digests) {
    MemberSets membership = round.membership;
    behindSinceNanos.keySet().retainAll(answers.keySet());
    answers.forEach((name, vouch) -> onAnswer(round.nanos, name, vouch, digests));
    inconclusive =
        round.rollCall
            && !membership.running.stream()
                .allMatch(name -> name.equals(self) || round.targets.contains(name))
            && round.targets.size() - answers.size() > SAMPLE_SILENT_MAX;
    if (inconclusive) {
      return;
    }
    if (round.rollCall) {
      unresponsive.addAll(round.targets);
    }
    unresponsive.removeAll(answers.keySet());
    long reached = membership.alive.stream().filter(name -> !unresponsive.contains(name)).count();
    int size = Math.max(counted.size(), joined ? 0 : membership.sizeMin - membership.gone.size());
    boolean cutOffTooLong =
        cutOff && round.rollCall && round.nanos - connectedNanos >= CUT_OFF_NANOS_MAX;
    cutOff = 2 * reached < size && !cutOffTooLong;
    if (!cutOff) {
      joined = true;
      connectedNanos = round.nanos;
      unresponsive.clear();
      if (round.rollCall) {
        counted.retainAll(membership.running);
        trusted.keySet().removeIf(name -> isExpiredOrDown(name, round.nanos, membership));
      }
    }
  }

  /// Processes one reply. To become trusted, an owner must report a digest that matches the local
  /// copy of its keys. Otherwise this member could show keys that the owner has already deleted.
  private void onAnswer(long nowNanos, String name, Vouch vouch, Map<String, Long> digests) {
    Confirmation previous = trusted.remove(name);
    Long since = behindSinceNanos.remove(name);
    if (!vouch.given()) {
      return;
    }
    if (previous != null
        || vouch.digest() == digests.getOrDefault(name, 0L)
        || (since != null && nowNanos - since >= CATCH_UP_NANOS)) {
      long untilNanos = nowNanos + VOUCH_PERIODS * periodNanos(digests.size());
      trusted.put(name, new Confirmation(vouch.run(), untilNanos, OptionalLong.empty()));
    } else {
      behindSinceNanos.put(name, since == null ? nowNanos : since);
    }
  }

  private boolean isExpiredOrDown(String name, long nowNanos, MemberSets membership) {
    Confirmation confirmation = trusted.get(name);
    return confirmation == null
        || !membership.running.contains(name)
        || nowNanos - confirmation.untilNanos >= 0;
  }

  private static long periodNanos(int owners) {
    return Math.max(PERIOD_NANOS_MIN, owners * PERIOD_NANOS_PER_OWNER);
  }
}

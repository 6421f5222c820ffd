package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.replica.bootstrap.KnownHolders.Holder;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Detects that a cluster has more than one replicated store, which can happen when two clusters
/// are merged. It only reports the conflict, and never changes a store.
///
/// A leader announces its store's identifier (the *store number*) and voters to each member. It
/// repeats the announcement until the member replies with the same number, or replies that it has
/// no replica. A stable cluster with one store therefore sends nothing.
///
/// Only leaders announce. If a leftover replica of another store has no leader, it notices the
/// conflict itself, but raises no alarm on other nodes.
///
/// ```text
///   request:  the sender's store number (8 bytes, 0 if unknown), then an Announcement
///   reply:    the receiver's store number; empty from a member without a replica
/// ```
final class SecondStoreDetector {
  private static final String SUBJECT = "store-number";
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /// How long another store's leader is remembered. Longer than an election on a busy machine.
  private static final long LEADER_RETENTION_NANOS = Duration.ofSeconds(10).toNanos();

  /// The bounds of [#quota]. A first announcement may cost two handshakes, on the loop that sends
  /// the leader's heartbeats.
  private static final int QUOTA_MIN = 2;

  private static final int QUOTA_MAX = 64;

  /// An answer within this time shows that the leader has CPU to spare.
  private static final long QUICK_NANOS = PERIOD.toNanos() / 5;

  /// @param holders the voters that are listed as members
  /// @param named the committed voters, as a list of at most one element
  private record Announcement(List<Holder> holders, List<VoterList> named) {
    static final Announcement NONE = new Announcement(List.of(), List.of());
    static final RecordCodec<Announcement> CODEC =
        RecordCodec.plain("announcement", Announcement.class);

    static Announcement in(byte[] body) {
      try {
        return CODEC.decode(
            Arrays.copyOfRange(body, Math.min(Long.BYTES, body.length), body.length));
      } catch (MalformedFrame _) {
        return NONE;
      }
    }

    VoterList list() {
      return named.isEmpty() ? VoterList.NONE : named.getFirst();
    }

    boolean hasSameVoters(Announcement other) {
      return holders.equals(other.holders) && list().voters().equals(other.list().voters());
    }
  }

  private record Leader(long store, long heardNanos) {}

  private final Host host;
  private final Surroundings node;

  /// The leaders of other stores that have announced themselves to this node.
  private final Map<NodeId, Leader> leaders = new TreeMap<>();

  /// The members that need no further announcement, because they have replied that they belong to
  /// this store or have no replica. A member is removed from this set when it stops or restarts.
  private final Set<NodeId> confirmed = new TreeSet<>();

  /// The members with an announcement in flight.
  private final Set<NodeId> inFlight = new TreeSet<>();

  /// The voters being announced; empty unless this node is the leader.
  private Announcement announced = Announcement.NONE;

  /// When each member that has not confirmed was last asked. Asking it again opens no connection.
  private final Map<NodeId, Long> askedNanos = new TreeMap<>();

  /// How many members are first asked in the next period. Each quick answer adds two.
  private int quota = QUOTA_MIN;

  /// @param onLeader runs whenever a leader announces its store
  SecondStoreDetector(Host host, Surroundings node, Runnable onLeader) {
    this.host = host;
    this.node = node;
    host.serve(
        SUBJECT,
        (leader, body, answer) -> {
          onAnnouncement(leader, body, answer);
          onLeader.run();
        });
    host.every(PERIOD, this::announce);
  }

  /// Handles announcements on a member that has no replica. The member saves the announced voters
  /// in `knownHolders`, and sends an empty reply.
  static void listen(Host host, KnownHolders knownHolders) {
    List<Surroundings> attached = new ArrayList<>();
    host.answer(Surroundings.Attach.class, (attach, _) -> attached.add(attach.surroundings()));
    host.serve(
        SUBJECT,
        (_, body, answer) -> {
          Announcement announcement = Announcement.in(body);
          if (!announcement.holders().isEmpty()) {
            knownHolders.replace(announcement.holders());
          }
          attached.forEach(node -> node.onAnnounced(announcement.list()));
          answer.accept(new Outcome.Ok(new byte[0]));
        });
  }

  /// Returns an error that describes the second store and how to resolve the conflict, or
  /// [Refusal#NONE] if no other store is known.
  Refusal conflict() {
    long retentionNanos = Math.max(LEADER_RETENTION_NANOS, 4 * node.electionNanos());
    leaders.values().removeIf(each -> host.nowNanos() - each.heardNanos() > retentionNanos);
    for (Map.Entry<NodeId, Leader> each : leaders.entrySet()) {
      Member leader = host.member(each.getKey());
      if (leader != null
          && leader.state().participates()
          && isOtherStore(each.getValue().store())) {
        return new Refusal(
            ErrorCode.CONFLICT,
            "the cluster has two replicated stores, which share no keys and no locks: "
                + leader.name()
                + " leads the other one; back up both, then restart the agents of one of them with"
                + " empty directories");
      }
    }
    return Refusal.NONE;
  }

  void onMember(MemberEvent event) {
    switch (event.kind()) {
      case DIED, LEFT, RESTARTED, REAPED -> {
        confirmed.remove(event.member().id());
        askedNanos.remove(event.member().id());
      }
      case JOINED, SUSPECTED, REFUTED, REVIVED, UPDATED, REPLACED -> {}
    }
  }

  private boolean isOtherStore(long store) {
    return store != 0 && node.store() != 0 && store != node.store();
  }

  private void onAnnouncement(NodeId leader, byte[] body, Consumer<Outcome> answer) {
    long store = readStoreNumber(body);
    if (isOtherStore(store)) {
      boolean alreadyReported = !conflict().isEmpty();
      leaders.put(leader, new Leader(store, host.nowNanos()));
      if (!alreadyReported && !conflict().isEmpty()) {
        host.trace(new FoundingTrace.TwoStores(conflict().sentence()));
      }
    } else {
      node.onAnnounced(Announcement.in(body).list());
    }
    answer.accept(new Outcome.Ok(Bytes.ofLong(node.store())));
  }

  private void announce() {
    List<Holder> voters =
        node.ledVoters().stream()
            .map(host::member)
            .filter(Objects::nonNull)
            .map(Holder::of)
            .toList();
    Announcement next = new Announcement(voters, List.of(node.announcement()));
    if (!next.hasSameVoters(announced)) {
      confirmed.clear();
      askedNanos.clear();
    }
    announced = next;
    if (voters.isEmpty()) {
      return;
    }
    // The first member in the list is this node. Only those with a replica can be in another store.
    List<Member> unconfirmed =
        host.members().stream()
            .skip(1)
            .filter(Member::alive)
            .filter(it -> !confirmed.contains(it.id()) && !inFlight.contains(it.id()))
            .sorted(
                Comparator.comparingLong(
                        (Member it) -> askedNanos.getOrDefault(it.id(), Long.MIN_VALUE))
                    .thenComparing(it -> Flag.WITHOUT_REPLICA.marks(it)))
            .toList();
    int first = 0;
    int repeated = 0;
    for (Member member : unconfirmed) {
      if (askedNanos.containsKey(member.id()) ? ++repeated <= QUOTA_MAX : ++first <= quota) {
        announce(member.id());
      }
    }
    quota = QUOTA_MIN;
  }

  private void announce(NodeId member) {
    inFlight.add(member);
    long sentNanos = host.nowNanos();
    boolean isFirst = askedNanos.put(member, sentNanos) == null;
    Announcement sent = announced;
    host.call(
        member,
        SUBJECT,
        Bytes.joined(Bytes.ofLong(node.store()), Announcement.CODEC.encode(sent)),
        Math.max(PERIOD.toNanos(), node.electionNanos()),
        outcome -> {
          inFlight.remove(member);
          if (isFirst && host.nowNanos() - sentNanos < QUICK_NANOS) {
            quota = Math.min(QUOTA_MAX, quota + 2);
          }
          if (sent.hasSameVoters(announced) && agrees(outcome)) {
            confirmed.add(member);
            askedNanos.remove(member);
          }
        });
  }

  private boolean agrees(Outcome outcome) {
    return outcome instanceof Outcome.Ok(byte[] body)
        ? body.length == 0 || readStoreNumber(body) == node.store()
        : Census.hasNoReplica(outcome);
  }

  private static long readStoreNumber(byte[] body) {
    return body.length < Long.BYTES ? 0 : Bytes.getLong(body, 0);
  }
}

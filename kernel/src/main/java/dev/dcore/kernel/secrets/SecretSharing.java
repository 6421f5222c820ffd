package dev.dcore.kernel.secrets;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Replicates the [Secrets] (encryption keys, tokens, certificates and revocations) to all members.
/// A change is pushed to every live member at once. Anti-entropy repairs missed changes: two
/// members compare digests, and exchange entries if the digests differ. Such a comparison runs
/// periodically, and when a member joins or returns.
@Internal
public final class SecretSharing implements Service {
  private static final String SUBJECT = "secrets";

  /// The delay until the first comparison after a failed push. It doubles with each comparison.
  private static final long COMPARE_NANOS_MIN = Duration.ofSeconds(20).toNanos();

  /// The longest delay between comparisons. Each comparison opens a connection, so they should be
  /// rare while nothing changes.
  private static final long COMPARE_NANOS_MAX = Duration.ofHours(1).toNanos();

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  /// How many members, on average, compare secrets with a joining member. One successful comparison
  /// is enough, and having every member compare would burden a large cluster.
  private static final int COMPARISONS_PER_JOIN = 8;

  /// Above this many tombstones, a change starts a compaction, which queries every member.
  private static final int TOMBSTONES_MAX = 512;

  /// The backoff after a failed compaction. Compaction fails while any member is unresponsive or
  /// runs release 0.2.
  private static final long COMPACTION_BACKOFF_NANOS = Duration.ofMinutes(1).toNanos();

  /// How long a member of an older release prevents a fold after it has left. It may only be
  /// restarting.
  private static final long RESTART_NANOS = Duration.ofMinutes(10).toNanos();

  /// Minimum time between certificate announcements. Without it, two nodes with the same name would
  /// overwrite each other's entry in a tight loop.
  private static final long ANNOUNCEMENT_BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();

  /// Asks for this node's current secrets.
  public record Read() implements Question<Secrets> {}

  /// Asks this node to change entries. The answer is an empty string once this node has applied the
  /// change, or otherwise the reason why it was refused.
  ///
  /// @param changes the new values by name; an empty value removes an entry
  public record Change(SortedMap<String, byte[]> changes) implements Question<String> {}

  /// Raises an entry's version to `version`, provided that its current version is `expected`. The
  /// answer is this node's secrets after the request.
  public record Raise(String name, long expected, long version) implements Question<Secrets> {}

  /// Moves the marks of former holders into a filter of fixed size, unless a live member does not
  /// answer, or a member is known to run a release that ignores the filter. The answer is this
  /// node's secrets afterwards.
  public record Fold() implements Question<Secrets> {}

  /// Registers a listener, which is called on the event loop with the current secrets and again
  /// after each change. The request is answered after the listener's first call.
  public record Follow(Consumer<Secrets> listener) implements Question<Secrets> {}

  /// Queries all live members, and answers with the names of those that run release 0.2 or 0.3.
  public record FindOlder() implements Question<List<String>> {}

  /// Publishes this node's certificate in the secrets. The entry is written again whenever a merge
  /// drops or replaces it. That can happen if an earlier node with the same name also wrote an
  /// entry. See [Announced] for the parameters.
  public record Announce(String serial, String expiry, boolean issues, String subject)
      implements Question<Announced> {}

  /// Compares this node's secrets with those of every live member.
  public record Compare() implements Question<List<Holder>> {}

  /// One member's result in a comparison.
  ///
  /// @param secrets the member's secrets, or null if it did not answer
  public record Holder(Member member, @Nullable Secrets secrets) {}

  /// The protocol's only message: a comparison request, its reply, or a push of changes.
  ///
  /// @param digest the digest of all the sender's secrets
  /// @param secrets encoded entries. A push carries the entries that the receiver lacks, and a
  ///   reply carries all entries if the digests differ. Otherwise empty
  /// @param compacts whether the sender supports tombstone compaction. Release 0.2 does not, and
  ///   may write versions that others treat as already compacted
  /// @param after03 whether the sender runs a release after 0.3
  /// @param folds whether the sender reads the filter of former holders, as releases after 0.5 do
  private record SyncMessage(
      long digest, byte[] secrets, boolean compacts, boolean after03, boolean folds) {
    private static final byte[] NONE = {};

    SyncMessage(long digest, byte[] secrets) {
      this(digest, secrets, true, true, true);
    }

    private static final RecordCodec<SyncMessage> CODEC =
        RecordCodec.<SyncMessage>of("talk about secrets")
            .fixed(1, SyncMessage::digest)
            .bytes(2, SyncMessage::secrets)
            .flag(3, SyncMessage::compacts)
            .flag(4, SyncMessage::after03)
            .flag(5, SyncMessage::folds)
            .build(
                in ->
                    new SyncMessage(in.number(1), in.bytes(2), in.flag(3), in.flag(4), in.flag(5)));
  }

  /// Starts exchanging secrets with other members. Do not submit this request while the node still
  /// accepts unencrypted traffic.
  public record Begin() implements Question<Secrets> {}

  private final Host host;
  private Consumer<Secrets> changeListener;

  /// Schedules the next comparison. Only one such timer exists, so its key is always `true`.
  private final Timers<Boolean> timer;

  private final Timers<Boolean> announceTimer;
  private final Choice partner;
  private final Choice newcomers;
  private Secrets secrets;
  private NodeId self = NodeId.NONE;
  private boolean sharingEnabled;
  private long compareDelayNanos = COMPARE_NANOS_MAX;

  /// The members that have not acknowledged a push from this node.
  private final SortedSet<NodeId> unacknowledgedMembers = new TreeSet<>();

  /// Members that run release 0.2 or 0.3, according to their latest reply.
  private final SortedSet<NodeId> oldReleaseMembers = new TreeSet<>();

  /// Members that run release 0.5 or earlier, according to their latest reply, each with the time
  /// until which it prevents a fold.
  private final SortedMap<NodeId, Long> membersWithoutFilter = new TreeMap<>();

  private long foldFromNanos = Long.MIN_VALUE;

  private @Nullable Announced certificate;
  private long announceFromNanos = Long.MIN_VALUE;

  /// Callbacks that wait for the compaction in progress; empty while there is none.
  private final List<Runnable> afterCompaction = new ArrayList<>();

  private long compactFromNanos = Long.MIN_VALUE;

  /// Whether a member without compaction support has answered since the last compaction began.
  private boolean compactionUnsupported;

  /// @param initial the secrets from the node's data directory
  /// @param sharingEnabled whether to exchange secrets from the start. Pass true if the node
  ///   already rejects unencrypted traffic
  /// @param changeListener a listener that is called on the event loop with the initial secrets,
  ///   and after each change
  public SecretSharing(
      Host host, Secrets initial, boolean sharingEnabled, Consumer<Secrets> changeListener) {
    this.host = host;
    this.secrets = initial;
    this.sharingEnabled = sharingEnabled;
    this.changeListener = changeListener;
    this.timer = host.timers(_ -> compareAgain());
    this.announceTimer = host.timers(_ -> announce());
    this.partner = host.choices().choice("partner");
    this.newcomers = host.choices().choice("newcomers");
    host.serve(SUBJECT, this::onSyncMessage);
    host.answer(Read.class, (_, answer) -> answer.accept(secrets));
    host.answer(Change.class, this::change);
    host.answer(Raise.class, this::onRaise);
    host.answer(Fold.class, (_, answer) -> onFold(answer));
    host.answer(Follow.class, this::onFollow);
    host.answer(FindOlder.class, (_, answer) -> compareWithAll(_ -> answer.accept(olderNames())));
    host.answer(Announce.class, this::onAnnounce);
    host.answer(Compare.class, (_, answer) -> compareWithAll(answer));
    host.answer(
        Begin.class,
        (_, answer) -> {
          this.sharingEnabled = true;
          others().forEach(member -> compare(member.id(), _ -> {}));
          answer.accept(secrets);
        });
    changeListener.accept(initial);
  }

  @Override
  public void start(NodeIdentity identity) {
    self = identity.id();
    timer.set(true, compareDelayNanos);
  }

  @Override
  public void onMember(MemberEvent event) {
    switch (event.kind()) {
      case JOINED, REVIVED, RESTARTED -> {
        if (newcomers.below(host.members().size()) < COMPARISONS_PER_JOIN) {
          compare(event.member().id(), _ -> {});
        }
      }
      case REAPED -> {
        oldReleaseMembers.remove(event.member().id());
        membersWithoutFilter.remove(event.member().id());
      }
      case LEFT ->
          membersWithoutFilter.replace(event.member().id(), host.nowNanos() + RESTART_NANOS);
      case SUSPECTED, REFUTED, UPDATED, DIED, REPLACED -> {}
    }
  }

  private void change(Change change, Consumer<String> answer) {
    Refusal refusal = write(change.changes());
    boolean compactionDue =
        secrets.tombstones() > TOMBSTONES_MAX && host.nowNanos() >= compactFromNanos;
    if (compactionDue && !refusal.isEmpty()) {
      compact(() -> answer.accept(write(change.changes()).sentence()));
      return;
    }
    if (compactionDue && afterCompaction.isEmpty()) {
      compact(() -> {});
    }
    answer.accept(refusal.sentence());
  }

  private void onRaise(Raise raise, Consumer<Secrets> answer) {
    adoptAndPush(secrets.raised(raise.name(), raise.expected(), raise.version()));
    answer.accept(secrets);
  }

  private void onFollow(Follow follow, Consumer<Secrets> answer) {
    changeListener = changeListener.andThen(follow.listener());
    follow.listener().accept(secrets);
    answer.accept(secrets);
  }

  private List<String> olderNames() {
    return others().stream()
        .filter(each -> oldReleaseMembers.contains(each.id()))
        .map(Member::name)
        .toList();
  }

  /// Applies the changes locally, and pushes them to the other members.
  ///
  /// @return the reason why the changes were refused, or [Refusal#NONE] if they were made
  private Refusal write(SortedMap<String, byte[]> changes) {
    Secrets newer;
    try {
      newer = secrets.with(changes, self, host.wallMillis());
    } catch (IllegalArgumentException e) {
      return new Refusal(ErrorCode.LIMIT_EXCEEDED, String.valueOf(e.getMessage()));
    }
    adoptAndPush(newer, newer.only(changes.keySet()));
    return Refusal.NONE;
  }

  private void adoptAndPush(Secrets newer) {
    adoptAndPush(newer, newer.since(secrets));
  }

  private void adoptAndPush(Secrets newer, Secrets delta) {
    adopt(newer);
    others().forEach(member -> push(member.id(), delta));
  }

  private void adopt(Secrets newer) {
    if (newer == secrets) {
      return;
    }
    if (newer.all(Secrets.REVOKED).size() > secrets.all(Secrets.REVOKED).size()) {
      // Run anti-entropy soon after a new revocation, in case its author crashes before pushing it
      // to all members.
      compareSoon();
    }
    secrets = newer;
    changeListener.accept(newer);
    if (certificateToAnnounce() != null) {
      long now = host.nowNanos();
      announceTimer.set(true, Math.max(now, announceFromNanos) - now);
    }
  }

  private void compareSoon() {
    compareDelayNanos = COMPARE_NANOS_MIN;
    timer.set(true, compareDelayNanos);
  }

  private void onAnnounce(Announce announcement, Consumer<Announced> answer) {
    String name = host.members().getFirst().name();
    Announced announced =
        new Announced(
            name,
            announcement.serial(),
            self.toString(),
            announcement.expiry(),
            announcement.issues(),
            announcement.subject());
    certificate = announced;
    announce();
    answer.accept(announced);
  }

  /// Returns this node's certificate if its entry is missing or different, and otherwise null.
  private @Nullable Announced certificateToAnnounce() {
    Announced announcement = certificate;
    return announcement == null
            || Arrays.equals(announcement.value(), secrets.get(announcement.entry()))
        ? null
        : announcement;
  }

  /// Writes this node's certificate entry if necessary. If the secrets are at their size limit, the
  /// write fails and is retried after the next change.
  private void announce() {
    Announced announcement = certificateToAnnounce();
    if (announcement != null) {
      announceFromNanos = host.nowNanos() + ANNOUNCEMENT_BACKOFF_NANOS;
      SortedMap<String, byte[]> entry = new TreeMap<>();
      entry.put(announcement.entry(), announcement.value());
      change(new Change(entry), _ -> {});
    }
  }

  /// Drops tombstones, up to the version that every live member is known to have reached.
  private void compact(Runnable onDone) {
    afterCompaction.add(onDone);
    if (afterCompaction.size() > 1) {
      return;
    }
    compactionUnsupported = false;
    compareWithAll(
        holders -> {
          Secrets compacted = secrets.compacted(compactionUnsupported ? 0 : lowestClock(holders));
          if (compacted.tombstones() < secrets.tombstones()) {
            adoptAndPush(compacted);
          } else {
            compactFromNanos = host.nowNanos() + COMPACTION_BACKOFF_NANOS;
          }
          List<Runnable> waiting = List.copyOf(afterCompaction);
          afterCompaction.clear();
          waiting.forEach(Runnable::run);
        });
  }

  private void onFold(Consumer<Secrets> answer) {
    if (host.nowNanos() < foldFromNanos) {
      answer.accept(secrets);
      return;
    }
    compareWithAll(
        holders -> {
          long upTo = lowestClock(holders);
          if (upTo == 0 || host.members().stream().anyMatch(this::needsMarks)) {
            foldFromNanos = host.nowNanos() + COMPACTION_BACKOFF_NANOS;
          } else if (secrets.isFoldDue()) {
            adoptAndPush(secrets.folded(upTo));
          }
          answer.accept(secrets);
        });
  }

  /// A member that is considered dead counts too, because it may only be cut off.
  private boolean needsMarks(Member member) {
    return host.nowNanos() < membersWithoutFilter.getOrDefault(member.id(), Long.MIN_VALUE);
  }

  /// Returns the version that all holders have reached, or 0 if one did not answer.
  private static long lowestClock(List<Holder> holders) {
    long lowest = Long.MAX_VALUE;
    for (Holder holder : holders) {
      Secrets peerSecrets = holder.secrets();
      lowest = Math.min(lowest, peerSecrets == null ? 0 : peerSecrets.clock());
    }
    return lowest;
  }

  private List<Member> others() {
    return host.members().stream()
        .filter(member -> member.state().participates() && !member.id().equals(self))
        .toList();
  }

  /// Compares with the members that may have missed a change, or else with a random member.
  private void compareAgain() {
    compareDelayNanos = Math.min(COMPARE_NANOS_MAX, 2 * compareDelayNanos);
    timer.set(true, compareDelayNanos);
    List<NodeId> others = others().stream().map(Member::id).toList();
    // A member that is down catches up when it returns.
    unacknowledgedMembers.retainAll(others);
    for (NodeId id : List.copyOf(unacknowledgedMembers)) {
      compare(
          id,
          peerSecrets -> {
            if (peerSecrets != null) {
              unacknowledgedMembers.remove(id);
            }
          });
    }
    if (unacknowledgedMembers.isEmpty() && !others.isEmpty()) {
      compare(others.get(partner.below(others.size())), _ -> {});
    }
  }

  /// Answers once every other member has replied or timed out.
  private void compareWithAll(Consumer<List<Holder>> answer) {
    List<Holder> holders = new ArrayList<>();
    List<Member> others = others();
    holders.add(new Holder(host.members().getFirst(), secrets));
    if (others.isEmpty()) {
      answer.accept(holders);
    }
    for (Member member : others) {
      compare(
          member.id(),
          peerSecrets -> {
            holders.add(new Holder(member, peerSecrets));
            if (holders.size() > others.size()) {
              answer.accept(holders);
            }
          });
    }
  }

  /// Runs anti-entropy with one member, after which both have the same secrets.
  ///
  /// @param onResult receives the member's secrets before the exchange, or null if it failed
  private void compare(NodeId peer, Consumer<@Nullable Secrets> onResult) {
    if (!sharingEnabled) {
      onResult.accept(null);
      return;
    }
    Secrets secretsAtRequest = secrets;
    host.call(
        peer,
        SUBJECT,
        SyncMessage.CODEC.encode(new SyncMessage(secretsAtRequest.digest(), SyncMessage.NONE)),
        TIMEOUT_NANOS,
        outcome -> {
          Secrets peerSecrets = read(peer, outcome, secretsAtRequest);
          if (peerSecrets != null && peerSecrets != secrets) {
            adopt(secrets.merge(peerSecrets));
            push(peer, secrets.since(peerSecrets));
            push(peer, secrets.removalsFor(peerSecrets));
          }
          onResult.accept(peerSecrets);
        });
  }

  private @Nullable Secrets read(NodeId from, Outcome outcome, Secrets secretsAtRequest) {
    if (!(outcome instanceof Outcome.Ok(byte[] body))) {
      return null;
    }
    try {
      SyncMessage message = SyncMessage.CODEC.decode(body);
      compactionUnsupported |= !message.compacts();
      var _ = message.after03() ? oldReleaseMembers.remove(from) : oldReleaseMembers.add(from);
      var _ =
          message.folds()
              ? membersWithoutFilter.remove(from)
              : membersWithoutFilter.put(from, Long.MAX_VALUE);
      return message.digest() == secretsAtRequest.digest()
          ? secretsAtRequest
          : Secrets.decode(message.secrets());
    } catch (MalformedFrame _) {
      return null;
    }
  }

  private void push(NodeId to, Secrets delta) {
    if (sharingEnabled && delta != Secrets.NONE) {
      host.call(
          to,
          SUBJECT,
          SyncMessage.CODEC.encode(new SyncMessage(secrets.digest(), delta.encode())),
          TIMEOUT_NANOS,
          outcome -> {
            if (!(outcome instanceof Outcome.Ok)) {
              unacknowledgedMembers.add(to);
              compareSoon();
            }
          });
    }
  }

  private void onSyncMessage(NodeId from, byte[] body, Consumer<Outcome> answer) {
    if (!sharingEnabled) {
      answer.accept(
          new Outcome.Rejected(
              ErrorCode.FAILED_PRECONDITION, "this node still accepts unencrypted traffic"));
      return;
    }
    try {
      SyncMessage message = SyncMessage.CODEC.decode(body);
      if (message.secrets().length > 0) {
        adopt(secrets.merge(Secrets.decode(message.secrets())));
      }
      boolean same = message.digest() == secrets.digest();
      byte[] payload = same || message.secrets().length > 0 ? SyncMessage.NONE : secrets.encode();
      answer.accept(
          new Outcome.Ok(SyncMessage.CODEC.encode(new SyncMessage(secrets.digest(), payload))));
    } catch (MalformedFrame e) {
      answer.accept(
          new Outcome.Rejected(
              ErrorCode.INVALID_ARGUMENT, "the secrets cannot be read: " + e.reason()));
    }
  }
}

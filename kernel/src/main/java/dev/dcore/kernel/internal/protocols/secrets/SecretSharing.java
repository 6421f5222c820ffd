package dev.dcore.kernel.internal.protocols.secrets;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Replicates the [Secrets] (encryption keys, tokens, certificates and revocations) to all members.
/// This class makes local changes and compacts the map. `Dissemination` spreads the changes.
public final class SecretSharing implements Service {
  /// Above this many tombstones, a change starts a compaction, which queries every member.
  private static final int TOMBSTONES_MAX = 512;

  /// The backoff after a failed compaction. Compaction fails while any member is unresponsive.
  private static final long COMPACTION_BACKOFF_NANOS = Duration.ofMinutes(1).toNanos();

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
  /// answer. The answer is this node's secrets afterwards.
  public record Fold() implements Question<Secrets> {}

  /// Registers a listener, which is called on the event loop with the current secrets and again
  /// after each change. The request is answered after the listener's first call.
  public record Follow(Consumer<Secrets> listener) implements Question<Secrets> {}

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

  /// Starts exchanging secrets with other members. Do not submit this request while the node still
  /// accepts unencrypted traffic.
  public record Begin() implements Question<Secrets> {}

  private final Host host;
  private Consumer<Secrets> changeListener;

  private final Timers<Boolean> announceTimer;
  private final Dissemination dissemination;
  private Secrets secrets;
  private NodeId self = NodeId.NONE;
  private long foldFromNanos = Long.MIN_VALUE;

  private @Nullable Announced certificate;
  private long announceFromNanos = Long.MIN_VALUE;

  /// Callbacks that wait for the compaction in progress; empty while there is none.
  private final List<Runnable> afterCompaction = new ArrayList<>();

  private long compactFromNanos = Long.MIN_VALUE;

  /// @param initial the secrets from the node's data directory
  /// @param sharingEnabled whether to exchange secrets from the start. Pass true if the node
  ///   already rejects unencrypted traffic
  /// @param changeListener a listener that is called on the event loop with the initial secrets,
  ///   and after each change
  public SecretSharing(
      Host host, Secrets initial, boolean sharingEnabled, Consumer<Secrets> changeListener) {
    this.host = host;
    this.secrets = initial;
    this.changeListener = changeListener;
    this.announceTimer = host.timers(_ -> announce());
    this.dissemination = new Dissemination(host, () -> secrets, this::adopt);
    if (sharingEnabled) {
      dissemination.enable();
    }
    host.answer(Read.class, (_, answer) -> answer.accept(secrets));
    host.answer(Change.class, this::change);
    host.answer(Raise.class, this::onRaise);
    host.answer(Fold.class, (_, answer) -> onFold(answer));
    host.answer(Follow.class, this::onFollow);
    host.answer(Announce.class, this::onAnnounce);
    host.answer(Compare.class, (_, answer) -> compareWithAll(answer));
    host.answer(
        Begin.class,
        (_, answer) -> {
          dissemination.enable();
          compareWithAll(_ -> dissemination.forwardSoon());
          answer.accept(secrets);
        });
    changeListener.accept(initial);
  }

  @Override
  public void start(NodeIdentity identity) {
    self = identity.id();
    dissemination.start();
  }

  @Override
  public void onMember(MemberEvent event) {
    dissemination.onMember(event);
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
    Secrets raised = secrets.raised(raise.name(), raise.expected(), raise.version());
    if (raised != secrets) {
      adopt(raised);
      dissemination.onWritten(List.of(raise.name()));
    }
    answer.accept(secrets);
  }

  private void onFollow(Follow follow, Consumer<Secrets> answer) {
    changeListener = changeListener.andThen(follow.listener());
    follow.listener().accept(secrets);
    answer.accept(secrets);
  }

  /// Applies the changes locally, and sends them to the other members.
  ///
  /// @return the reason why the changes were refused, or [Refusal#NONE] if they were made
  private Refusal write(SortedMap<String, byte[]> changes) {
    Secrets newer;
    try {
      newer = secrets.with(changes, self, host.wallMillis());
    } catch (IllegalArgumentException e) {
      return new Refusal(ErrorCode.LIMIT_EXCEEDED, String.valueOf(e.getMessage()));
    }
    boolean isFirstKey = changes.containsKey(Secrets.KEY) && secrets.get(Secrets.KEY) == null;
    adopt(newer);
    if (isFirstKey) {
      dissemination.onFirstKey(changes.keySet());
    } else {
      dissemination.onWritten(changes.keySet());
    }
    return Refusal.NONE;
  }

  private void adopt(Secrets newer) {
    if (newer == secrets) {
      return;
    }
    Secrets before = secrets;
    secrets = newer;
    dissemination.onChanged(before);
    changeListener.accept(newer);
    if (certificateToAnnounce() != null) {
      long now = host.nowNanos();
      announceTimer.set(true, Math.max(now, announceFromNanos) - now);
    }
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
    compareWithAll(
        holders -> {
          Secrets compacted = secrets.compacted(lowestClock(holders));
          if (compacted.tombstones() < secrets.tombstones()) {
            adopt(compacted);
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
          if (upTo == 0) {
            foldFromNanos = host.nowNanos() + COMPACTION_BACKOFF_NANOS;
          } else if (secrets.isFoldDue()) {
            adopt(secrets.folded(upTo));
          }
          answer.accept(secrets);
        });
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

  /// Answers once every other member has replied or timed out.
  private void compareWithAll(Consumer<List<Holder>> answer) {
    List<Holder> holders = new ArrayList<>();
    List<Member> others = others();
    holders.add(new Holder(host.members().getFirst(), secrets));
    if (others.isEmpty()) {
      answer.accept(holders);
    }
    for (Member member : others) {
      dissemination.compareNow(
          member.id(),
          peerSecrets -> {
            holders.add(new Holder(member, peerSecrets));
            if (holders.size() > others.size()) {
              answer.accept(holders);
            }
          });
    }
  }
}

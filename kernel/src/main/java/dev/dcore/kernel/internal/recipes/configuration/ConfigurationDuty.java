package dev.dcore.kernel.internal.recipes.configuration;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvItem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The background task through which a program (a member or a client) takes part in the shared
/// configuration. Values are changed by two-phase commit.
///
/// A change is first recorded as a proposal in its key's [KeyState]. Every program that follows
/// (subscribes to) the key is a *judge*: it validates the change and writes its vote, a [Verdict].
/// Once all judges have accepted, a single write commits the change. One refusal aborts the change.
/// Any program may write that decision, so a proposal does not depend on its proposer staying
/// alive. The exception is a holder's change, which only its proposer commits, in a write that is
/// fenced by its grants. The others abort it if no decision comes.
///
/// The key's state lists the judges, and a decision is a compare-and-set on that state. When a new
/// judge adds itself to the list, the state changes, which makes a concurrent decision fail. No
/// change is therefore committed without the new judge's vote.
///
/// A program needs a store session only if it follows a key.
public final class ConfigurationDuty implements Duty {
  /// The maximum total size of all values and their histories. Every program caches the
  /// configuration in memory. The store's size limit does not cover that cache, so it needs a limit
  /// of its own.
  private static final long BYTES_MAX = 64L << 20;

  /// Values up to this size are accepted even above [#BYTES_MAX]. Users can then free space by
  /// writing small values until the large ones drop out of a key's history.
  private static final int SMALL_BYTES = 4 << 10;

  private final String member;
  private final ConfigurationListener listener;
  private final SortedMap<String, ConfigurationKey> keys = new TreeMap<>();

  /// Whether the program was denied a session, without which it cannot judge changes.
  private boolean readOnly;

  /// Null unless this duty is selective.
  private final @Nullable NeededKeys needed;

  /// A selective duty's proposals, with their eras, until it has read all keys.
  private final Map<Proposal, Long> postponed = new LinkedHashMap<>();

  /// @param member the name of this program
  /// @param selective whether to read other programs' verdicts only when it must count them. That
  ///   needs a store whose watches report all changes in order
  public ConfigurationDuty(String member, ConfigurationListener listener, boolean selective) {
    this.needed = selective ? new NeededKeys() : null;
    this.member = member;
    this.listener = listener;
  }

  /// Starts voting on a key's changes and reporting its values to the listener. The first value is
  /// reported only after this program has become a judge, so no later change can take effect
  /// without its consent.
  public void follow(String key) {
    trackerFor(key).follow();
    if (readOnly) {
      trackerFor(key).observe();
    }
  }

  /// Undoes [#follow].
  public void unfollow(String key) {
    trackerFor(key).unfollow();
  }

  /// Records this program's vote on a change, in response to [ConfigurationListener#judge].
  ///
  /// @param change the id of the change
  /// @param refusal the reason for rejecting the change, or an empty string to accept it
  public void judged(String key, long change, String refusal) {
    trackerFor(key).judged(change, refusal);
  }

  /// Proposes a change that fails if the store has been restored since `era` was read.
  ///
  /// @param proposal the change, which must be based on the state that [KeyState#inEra] returns for
  ///   `era`
  /// @param era a number that increases each time the store is restored from a backup; see
  ///   [dev.dcore.kernel.internal.store.KvEra]
  public void propose(Proposal proposal, long era) {
    if (needed == null) {
      admit(proposal, era);
    } else {
      postponed.put(proposal, era);
    }
  }

  private void admit(Proposal proposal, long era) {
    int addedBytes = proposal.deletes() ? 0 : proposal.value().length;
    if (addedBytes > SMALL_BYTES && addedBytes + occupancy().used() > BYTES_MAX) {
      listener.failed(
          proposal,
          ErrorCode.STORE_FULL,
          "the configuration and its history are full (%d MiB): use ordinary keys for large data"
              .formatted(BYTES_MAX >> 20));
    } else {
      trackerFor(proposal.key()).propose(proposal, era);
    }
  }

  /// Returns how much space all values and their histories take.
  public Occupancy occupancy() {
    long bytes = keys.values().stream().mapToLong(ConfigurationKey::bytes).sum();
    return new Occupancy("setting_bytes", bytes, BYTES_MAX);
  }

  /// Stops tracking a proposal. It may still take effect.
  public void forget(String key, long id) {
    postponed.keySet().removeIf(each -> each.id() == id);
    trackerFor(key).forget(id);
  }

  private ConfigurationKey trackerFor(String key) {
    return keys.computeIfAbsent(
        key, name -> new ConfigurationKey(name, member, listener, needed != null));
  }

  @Override
  public void onKey(KvItem item) {
    ConfigurationKeys storeKey = ConfigurationKeys.parse(item.key());
    if (storeKey != null) {
      trackerFor(storeKey.name()).onStored(storeKey, item);
    }
  }

  @Override
  public void onFailure(String subject, ErrorCode code, String reason) {
    // The subject identifies the request that failed. Without a session, the program can only
    // observe its keys: it receives their values but does not vote.
    if (subject.equals(SESSION)) {
      readOnly = true;
      keys.values().forEach(ConfigurationKey::observe);
    }
    keys.values().forEach(key -> key.onFailure(subject, code, reason));
  }

  @Override
  public List<KeyRange> ranges() {
    return needed == null ? Duty.super.ranges() : needed.ranges();
  }

  @Override
  public void review(long nowNanos, Writes writes) {
    if (writes.sees(ConfigurationKeys.ALL)) {
      postponed.forEach(this::admit);
      postponed.clear();
    }
    keys.values().forEach(key -> key.review(nowNanos, writes));
    keys.values().removeIf(ConfigurationKey::isUnused);
    if (needed != null) {
      List<String> inUse =
          keys.keySet().stream().filter(name -> trackerFor(name).isInUse(writes.lease())).toList();
      boolean decides = keys.values().stream().anyMatch(key -> key.mustDecide(nowNanos));
      needed.update(nowNanos, inUse, decides || !postponed.isEmpty(), writes);
    }
  }
}

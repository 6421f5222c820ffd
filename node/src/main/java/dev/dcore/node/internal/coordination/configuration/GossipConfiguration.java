package dev.dcore.node.internal.coordination.configuration;

import dev.dcore.io.coordinators.Control;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.recipes.configuration.KeyState;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.SettingChange;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.gossip.GossipStore;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The shared configuration in an eventually consistent (gossip) store. There is no voting: only
/// the program that makes a change validates it. Each change is stored under a separate key, so
/// concurrent changes never overwrite each other. The change whose key sorts last is in effect.
///
/// ```text
/// dcore/setting/NAME/MILLIS-ID    fields: 1 the name, 2 the SettingChange, 3 the value
/// ```
///
/// MILLIS is the change's timestamp, which is greater than that of every change its author had
/// seen. ID is random. Both have 16 hexadecimal digits.
public final class GossipConfiguration extends VersionedConfiguration {
  /// Number of changes retained in a key's history; the same as in a linearizable store.
  private static final int HISTORY_MAX = 20;

  /// The maximum size of a setting's value. It is the store's limit, minus room for the setting's
  /// name and the change's metadata, such as its author.
  private static final int VALUE_BYTES_MAX = GossipStore.VALUE_BYTES_MAX - (2 << 10);

  /// How long a change waits for this program's validators to finish. The same limit then applies
  /// to waiting for the local settings to receive the new value.
  private static final Duration CALLBACK_TIMEOUT = Duration.ofSeconds(15);

  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  record Stored(String name, SettingChange change, byte[] value) {}

  private static final RecordCodec<Stored> CODEC =
      RecordCodec.plain("gossiped setting", Stored.class, SettingChange.CODEC);

  private final LinearizableStore session;
  private final KvStore keys;
  private final Scheduler scheduler;
  private final FollowedKeys settingsByKey;
  private final Follower follower = new Follower();

  /// The state of each key that this program has set without being able to read its history.
  private final Map<String, KeyState> unread = new ConcurrentHashMap<>();

  /// The handle of the watch on all settings, or null until a setting is followed. Guarded by this.
  private @Nullable Control watch;

  /// Creates the configuration.
  ///
  /// @param session provides the store and runs the watch on the settings. It does not need a lease
  public GossipConfiguration(LinearizableStore session, String member, Scheduler scheduler) {
    super(member, VALUE_BYTES_MAX);
    this.session = session;
    this.keys = session.store();
    this.scheduler = scheduler;
    this.settingsByKey =
        new FollowedKeys(
            scheduler,
            session,
            key -> keyOf(key, SettingChange.NONE),
            this::follow,
            this::unfollow);
  }

  @Override
  FollowedKeys followed() {
    return settingsByKey;
  }

  private void follow(String key) {
    boolean _ = control().run(() -> follower.changed.add(key));
  }

  private void unfollow(String key) {
    boolean _ = control().run(() -> follower.lastApplied.remove(key));
  }

  private synchronized Control control() {
    if (watch == null) {
      watch = session.control(KeyRange.ofPrefix(Bytes.utf8(GossipStore.SETTINGS)), follower);
    }
    return watch;
  }

  @Override
  public Optional<Version> get(String key) throws KvStoreFailed, InterruptedException {
    return history(key).reversed().stream().findFirst().filter(it -> it.change().hasValue());
  }

  @Override
  public List<Version> list() throws KvStoreFailed, InterruptedException {
    return newest().filter(each -> each.change().hasValue()).toList();
  }

  @Override
  List<Version> deleted() throws KvStoreFailed, InterruptedException {
    return newest().filter(each -> !each.change().hasValue()).toList();
  }

  private Stream<Version> newest() throws KvStoreFailed, InterruptedException {
    Map<String, Version> current = new TreeMap<>();
    read(Bytes.utf8(GossipStore.SETTINGS)).forEach(each -> current.put(each.key(), each));
    return current.values().stream();
  }

  @Override
  public List<Version> history(String key) throws KvStoreFailed, InterruptedException {
    return read(Bytes.utf8(prefix(check(key))));
  }

  private List<Version> read(byte[] prefix) throws KvStoreFailed, InterruptedException {
    return StoreCalls.list(keys, prefix).stream().flatMap(item -> decode(item).stream()).toList();
  }

  @Override
  KeyState state(String key) throws KvStoreFailed, InterruptedException {
    List<SettingChange> changes = history(key).stream().map(Version::change).toList();
    unread.clear();
    long lastNumber = changes.stream().mapToLong(SettingChange::number).max().orElse(0);
    return changes.isEmpty()
        ? KeyState.NONE
        : new KeyState(lastNumber, changes.getLast(), SettingChange.NONE, List.of());
  }

  /// A member that lacks the cluster's data sets a value as it would during a partition.
  @Override
  KeyState stateBeforeSet(String key) throws KvStoreFailed, InterruptedException {
    // The first failure may have had another cause, such as a client's failover.
    for (boolean confirmed = !unread.isEmpty(); ; confirmed = true) {
      try {
        return state(key);
      } catch (KvStoreFailed e) {
        if (e.code() != ErrorCode.UNAVAILABLE || !GossipStore.isRunning(keys)) {
          throw e;
        } else if (confirmed) {
          return unread.computeIfAbsent(key, _ -> KeyState.NONE);
        }
      }
    }
  }

  @Override
  Optional<byte[]> value(String key, SettingChange change)
      throws KvStoreFailed, InterruptedException {
    return StoreCalls.get(keys, keyOf(key, change))
        .flatMap(GossipConfiguration::decode)
        .map(Version::value);
  }

  /// Validates and stores a change.
  @Override
  SettingChange propose(
      String key,
      KeyState state,
      boolean deletes,
      long restores,
      byte[] value,
      boolean enteredByHand,
      String author)
      throws KvStoreFailed, InterruptedException {
    SettingGroup localSettings = settingsByKey.get(key);
    Refusal refusal =
        localSettings == null || deletes
            ? Refusal.NONE
            : localSettings.validate(value, enteredByHand, CALLBACK_TIMEOUT);
    if (!refusal.isEmpty()) {
      throw ConfigurationSession.refused(key, member(), refusal.sentence());
    }
    long millis = Math.max(scheduler.currentMillis(), state.current().atMillis() + 1);
    long id = scheduler.random().nextLong(1, Long.MAX_VALUE);
    SettingChange change =
        new SettingChange(state.decided() + 1, id, author, millis, deletes, restores, "", "");
    KvMutation put = new KvOp.Put(keyOf(key, change), CODEC.encode(new Stored(key, change, value)));
    var _ = StoreCalls.await(keys.execute(put), KvAnswer.Stored.class);
    if (unread.replace(key, new KeyState(change.number(), change, SettingChange.NONE, List.of()))
        == null) {
      trimHistory(key);
    } else if (localSettings != null) {
      boolean _ =
          control()
              .run(
                  () ->
                      follower.applyUnlessWatched(new Version(key, change, value), localSettings));
    }
    if (localSettings != null) {
      localSettings.awaitApplied(millis, CALLBACK_TIMEOUT);
    }
    return change;
  }

  private void trimHistory(String key) throws InterruptedException {
    try {
      int _ = keepNewest(key, HISTORY_MAX);
    } catch (KvStoreFailed _) {
      // Ignore the failure. The change is already in effect, and the next change will trim the
      // history.
    }
  }

  /// Removes all but the newest change. That change stays even if it is a deletion, because it must
  /// override older changes that gossip has not delivered yet.
  @Override
  public int purge(String key) throws KvStoreFailed, InterruptedException {
    return keepNewest(key, 1);
  }

  /// Deletes all but the newest `keepCount` changes of a key.
  ///
  /// @return the number of removed changes
  private int keepNewest(String key, int keepCount) throws KvStoreFailed, InterruptedException {
    List<Version> changes = history(key);
    int removed = Math.max(0, changes.size() - keepCount);
    if (removed > 0) {
      byte[] oldestKept = keyOf(key, changes.get(removed).change());
      KvMutation delete = new KvOp.Delete(new KeyRange(Bytes.utf8(prefix(key)), oldestKept));
      var _ = StoreCalls.await(keys.execute(delete), KvAnswer.Deleted.class);
    }
    return removed;
  }

  @Override
  public void close() {
    session.close();
  }

  private static String prefix(String key) {
    return GossipStore.SETTINGS + NamedRules.escaped(key) + "/";
  }

  private static byte[] keyOf(String key, SettingChange change) {
    HexFormat hex = HexFormat.of();
    return Bytes.utf8(
        prefix(key) + hex.toHexDigits(change.atMillis()) + "-" + hex.toHexDigits(change.id()));
  }

  /// Decodes a stored change.
  ///
  /// @return empty if the key was deleted, or a user has overwritten it with other bytes
  private static Optional<Version> decode(KvItem item) {
    try {
      Stored stored = CODEC.decode(item.value());
      return Optional.of(new Version(stored.name, stored.change, stored.value))
          .filter(each -> Arrays.equals(item.key(), keyOf(each.key(), each.change())));
    } catch (MalformedFrame _) {
      return Optional.empty();
    }
  }

  /// Watches the stored changes, and passes each key's latest change to this program's settings.
  /// Used only by the thread that runs the watch.
  private final class Follower implements Duty {
    private final NavigableMap<byte[], Version> versions = new TreeMap<>(Arrays::compareUnsigned);
    private final Set<String> changed = new TreeSet<>();
    private final Map<String, SettingChange> lastApplied = new TreeMap<>();

    /// Applies this program's own change while the watch has not begun.
    void applyUnlessWatched(Version own, SettingGroup group) {
      if (!lastApplied.containsKey(own.key())) {
        group.apply(own.change().atMillis(), own.value());
      }
    }

    @Override
    public void onKey(KvItem item) {
      Optional.ofNullable(versions.remove(item.key())).ifPresent(gone -> changed.add(gone.key()));
      decode(item)
          .ifPresent(
              version -> {
                versions.put(item.key(), version);
                changed.add(version.key());
              });
    }

    @Override
    public void review(long nowNanos, Writes writes) {
      for (String key : changed) {
        SettingGroup group = settingsByKey.get(key);
        // Find the key's newest change. "~" sorts after every hexadecimal digit.
        var newest = versions.lowerEntry(Bytes.utf8(prefix(key) + "~"));
        Version last =
            newest != null && newest.getValue().key().equals(key)
                ? newest.getValue()
                : new Version(key, SettingChange.NONE, new byte[0]);
        if (group != null && !last.change().equals(lastApplied.put(key, last.change()))) {
          group.apply(last.change().atMillis(), last.change().hasValue() ? last.value() : null);
        }
      }
      changed.clear();
    }
  }
}

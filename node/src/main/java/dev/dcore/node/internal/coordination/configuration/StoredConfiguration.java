package dev.dcore.node.internal.coordination.configuration;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.recipes.configuration.ConfigurationKeys;
import dev.dcore.kernel.internal.recipes.configuration.KeyState;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.SettingChange;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.node.Configuration;
import dev.dcore.node.internal.context.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The cluster's shared configuration, kept in a linearizable store and accessed through one
/// session. Each key has a history of numbered changes, and a state record that names the change in
/// effect.
public final class StoredConfiguration extends VersionedConfiguration {
  private final ConfigurationSession session;
  private final KvStore keys;

  StoredConfiguration(ConfigurationSession session) {
    super(session.member(), StoreLimits.DEFAULT.valueBytesMax());
    this.session = session;
    this.keys = session.store().store();
  }

  /// Opens the configuration with a new session, which is closed together with it.
  public static Configuration open(KvStore keys, String member, Scheduler scheduler) {
    return new StoredConfiguration(
        new ConfigurationSession(new LinearizableStore(keys, member), member, scheduler, false));
  }

  @Override
  FollowedKeys followed() {
    return session.followed();
  }

  @Override
  List<Version> deleted() throws KvStoreFailed, InterruptedException {
    List<Version> deleted = new ArrayList<>();
    for (KvItem item : StoreCalls.list(keys, ConfigurationKeys.ALL.from())) {
      ConfigurationKeys stored = ConfigurationKeys.parse(item.key());
      if (stored != null && stored.isState()) {
        SettingChange current = decode(KeyState.CODEC, item, KeyState.NONE).current();
        deleted.add(new Version(stored.name(), current, new byte[0]));
      }
    }
    deleted.removeIf(each -> each.change().hasValue());
    return deleted;
  }

  @Override
  public Optional<Version> get(String key) throws KvStoreFailed, InterruptedException {
    check(key);
    // The state and the value are read separately, so retry if the value was removed in between.
    while (true) {
      SettingChange current = state(key).current();
      if (!current.hasValue()) {
        return Optional.empty();
      }
      Optional<byte[]> value = value(key, current);
      if (value.isPresent()) {
        return Optional.of(new Version(key, current, value.get()));
      }
    }
  }

  @Override
  public List<Version> list() throws KvStoreFailed, InterruptedException {
    Map<String, SettingChange> current = new TreeMap<>();
    Map<String, byte[]> values = new TreeMap<>();
    for (KvItem item : StoreCalls.list(keys, ConfigurationKeys.ALL.from())) {
      ConfigurationKeys stored = ConfigurationKeys.parse(item.key());
      if (stored != null && stored.isState()) {
        SettingChange change = decode(KeyState.CODEC, item, KeyState.NONE).current();
        if (change.hasValue()) {
          current.put(stored.name(), change);
        }
      } else if (stored != null
          && stored.isValue()
          && current.getOrDefault(stored.name(), SettingChange.NONE).number() == stored.number()) {
        values.put(stored.name(), item.value());
      }
    }
    List<Version> versions = new ArrayList<>();
    for (Map.Entry<String, SettingChange> each : current.entrySet()) {
      byte[] value = values.get(each.getKey());
      if (value == null) {
        get(each.getKey()).ifPresent(versions::add); // The key changed during the scan.
      } else {
        versions.add(new Version(each.getKey(), each.getValue(), value));
      }
    }
    return versions;
  }

  @Override
  public List<Version> history(String key) throws KvStoreFailed, InterruptedException {
    Map<Long, SettingChange> changes = new TreeMap<>();
    Map<Long, byte[]> values = new TreeMap<>();
    for (KvItem item : StoreCalls.list(keys, ConfigurationKeys.below(check(key)).from())) {
      ConfigurationKeys stored = ConfigurationKeys.parse(item.key());
      // Each change has two store keys: a "past" key with its metadata, and a key with its value.
      if (stored != null && stored.isPast()) {
        changes.put(stored.number(), decode(SettingChange.CODEC, item, SettingChange.NONE));
      } else if (stored != null && stored.isValue()) {
        values.put(stored.number(), item.value());
      }
    }
    return changes.values().stream()
        .map(each -> new Version(key, each, values.getOrDefault(each.number(), new byte[0])))
        .toList();
  }

  @Override
  KeyState state(String key) throws KvStoreFailed, InterruptedException {
    return StoreCalls.get(keys, ConfigurationKeys.state(key))
        .map(item -> decode(KeyState.CODEC, item, KeyState.NONE))
        .orElse(KeyState.NONE);
  }

  /// Decodes a stored value, or returns `fallback` if the value is malformed.
  private static <T> T decode(RecordCodec<T> codec, KvItem item, T fallback) {
    try {
      return codec.decode(item.value());
    } catch (MalformedFrame _) {
      return fallback;
    }
  }

  @Override
  Optional<byte[]> value(String key, SettingChange change)
      throws KvStoreFailed, InterruptedException {
    return StoreCalls.get(keys, ConfigurationKeys.value(key, change.number())).map(KvItem::value);
  }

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
    return session.propose(key, state, deletes, restores, value, enteredByHand, author);
  }

  /// Removes a key's history, and returns the number of removed changes. If the key has no value
  /// and no program uses it, its state record is removed too, so the numbering of its changes
  /// starts over.
  @Override
  public int purge(String key) throws KvStoreFailed, InterruptedException {
    byte[] stateKey = ConfigurationKeys.state(check(key));
    Optional<KvItem> stored = StoreCalls.get(keys, stateKey);
    if (stored.isEmpty()) {
      return 0;
    }
    KeyState state = decode(KeyState.CODEC, stored.get(), KeyState.NONE);
    List<ConfigurationKeys> subkeys =
        StoreCalls.list(keys, ConfigurationKeys.below(key).from()).stream()
            .flatMap(item -> Stream.ofNullable(ConfigurationKeys.parse(item.key())))
            .toList();
    boolean unused =
        !state.current().hasValue()
            && state.proposed().number() == 0
            && subkeys.stream()
                .allMatch(each -> each.isPast() || each.isValue() || session.isResigning(each));
    List<KvOp> steps = new ArrayList<>();
    int changes = 0;
    for (ConfigurationKeys each : subkeys) {
      if (each.isPast() && (unused || each.number() != state.current().number())) {
        steps.add(KvOp.Delete.of(ConfigurationKeys.past(key, each.number())));
        steps.add(KvOp.Delete.of(ConfigurationKeys.value(key, each.number())));
        changes++;
      }
    }
    if (unused) {
      steps.add(KvOp.Delete.of(stateKey));
    }
    List<KvCompare> unchanged = List.of(KvCompare.revisionIs(stateKey, stored.get().revision()));
    KvMutation purge = new KvMutation.Txn(unchanged, steps, List.of());
    if (!StoreCalls.await(keys.execute(purge), KvAnswer.Decided.class).succeeded()) {
      throw new KvStoreFailed(ErrorCode.CONFLICT, "\"" + key + "\" is being changed; try again");
    }
    return changes;
  }

  CompletableFuture<List<Occupancy>> occupancy() {
    return session.occupancy();
  }

  @Override
  public void close() {
    session.store().close();
  }
}

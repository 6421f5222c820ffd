package dev.dcore.node.configuration;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.configuration.Change;
import dev.dcore.kernel.configuration.ConfigurationKeys;
import dev.dcore.kernel.configuration.KeyState;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.node.Configuration;
import dev.dcore.node.Setting;
import dev.dcore.node.base.Names;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.versions.UnknownFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// The configuration in a linearizable store, read and changed through one session.
public final class StoredConfiguration extends Configuration {
  private final ConfigurationSession session;
  private final KvStore keys;

  StoredConfiguration(ConfigurationSession session) {
    this.session = session;
    this.keys = session.store().store();
  }

  /// Opens the configuration in a session of its own.
  public static Configuration open(KvStore keys, String member, Scheduler scheduler) {
    return new StoredConfiguration(
        new ConfigurationSession(new LinearizableStore(keys, member), member, scheduler));
  }

  @Override
  public <T> Setting<T> setting(
      String key, Class<T> type, T initial, Function<T, String> validator) {
    return new CachedSetting<>(this, session.follow(check(key), type, initial, validator));
  }

  @Override
  public Optional<Version> get(String key) throws KvStoreFailed, InterruptedException {
    check(key);
    while (true) {
      Change current = state(key).current();
      if (!current.hasValue()) {
        return Optional.empty();
      }
      byte[] stored = ConfigurationKeys.value(key, current.number());
      Optional<KvItem> value = StoreCalls.get(keys, stored);
      if (value.isPresent()) {
        return Optional.of(new Version(key, current, value.get().value()));
      }
    }
  }

  @Override
  public List<Version> list() throws KvStoreFailed, InterruptedException {
    Map<String, Change> current = new TreeMap<>();
    Map<String, byte[]> values = new TreeMap<>();
    for (KvItem item : StoreCalls.list(keys, ConfigurationKeys.ALL.from())) {
      ConfigurationKeys stored = ConfigurationKeys.parse(item.key());
      if (stored != null && stored.isState()) {
        Change change = decode(KeyState.CODEC, item, KeyState.NONE).current();
        if (change.hasValue()) {
          current.put(stored.name(), change);
        }
      } else if (stored != null
          && stored.isValue()
          && current.getOrDefault(stored.name(), Change.NONE).number() == stored.number()) {
        values.put(stored.name(), item.value());
      }
    }
    List<Version> all = new ArrayList<>();
    for (Map.Entry<String, Change> each : current.entrySet()) {
      byte[] value = values.get(each.getKey());
      if (value == null) {
        get(each.getKey()).ifPresent(all::add); // It was changed while others were read.
      } else {
        all.add(new Version(each.getKey(), each.getValue(), value));
      }
    }
    return all;
  }

  @Override
  public List<Version> history(String key) throws KvStoreFailed, InterruptedException {
    Map<Long, Change> changes = new TreeMap<>();
    Map<Long, byte[]> values = new TreeMap<>();
    for (KvItem item : StoreCalls.list(keys, ConfigurationKeys.below(check(key)).from())) {
      ConfigurationKeys stored = ConfigurationKeys.parse(item.key());
      if (stored != null && stored.isPast()) {
        changes.put(stored.number(), decode(Change.CODEC, item, Change.NONE));
      } else if (stored != null && stored.isValue()) {
        values.put(stored.number(), item.value());
      }
    }
    return changes.values().stream()
        .map(each -> new Version(key, each, values.getOrDefault(each.number(), new byte[0])))
        .toList();
  }

  private KeyState state(String key) throws KvStoreFailed, InterruptedException {
    return StoreCalls.get(keys, ConfigurationKeys.state(key))
        .map(item -> decode(KeyState.CODEC, item, KeyState.NONE))
        .orElse(KeyState.NONE);
  }

  /// @param none for bytes that a user put there
  private static <T> T decode(RecordCodec<T> codec, KvItem item, T none) {
    try {
      return codec.decode(item.value());
    } catch (MalformedFrame _) {
      return none;
    }
  }

  @Override
  public Change set(String key, byte[] value) throws KvStoreFailed, InterruptedException {
    return set(key, value, session.member());
  }

  @Override
  public Change set(String key, byte[] value, String by)
      throws KvStoreFailed, InterruptedException {
    requireFits(value);
    return session.propose(key, state(check(key)), false, 0, value.clone(), true, by);
  }

  /// Sets a value that a program has encoded, and keeps the fields that its record lacks.
  void set(String key, byte[] written, SettingValues<?> values)
      throws KvStoreFailed, InterruptedException {
    requireFits(written);
    KeyState state = state(key);
    // If a later change has removed these bytes, the proposal fails.
    Optional<KvItem> stored =
        values.initial() instanceof Record && state.current().hasValue()
            ? StoreCalls.get(keys, ConfigurationKeys.value(key, state.current().number()))
            : Optional.empty();
    try {
      byte[] value = stored.isEmpty() ? written : values.replacing(stored.get().value(), written);
      requireFits(value);
      var _ = session.propose(key, state, false, 0, value, false, session.member());
    } catch (UnknownFields.WouldBeLost e) {
      throw new KvStoreFailed(
          ErrorCode.FAILED_PRECONDITION,
          "\"%s\" cannot be set, because %s: upgrade this program, or replace the value with Configuration.set"
              .formatted(key, e.getMessage()));
    }
  }

  private static void requireFits(byte[] value) throws KvStoreFailed {
    int most = StoreLimits.DEFAULT.valueBytesMax();
    if (value.length > most) {
      throw new KvStoreFailed(
          ErrorCode.LIMIT_EXCEEDED,
          "the value has " + value.length + " bytes; the limit is " + most);
    }
  }

  @Override
  public Optional<Change> delete(String key, String by) throws KvStoreFailed, InterruptedException {
    KeyState state = state(check(key));
    return state.current().hasValue()
        ? Optional.of(session.propose(key, state, true, 0, new byte[0], true, by))
        : Optional.empty();
  }

  @Override
  public Change rollback(String key, long to, String by)
      throws KvStoreFailed, InterruptedException {
    KeyState state = state(check(key));
    Change current = state.current();
    // After a rollback the next one goes further back.
    long before = current.restores() == 0 ? current.number() : current.restores();
    Version wanted =
        history(key).stream()
            .filter(each -> !each.change().isRefused())
            .filter(each -> to == 0 ? each.change().number() < before : is(each, to))
            .reduce((_, later) -> later)
            .orElseThrow(() -> new KvStoreFailed(ErrorCode.FAILED_PRECONDITION, nothing(key, to)));
    Change change = wanted.change();
    return session.propose(
        key, state, change.deletes(), change.number(), wanted.value(), false, by);
  }

  private static boolean is(Version version, long number) {
    return version.change().number() == number;
  }

  private static String nothing(String key, long to) {
    return to == 0
        ? "\"" + key + "\" has no earlier value"
        : "no change " + to + " of \"" + key + "\" took effect, or it is too old";
  }

  @Override
  public void close() {
    session.store().close();
  }

  private static String check(String key) {
    return Names.require("a key of the configuration", key);
  }
}

package dev.dcore.node;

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
import dev.dcore.node.configuration.ConfigurationSession;
import dev.dcore.node.context.Names;
import dev.dcore.node.context.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// Configuration that all members share. Any member can change any key. A change takes effect on
/// all members, unless a member that uses the key rejects it. Thread-safe.
///
/// ```java
/// record Limits(int rps) {}
/// Setting<Limits> limits =
///     node.configuration()
///         .setting("limits", Limits.class, new Limits(50), it -> it.rps() > 0 ? "" : "rps must be positive");
/// limits.get().rps();
/// ```
///
/// Blocking methods throw [KvStoreFailed], which says whether the call may have taken effect.
public final class Configuration implements AutoCloseable {
  private final ConfigurationSession session;
  private final KvStore keys;

  /// Opens the configuration in the given store. On a member or client, use [Dcore#configuration].
  ///
  /// @param keys the store; the caller closes it after closing this object
  /// @param member this program's name, as others see it
  public Configuration(KvStore keys, String member) {
    this(new ConfigurationSession(new LinearizableStore(keys, member), member, Scheduler.SYSTEM));
  }

  Configuration(ConfigurationSession session) {
    this.session = session;
    this.keys = session.store().store();
  }

  /// A current or past value of a key.
  ///
  /// @param change the change that set the value, or that proposed it and was rejected
  /// @param value empty if the change deleted the key; never modified
  public record Version(String key, Change change, byte[] value) {}

  // ----------------------------------------------------------------------------------- in programs

  /// Declares a key that this program uses, and returns a typed handle to it. From now on, values
  /// of any other type are rejected.
  ///
  /// @param type a record, `String`, `Integer`, `BigDecimal` or another number, `Boolean`, an enum,
  ///   `Duration`, `Instant`, `UUID` or `byte[]`. A field of a record may also be an `Optional`
  /// @param initial the default, used while the key has no value
  public <T> Setting<T> setting(String key, Class<T> type, T initial) {
    return setting(key, type, initial, _ -> "");
  }

  /// Like [#setting(String, Class, Object)], but also rejects values that fail validation. It waits
  /// briefly for the current value to become [known][Setting#known].
  ///
  /// @param validator returns one sentence that says why a value is invalid, or an empty string to
  ///   accept it
  public <T> Setting<T> setting(
      String key, Class<T> type, T initial, Function<T, String> validator) {
    return new Setting<>(this, session.follow(check(key), type, initial, validator));
  }

  // --------------------------------------------------------------------------------------- reading

  /// Returns the current value of a key, which every member has applied or is about to apply.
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

  /// Returns all keys that have a value, sorted by key.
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

  /// Returns the recent changes to a key, oldest first. The list includes rejected changes, and the
  /// change that is in effect.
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

  // -------------------------------------------------------------------------------------- changing

  /// Sets the value of a key.
  ///
  /// @param value up to 512 KiB
  /// @return the change, which has taken effect and is visible in this program's settings
  /// @throws ChangeRefused if a member rejects the value, or a concurrent change wins
  public Change set(String key, byte[] value) throws KvStoreFailed, InterruptedException {
    return set(key, value, session.member());
  }

  /// Like [#set(String, byte\[\])], with an explicit author.
  ///
  /// @param by the author to record in the history
  public Change set(String key, byte[] value, String by)
      throws KvStoreFailed, InterruptedException {
    int most = StoreLimits.DEFAULT.valueBytesMax();
    if (value.length > most) {
      throw new KvStoreFailed(
          ErrorCode.LIMIT_EXCEEDED,
          "the value has " + value.length + " bytes; the limit is " + most);
    }
    return session.propose(key, state(check(key)), false, 0, value.clone(), by);
  }

  /// Deletes the value of a key, so that programs fall back to their defaults.
  ///
  /// @param by as for [#set(String, byte\[\], String)]
  /// @return the change, or empty if the key had no value
  /// @throws ChangeRefused if a concurrent change wins
  public Optional<Change> delete(String key, String by) throws KvStoreFailed, InterruptedException {
    KeyState state = state(check(key));
    return state.current().hasValue()
        ? Optional.of(session.propose(key, state, true, 0, new byte[0], by))
        : Optional.empty();
  }

  /// Restores an earlier value. The rollback is validated like any other change.
  ///
  /// @param to the number of the change that set the value, or 0 for the previous value
  /// @param by as for [#set(String, byte\[\], String)]
  /// @throws ChangeRefused as for [#set(String, byte\[\])]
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
    return session.propose(key, state, change.deletes(), change.number(), wanted.value(), by);
  }

  private static boolean is(Version version, long number) {
    return version.change().number() == number;
  }

  private static String nothing(String key, long to) {
    return to == 0
        ? "\"" + key + "\" has no earlier value"
        : "no change " + to + " of \"" + key + "\" took effect, or it is too old";
  }

  /// Stops validating changes in this program. Its settings keep their last values.
  @Override
  public void close() {
    session.store().close();
  }

  private static String check(String key) {
    return Names.require("a key of the configuration", key);
  }
}

package dev.dcore.node.internal.coordination.configuration;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.recipes.configuration.KeyState;
import dev.dcore.kernel.store.SettingChange;
import dev.dcore.node.Configuration;
import dev.dcore.node.Setting;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.base.evolution.UnknownFields;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The base class of the [Configuration] implementations. It turns each `set`, `delete` and
/// `rollback` call into a numbered [SettingChange]. A subclass stores the changes, and decides
/// which one is in effect.
public abstract class VersionedConfiguration extends Configuration {
  private final String member;
  private final int valueBytesMax;

  /// Creates the configuration for one program.
  ///
  /// @param member the name by which other members know this program
  VersionedConfiguration(String member, int valueBytesMax) {
    this.member = member;
    this.valueBytesMax = valueBytesMax;
  }

  abstract FollowedKeys followed();

  /// Returns the keys that have no value, but still take space.
  abstract List<Version> deleted() throws KvStoreFailed, InterruptedException;

  abstract KeyState state(String key) throws KvStoreFailed, InterruptedException;

  /// Returns the state that a new value follows.
  KeyState stateBeforeSet(String key) throws KvStoreFailed, InterruptedException {
    return state(key);
  }

  /// Returns the value that a change has set, if it is still in the history.
  abstract Optional<byte[]> value(String key, SettingChange change)
      throws KvStoreFailed, InterruptedException;

  /// Proposes the next change after `state`, and waits for the decision. See
  /// [ConfigurationSession#propose].
  ///
  /// @param restores the number of the change to roll back to, or 0 if this is not a rollback
  /// @param enteredByHand whether a person may have typed `value`. If so, validators reject unknown
  ///   fields as typos.
  /// @param by the author of the change
  abstract SettingChange propose(
      String key,
      KeyState state,
      boolean deletes,
      long restores,
      byte[] value,
      boolean enteredByHand,
      String by)
      throws KvStoreFailed, InterruptedException;

  String member() {
    return member;
  }

  @Override
  public <T> Setting<T> setting(
      String key, Class<T> type, T initial, Function<T, String> validator) {
    return new CachedSetting<>(this, followed().follow(check(key), type, initial, validator));
  }

  @Override
  public SettingChange set(String key, byte[] value) throws KvStoreFailed, InterruptedException {
    return set(key, value, member);
  }

  @Override
  public SettingChange set(String key, byte[] value, String by)
      throws KvStoreFailed, InterruptedException {
    requireFits(value);
    return propose(
        key,
        stateBeforeSet(check(key)),
        /* deletes= */ false,
        0,
        value.clone(),
        /* enteredByHand= */ true,
        by);
  }

  /// Sets a value that this program has encoded. Stored fields that the program's record type lacks
  /// are preserved.
  void set(String key, byte[] encoded, SettingValues<?> values)
      throws KvStoreFailed, InterruptedException {
    requireFits(encoded);
    KeyState state = stateBeforeSet(key);
    // The stored value is missing if later changes have pushed it out of the history. That is
    // harmless: `state` is then outdated, so the proposal below fails with a conflict.
    Optional<byte[]> stored =
        values.initial() instanceof Record && state.current().hasValue()
            ? value(key, state.current())
            : Optional.empty();
    try {
      byte[] value = stored.isEmpty() ? encoded : values.replacing(stored.get(), encoded);
      requireFits(value);
      var _ =
          propose(key, state, /* deletes= */ false, 0, value, /* enteredByHand= */ false, member);
    } catch (UnknownFields.WouldBeLost e) {
      throw new KvStoreFailed(
          ErrorCode.FAILED_PRECONDITION,
          "\"%s\" cannot be set, because %s: upgrade this program, or replace the value with Configuration.set"
              .formatted(key, e.getMessage()));
    }
  }

  private void requireFits(byte[] value) throws KvStoreFailed {
    if (value.length > valueBytesMax) {
      throw new KvStoreFailed(
          ErrorCode.LIMIT_EXCEEDED,
          "the value has " + value.length + " bytes; the limit is " + valueBytesMax);
    }
  }

  @Override
  public Optional<SettingChange> delete(String key, String by)
      throws KvStoreFailed, InterruptedException {
    KeyState state = state(check(key));
    return state.current().hasValue()
        ? Optional.of(
            propose(key, state, /* deletes= */ true, 0, new byte[0], /* enteredByHand= */ true, by))
        : Optional.empty();
  }

  @Override
  public SettingChange rollback(String key, long to, String by)
      throws KvStoreFailed, InterruptedException {
    KeyState state = state(check(key));
    SettingChange current = state.current();
    // If `to` is 0, roll back to the previous value. When the current change is itself a rollback,
    // start from the change that it restored. Consecutive rollbacks then step further back instead
    // of undoing each other.
    long effectiveNumber = current.restores() == 0 ? current.number() : current.restores();
    Version target =
        history(key).stream()
            .filter(each -> !each.change().isRefused())
            .filter(
                each ->
                    to == 0
                        ? each.change().number() < effectiveNumber
                        : each.change().number() == to)
            .reduce((_, later) -> later)
            .orElseThrow(
                () -> new KvStoreFailed(ErrorCode.FAILED_PRECONDITION, noRollbackMessage(key, to)));
    SettingChange change = target.change();
    return propose(key, state, change.deletes(), change.number(), target.value(), false, by);
  }

  private static String noRollbackMessage(String key, long to) {
    return to == 0
        ? "\"" + key + "\" has no earlier value"
        : "change " + to + " of \"" + key + "\" was rejected, or is not in the history";
  }

  static String check(String key) {
    return Names.require("a key of the configuration", key);
  }
}

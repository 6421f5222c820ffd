package dev.dcore.kernel.internal.recipes.configuration;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.SettingChange;

/// Receives events about the cluster's shared configuration from the background task
/// [ConfigurationDuty]. The callbacks must not block.
///
/// A change to a key starts as a proposal. Every program that subscribes to the key validates the
/// new value and votes on it. The change takes effect only if all of them accept.
public interface ConfigurationListener {
  /// Asks the program to validate a proposed value. The program casts its vote by calling
  /// [ConfigurationDuty#judged].
  ///
  /// @param change the id of the change
  void judge(String key, long change, byte[] value);

  /// Reports the current value of a key to which the program subscribes.
  ///
  /// @param change the change that is now in effect. If it leaves the key without a value, `value`
  ///   is empty
  void changed(String key, SettingChange change, byte[] value);

  /// Reports that the program is only an observer of this key: it receives the key's values, but is
  /// not asked to validate them. This happens if it cannot write its votes, because it lacks
  /// permission or the store is full.
  default void observes(String key) {}

  /// Reports that a proposal has been decided.
  ///
  /// @param change the change that was accepted or refused. If its id differs from the proposal's
  ///   id, a competing change came first
  void decided(Proposal proposal, SettingChange change);

  /// Reports that writing a proposal failed. If the code is indeterminate, it may still take
  /// effect.
  void failed(Proposal proposal, ErrorCode code, String reason);
}

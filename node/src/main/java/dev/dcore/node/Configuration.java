package dev.dcore.node;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.store.SettingChange;
import dev.dcore.node.internal.base.Fakes;
import dev.dcore.node.internal.base.Implementation;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
/// A cluster that has neither a Raft group nor an external coordinator such as etcd shares its
/// state by gossip; see [Node#coordinator]. The guarantees are then weaker: only the program that
/// makes a change can reject it, the last of several concurrent changes wins, and a value is
/// limited to 29 KiB.
///
/// Blocking methods throw [KvStoreFailed], which says whether the call may have taken effect.
@Api
public class Configuration implements AutoCloseable {
  /// The implementation to delegate to. Null in a subclass, which overrides the methods instead.
  private final @Nullable Configuration delegate;

  /// Opens the configuration in the given store. On a member or client, use [Dcore#configuration].
  ///
  /// @param keys the store; the caller closes it after closing this object
  /// @param member this program's name, as others see it
  public Configuration(KvStore keys, String member) {
    delegate = Implementation.of(NodeProvider.class).configuration(keys, member);
  }

  /// Constructor for the implementation and for test fakes. A fake overrides only the methods that
  /// it needs.
  protected Configuration() {
    delegate = null;
  }

  /// A current or past value of a key.
  ///
  /// @param change the change that set the value, or the rejected change that proposed it
  /// @param value the value, or an empty array if the change deleted the key. The array is never
  ///   modified
  public record Version(String key, SettingChange change, byte[] value) {}

  // -------------------------------------------------------------------------------- typed settings

  /// Declares a key that this program uses, and returns a typed handle to it. From now on, values
  /// of any other type are rejected.
  ///
  /// @param type a record, `String`, `Integer`, `BigDecimal` or another number, `Boolean`, an enum,
  ///   `Duration`, `Instant`, `UUID` or `byte[]`. A field of a record may also be an `Optional`
  /// @param defaultValue the default, used while the key is known to have no value
  public <T> Setting<T> setting(String key, Class<T> type, T defaultValue) {
    return setting(key, type, defaultValue, _ -> "");
  }

  /// Like [#setting(String, Class, Object)], but also rejects values that fail validation. It waits
  /// up to 5 seconds for the store, and then leaves the waiting to [Setting#get].
  ///
  /// @param validator a function that returns one sentence explaining why a value is invalid, or an
  ///   empty string if it is valid
  public <T> Setting<T> setting(
      String key, Class<T> type, T defaultValue, Function<T, String> validator) {
    return delegate().setting(key, type, defaultValue, validator);
  }

  // --------------------------------------------------------------------------------------- reading

  /// Returns the current value of a key, which every member has applied or is about to apply.
  public Optional<Version> get(String key) throws KvStoreFailed, InterruptedException {
    return delegate().get(key);
  }

  /// Returns all keys that have a value, sorted by key.
  public List<Version> list() throws KvStoreFailed, InterruptedException {
    return delegate().list();
  }

  /// Returns the recent changes to a key, oldest first. The list includes rejected changes, and the
  /// change that is in effect.
  public List<Version> history(String key) throws KvStoreFailed, InterruptedException {
    return delegate().history(key);
  }

  // -------------------------------------------------------------------------------------- changing

  /// Sets the value of a key.
  ///
  /// @param value up to 512 KiB
  /// @return the change, which has taken effect and is visible in this program's settings
  /// @throws ChangeRefused if a member rejects the value, or a concurrent change wins
  public SettingChange set(String key, byte[] value) throws KvStoreFailed, InterruptedException {
    return delegate().set(key, value);
  }

  /// Like [#set(String, byte\[\])], with an explicit author.
  ///
  /// @param author the author to record in the history
  public SettingChange set(String key, byte[] value, String author)
      throws KvStoreFailed, InterruptedException {
    return delegate().set(key, value, author);
  }

  /// Deletes the value of a key, so that programs fall back to their defaults. If the store is full
  /// or a quota is exhausted, this also removes the key's history.
  ///
  /// @param author the author to record in the history
  /// @return the change, or empty if the key had no value
  /// @throws ChangeRefused if a concurrent change wins
  public Optional<SettingChange> delete(String key, String author)
      throws KvStoreFailed, InterruptedException {
    return delegate().delete(key, author);
  }

  /// Permanently removes a key's history, and keeps its current value. After [#delete], this frees
  /// the space of a key that no program uses.
  ///
  /// @return the number of removed changes
  public int purge(String key) throws KvStoreFailed, InterruptedException {
    return delegate().purge(key);
  }

  /// Restores an earlier value. The rollback is validated like any other change.
  ///
  /// @param changeNumber the number of the change that set the value, or 0 for the previous value
  /// @param author the author to record in the history
  /// @throws ChangeRefused if a member rejects the value, or a concurrent change wins
  public SettingChange rollback(String key, long changeNumber, String author)
      throws KvStoreFailed, InterruptedException {
    return delegate().rollback(key, changeNumber, author);
  }

  /// Stops validating changes in this program. Its settings keep their last values.
  @Override
  public void close() {
    if (delegate != null) {
      delegate.close();
    }
  }

  private Configuration delegate() {
    if (delegate == null) {
      throw Fakes.notOverridden(this);
    }
    return delegate;
  }
}

package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.configuration.SettingState;
import java.io.IOException;
import java.util.function.Consumer;

/// A key of the [Configuration] with a type. Thread-safe.
public final class Setting<T> {
  private final Configuration configuration;
  private final SettingState<T> state;

  Setting(Configuration configuration, SettingState<T> state) {
    this.configuration = configuration;
    this.state = state;
  }

  /// The value that is in effect, from this program's memory.
  public T get() {
    return state.value();
  }

  /// Whether this program has heard from the store what the key has. Until then, as in a cluster
  /// without a majority, [#get] returns the default, whatever is stored.
  public boolean known() {
    return state.known();
  }

  /// Why this program does not use the value that is in effect, or empty. Either the value is not
  /// [known][#known] yet; or it was set before this program started, which refuses it and keeps the
  /// last good value or the default.
  public String problem() {
    return state.problem();
  }

  /// Changes it for all members. Afterwards [#get] returns this value, or a later one.
  ///
  /// @throws ChangeRefused when a member refuses it, or another change came first
  public void set(T next) throws KvStoreFailed, InterruptedException {
    try {
      var _ = configuration.set(state.key(), state.encode(next));
    } catch (IOException e) {
      throw new KvStoreFailed(
          ErrorCode.INVALID_ARGUMENT, "the value cannot be written: " + e.getMessage());
    }
  }

  /// Calls the listener with the value as it is, and after each change, one call at a time.
  ///
  /// @return ends the subscription
  public Subscription onChange(Consumer<T> listener) {
    return state.onChange(listener);
  }
}

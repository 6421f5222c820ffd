package dev.dcore.node.internal.coordination.configuration;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Setting;
import dev.dcore.node.Subscription;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// A setting whose value is cached in a [SettingState].
public final class CachedSetting<T> extends Setting<T> {
  private final VersionedConfiguration configuration;
  private final SettingState<T> state;
  private final Set<Subscription> subscriptions = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean released = new AtomicBoolean();

  CachedSetting(VersionedConfiguration configuration, SettingState<T> state) {
    this.configuration = configuration;
    this.state = state;
  }

  @Override
  public T get() {
    if (!state.known()) {
      configuration.followed().awaitAnswer(state);
    }
    return state.value();
  }

  @Override
  public boolean known() {
    return state.known();
  }

  @Override
  public String problem() {
    return state.problem();
  }

  @Override
  public void set(T next) throws KvStoreFailed, InterruptedException {
    try {
      configuration.set(state.key(), state.values().writeExactly(next), state.values());
    } catch (IOException e) {
      throw new KvStoreFailed(
          ErrorCode.INVALID_ARGUMENT, "the value cannot be written: " + e.getMessage());
    }
  }

  @Override
  public Subscription onChange(Consumer<T> listener) {
    Subscription subscription = state.onChange(listener);
    subscriptions.add(subscription);
    if (released.get()) {
      subscription.close();
    }
    return () -> {
      subscriptions.remove(subscription);
      subscription.close();
    };
  }

  @Override
  public void release() {
    if (released.compareAndSet(false, true)) {
      subscriptions.forEach(Subscription::close);
      configuration.followed().release(state);
    }
  }
}

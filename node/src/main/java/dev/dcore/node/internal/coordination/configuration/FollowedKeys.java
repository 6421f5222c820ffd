package dev.dcore.node.internal.coordination.configuration;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.node.internal.context.Scheduler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The keys for which a program has settings that it has not released. Thread-safe.
final class FollowedKeys {
  private final Scheduler scheduler;
  private final LinearizableStore session;
  private final Function<String, byte[]> storeKey;
  private final Consumer<String> onFirst;
  private final Consumer<String> onLast;
  private final Map<String, SettingGroup> groups = new ConcurrentHashMap<>();

  /// Why the node has stopped, or null unless it has failed. Guarded by this.
  private @Nullable String failure;

  /// The two callbacks alternate for each key, and must not block.
  ///
  /// @param storeKey returns a key of the store that needs the same rights as the setting
  /// @param onFirst called when a key gets its first setting
  /// @param onLast called when its last setting is released
  FollowedKeys(
      Scheduler scheduler,
      LinearizableStore session,
      Function<String, byte[]> storeKey,
      Consumer<String> onFirst,
      Consumer<String> onLast) {
    this.scheduler = scheduler;
    this.session = session;
    this.storeKey = storeKey;
    this.onFirst = onFirst;
    this.onLast = onLast;
  }

  @Nullable SettingGroup get(String key) {
    return groups.get(key);
  }

  /// Declares a setting, and waits briefly for its value.
  <T> SettingState<T> follow(String key, Class<T> type, T initial, Function<T, String> validator) {
    SettingState<T> setting =
        new SettingState<>(
            task -> run(key, task), key, new SettingValues<>(type, initial), validator);
    SettingGroup group;
    synchronized (this) {
      boolean first = !groups.containsKey(key);
      group =
          groups.computeIfAbsent(
              key, _ -> new SettingGroup(key, scheduler, session, storeKey.apply(key)));
      setting = group.add(setting);
      if (first) {
        onFirst.accept(key);
      }
      if (failure != null) {
        group.onNodeFailed(failure);
      }
    }
    group.awaitBriefly(setting);
    return setting;
  }

  void awaitAnswer(SettingState<?> setting) {
    SettingGroup group = groups.get(setting.key());
    if (group != null) {
      group.awaitAnswer(setting);
    }
  }

  synchronized void onNodeFailed(String reason) {
    failure = reason;
    groups.values().forEach(group -> group.onNodeFailed(reason));
  }

  synchronized void release(SettingState<?> setting) {
    SettingGroup group = groups.get(setting.key());
    if (group != null && group.release(setting)) {
      groups.remove(setting.key());
      onLast.accept(setting.key());
    }
  }

  private void run(String key, Runnable task) {
    SettingGroup group = groups.get(key);
    if (group != null) {
      group.run(task);
    }
  }
}

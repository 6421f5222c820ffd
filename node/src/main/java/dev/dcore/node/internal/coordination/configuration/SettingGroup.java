package dev.dcore.node.internal.coordination.configuration;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Groups the settings that this program has opened for the same configuration key. It runs their
/// validators and listeners one call at a time, in order.
final class SettingGroup {
  private static final Logger LOG = LoggerFactory.getLogger(SettingGroup.class);

  /// How long a declaration waits for the value. A healthy store answers within milliseconds.
  private static final Duration INITIAL_VALUE_TIMEOUT = Duration.ofSeconds(5);

  /// How often a wait for the store checks whether it is still worth waiting.
  private static final Duration RECHECK = Duration.ofSeconds(1);

  private static final String DENIED = "this token may not read it";

  private final String key;
  private final Scheduler scheduler;
  private final LinearizableStore session;
  private final KvQuery.Get anyRead;
  private final List<SettingState<?>> settings = new CopyOnWriteArrayList<>();

  /// The thread that is currently running a validator or listener, or null.
  private volatile @Nullable Thread callbackThread;

  // Completes when the most recently queued task has run. This field and those below are guarded by
  // `this`.
  private CompletableFuture<Void> lastTask = CompletableFuture.completedFuture(null);
  private final Map<SettingState<?>, Long> handles = new HashMap<>();
  private boolean known;
  private long lastChange;
  private byte @Nullable [] value;

  /// The number of the latest change that has been applied to the settings.
  private long applied;

  /// @param storeKey a key of the store that needs the same rights as the setting
  SettingGroup(String key, Scheduler scheduler, LinearizableStore session, byte[] storeKey) {
    this.session = session;
    this.anyRead = new KvQuery.Get(storeKey, 0);
    this.scheduler = scheduler;
    this.key = key;
  }

  /// Counts a new handle, and returns its state. Handles with equal declarations share one state.
  @SuppressWarnings("unchecked") // Equal declarations have the same type.
  synchronized <T> SettingState<T> add(SettingState<T> declared) {
    SettingState<?> setting =
        settings.stream().filter(declared::isDeclaredLike).findFirst().orElse(declared);
    if (handles.merge(setting, 1L, Long::sum) == 1) {
      start(setting);
    }
    return (SettingState<T>) setting;
  }

  /// Undoes one [#add], and returns whether the group is now empty.
  synchronized boolean release(SettingState<?> setting) {
    if (handles.computeIfPresent(setting, (_, count) -> count == 1 ? null : count - 1) == null) {
      settings.remove(setting);
    }
    notifyAll();
    return settings.isEmpty();
  }

  private void start(SettingState<?> setting) {
    settings.add(setting);
    if (known) {
      long change = lastChange;
      byte[] current = value;
      run(() -> applyTo(List.of(setting), change, current));
    }
  }

  /// Whether the key's value has been loaded from the store.
  synchronized boolean isKnown() {
    return known;
  }

  /// Runs user code after all earlier tasks for this key.
  synchronized void run(Runnable task) {
    lastTask =
        lastTask.thenRunAsync(
            () -> {
              callbackThread = Thread.currentThread();
              try {
                task.run();
              } catch (Throwable e) {
                LOG.warn("a validator or listener of the setting \"{}\" failed", key, e);
              } finally {
                callbackThread = null;
              }
            },
            scheduler);
  }

  /// Validates a proposed value asynchronously, and passes the first error, or `Refusal.NONE`, to
  /// the callback.
  ///
  /// @param typedByHand whether a person may have typed the value. If so, an unknown field is
  ///   rejected as a typo, unless the current value already has it
  void validateAsync(byte[] proposed, boolean typedByHand, Consumer<Refusal> callback) {
    run(() -> callback.accept(runValidators(proposed, typedByHand)));
  }

  /// Like [#validateAsync], but waits for the result. It is safe to call from a listener of this
  /// key.
  Refusal validate(byte[] proposed, boolean typedByHand, Duration maxWait)
      throws InterruptedException {
    if (Thread.currentThread().equals(callbackThread)) {
      return runValidators(proposed, typedByHand);
    }
    CompletableFuture<Refusal> result = new CompletableFuture<>();
    validateAsync(proposed, typedByHand, result::complete);
    try {
      return scheduler.timeout(result, maxWait).get();
    } catch (ExecutionException _) {
      return new Refusal(ErrorCode.TIMEOUT, "its validator did not answer in time");
    }
  }

  private Refusal runValidators(byte[] proposed, boolean typedByHand) {
    return settings.stream()
        .map(each -> each.validate(proposed, typedByHand))
        .filter(each -> !each.isEmpty())
        .findFirst()
        .orElse(Refusal.NONE);
  }

  /// Applies a new value to all settings, and then calls their listeners.
  ///
  /// @param change the change's number, or any other value that orders the changes
  /// @param next the new value, or null if the key is unset
  synchronized void apply(long change, byte @Nullable [] next) {
    known = true;
    lastChange = change;
    value = next;
    List<SettingState<?>> declared = List.copyOf(settings);
    run(() -> applyTo(declared, change, next));
  }

  private void applyTo(List<SettingState<?>> declared, long change, byte @Nullable [] next) {
    // A watch omits the keys that the token may not read, so no trace of a key proves nothing yet.
    boolean readable = next != null || change != 0 || confirmReadable();
    List<SettingState<?>> changed =
        declared.stream()
            .filter(each -> readable && settings.contains(each) && each.apply(next))
            .toList();
    onApplied(change); // Before the listeners, which may be slow.
    changed.forEach(SettingState::notifyListeners);
  }

  /// Waits until the store allows or denies a read of the key. Returns false also if it is closed.
  private boolean confirmReadable() {
    try {
      while (!session.isClosed() && !settings.isEmpty()) {
        try {
          var _ = session.store().ask(anyRead, ReadLevel.LOCAL).get();
          return true;
        } catch (ExecutionException e) {
          if (ErrorCode.of(e.getCause()) == ErrorCode.PERMISSION_DENIED) {
            onDenied();
            return false;
          }
          scheduler.sleep(RECHECK);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  private synchronized void onDenied() {
    settings.forEach(each -> each.refuse(DENIED));
    notifyAll();
  }

  /// Ends the waits of the settings that have no value, since none can arrive now.
  synchronized void onNodeFailed(String reason) {
    settings.stream().filter(each -> !each.known()).forEach(each -> each.refuse(reason));
    notifyAll();
  }

  private synchronized void onApplied(long change) {
    applied = change;
    notifyAll();
  }

  /// Waits until the settings reflect this change or a later one. Returns immediately if called
  /// from a listener of this key, because the change cannot be applied until that listener returns.
  void awaitApplied(long change, Duration maxWait) throws InterruptedException {
    if (Thread.currentThread().equals(callbackThread)) {
      return;
    }
    if (!scheduler.await(this, maxWait.toNanos(), () -> applied >= change || settings.isEmpty())) {
      LOG.warn(
          "change {} to \"{}\" is committed, but this program has not applied it yet", change, key);
    }
  }

  /// Waits briefly for the store's answer, so that a new setting normally votes on the next change.
  void awaitBriefly(SettingState<?> setting) {
    try {
      if (!awaitAnswer(setting, INITIAL_VALUE_TIMEOUT)) {
        LOG.warn("the store has not answered for the setting \"{}\": its readers will wait", key);
        // If the token may read no setting at all, the watch never begins.
        var _ =
            session
                .store()
                .ask(anyRead, ReadLevel.LOCAL)
                .whenComplete(
                    (_, failure) -> {
                      if (failure != null && ErrorCode.of(failure) == ErrorCode.PERMISSION_DENIED) {
                        onDenied();
                      }
                    });
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits for the store's answer as long as one can come, or until the thread is interrupted.
  void awaitAnswer(SettingState<?> setting) {
    try {
      boolean over = false;
      while (!over) {
        over = awaitAnswer(setting, RECHECK) || session.isClosed();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns false on a timeout. A callback of this key does not wait: it holds up the answer.
  private boolean awaitAnswer(SettingState<?> setting, Duration maxWait)
      throws InterruptedException {
    return Thread.currentThread().equals(callbackThread)
        || scheduler.await(
            this, maxWait.toNanos(), () -> setting.isAnswered() || !settings.contains(setting));
  }
}

package dev.dcore.io.coordinators;

import dev.dcore.kernel.internal.recipes.locks.Claim;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Passes a lock between contenders in the same process, without waiting for the store to delete
/// the previous holder's key. Each contender is a [Claim], which has one key in the lock's queue.
/// Confined to the [SessionLoop].
///
/// Invariant: only a contender that held the lock exclusively hands it over, and only to its direct
/// successor in the store's queue. This is safe because nobody was queued ahead of the holder, so
/// the successor is now first. Contenders in other processes keep waiting, because the successor's
/// key has been in the store all along.
///
/// A released permit is reported to all local contenders for that semaphore, which stop counting
/// its key. Older contenders in other processes keep their rank, so none of them is overtaken.
final class LocalHandovers {
  /// How long a waiter expects a local handover before it also opens a watch in the store. The
  /// delay saves the cost of a watch in the common case. The watch is still needed if the
  /// predecessor gives up without holding the lock, or an operator deletes the predecessor's key.
  static final Duration WATCH_DELAY = Duration.ofMillis(20);

  /// Maximum number of former holders to remember after they release the lock. Responses can be
  /// reordered, so a waiter may learn who its predecessor is only after that release. If the
  /// predecessor has been forgotten by then, the waiter falls back to watching the store.
  private static final int RELEASED_MAX = 64;

  private final Map<String, Predecessor> byKey = new HashMap<>();
  private final Deque<String> released = new ArrayDeque<>();

  /// The contenders for each semaphore, by the start of its range and then by their keys.
  private final Map<String, Map<byte[], ProtocolRunner>> bySemaphore = new HashMap<>();

  /// A contender for an exclusive lock, with the callbacks of the waiters directly behind it.
  static final class Predecessor {
    private final Set<Runnable> successors = new LinkedHashSet<>();
    private final Claim claim;
    private boolean released;

    private Predecessor(Claim claim) {
      this.claim = claim;
    }

    /// Runs `handOver` once this contender has held and released the lock, if the waiter is its
    /// direct successor.
    ///
    /// @return an action that cancels the wait
    Runnable await(Claim waiter, Runnable handOver) {
      Runnable successor =
          () -> {
            if (waiter.follows(claim)) {
              handOver.run();
            }
          };
      successors.add(successor);
      if (released) {
        successor.run();
      }
      return () -> successors.remove(successor);
    }
  }

  /// Tracks a claim until it ends, unless it is a reader. A reader waits only for writers, so it
  /// can be recognised by its own key being outside `place.ahead()`, the range of keys that it
  /// waits for.
  void add(Claim claim, ProtocolRunner runner) {
    Claim.Place place = claim.place();
    if (!place.ahead().contains(place.key())) {
      return;
    }
    if (place.isRanked()) {
      addToSemaphore(place, runner);
      return;
    }
    String key = Names.text(place.key());
    Predecessor contender = new Predecessor(claim);
    byKey.put(key, contender);
    runner.onEnd(() -> onEnded(key, contender));
    var _ =
        runner.released.thenRun(
            () -> {
              contender.released = true;
              List.copyOf(contender.successors).forEach(Runnable::run);
            });
  }

  private void addToSemaphore(Claim.Place place, ProtocolRunner runner) {
    String semaphore = Names.text(place.ahead().from());
    Map<byte[], ProtocolRunner> contenders =
        bySemaphore.computeIfAbsent(semaphore, _ -> new TreeMap<>(Arrays::compareUnsigned));
    contenders.put(place.key(), runner);
    runner.onEnd(
        () -> {
          contenders.remove(place.key());
          if (contenders.isEmpty()) {
            bySemaphore.remove(semaphore);
          }
        });
    var _ =
        runner.released.thenRun(
            () ->
                contenders.values().stream()
                    .filter(each -> !each.held.isDone())
                    .forEach(each -> each.onReleased(place.key())));
  }

  /// Whether this is a contender for a permit that waits only for contenders in this process.
  boolean hasAllPeersAhead(Claim waiter) {
    Map<byte[], ProtocolRunner> local = bySemaphore.get(Names.text(waiter.place().ahead().from()));
    return local != null && local.keySet().containsAll(waiter.peersAhead());
  }

  private void onEnded(String key, Predecessor ended) {
    if (!ended.released) {
      byKey.remove(key);
      return;
    }
    released.add(key);
    if (released.size() > RELEASED_MAX) {
      byKey.remove(released.remove());
    }
  }

  /// Returns the waiter's predecessor, or null if the predecessor is not an exclusive contender in
  /// this process.
  @Nullable Predecessor find(Claim waiter) {
    byte[] key = waiter.predecessorKey();
    return key == null ? null : byKey.get(Names.text(key));
  }
}

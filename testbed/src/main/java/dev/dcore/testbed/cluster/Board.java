package dev.dcore.testbed.cluster;

import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Records how each member of a [RealCluster] (an "observer") sees every member, and when its view
/// changed. Tests and benchmarks wait on it for convergence. Thread-safe.
public final class Board {
  /// A change in one observer's view of one member.
  ///
  /// @param nanos when it was reported, by `System.nanoTime()`
  public record Sighting(String observer, String member, Seen seen, long nanos) {
    @Override
    public String toString() {
      return observer + " saw " + member + " " + seen;
    }
  }

  private final Map<String, Map<String, Seen>> views = new LinkedHashMap<>();
  private final List<Sighting> history = new ArrayList<>();
  private final Set<String> ignoredObservers = new LinkedHashSet<>();
  private long changedNanos = System.nanoTime();
  private @Nullable String observerFailure;

  /// Records the state that an observer reports for a member.
  synchronized void saw(String observer, String member, Seen seen) {
    if (ignoredObservers.contains(observer)) {
      return;
    }
    Map<String, Seen> view = views.computeIfAbsent(observer, _ -> new LinkedHashMap<>());
    if (view.put(member, seen) != seen) {
      changedNanos = System.nanoTime();
      history.add(new Sighting(observer, member, seen, changedNanos));
      notifyAll();
    }
  }

  /// Ignores an observer from now on, because it was killed or frozen, or is no longer watched.
  synchronized void forget(String observer) {
    ignoredObservers.add(observer);
    views.remove(observer);
    changedNanos = System.nanoTime();
    notifyAll();
  }

  /// Accepts an observer's reports again, starting from an empty view.
  synchronized void readmit(String observer) {
    ignoredObservers.remove(observer);
    views.remove(observer);
  }

  /// Records that an observer has stopped reporting unexpectedly, which fails [#await].
  synchronized void fail(String observer, String reason) {
    if (!ignoredObservers.contains(observer)) {
      observerFailure = observer + ": " + reason;
      notifyAll();
    }
  }

  /// Waits until a condition on this board holds.
  ///
  /// @param what a description of the condition, for error messages
  /// @return the time of the board's latest change, by `System.nanoTime()`
  public synchronized long await(String what, Duration limit, BooleanSupplier condition)
      throws TestbedFailed, InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      String failure = observerFailure;
      if (failure != null) {
        throw new TestbedFailed("while waiting until " + what + ", " + failure);
      }
      long left = deadline - System.nanoTime();
      if (left <= 0) {
        throw new TestbedFailed(
            "timed out after " + limit.toSeconds() + " s waiting until " + what + "; " + summary());
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    return changedNanos;
  }

  /// Whether each of these observers sees each of these members in this state.
  public synchronized boolean allSee(
      Collection<String> observers, Collection<String> members, Seen seen) {
    for (String observer : observers) {
      Map<String, Seen> view = views.get(observer);
      if (view == null || !members.stream().allMatch(member -> view.get(member) == seen)) {
        return false;
      }
    }
    return true;
  }

  /// Returns the changes reported since this time, in order.
  public synchronized List<Sighting> since(long nanos) {
    return history.stream().filter(each -> each.nanos() - nanos >= 0).toList();
  }

  /// Returns the reports of dead or departed members since this time.
  public List<Sighting> gone(long sinceNanos) {
    return since(sinceNanos).stream()
        .filter(each -> each.seen() == Seen.DEAD || each.seen() == Seen.LEFT)
        .toList();
  }

  /// Summarizes the views for an error message: how many observers have each view size, and how
  /// many see a given member as suspect, dead or departed.
  private String summary() {
    Map<String, Integer> counts = new LinkedHashMap<>();
    for (Map<String, Seen> view : views.values()) {
      counts.merge(view.size() + " members", 1, Integer::sum);
      view.forEach(
          (member, seen) -> {
            if (seen != Seen.ALIVE) {
              counts.merge(member + " is " + seen, 1, Integer::sum);
            }
          });
    }
    return "views of the " + views.size() + " observers, with counts: " + counts;
  }
}

package dev.dcore.testbed.cluster;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/// A cluster of real processes that report their membership views to a [Board]. Closing the cluster
/// kills them.
public abstract sealed class RealCluster implements AutoCloseable
    permits DcoreCluster, SerfCluster {
  /// The base port for members that run in a network namespace. Member N listens on this port plus
  /// N. All traffic between members goes to or comes from such a port.
  public static final int MEMBER_PORT = 7_000;

  /// In a namespace, the admin API of member N listens on this port plus N.
  static final int ADMIN_PORT = 8_000;

  /// The most members that fit in these port ranges.
  static final int MEMBERS_MAX = 999;

  /// The timeout of a join request. It is long because all members may be joining at once.
  static final Duration JOIN_MAX = Duration.ofSeconds(20);

  final Board board = new Board();
  final Map<String, Child> running = new ConcurrentHashMap<>();

  public Board board() {
    return board;
  }

  /// Starts all members, and begins to watch their membership views. The members join through the
  /// first one. This method may return before they are listening.
  public abstract void start() throws TestbedFailed, InterruptedException;

  /// Starts each member as a separate one-member cluster, and begins to watch their views. This
  /// method may return before the members are listening.
  ///
  /// @return when the first process was launched, by `System.nanoTime()`
  public abstract long startApart() throws TestbedFailed, InterruptedException;

  /// Tells a running member, through its admin API, to join the first member. Thread-safe.
  public abstract void join(String name) throws TestbedFailed;

  /// Resumes watching the members, which adds a little load to them. The board reports any failure.
  public void watch() {}

  /// Stops watching the members.
  public void unwatch() {}

  /// Returns a member's process id.
  public long pid(String name) {
    return process(name).pid();
  }

  final Child process(String name) {
    Child process = running.get(name);
    if (process == null) {
      throw new IllegalArgumentException("there is no member named " + name);
    }
    return process;
  }

  /// Sends a signal to a member's process. If the signal kills or stops the member, the board
  /// discards that member's view.
  ///
  /// @param signal `KILL`, `STOP` or `CONT`
  public void signal(String name, String signal) throws TestbedFailed {
    if (!signal.equals("CONT")) {
      board.forget(name);
    }
    process(name).signal(signal);
  }

  @Override
  public void close() {
    running.keySet().forEach(board::forget);
    running.values().parallelStream().forEach(Child::close);
  }

  public static List<String> names(int from, int to) {
    return IntStream.rangeClosed(from, to).mapToObj(i -> "n" + i).toList();
  }

  /// Returns a copy of `names` without the elements of `excluded`.
  public static List<String> without(List<String> names, List<String> excluded) {
    List<String> rest = new ArrayList<>(names);
    rest.removeAll(excluded);
    return rest;
  }

  /// Waits until each of these members sees all of them alive.
  ///
  /// @return when they converged, by `System.nanoTime()`
  public long awaitAllSeeAll(List<String> names, Duration limit)
      throws TestbedFailed, InterruptedException {
    return board.await(
        "all members see each other alive", limit, () -> board.allSee(names, names, Seen.ALIVE));
  }
}

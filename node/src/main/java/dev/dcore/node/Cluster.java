package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.StableView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The cluster as one node sees it. Thread-safe.
@Api
public abstract class Cluster {
  /// Constructor for the implementation and for test fakes.
  protected Cluster() {}

  /// Returns the cluster label. Nodes with different labels do not join each other.
  public abstract String label();

  /// Returns a snapshot of the member list, with this node first.
  public abstract List<Member> members();

  /// Returns the members that this node considers alive, including itself.
  public List<Member> alive() {
    return members().stream().filter(Member::alive).toList();
  }

  /// Finds a member by name in this node's current view, whatever its state.
  public Optional<Member> member(String name) {
    return members().stream().filter(member -> member.name().equals(name)).findFirst();
  }

  /// Collects the load, resources and state of all members. The result also lists the members that
  /// did not respond, and conflicts between the reports. It takes two seconds if a member does not
  /// respond.
  public abstract CompletableFuture<Overview> overview();

  /// Adds a custom value to this node's report in an [#overview].
  ///
  /// ```java
  /// node.cluster().report("sessions", () -> sessions.size());
  /// node.cluster().overview().join().numbers("sessions").getSum(); // of all members
  /// ```
  ///
  /// @param name 1 to 64 characters of `a-z A-Z 0-9 . _ -`
  /// @param supplier supplies a number or a short string. It is called on a virtual thread whenever
  ///   a member requests an overview, and may take up to a second
  /// @return a subscription; close it to remove the value
  /// @throws IllegalArgumentException if the name is already in use
  public abstract Subscription report(String name, Supplier<?> supplier);

  /// Returns this node's current stable view: a numbered member list that changes rarely. All nodes
  /// agree on the members of the view with a given number. Use [StableView#contains] to find out
  /// whether this process is in the view.
  ///
  /// @return empty if the node has no stable view yet
  public abstract Optional<StableView> stableView();

  /// Opens a watch that the caller polls for stable views. Close it when done.
  public abstract Watch<StableView> stableViewEvents();

  /// Waits until this node's stable view satisfies a condition.
  ///
  /// @param condition the condition, which is tested against each view on the calling thread
  /// @return whether the condition was met in time
  public abstract boolean awaitStableView(Predicate<StableView> condition, Duration timeout)
      throws InterruptedException;

  /// Broadcasts a user event to all members, including this one. With high probability, every
  /// current member that is not cut off receives it once, within a second or two. Members that join
  /// later do not receive it.
  ///
  /// @param name 1 to 64 characters of `a-z A-Z 0-9 . _ -`
  /// @param payload at most 512 bytes
  /// @return a future that completes when the broadcast has started. It fails with [EventRefused]
  ///   if the event cannot be sent, for example because too many are in flight
  public abstract CompletableFuture<Void> sendEvent(String name, byte[] payload);

  /// Like [#sendEvent], but supersedes older events of the same name that are still in flight. A
  /// member may miss the older events, and never receives one after a newer one.
  public abstract CompletableFuture<Void> sendCoalesced(String name, byte[] payload);

  /// Opens a watch that the caller polls for the user events that any member sends from now on.
  /// Close it when done.
  public abstract ClusterEvents userEvents();

  /// Waits until this node sees at least `count` members alive, including itself.
  ///
  /// @return whether the count was reached in time
  public boolean awaitMembers(int count, Duration timeout) throws InterruptedException {
    return await(members -> members.stream().filter(Member::alive).count() >= count, timeout);
  }

  /// Waits until this node's member list satisfies a condition.
  ///
  /// @param condition the condition, which is tested again on the calling thread after each change
  /// @return whether the condition was met in time
  public abstract boolean await(Predicate<List<Member>> condition, Duration timeout)
      throws InterruptedException;
}

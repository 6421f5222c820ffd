package dev.dcore.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.stable.StableView;
import dev.dcore.kernel.reconciliation.Rule;
import dev.dcore.node.context.NodeContext;
import dev.dcore.node.members.MembersFeature;
import dev.dcore.node.reconciliation.ReconciliationFeature;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The cluster as one node sees it. Thread-safe.
public final class Cluster {
  private final NodeContext context;
  private final String label;
  private final MembersFeature feature;
  private final ReconciliationFeature reconciler;

  Cluster(
      NodeContext context, String label, MembersFeature feature, ReconciliationFeature reconciler) {
    this.context = context;
    this.label = label;
    this.feature = feature;
    this.reconciler = reconciler;
  }

  /// The label that keeps two clusters apart.
  public String label() {
    return label;
  }

  /// A snapshot, the own node first.
  public List<Member> members() {
    return context.members();
  }

  /// Those that the node believes alive, itself included.
  public List<Member> alive() {
    return members().stream().filter(Member::alive).toList();
  }

  public Optional<Member> member(String name) {
    return members().stream().filter(member -> member.name().equals(name)).findFirst();
  }

  /// The places of the members. It asks each of them, which takes two seconds when one is silent.
  ///
  /// @return fails with `IllegalStateException` when the node is stopped or asks too much already
  public CompletableFuture<Topology> topology() {
    return feature.surveyor().topology();
  }

  /// The members that can reach each other directly; asks and fails as [#topology] does.
  public CompletableFuture<Reachability> reachability() {
    return feature.surveyor().reachability();
  }

  /// The round trip between two members, by name or id; asks only these two.
  ///
  /// @return fails as [#topology] does, and with `NoSuchElementException` for an unknown member
  public CompletableFuture<RoundTrip> roundTrip(String from, String to) {
    return feature.surveyor().roundTrip(from, to);
  }

  /// Load, resources and state of all members, those that did not answer, and conflicts between
  /// what they say. It takes two seconds when one is silent.
  public CompletableFuture<Overview> overview() {
    return feature.surveyor().overview();
  }

  /// Adds a statement of this program to what its node says in an [#overview].
  ///
  /// ```java
  /// node.cluster().report("sessions", () -> sessions.size());
  /// node.cluster().overview().join().numbers("sessions").getSum(); // of all members
  /// ```
  ///
  /// @param name 1 to 64 characters of `a-z A-Z 0-9 . _ -`
  /// @param statement a number or a short text; called each time that a member asks, on a virtual
  ///   thread, and may take a second
  /// @return to be closed to take it back
  /// @throws IllegalArgumentException when there is one of that name already
  public Subscription report(String name, Supplier<?> statement) {
    return feature.reports().add(name, statement);
  }

  /// Merges keys of which each node has its own, in a cluster without a shared store, and gives the
  /// result to all members. It is idempotent. It goes through a thousand keys or fewer:
  ///
  /// ```java
  /// Rule longest =
  ///     copies ->
  ///         copies.values().stream()
  ///             .map(Copy::value)
  ///             .max(Comparator.comparingInt(value -> value.length))
  ///             .orElseThrow();
  /// byte[] after = {};
  /// do {
  ///   after = node.cluster().reconcile("notes/".getBytes(UTF_8), after, longest, true).join().next();
  /// } while (after.length > 0);
  /// ```
  ///
  /// @param prefix of the keys; empty for all
  /// @param after only keys after this one, or empty
  /// @param rule a [dev.dcore.kernel.reconciliation.StandardRule], or your own
  /// @param write false for a preview
  /// @return fails with `IllegalStateException` when the nodes share a store: nothing can diverge
  public CompletableFuture<Reconciled> reconcile(
      byte[] prefix, byte[] after, Rule rule, boolean write) {
    return reconciler.step(prefix.clone(), after.clone(), rule, write);
  }

  /// The stable view that the node holds: it changes rarely, in numbered steps, and all nodes that
  /// hold the view of a number hold the same. Whether this process is in it, [StableView#contains]
  /// says.
  ///
  /// @return empty while the node holds none yet
  public Optional<StableView> stableView() {
    return context.stableViews().latest();
  }

  /// Watches the stable view at the watcher's own pace; close it when done.
  public Watch<StableView> stableViewEvents() {
    return context.stableViews().watchLatest();
  }

  /// Waits until the stable view that the node holds is as wanted.
  ///
  /// @param wanted asked about each view, on the calling thread
  /// @return whether it is
  public boolean awaitStableView(Predicate<StableView> wanted, Duration timeout)
      throws InterruptedException {
    long deadline = context.scheduler().nanoTime() + timeout.toNanos();
    try (Watch<StableView> views = stableViewEvents()) {
      long remaining = timeout.toNanos();
      while (remaining > 0 && !views.isClosed()) {
        StableView view = views.poll(Duration.ofNanos(remaining));
        if (view != null && wanted.test(view)) {
          return true;
        }
        remaining = deadline - context.scheduler().nanoTime();
      }
      return false;
    }
  }

  /// Tells all members something, this one included: a member that takes part now, and is not cut
  /// off, hears of it within a second or two, with high probability, and once. Members that join
  /// later do not hear of it.
  ///
  /// @param name 1 to 64 characters of `a-z A-Z 0-9 . _ -`
  /// @param payload at most 512 bytes
  /// @return done when it is on its way; fails with [EventRefused] when it cannot be sent, say when
  ///   too many are in flight
  public CompletableFuture<Void> sendEvent(String name, byte[] payload) {
    return feature.sendEvent(name, payload.clone(), false);
  }

  /// As [#sendEvent], but it replaces older ones of its name that are still in flight: a member may
  /// not hear those, and never hears one after a newer one.
  public CompletableFuture<Void> sendCoalesced(String name, byte[] payload) {
    return feature.sendEvent(name, payload.clone(), true);
  }

  /// @deprecated Use [#sendCoalesced].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public CompletableFuture<Void> sendLatest(String name, byte[] payload) {
    return sendCoalesced(name, payload);
  }

  /// Watches the events that all members send, from now on, at the watcher's own pace; close it
  /// when done.
  public ClusterEvents userEvents() {
    return new ClusterEvents(context.memberChangesFromNow(), context.scheduler());
  }

  /// @deprecated Use [#userEvents].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public ClusterEvents events() {
    return userEvents();
  }

  /// Waits until the node sees this many members alive, itself included, or more.
  ///
  /// @return whether it does
  public boolean awaitMembers(int count, Duration timeout) throws InterruptedException {
    return await(members -> members.stream().filter(Member::alive).count() >= count, timeout);
  }

  /// Waits until the node's view is as wanted.
  ///
  /// @param wanted asked again after each change, on the calling thread
  /// @return whether it is
  public boolean await(Predicate<List<Member>> wanted, Duration timeout)
      throws InterruptedException {
    long deadline = context.scheduler().nanoTime() + timeout.toNanos();
    try (Watch<MemberChange> changes = context.memberChanges()) {
      while (true) {
        if (wanted.test(members())) {
          return true;
        }
        long remaining = deadline - context.scheduler().nanoTime();
        if (remaining <= 0 || changes.isClosed()) {
          return false;
        }
        changes.poll(Duration.ofNanos(remaining));
      }
    }
  }
}

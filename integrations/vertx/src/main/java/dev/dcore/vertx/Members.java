package dev.dcore.vertx;

import io.vertx.core.spi.cluster.NodeListener;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Maintains the member list of a Vert.x cluster, and sends its changes to Vert.x's [NodeListener].
/// The list changes only on the loop thread of [Membership]. The listener runs on a separate
/// thread, because it blocks during a failover.
///
/// All instances watch the same keys, and so see the same events in the same order. There is one
/// exception: an instance reports its own departure as soon as it has failed to renew its lease in
/// time. Its member list is then empty, so that Vert.x stops its high availability verticles before
/// another instance takes them over.
final class Members {
  private static final Logger LOG = LoggerFactory.getLogger(Members.class);

  private final String self;
  private final Supplier<@Nullable NodeListener> listeners;
  private final Executor listenerExecutor;
  private final ScopedValue<Event> currentEvent = ScopedValue.newInstance();
  private final CompletableFuture<Void> joined = new CompletableFuture<>();
  private volatile List<String> nodes = List.of();
  private volatile CompletableFuture<Void> departure = CompletableFuture.completedFuture(null);
  private volatile boolean closed;

  // The lease of each member, by node ID. This field and those below it are used only on the loop
  // thread.
  private final SortedMap<String, Long> leases = new TreeMap<>();
  private final Map<Long, String> owners = new TreeMap<>();
  private long ownLease;
  private long revision;
  private boolean selfIsMember;

  private record Event(String node, boolean added, List<String> nodes, long revision) {}

  Members(String self, Supplier<@Nullable NodeListener> listeners, Executor listenerExecutor) {
    this.self = self;
    this.listeners = listeners;
    this.listenerExecutor = listenerExecutor;
  }

  /// Completes when this instance first becomes a member.
  CompletableFuture<Void> joined() {
    return joined;
  }

  /// Completes when this instance's current membership ends, or at once if it is not a member.
  CompletableFuture<Void> departure() {
    return departure;
  }

  /// Returns the members, sorted. Inside the listener, it returns the members as of the event.
  List<String> nodes() {
    return currentEvent.isBound() ? currentEvent.get().nodes() : nodes;
  }

  /// Whether this instance is a member now.
  boolean isMember() {
    return !nodes.isEmpty();
  }

  /// Returns the store revision of the current event when called from the listener, and
  /// `Long.MAX_VALUE` otherwise.
  long visibleRevision() {
    return currentEvent.isBound() ? currentEvent.get().revision() : Long.MAX_VALUE;
  }

  /// Stops notifying the listener, because an instance that is leaving must not take part in a
  /// failover.
  void close() {
    closed = true;
  }

  // Returns a copy of the members' leases. This method and the following ones must be called on the
  // loop thread.

  Map<String, Long> leases() {
    return new TreeMap<>(leases);
  }

  OptionalLong leaseOf(String node) {
    Long lease = leases.get(node);
    return lease == null ? OptionalLong.empty() : OptionalLong.of(lease);
  }

  /// Returns the id of the remote member that holds the lease. Returns null if the lease belongs to
  /// this instance or to no member.
  @Nullable String remoteMemberWithLease(long lease) {
    String node = owners.get(lease);
    return self.equals(node) ? null : node;
  }

  /// Records which lease this instance holds, and updates its membership accordingly.
  ///
  /// @param lease the id of this instance's lease, or 0 if it has no lease that is known to be
  ///   valid
  void onOwnLease(long lease) {
    ownLease = lease;
    updateOwnMembership();
  }

  void add(String node, long lease, long changeRevision) {
    leases.put(node, lease);
    owners.put(lease, node);
    onChange(node, true, changeRevision);
  }

  void remove(String node, long changeRevision) {
    owners.remove(leases.remove(node));
    onChange(node, false, changeRevision);
  }

  private void onChange(String node, boolean added, long changeRevision) {
    revision = changeRevision;
    if (node.equals(self)) {
      updateOwnMembership();
    } else {
      announce(node, added);
    }
  }

  private void updateOwnMembership() {
    boolean memberNow = self.equals(owners.get(ownLease));
    if (memberNow == selfIsMember) {
      return;
    }
    selfIsMember = memberNow;
    if (memberNow) {
      departure = new CompletableFuture<>();
    } else {
      departure.complete(null);
    }
    if (joined.isDone() && !closed) {
      LOG.warn(
          memberNow
              ? "Vert.x instance {} is a member of its cluster again"
              : "Vert.x instance {} has lost its membership, and will rejoin when the store responds",
          self);
    }
    announce(self, memberNow);
    joined.complete(null);
  }

  private void announce(String node, boolean added) {
    nodes = selfIsMember ? List.copyOf(leases.keySet()) : List.of();
    // Get the listener after updating the list. A listener that is registered concurrently then
    // either receives this event or sees the updated list.
    NodeListener listener = listeners.get();
    if (listener != null && (selfIsMember || joined.isDone())) {
      Event event = new Event(node, added, nodes, revision);
      listenerExecutor.execute(
          () -> ScopedValue.where(currentEvent, event).run(() -> notifyListener(listener, event)));
    }
  }

  private void notifyListener(NodeListener listener, Event event) {
    if (closed) {
      return;
    }
    try {
      if (event.added()) {
        listener.nodeAdded(event.node());
      } else {
        listener.nodeLeft(event.node());
      }
    } catch (RuntimeException e) {
      LOG.warn("the node listener of Vert.x instance {} failed", self, e);
    }
  }
}

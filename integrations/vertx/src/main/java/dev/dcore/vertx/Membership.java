package dev.dcore.vertx;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import dev.dcore.vertx.options.BusTls;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the cluster membership of one Vert.x instance, from joining to leaving. It publishes the
/// instance's network address and its event bus consumers in the store; these entries are called
/// the instance's *records*. It also keeps a [ClusterView] of the other instances. Thread-safe;
/// only [#join] and [#leave] block.
///
/// A single thread, the *loop*, applies all changes to the view and looks up consumers and
/// addresses in it.
final class Membership {
  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

  /// The timeout for joining, as a multiple of the lease's time to live. It gives the nodes of a
  /// new store time to start.
  private static final int JOIN_LEASES = 6;

  /// How long `leave` waits for the store to revoke the lease. After that, the lease is left to
  /// expire.
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);

  private final KeyValues store;
  private final Keys keys;
  private final Duration timeToLive;
  private final Threads threads;
  private final Executor loop;
  private final Members members;
  private final MemberLease lease;
  private final Presence presence;
  private final Subscriptions subscriptions;
  private final BusKey busKey;
  private final ClusterView view;
  private final ClusterWatch watch;

  /// Identifies this Vert.x instance.
  ///
  /// @param program the name of the dcore node or client that the instance uses, as shown to
  ///   operators
  record Identity(String node, String program, Duration timeToLive) {}

  Membership(
      KeyValues store,
      Keys keys,
      Identity self,
      Threads threads,
      Supplier<@Nullable NodeListener> nodeListener,
      RegistrationListener registrationListener) {
    this.store = store;
    this.keys = keys;
    this.timeToLive = self.timeToLive();
    this.threads = threads;
    loop = threads.executor("loop", 1);
    members = new Members(self.node(), nodeListener, threads.executor("listener", 1));
    busKey = new BusKey(store, keys);
    lease = new MemberLease(store, timeToLive, this::onLease);
    presence = new Presence(store, keys, self.node(), self.program().getBytes(UTF_8), lease);
    subscriptions = new Subscriptions(members, presence, registrationListener, loop);
    view = new ClusterView(keys, members, subscriptions, this::onLeaseEnded);
    watch = new ClusterWatch(store, keys, view, loop, threads);
  }

  Members members() {
    return members;
  }

  /// Joins the cluster. The watch starts before this instance registers itself. The instance thus
  /// learns of its own arrival from the watch, in the same order of events as all other instances.
  ///
  /// @param bus is given the cluster's [BusKey]
  void join(BusTls bus) throws DcoreException, InterruptedException {
    long deadlineNanos = System.nanoTime() + timeToLive.multipliedBy(JOIN_LEASES).toNanos();
    try {
      threads.repeat("watch", watch::follow);
      threads.awaitSteps(watch.loaded(), deadlineNanos);
      threads.repeatPunctually("lease", lease::renew);
      threads.repeat("presence", presence::write);
      threads.awaitSteps(members.joined(), deadlineNanos);
      if (bus.needsKey()) {
        threads.repeat("bus-key", busKey::write);
        threads.awaitSteps(busKey.pem(), deadlineNanos);
        bus.use(new String(busKey.pem().join(), UTF_8));
      }
    } catch (DcoreException e) {
      throw e.code() == ErrorCode.PERMISSION_DENIED
          ? new DcoreException(e.code(), keys.permissionDeniedMessage(), e)
          : e;
    }
  }

  void leave() {
    members.close();
    long leaseId = lease.close();
    threads.stop();
    // 0 means that this instance has no lease to revoke.
    if (leaseId == 0) {
      return;
    }
    try {
      long deadlineNanos = System.nanoTime() + LEAVE_TIMEOUT.toNanos();
      var _ = Threads.await(store.revokeLease(leaseId), deadlineNanos);
      var _ =
          Threads.await(store.deleteAll(keys.records(leaseId), Integer.MAX_VALUE), deadlineNanos);
    } catch (DcoreException | InterruptedException | RuntimeException e) {
      LOG.debug("the lease of a departing Vert.x instance was not revoked, and will expire", e);
    }
  }

  private void onLease(long current) {
    loop.execute(() -> members.onOwnLease(current));
    presence.onLease(current);
    busKey.recheck();
  }

  private void onLeaseEnded(long endedLeaseId) {
    lease.discard(endedLeaseId);
    Thread _ = threads.start("cleanup", () -> deleteRecords(endedLeaseId));
  }

  /// Deletes a departed member's records. Every instance attempts this. If all fail, the next
  /// instance to join deletes the records.
  private void deleteRecords(long endedLeaseId) {
    try {
      // Check that the member is really gone. The view loads its snapshot of the store page by
      // page. If a member joins meanwhile, the snapshot can contain its records but not its member
      // key, so that it appears to have left.
      Set<Long> leases = new HashSet<>();
      long _ = Pages.read(store, keys.members(), member -> leases.add(member.lease()));
      if (!leases.contains(endedLeaseId)) {
        var _ = Dcore.await(store.deleteAll(keys.records(endedLeaseId), Integer.MAX_VALUE));
      }
    } catch (DcoreException | InterruptedException | RuntimeException e) {
      LOG.debug("the records of lease {} were not deleted", endedLeaseId, e);
    }
  }

  void publish(NodeInfo info, Completable<Void> done) {
    Buffer stored = Buffer.buffer();
    info.writeToBuffer(stored);
    if (stored.length() > Presence.RECORD_BYTES_MAX) {
      done.fail(new IllegalArgumentException("a node's metadata must be smaller than 512 KiB"));
    } else {
      change(() -> presence.put(Keys.INFO, stored.getBytes()), done);
    }
  }

  void subscribe(String address, RegistrationInfo consumer, Completable<Void> done) {
    change(() -> subscriptions.add(address, consumer), done);
  }

  void unsubscribe(String address, RegistrationInfo consumer, Completable<Void> done) {
    change(() -> subscriptions.remove(address, consumer), done);
  }

  /// Runs a change on the loop. `done` is completed on the loop too, which ensures that this
  /// instance's event bus has received the update by then.
  private void change(Supplier<CompletableFuture<Void>> change, Completable<Void> done) {
    loop.execute(
        () -> {
          var _ = change.get().whenCompleteAsync(done::complete, loop);
        });
  }

  /// Looks up the consumers of an event bus address.
  ///
  /// @param context the context on which to complete `lookup`. It matters because Vert.x sends the
  ///   waiting messages and calls tracers from the completion callback
  void consumers(String address, Context context, Completable<List<RegistrationInfo>> lookup) {
    subscriptions.beginLookup(address);
    whenCurrent(
        () -> {
          List<RegistrationInfo> found = subscriptions.consumers(address);
          try {
            context.runOnContext(_ -> completeConsumerLookup(address, found, lookup));
          } catch (RejectedExecutionException _) { // Vert.x is closed.
            completeConsumerLookup(address, found, lookup);
          }
        });
  }

  private void completeConsumerLookup(
      String address, List<RegistrationInfo> found, Completable<List<RegistrationInfo>> lookup) {
    try {
      lookup.succeed(found);
    } finally {
      loop.execute(() -> subscriptions.endLookup(address));
    }
  }

  void info(String node, Completable<NodeInfo> lookup) {
    Runnable lastAttempt =
        () -> {
          if (!tryCompleteInfoLookup(node, lookup)) {
            lookup.fail(
                new DcoreException(ErrorCode.NOT_FOUND, node + " is not a member of the cluster"));
          }
        };
    loop.execute(
        () -> {
          if (!tryCompleteInfoLookup(node, lookup)) {
            whenCurrent(lastAttempt);
          }
        });
  }

  /// Completes the lookup from the current view. Returns false, and leaves the lookup pending, if
  /// the view does not know the node.
  private boolean tryCompleteInfoLookup(String node, Completable<NodeInfo> lookup) {
    Optional<NodeInfo> info;
    try {
      info = view.info(node);
    } catch (RuntimeException malformed) {
      lookup.fail(malformed);
      return true;
    }
    info.ifPresent(lookup::succeed);
    return info.isPresent();
  }

  /// Runs a lookup once the view has caught up with the store. If this instance is not a member
  /// now, the lookup runs without waiting, because the store is probably unreachable.
  private void whenCurrent(Runnable lookup) {
    if (members.isMember()) {
      watch.whenCurrent(lookup);
    } else {
      loop.execute(lookup);
    }
  }
}

package dev.dcore.node.internal.etcd;

import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.internal.ports.Pressure;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.store.StoreFeature;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/// Implements etcd's API on one node of a replicated store. Thread-safe; no call blocks, except
/// `writeSnapshot`.
///
/// Futures fail with an [EtcdFailed], which you can extract with [#failure]. A write that fails
/// with [EtcdError#TIMEOUT] may still have taken effect. After any other error it has had no
/// effect. Futures complete on the node's callback threads, never on its event loop.
public final class EtcdService implements AutoCloseable {
  /// The etcd version that the service reports. Kubernetes relies on watch progress notifications
  /// only if the version is at least 3.5.13.
  public static final String VERSION = "3.5.21";

  /// The etcd version that the service reports for the cluster as a whole.
  public static final String CLUSTER_VERSION = "3.5.0";

  /// How long the caller waits for the reads and writes of keys that this thread starts. One that
  /// would take longer can then be shed at once.
  public static final ScopedValue<Duration> PATIENCE = ScopedValue.newInstance();

  private final StoreFeature store;
  private final EtcdCalls calls;
  private final EtcdMembers members;
  private final Contenders contenders;
  private final EtcdElections elections;
  private final LongAdder watches = new LongAdder();
  private final WatchEvents.Shared events = new WatchEvents.Shared();

  /// The header of a response.
  ///
  /// @param clusterId the cluster's ID, or 0 if this node does not know it yet
  public record Header(long clusterId, long memberId, long revision, long raftTerm) {}

  private EtcdService(StoreFeature store, String label, EtcdLimits limits) {
    this.store = store;
    this.members = new EtcdMembers(store.homeReplica(), label, this::revision);
    this.calls = new EtcdCalls(store, members::hasLeader, limits);
    this.contenders = new Contenders(calls, store.connectHome());
    this.elections = new EtcdElections(calls, contenders);
  }

  /// Starts a service, which runs until it is closed or the node stops. To get one for a node, call
  /// `MemberNode.etcd`.
  ///
  /// @param label the cluster label
  /// @throws IllegalStateException if the node has no replica of the keys
  public static EtcdService of(StoreFeature store, String label, EtcdLimits limits) {
    store.requireReplicaOfKeys("etcd's API");
    EtcdService service = new EtcdService(store, label, limits);
    service.members.poll();
    service.calls.prepare();
    return service;
  }

  /// Converts the failure of one of this service's futures to the error that the client receives.
  public static EtcdFailed failure(Throwable failure) {
    return EtcdCalls.failure(failure);
  }

  // ------------------------------------------------------------------------------------------ keys

  public CompletableFuture<EtcdResponse.Range> range(EtcdRequest.Range range) {
    return calls.range(range);
  }

  public CompletableFuture<EtcdResponse.Put> put(EtcdRequest.Put put) {
    return calls.write(put, EtcdResponse.Put.class);
  }

  public CompletableFuture<EtcdResponse.DeleteRange> deleteRange(EtcdRequest.DeleteRange delete) {
    return calls.write(delete, EtcdResponse.DeleteRange.class);
  }

  public CompletableFuture<EtcdResponse.Txn> txn(EtcdRequest.Txn txn) {
    return calls.txn(txn);
  }

  /// Validates a request without sending it.
  public void check(EtcdRequest.Op request) throws EtcdFailed {
    calls.check(request);
  }

  public CompletableFuture<EtcdResponse.Done> compact(long revision) {
    return calls.write(new EtcdRequest.Compact(revision), EtcdResponse.Done.class);
  }

  // ---------------------------------------------------------------------------------------- leases

  /// Creates a lease.
  ///
  /// @param id the lease's ID, or 0 for a random one
  public CompletableFuture<EtcdResponse.Lease> leaseGrant(long id, long ttlSeconds) {
    return calls.grant(id, ttlSeconds);
  }

  public CompletableFuture<EtcdResponse.Done> leaseRevoke(long id) {
    return calls.write(new EtcdRequest.LeaseRevoke(id), EtcdResponse.Done.class);
  }

  /// Counts calls that were refused as overload before they reached this service.
  public void onShed(int count) {
    var _ = store.homeReplica().context().ask(new Pressure.Shed(count));
  }

  /// Renews a lease. If the lease does not exist, the response has a time to live of 0.
  public CompletableFuture<EtcdResponse.Lease> leaseKeepAlive(long id) {
    return Upkeep.prioritized(
        () -> calls.askLeader(new EtcdRequest.LeaseKeepAlive(id), EtcdResponse.Lease.class));
  }

  public CompletableFuture<EtcdResponse.TimeToLive> leaseTimeToLive(long id, boolean keys) {
    return calls
        .askLeader(new EtcdRequest.LeaseTimeToLive(id), EtcdResponse.TimeToLive.class)
        .thenCompose(
            time ->
                keys && time.ttlSeconds() >= 0
                    ? withKeys(time)
                    : CompletableFuture.completedFuture(time));
  }

  private CompletableFuture<EtcdResponse.TimeToLive> withKeys(EtcdResponse.TimeToLive time) {
    long id = time.id();
    return leaseKeys(id, ReadLevel.FOLLOWER)
        .thenApply(
            found ->
                new EtcdResponse.TimeToLive(
                    found.revision(),
                    id,
                    time.ttlSeconds(),
                    time.grantedTtlSeconds(),
                    List.copyOf(found.keys())));
  }

  /// Lists the keys that are attached to a lease; none if there is no such lease.
  public CompletableFuture<EtcdResponse.LeaseKeys> leaseKeys(long id, ReadLevel level) {
    return calls.read(new EtcdRequest.LeaseKeys(id), level, EtcdResponse.LeaseKeys.class);
  }

  public CompletableFuture<EtcdResponse.Leases> leaseList() {
    return calls.read(new EtcdRequest.LeaseList(), ReadLevel.FOLLOWER, EtcdResponse.Leases.class);
  }

  /// Counts the leases in this node's replica, however far behind it is.
  public CompletableFuture<Integer> leaseCount() {
    return calls
        .read(new EtcdRequest.LeaseList(), ReadLevel.LOCAL, EtcdResponse.Leases.class)
        .thenApply(leases -> leases.ids().size());
  }

  // -------------------------------------------------------------------------------- other services

  /// Opens a stream of the Watch service. The caller closes it.
  public EtcdWatchStream watch(EtcdWatchStream.Sink sink) {
    return watch(sink, EtcdWatchStream.PROGRESS_INTERVAL);
  }

  /// Opens a stream with a custom interval between progress notifications.
  public EtcdWatchStream watch(EtcdWatchStream.Sink sink, Duration progressInterval) {
    return EtcdWatchStream.open(
        store.homeReplica(), calls, events, watches, progressInterval, sink);
  }

  /// Writes a snapshot of the store; see [StoreFeature#writeEtcdSnapshot]. This is the only call
  /// that blocks. Whoever receives the snapshot can read all data in the store.
  public void writeSnapshot(OutputStream to) throws IOException {
    store.writeEtcdSnapshot(to);
  }

  /// Returns the number of watches in all streams.
  public long watchCount() {
    return watches.sum();
  }

  public EtcdElections elections() {
    return elections;
  }

  /// Opens a continuously updated copy of etcd's users and roles. The caller closes it.
  ///
  /// @param onChange an action that runs after the copy has changed. It must not block
  public EtcdAccounts accounts(Runnable onChange) {
    EtcdAccounts accounts = new EtcdAccounts(store, calls, onChange);
    accounts.follow();
    return accounts;
  }

  /// Returns the status, the members and the alarms.
  public EtcdMembers members() {
    return members;
  }

  /// Returns the header of a response at this revision.
  public Header header(long revision) {
    return members.header(revision, calls.clusterId());
  }

  /// Returns whether this node has known a leader at any time in the last second. The grace period
  /// is longer than a leadership transfer, so clients that require a leader get no error during
  /// one.
  public boolean hasLeader() {
    return members.hasLeader();
  }

  /// Returns the highest revision in any response from this service. It may be ahead of the local
  /// replica, because a follower responds to a write before applying the write itself.
  public long revision() {
    return calls.revision();
  }

  /// Completes when the replica has opened its files and caught up with the leader. Requests before
  /// that would time out.
  ///
  /// The future also completes if the replica is open but cannot serve, for example because it
  /// finds no leader within the request timeout. Clients can then at least query the member's
  /// status.
  public CompletableFuture<Void> caughtUp() {
    return live()
        .thenCompose(_ -> calls.supported())
        .handle((_, failure) -> failure != null && isBehind(failure(failure).error()))
        .thenCompose(
            behind ->
                behind
                    ? calls.afterPause().thenCompose(_ -> caughtUp())
                    : CompletableFuture.completedFuture(null));
  }

  /// Returns whether an error in [#caughtUp] means that the replica needs more time:
  ///
  /// - `TIMEOUT` comes from the local read in [#live], so the replica is still opening its files.
  /// - `NO_LEADER` is how [EtcdCalls#supported()] reports a timeout. If there is in fact a leader,
  ///   the replica is still catching up with it.
  private boolean isBehind(EtcdError error) {
    return error == EtcdError.TIMEOUT || (error == EtcdError.NO_LEADER && hasLeader());
  }

  /// A liveness check, which completes when this node's replica answers a local read. That works
  /// without a leader, even after a restart.
  public CompletableFuture<?> live() {
    return calls.readClusterId();
  }

  /// Fails all current and future calls that wait for a lock or an election, as described in
  /// [#close]. All other calls are still served.
  public void endWaits() {
    contenders.endWaits();
  }

  /// Closes the service. Calls that are waiting for a lock or an election fail with
  /// [EtcdError#TIMEOUT]. The keys that hold their places in the queue are not deleted, so the
  /// clients can resume waiting through another member.
  @Override
  public void close() {
    calls.close();
    members.close();
    contenders.close();
  }
}

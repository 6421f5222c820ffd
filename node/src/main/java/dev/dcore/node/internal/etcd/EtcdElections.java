package dev.dcore.node.internal.etcd;

import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Implements etcd's Election and Lock services. A lock is an election without a value. The futures
/// report errors in the same way as those of [EtcdService]. Thread-safe.
public final class EtcdElections {
  /// Identifies one term of leadership. The leader presents it in order to change its value or to
  /// resign.
  ///
  /// @param rev the revision at which the leader's key was created
  public record LeaderKey(byte[] name, byte[] key, long rev, long lease) {}

  /// A leadership or a lock that has been won.
  ///
  /// @param revision the revision at which the key was found to be first in the queue
  public record Elected(long revision, LeaderKey leader) {
    /// Returns the key that exists for as long as the leadership or the lock is held.
    public byte[] key() {
      return leader.key;
    }
  }

  /// The leader's key and the value that it has proclaimed.
  public record Leader(long revision, KeyValue kv) {}

  private final EtcdCalls calls;
  private final Contenders contenders;

  EtcdElections(EtcdCalls calls, Contenders contenders) {
    this.calls = calls;
    this.contenders = contenders;
  }

  /// Waits for the lock. Cancel the future to stop waiting.
  ///
  /// @param lease the ID of the lease whose expiry releases the lock, or 0 to grant a new
  ///   one-minute lease
  public CompletableFuture<Elected> lock(byte[] name, long lease) {
    return contenders.contend(name, lease, null, EtcdError.SESSION_EXPIRED);
  }

  public CompletableFuture<EtcdResponse.Done> unlock(byte[] key) {
    // Delete the lock's key, and give any failure the gRPC status that etcd would use.
    return Contenders.withEtcdErrors(
        calls
            .write(EtcdRequest.DeleteRange.of(key), EtcdResponse.DeleteRange.class)
            .thenApply(deleted -> new EtcdResponse.Done(deleted.revision())));
  }

  /// Waits to become the leader. Cancel the future to withdraw.
  ///
  /// @param lease the ID of the lease whose expiry ends the leadership, or 0 to grant a new
  ///   one-minute lease
  public CompletableFuture<Elected> campaign(byte[] name, long lease, byte[] value) {
    return contenders.contend(name, lease, value, EtcdError.ELECTION_NOT_LEADER);
  }

  /// Changes the value that the leader publishes.
  ///
  /// @param leader the leader key from the request. If it is null, the call fails
  public CompletableFuture<EtcdResponse.Done> proclaim(@Nullable LeaderKey leader, byte[] value) {
    if (leader == null) {
      return EtcdCalls.failed(EtcdError.MISSING_LEADER_KEY);
    }
    return ifLeader(leader, EtcdRequest.Put.of(leader.key, value, leader.lease))
        .thenCompose(
            response ->
                response.succeeded()
                    ? CompletableFuture.completedFuture(new EtcdResponse.Done(response.revision()))
                    : EtcdCalls.failed(EtcdError.ELECTION_NOT_LEADER));
  }

  /// Gives up the leadership. Does nothing if it has already ended.
  ///
  /// @param leader the leader key from the request. If it is null, the call fails
  public CompletableFuture<EtcdResponse.Done> resign(@Nullable LeaderKey leader) {
    if (leader == null) {
      return EtcdCalls.failed(EtcdError.MISSING_LEADER_KEY);
    }
    return ifLeader(leader, EtcdRequest.DeleteRange.of(leader.key))
        .thenApply(response -> new EtcdResponse.Done(response.revision()));
  }

  public CompletableFuture<Leader> leader(byte[] name) {
    return calls
        .range(Contenders.first(name))
        .thenCompose(
            found ->
                found.kvs().isEmpty()
                    ? EtcdCalls.failed(EtcdError.ELECTION_NO_LEADER)
                    : CompletableFuture.completedFuture(
                        new Leader(found.revision(), found.kvs().getFirst())));
  }

  /// Returns an observer that reports each new leader and each change of the leader's value. The
  /// caller must close it.
  public ElectionObserver observe(byte[] name) {
    return new ElectionObserver(calls, contenders, name);
  }

  private CompletableFuture<EtcdResponse.Txn> ifLeader(LeaderKey leader, EtcdRequest.Op step) {
    return Contenders.withEtcdErrors(
        calls.txn(Contenders.ifCreatedAt(leader.key, leader.rev, step)));
  }
}

package dev.dcore.adapters.etcd;

import com.google.protobuf.ByteString;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.recipes.locks.MemoryKeys;
import dev.dcore.kernel.internal.recipes.locks.WatchResume;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.Status;
import io.grpc.StatusException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// A [KvStore] on an external etcd cluster, within one namespace ([EtcdSpace]). Each operation runs
/// on its own virtual thread, which blocks until etcd responds.
final class EtcdStore implements KvStore {
  private static final long SECOND_NANOS = 1_000_000_000L;

  /// If a response is too large, the read is retried with its key limit divided by this.
  private static final int LIMIT_DIVISOR = 8;

  private static final int OLDEST_REVISION_TIMEOUT_SECONDS = 5;

  /// Lease ids stay below this. JSON parsers that read numbers as doubles would round larger ids,
  /// such as those that etcd chooses.
  private static final long LEASE_ID_LIMIT = 1L << 53;

  /// etcd's default limit of operations per transaction.
  private static final int TXN_OPS_MAX = 128;

  private static final Guarantees GUARANTEES =
      new Guarantees(
          Guarantees.Reads.LINEARIZABLE,
          TXN_OPS_MAX,
          true,
          Guarantees.Watches.EVERY_CHANGE,
          Guarantees.Leases.SHARED,
          Guarantees.Durability.MAJORITY);

  private final ExecutorService executor =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("dcore-etcd").factory());

  private final EtcdCalls calls;
  private final EtcdSpace space;

  /// An in-memory store that stays empty. It is used only to validate commands, so that this
  /// adapter enforces the same limits as the other stores.
  private final MemoryKeys validator = new MemoryKeys(StoreLimits.DEFAULT, 0);

  private final SecureRandom random = new SecureRandom();
  private final RangeRequest allKeys;
  private final Set<EtcdWatch> watches = ConcurrentHashMap.newKeySet();

  /// An operation that may need several calls to etcd.
  private interface Work<T> {
    T run() throws KvStoreFailed, StatusException, InterruptedException;
  }

  /// Creates a store that sends its requests through `calls`. Closing the store also closes
  /// `calls`.
  EtcdStore(EtcdCalls calls, EtcdSpace space) {
    this.calls = calls;
    this.space = space;
    this.allKeys = space.scan(KeyRange.ALL, 1, false);
    executor.execute(() -> calls.probe(space.key(new byte[0])));
  }

  @Override
  public Guarantees guarantees() {
    return GUARANTEES;
  }

  // ---------------------------------------------------------------------------------------- writes

  @Override
  public CompletableFuture<KvAnswer> execute(KvMutation command) {
    if (executor.isShutdown()) {
      return CompletableFuture.failedFuture(closedException());
    }
    Refusal refusal = refusal(command);
    if (!refusal.isEmpty()) {
      return CompletableFuture.failedFuture(new KvStoreFailed(refusal.code(), refusal.sentence()));
    }
    if (command instanceof KvOp.Put put) {
      // Puts are the most frequent writes, so they have a fast path. The caller's thread sends the
      // request, and the virtual thread starts only when the response has arrived.
      var attempt = calls.beginWrite(KVGrpc.getPutMethod(), space.put(put));
      return run(
          attempt::onCompletion, translatingErrors(command, () -> putAnswer(calls.await(attempt))));
    }
    return run(translatingErrors(command, () -> apply(command)));
  }

  private Work<KvAnswer> translatingErrors(KvMutation command, Work<KvAnswer> work) {
    return () -> {
      try {
        return work.run();
      } catch (StatusException e) {
        return translateError(e, leaseOf(command));
      }
    };
  }

  /// Returns why a command cannot be executed, or an empty refusal. Synchronized, because
  /// [MemoryKeys] is not thread-safe.
  private synchronized Refusal refusal(KvMutation command) {
    return command instanceof KvMutation.Compact
        ? new Refusal(
            ErrorCode.UNSUPPORTED,
            "compaction is not supported because other programs may need etcd's history;"
                + " use `etcdctl compact`")
        : validator.codedRefusal(command);
  }

  private KvAnswer apply(KvMutation command)
      throws KvStoreFailed, StatusException, InterruptedException {
    return switch (command) {
      case KvOp.Put put -> put(put);
      case KvOp.Delete(KeyRange range) -> delete(space.delete(range));
      case KvMutation.Txn txn ->
          space.txnAnswer(calls.write(KVGrpc.getTxnMethod(), space.txn(txn)));
      case KvMutation.PutForTime(byte[] key, byte[] value, long ttlNanos) ->
          // If the put fails, no cleanup is needed: the unused lease will expire.
          put(new KvOp.Put(key, value, grant(0, ttlNanos).lease()));
      case KvMutation.GrantLease(long lease, long ttlNanos) -> grant(lease, ttlNanos);
      case KvMutation.RevokeLease(long lease) -> revoke(lease, Integer.MAX_VALUE);
      case KvMutation.DeletePart(KeyRange range, int keysMax) -> deletePart(range, keysMax);
      case KvMutation.EndLeasePart(long lease, long _, int keysMax) -> revoke(lease, keysMax);
      case KvMutation.ExpireLease _, KvMutation.Compact _ ->
          throw new IllegalArgumentException("this command should have been rejected");
    };
  }

  private KvAnswer.Stored put(KvOp.Put put)
      throws KvStoreFailed, StatusException, InterruptedException {
    return putAnswer(calls.write(KVGrpc.getPutMethod(), space.put(put)));
  }

  private static KvAnswer.Stored putAnswer(PutResponse response) {
    return EtcdSpace.putAnswer(response.getHeader().getRevision(), response);
  }

  private KvAnswer.Deleted delete(DeleteRangeRequest request)
      throws KvStoreFailed, StatusException, InterruptedException {
    DeleteRangeResponse deleted = calls.write(KVGrpc.getDeleteRangeMethod(), request);
    return EtcdSpace.deleteAnswer(deleted.getHeader().getRevision(), deleted);
  }

  /// Deletes about `keysMax` keys from the start of a range. etcd's delete request has no limit, so
  /// this first reads the keys, and then deletes the subrange that they span. Concurrent writes
  /// make the count inexact, but a count below `keysMax` always means that the whole range was
  /// deleted.
  private KvAnswer deletePart(KeyRange range, int keysMax)
      throws KvStoreFailed, StatusException, InterruptedException {
    int keys = 0;
    while (true) {
      RangeRequest first =
          space.scan(range, keysMax - keys, false).toBuilder().setKeysOnly(true).build();
      try {
        RangeResponse response = range(first);
        DeleteRangeRequest.Builder part = space.delete(range).toBuilder();
        if (response.getMore()) {
          part.setRangeEnd(successor(response.getKvs(response.getKvsCount() - 1).getKey()));
        }
        KvAnswer.Deleted deleted = delete(part.build());
        keys += deleted.keys();
        if (!response.getMore() || keys >= keysMax) {
          return new KvAnswer.Deleted(deleted.revision(), keys);
        }
      } catch (KvStoreFailed e) {
        // If some keys are already deleted, the command has been partly executed.
        throw keys == 0
            ? e
            : new KvStoreFailed(ErrorCode.INDETERMINATE, String.valueOf(e.getMessage()));
      }
    }
  }

  private static ByteString successor(ByteString key) {
    return key.concat(ByteString.copyFrom(new byte[1]));
  }

  // ---------------------------------------------------------------------------------------- leases

  /// Grants a lease with the given id, or with a random id if `lease` is 0.
  private KvAnswer.Granted grant(long lease, long ttlNanos)
      throws KvStoreFailed, StatusException, InterruptedException {
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder()
            .setID(lease != 0 ? lease : random.nextLong(1, LEASE_ID_LIMIT))
            .setTTL(Math.ceilDiv(ttlNanos, SECOND_NANOS))
            .build();
    LeaseGrantResponse granted = calls.write(LeaseGrpc.getLeaseGrantMethod(), request);
    return new KvAnswer.Granted(
        granted.getHeader().getRevision(), granted.getID(), granted.getTTL() * SECOND_NANOS);
  }

  /// Revokes a lease and deletes all its keys at once, even if there are more than `keysMax`.
  ///
  /// The caller repeats the command until it reports fewer than `keysMax` deleted keys. Since no
  /// keys remain, the reported count is capped at `keysMax - 1`.
  private KvAnswer revoke(long lease, int keysMax)
      throws KvStoreFailed, StatusException, InterruptedException {
    int keys = attachedKeys(lease).size();
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    long revision =
        calls.write(LeaseGrpc.getLeaseRevokeMethod(), request).getHeader().getRevision();
    return new KvAnswer.Revoked(revision, Math.min(keys, keysMax - 1));
  }

  @Override
  public CompletableFuture<KvAnswer> keepAlive(long lease) {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return run(
        Runnable::run,
        executor.isShutdown() ? executor : Platform.current().upkeep(),
        () -> {
          LeaseKeepAliveResponse response =
              calls.read(LeaseGrpc.getLeaseKeepAliveMethod(), request);
          long revision = response.getHeader().getRevision();
          return response.getTTL() > 0
              ? new KvAnswer.Granted(revision, lease, response.getTTL() * SECOND_NANOS)
              : new KvAnswer.Failed(revision, KvFailure.NO_SUCH_LEASE, lease);
        });
  }

  @Override
  public CompletableFuture<List<byte[]>> leaseKeys(long lease) {
    return run(
        () ->
            attachedKeys(lease).stream().filter(space::contains).map(space::stripPrefix).toList());
  }

  private List<ByteString> attachedKeys(long lease)
      throws KvStoreFailed, StatusException, InterruptedException {
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    return calls.read(LeaseGrpc.getLeaseTimeToLiveMethod(), request).getKeysList();
  }

  /// Returns the id of the first lease that a command refers to, or 0 if it refers to none.
  private static long leaseOf(KvMutation command) {
    return switch (command) {
      case KvOp.Put put -> put.lease();
      case KvMutation.Txn(var _, List<KvOp> then, List<KvOp> otherwise) ->
          Stream.concat(then.stream(), otherwise.stream())
              .mapToLong(op -> op instanceof KvOp.Put put ? put.lease() : 0)
              .filter(lease -> lease > 0)
              .findFirst()
              .orElse(0);
      case KvMutation.GrantLease grant -> grant.lease();
      case KvMutation.RevokeLease(long lease) -> lease;
      case KvMutation.ExpireLease expire -> expire.lease();
      case KvMutation.EndLeasePart part -> part.lease();
      case KvOp.Delete _, KvMutation.PutForTime _, KvMutation.DeletePart _, KvMutation.Compact _ ->
          0;
    };
  }

  // ----------------------------------------------------------------------------------------- reads

  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    return run(
        () -> {
          boolean local = level == ReadLevel.LOCAL;
          return switch (query) {
            case KvQuery.Get(byte[] key, long at) -> readAt(space.get(key), at, local);
            case KvQuery.Scan(KeyRange range, int limit, boolean descending, long at) ->
                readAt(space.scan(range, limit, descending), at, local);
            case KvQuery.Predecessor(KeyRange range, long revision) ->
                predecessor(range, revision, local);
            case KvQuery.Leases _ ->
                throw new KvStoreFailed(
                    ErrorCode.UNSUPPORTED,
                    "listing leases is not supported because all users of etcd share them;"
                        + " use `etcdctl lease list`");
          };
        });
  }

  /// Reads a range as of revision `at`, where 0 means the current revision.
  private KvAnswer readAt(RangeRequest request, long at, boolean local)
      throws KvStoreFailed, StatusException, InterruptedException {
    try {
      RangeResponse response =
          range(request.toBuilder().setRevision(at).setSerializable(local).build());
      return space.rangeAnswer(response.getHeader().getRevision(), response);
    } catch (StatusException e) {
      return translateError(e, 0);
    }
  }

  /// Finds the key in the range that was created most recently before `revision`.
  private KvAnswer predecessor(KeyRange range, long revision, boolean local)
      throws KvStoreFailed, StatusException, InterruptedException {
    RangeRequest last =
        space.scan(range, 1, true).toBuilder()
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            // A maximum of 0 would disable this filter. Use 1 instead, which also matches no key
            // because etcd is empty at revision 1.
            .setMaxCreateRevision(Math.max(1, revision - 1))
            .setSerializable(local)
            .build();
    RangeResponse response = range(last);
    long currentRevision = response.getHeader().getRevision();
    return response.getCount() > KvQuery.Predecessor.KEYS_MAX
        ? new KvAnswer.Failed(
            currentRevision, KvFailure.TOO_MANY_WAIT, KvQuery.Predecessor.KEYS_MAX)
        : new KvAnswer.Found(
            currentRevision, space.rangeAnswer(currentRevision, response).items(), false);
  }

  /// Reads as many keys of a range as fit into one response.
  private RangeResponse range(RangeRequest request)
      throws KvStoreFailed, StatusException, InterruptedException {
    long limit = request.getLimit();
    while (true) {
      try {
        return calls.read(KVGrpc.getRangeMethod(), request.toBuilder().setLimit(limit).build());
      } catch (StatusException e) {
        if (e.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED || limit <= 1) {
          throw e;
        }
        limit = Math.max(1, limit / LIMIT_DIVISOR);
      }
    }
  }

  // -------------------------------------------------------------------------------------- failures

  /// Translates an etcd error to the equivalent [KvFailure].
  ///
  /// @throws StatusException the original error, if it has no equivalent
  private KvAnswer translateError(StatusException refusal, long lease)
      throws KvStoreFailed, StatusException, InterruptedException {
    long currentRevision = calls.revision(allKeys);
    return switch (Outcome.message(refusal.getStatus())) {
      case "etcdserver: requested lease not found" ->
          new KvAnswer.Failed(currentRevision, KvFailure.NO_SUCH_LEASE, lease);
      case "etcdserver: lease already exists" ->
          new KvAnswer.Failed(currentRevision, KvFailure.LEASE_EXISTS, lease);
      case "etcdserver: mvcc: required revision is a future revision" ->
          new KvAnswer.Failed(currentRevision, KvFailure.FUTURE_REVISION, currentRevision);
      case "etcdserver: mvcc: required revision has been compacted" ->
          new KvAnswer.Failed(
              currentRevision, KvFailure.COMPACTED, oldestRevision(currentRevision));
      default -> throw refusal;
    };
  }

  /// Returns the oldest revision that etcd retains. Call this only after a compaction. It starts a
  /// watch at revision 1, and reads the compaction revision from etcd's rejection of that watch.
  private long oldestRevision(long currentRevision) throws KvStoreFailed, InterruptedException {
    EtcdWatch watch = watch(allKeys, currentRevision, 1);
    try {
      return watch
          .next()
          .get(OLDEST_REVISION_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .getFirst()
          .revision();
    } catch (ExecutionException | TimeoutException e) {
      throw new KvStoreFailed(ErrorCode.COMPACTED, "the revision was compacted");
    } finally {
      watch.end();
    }
  }

  // --------------------------------------------------------------------------------------- watches

  @Override
  public CompletableFuture<Notices> watch(KvWatch watch) {
    RangeRequest range = space.scan(watch.range(), 1, false);
    return run(
        () -> {
          long currentRevision = calls.revision(range);
          return watch(
              range, currentRevision, watch.from() == 0 ? currentRevision + 1 : watch.from());
        });
  }

  private EtcdWatch watch(RangeRequest range, long currentRevision, long from)
      throws KvStoreFailed {
    watches.removeIf(EtcdWatch::hasEnded);
    int limit = WatchLimits.DEFAULT.watchersMax();
    if (watches.size() >= limit) {
      throw new KvStoreFailed(
          ErrorCode.LIMIT_EXCEEDED,
          "this program has reached its limit of " + limit + " watches: close one");
    }
    WatchResume resume = new WatchResume(from, WatchLimits.DEFAULT);
    EtcdWatch newWatch = new EtcdWatch(space, calls, executor, range, currentRevision, resume);
    watches.add(newWatch);
    if (executor.isShutdown()) {
      newWatch.end(closedException());
    }
    return newWatch;
  }

  // ------------------------------------------------------------------------------------------- end

  @Override
  public void close() {
    executor.shutdownNow();
    watches.forEach(watch -> watch.end(closedException()));
    calls.close();
  }

  private static IllegalStateException closedException() {
    return new IllegalStateException("the store is closed");
  }

  private <T> CompletableFuture<T> run(Work<T> work) {
    return run(Runnable::run, work);
  }

  /// Runs an operation on a new virtual thread.
  ///
  /// @param trigger decides when the thread starts, for example once a response has arrived
  private <T> CompletableFuture<T> run(Executor trigger, Work<T> work) {
    return run(trigger, executor, work);
  }

  private <T> CompletableFuture<T> run(Executor trigger, Executor threads, Work<T> work) {
    long operationStart = System.nanoTime();
    CompletableFuture<T> answer = new CompletableFuture<>();
    trigger.execute(() -> start(threads, work, operationStart, answer));
    return answer;
  }

  private <T> void start(
      Executor threads, Work<T> work, long operationStart, CompletableFuture<T> answer) {
    try {
      threads.execute(
          () -> {
            try {
              answer.complete(
                  ScopedValue.where(EtcdCalls.OPERATION_START, operationStart).call(work::run));
            } catch (StatusException e) {
              answer.completeExceptionally(Failures.refused(e.getStatus()));
            } catch (InterruptedException _) {
              answer.completeExceptionally(closedException());
            } catch (Exception e) {
              answer.completeExceptionally(e);
            }
          });
    } catch (RejectedExecutionException _) {
      answer.completeExceptionally(closedException());
    }
  }
}

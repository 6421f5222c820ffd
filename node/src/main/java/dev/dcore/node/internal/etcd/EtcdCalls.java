package dev.dcore.node.internal.etcd;

import static dev.dcore.node.internal.base.CallFuture.handedOut;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import dev.dcore.kernel.internal.store.etcd.LeaseUsage;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.store.ReplicaClient;
import dev.dcore.node.internal.store.StoreFeature;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Executes requests for [EtcdService]. It validates them, sends them to this node's replica, and
/// translates failures into etcd's errors. To bound memory use, a request with a potentially large
/// response needs a permit from `reads` or `writes`, which act as asynchronous semaphores.
/// Thread-safe.
final class EtcdCalls {
  /// etcd's default request timeout, which clients expect. As in etcd, a long election timeout
  /// extends it.
  private static final Duration TIMEOUT = Duration.ofSeconds(7);

  /// The maximum number of times that a call rechecks whether the store supports etcd's commands. A
  /// new or newly upgraded store supports them once its leader has heard from every replica. The
  /// checks together last about as long as an election.
  private static final int PROBES_MAX = 40;

  private static final Duration PROBE_PAUSE = Duration.ofMillis(50);

  /// The limit on concurrent reads with large responses. More would stall the node's event loop.
  private static final int READ_PERMITS_MAX = 32;

  /// The limit on concurrent writes with large responses. It is low because every replica retains
  /// every member's write responses until that member has received them.
  private static final int WRITE_PERMITS = 4;

  /// The heap budget per concurrent large read, in bytes. It allows for a response of the maximum
  /// size and two copies of it.
  private static final long HEAP_BYTES_PER_PERMIT = 32 << 20;

  /// The lowest random ID. It is above the lease IDs that users and the state machine choose.
  private static final long RANDOM_ID_MIN = 1L << 62;

  private final ReplicaClient replica;
  private final BooleanSupplier hasLeader;
  private final EtcdLimits limits;
  private final AsyncSemaphore reads;
  private final AsyncSemaphore writes;
  private final LargeReads large;
  private final AtomicLong revision = new AtomicLong();

  /// Whether the store is known to support etcd's commands. Once true, it stays true.
  private volatile boolean supported;

  private volatile boolean closed;

  /// The cluster ID for response headers. It is set before [#supported] becomes true, and never
  /// changes afterwards.
  private volatile EtcdResponse.ClusterId clusterId = new EtcdResponse.ClusterId(0, 0, false);

  /// The latest check of [#supported], which concurrent calls share. Guarded by this.
  private @Nullable CompletableFuture<?> probing;

  EtcdCalls(StoreFeature store, BooleanSupplier hasLeader, EtcdLimits limits) {
    this.limits = limits;
    this.hasLeader = hasLeader;
    this.replica = store.homeReplica();
    this.reads =
        new AsyncSemaphore(
            Math.clamp(Platform.current().memoryMax() / HEAP_BYTES_PER_PERMIT, 2, READ_PERMITS_MAX),
            replica.context().scheduler());
    this.writes = new AsyncSemaphore(WRITE_PERMITS, replica.context().scheduler());
    this.large = new LargeReads(store);
  }

  long revision() {
    return revision.get();
  }

  EtcdResponse.ClusterId clusterId() {
    return clusterId;
  }

  void close() {
    closed = true;
  }

  CompletableFuture<EtcdResponse.Range> range(EtcdRequest.Range range) {
    ReadLevel level = range.serializable() ? ReadLevel.LOCAL : ReadLevel.FOLLOWER;
    return read(range, level, EtcdResponse.Range.class);
  }

  CompletableFuture<EtcdResponse.Txn> txn(EtcdRequest.Txn txn) {
    try {
      EtcdRequest.Txn sent = validated(txn);
      if (LongTxn.needsNesting(txn, limits)) {
        return handedOut(write(sent, EtcdResponse.Txn.class).thenApply(LongTxn::flattened));
      }
    } catch (EtcdFailed e) {
      return CompletableFuture.failedFuture(e);
    }
    if (txn.writes()) {
      return write(txn, EtcdResponse.Txn.class);
    }
    boolean serializable =
        txn.success().size() + txn.failure().size() > 0
            && isSerializable(txn.success())
            && isSerializable(txn.failure());
    return read(txn, serializable ? ReadLevel.LOCAL : ReadLevel.FOLLOWER, EtcdResponse.Txn.class);
  }

  /// Checks a transaction, and returns the form in which it is sent.
  private EtcdRequest.Txn validated(EtcdRequest.Txn txn) throws EtcdFailed {
    if (LongTxn.needsNesting(txn, limits)) {
      return LongTxn.nested(txn);
    }
    EtcdRules.check(txn, limits); // First, because it bounds the recursion depth.
    EtcdRules.checkDuplicates(txn);
    return txn;
  }

  /// Validates a request without sending it. See [EtcdService#check].
  void check(EtcdRequest.Op request) throws EtcdFailed {
    EtcdRequest.Op sent = request;
    if (request instanceof EtcdRequest.Txn txn) {
      sent = validated(txn);
    } else {
      EtcdRules.check(request, limits);
    }
    if (sent instanceof EtcdRequest.Command command
        && (!(sent instanceof EtcdRequest.Txn txn) || txn.writes())) {
      int bytes = EtcdMessages.COMMANDS.encode(command).length;
      EtcdRules.require(bytes <= limits.requestBytesMax(), EtcdError.REQUEST_TOO_LARGE);
    }
  }

  private static boolean isSerializable(List<EtcdRequest.Op> branch) {
    return branch.stream()
        .allMatch(op -> op instanceof EtcdRequest.Range range && range.serializable());
  }

  /// Grants a lease. Generated IDs are random, so that a client's old IDs match no lease if the
  /// store is recreated. If the state machine chose the IDs, it would derive them from log
  /// positions, which repeat in a new store.
  ///
  /// @param id the ID for the lease, or 0 to generate one
  CompletableFuture<EtcdResponse.Lease> grant(long id, long ttlSeconds) {
    String owner = Pass.find().map(Pass::name).map(LeaseUsage::etcdOwner).orElse(null);
    return write(
        new EtcdRequest.LeaseGrant(id == 0 ? randomId() : id, ttlSeconds, owner),
        EtcdResponse.Lease.class);
  }

  private long randomId() {
    return replica.context().scheduler().random().nextLong(RANDOM_ID_MIN, Long.MAX_VALUE);
  }

  <T extends EtcdResponse> CompletableFuture<T> write(EtcdRequest.Command command, Class<T> type) {
    return call(command, type, abandoned -> execute(command, abandoned));
  }

  private CompletableFuture<EtcdResponse> execute(
      EtcdRequest.Command command, BooleanSupplier abandoned) {
    byte[] body = EtcdMessages.COMMANDS.encode(command);
    if (body.length > limits.requestBytesMax()) {
      return failed(EtcdError.REQUEST_TOO_LARGE);
    }
    if (limits.equals(EtcdLimits.DEFAULT)) {
      return executeOrdinary(command, body, abandoned);
    }
    if (body.length > EtcdRules.REQUEST_BYTES_MAX || exceedsDefaultOperations(command)) {
      return executeOversized(body, abandoned);
    }
    // Retry as an oversized command if the response is too large. Even a small command may return a
    // value that exceeds the default limit.
    return executeOrdinary(command, body, abandoned)
        .thenCompose(
            response ->
                isFailure(response, EtcdError.RESPONSE_TOO_LARGE)
                    ? executeOversized(body, abandoned)
                    : CompletableFuture.completedFuture(response));
  }

  /// Returns whether a command has more operations than etcd allows by default. The command must
  /// have passed validation with the configured limits, so that no other check can fail.
  private static boolean exceedsDefaultOperations(EtcdRequest.Command command) {
    try {
      EtcdRules.check(command, EtcdLimits.DEFAULT);
      return false;
    } catch (EtcdFailed _) {
      return true;
    }
  }

  /// Executes a command that exceeds etcd's default limits. It first checks that the store supports
  /// this, because a store at a lower version would reject the command without a useful reason.
  private CompletableFuture<EtcdResponse> executeOversized(byte[] body, BooleanSupplier abandoned) {
    byte[] question = EtcdMessages.QUERIES.encode(new EtcdRequest.Supported());
    var send = Pass.carried(() -> submit(EtcdMessages.oversized(body)));
    return ask(EtcdMessages.oversized(question), ReadLevel.LOCAL)
        .thenCompose(
            allowed ->
                allowed instanceof EtcdResponse.Done
                    ? writes.run(abandoned, send::call)
                    : CompletableFuture.failedFuture(
                        refused(
                            EtcdError.Code.FAILED_PRECONDITION,
                            "the request exceeds etcd's default limits, and agents of an earlier"
                                + " release cannot apply it; upgrade all agents")));
  }

  private CompletableFuture<EtcdResponse> executeOrdinary(
      EtcdRequest.Command command, byte[] body, BooleanSupplier abandoned) {
    boolean returnsValues =
        command instanceof EtcdRequest.Txn
            || (command instanceof EtcdRequest.Put put && put.prevKv())
            || (command instanceof EtcdRequest.DeleteRange delete && delete.prevKv());
    return returnsValues ? sendWithinBudget(writes, body, abandoned, this::submit) : submit(body);
  }

  private CompletableFuture<EtcdResponse> submit(byte[] command) {
    LongConsumer ended = replica.beginWrite();
    return replica.submit(
        command,
        callersTimeout(),
        body -> {
          EtcdResponse response = decode(body);
          if (changedAKey(response)) {
            ended.accept(response.revision());
          }
          return response;
        },
        this::writeFailure);
  }

  /// Translates the failure of a write. `UNAVAILABLE` normally becomes etcd's "no leader" error,
  /// but writes can be unavailable even with a leader, for example while the quorum policy is not
  /// met. In that case the client gets the store's own reason, because "no leader" would mislead
  /// the operator.
  private EtcdFailed writeFailure(Throwable failure) {
    return Failures.causeOf(failure) instanceof DcoreException refusal
            && refusal.code() == ErrorCode.UNAVAILABLE
            && hasLeader.getAsBoolean()
        ? refused(EtcdError.Code.UNAVAILABLE, refusal.sentence())
        : failure(failure);
  }

  /// Returns whether the write changed a key. Tracing identifies a write by its log position, and
  /// the response's revision equals that position only if a key changed.
  private static boolean changedAKey(EtcdResponse response) {
    return response instanceof EtcdResponse.Put
        || (response instanceof EtcdResponse.DeleteRange delete && delete.deleted() > 0)
        || (response instanceof EtcdResponse.Txn txn
            && txn.responses().stream().anyMatch(EtcdCalls::changedAKey));
  }

  <T extends EtcdResponse> CompletableFuture<T> read(
      EtcdRequest.Query query, ReadLevel level, Class<T> type) {
    return call(query, type, abandoned -> answer(query, level, abandoned));
  }

  private CompletableFuture<EtcdResponse> answer(
      EtcdRequest.Query query, ReadLevel level, BooleanSupplier abandoned) {
    byte[] body = EtcdMessages.QUERIES.encode(query);
    return sendWithinBudget(reads, body, abandoned, each -> askAt(each, level))
        .thenCompose(
            response ->
                isTooLarge(response)
                    ? large.read(query, level, abandoned)
                    : CompletableFuture.completedFuture(response));
  }

  /// Validates a request, sends it, and casts the response to the expected type.
  ///
  /// @param send the function that sends the request. Its argument tells it whether the caller has
  ///   cancelled the future that this method returns.
  private <T extends EtcdResponse> CompletableFuture<T> call(
      EtcdRequest request,
      Class<T> type,
      Function<BooleanSupplier, CompletableFuture<EtcdResponse>> send) {
    AtomicBoolean ended = new AtomicBoolean();
    CompletableFuture<T> answer =
        checked(request, () -> send.apply(ended::get))
            .thenCompose(response -> completed(response, type));
    CompletableFuture<T> result = handedOut(answer.newIncompleteFuture());
    var _ = result.whenComplete((_, _) -> ended.set(true));
    var _ =
        answer.whenComplete(
            (response, failure) -> {
              if (failure == null) {
                result.complete(response);
              } else {
                result.completeExceptionally(failure);
              }
            });
    return result;
  }

  /// Sends a request while bounding the memory for responses. Response sizes are unknown in
  /// advance, and the event loop may answer thousands of requests in one step, so only a request
  /// that holds a permit may get a large response.
  ///
  /// If no permit is free, the request is first sent in *brief* mode, in which the store rejects it
  /// without effect if the response would be large. A rejected request then waits for a permit and
  /// is sent again.
  private static CompletableFuture<EtcdResponse> sendWithinBudget(
      AsyncSemaphore permits,
      byte[] request,
      BooleanSupplier abandoned,
      Function<byte[], CompletableFuture<EtcdResponse>> send) {
    CompletableFuture<EtcdResponse> started = permits.tryRun(() -> send.apply(request));
    if (started != null) {
      return started;
    }
    return send.apply(EtcdMessages.brief(request))
        .thenCompose(
            brief ->
                isFailure(brief, EtcdError.RESPONSE_TOO_LARGE)
                    ? permits.run(abandoned, () -> send.apply(request))
                    : CompletableFuture.completedFuture(brief));
  }

  private CompletableFuture<EtcdResponse> askAt(byte[] query, ReadLevel level) {
    return level == ReadLevel.LOCAL
        ? askLocally(query)
        : replica.ask(query, level, callersTimeout(), EtcdCalls::decode, EtcdCalls::failure);
  }

  /// Runs a serializable read on the local replica. In etcd, such a read sees all writes that the
  /// same member has acknowledged, but our replica may not have applied them yet. If the result is
  /// too old, this method repeats the read after catching up with the leader. If that fails, it
  /// returns the old result.
  private CompletableFuture<EtcdResponse> askLocally(byte[] query) {
    long highestRevisionSent = revision.get();
    return ask(query, ReadLevel.LOCAL)
        .thenCompose(
            local ->
                local.revision() >= highestRevisionSent
                    ? CompletableFuture.completedFuture(local)
                    : ask(query, ReadLevel.FOLLOWER).exceptionally(_ -> local));
  }

  private CompletableFuture<EtcdResponse> ask(byte[] query, ReadLevel level) {
    return replica.ask(query, level, timeout(), EtcdCalls::decode, EtcdCalls::failure);
  }

  private Duration callersTimeout() {
    Duration own = timeout();
    Duration callers = EtcdService.PATIENCE.orElse(own);
    return callers.compareTo(own) < 0 ? callers : own;
  }

  Duration timeout() {
    return replica.timing().outlastingFailover(TIMEOUT);
  }

  /// Returns whether a read must be repeated on a snapshot by [LargeReads]. The snapshot is taken
  /// after the first attempt, so it is recent enough for the read's consistency level.
  private static boolean isTooLarge(EtcdResponse response) {
    return isFailure(response, EtcdError.TOO_MANY_KEYS)
        || isFailure(response, EtcdError.RESPONSE_TOO_LARGE);
  }

  private static boolean isFailure(EtcdResponse response, EtcdError error) {
    return response instanceof EtcdResponse.Failed failed && failed.error() == error;
  }

  <T extends EtcdResponse> CompletableFuture<T> askLeader(
      EtcdRequest.LeaderQuery query, Class<T> type) {
    byte[] question = EtcdMessages.LEADER_QUERIES.encode(query);
    return checked(
        query,
        () -> replica.askLeader(question, body -> expect(decode(body), type), EtcdCalls::failure));
  }

  // ---------------------------------------------------------------------------------------- checks

  private <T> CompletableFuture<T> checked(
      EtcdRequest request, Supplier<CompletableFuture<T>> call) {
    try {
      EtcdRules.check(request, limits);
      EtcdRules.require(!closed, EtcdError.STOPPED);
    } catch (EtcdFailed e) {
      return CompletableFuture.failedFuture(e);
    }
    if (supported) {
      return call.get();
    }
    // Keep the caller's authorization (its Pass), since the call may continue on another thread.
    var carried = Pass.carried(call::get);
    return supported().thenCompose(_ -> carried.call());
  }

  /// Returns a future that completes once the replicated state shows that all replicas support
  /// etcd's requests. Starts the check if necessary. No request is sent before the check succeeds,
  /// because a store at a lower version would reject it without a useful reason.
  ///
  /// The check is a linearizable read. As in etcd, a restarted node therefore serves no reads, not
  /// even serializable ones, until it has caught up.
  synchronized CompletableFuture<?> supported() {
    CompletableFuture<?> probe = probing;
    if (probe == null || probe.isCompletedExceptionally()) {
      // All callers share this check, so it must not depend on one caller's authorization.
      probe = Pass.none(() -> probe(PROBES_MAX));
      probing = probe;
    }
    return probe.copy();
  }

  /// Checks in the background that the store supports etcd's requests, and retries until it does.
  /// The check needs a majority. Running it in advance lets this member serve serializable reads
  /// even if the majority is lost before the first client calls.
  void prepare() {
    if (!supported && !closed && !replica.context().isStopped()) {
      var _ =
          readClusterId()
              .thenCompose(_ -> probe(0))
              .exceptionally(
                  _ -> {
                    replica.context().scheduler().after(PROBE_PAUSE).execute(this::prepare);
                    return false;
                  });
    }
  }

  /// Reads the cluster ID from this node's replica, which may be stale, and returns whether it
  /// exists.
  CompletableFuture<Boolean> readClusterId() {
    return ask(EtcdMessages.QUERIES.encode(new EtcdRequest.GetClusterId()), ReadLevel.LOCAL)
        .thenApply(this::onClusterId);
  }

  /// Makes sure that the cluster has an ID. Every member that finds none proposes one, and the
  /// first proposal in the log wins.
  private CompletableFuture<Boolean> agreeOnClusterId() {
    return readClusterId()
        .thenCompose(
            exists -> {
              if (exists) {
                return CompletableFuture.completedFuture(true);
              }
              EtcdRequest.Command proposal = new EtcdRequest.ProposeClusterId(randomId());
              return submit(EtcdMessages.COMMANDS.encode(proposal)).thenApply(this::onClusterId);
            });
  }

  private boolean onClusterId(EtcdResponse response) {
    if (response instanceof EtcdResponse.ClusterId found && found.exists()) {
      clusterId = found;
      return true;
    }
    return false;
  }

  private CompletableFuture<Boolean> probe(int retriesLeft) {
    return ask(EtcdMessages.QUERIES.encode(new EtcdRequest.Supported()), ReadLevel.FOLLOWER)
        .thenCompose(
            response ->
                response instanceof EtcdResponse.Done
                    ? agreeOnClusterId()
                    : CompletableFuture.completedFuture(false))
        .exceptionallyCompose(EtcdCalls::failedBeforeSending)
        .thenCompose(
            ready -> {
              if (ready) {
                supported = true;
                return CompletableFuture.completedFuture(true);
              }
              if (retriesLeft == 0) {
                return failed(EtcdError.NOT_UPGRADED);
              }
              return afterPause().thenCompose(_ -> probe(retriesLeft - 1));
            });
  }

  /// Reports the timeout of a preliminary check as "no leader". A timeout would tell the client
  /// that its request may have taken effect, but the request was never sent.
  static <T> CompletableFuture<T> failedBeforeSending(Throwable failure) {
    return failure(failure).error() == EtcdError.TIMEOUT
        ? failed(EtcdError.NO_LEADER)
        : CompletableFuture.failedFuture(failure);
  }

  CompletableFuture<?> afterPause() {
    return CompletableFuture.runAsync(() -> {}, replica.context().scheduler().after(PROBE_PAUSE));
  }

  // ------------------------------------------------------------------------------------- responses

  private static EtcdResponse decode(byte[] body) throws MalformedFrame {
    return EtcdMessages.RESPONSES.decode(body);
  }

  private <T extends EtcdResponse> CompletableFuture<T> completed(
      EtcdResponse response, Class<T> type) {
    try {
      return CompletableFuture.completedFuture(expect(response, type));
    } catch (EtcdFailed e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private <T extends EtcdResponse> T expect(EtcdResponse response, Class<T> type)
      throws EtcdFailed {
    if (response instanceof EtcdResponse.Failed failed) {
      throw new EtcdFailed(failed.error());
    }
    if (response.revision() > revision.get()) {
      revision.accumulateAndGet(response.revision(), Math::max);
    }
    return type.cast(response);
  }

  static <T> CompletableFuture<T> failed(EtcdError error) {
    return CompletableFuture.failedFuture(new EtcdFailed(error));
  }

  /// Translates a failure into an etcd error. An unknown outcome becomes a timeout, the only error
  /// after which a client must assume that a write may have taken effect.
  static EtcdFailed failure(Throwable failure) {
    return switch (Failures.causeOf(failure)) {
      case EtcdFailed failed -> failed;
      case DcoreException refused -> failure(refused.code(), refused.sentence());
      case TooManyRequests _ -> new EtcdFailed(EtcdError.TOO_MANY_REQUESTS);
      // STOPPED tells the client that the call had no effect. This is safe, because a write that
      // was in flight at shutdown fails with INDETERMINATE and does not reach this case.
      case IllegalStateException _ -> new EtcdFailed(EtcdError.STOPPED);
      default -> new EtcdFailed(EtcdError.TIMEOUT);
    };
  }

  private static EtcdFailed failure(ErrorCode code, String message) {
    return switch (code) {
      case INDETERMINATE, TIMEOUT -> new EtcdFailed(EtcdError.TIMEOUT);
      case UNAVAILABLE -> new EtcdFailed(EtcdError.NO_LEADER);
      case STORE_FULL -> new EtcdFailed(EtcdError.NO_SPACE);
      case OVERLOADED -> new EtcdFailed(EtcdError.TOO_MANY_REQUESTS);
      case PERMISSION_DENIED -> new EtcdFailed(EtcdError.AUTH_OLD_REVISION);
      case LIMIT_EXCEEDED -> refused(EtcdError.Code.RESOURCE_EXHAUSTED, message);
      case INVALID_ARGUMENT,
          UNAUTHENTICATED,
          NOT_FOUND,
          CONFLICT,
          FAILED_PRECONDITION,
          COMPACTED,
          LOCK_LOST,
          UNSUPPORTED ->
          refused(EtcdError.REFUSED.code(), message);
    };
  }

  private static EtcdFailed refused(EtcdError.Code code, String message) {
    return new EtcdFailed(EtcdError.REFUSED, code, EtcdError.REFUSED.text() + ": " + message);
  }
}

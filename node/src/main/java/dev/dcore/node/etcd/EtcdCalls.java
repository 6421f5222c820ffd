package dev.dcore.node.etcd;

import dev.dcore.io.platform.Platform;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.etcd.EtcdError;
import dev.dcore.kernel.etcd.EtcdFailed;
import dev.dcore.kernel.etcd.EtcdLimits;
import dev.dcore.kernel.etcd.EtcdMessages;
import dev.dcore.kernel.etcd.EtcdRequest;
import dev.dcore.kernel.etcd.EtcdResponse;
import dev.dcore.kernel.etcd.EtcdRules;
import dev.dcore.kernel.etcd.LeaseUsage;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.base.Failures;
import dev.dcore.node.context.Pass;
import dev.dcore.node.store.ReplicaClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks etcd's requests, sends them to the replica, and turns its failures into etcd's errors.
/// Thread-safe.
final class EtcdCalls {
  /// etcd's default, which clients expect. As in etcd, it grows with the election timeout.
  private static final Duration TIMEOUT = Duration.ofSeconds(7);

  /// A new or newly upgraded store allows etcd's commands once its leader has heard from every
  /// replica. Calls wait for that about as long as an election takes.
  private static final int PROBES_MAX = 40;

  private static final Duration PROBE_PAUSE = Duration.ofMillis(50);

  /// More of the largest responses in one step would delay the loop by too much.
  private static final int READ_TURNS_MAX = 32;

  /// Every replica keeps the response to a write until its sender has it, whichever member that is.
  private static final int WRITE_TURNS = 4;

  /// The heap for each read that may have the loop's largest response, which is copied twice.
  private static final long HEAP_BYTES_PER_TURN = 32 << 20;

  /// Random ids start here, above those that people and the state machine choose for leases.
  private static final long RANDOM_ID_MIN = 1L << 62;

  private final ReplicaClient replica;
  private final BooleanSupplier hasLeader;
  private final EtcdLimits limits;
  private final Turns reads;
  private final Turns writes;
  private final LargeReads large;
  private final AtomicLong revision = new AtomicLong();

  /// Whether the store is known to allow etcd's commands. It never stops allowing them.
  private volatile boolean supported;

  private volatile boolean closed;

  /// Known before [#supported] is set. It never changes afterwards.
  private volatile EtcdResponse.ClusterId clusterId = new EtcdResponse.ClusterId(0, 0, false);

  /// The latest check of [#supported], which concurrent calls share. Guarded by this.
  private @Nullable CompletableFuture<?> probing;

  EtcdCalls(ReplicaClient replica, BooleanSupplier hasLeader, EtcdLimits limits) {
    this.limits = limits;
    this.hasLeader = hasLeader;
    this.replica = replica;
    this.reads =
        new Turns(
            Math.clamp(Platform.current().memoryMax() / HEAP_BYTES_PER_TURN, 2, READ_TURNS_MAX),
            replica.context().scheduler());
    this.writes = new Turns(WRITE_TURNS, replica.context().scheduler());
    this.large = new LargeReads(replica);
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
      EtcdRequest.Txn sent = admitted(txn);
      if (LongTxn.is(txn, limits)) {
        return write(sent, EtcdResponse.Txn.class).thenApply(LongTxn::flattened);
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
  private EtcdRequest.Txn admitted(EtcdRequest.Txn txn) throws EtcdFailed {
    if (LongTxn.is(txn, limits)) {
      return LongTxn.nested(txn);
    }
    EtcdRules.check(txn, limits); // It bounds the depth of what follows.
    EtcdRules.checkDuplicates(txn);
    return txn;
  }

  /// As [EtcdService#check].
  void check(EtcdRequest.Op request) throws EtcdFailed {
    EtcdRequest.Op sent = request;
    if (request instanceof EtcdRequest.Txn txn) {
      sent = admitted(txn);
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

  /// A chosen id is random, so a client that outlives its store finds none of its leases in the
  /// next one. The state machine would derive the id from the log position, which repeats there.
  ///
  /// @param id 0 to choose one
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
    // A small command may return a value that only the raised limit has let in.
    return executeOrdinary(command, body, abandoned)
        .thenCompose(
            response ->
                isFailure(response, EtcdError.RESPONSE_TOO_LARGE)
                    ? executeOversized(body, abandoned)
                    : CompletableFuture.completedFuture(response));
  }

  /// @param command has passed every other check
  private static boolean exceedsDefaultOperations(EtcdRequest.Command command) {
    try {
      EtcdRules.check(command, EtcdLimits.DEFAULT);
      return false;
    } catch (EtcdFailed _) {
      return true;
    }
  }

  /// Asks first, because a leader of an earlier release cannot say why it refuses the command.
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
                            "it exceeds etcd's default limits, which agents of an earlier release"
                                + " cannot take; upgrade all agents")));
  }

  private CompletableFuture<EtcdResponse> executeOrdinary(
      EtcdRequest.Command command, byte[] body, BooleanSupplier abandoned) {
    boolean returnsValues =
        command instanceof EtcdRequest.Txn
            || (command instanceof EtcdRequest.Put put && put.prevKv())
            || (command instanceof EtcdRequest.DeleteRange delete && delete.prevKv());
    return returnsValues ? withinMemory(writes, body, abandoned, this::submit) : submit(body);
  }

  private CompletableFuture<EtcdResponse> submit(byte[] command) {
    LongConsumer ended = replica.beginWrite();
    return replica.submit(
        command,
        timeout(),
        body -> {
          EtcdResponse response = decode(body);
          if (hasOwnRevision(response)) {
            ended.accept(response.revision());
          }
          return response;
        },
        this::writeFailure);
  }

  /// A leader can refuse writes too, as while its quorum policy is not met. The client then gets
  /// the store's reason, because "no leader" would send its operator the wrong way.
  private EtcdFailed writeFailure(Throwable failure) {
    return Failures.causeOf(failure) instanceof DcoreException refusal
            && refusal.code() == ErrorCode.UNAVAILABLE
            && hasLeader.getAsBoolean()
        ? refused(EtcdError.Code.UNAVAILABLE, refusal.sentence())
        : failure(failure);
  }

  /// A write is traced by its position, which its response shows only if it has changed a key.
  private static boolean hasOwnRevision(EtcdResponse response) {
    return response instanceof EtcdResponse.Put
        || (response instanceof EtcdResponse.DeleteRange delete && delete.deleted() > 0)
        || (response instanceof EtcdResponse.Txn txn
            && txn.responses().stream().anyMatch(EtcdCalls::hasOwnRevision));
  }

  <T extends EtcdResponse> CompletableFuture<T> read(
      EtcdRequest.Query query, ReadLevel level, Class<T> type) {
    return call(query, type, abandoned -> answer(query, level, abandoned));
  }

  private CompletableFuture<EtcdResponse> answer(
      EtcdRequest.Query query, ReadLevel level, BooleanSupplier abandoned) {
    byte[] body = EtcdMessages.QUERIES.encode(query);
    return withinMemory(reads, body, abandoned, each -> askAt(each, level))
        .thenCompose(
            response ->
                isTooLarge(response)
                    ? large.read(query, abandoned)
                    : CompletableFuture.completedFuture(response));
  }

  /// @param send is told whether the returned future has been cancelled
  private <T extends EtcdResponse> CompletableFuture<T> call(
      EtcdRequest request,
      Class<T> type,
      Function<BooleanSupplier, CompletableFuture<EtcdResponse>> send) {
    CompletableFuture<T> result = new CompletableFuture<>();
    var _ =
        checked(request, () -> send.apply(result::isDone))
            .thenCompose(response -> completed(response, type))
            .whenComplete(
                (response, failure) -> {
                  if (failure == null) {
                    result.complete(response);
                  } else {
                    result.completeExceptionally(failure);
                  }
                });
    return result;
  }

  /// The size of a response is not known in advance, and the loop may answer thousands of requests
  /// in one step. So only a few at a time may have a large one. The others are sent as brief, and
  /// wait for their turn only if that fails, which has no effect.
  private static CompletableFuture<EtcdResponse> withinMemory(
      Turns turns,
      byte[] request,
      BooleanSupplier abandoned,
      Function<byte[], CompletableFuture<EtcdResponse>> send) {
    CompletableFuture<EtcdResponse> atOnce = turns.tryRun(() -> send.apply(request));
    if (atOnce != null) {
      return atOnce;
    }
    return send.apply(EtcdMessages.brief(request))
        .thenCompose(
            brief ->
                isFailure(brief, EtcdError.RESPONSE_TOO_LARGE)
                    ? turns.run(abandoned, () -> send.apply(request))
                    : CompletableFuture.completedFuture(brief));
  }

  private CompletableFuture<EtcdResponse> askAt(byte[] query, ReadLevel level) {
    return level == ReadLevel.LOCAL ? askLocally(query) : ask(query, level);
  }

  /// In etcd, a member's serializable read sees the writes that the member has acknowledged. A
  /// follower here may not have applied them yet, so it then catches up if it can.
  private CompletableFuture<EtcdResponse> askLocally(byte[] query) {
    long answered = revision.get();
    return ask(query, ReadLevel.LOCAL)
        .thenCompose(
            local ->
                local.revision() >= answered
                    ? CompletableFuture.completedFuture(local)
                    : ask(query, ReadLevel.FOLLOWER).exceptionally(_ -> local));
  }

  private CompletableFuture<EtcdResponse> ask(byte[] query, ReadLevel level) {
    return replica.ask(query, level, timeout(), EtcdCalls::decode, EtcdCalls::failure);
  }

  Duration timeout() {
    return replica.timing().outlastingFailover(TIMEOUT);
  }

  /// Returns whether a read must be repeated on a snapshot. That is taken after the first attempt,
  /// so it is as recent as the read's level requires.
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
    var carried = Pass.carried(call::get);
    return supported().thenCompose(_ -> carried.call());
  }

  /// A leader of an earlier release cannot say why it refuses etcd's requests, so none is sent
  /// before the state shows that all replicas know them. The check is linearizable, so like a
  /// member of etcd, a restarted node serves not even serializable reads before it has caught up.
  synchronized CompletableFuture<?> supported() {
    CompletableFuture<?> probe = probing;
    if (probe == null || probe.isCompletedExceptionally()) {
      probe = Pass.none(() -> probe(PROBES_MAX));
      probing = probe;
    }
    return probe.copy();
  }

  /// Repeats that check until it succeeds, so that a member that no client has called yet serves
  /// serializable reads when the majority is lost.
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

  /// Asks this node's replica, however far behind it is, and returns whether it has the id.
  CompletableFuture<Boolean> readClusterId() {
    return ask(EtcdMessages.QUERIES.encode(new EtcdRequest.GetClusterId()), ReadLevel.LOCAL)
        .thenApply(this::onClusterId);
  }

  /// Every member that finds none proposes one, and the first in the log wins.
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

  private CompletableFuture<Boolean> probe(int left) {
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
              if (left == 0) {
                return failed(EtcdError.NOT_UPGRADED);
              }
              return afterPause().thenCompose(_ -> probe(left - 1));
            });
  }

  /// The call that waits for a check was not sent, so it must not look timed out.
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

  /// A failure that does not say what became of the request is reported as a timeout, the one error
  /// after which a client must assume that a write may have taken effect.
  static EtcdFailed failure(Throwable failure) {
    return switch (Failures.causeOf(failure)) {
      case EtcdFailed failed -> failed;
      case DcoreException refused -> failure(refused.code(), refused.sentence());
      case TooManyRequests _ -> new EtcdFailed(EtcdError.TOO_MANY_REQUESTS);
      // The replica reports a write that was in flight at the stop as indeterminate.
      case IllegalStateException _ -> new EtcdFailed(EtcdError.STOPPED);
      default -> new EtcdFailed(EtcdError.TIMEOUT);
    };
  }

  private static EtcdFailed failure(ErrorCode code, String sentence) {
    return switch (code) {
      case INDETERMINATE, TIMEOUT -> new EtcdFailed(EtcdError.TIMEOUT);
      case UNAVAILABLE -> new EtcdFailed(EtcdError.NO_LEADER);
      case STORE_FULL -> new EtcdFailed(EtcdError.NO_SPACE);
      case OVERLOADED -> new EtcdFailed(EtcdError.TOO_MANY_REQUESTS);
      case PERMISSION_DENIED -> new EtcdFailed(EtcdError.AUTH_OLD_REVISION);
      case LIMIT_EXCEEDED -> refused(EtcdError.Code.RESOURCE_EXHAUSTED, sentence);
      case INVALID_ARGUMENT,
          UNAUTHENTICATED,
          NOT_FOUND,
          CONFLICT,
          FAILED_PRECONDITION,
          COMPACTED,
          UNSUPPORTED ->
          refused(EtcdError.REFUSED.code(), sentence);
    };
  }

  private static EtcdFailed refused(EtcdError.Code code, String sentence) {
    return new EtcdFailed(EtcdError.REFUSED, code, EtcdError.REFUSED.text() + ": " + sentence);
  }
}

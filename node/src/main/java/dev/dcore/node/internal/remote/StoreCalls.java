package dev.dcore.node.internal.remote;

import dev.dcore.io.coordinators.FencedStore;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.KvAddition;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.KvSwap;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.kernel.internal.store.limiter.LimiterMachine;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.remote.CallFrames.Call;
import dev.dcore.node.internal.remote.CallFrames.Kind;
import dev.dcore.node.internal.store.AllowedKeys;
import dev.dcore.node.internal.store.GroupStore;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.StorePort;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Executes a remote client's calls on the agent (server). [CallRights] checks each call against
/// the caller's `Pass`, which holds its identity and rights. The call then goes to this node's
/// store.
///
/// Submitting a call blocks only if authorization or auditing has to read keys first. That read is
/// synchronous so that the client's later writes cannot overtake the call. [LeaseReadAhead]
/// overlaps the reads for a burst of revocations.
///
/// Key-value commands are decoded instead of being forwarded as raw bytes. This keeps a client from
/// submitting internal commands that only a leader may propose.
///
/// @param mayBlock if false, a call that would block throws [WouldBlock]
record StoreCalls(StoreFeature store, Scheduler scheduler, boolean mayBlock) {
  /// Thrown instead of blocking. The call has had no effect, and must be submitted again on a
  /// thread that may block.
  static final class WouldBlock extends RuntimeException {
    private static final long serialVersionUID = 1;

    WouldBlock() {
      super(null, null, false, false);
    }
  }

  StoreCalls(StoreFeature store, Scheduler scheduler) {
    this(store, scheduler, true);
  }

  /// Returns a variant that never blocks, for use on an event loop. Returns null unless all data is
  /// in the replicated store, because other stores may block: a standalone store writes files when
  /// it responds, and a coordinator may run user code.
  @Nullable StoreCalls nonBlocking() {
    boolean replicated = store.group().isPresent() && keys() instanceof GroupStore;
    return replicated ? new StoreCalls(store, scheduler, false) : null;
  }

  /// Reads the keys of a lease that is about to be revoked. Called only on a thread that may block.
  interface LeaseReader {
    CompletableFuture<List<byte[]>> keysOf(long lease);
  }

  /// A callback that receives a lease's keys just before the lease is revoked, so that the audit
  /// log can record them. The list is null if the keys are unknown.
  interface RevocationListener {
    void onKeys(@Nullable List<byte[]> keys);
  }

  /// Returns whether the answer shows that a write changed nothing, as when a compare-and-set
  /// fails.
  static boolean changedNothing(Call write, byte[] answer) {
    try {
      return write.kind() == Kind.EXECUTE
          && KvMessages.ANSWERS.decode(answer) instanceof KvAnswer.Decided decided
          && decided.answers().stream().allMatch(KvAnswer.Found.class::isInstance);
    } catch (MalformedFrame _) {
      return false;
    }
  }

  /// Begins to revert a call whose answer cannot be delivered, if it is one that must not go
  /// unanswered.
  boolean undo(Call call, byte[] answer) {
    return call.kind() == Kind.SUBMIT && store.undoable().undo(call.machine(), call.body(), answer);
  }

  CompletableFuture<byte[]> submit(
      Pass pass, Call call, LeaseReader leases, RevocationListener listener) {
    return pass.call(
        () -> {
          try {
            return dispatch(rights(), call, leases, listener);
          } catch (MalformedFrame e) {
            return refuse(ErrorCode.INVALID_ARGUMENT, "the request cannot be read: " + e.reason());
          } catch (IllegalArgumentException e) {
            return refuse(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
          } catch (WouldBlock e) {
            throw e;
          } catch (DcoreException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
          }
        });
  }

  private CompletableFuture<byte[]> dispatch(
      CallRights rights, Call call, LeaseReader leases, RevocationListener listener)
      throws MalformedFrame, DcoreException {
    byte[] body = call.body();
    Fence fence = call.fence().requireOnlyLocks();
    return switch (call.kind()) {
      case EXECUTE -> {
        KvMutation mutation = KvMessages.MUTATIONS.decode(body);
        Refusal refusal = refusal(mutation, leases, listener);
        var answer =
            refusal.isEmpty()
                ? execute(mutation, fence)
                : onDenied(mutation, fence, refusal, rights);
        yield answer.thenApply(KvMessages.ANSWERS::encode);
      }
      case ADD -> {
        KvAddition addition = KvMessages.ADDITIONS.decode(body);
        require(rights.pass().refusal(Action.WRITE, addition.key()));
        yield add(addition, fence);
      }
      case QUERY -> {
        KvQuery query = KvMessages.QUERIES.decode(body);
        require(rights.refusal(query));
        yield ask(query, call.level()).thenApply(KvMessages.ANSWERS::encode);
      }
      case SUBMIT -> {
        require(
            call.machine().equals(StorePort.KEYS)
                ? rights.refusal(KvMessages.TRANSACTIONS.decode(body))
                : rights.commandRefusal(machine(call.machine()), body));
        // Mark a combined acknowledge-and-take command as audited by this agent.
        boolean toQueue = call.machine().equals(QueueMachine.NAME);
        yield store
            .port()
            .submitForClient(call.machine(), toQueue ? QueueMessages.audited(body) : body, fence);
      }
      case ASK -> {
        require(rights.questionRefusal(machine(call.machine()), body));
        yield store.port().ask(call.machine(), body, call.level());
      }
      case ASK_LEADER -> {
        require(rights.leaderRefusal(machine(call.machine()), body));
        yield store.port().askLeader(call.machine(), body);
      }
      case NOTICE -> {
        KvWatch watch = WatchMessages.WATCHES.decode(body);
        require(rights.listRefusal(watch.range()));
        yield BriefWatch.answer(keys(), rights.pass(), watch, scheduler);
      }
      case FENCE, UNKNOWN -> refuse(ErrorCode.UNSUPPORTED, "the agent is older than this client");
    };
  }

  /// Executes as much of a denied [KvSwap] as the caller may, before its later writes. That is the
  /// comparison, and also the write if it names a foreign lease that the key already has.
  ///
  /// @throws DcoreException with the denial, unless the command is a swap that does not match or
  ///   keeps its lease
  private CompletableFuture<KvAnswer> onDenied(
      KvMutation command, Fence fence, Refusal denial, CallRights rights) throws DcoreException {
    KvMutation.Txn comparison = KvSwap.comparison(command);
    if (comparison == null
        || !rights.refusal(comparison).isEmpty()
        || !(keys() instanceof GroupStore)) {
      throw new DcoreException(denial.code(), denial.sentence());
    }
    List<KvOp> write = ((KvMutation.Txn) command).then();
    while (true) {
      KvAnswer compared = await(() -> execute(comparison));
      if (!(compared instanceof KvAnswer.Decided match && match.succeeded())) {
        return CompletableFuture.completedFuture(compared);
      }
      List<KvCompare> unchanged =
          match.answers().stream()
              .flatMap(read -> ((KvAnswer.Found) read).items().stream())
              .map(item -> KvCompare.revisionIs(item.key(), item.revision()))
              .toList();
      KvMutation byRevision = new KvMutation.Txn(unchanged, write, List.of());
      if (unchanged.isEmpty() || !rights.refusal(byRevision).isEmpty()) {
        throw new DcoreException(denial.code(), denial.sentence());
      }
      KvAnswer written = await(() -> execute(byRevision, fence));
      if (!(written instanceof KvAnswer.Decided decided) || decided.succeeded()) {
        return CompletableFuture.completedFuture(written);
      }
      // Another caller has written the key meanwhile, perhaps with the same value.
    }
  }

  private static void require(Refusal check) throws DcoreException {
    if (!check.isEmpty()) {
      throw new DcoreException(check.code(), check.sentence());
    }
  }

  /// Returns the authorization checks for [Pass#current].
  CallRights rights() {
    return new CallRights(
        Pass.current(),
        key -> await(() -> keys().ask(new KvQuery.Get(key, 0), ReadLevel.LINEARIZABLE)));
  }

  /// All blocking goes through this method, which enforces `mayBlock`.
  private <T> T await(Supplier<CompletableFuture<T>> read) {
    if (!mayBlock) {
      throw new WouldBlock();
    }
    return read.get().join();
  }

  /// Checks whether the current caller ([Pass#current]) may run a command, and returns an empty
  /// refusal if so. If the command revokes a lease, this method blocks to read the lease's keys.
  Refusal refusal(KvMutation mutation, LeaseReader leases, RevocationListener listener) {
    Refusal refusal = rights().refusal(mutation);
    long revoked = revokedLease(mutation);
    if (!refusal.isEmpty() || revoked == 0) {
      return refusal;
    }
    var checked = await(() -> allowedKeys().checkRevocation(leases.keysOf(revoked), scheduler));
    if (checked.refusal().isEmpty()) {
      listener.onKeys(checked.keys());
    }
    return checked.refusal();
  }

  /// Returns the lease that a command revokes, or 0.
  static long revokedLease(KvMutation mutation) {
    return mutation instanceof KvMutation.RevokeLease revoke
        ? revoke.lease()
        : mutation instanceof KvMutation.EndLeasePart part ? part.lease() : 0;
  }

  /// Executes a command that has already been authorized.
  ///
  /// A lease grant with id 0 normally lets the store choose the id. If the caller ([Pass#current])
  /// has restricted rights, this method chooses the id instead, because the id encodes who owns the
  /// lease.
  CompletableFuture<KvAnswer> execute(KvMutation mutation) {
    return Fence.covers(mutation)
        ? store.clientKeys().store().execute(mutation) // An HTTP request may have inherited grants.
        : execute(mutation, Fence.NONE);
  }

  private CompletableFuture<KvAnswer> execute(KvMutation mutation, Fence fence) {
    if (mutation instanceof KvMutation.GrantLease(long lease, long ttlNanos) && lease == 0) {
      Rights rights = Pass.current().rights();
      long leaseId =
          rights.allowsAll(Action.WRITE) ? 0 : rights.newLease(scheduler.random().nextInt());
      return keys().execute(new KvMutation.GrantLease(leaseId, ttlNanos));
    }
    return keys().execute(mutation, fence);
  }

  /// Runs a query that has already been authorized. Listings omit whatever the current caller
  /// ([Pass#current]) may not read.
  CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    AllowedKeys allowed = allowedKeys();
    if (allowed.rights().allowsAll(Action.READ)) {
      return keys().ask(query, level);
    }
    return switch (query) {
      case KvQuery.Scan scan -> allowed.scan(scan, level);
      case KvQuery.Leases leases -> allowed.leases(leases);
      case KvQuery.Get _, KvQuery.Predecessor _ -> keys().ask(query, level);
    };
  }

  AllowedKeys allowedKeys() {
    return new AllowedKeys(keys(), Pass.current().rights());
  }

  /// Returns the key-value store for clients, which may be the built-in store, etcd or ZooKeeper.
  KvStore keys() {
    return FencedStore.of(store.clientKeys().store()).plain();
  }

  /// Returns the encoded sum, or an empty array if the store did not perform the addition.
  private CompletableFuture<byte[]> add(KvAddition addition, Fence fence) {
    return keys()
        .add(addition.key(), addition.amount(), fence)
        .thenApply(
            sum ->
                sum.isEmpty()
                    ? new byte[0]
                    : ByteBuffer.allocate(Long.BYTES).putLong(sum.getAsLong()).array());
  }

  /// Checks that clients may address this state machine, and returns its name. Apart from queues,
  /// topics and limiters, only user-defined machines are allowed, whose names follow the rules for
  /// member names.
  ///
  /// @throws IllegalArgumentException for any other name, such as that of an internal machine
  static String machine(String name) {
    return name.equals(QueueMachine.NAME)
            || name.equals(TopicMachine.NAME)
            || name.equals(LimiterMachine.NAME)
        ? name
        : MemberName.require("the name of a state machine", name);
  }

  private static CompletableFuture<byte[]> refuse(ErrorCode code, String message) {
    return CompletableFuture.failedFuture(new DcoreException(code, message));
  }
}

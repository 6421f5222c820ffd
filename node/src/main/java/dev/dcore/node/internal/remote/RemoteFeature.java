package dev.dcore.node.internal.remote;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.store.KvAddition;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.audit.AuditEntry;
import dev.dcore.node.internal.audit.AuditLog;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.remote.RemoteApi.Answered;
import dev.dcore.node.internal.remote.RemoteApi.Check;
import dev.dcore.node.internal.remote.RemoteApi.Coordinator;
import dev.dcore.node.internal.remote.RemoteApi.Executed;
import dev.dcore.node.internal.remote.RemoteApi.Notice;
import dev.dcore.node.internal.store.CoordinatorProbe;
import dev.dcore.node.internal.store.LargeAnswers;
import dev.dcore.node.internal.store.PacedUpdates;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.StoreId;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;

/// Serves [RemoteApi], through which clients that are not members use this node's store and
/// coordinator.
public final class RemoteFeature implements Feature, Served {
  /// The maximum number of open [CallStream]s, each of which carries one client's pipelined calls.
  /// The limit leaves connections free for watches, keep-alives and CLI commands.
  private static final int STREAMS_MAX = 1_000;

  private static final int BAD_REQUEST = 400;
  private static final int UNAVAILABLE = 503;

  private final NodeContext context;
  private final StoreFeature store;
  private final StoreCalls calls;
  private final AuditLog audit;
  private final Semaphore freeStreams = new Semaphore(STREAMS_MAX);

  /// The memory budget that all streams share for large calls and their replies.
  private final CallRoom memoryBudget = new CallRoom();

  /// An emergency budget for unexpectedly large replies to writes. Unlike a read, a write cannot be
  /// rerun when more memory is available.
  private final CallRoom overdraft = new CallRoom();

  /// Limits how many potentially large responses are built at once.
  private final LargeAnswers largeAnswers = new LargeAnswers();

  public RemoteFeature(NodeContext context, StoreFeature store, AuditLog audit) {
    this.audit = audit;
    this.context = context;
    this.store = store;
    this.calls = new StoreCalls(store, context.scheduler());
  }

  @Override
  public CompletableFuture<List<Occupancy>> occupancy() {
    int open = STREAMS_MAX - freeStreams.availablePermits();
    return CompletableFuture.completedFuture(
        List.of(new Occupancy("java_clients", open, STREAMS_MAX)));
  }

  @Override
  public void serve(Server server) {
    server.serve(RemoteApi.COORDINATOR, this::describe);
    server.serve(RemoteApi.ID, _ -> new RemoteApi.Id(StoreId.of(store)));
    server.respond(RemoteApi.EXECUTE, (params, _) -> execute(params));
    server.respond(
        RemoteApi.ASK, (params, _) -> largeAnswers.inTurn(() -> RemoteApi.ASK.answer(ask(params))));
    server.serve(RemoteApi.KEEP_ALIVE, params -> keepAlive(params.lease()));
    server.stream(
        RemoteApi.WATCH,
        this::watch,
        updates -> List.of(new Notice(updates.revision(), null)),
        update -> new Notice(null, WatchMessages.UPDATES.encode(update)));
    server.respond(RemoteApi.CALLS, (_, request) -> stream(server, request));
  }

  private Coordinator describe(RemoteApi.Describe params) {
    Duration check = params.check();
    return Coordinator.of(
        context.name(),
        store.coordinator(),
        store.sharesKeyValues(),
        calls.keys().guarantees(),
        store.gossips(),
        check == null ? null : check(check));
  }

  private Check check(Duration timeout) {
    var probe =
        new CoordinatorProbe(
            context.name(), store.coordinator(), store.sharesKeyValues(), context.scheduler());
    return new Check(probe.problem(calls::keys, timeout).map(Refusal::sentence).orElse(null));
  }

  private Answer execute(RemoteApi.Command params) throws Exception {
    byte[] command = params.command();
    if (KvAddition.isIn(command)) {
      KvAddition addition =
          KvMessages.ADDITIONS.decodeOrThrow(command, "the request", RemoteFeature::badRequest);
      AuditEntry.CURRENT.get().operation("kv.add").name(addition.key());
      Server.require(Pass.current().refusal(Action.WRITE, addition.key()));
      OptionalLong sum = await(store.clientKeys().store().add(addition.key(), addition.amount()));
      return RemoteApi.EXECUTE.answer(
          new Executed(null, sum.isEmpty() ? null : Long.toString(sum.getAsLong())));
    }
    var mutation =
        KvMessages.MUTATIONS.decodeOrThrow(command, "the request", RemoteFeature::badRequest);
    return mutation instanceof KvMutation.Txn
        ? largeAnswers.inTurn(() -> execute(mutation))
        : execute(mutation);
  }

  private Answer execute(KvMutation mutation) throws RequestRefused {
    KvAnswer answer = null;
    try {
      Server.require(
          calls.refusal(mutation, calls.keys()::leaseKeys, AuditEntry.CURRENT.get()::revokes));
      answer = await(calls.execute(mutation));
      return RemoteApi.EXECUTE.answer(new Executed(KvMessages.ANSWERS.encode(answer), null));
    } catch (CompletionException e) {
      // The authorization check failed to read a key. Let await() convert that to an HTTP error.
      return await(CompletableFuture.failedFuture(e));
    } finally {
      CallAudit.mutation(AuditEntry.CURRENT.get(), mutation, answer);
    }
  }

  private Answered keepAlive(long lease) throws RequestRefused {
    Server.require(await(calls.allowedKeys().leaseRefusal(lease)));
    return new Answered(KvMessages.ANSWERS.encode(await(calls.keys().keepAlive(lease))));
  }

  private Answered ask(RemoteApi.Query params) throws RequestRefused {
    var query =
        KvMessages.QUERIES.decodeOrThrow(params.query(), "the request", RemoteFeature::badRequest);
    CallAudit.query(AuditEntry.CURRENT.get(), query);
    Server.require(calls.rights().refusal(query));
    return new Answered(KvMessages.ANSWERS.encode(await(calls.ask(query, params.read()))));
  }

  private PacedUpdates watch(RemoteApi.Watched params, Request request) throws RequestRefused {
    KvWatch watch =
        WatchMessages.WATCHES.decodeOrThrow(params.watch(), "the watch", RemoteFeature::badRequest);
    AuditEntry.CURRENT.get().operation("kv.watch").name(watch.range());
    Server.require(calls.rights().listRefusal(watch.range()));
    KvWatch readable = calls.allowedKeys().narrowed(watch);
    return store.pacedWatch(store.clientKeys(), readable, params.reports().options(), request);
  }

  private static RequestRefused badRequest(String message) {
    return new RequestRefused(BAD_REQUEST, message);
  }

  /// Opens a [CallStream]. The node's graceful shutdown waits until the stream has ended.
  private Answer stream(Server server, Request request) throws RequestRefused {
    CallStream stream =
        new CallStream(context, calls, server, request, memoryBudget, overdraft, audit);
    if (!freeStreams.tryAcquire()) {
      String message = STREAMS_MAX + " clients already use this agent's store; close one of them";
      throw new RequestRefused(UNAVAILABLE, ErrorCode.OVERLOADED, message);
    }
    Subscription shutdownHook;
    try {
      shutdownHook = context.orderlyStop().add(OrderlyStop.Stage.WORK, stream::finish);
    } catch (IllegalStateException _) {
      freeStreams.release();
      throw new RequestRefused(UNAVAILABLE, context.name() + " is leaving: ask another agent");
    }
    return Answer.events(
        "application/octet-stream",
        out -> {
          try (shutdownHook) {
            stream.run(out);
          } finally {
            freeStreams.release();
          }
        });
  }
}

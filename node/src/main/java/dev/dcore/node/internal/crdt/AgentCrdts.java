package dev.dcore.node.internal.crdt;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Listed;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Page;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.crdt.CrdtApi.Edit;
import dev.dcore.node.internal.crdt.CrdtApi.EntryInfo;
import dev.dcore.node.internal.crdt.CrdtApi.Level;
import dev.dcore.node.internal.crdt.CrdtApi.Target;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.remote.StoreAgents;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Gives a client access to CRDTs. Each operation is sent to the agent (server) that the client is
/// connected to, and runs on that agent's replica.
///
/// @param stop the client's shutdown procedure, which closes the subscriptions
/// @param order the queue that keeps this client's updates in order
public record AgentCrdts(StoreAgents agents, OrderlyStop stop, UpdateOrder order)
    implements CrdtPort {
  @Override
  public CompletableFuture<Long> add(String counter, long amount, Quorum quorum) {
    return order.add(
        new ObjectId(counter, Kind.COUNTER),
        amount,
        quorum,
        agents.waiting(quorum.timeout()).timeout(),
        sum ->
            callBlocking(
                    CrdtApi.ADD, new CrdtApi.Add(counter, sum, level(quorum)), quorum.timeout())
                .count());
  }

  @Override
  @SuppressWarnings("NullAway") // Null is the only value of Void.
  public CompletableFuture<Void> write(
      ObjectId object, List<Change> changes, long ttlMillis, Quorum quorum) {
    var edits = new CrdtApi.Edits(changes.stream().map(AgentCrdts::edit).toList());
    Duration ttl = ttlMillis == 0 ? null : Duration.ofMillis(ttlMillis);
    var update = new CrdtApi.Update(Target.of(object), ttl, level(quorum), edits);
    return order.update(
        object,
        changes.stream().map(change -> Texts.of(change.key())).toList(),
        agents.waiting(quorum.timeout()).timeout(),
        () -> {
          var _ = callBlocking(CrdtApi.UPDATE, update, quorum.timeout());
          return null;
        });
  }

  private static Edit edit(Change change) {
    String key = Texts.of(change.key());
    return switch (change) {
      case Change.Put put -> new Edit(key, put.value(), null);
      case Change.Replace replace -> new Edit(key, replace.value(), Opaque.ofDots(replace.seen()));
      case Change.Delete _ -> new Edit(key, null, null);
      case Change.Add _, Change.Discard _ ->
          throw new IllegalArgumentException("not an edit: " + change);
    };
  }

  @Override
  public CompletableFuture<Item> read(ObjectId object, String key, Quorum quorum) {
    var get = new CrdtApi.Key(Target.of(object), key, level(quorum));
    return call(CrdtApi.GET, get, quorum.timeout(), found -> found.entry().item());
  }

  @Override
  public CompletableFuture<Page<Item>> scan(ObjectId object, byte[] from, int limit) {
    return call(
        CrdtApi.ENTRIES,
        CrdtApi.Scan.of(Target.of(object), Opaque.ofCursor(from), limit),
        Duration.ZERO,
        page -> page(page.entries().stream().map(EntryInfo::item).toList(), page.next()));
  }

  @Override
  public CompletableFuture<Long> size(ObjectId object) {
    var scan = CrdtApi.Scan.of(Target.of(object), null, 1);
    return call(CrdtApi.ENTRIES, scan, Duration.ZERO, CrdtApi.EntryPage::size);
  }

  @Override
  public CompletableFuture<Page<Listed>> list(String prefix, byte[] from) {
    return call(
        CrdtApi.LIST,
        new CrdtApi.ListObjects(prefix, Opaque.ofCursor(from)),
        Duration.ZERO,
        page -> page(page.objects().stream().map(AgentCrdts::listed).toList(), page.next()));
  }

  private static Listed listed(CrdtApi.ObjectInfo object) {
    return new Listed(new ObjectId(object.name(), object.type()), object.size());
  }

  private static <T> Page<T> page(List<T> items, @Nullable String next) {
    return new Page<>(items, next == null ? null : Opaque.cursor(next));
  }

  @Override
  public CompletableFuture<CrdtApi.ReplicaStatus> status() {
    return call(CrdtApi.STATUS, None.NONE, Duration.ZERO, status -> status);
  }

  @Override
  public CompletableFuture<Boolean> forget(String member) {
    var forget = new CrdtApi.Forget(member);
    return call(CrdtApi.FORGET, forget, Duration.ZERO, CrdtApi.Forgotten::forgotten);
  }

  @Override
  public Subscription subscribe(ObjectId object, Consumer<Notice> listener) {
    AgentSubscription subscription = new AgentSubscription(agents, object, listener);
    Subscription stopRegistration = stop.add(OrderlyStop.Stage.WORK, subscription);
    agents
        .scheduler()
        .start(
            "dcore-listener",
            () -> {
              try (stopRegistration) {
                subscription.run();
              }
            });
    return subscription;
  }

  private static Level level(Quorum quorum) {
    return new Level(quorum.level().toString(), StoreAgents.roundedUp(quorum.timeout()));
  }

  private <Q, A, R> CompletableFuture<R> call(
      Endpoint<Q, A> endpoint, Q request, Duration wait, Function<A, R> reader) {
    return agents.scheduler().supply(() -> reader.apply(callBlocking(endpoint, request, wait)));
  }

  /// @param wait how long the agent may wait for other replicas
  private <Q, A> A callBlocking(Endpoint<Q, A> endpoint, Q request, Duration wait)
      throws DcoreException {
    return agents.waiting(wait).call(endpoint, request);
  }
}

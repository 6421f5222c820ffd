package dev.dcore.node.internal.store;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.Lease;
import dev.dcore.node.internal.audit.AuditEntry;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.store.KvApi.CompareAndSet;
import dev.dcore.node.internal.store.KvApi.Compared;
import dev.dcore.node.internal.store.KvApi.Expiry;
import dev.dcore.node.internal.store.KvApi.Item;
import dev.dcore.node.internal.store.KvApi.LeaseId;
import dev.dcore.node.internal.store.KvApi.Notice;
import dev.dcore.node.internal.store.StoreApi.Origin;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves the HTTP endpoints of [KvApi]. It validates each request, passes it to the node's
/// key-value store, and converts the result. It keeps no state of its own.
record KvRoutes(StoreFeature store) {
  /// The maximum number of keys that one request deletes, so that it completes within seconds.
  private static final int DELETED_MAX = 10_000;

  void serve(Server server) {
    server.serve(KvApi.GET, this::get);
    server.serve(KvApi.PUT, this::put);
    server.serve(KvApi.DELETE, this::delete);
    // A compare-and-set can have both a large request and a large response, so limit how many run
    // at once.
    LargeAnswers limiter = new LargeAnswers();
    server.respond(
        KvApi.COMPARE_AND_SET,
        (params, _) -> limiter.inTurn(() -> KvApi.COMPARE_AND_SET.answer(compareAndSet(params))));
    server.serve(KvApi.LIST, this::list);
    server.serve(KvApi.DELETE_ALL, this::deleteAll);
    server.stream(KvApi.WATCH, this::watch, this::initialNotices, Notice::of);
    server.serve(KvApi.GRANT_LEASE, this::grantLease);
    server.serve(KvApi.LEASES, this::leases);
    server.serve(KvApi.KEEP_ALIVE, this::keepAlive);
    server.serve(KvApi.REVOKE_LEASE, this::revokeLease);
  }

  private StoredKeyValues keys() {
    return store.sharedKeyValues();
  }

  private AllowedKeys allowed() {
    return new AllowedKeys(keys().store(), Pass.current().rights());
  }

  private KvAnswer.Granted newLease(Duration ttl) throws RequestRefused {
    long id = Pass.current().rights().newLease(keys().scheduler().random().nextInt());
    return await(keys().grantLease(id, ttl));
  }

  private KvApi.Found get(KvApi.Get params, Request request)
      throws RequestRefused, InterruptedException {
    byte[] key = requireKey(params.key());
    // The role `read` admits the request, but does not cover every key.
    Server.require(Pass.current().refusal(Action.READ, key));
    // Reserve memory for the largest possible value, which is one written through etcd's API.
    request.expectAnswer(EtcdRules.REQUEST_BYTES_MAX);
    KvItem found = await(keys().get(key, params.read())).orElseThrow(() -> noKey(key));
    return new KvApi.Found(store.origin(), Item.of(found));
  }

  private RequestRefused noKey(byte[] key) {
    String text = Texts.ofValid(key);
    String displayKey =
        text == null
            ? Server.cut(Base64.getEncoder().encodeToString(key)) + " (base64)"
            : "\"" + Server.cut(text) + "\"";
    Origin origin = store.origin();
    return new RequestRefused(
        404,
        (origin.replicated() ? "there is no key " : origin.name() + " has no key ") + displayKey);
  }

  private KvApi.Stored put(KvApi.Put params) throws RequestRefused {
    byte[] key = requireKey(params.key());
    Long lease = lease(params.expiry());
    Duration ttl = params.expiry().ttl();
    KvAnswer.Stored stored =
        await(
            lease != null
                ? keys().put(key, params.value(), lease)
                : ttl != null
                    ? keys().put(key, params.value(), ttl)
                    : keys().put(key, params.value()));
    return new KvApi.Stored(store.origin(), key, stored.version(), stored.revision());
  }

  private KvApi.Deleted delete(KvApi.Delete params) throws RequestRefused {
    KvAnswer.Deleted deleted = await(keys().delete(requireKey(params.key())));
    return new KvApi.Deleted(store.origin(), params.key(), deleted.keys() > 0, deleted.revision());
  }

  private Compared compareAndSet(CompareAndSet params) throws RequestRefused {
    byte[] key = requireKey(params.key());
    byte[] values = params.values();
    byte[] expected = params.expected();
    // The body may hold the expected value followed by the new one. `split` is where the new value
    // begins.
    int split = Objects.requireNonNullElse(params.expectedBytes(), 0);
    if (split > values.length) {
      throw new RequestRefused(400, CompareAndSet.WRONG_SPLIT);
    }
    if (params.expectedBytes() != null) {
      if (expected != null) {
        throw new RequestRefused(
            400,
            "pass the expected value either in the `expected` parameter or in the body, not both");
      }
      expected = Arrays.copyOf(values, split);
    }
    if (values.length - split > KvApi.VALUE_BYTES_MAX) {
      throw new RequestRefused(413, "a value can have at most " + KvApi.VALUE_BYTES_MAX + " bytes");
    }
    byte[] value = Arrays.copyOfRange(values, split, values.length);
    KvAnswer.Decided decided = executeCompareAndSet(key, expected, value, params.expiry());
    if (!decided.succeeded()) {
      AuditEntry.CURRENT.get().unchanged();
    }
    return toCompareResponse(key, decided);
  }

  private KvAnswer.Decided executeCompareAndSet(
      byte[] key, byte @Nullable [] expected, byte[] value, Expiry expiry) throws RequestRefused {
    Long lease = lease(expiry);
    if (lease != null) {
      return await(keys().compareAndSet(key, expected, value, lease));
    }
    Duration ttl = expiry.ttl();
    if (ttl == null) {
      return await(keys().compareAndSet(key, expected, value));
    }
    long granted = newLease(ttl).lease();
    KvAnswer.Decided decided = await(keys().compareAndSet(key, expected, value, granted));
    if (!decided.succeeded()) {
      // If this fails, the unused lease expires.
      var _ = await(keys().revokeLease(granted).handle((_, _) -> true));
    }
    return decided;
  }

  private Compared toCompareResponse(byte[] key, KvAnswer.Decided decided) {
    Origin origin = store.origin();
    return switch (decided.answers().getFirst()) {
      case KvAnswer.Stored stored ->
          new Compared(origin, key, true, decided.revision(), null, stored.version(), null);
      case KvAnswer.Found found when found.items().isEmpty() ->
          new Compared(origin, key, false, decided.revision(), null, null, null);
      case KvAnswer.Found found -> {
        Item current = Item.of(found.items().getFirst());
        yield new Compared(
            origin,
            key,
            false,
            current.revision(),
            current.value(),
            current.version(),
            current.lifespan());
      }
      case KvAnswer.Deleted _ ->
          throw new IllegalStateException("unexpected deletion in a compare-and-set");
    };
  }

  private KvApi.Page list(KvApi.ListKeys params, Request request)
      throws RequestRefused, InterruptedException {
    request.expectAnswer(KvApi.PAGE_BYTES);
    KeyRange range = KvApi.range(params.prefix());
    byte[] after = params.after();
    var scan =
        new KvQuery.Scan(
            after == null ? range : range.after(after), params.limit(), false, params.revision());
    AllowedKeys allowed = allowed();
    KvAnswer.Found found =
        await(
            UserKeys.scan(
                scan,
                part ->
                    StoredKeyValues.read(allowed.scan(part, params.read()), KvAnswer.Found.class)));
    return new KvApi.Page(
        store.origin(),
        found.items().stream().map(Item::of).toList(),
        found.more(),
        params.revision() == 0 ? found.revision() : params.revision());
  }

  private KvApi.DeletedAll deleteAll(KvApi.DeleteAll params) throws RequestRefused {
    KvAnswer.Deleted deleted = await(keys().deleteAll(params.prefix(), DELETED_MAX));
    return new KvApi.DeletedAll(
        store.origin(), deleted.keys(), deleted.keys() == DELETED_MAX, deleted.revision());
  }

  private PacedUpdates watch(KvApi.WatchKeys params, Request request) throws RequestRefused {
    KvWatch asked = new KvWatch(KvApi.range(params.prefix()), params.from());
    // Narrowing a range that surrounds the product's own keys might leave only those.
    KvWatch watch = UserKeys.parts(asked.range()).size() > 1 ? asked : allowed().narrowed(asked);
    return store.pacedWatch(keys(), watch, params.reports().options(), request);
  }

  private List<Notice> initialNotices(PacedUpdates updates) {
    Origin origin = store.origin();
    return List.of(
        new Notice(
            Notice.Type.BEGIN, origin.name(), origin.replicated(), updates.revision(), List.of()));
  }

  private KvApi.Granted grantLease(KvApi.Grant params) throws RequestRefused {
    KvAnswer.Granted granted = newLease(params.ttl());
    return new KvApi.Granted(
        store.origin(), LeaseId.of(granted.lease()), granted.ttlNanos() / 1_000_000);
  }

  private KvApi.Granted keepAlive(KvApi.OfLease params) throws RequestRefused {
    Server.require(await(allowed().leaseRefusal(params.lease())));
    Duration ttl = await(keys().keepAlive(params.lease()));
    return new KvApi.Granted(store.origin(), LeaseId.of(params.lease()), ttl.toMillis());
  }

  private KvApi.Revoked revokeLease(KvApi.OfLease params) throws RequestRefused {
    var leaseKeys = allowed().store().leaseKeys(params.lease());
    var checked = await(allowed().checkRevocation(leaseKeys, keys().scheduler()));
    Server.require(checked.refusal());
    AuditEntry entry = AuditEntry.CURRENT.get().revokes(checked.keys());
    int deleted = await(keys().revokeLease(params.lease())).keys();
    entry.revoked(deleted);
    return new KvApi.Revoked(store.origin(), LeaseId.of(params.lease()), deleted);
  }

  private KvApi.Leases leases(KvApi.ListLeases params) throws RequestRefused {
    int count = Math.min(params.limit(), KvMachine.LEASES_MAX);
    var visibleLeases = allowed().leases(new KvQuery.Leases(params.after(), count));
    List<Lease> found = await(StoredKeyValues.read(visibleLeases, KvAnswer.Leases.class)).leases();
    return new KvApi.Leases(
        store.origin(), found.stream().map(KvApi.LeaseInfo::of).toList(), found.size() == count);
  }

  private static byte[] requireKey(byte[] key) throws RequestRefused {
    if (key.length == 0) {
      throw new RequestRefused(400, "the key must not be empty");
    }
    return key;
  }

  private static @Nullable Long lease(Expiry expiry) throws RequestRefused {
    if (expiry.lease() != null && expiry.ttl() != null) {
      throw new RequestRefused(400, "use ttl or lease, not both");
    }
    AuditEntry.CURRENT.get().lease(Objects.requireNonNullElse(expiry.lease(), 0L));
    return expiry.lease();
  }
}

package dev.dcore.node.admin;

import static dev.dcore.node.admin.AdminServer.VALUE_BYTES_MAX;
import static dev.dcore.node.admin.Routes.await;
import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMachine;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.node.KeyValues;
import dev.dcore.node.KeyWatch;
import dev.dcore.node.Node;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Routes about keys, values and leases of the replicated store, or of the node's own.
final class KvRoutes {
  /// A page for people.
  private static final int LIST_MAX = 1_000;

  /// Keys that one request deletes: it is answered within seconds.
  private static final int DELETED_MAX = 10_000;

  /// A page of a store with its keys, in the form of an answer.
  static final int LIST_BYTES = 2 << 20;

  /// More nanoseconds than a number has.
  private static final long TTL_MILLIS_MAX = Long.MAX_VALUE / 1_000_000;

  private final Node node;

  KvRoutes(Node node, Routes routes) {
    this.node = node;
    routes.get("/v1/kv", List.of("key", "read"), request -> json(get(request)));
    routes.put("/v1/kv", List.of("key", "ttl", "lease"), VALUE_BYTES_MAX, this::put);
    routes.delete("/v1/kv", List.of("key"), request -> json(delete(request)));
    routes.put(
        "/v1/kv/cas",
        List.of("key", "expected", "expectedBytes", "ttl", "lease"),
        2 * VALUE_BYTES_MAX,
        (request, values) -> json(compareAndSet(request, values)));
    routes.get(
        "/v1/kv/list", List.of("prefix", "after", "limit", "read"), request -> json(list(request)));
    routes.delete("/v1/kv/list", List.of("prefix"), request -> json(deleteAll(request)));
    routes.get("/v1/kv/watch", List.of("prefix", "from"), request -> watch(request, routes));
    routes.post("/v1/lease", List.of("ttl"), request -> json(grantLease(request)));
    routes.get("/v1/lease", List.of("after", "limit"), request -> json(leases(request)));
    routes.post("/v1/lease/keep-alive", List.of("lease"), request -> json(keepAlive(request)));
    routes.post("/v1/lease/revoke", List.of("lease"), request -> json(revokeLease(request)));
  }

  private KeyValues keys() {
    return node.sharedKeyValues();
  }

  private JsonObject named() {
    return GroupRoutes.named(node);
  }

  private JsonObject get(Request request) throws RequestRefused, InterruptedException {
    byte[] key = key(request);
    request.expectAnswer(VALUE_BYTES_MAX);
    KvItem found =
        await(keys().get(key, level(request)))
            .orElseThrow(
                () ->
                    new RequestRefused(
                        404,
                        (!node.sharesKeyValues()
                                ? node.name() + " has no key "
                                : "there is no key ")
                            + quoted(key)));
    return add(named(), found);
  }

  private Answer put(Request request, byte[] value) throws RequestRefused {
    byte[] key = key(request);
    KeyValues keys = keys();
    KvAnswer.Stored stored =
        await(
            hasLease(request)
                ? keys.put(key, value, lease(request, "lease"))
                : request.textOrNull("ttl") == null
                    ? keys.put(key, value)
                    : keys.put(key, value, ttl(request)));
    return json(
        addKey(named(), key).with("version", stored.version()).with("position", stored.revision()));
  }

  private JsonObject delete(Request request) throws RequestRefused {
    byte[] key = key(request);
    KvAnswer.Deleted deleted = await(keys().delete(key));
    return addKey(named(), key)
        .with("existed", deleted.keys() > 0)
        .with("position", deleted.revision());
  }

  /// @param values the new value, after the expected one if that is not a parameter
  private JsonObject compareAndSet(Request request, byte[] values) throws RequestRefused {
    byte[] key = key(request);
    byte[] expected = request.bytesOrNull("expected");
    int split = 0;
    if (request.textOrNull("expectedBytes") != null) {
      String refusal =
          "expectedBytes must be the number of bytes at the start of the body that are "
              + "the expected value";
      split = (int) request.number("expectedBytes", 0, values.length, refusal);
      if (expected != null) {
        throw new RequestRefused(
            400, "give the expected value in the parameter expected or in the body, not in both");
      }
      expected = Arrays.copyOf(values, split);
    }
    if (values.length - split > VALUE_BYTES_MAX) {
      throw new RequestRefused(413, "a value can have at most " + VALUE_BYTES_MAX + " bytes");
    }
    byte[] value = Arrays.copyOfRange(values, split, values.length);
    KvAnswer.Decided decided = compareAndSet(request, key, expected, value);
    JsonObject json =
        addKey(named(), key)
            .with("swapped", decided.succeeded())
            .with("position", decided.revision());
    return switch (decided.answers().getFirst()) {
      case KvAnswer.Stored stored -> json.with("version", stored.version());
      case KvAnswer.Found found ->
          found.items().isEmpty() ? json : add(json, found.items().getFirst());
      case KvAnswer.Deleted _ -> throw new IllegalStateException("a comparison cannot delete");
    };
  }

  private KvAnswer.Decided compareAndSet(
      Request request, byte[] key, byte @Nullable [] expected, byte[] value) throws RequestRefused {
    KeyValues keys = keys();
    if (hasLease(request)) {
      return await(keys.compareAndSet(key, expected, value, lease(request, "lease")));
    }
    if (request.textOrNull("ttl") == null) {
      return await(keys.compareAndSet(key, expected, value));
    }
    long granted = await(keys.grantLease(ttl(request))).lease();
    KvAnswer.Decided decided = await(keys.compareAndSet(key, expected, value, granted));
    if (!decided.succeeded()) {
      var _ = await(keys.revokeLease(granted));
    }
    return decided;
  }

  private JsonObject list(Request request) throws RequestRefused, InterruptedException {
    request.expectAnswer(LIST_BYTES);
    KvAnswer.Found found =
        await(
            keys()
                .list(
                    prefix(request), request.bytesOrNull("after"), limit(request), level(request)));
    return named()
        .withEach("keys", found.items(), each -> add(new JsonObject(), each))
        .with("more", found.more())
        .with("position", found.revision());
  }

  private JsonObject deleteAll(Request request) throws RequestRefused {
    KvAnswer.Deleted deleted = await(keys().deleteAll(prefixToDelete(request), DELETED_MAX));
    return named()
        .with("deleted", deleted.keys())
        .with("more", deleted.keys() == DELETED_MAX)
        .with("position", deleted.revision());
  }

  private Answer watch(Request request, Routes routes) throws RequestRefused {
    KeyValues keys = keys();
    long from =
        request.numberOr("from", 0, 0, Long.MAX_VALUE, "from must be a position, 0 or more");
    return routes.<WatchNotice, KeyWatch>stream(
        () -> await(keys.watch(prefix(request), from)),
        watch ->
            List.of(
                new JsonObject()
                    .with("type", "begin")
                    .with("name", node.name())
                    .with("replicated", node.sharesKeyValues())
                    .with("position", watch.position())),
        KvRoutes::notice);
  }

  private static JsonObject notice(WatchNotice notice) {
    JsonObject json = new JsonObject();
    return switch (notice) {
      case WatchNotice.Events(long revision, List<KvEvent> events) ->
          json.with("type", "change")
              .with("position", revision)
              .withEach("events", events, KvRoutes::event);
      case WatchNotice.Resync(long revision) ->
          json.with("type", "resync").with("position", revision);
    };
  }

  private static JsonObject event(KvEvent event) {
    KvItem item = event.item();
    return event.deleted()
        ? addKey(new JsonObject().with("type", "delete"), item.key())
            .with("position", item.revision())
        : add(new JsonObject().with("type", "put"), item);
  }

  private JsonObject grantLease(Request request) throws RequestRefused {
    KvAnswer.Granted granted = await(keys().grantLease(ttl(request)));
    return addLease(named(), granted.lease()).with("ttlMillis", granted.ttlNanos() / 1_000_000);
  }

  private JsonObject keepAlive(Request request) throws RequestRefused {
    KeyValues keys = keys();
    long lease = lease(request, "lease");
    return addLease(named(), lease).with("ttlMillis", await(keys.keepAlive(lease)).toMillis());
  }

  private JsonObject revokeLease(Request request) throws RequestRefused {
    KeyValues keys = keys();
    long lease = lease(request, "lease");
    return addLease(named(), lease).with("keys", await(keys.revokeLease(lease)).keys());
  }

  private JsonObject leases(Request request) throws RequestRefused {
    KeyValues keys = keys();
    int count = Math.min(limit(request), KvMachine.LEASES_MAX);
    long after = request.textOrNull("after") == null ? 0 : lease(request, "after");
    List<Lease> found = await(keys.leases(after, count)).leases();
    return named().withEach("leases", found, KvRoutes::lease).with("more", found.size() == count);
  }

  private static JsonObject lease(Lease lease) {
    return addLease(new JsonObject(), lease.id())
        .with("ttlMillis", lease.ttlNanos() / 1_000_000)
        .with("granted", lease.granted())
        .with("keys", lease.keys());
  }

  private static JsonObject add(JsonObject json, KvItem item) {
    addKey(json, item.key())
        .withBytes("value", "encoding", item.value())
        .with("version", item.version())
        .with("position", item.revision())
        .with("created", item.createRevision());
    return addLease(json, item.lease()).with("expires", item.lease() != 0);
  }

  /// Also as text: parsers that read JSON numbers as doubles round those above 2^53.
  private static JsonObject addLease(JsonObject json, long lease) {
    json.with("lease", lease);
    return lease == 0 ? json : json.with("leaseText", Long.toString(lease));
  }

  static JsonObject addKey(JsonObject json, byte[] key) {
    return json.withBytes("key", "keyEncoding", key);
  }

  /// A key in a sentence.
  static String quoted(byte[] key) {
    String text = JsonObject.textOrNull(key);
    return text == null
        ? Routes.cut(Base64.getEncoder().encodeToString(key)) + " (base64)"
        : "\"" + Routes.cut(text) + "\"";
  }

  /// The parameter `key`, which is there and not empty.
  static byte[] key(Request request) throws RequestRefused {
    byte[] key = request.bytesOrNull("key");
    if (key == null) {
      throw new RequestRefused(400, "the parameter key is missing");
    }
    if (key.length == 0) {
      throw new RequestRefused(400, "the key must not be empty");
    }
    return key;
  }

  static byte[] prefix(Request request) {
    byte[] prefix = request.bytesOrNull("prefix");
    return prefix == null ? new byte[0] : prefix;
  }

  static byte[] prefixToDelete(Request request) throws RequestRefused {
    if (request.bytesOrNull("prefix") == null) {
      throw new RequestRefused(
          400, "the parameter prefix is missing; an empty one deletes all keys");
    }
    return prefix(request);
  }

  /// Number of keys or leases that a page may have.
  static int limit(Request request) throws RequestRefused {
    return (int)
        request.numberOr("limit", LIST_MAX, 1, Integer.MAX_VALUE, "limit must be a number above 0");
  }

  static Duration ttl(Request request) throws RequestRefused {
    String refusal = "ttl must be a number of milliseconds above 0";
    return Duration.ofMillis(request.number("ttl", 1, TTL_MILLIS_MAX, refusal));
  }

  private static boolean hasLease(Request request) throws RequestRefused {
    boolean leased = request.textOrNull("lease") != null;
    if (leased && request.textOrNull("ttl") != null) {
      throw new RequestRefused(400, "use ttl or lease, not both");
    }
    return leased;
  }

  static long lease(Request request, String parameter) throws RequestRefused {
    return request.number(parameter, 1, Long.MAX_VALUE, "lease must be the number of a lease");
  }

  static ReadLevel level(Request request) throws RequestRefused {
    try {
      return ReadLevel.valueOf(request.textOr("read", "linearizable").toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException _) {
      throw new RequestRefused(400, "read must be linearizable, follower or local");
    }
  }
}

package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.Param;
import dev.dcore.node.internal.store.StoreApi.Origin;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Declares the HTTP endpoints for keys and leases. They operate on the cluster's shared store. If
/// there is none, they use the standalone store of the agent (server) that receives the request.
public final class KvApi {
  /// The maximum size of a value. It duplicates the limit in `StoreLimits.DEFAULT`, because
  /// annotations need a compile-time constant.
  public static final int VALUE_BYTES_MAX = 512 << 10;

  /// The memory to reserve for the response with one page of keys.
  public static final int PAGE_BYTES = 2 << 20;

  private static final String NO_LEASE = "The lease has expired, was revoked, or never existed.";
  static final String WRONG_LEASE = "lease must be the number of a lease";
  static final String READ =
      "The read consistency: which replica may serve the read, and whether it may be stale.";
  static final String PREFIX = "Only keys with this prefix.";
  static final String VERSION =
      "Starts at 1 when the key is created, and increases by 1 with each write.";

  public static final Endpoint<Get, Found> GET =
      Endpoint.get("/v1/kv", "Returns a key and its value.")
          .takes(Get.class)
          .returns(Found.class)
          .refuses(404, "The key does not exist.")
          .needs(
              Need.of(
                  Action.READ,
                  Kind.KEYS,
                  (caller, request) -> caller.refusal(Action.READ, request.key())));

  public static final Endpoint<Put, Stored> PUT =
      Endpoint.put("/v1/kv", "Stores a value durably.")
          .takes(Put.class)
          .returns(Stored.class)
          .needs(requiresWrite(Put::key, Put::expiry));

  public static final Endpoint<Delete, Deleted> DELETE =
      Endpoint.delete("/v1/kv", "Deletes a key.")
          .takes(Delete.class)
          .returns(Deleted.class)
          .needs(requiresWrite(Delete::key, _ -> Expiry.NONE));

  public static final Endpoint<CompareAndSet, Compared> COMPARE_AND_SET =
      Endpoint.put(
              "/v1/kv/cas",
              "Compare-and-set: stores a value if the key has the expected value. "
                  + "Without an expected value, the key must not exist.")
          .takes(CompareAndSet.class)
          .returns(Compared.class)
          .needs(requiresWrite(CompareAndSet::key, CompareAndSet::expiry));

  public static final Endpoint<ListKeys, Page> LIST =
      Endpoint.get(
              "/v1/kv/list", "Returns a page of keys in order, up to 1,000 keys and about 1 MiB.")
          .takes(ListKeys.class)
          .returns(Page.class)
          .needs(requiresPartialRead(ListKeys::prefix));

  public static final Endpoint<DeleteAll, DeletedAll> DELETE_ALL =
      Endpoint.delete("/v1/kv/list", "Deletes up to 10,000 keys with a prefix.")
          .takes(DeleteAll.class)
          .returns(DeletedAll.class)
          .needs(
              Need.of(
                  Action.WRITE,
                  Kind.KEYS,
                  (caller, request) -> deleteRefusal(caller, KeyRange.ofPrefix(request.prefix()))));

  public static final Endpoint<WatchKeys, Events<Notice>> WATCH =
      Endpoint.get("/v1/kv/watch", "Streams changes to keys in order, and reports any gap.")
          .takes(WatchKeys.class)
          .streams(Notice.class)
          .needs(requiresPartialRead(WatchKeys::prefix));

  public static final Endpoint<Grant, Granted> GRANT_LEASE =
      Endpoint.post("/v1/lease", "Grants a lease.")
          .takes(Grant.class)
          .returns(Granted.class)
          .needs(Need.ownLeases((caller, _) -> caller.newLeaseRefusal()));

  public static final Endpoint<ListLeases, Leases> LEASES =
      Endpoint.get("/v1/lease", "Returns a page of leases, ordered by ID.")
          .takes(ListLeases.class)
          .returns(Leases.class)
          .needs(Need.checkedByHandler(Role.READ, "own leases"));

  public static final Endpoint<OfLease, Granted> KEEP_ALIVE =
      Endpoint.post("/v1/lease/keep-alive", "Renews a lease for its full time to live.")
          .takes(OfLease.class)
          .returns(Granted.class)
          .renews()
          .idempotent()
          .refuses(409, NO_LEASE)
          .audited(false)
          .needs(Need.ownLeases((caller, request) -> caller.leaseRefusal(request.lease())));

  public static final Endpoint<OfLease, Revoked> REVOKE_LEASE =
      Endpoint.post("/v1/lease/revoke", "Revokes a lease and deletes its keys.")
          .takes(OfLease.class)
          .returns(Revoked.class)
          .refuses(409, NO_LEASE)
          .needs(Need.ownLeases((caller, request) -> caller.leaseRefusal(request.lease())));

  private KvApi() {}

  private static <Q> Need<Q> requiresWrite(Function<Q, byte[]> key, Function<Q, Expiry> expiry) {
    return Need.of(
        Action.WRITE,
        Kind.KEYS,
        (caller, request) -> {
          Long lease = expiry.apply(request).lease();
          return caller
              .refusal(Action.WRITE, key.apply(request))
              .or(lease == null ? Refusal.NONE : caller.leaseRefusal(lease));
        });
  }

  /// Requires that the caller may read at least some keys with the prefix. The handler filters out
  /// the keys that the caller may not read.
  private static <Q> Need<Q> requiresPartialRead(Function<Q, byte @Nullable []> prefix) {
    return Need.of(
        Action.READ,
        Kind.KEYS,
        (caller, request) ->
            caller.rights().readable(Kind.KEYS, range(prefix.apply(request))).isEmpty()
                ? caller.lacksAny(range(prefix.apply(request)))
                : Refusal.NONE);
  }

  private static Refusal deleteRefusal(Pass caller, KeyRange range) {
    return UserKeys.parts(range).stream()
            .allMatch(part -> caller.rights().allows(Action.WRITE, part))
        ? Refusal.NONE
        : caller.refusal(Action.WRITE, range);
  }

  static KeyRange range(byte @Nullable [] prefix) {
    return prefix == null ? KeyRange.ALL : KeyRange.ofPrefix(prefix);
  }

  public record Get(byte[] key, @Param(value = READ, orElse = "linearizable") ReadLevel read) {}

  public record Found(@Field(flat = true) Origin origin, @Field(flat = true) Item item) {}

  public record Item(
      @Field(encoding = "keyEncoding") byte[] key,
      byte[] value,
      @Field(VERSION) int version,
      @Field(
              value =
                  "The store's revision at the key's last write. The store's revision increases "
                      + "with every change to any key.",
              alias = "position")
          long revision,
      @Field(flat = true) Lifespan lifespan) {
    static Item of(KvItem item) {
      return new Item(item.key(), item.value(), item.version(), item.revision(), Lifespan.of(item));
    }
  }

  public record Lifespan(
      @Field(value = "The revision at which the key was created.", alias = "created")
          long createRevision,
      @Field(flat = true) LeaseId lease,
      @Field("Whether the key is attached to a lease.") boolean expires) {
    static Lifespan of(KvItem item) {
      return new Lifespan(item.createRevision(), LeaseId.of(item.lease()), item.lease() != 0);
    }
  }

  public record LeaseId(
      @Field(name = "lease", value = "The lease ID, or 0 for none.") long number,
      @Field(
              name = "leaseText",
              value =
                  "The lease ID as a string, unless it is 0. Use it if your parser reads "
                      + "numbers as doubles, which round above 2^53.",
              optional = true,
              since = "0.3")
          String text) {
    static LeaseId of(long number) {
      return new LeaseId(number, number == 0 ? "" : Long.toString(number));
    }
  }

  /// Specifies when a key expires. At most one of `ttl` and `lease` may be set.
  public record Expiry(
      @Param(value = "Deletes the key after this time.", min = 1) @Nullable Duration ttl,
      @Param(
              value =
                  "Deletes the key when this lease expires or is revoked. Cannot be "
                      + "combined with `ttl`.",
              min = 1,
              refusal = WRONG_LEASE)
          @Nullable Long lease) {
    public static final Expiry NONE = new Expiry(null, null);
  }

  public record Put(
      byte[] key,
      Expiry expiry,
      @Param(value = "The value.", body = VALUE_BYTES_MAX) byte[] value) {}

  public record Stored(
      @Field(flat = true) Origin origin,
      @Field(encoding = "keyEncoding") byte[] key,
      @Field(VERSION) int version,
      @Field(alias = "position") long revision) {}

  public record Delete(byte[] key) {}

  public record Deleted(
      @Field(flat = true) Origin origin,
      @Field(encoding = "keyEncoding") byte[] key,
      boolean existed,
      @Field(alias = "position") long revision) {}

  public record CompareAndSet(
      byte[] key,
      @Param("The expected value.") byte @Nullable [] expected,
      @Param(
              value =
                  "An alternative to `expected` for large values: the body starts with "
                      + "the expected value, and this is its length.",
              refusal = CompareAndSet.WRONG_SPLIT)
          @Nullable Integer expectedBytes,
      Expiry expiry,
      @Param(
              value = "The new value. Without `ttl` or `lease`, the key keeps its current lease.",
              body = 2 * VALUE_BYTES_MAX)
          byte[] values) {
    static final String WRONG_SPLIT =
        "expectedBytes must be the length of the expected value at the start of the body";
  }

  public record Compared(
      @Field(flat = true) Origin origin,
      @Field(encoding = "keyEncoding") byte[] key,
      @Field(
              "Whether the value was stored. If it was not and the key exists, the other fields"
                  + " describe the key's current state.")
          boolean swapped,
      @Field(alias = "position") long revision,
      @Field(optional = true) byte @Nullable [] value,
      @Field(value = VERSION, optional = true) @Nullable Integer version,
      @Field(flat = true) @Nullable Lifespan lifespan) {}

  public record ListKeys(
      @Param(PREFIX) byte @Nullable [] prefix,
      @Param("The last key on the previous page.") byte @Nullable [] after,
      @Param(min = 1, orElse = "1000") int limit,
      @Param(value = READ, orElse = "linearizable") ReadLevel read,
      @Param(
              value =
                  "The `revision` of the first page, to continue the same snapshot; 0 for the latest.",
              orElse = "0")
          long revision) {}

  public record Page(
      @Field(flat = true) Origin origin,
      List<Item> keys,
      @Field("Whether another page follows.") boolean more,
      @Field(alias = "position") long revision) {}

  public record DeleteAll(@Param("An empty prefix deletes all keys.") byte[] prefix) {}

  public record DeletedAll(
      @Field(flat = true) Origin origin,
      long deleted,
      @Field("Whether more keys remain. Repeat the request until it is false.") boolean more,
      @Field(alias = "position") long revision) {}

  public record WatchKeys(
      @Param(PREFIX) byte @Nullable [] prefix,
      @Param(
              value =
                  "The revision to start at; 0 for new changes only. To resume on any "
                      + "agent, pass the last revision seen plus one.",
              orElse = "0",
              refusal = "from must be a revision, 0 or more")
          long from,
      Reports reports) {}

  /// The query parameters that correspond to [WatchOptions].
  public record Reports(
      @Param(value = "Whether events include the key's previous value.", orElse = "false")
          boolean previous,
      @Param(
              value = "How often to report the revision that the watch has reached.",
              min = WatchOptions.PROGRESS_MILLIS_MIN,
              max = WatchOptions.PROGRESS_MILLIS_MAX)
          @Nullable Duration progress) {
    public static Reports of(WatchOptions options) {
      long nanos = options.progressNanos();
      return new Reports(options.previousValues(), nanos == 0 ? null : Duration.ofNanos(nanos));
    }

    public WatchOptions options() {
      return new WatchOptions(previous, progress == null ? 0 : progress.toNanos());
    }
  }

  public record Notice(
      @Field(
              "The first notice is `begin`. A `resync` means that changes were missed: list the "
                  + "keys again, and resume after the revision of that list.")
          Type type,
      @Field(value = "For `begin`: the agent's name.", optional = true) String name,
      @Field(value = "For `begin`: whether other agents share the same keys.", optional = true)
          @Nullable Boolean replicated,
      @Field(
              value =
                  "For `begin`: the agent's current revision. For `resync`: changes up to this "
                      + "revision were missed. For `progress`: all changes up to this revision were "
                      + "sent.",
              alias = "position")
          long revision,
      @Field(value = "For `change`: all events at this revision.", optional = true)
          List<Event> events) {
    /// What a notice reports.
    public enum Type {
      BEGIN,
      CHANGE,
      RESYNC,
      PROGRESS
    }

    static Notice of(KvUpdate update) {
      return switch (update) {
        case KvUpdate.Changes(long revision, List<KvChange> changes) ->
            new Notice(Type.CHANGE, "", null, revision, changes.stream().map(Event::of).toList());
        case KvUpdate.Resync(long revision) ->
            new Notice(Type.RESYNC, "", null, revision, List.of());
        case KvUpdate.Progress(long revision) ->
            new Notice(Type.PROGRESS, "", null, revision, List.of());
      };
    }
  }

  public record Event(
      @Field("`put` or `delete`. A `delete` has only the key and the revision.") String type,
      @Field(encoding = "keyEncoding") byte[] key,
      @Field(optional = true) byte @Nullable [] value,
      @Field(value = VERSION, optional = true) @Nullable Integer version,
      @Field(alias = "position") long revision,
      @Field(flat = true) @Nullable Lifespan lifespan,
      @Field(
              value = "The key's previous value, if it had one and the watch set `previous`.",
              optional = true,
              since = "0.3")
          @Nullable Item previous) {
    static Event of(KvChange change) {
      KvItem item = change.item();
      Item previous = change.previous().map(Item::of).orElse(null);
      return change.deleted()
          ? new Event("delete", item.key(), null, null, item.revision(), null, previous)
          : new Event(
              "put",
              item.key(),
              item.value(),
              item.version(),
              item.revision(),
              Lifespan.of(item),
              previous);
    }
  }

  public record Grant(
      @Param(value = "The lease's time to live without renewal.", min = 1) Duration ttl) {}

  public record Granted(
      @Field(flat = true) Origin origin, @Field(flat = true) LeaseId lease, long ttlMillis) {}

  public record OfLease(@Param(min = 1, refusal = WRONG_LEASE) long lease) {}

  public record Revoked(
      @Field(flat = true) Origin origin,
      @Field(flat = true) LeaseId lease,
      @Field("The number of keys deleted with the lease.") long keys) {}

  public record ListLeases(
      @Param(
              value = "The last lease on the previous page.",
              min = 1,
              orElse = "0",
              refusal = WRONG_LEASE)
          long after,
      @Param(min = 1, orElse = "1000") int limit) {}

  public record Leases(
      @Field(flat = true) Origin origin,
      List<LeaseInfo> leases,
      @Field("Whether another page may follow.") boolean more) {}

  public record LeaseInfo(
      @Field(flat = true) LeaseId lease,
      long ttlMillis,
      @Field("The revision at which the lease was granted.") long granted,
      long keys) {
    static LeaseInfo of(Lease lease) {
      return new LeaseInfo(
          LeaseId.of(lease.id()), lease.ttlNanos() / 1_000_000, lease.granted(), lease.keys());
    }
  }
}

package dev.dcore.node.internal.crdt;

import static dev.dcore.kernel.internal.store.access.Kind.VALUES;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.crdt.CrdtPort.Quorum;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The admin API endpoints for replicated data types (CRDTs). Values are opaque bytes.
///
/// The parameters `from` (a page cursor) and `replaces` (a causal context) hold text. Some requests
/// declare them as bytes, because they can exceed the length limit of a text parameter.
@SuppressWarnings("ArrayRecordComponent") // Values are only passed on.
public final class CrdtApi {
  /// Maximum body size of a batch update. The largest batch fits even if JSON escapes each byte as
  /// six characters.
  static final int BATCH_BYTES_MAX = 8 * ReplicatedObject.BATCH_BYTES_MAX;

  static final String KEY = "A map's key or a set's element. Omit it for the other types.";
  static final String FROM = "The `next` value of the previous page.";
  static final String NEXT = "Pass this as `from` for the next page. Absent on the last page.";
  static final String TTL =
      "The time to live of the set or map entries. They expire unless they are written again.";
  static final String REPLACES =
      "The `context` of an earlier read. The write then replaces only the values of that read.";

  public static final Endpoint<Add, Counted> ADD =
      Endpoint.post("/v1/crdt/add", "Adds to a replicated counter.")
          .takes(Add.class)
          .returns(Counted.class)
          .needs(Need.write(VALUES, Add::name));

  public static final Endpoint<Put, Written> PUT =
      Endpoint.put(
              "/v1/crdt",
              "Updates an object according to its type: sets a register or a map's key to the"
                  + " request body, merges the body into a custom object, adds an element to a"
                  + " set, or enables a flag.")
          .takes(Put.class)
          .returns(Written.class)
          .needs(Need.write(VALUES, request -> request.target().name()));

  public static final Endpoint<Key, Written> REMOVE =
      Endpoint.delete(
              "/v1/crdt", "Removes a map's key, a set's element, or an object of another type.")
          .takes(Key.class)
          .returns(Written.class)
          .needs(Need.write(VALUES, request -> request.target().name()));

  public static final Endpoint<Update, Written> UPDATE =
      Endpoint.post("/v1/crdt/update", "Writes and removes up to 1,024 keys of one object.")
          .takes(Update.class)
          .returns(Written.class)
          .needs(Need.write(VALUES, request -> request.target().name()));

  public static final Endpoint<Clear, Written> CLEAR =
      Endpoint.post("/v1/crdt/clear", "Removes all of an object's entries known to this agent.")
          .takes(Clear.class)
          .returns(Written.class)
          .needs(Need.write(VALUES, request -> request.target().name()));

  public static final Endpoint<Key, Found> GET =
      Endpoint.get("/v1/crdt", "Reads a map's key, a set's element, or an object of another type.")
          .takes(Key.class)
          .returns(Found.class)
          .needs(Need.read(VALUES, request -> request.target().name()));

  public static final Endpoint<Scan, EntryPage> ENTRIES =
      Endpoint.get("/v1/crdt/entries", "Lists this agent's entries of a set or map, in key order.")
          .takes(Scan.class)
          .returns(EntryPage.class)
          .needs(Need.read(VALUES, request -> request.target().name()));

  public static final Endpoint<Target, Events<Changed>> WATCH =
      Endpoint.get("/v1/crdt/watch", "Streams an object's entries, and then their changes.")
          .takes(Target.class)
          .streams(Changed.class)
          .needs(Need.read(VALUES, Target::name));

  public static final Endpoint<ListObjects, ObjectPage> LIST =
      Endpoint.get("/v1/crdt/list", "Lists the replicated objects on this agent, in name order.")
          .takes(ListObjects.class)
          .returns(ObjectPage.class)
          .needs(Need.filtered(VALUES));

  public static final Endpoint<None, ReplicaStatus> STATUS =
      Endpoint.get(
              "/v1/crdt/status",
              "Returns the replication lag between this agent and the other replicas.")
          .returns(ReplicaStatus.class)
          .needs(Role.READ);

  public static final Endpoint<Forget, Forgotten> FORGET =
      Endpoint.post(
              "/v1/crdt/forget", "Removes a permanently lost member from the set of replicas.")
          .takes(Forget.class)
          .returns(Forgotten.class)
          .needs(Role.ADMINISTER)
          .idempotent();

  private CrdtApi() {}

  /// Identifies an object. Objects with the same name and different types are distinct.
  public record Target(String name, Kind type) {
    public static Target of(ObjectId object) {
      return new Target(object.name(), object.kind());
    }

    ObjectId id() {
      return CrdtNames.id(name, type);
    }
  }

  /// The consistency level of a call.
  public record Level(
      @Param(value = "`one`, `majority`, `all` or a number of replicas.", orElse = "one")
          String consistency,
      @Param(
              value = "How long to wait for the other replicas.",
              min = 1,
              max = CrdtSession.TIMEOUT_MILLIS_MAX,
              orElse = "5000")
          Duration timeout) {
    Quorum quorum() {
      return new Quorum(Consistency.parse(consistency), timeout);
    }
  }

  public record Add(
      String name,
      @Param(
              value = "The amount to add, which may be negative.",
              min = Long.MIN_VALUE,
              orElse = "1")
          long amount,
      Level level) {}

  public record Counted(
      String agent, @Field("The counter's new value on this agent.") long count) {}

  public record Put(
      Target target,
      @Param(KEY) @Nullable String key,
      @Param(REPLACES) byte @Nullable [] replaces,
      @Param(value = TTL, min = 1, max = Limits.TTL_MILLIS_MAX) @Nullable Duration ttl,
      Level level,
      @Param(body = Limits.VALUE_BYTES_MAX) byte[] value) {}

  public record Key(Target target, @Param(KEY) @Nullable String key, Level level) {}

  public record Update(
      Target target,
      @Param(value = TTL, min = 1, max = Limits.TTL_MILLIS_MAX) @Nullable Duration ttl,
      Level level,
      @Param(body = BATCH_BYTES_MAX) Edits edits) {}

  public record Edits(@Field("Each edit is atomic, but the list is not.") List<Edit> edits) {}

  public record Edit(
      @Field(value = KEY, optional = true) @Nullable String key,
      @Field(value = "The new value. Omit it to remove the key.", optional = true)
          byte @Nullable [] value,
      @Field(value = REPLACES, optional = true) @Nullable String replaces) {}

  public record Clear(Target target, Level level) {}

  public record Written(String agent) {}

  public record Found(String agent, Kind type, @Field(flat = true) EntryInfo entry) {}

  public record EntryInfo(
      @Field("Empty unless the object is a set or a map.") String key,
      @Field("Whether the key has a value, the set has the element, or the flag is enabled.")
          boolean exists,
      @Field(value = "A counter's value.", optional = true) @Nullable Long count,
      @Field("The values, newest first. Only multi-value and custom types can have several.")
          List<Value> values,
      @Field("The causal context. Pass it as `replaces` to overwrite exactly these values.")
          String context) {
    static EntryInfo of(Kind kind, Item item) {
      boolean contextPerValue = kind == Kind.CUSTOM && item.values().size() > 1;
      List<Value> values = new ArrayList<>();
      for (int i = 0; i < item.values().size(); i++) {
        String context = contextPerValue ? Opaque.ofDots(List.of(item.valueDots().get(i))) : null;
        values.add(new Value(item.values().get(i), context));
      }
      return new EntryInfo(
          item.key(),
          item.exists(),
          kind == Kind.COUNTER ? item.count() : null,
          values,
          Opaque.ofDots(item.dots()));
    }

    Item item() {
      List<byte[]> bytes = values.stream().map(Value::value).toList();
      List<Dot> valueDots = new ArrayList<>();
      for (Value each : values) {
        if (each.context != null) {
          valueDots.addAll(Opaque.dots(each.context));
        }
      }
      return new Item(key, count == null ? 0 : count, bytes, Opaque.dots(context), valueDots);
    }
  }

  public record Value(
      byte[] value,
      @Field(
              value =
                  "Set if a custom object has several states. Pass it as `replaces` to overwrite"
                      + " only this state.",
              optional = true)
          @Nullable String context) {}

  public record Scan(
      Target target,
      @Param(FROM) byte @Nullable [] from,
      @Param(min = 1, max = ReplicatedObject.PAGE_ITEMS, orElse = "1000") int limit) {
    public static Scan of(Target target, @Nullable String from, int limit) {
      return new Scan(target, from == null ? null : Bytes.utf8(from), limit);
    }
  }

  public record EntryPage(
      String agent,
      Kind type,
      @Field("The number of entries in the whole object.") long size,
      List<EntryInfo> entries,
      @Field(value = NEXT, optional = true) @Nullable String next) {}

  public record Changed(
      @Field(
              value =
                  "If true, discard your copy of the object; all its entries follow. This happens"
                      + " when the stream starts, and whenever the client falls too far behind.",
              optional = true)
          boolean resync,
      @Field(optional = true) @Nullable EntryInfo entry,
      @Field(value = "If true, all entries have been sent since `resync`.", optional = true)
          boolean complete) {}

  public record ListObjects(
      @Param("Lists only names that begin with this prefix.") @Nullable String prefix,
      @Param(FROM) @Nullable String from) {}

  public record ObjectPage(
      String agent,
      List<ObjectInfo> objects,
      @Field(value = NEXT, optional = true) @Nullable String next) {}

  public record ObjectInfo(String name, Kind type, @Field("The number of entries.") long size) {}

  public record ReplicaStatus(
      String agent,
      @Field("False until the cluster's first update reaches the agent.") boolean active,
      long objects,
      long entries,
      long bytes,
      @Field("A hash that is equal on replicas with the same data.") String digest,
      @Field("The number of replicas from which quorum sizes are computed.") int configured,
      List<ReplicaInfo> replicas,
      @Field(value = "The agent's `--crdt-replicas`.", optional = true) @Nullable Integer minimum,
      @Field(
              value = "The voters that make up a majority. Absent while the members' marks decide.",
              optional = true)
          @Nullable List<String> voters) {
    static ReplicaStatus of(String agent, Status status) {
      return new ReplicaStatus(
          agent,
          status.active(),
          status.objects(),
          status.entries(),
          status.bytes(),
          HexFormat.of().toHexDigits(status.digest()),
          status.replicas(),
          status.roster().stream().map(ReplicaInfo::of).toList(),
          status.replicasMin(),
          status.voters().isEmpty() ? null : status.voters());
    }
  }

  public record ReplicaInfo(
      String member,
      boolean reachable,
      @Field("The number of updates that the member was missing at its last report.") long behind,
      @Field("The number of the member's updates that this agent is missing.") long ahead,
      @Field(value = "The time since the agent last had all of the member's data.", optional = true)
          @Nullable Duration agreedMillis) {
    static ReplicaInfo of(Status.Peer peer) {
      Duration agreed = peer.agreedNanos() < 0 ? null : Duration.ofNanos(peer.agreedNanos());
      return new ReplicaInfo(peer.name(), peer.reachable(), peer.behind(), peer.ahead(), agreed);
    }
  }

  public record Forget(@Param("The member's name.") String member) {}

  public record Forgotten(
      String agent, @Field("False if the member was not a replica.") boolean forgotten) {}
}

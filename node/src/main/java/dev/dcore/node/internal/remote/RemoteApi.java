package dev.dcore.node.internal.remote;

import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.endpoints.Media;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import dev.dcore.node.internal.store.KvApi;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Declares the HTTP operations that the Java client ([Remote]) uses to reach the store. Commands,
/// queries and answers use the store's binary encoding,
/// [dev.dcore.kernel.internal.store.KvMessages]. For other programs, `/v1/kv` is simpler.
@SuppressWarnings("ArrayRecordComponent") // These records are never compared or hashed.
public final class RemoteApi {
  /// The maximum size of an encoded command or query. It equals the store's limit for a command.
  static final int BODY_BYTES_MAX = 768 << 10;

  /// The maximum timeout for checking that the coordinator (etcd or ZooKeeper) accepts writes. It
  /// is longer than the time that either adapter takes to report a failure.
  static final long CHECK_MILLIS_MAX = 15_000;

  /// The time between two heartbeats of [#CALLS].
  static final Duration HEARTBEAT = Duration.ofSeconds(1);

  public static final Endpoint<Describe, Coordinator> COORDINATOR =
      Endpoint.get("/v1/coordinator", "Describes the coordinator and its guarantees.")
          .takes(Describe.class)
          .returns(Coordinator.class)
          .needs(Need.anyToken());

  public static final Endpoint<None, Id> ID =
      Endpoint.get("/v1/coordinator/id", "Identifies the store that has the cluster's locks.")
          .returns(Id.class)
          .needs(Need.anyToken());

  public static final Endpoint<Command, Executed> EXECUTE =
      Endpoint.post(
              "/v1/coordinator/execute", "Executes a command in the store's internal encoding.")
          .takes(Command.class)
          .returns(Executed.class)
          .needs(Need.checkedByHandler(Role.OPERATE, "write keys"));

  public static final Endpoint<Query, Answered> ASK =
      Endpoint.post("/v1/coordinator/ask", "Runs a query in the store's internal encoding.")
          .takes(Query.class)
          .returns(Answered.class)
          .needs(Need.checkedByHandler(Role.READ, "read keys"))
          .idempotent()
          .audited(false);

  static final Endpoint<Lease, Answered> KEEP_ALIVE =
      Endpoint.post("/v1/coordinator/keep-alive", "Renews a lease.")
          .takes(Lease.class)
          .returns(Answered.class)
          .renews()
          .idempotent()
          .audited(false)
          .needs(Need.ownLeases((pass, request) -> pass.leaseRefusal(request.lease())));

  static final Endpoint<Watched, Events<Notice>> WATCH =
      Endpoint.get(
              "/v1/coordinator/watch",
              "Streams a watch's starting revision, followed by its notifications.")
          .takes(Watched.class)
          .streams(Notice.class)
          .needs(Need.checkedByHandler(Role.READ, "read keys"));

  /// The stream that carries the Java client's calls. [CallFrames] defines the request and response
  /// bodies, and [CallRights] the permission that each call needs.
  static final Endpoint<None, Media> CALLS =
      Endpoint.post(
              "/v1/calls",
              "Carries the Java client's calls to keys and state machines, as binary "
                  + "frames in both directions. Each call is authorized separately.")
          .returnsMedia("application/octet-stream")
          .needs(Need.anyToken())
          .streamsBody()
          .audited(false);

  public record Describe(
      @Param(
              value = "Checks that etcd or ZooKeeper accepts a write within this time.",
              min = 1,
              max = CHECK_MILLIS_MAX,
              refusal = "check must be a number of milliseconds from 1 to " + CHECK_MILLIS_MAX)
          @Nullable Duration check) {
    public static final Describe UNCHECKED = new Describe(null);
  }

  /// Describes the *coordinator*, the system that stores the keys, such as the built-in store, etcd
  /// or ZooKeeper. The fields from `reads` to `durability` hold its `Guarantees`.
  public record Coordinator(
      @Field("The agent's name.") String name,
      String coordinator,
      @Field(
              "Whether all agents share one consistent store. If not, the guarantees hold only "
                  + "among programs that use this agent.")
          boolean shared,
      String reads,
      int transactionSteps,
      boolean readsInWrites,
      String watches,
      String leases,
      String durability,
      @Field(value = "True if services and settings replicate by gossip.", optional = true)
          @Nullable Boolean gossips,
      @Field(value = "True if the keys replicate by gossip too.", optional = true)
          @Nullable Boolean gossipsKeys,
      @Field(flat = true) @Nullable Check check) {
    /// Builds the description. For keys that gossip replicates, `reads` and `durability` hold the
    /// values of a standalone store, and [#guarantees] substitutes the real values.
    static Coordinator of(
        String name,
        String coordinator,
        boolean shared,
        Guarantees guarantees,
        boolean gossips,
        @Nullable Check check) {
      boolean eventual = guarantees.reads() == Guarantees.Reads.EVENTUAL;
      return new Coordinator(
          name,
          coordinator,
          shared && !eventual,
          (eventual ? Guarantees.Reads.LINEARIZABLE : guarantees.reads()).name(),
          guarantees.transactionStepsMax(),
          guarantees.readsInWrites(),
          guarantees.watches().name(),
          guarantees.leases().name(),
          (eventual ? Guarantees.Durability.MAJORITY : guarantees.durability()).name(),
          gossips ? Boolean.TRUE : null,
          eventual ? Boolean.TRUE : null,
          check);
    }

    /// Whether all agents have the same keys, at least eventually.
    public boolean sharesKeys() {
      return shared || eventual();
    }

    public boolean eventual() {
      return Boolean.TRUE.equals(gossipsKeys);
    }

    Guarantees guarantees() {
      return new Guarantees(
          eventual() ? Guarantees.Reads.EVENTUAL : Guarantees.Reads.valueOf(reads),
          transactionSteps,
          readsInWrites,
          Guarantees.Watches.valueOf(watches),
          Guarantees.Leases.valueOf(leases),
          eventual()
              ? Guarantees.Durability.ONE_SERVER
              : Guarantees.Durability.valueOf(durability));
    }
  }

  public record Id(@Field("Hexadecimal digits; 0 if this agent does not know.") String store) {}

  public record Check(
      @Field("Why the test write requested by `check` failed, or null if it succeeded.")
          @Nullable String problem) {}

  public record Command(@Param(body = BODY_BYTES_MAX) byte[] command) {}

  public record Executed(
      @Field(encoding = Field.BASE64, optional = true) byte @Nullable [] answer,
      @Field(
              value = "The new value of a counter, if the store performed the addition.",
              optional = true)
          @Nullable String sum) {}

  public record Query(
      @Param(orElse = "linearizable", refusal = "read must be linearizable, follower or local")
          ReadLevel read,
      @Param(body = BODY_BYTES_MAX) byte[] query) {}

  /// The encoded result of a query or a lease renewal.
  public record Answered(@Field(encoding = Field.BASE64) byte[] answer) {}

  public record Lease(
      @Param(min = 1, refusal = "lease must be the number of a lease") long lease) {}

  /// A request to open a watch. It holds the encoded watch, and selects the updates to report.
  public record Watched(byte[] watch, KvApi.Reports reports) {}

  /// One line of a watch stream: either the starting revision or an encoded update.
  public record Notice(
      @Field(
              value = "The watch's starting revision. Only the first line has it.",
              alias = "position",
              optional = true)
          @Nullable Long revision,
      @Field(encoding = Field.BASE64, optional = true) byte @Nullable [] notice) {}

  private RemoteApi() {}
}

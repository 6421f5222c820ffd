package dev.dcore.node.internal.store;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.io.internal.loop.NodeLoop;
import dev.dcore.io.internal.loop.SeedSources;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.store.Quota;
import dev.dcore.kernel.internal.store.UserMachine;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.kernel.internal.store.etcd.LeaseUsage;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.Group;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Messages;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.store.gossip.GossipStore;
import dev.dcore.node.internal.store.gossip.SplitStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Creates a node's stores, and decides which store holds each kind of data. Thread-safe.
///
/// Queues, topics and state machines are always in the built-in store, called the [#home] store.
/// That is the node's Raft group or, if it has none, its standalone store, which is a group with a
/// single member. Only the users' keys ([#sharedKeyValues]) can be stored elsewhere:
///
/// | configuration | the users' keys are in |
/// |---|---|
/// | an external [coordinator][#useCoordinator] that stores keys, such as etcd | the coordinator |
/// | keys shared by gossip | the [GossipStore] |
/// | neither | the home store |
///
/// Service registrations and settings are stored with the users' keys. But if those keys are in the
/// standalone store, services and settings go to the [GossipStore], so that they are still shared.
public final class StoreFeature implements Feature, Served {

  private final NodeContext context;
  private final Messages messages;
  private final String cluster;
  private final String storageEngine;
  private final boolean hasGroup;

  /// Whether a user's state machine replaces the group's key-value store.
  private final boolean hasUserMachine;

  private final boolean hasReplica;
  private final boolean usesUpstream;
  private final OwnWrites ownWrites;
  private final ReplicaClient replica;
  private final ReplicaGroup home;
  private final StoredKeyValues homeKeys;
  private final LocalStorePort port;
  private final UndoableCommands undoable;
  private final MachineWatches watches;
  private final RenewedLeases leases;
  private final PacedUpdates.Shared pacing =
      new PacedUpdates.Shared(Platform.current().memoryBudget());

  /// Preserves access rights when the store is restored from a backup.
  private final KeptAccess keptAccess;

  private final boolean gossipsKeys;

  /// The store that replicates by gossip. It exists only if the node has no group, or if
  /// `gossipsKeys` is set.
  private final @Nullable GossipStore gossip;

  /// A view for clients that combines two stores. It routes services and settings to [#gossip], and
  /// all other keys to the standalone store. Null if there is no gossip store, or if the gossip
  /// store holds all keys.
  private final @Nullable StoredKeyValues splitKeys;

  private final boolean hasSeeds;

  /// Whether the node has no group, and has yet to connect to its coordinator.
  private volatile boolean connecting;

  private volatile String coordinator;

  /// The users' keys if an external coordinator or the gossip store holds them, or null if they are
  /// in [#home].
  private volatile @Nullable StoredKeyValues externalKeys;

  /// Creates the node's stores.
  ///
  /// @param storageEngine the name of the replica's storage engine
  /// @param coordinated whether the node was started with a coordinator
  public StoreFeature(
      NodeContext context,
      Messages messages,
      NodeLoop.Options options,
      String storageEngine,
      boolean coordinated,
      StoreChoice choice) {
    GroupConfig group = options.group();
    this.context = context;
    this.messages = messages;
    this.cluster = options.cluster();
    this.storageEngine = storageEngine;
    this.hasGroup = group != null;
    this.hasUserMachine = group != null && group.machine() instanceof UserMachine;
    this.hasReplica = group != null && group.replica();
    this.usesUpstream = group != null && !hasReplica && group.awaitsVoters();
    this.coordinator = hasGroup ? "raft" : "gossip";
    this.hasSeeds = !options.seeds().equals(SeedSources.NONE);
    this.connecting = coordinated && !hasGroup;
    this.ownWrites = new OwnWrites(context);
    Backups backups = new Backups(context, options.credentials() != null);
    StoreTiming timing =
        group == null
            ? StoreTiming.DEFAULT
            : new StoreTiming(Duration.ofNanos(group.raft().electionNanos()));
    ImplicitStore implicit = new ImplicitStore(context, hasSeeds);
    boolean isImplicit = !hasGroup && choice.fallback() == StoreChoice.Fallback.IMPLICIT;
    Supplier<Refusal> guard = isImplicit ? implicit::refusal : () -> Refusal.NONE;
    this.replica = new ReplicaClient(context, backups, guard, timing);
    this.home = new ReplicaGroup(replica);
    this.homeKeys = new StoredKeyValues(connectHome(), replica, context.scheduler());
    this.undoable = new UndoableCommands(replica);
    this.port = new LocalStorePort(replica, undoable);
    this.watches = new MachineWatches(replica, hasReplica);
    this.leases = new RenewedLeases(context.scheduler());
    this.gossipsKeys = choice.gossipsKeys();
    this.gossip =
        gossipsKeys || !hasGroup
            ? new GossipStore(
                context,
                messages,
                () -> replica().filter(_ -> !hasGroup).map(_ -> connectHome()),
                isImplicit ? implicit::displacement : guard)
            : null;
    this.splitKeys =
        gossip == null || gossipsKeys
            ? null
            : new StoredKeyValues(new SplitStore(homeKeys.store(), gossip), context.scheduler());
    this.keptAccess = new KeptAccess(replica, homeKeys, hasReplica && !hasUserMachine);
    context.onSuperseded(new SupersededData(replica, keptAccess)::save);
    port.guard(StorePort.KEYS, _ -> transactionRefusal());
  }

  /// Returns [Refusal#NONE] if a transaction may do more than get, put and delete keys, and
  /// otherwise the reason why not. Such a transaction can be atomic only if the keys are in the
  /// replicated store too.
  ///
  /// These transactions are the only key-value commands that go through [#port()], so the check
  /// need not inspect the command.
  private Refusal transactionRefusal() {
    return hasGroup && externalKeys == null
        ? Refusal.NONE
        : new Refusal(
            ErrorCode.FAILED_PRECONDITION,
            "a transaction with jobs, messages, a listing or a time to live needs the keys in the"
                + " replicated store, and the coordinator is %s: use raft".formatted(coordinator));
  }

  @Override
  public void start() {
    if (gossip != null) {
      gossip.start();
      if (!connecting) { // Otherwise useCoordinator decides later.
        gossip.prefetch();
      }
    }
  }

  @Override
  public void halt() {
    if (gossip != null) {
      gossip.halt();
    }
  }

  @Override
  public void serve(Server server) {
    GroupRoutes groups = groupRoutes();
    new KvRoutes(this).serve(server);
    groups.serve(server);
    new QuorumRoutes(groups, this).serve(server);
    new StoreRoutes(this).serve(server);
  }

  /// Returns whether quotas are available, which requires the keys to be in [#home].
  boolean hasQuotas() {
    return externalKeys == null && !hasUserMachine;
  }

  /// Returns the quotas from this node's replica, which may be stale.
  public CompletableFuture<List<Quota>> localQuotas() {
    return hasQuotas()
        ? new QuotaRoutes(this).read(ReadLevel.LOCAL)
        : CompletableFuture.completedFuture(List.of());
  }

  /// Returns how full the tables in this node's replica are. Unlike [#occupancy], the future waits
  /// for the store to bootstrap.
  public CompletableFuture<List<Occupancy>> replicaOccupancy() {
    if (!hasQuotas() || !sharesMachines()) {
      return CompletableFuture.completedFuture(List.of());
    }
    return port()
        .ask(AccessMachine.NAME, AccessMachine.readAccounts(), ReadLevel.LOCAL)
        .thenCombine(new QuotaRoutes(this).leaseUsage(ReadLevel.LOCAL), StoreFeature::tables);
  }

  private static List<Occupancy> tables(byte[] accounts, LeaseUsage leases) {
    long largest = leases.owners().isEmpty() ? 0 : leases.owners().getFirst().usedBytes();
    return List.of(
        new Occupancy("etcd_account_bytes", accounts.length, AccessMachine.ACCOUNTS_BYTES_MAX),
        new Occupancy("lease_bytes", largest, leases.limitBytes()));
  }

  /// Writes a complete backup, with the trailer that etcd's tools expect. Blocks until it is
  /// written.
  ///
  /// @throws IOException if the backup cannot be taken or written
  public void writeEtcdSnapshot(OutputStream to) throws IOException {
    new StoreRoutes(this).writeEtcdSnapshot(to);
  }

  public GroupRoutes groupRoutes() {
    return new GroupRoutes(context, this);
  }

  /// Returns the fields that every HTTP response about the store begins with: this node's name, and
  /// whether its keys are shared.
  public StoreApi.Origin origin() {
    return new StoreApi.Origin(context.name(), sharesKeyValues());
  }

  /// Returns the node's Raft group or, if it has none, the single-member group of its standalone
  /// store.
  public Group home() {
    return home;
  }

  /// The replica of [#home].
  public ReplicaClient homeReplica() {
    return replica;
  }

  /// Returns the key-value API of the [#home] store. It differs from [#sharedKeyValues] if a
  /// coordinator holds the users' keys.
  public KeyValues homeKeys() {
    return homeKeys;
  }

  /// Opens a connection to [#homeKeys], which the caller closes.
  public KvStore connectHome() {
    return new GroupStore(replica, hasGroup ? null : ownWrites);
  }

  /// Returns the interface for sending commands and queries to the state machines of the [#home]
  /// store.
  public LocalStorePort port() {
    return port;
  }

  public UndoableCommands undoable() {
    return undoable;
  }

  public MachineWatches watches() {
    return watches;
  }

  public Optional<ReplicaGroup> group() {
    return hasGroup ? Optional.of(home) : Optional.empty();
  }

  /// Returns the node's Raft group.
  ///
  /// @throws IllegalStateException if the node has no group
  public Group replicated() {
    if (!hasGroup) {
      throw new IllegalStateException(
          context.name() + " has no replicated store: start it with NodeBuilder.expect or voters");
    }
    return home;
  }

  /// Returns [#home], or empty if it is a standalone store that has never been used. Callers can
  /// thus avoid sending a request that would create the store's files.
  public Optional<Group> replica() {
    return hasGroup || Files.exists(context.dataDirectory().resolve(LogConfig.DEFAULT.directory()))
        ? Optional.of(home)
        : Optional.empty();
  }

  /// Returns the record of the standalone store's write times and deletions.
  public OwnWrites ownWrites() {
    return ownWrites;
  }

  public Messages messages() {
    return messages;
  }

  public KeptAccess keptAccess() {
    return keptAccess;
  }

  /// Returns the cluster's label.
  String cluster() {
    return cluster;
  }

  public String storageEngine() {
    return storageEngine;
  }

  /// Sets the node's coordinator. Called once, while the node starts.
  ///
  /// @param keys the coordinator's key-value store, or null if it has none
  public void useCoordinator(String name, @Nullable KvStore keys) {
    coordinator = name;
    KvStore shared = gossipsKeys ? gossip : keys;
    externalKeys = shared == null ? null : new StoredKeyValues(shared, context.scheduler());
    if (keys != null && !gossipsKeys) {
      port.useGrantsOf(keys);
    }
    connecting = false;
    if (gossip != null && gossips()) {
      gossip.prefetch();
    }
  }

  /// Returns the name of the system that holds the nodes' shared state.
  public String coordinator() {
    return coordinator;
  }

  /// Whether other nodes have the same [#sharedKeyValues].
  public boolean sharesKeyValues() {
    return externalKeys != null || hasGroup;
  }

  /// Whether the nodes share a linearizable store, which locks and resources need.
  public boolean hasConsensus() {
    return sharesKeyValues() && !gossipsKeys;
  }

  /// Observes the writes that replicate by gossip, and so bypass the Raft log.
  public void observeGossipedWrites(ReplicaClient.WriteObserver observer) {
    if (gossip != null) {
      gossip.observeWrites(observer::begin);
    }
  }

  /// Whether this member has no replica, and uses that of another member, its *upstream*.
  public boolean usesUpstream() {
    return usesUpstream;
  }

  /// Whether the shared keys are in the upstream's replica.
  public boolean hasKeysUpstream() {
    return usesUpstream && externalKeys == null;
  }

  /// Whether services and settings replicate by gossip.
  public boolean gossips() {
    return gossipsKeys || !sharesKeyValues();
  }

  /// Finds the store among a node's features, and returns its gossip store. The result is empty
  /// unless [#gossips] is true.
  public static Optional<GossipStore> gossipOf(List<Feature> features) {
    for (Feature each : features) {
      if (each instanceof StoreFeature store && store.gossips()) {
        return Optional.ofNullable(store.gossip);
      }
    }
    return Optional.empty();
  }

  /// Checks that this node has a replica of the shared keys, or uses another member's.
  ///
  /// @param featureName the name of the feature that needs the replica. The error message begins
  ///   with it
  /// @throws IllegalStateException if the node has no such replica
  public void requireReplicaOfKeys(String featureName) {
    String messagePrefix = featureName + " needs a replica of the Raft store, ";
    if (!hasGroup || externalKeys != null) {
      throw new IllegalStateException(
          messagePrefix
              + "and the coordinator is %s: use raft (--expect, NodeBuilder.expect)"
                  .formatted(coordinator));
    }
    if (hasUserMachine) {
      throw new IllegalStateException(
          messagePrefix
              + "but an unnamed state machine has replaced it: give that state machine a name");
    }
    if (!hasReplica && !usesUpstream) {
      throw new IllegalStateException(
          messagePrefix + "and %s has none: use a node with a replica".formatted(context.name()));
    }
  }

  /// Whether the node is part of a shared store that has the built-in state machines.
  public boolean sharesMachines() {
    return hasGroup && !hasUserMachine;
  }

  /// Returns false if a user's state machine has replaced the key-value store, and no coordinator
  /// holds the keys instead.
  public boolean hasKeyValues() {
    return externalKeys != null || !hasUserMachine;
  }

  public StoredKeyValues sharedKeyValues() {
    StoredKeyValues external = externalKeys;
    return external == null ? homeKeys : external;
  }

  /// Returns the [#sharedKeyValues] together with the keys of services and settings, for clients.
  public StoredKeyValues clientKeys() {
    return splitKeys == null || !gossips() ? sharedKeyValues() : splitKeys;
  }

  /// Opens a watch of this node's keys for streaming it in the response to `request`.
  public PacedUpdates pacedWatch(
      StoredKeyValues keys, KvWatch watch, WatchOptions options, Request request)
      throws RequestRefused {
    return new PacedUpdates(keys, watch, options, request, pacing);
  }

  /// Returns a connection to the store that has the services, settings and locks.
  public KvStore connectShared() {
    if (gossip != null && gossips()) {
      return gossip;
    }
    KeyValues external = externalKeys;
    return external == null ? connectHome() : external.store();
  }

  /// Returns the [#sharedKeyValues] as strings.
  ///
  /// @throws IllegalStateException if the node has not connected to its coordinator yet
  public Utf8KeyValues keyValues() {
    if (connecting) {
      throw new IllegalStateException(
          context.name() + " has no keys until it has connected to its coordinator");
    }
    return new Utf8KeyValues(sharedKeyValues(), leases, port, () -> false);
  }

  /// Revokes the leases of [#keyValues]; see [RenewedLeases#revokeAll]. Call it before closing the
  /// connection to a coordinator.
  public CompletableFuture<?> revokeLeases() {
    return leases.revokeAll();
  }

  /// Returns why this node accepts no new jobs and messages, or [Refusal#NONE].
  ///
  /// Without a group, queues and topics are in the node's standalone store. If the members share
  /// keys through a coordinator, users would wrongly expect queues and topics to be shared too, so
  /// the node rejects new jobs and messages. Existing ones can still be consumed, but nobody waits
  /// for more.
  public Refusal unsharedRefusal() {
    if (hasGroup || externalKeys == null || isAlone()) {
      return Refusal.NONE;
    }
    if (gossipsKeys) {
      return new Refusal(
          ErrorCode.FAILED_PRECONDITION,
          "queues and durable topics need consensus, which gossip lacks: use the coordinator raft,"
              + " or --shared-keys=false for a standalone store on each member");
    }
    if (StoreChoice.hasMetReplicatedStore(context.dataDirectory())) {
      return new Refusal(
          ErrorCode.FAILED_PRECONDITION,
          context.name()
              + " is not part of the replicated store that has the cluster's queues and topics:"
              + " start it with an empty directory, and with the others' --voters or --expect");
    }
    return new Refusal(
        ErrorCode.FAILED_PRECONDITION,
        ("%s does not store queues or topics, so %s cannot share jobs or messages: let"
                + " workers and subscribers finish, then start all agents with empty directories"
                + " and both --expect and --coordinator (NodeBuilder.expect); for `dcore up`, delete"
                + " the folders n1, n2, … after `dcore down`")
            .formatted(coordinator, context.name()));
  }

  private boolean isAlone() {
    return !hasSeeds
        && context.members().stream().filter(each -> each.state() != MemberState.LEFT).count() <= 1;
  }
}

package dev.dcore.node.internal.assembly;

import dev.dcore.io.internal.loop.NodeLoop;
import dev.dcore.io.internal.loop.SeedSources;
import dev.dcore.io.internal.loop.StateKind;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.security.JoinToken;
import dev.dcore.io.internal.security.LoopbackKey;
import dev.dcore.io.runtime.Faults;
import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.cluster.Temporary;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.protocols.aggregation.Aggregation;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.recipes.Supervisor;
import dev.dcore.kernel.internal.replica.voters.NamedVoters;
import dev.dcore.kernel.internal.store.HistoryLimits;
import dev.dcore.kernel.internal.store.UserMachine;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Application;
import dev.dcore.node.Codec;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Coordinators;
import dev.dcore.node.MemberChange;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import dev.dcore.node.internal.assembly.options.NodeOption;
import dev.dcore.node.internal.assembly.options.NodeOptions;
import dev.dcore.node.internal.base.listener.AdminListener;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.coordination.applications.Deployment;
import dev.dcore.node.internal.crdt.CrdtFeature;
import dev.dcore.node.internal.diagnostics.TraceLog;
import dev.dcore.node.internal.members.CommonOptions;
import dev.dcore.node.internal.messaging.MessagingFeature;
import dev.dcore.node.internal.operations.tracing.EntryTimes;
import dev.dcore.node.internal.security.AuthorityDirectory;
import dev.dcore.node.internal.security.CertificateHosts;
import dev.dcore.node.internal.security.CredentialsSetup;
import dev.dcore.node.internal.store.GroupSetup;
import dev.dcore.node.internal.store.StoreChoice;
import dev.dcore.node.internal.store.StoreTiming;
import dev.dcore.node.internal.store.gossip.VouchDatagrams;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects a node's settings, and assembles the node from them.
public final class MemberBuilder extends NodeBuilder {
  /// Maximum number of named state machines. Voters send all the names to their leader with each
  /// heartbeat, so the list must stay short.
  private static final int MACHINES_MAX = 64;

  private @Nullable String name;
  private String cluster = "dcore";
  private TransportKind transport = TransportKind.TCP;
  private String bind = "127.0.0.1:0";
  private @Nullable Address advertise;
  private final List<Address> seeds = new ArrayList<>();
  private final List<Path> seedFiles = new ArrayList<>();
  private final List<String> seedNames = new ArrayList<>();
  private @Nullable Path dataDirectory;
  private @Nullable String storageEngine;
  private HistoryLimits history = HistoryLimits.DEFAULT;
  private StoreTiming timing = StoreTiming.DEFAULT;
  private Map<String, String> tags = new TreeMap<>();
  private @Nullable Duration temporaryGrace;
  private boolean lasting;
  private boolean withoutReplica;
  private SwimConfig swim = SwimConfig.DEFAULT;
  private @Nullable Tracer tracer;
  private @Nullable List<NodeId> voters;
  private List<String> voterNames = List.of();
  private boolean replica = true;
  private int expectedVoters;
  private int crdtReplicas;
  private Codec codec = Codec.JSON_RECORDS;

  /// A state machine that replaces the key-value store.
  private @Nullable StateMachine machine;

  /// The state machines that run in addition to the key-value store, by name.
  private final SortedMap<String, StateMachine> machines = new TreeMap<>();

  private @Nullable Coordinator<?> coordinator;
  private @Nullable Boolean sharedKeys;
  private boolean insecure;
  private boolean chaos;
  private Duration stopTimeout = OrderlyStop.TIMEOUT;
  private boolean closeOnShutdown;
  private @Nullable String admin;
  private @Nullable Path credentials;
  private @Nullable JoinToken joinToken;
  private @Nullable AuthorityDirectory authority;
  private final List<String> hosts = new ArrayList<>();
  private Protection protection = Protection.COMPLETE;
  private final List<Service.Factory> services = new ArrayList<>();
  private final List<Application> applications = new ArrayList<>();
  private final List<ApplicationSpec> specs = new ArrayList<>();
  private final List<Consumer<MemberChange>> listeners = new ArrayList<>();

  @Override
  public NodeBuilder name(String value) {
    name = value;
    return this;
  }

  @Override
  public NodeBuilder cluster(String value) {
    cluster = value;
    return this;
  }

  @Override
  public NodeBuilder transport(TransportKind value) {
    transport = value;
    return this;
  }

  @Override
  public NodeBuilder bind(String value) {
    bind = value;
    return this;
  }

  @Override
  public NodeBuilder advertise(String value) {
    advertise = Address.parse(value).advertised();
    return this;
  }

  @Override
  public NodeBuilder seeds(String... values) {
    for (String value : values) {
      seeds.add(Address.parse(value));
    }
    return this;
  }

  @Override
  public NodeBuilder seedFile(Path value) {
    seedFiles.add(value);
    return this;
  }

  @Override
  public NodeBuilder seedName(String value) {
    seedNames.add(value);
    return this;
  }

  @Override
  public NodeBuilder dataDirectory(Path value) {
    dataDirectory = value;
    return this;
  }

  @Override
  public NodeBuilder storageEngine(String kind) {
    storageEngine = kind;
    return this;
  }

  @Override
  public NodeBuilder history(Duration time) {
    history = new HistoryLimits(TimeUnit.NANOSECONDS.convert(time), history.bytes());
    return this;
  }

  @Override
  public NodeBuilder historyBytes(long bytes) {
    if (bytes <= 0) {
      throw new IllegalArgumentException("the size of the history must be positive");
    }
    history = new HistoryLimits(history.nanos(), bytes);
    return this;
  }

  @Override
  public NodeBuilder tags(Map<String, String> values) {
    tags = new TreeMap<>(values);
    return this;
  }

  @Override
  public NodeBuilder lasting() {
    lasting = true;
    return this;
  }

  @Override
  public NodeBuilder temporary(Duration grace) {
    temporaryGrace = grace;
    return this;
  }

  @Override
  public NodeBuilder withoutReplica() {
    withoutReplica = true;
    return this;
  }

  private Metadata metadata(String member) {
    if (voterNames.contains(member) && (temporaryGrace != null || withoutReplica)) {
      throw new IllegalArgumentException(
          "%s is named as a voter, but a %s never votes: remove one of the two options"
              .formatted(member, withoutReplica ? "member without a replica" : "temporary member"));
    }
    if (lasting && (temporaryGrace != null || withoutReplica)) {
      throw new IllegalArgumentException(
          "a lasting member keeps a copy of the store, so it cannot be "
              + (withoutReplica ? "without a replica" : "temporary")
              + " too: remove one of the two options");
    }
    if (lasting) {
      return Flag.LASTING.mark(Metadata.of(tags));
    }
    Metadata given =
        withoutReplica ? Flag.WITHOUT_REPLICA.mark(Metadata.of(tags)) : Metadata.of(tags);
    return temporaryGrace == null ? given : Temporary.mark(given, temporaryGrace);
  }

  @Override
  public NodeBuilder swim(SwimConfig value) {
    swim = value;
    return this;
  }

  @Override
  public NodeBuilder voters(String... voters) {
    List<String> given = Stream.of(voters).map(String::strip).toList();
    List<NodeId> ids = given.stream().map(NodeId::parse).filter(Objects::nonNull).toList();
    boolean named = ids.size() < given.size();
    if (named && !ids.isEmpty()) {
      throw new IllegalArgumentException("give the voters either all by name or all by ID");
    }
    if (String.join(",", given).matches("[1-9]")) {
      throw new IllegalArgumentException(
          "voters are names, not a count: use --expect %s (NodeBuilder.expect)"
              .formatted(given.getFirst()));
    }
    if (given.stream().distinct().count() < given.size()
        || given.size() > Configuration.VOTERS_MAX) {
      throw new IllegalArgumentException(
          "a store has at most %d voters, each listed once, not %s"
              .formatted(Configuration.VOTERS_MAX, String.join(",", given)));
    }
    given.forEach(each -> MemberName.require("a voter's name", each));
    this.voters = named ? null : ids;
    voterNames = named ? given : List.of();
    replica = true;
    return this;
  }

  @Override
  public NodeBuilder expect(int nodes) {
    if (nodes < 1 || nodes > Configuration.VOTERS_MAX) {
      throw new IllegalArgumentException(
          "a replicated store must start with 1 to "
              + Configuration.VOTERS_MAX
              + " nodes, not "
              + nodes);
    }
    expectedVoters = nodes;
    return this;
  }

  @Override
  public NodeBuilder electionTimeout(Duration value) {
    timing = new StoreTiming(value);
    return this;
  }

  @Override
  public NodeBuilder crdtReplicas(int minReplicas) {
    if (minReplicas < 1) {
      throw new IllegalArgumentException(
          "the number of replicas must be 1 or more, not " + minReplicas);
    }
    crdtReplicas = minReplicas;
    return this;
  }

  @Override
  public NodeBuilder clientOf(String... voters) {
    voters(voters);
    if (!voterNames.isEmpty()) {
      throw new IllegalArgumentException(
          "\"" + voterNames.getFirst() + "\" is not a node id: with names, use withoutReplica");
    }
    replica = false;
    return this;
  }

  @Override
  public NodeBuilder stateMachine(String name, StateMachine machine) {
    String checked = MemberName.require("the name of a state machine", name);
    if (machines.putIfAbsent(checked, new UserMachine(machine)) != null) {
      throw new IllegalArgumentException("there are two state machines named \"" + name + "\"");
    }
    if (machines.size() > MACHINES_MAX) {
      throw new IllegalArgumentException(
          "a node can have at most " + MACHINES_MAX + " state machines");
    }
    return this;
  }

  @Override
  public NodeBuilder application(Application value) {
    specs.add(value.spec());
    applications.add(value);
    value.stateMachines().forEach(this::stateMachine);
    return this;
  }

  @Override
  public NodeBuilder stateMachine(StateMachine machine) {
    this.machine = new UserMachine(machine);
    return this;
  }

  @Override
  public NodeBuilder codec(Codec codec) {
    this.codec = codec;
    return this;
  }

  @Override
  public NodeBuilder service(Service.Factory value) {
    services.add(value);
    return this;
  }

  @Override
  public NodeBuilder coordinator(Coordinator<?> value) {
    coordinator = value;
    return this;
  }

  @Override
  public NodeBuilder sharedKeys(boolean value) {
    sharedKeys = value;
    return this;
  }

  @Override
  public NodeBuilder tracer(Tracer value) {
    tracer = value;
    return this;
  }

  Tracer tracer() {
    return tracer == null ? new TraceLog() : tracer;
  }

  @Override
  public NodeBuilder listener(Consumer<MemberChange> value) {
    listeners.add(value);
    return this;
  }

  @Override
  public NodeBuilder stopTimeout(Duration value) {
    if (value.isNegative()) {
      throw new IllegalArgumentException("the stop timeout must not be negative: " + value);
    }
    stopTimeout = value;
    return this;
  }

  @Override
  public NodeBuilder admin(String address) {
    MemberLibrary.PROMETHEUS.require();
    admin = address;
    return this;
  }

  @Override
  public NodeBuilder closeOnShutdown() {
    closeOnShutdown = true;
    return this;
  }

  @Override
  public NodeBuilder insecure(boolean value) {
    insecure = value;
    return this;
  }

  @Override
  public NodeBuilder chaos(boolean value) {
    chaos = value;
    return this;
  }

  @Override
  public NodeBuilder credentials(Path value) {
    MemberLibrary.BOUNCY_CASTLE.require();
    credentials = value;
    return this;
  }

  @Override
  public NodeBuilder authorityDirectory(Path value) {
    MemberLibrary.BOUNCY_CASTLE.require();
    authority = new AuthorityDirectory(value);
    return this;
  }

  @Override
  public NodeBuilder protection(Protection value) {
    protection = value;
    return this;
  }

  @Override
  public NodeBuilder joinToken(String value) {
    MemberLibrary.BOUNCY_CASTLE.require();
    joinToken = JoinToken.parse(value);
    return this;
  }

  @Override
  public NodeBuilder hosts(String... values) {
    hosts.addAll(List.of(values));
    return this;
  }

  private CertificateHosts hosts() {
    Address advertised = advertise;
    List<String> allHosts = new ArrayList<>(hosts);
    allHosts.add(advertised == null ? listenAddress(bind).getHostString() : advertised.host());
    if (admin != null) {
      allHosts.add(listenAddress(admin).getHostString());
    }
    return new CertificateHosts(allHosts);
  }

  @Override
  public Node start() throws NodeFailed, InterruptedException {
    String member = MemberName.require("a member's name", name == null ? "" : name);
    if (sharedKeys != null) {
      checkSharedKeys();
    }
    Platform platform = Platform.current();
    Path directory =
        platform.directory(dataDirectory == null ? Path.of(".dcore", member) : dataDirectory);
    if (platform.equals(Platform.REAL)) {
      OldNetty.warnIfPresent();
    }
    MemberNode node = platform.launch(member, directory, () -> launch(member, directory));
    if (closeOnShutdown) {
      closeOnShutdown(node);
    }
    return node;
  }

  private void checkSharedKeys() {
    try {
      new NodeOptions(option -> option == NodeOption.SHARED_KEYS ? "sharedKeys" : "the coordinator")
          .set(NodeOption.SHARED_KEYS, sharedKeys)
          .set(NodeOption.COORDINATOR, coordinator == null ? null : coordinator.name())
          .check();
    } catch (Misconfigured e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private MemberNode launch(String member, Path directory) throws NodeFailed, InterruptedException {
    try {
      return admin == null
          ? startNode(member, directory)
          : startWithAdmin(member, directory, admin);
    } catch (LinkageError e) {
      throw OldNetty.explain(e);
    } catch (NodeFailed e) {
      // An interrupt closes the file that is in use, which looks like a failure of the disk.
      if (Thread.interrupted()) {
        InterruptedException interrupted = new InterruptedException("the start was interrupted");
        interrupted.addSuppressed(e);
        throw interrupted;
      }
      throw e;
    }
  }

  private MemberNode startWithAdmin(String member, Path directory, String address)
      throws NodeFailed, InterruptedException {
    InetSocketAddress socket = listenAddress(address);
    if (socket.isUnresolved()) {
      throw new NodeFailed("the host of the admin address \"" + address + "\" cannot be resolved");
    }
    AdminListener listener = new AdminListener(socket);
    MemberNode node = null;
    try {
      node = startNode(member, directory);
      if (!socket.getAddress().isLoopbackAddress() && !insecure && node.credentials().isEmpty()) {
        throw new NodeFailed(
            "the admin address "
                + address
                + " is not a loopback address, and the node has no certificate, so its token would"
                + " cross the network unencrypted: use 127.0.0.1, or start the node as insecure");
      }
      var _ = listener.serve(node, List.of());
      node.lifecycle.closeWhenDown(listener::close);
      return node;
    } catch (NodeFailed | InterruptedException | RuntimeException | LinkageError e) {
      listener.close();
      if (node != null) {
        node.halt();
      }
      throw e;
    }
  }

  private MemberNode startNode(String checkedName, Path directory)
      throws NodeFailed, InterruptedException {
    Metadata metadata = metadata(checkedName);
    Platform platform = Platform.current();
    Supervisor supervisor = new Supervisor(specs);
    InetSocketAddress socket = socket();
    CredentialsSetup security = credentialsSetup(checkedName, directory, socket);
    Path credentialsDirectory = credentials(security, socket);
    StateKind kind = stateKind(directory);
    StoreChoice choice = storeChoice(directory);
    GroupSetup.Start store = groupStart(directory, kind, choice);
    CommonOptions common = commonOptions(store, choice);

    RealLoop bridge = new RealLoop();
    NodeContext context =
        new NodeContext(
            checkedName, directory, bridge, Scheduler.of(platform), stopTimeout, tracer());
    MessagingFeature messaging = new MessagingFeature(context, codec);
    List<Service.Factory> allServices = allServices(store, messaging, context);
    EntryTimes times = new EntryTimes();
    Subscription _ = context.trace(times); // It lasts as long as the node.
    Faults faults = chaos ? new Faults(checkedName) : null;
    NodeLoop.Options options =
        new NodeLoop.Options(
            MemberName.require("a cluster's label", cluster),
            checkedName,
            metadata,
            seedSources(socket),
            swim,
            transport,
            credentialsDirectory,
            credentialsDirectory == null ? loopbackKey() : null,
            protection,
            socket,
            advertise,
            directory,
            store.group(),
            Objects.requireNonNullElse(common.coordinator(), ""),
            kind,
            allServices,
            platform.observed(context.tracer()),
            platform.observed(context.outlet()));
    NodeLoop loop = saving(choice, store, bridge.start(options, faults));
    Deployment deployment = new Deployment(socket.getHostString(), applications, specs, supervisor);
    MemberNode node =
        new MemberNode(
            new Features.Setup(
                context,
                options,
                loop,
                messaging,
                times,
                faults,
                coordinator == null && choice.gossipsKeys() ? Coordinators.gossip() : coordinator,
                choice,
                common,
                deployment,
                security));
    return begin(node, faults);
  }

  private StoreChoice storeChoice(Path directory) throws NodeFailed {
    return new StoreChoice(
        directory,
        coordinator == null ? null : coordinator.name(),
        sharedKeys,
        voters != null || !voterNames.isEmpty() || expectedVoters > 0 || withoutReplica,
        hasSeeds());
  }

  private GroupSetup.Start groupStart(Path directory, StateKind kind, StoreChoice choice)
      throws NodeFailed {
    GroupSetup setup =
        new GroupSetup(
            voters, voterNames, replica, expectedVoters, machine, machines, history, timing);
    boolean learns = choice.fallback() == StoreChoice.Fallback.LEARNER;
    return withoutReplica
        ? setup.startWithoutReplica(directory, kind)
        : setup.start(directory, kind, hasSeeds(), temporaryGrace != null, learns);
  }

  /// Records the choice, now that the loop has locked the directory.
  private static NodeLoop saving(StoreChoice choice, GroupSetup.Start store, NodeLoop loop)
      throws NodeFailed {
    try {
      choice.save(store.group() != null);
      return loop;
    } catch (NodeFailed e) {
      loop.close();
      throw e;
    }
  }

  private List<Service.Factory> allServices(
      GroupSetup.Start store, MessagingFeature messaging, NodeContext context) {
    List<Service.Factory> all = new ArrayList<>(services);
    all.add(store.founding());
    all.add(NamedVoters::new);
    all.addAll(messaging.services());
    all.add(crdtService(context));
    all.add(Aggregation::new);
    all.add(host -> new VouchDatagrams(host, context));
    return all;
  }

  private CommonOptions commonOptions(GroupSetup.Start store, StoreChoice choice) {
    boolean usesRaft = store.group() != null;
    String builtIn = usesRaft ? "raft" : null;
    return CommonOptions.of(
        choice.coordinator() == null ? builtIn : choice.coordinator(),
        choice.gossipsKeys(),
        swim,
        usesRaft && replica && !withoutReplica ? history : null);
  }

  private Service.Factory crdtService(NodeContext context) {
    int voterCount = Math.max(expectedVoters, voters == null ? voterNames.size() : voters.size());
    int replicasMin = crdtReplicas > 0 ? crdtReplicas : voterCount;
    // Under another coordinator, the cluster may run without the voters that it expects.
    boolean usesRaft = coordinator == null || coordinator.name().equals("raft");
    return CrdtFeature.service(context, replicasMin, usesRaft ? voterCount : 0);
  }

  private MemberNode begin(MemberNode node, @Nullable Faults faults)
      throws NodeFailed, InterruptedException {
    if (faults != null) {
      faults.killBy(node::halt);
    }
    node.platform().launched(node::halt, node::close);
    listeners.forEach(node::subscribe);
    node.lifecycle.start();
    return node;
  }

  private CredentialsSetup credentialsSetup(
      String member, Path directory, InetSocketAddress socket) {
    return new CredentialsSetup(
        cluster,
        member,
        directory,
        credentials,
        insecure,
        joinToken,
        authority,
        hosts(),
        () -> seedSources(socket).current(),
        Scheduler.of(Platform.current()));
  }

  private boolean hasSeeds() {
    return !seeds.isEmpty() || !seedFiles.isEmpty() || !seedNames.isEmpty();
  }

  /// Returns the directory with the node's credentials, or null if the node runs without any.
  private @Nullable Path credentials(CredentialsSetup setup, InetSocketAddress socket)
      throws NodeFailed {
    boolean loopback = socket.getAddress().isLoopbackAddress();
    // A node without seeds starts a new cluster. If it listens on a non-loopback address, it may
    // create the cluster's certificate authority.
    Path found = setup.obtain(!hasSeeds() && !loopback);
    if (found == null && !loopback && !insecure) {
      throw new NodeFailed(
          "the node has no certificate, which it needs to listen on a non-loopback address: for"
              + " a new cluster, run `dcore"
              + " certs init DIR` once and start every agent with `--authority-dir DIR`; for a"
              + " running cluster, give it that cluster's directory, or a join token from `dcore"
              + " join-token create`");
    }
    return found;
  }

  /// Returns the key for a node without credentials, or null if the node is insecure or has no port
  /// that another user could reach.
  private @Nullable LoopbackKey loopbackKey() throws NodeFailed {
    if (insecure || transport == TransportKind.IN_PROCESS || Platform.isSimulated()) {
      return null;
    }
    try {
      return LoopbackKey.ofThisUser();
    } catch (IOException e) {
      throw new NodeFailed(String.valueOf(e.getMessage()), e);
    }
  }

  private static void closeOnShutdown(Node node) {
    Thread hook = Thread.ofPlatform().name("dcore-shutdown").unstarted(node::close);
    Runtime.getRuntime().addShutdownHook(hook);
    // Remove the hook once the node has stopped. Removal throws if the JVM is already shutting
    // down, which is harmless.
    var _ = node.whenDown().whenComplete((_, _) -> Runtime.getRuntime().removeShutdownHook(hook));
  }

  private StateKind stateKind(Path directory) throws NodeFailed {
    try {
      return StateKind.of(storageEngine == null ? "" : storageEngine, directory);
    } catch (IOException e) {
      throw new NodeFailed(String.valueOf(e.getMessage()), e);
    }
  }

  private SeedSources seedSources(InetSocketAddress socket) {
    List<Address> names = new ArrayList<>();
    for (String name : seedNames) {
      boolean hasPort = name.indexOf(':') >= 0;
      if (!hasPort && socket.getPort() == 0) {
        throw new IllegalArgumentException(
            "the host name "
                + name
                + " needs a port, because this node has no fixed port of its own: "
                + name
                + ":PORT");
      }
      names.add(hasPort ? Address.parse(name) : new Address(name, socket.getPort()));
    }
    return new SeedSources(seeds, seedFiles, names);
  }

  private InetSocketAddress socket() throws NodeFailed {
    InetSocketAddress socket = listenAddress(bind);
    if (socket.isUnresolved()) {
      throw new NodeFailed(
          "the host of \"" + bind + "\" cannot be resolved: bind to an address of this machine");
    }
    if (socket.getAddress().isAnyLocalAddress() && advertise == null) {
      throw new NodeFailed(
          bind
              + " means every address of this machine: use advertise to set the address that "
              + "other nodes should connect to");
    }
    return socket;
  }
}

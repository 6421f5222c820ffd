package dev.dcore.node;

import dev.dcore.io.identity.JoinToken;
import dev.dcore.io.platform.Platform;
import dev.dcore.io.runtime.Faults;
import dev.dcore.io.runtime.NodeLoop;
import dev.dcore.io.runtime.SeedSources;
import dev.dcore.io.runtime.StateKind;
import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.applications.Supervisor;
import dev.dcore.kernel.base.TypedText;
import dev.dcore.kernel.cluster.MemberName;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.runtime.GroupConfig;
import dev.dcore.kernel.secrets.Protection;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.UserMachine;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.agent.listener.AdminListener;
import dev.dcore.node.applications.Deployment;
import dev.dcore.node.context.NodeContext;
import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.messaging.MessagingFeature;
import dev.dcore.node.security.CredentialsSetup;
import dev.dcore.node.store.GroupSetup;
import dev.dcore.node.tracing.EntryTimes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Settings with which a [Node] is started. Only the name has no default. Confined to one thread.
public final class NodeBuilder {

  /// Voters tell their leader the names of all with each heartbeat.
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
  private String state = "";
  private Map<String, String> tags = new TreeMap<>();
  private SwimConfig swim = SwimConfig.DEFAULT;
  private @Nullable Tracer tracer;
  private @Nullable List<NodeId> voters;
  private boolean replica = true;
  private int expected;
  private Codec codec = Codec.JSON_RECORDS;

  /// In place of keys and values.
  private @Nullable StateMachine machine;

  /// Beside keys and values, by name.
  private final SortedMap<String, StateMachine> machines = new TreeMap<>();

  private @Nullable Coordinator<?> coordinator;
  private boolean insecure;
  private boolean chaos;
  private Duration stopTimeout = OrderlyStop.TIMEOUT;
  private boolean closeOnShutdown;
  private @Nullable String admin;
  private @Nullable Path credentials;
  private @Nullable JoinToken joinToken;
  private final List<String> hosts = new ArrayList<>();
  private Protection protection = Protection.COMPLETE;
  private final List<Service.Factory> services = new ArrayList<>();
  private final List<Application> applications = new ArrayList<>();
  private final List<ApplicationSpec> specs = new ArrayList<>();
  private final List<Consumer<MemberChange>> listeners = new ArrayList<>();

  NodeBuilder() {}

  /// Unique in the cluster.
  public NodeBuilder name(String value) {
    name = value;
    return this;
  }

  /// The label that keeps two clusters apart; `dcore` unless given.
  public NodeBuilder cluster(String value) {
    cluster = value;
    return this;
  }

  /// How the node reaches the others, the same for all members; [TransportKind#TCP] unless given.
  public NodeBuilder transport(TransportKind value) {
    transport = value;
    return this;
  }

  /// `HOST:PORT` for datagrams and streams alike; port 0 takes any that is free, and at the next
  /// start the same again if it still is. `127.0.0.1:0` unless given.
  public NodeBuilder bind(String value) {
    bind = value;
    return this;
  }

  /// The address at which others reach this node, when it is not the one on which it listens.
  public NodeBuilder advertise(String value) {
    advertise = Address.parse(value).advertised();
    return this;
  }

  /// `HOST:PORT` of members to join through, any of which will do; a host name stands for all its
  /// addresses. It does no harm to name the node itself. With none at all, the node goes back to
  /// the members that its directory remembers, or begins a cluster.
  public NodeBuilder seeds(String... values) {
    for (String value : values) {
      seeds.add(Address.parse(value));
    }
    return this;
  }

  /// A file with one `HOST:PORT` a line, read again while the node runs. While it cannot be read,
  /// the node does not begin a cluster of its own.
  public NodeBuilder seedFile(Path value) {
    seedFiles.add(value);
    return this;
  }

  /// A host name of which every address, IPv4 and IPv6, is a seed: `NAME:PORT`, or `NAME` when all
  /// members listen on the port of this node. Asked again while the node runs; while it is not
  /// known, the node does not begin a cluster of its own.
  public NodeBuilder seedName(String value) {
    seedNames.add(value);
    return this;
  }

  /// Directory in which the node keeps its id and its data; `.dcore/NAME` unless given. One node at
  /// a time uses it.
  public NodeBuilder dataDirectory(Path value) {
    dataDirectory = value;
    return this;
  }

  /// What holds the replica's state: `memory`, or `rocksdb` for more than memory holds, which needs
  /// `dev.dcore:dcore-adapters`. The default is the engine of the last start, at first `memory`.
  public NodeBuilder storageEngine(String kind) {
    state = kind;
    return this;
  }

  /// @deprecated Use [#storageEngine].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public NodeBuilder state(String kind) {
    return storageEngine(kind);
  }

  /// Tags that the node tells all members about itself.
  public NodeBuilder tags(Map<String, String> values) {
    tags = new TreeMap<>(values);
    return this;
  }

  /// Periods and timeouts of the probes; the same for all members.
  public NodeBuilder swim(SwimConfig value) {
    swim = value;
    return this;
  }

  /// Makes the node one of a consensus group, with a replica of its state: what [Node#group] writes
  /// is on the disks of a majority when it is acknowledged.
  ///
  /// @param voters the ids of the voters until the group decides otherwise, the same on every node;
  ///   with none this node is the only one. [Node#identity] settles ids before a first start. A
  ///   node that is not among them learns what they decide. They are kept with the node's data:
  ///   [Group#changeVoters] changes the voters, a later start with others is refused, and one
  ///   without this call goes on with them.
  public NodeBuilder voters(String... voters) {
    List<NodeId> ids = new ArrayList<>();
    for (String voter : voters) {
      NodeId id = NodeId.parse(voter);
      if (id == null) {
        throw new IllegalArgumentException("\"" + voter + "\" is not a node id");
      }
      ids.add(id);
    }
    this.voters = ids;
    replica = true;
    return this;
  }

  /// Makes the node one of a consensus group that begins when so many nodes have found each other,
  /// in place of [#voters]: the same number on every node. Each of these has a vote then. Where a
  /// group is already, the node gets a replica of that; so none begins before all seeds and members
  /// have answered. Such a group has up to five voters: later nodes that keep up get a vote after
  /// half a minute and give it back when two of them have closed, and one that is gone for five
  /// minutes is replaced.
  ///
  /// @throws IllegalArgumentException when the number is not between 1 and 15
  public NodeBuilder expect(int nodes) {
    if (nodes < 1 || nodes > Configuration.VOTERS_MAX) {
      throw new IllegalArgumentException(
          "a replicated store begins with 1 to "
              + Configuration.VOTERS_MAX
              + " nodes, not with "
              + nodes);
    }
    expected = nodes;
    return this;
  }

  /// Makes the node a client of a group that it is no part of, in place of [#voters].
  public NodeBuilder clientOf(String... voters) {
    voters(voters);
    replica = false;
    return this;
  }

  /// A state machine that the group replicates beside its keys and values, in the same log: the
  /// same on every node. [Dcore#stateMachine] calls it. Its state stays in the data directory when
  /// the node is started without it, and only a command for it then stops the replica.
  ///
  /// @param name as for [#name], unique in the group
  public NodeBuilder stateMachine(String name, StateMachine machine) {
    String checked = MemberName.require("the name of a state machine", name);
    if (machines.putIfAbsent(checked, new UserMachine(machine)) != null) {
      throw new IllegalArgumentException("there are two state machines \"" + name + "\"");
    }
    if (machines.size() > MACHINES_MAX) {
      throw new IllegalArgumentException("a node has at most " + MACHINES_MAX + " state machines");
    }
    return this;
  }

  /// Gives the node an application, which it runs while it is up. All nodes of a cluster that shall
  /// run it have it.
  ///
  /// @throws IllegalArgumentException when one of its state machines is refused
  public NodeBuilder application(Application value) {
    specs.add(value.spec());
    applications.add(value);
    value.stateMachines().forEach(this::stateMachine);
    return this;
  }

  /// The state machine that the group replicates, in place of keys and values: the same on every
  /// node, and at every start with a data directory.
  public NodeBuilder stateMachine(StateMachine machine) {
    this.machine = new UserMachine(machine);
    return this;
  }

  /// How messages of [Node#messages] become bytes, on all nodes the same way: JSON unless you bring
  /// another, such as Protobuf.
  public NodeBuilder codec(Codec codec) {
    this.codec = codec;
    return this;
  }

  /// Gives the node a further service, such as a protocol of your own. All nodes of a cluster that
  /// shall use it have it. [Node#ask] asks it.
  public NodeBuilder service(Service.Factory value) {
    services.add(value);
    return this;
  }

  /// Keeps what the nodes share at servers that are there already, in place of [#voters] and
  /// [#expect]: the same on every node. The node does not start when none of them answers.
  public NodeBuilder coordinator(Coordinator<?> value) {
    coordinator = value;
    return this;
  }

  /// Receiver of trace events, instead of SLF4J (see [TraceLog]). Called on the loop.
  public NodeBuilder tracer(Tracer value) {
    tracer = value;
    return this;
  }

  Tracer tracer() {
    return tracer == null ? new TraceLog() : tracer;
  }

  /// Hears of all that happens from the start on, as with [Node#subscribe].
  public NodeBuilder listener(Consumer<MemberChange> value) {
    listeners.add(value);
    return this;
  }

  /// Time that [Node#close] gives running handlers to end before it interrupts them; 15 s unless
  /// set. The handover of resources and applications gets the same time again.
  ///
  /// @throws IllegalArgumentException when it is negative
  public NodeBuilder stopTimeout(Duration value) {
    if (value.isNegative()) {
      throw new IllegalArgumentException("the stop timeout must not be negative: " + value);
    }
    stopTimeout = value;
    return this;
  }

  /// Serves the admin API at a free port of 127.0.0.1 until the node stops. Commands and clients
  /// then reach the node by its data directory: `dcore status --data-dir DIR`.
  public NodeBuilder admin() {
    return admin("127.0.0.1:0");
  }

  /// As [#admin()], at this `HOST:PORT`. Off loopback the node needs a certificate, or [#insecure].
  public NodeBuilder admin(String address) {
    admin = address;
    return this;
  }

  /// Closes the node when the JVM shuts down: on SIGTERM, Ctrl-C, `System.exit`, and when `main`
  /// returns.
  public NodeBuilder closeOnShutdown() {
    closeOnShutdown = true;
    return this;
  }

  /// Makes the node use no credentials, and listen off loopback all the same: then anyone on the
  /// network can read and forge its messages.
  public NodeBuilder insecure(boolean value) {
    insecure = value;
    return this;
  }

  /// Lets [Node#chaos] make faults of this node's network, disk and process.
  public NodeBuilder chaos(boolean value) {
    chaos = value;
    return this;
  }

  /// The directory with the node's certificate, by which all its traffic is encrypted and both ends
  /// prove what they are. Without this call it is `credentials` in the data directory, if that is
  /// there. A node that joins a protected one of the same user on the same machine gets its
  /// certificate by itself.
  public NodeBuilder credentials(Path value) {
    credentials = value;
    return this;
  }

  /// How far a node with credentials insists on encryption; [Protection#COMPLETE] unless given.
  /// [Node#protect] changes it later.
  public NodeBuilder protection(Protection value) {
    protection = value;
    return this;
  }

  /// A token of `dcore join-token create`, with which a node without credentials, or with a
  /// certificate that has ended or whose authority was replaced, gets them from its seeds.
  public NodeBuilder joinToken(String value) {
    joinToken = JoinToken.parse(value);
    return this;
  }

  /// Names and addresses for the node's certificate, under which clients reach servers that show it
  /// (see [Security#server]), beside loopback and the address of the node itself.
  public NodeBuilder hosts(String... values) {
    hosts.addAll(List.of(values));
    return this;
  }

  private List<String> hosts() {
    Address told = advertise;
    List<String> all = new ArrayList<>(hosts);
    all.add(told == null ? listenAddress(bind).getHostString() : told.host());
    if (admin != null) {
      all.add(listenAddress(admin).getHostString());
    }
    all.removeAll(List.of("127.0.0.1", "::1", "localhost", "0.0.0.0", "::"));
    return all.stream().distinct().toList();
  }

  /// Starts the node: when this returns, it knows its id, listens, and is joining.
  ///
  /// @throws NodeFailed in one sentence: a port in use, a directory that cannot be used, …
  /// @throws IllegalArgumentException in one sentence, when a value above is not legal
  /// @throws InterruptedException when the caller was interrupted; then no node runs
  public Node start() throws NodeFailed, InterruptedException {
    String member = MemberName.require("a member's name", name == null ? "" : name);
    Platform platform = Platform.current();
    Path directory =
        platform.directory(dataDirectory == null ? Path.of(".dcore", member) : dataDirectory);
    Node node =
        platform.launch(
            member,
            directory,
            () ->
                admin == null
                    ? startNode(member, directory)
                    : startWithAdmin(member, directory, admin));
    if (closeOnShutdown) {
      closeOnShutdown(node);
    }
    return node;
  }

  private Node startWithAdmin(String member, Path directory, String address)
      throws NodeFailed, InterruptedException {
    InetSocketAddress socket = listenAddress(address);
    if (socket.isUnresolved()) {
      throw new NodeFailed("the host of the admin address \"" + address + "\" cannot be resolved");
    }
    AdminListener listener = new AdminListener(socket);
    Node node = null;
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
    } catch (NodeFailed | InterruptedException | RuntimeException e) {
      listener.close();
      if (node != null) {
        node.halt();
      }
      throw e;
    }
  }

  private Node startNode(String checkedName, Path directory)
      throws NodeFailed, InterruptedException {
    Platform platform = Platform.current();
    Supervisor supervisor = new Supervisor(specs);
    InetSocketAddress socket = socket();
    Path certified = credentials(checkedName, directory, socket);
    StateKind kind = stateKind(directory);
    GroupSetup grouping = new GroupSetup(voters, replica, expected, machine, machines);
    GroupConfig group = grouping.config(directory, kind);

    RealLoop bridge = new RealLoop();
    NodeContext context =
        new NodeContext(
            checkedName, directory, bridge, Scheduler.of(platform), stopTimeout, tracer());
    MessagingFeature messaging = new MessagingFeature(context, codec);
    List<Service.Factory> all = new ArrayList<>(services);
    all.add(grouping.founding(group));
    all.addAll(messaging.services());
    EntryTimes times = new EntryTimes();
    Subscription _ = context.trace(times); // It lasts as long as the node.
    Faults faults = chaos ? new Faults(checkedName) : null;
    NodeLoop.Options options =
        new NodeLoop.Options(
            MemberName.require("a cluster's label", cluster),
            checkedName,
            Metadata.of(tags),
            seedSources(socket),
            swim,
            transport,
            certified,
            protection,
            socket,
            advertise,
            directory,
            group,
            kind,
            all,
            platform.observed(context.tracer()),
            platform.observed(context.outlet()));
    NodeLoop loop = bridge.start(options, faults);
    Deployment deployment = new Deployment(socket.getHostString(), applications, specs, supervisor);
    Node node =
        new Node(
            new Features.Setup(
                context,
                options,
                loop,
                messaging,
                times,
                faults,
                coordinator,
                deployment,
                hosts()));
    return begin(node, faults);
  }

  private Node begin(Node node, @Nullable Faults faults) throws NodeFailed, InterruptedException {
    if (faults != null) {
      faults.killBy(node::halt);
    }
    node.platform.launched(node::halt, node::close);
    listeners.forEach(node::subscribe);
    node.lifecycle.start();
    return node;
  }

  /// @return null for a node without credentials
  private @Nullable Path credentials(String member, Path directory, InetSocketAddress socket)
      throws NodeFailed {
    boolean loopback = socket.getAddress().isLoopbackAddress();
    boolean first = seeds.isEmpty() && seedFiles.isEmpty() && seedNames.isEmpty();
    Path found =
        new CredentialsSetup(cluster, member, directory, credentials, insecure, joinToken, hosts())
            .obtain(() -> seedSources(socket).current(), first && !loopback);
    if (found == null && !loopback && !insecure) {
      throw new NodeFailed(
          bind
              + " is not a loopback address, and the node has no certificate to join the others "
              + "with: give it a join token, which a member makes, or "
              + "start it as insecure, and anyone on that network can read and forge its "
              + "messages");
    }
    return found;
  }

  private static void closeOnShutdown(Node node) {
    Thread hook = Thread.ofPlatform().name("dcore-shutdown").unstarted(node::close);
    Runtime.getRuntime().addShutdownHook(hook);
    // This fails only while the JVM shuts down, when there is nothing left to remove.
    var _ = node.whenDown().whenComplete((_, _) -> Runtime.getRuntime().removeShutdownHook(hook));
  }

  private StateKind stateKind(Path directory) throws NodeFailed {
    try {
      return StateKind.of(state, directory);
    } catch (IOException e) {
      throw new NodeFailed(String.valueOf(e.getMessage()), e);
    }
  }

  /// Reads where to listen: as [Address#parse], but port 0 is legal and takes any that is free.
  ///
  /// @return unresolved when the host is not known
  /// @throws IllegalArgumentException in one sentence for people
  public static InetSocketAddress listenAddress(String typed) {
    String text = TypedText.word(typed);
    boolean anyPort = text.endsWith(":0");
    try {
      Address address = Address.parse(anyPort ? text.substring(0, text.length() - 1) + "1" : text);
      return new InetSocketAddress(address.host(), anyPort ? 0 : address.port());
    } catch (IllegalArgumentException e) {
      Address _ = Address.parse(text); // Refused as well, in the words that were typed.
      throw e;
    }
  }

  private SeedSources seedSources(InetSocketAddress socket) {
    List<Address> names = new ArrayList<>();
    for (String name : seedNames) {
      boolean ported = name.indexOf(':') >= 0;
      if (!ported && socket.getPort() == 0) {
        throw new IllegalArgumentException(
            "the host name "
                + name
                + " needs a port, because this node has no fixed port of its own: "
                + name
                + ":PORT");
      }
      names.add(ported ? Address.parse(name) : new Address(name, socket.getPort()));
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
              + " means every address of this machine: name the one that other nodes should "
              + "use with advertise");
    }
    return socket;
  }
}

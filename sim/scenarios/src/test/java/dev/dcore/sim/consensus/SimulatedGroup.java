package dev.dcore.sim.consensus;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.ports.IdentityFiles;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.bootstrap.Founding;
import dev.dcore.kernel.internal.replica.voters.NamedVoters;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.KeepAlive;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A small cluster of full nodes with one replica each, for scripted tests.
final class SimulatedGroup implements Observer {
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(8).toNanos();

  final Simulation simulation;
  private final Function<List<NodeId>, GroupConfig> configs;
  private final List<NodeId> voters = new ArrayList<>();
  private final Map<Long, Outcome> outcomes = new LinkedHashMap<>();
  private final Map<Long, GroupAnswer> answers = new LinkedHashMap<>();
  private @Nullable SimProcess leader;
  private @Nullable SimProcess refused;
  private String refusal = "";
  private long lastTicket;

  /// The services of nodes added from now on.
  private List<Service.Factory> services = List.of();

  private SwimConfig swim = SwimConfig.DEFAULT;

  /// @param nodes the number of nodes; they are named n1, n2, … and have matching ids
  SimulatedGroup(long seed, int nodes, int voting) {
    this(seed, nodes, voting, _ -> new KvMachine(StoreLimits.DEFAULT));
  }

  /// Creates voters with these tags and the default state machine.
  SimulatedGroup(long seed, int voting, Metadata tags) {
    this(seed, 0, voting);
    for (int i = 1; i <= voting; i++) {
      add(i, configs.apply(voters), Simulation.address("n" + i), tags);
    }
  }

  /// @param machines maps a node's number to its state machine
  SimulatedGroup(long seed, int nodes, int voting, IntFunction<StateMachine> machines) {
    this(seed, nodes, voting, machines, GroupConfig::of);
  }

  /// @param configs builds the group's configuration from the initial voters
  SimulatedGroup(
      long seed,
      int nodes,
      int voting,
      IntFunction<StateMachine> machines,
      Function<List<NodeId>, GroupConfig> configs) {
    this(new Simulation(seed, RunChoices.plain(), false), nodes, voting, machines, configs);
  }

  /// @param simulation must have no processes yet
  SimulatedGroup(
      Simulation simulation,
      int nodes,
      int voting,
      IntFunction<StateMachine> machines,
      Function<List<NodeId>, GroupConfig> configs) {
    this.configs = configs;
    this.simulation = simulation;
    simulation.observe(this);
    for (int i = 1; i <= voting; i++) {
      voters.add(id(i));
    }
    for (int i = 1; i <= nodes; i++) {
      add(i, configs.apply(voters).withMachine(machines.apply(i)));
    }
  }

  /// Runs the services that name the voters. Call this before any node starts.
  void namesVoters() {
    services = List.of(Founding.of(voters, true), NamedVoters::new);
    simulation.processes().forEach(process -> process.services(services));
  }

  static NodeId id(int number) {
    return new NodeId(1, number);
  }

  /// Adds and starts a member without a replica.
  SimProcess client() {
    int number = simulation.processes().size() + 1;
    add(number, configs.apply(voters).withoutReplica());
    node(number).start();
    return node(number);
  }

  /// Adds and starts a non-voting replica that is configured with the initial voters.
  SimProcess learner() {
    int number = simulation.processes().size() + 1;
    add(number, configs.apply(voters));
    node(number).start();
    return node(number);
  }

  /// Like [#learner()], with tags. It joins through the leader, so `n1` may be gone.
  SimProcess learner(Metadata tags) {
    int number = simulation.processes().size() + 1;
    String name = "n" + number;
    add(
        number,
        configs.apply(voters),
        new Swim.Settings(name, Simulation.address(name), tags, List.of(leader().address())));
    node(number).start();
    return node(number);
  }

  /// Adds and starts a non-voting member at the address of a departed one.
  SimProcess inPlaceOf(SimProcess gone) {
    int number = simulation.processes().size() + 1;
    add(number, configs.apply(voters), gone.config().settings().address(), Metadata.EMPTY);
    node(number).start();
    return node(number);
  }

  /// Shortens how long the members that are added from now on list one that is gone.
  void listGoneMembersFor(Duration time) {
    long nanos = time.toNanos();
    swim = swim.keepingGoneMembers(nanos, nanos);
  }

  private void add(int number, GroupConfig group) {
    add(number, group, Simulation.address("n" + number), Metadata.EMPTY);
  }

  private void add(int number, GroupConfig group, Address address, Metadata tags) {
    Swim.Settings settings =
        new Swim.Settings("n" + number, address, tags, List.of(Simulation.address("n1")));
    add(number, group, settings);
  }

  private void add(int number, GroupConfig group, Swim.Settings settings) {
    SimProcess process =
        simulation.add(new NodeConfig("simulated", swim, settings).withGroup(group));
    process.disk().load(IdentityFiles.of(id(number)));
    process.services(services);
  }

  SimProcess node(int number) {
    return simulation.processes().get(number - 1);
  }

  /// The initial voters.
  List<SimProcess> voters() {
    return simulation.processes().subList(0, voters.size());
  }

  void startAll() {
    simulation.processes().stream().filter(each -> !each.running()).forEach(SimProcess::start);
  }

  /// Starts a node that is expected to fail at startup.
  ///
  /// @return the reason for the failure
  String refusalOf(SimProcess process) {
    refused = process;
    process.start();
    runFor(5);
    refused = null;
    return refusal;
  }

  void runFor(long seconds) {
    simulation.runFor(Duration.ofSeconds(seconds).toNanos());
  }

  /// Whether a leader has ever been elected.
  boolean isLed() {
    return leader != null;
  }

  /// The node that most recently reported becoming leader.
  SimProcess leader() {
    SimProcess known = leader;
    if (known == null) {
      throw new AssertionError("nobody leads");
    }
    return known;
  }

  /// Returns the instant the first leader is elected.
  void awaitFirstLeader() {
    boolean _ = simulation.queue().runUntil(() -> leader != null, 60_000_000_000L);
  }

  KvAnswer submit(SimProcess at, KvMutation mutation) {
    return outcome(begin(at, mutation));
  }

  /// Submits without waiting.
  ///
  /// @return the ticket, for [#succeeded]
  long begin(SimProcess at, KvMutation mutation) {
    long ticket = ++lastTicket;
    byte[] command = KvMessages.MUTATIONS.encode(mutation);
    at.command(new Command.Submit(ticket, command, TIMEOUT_NANOS));
    return ticket;
  }

  boolean succeeded(long ticket) {
    return outcomes.get(ticket) instanceof Outcome.Ok;
  }

  KvAnswer ask(SimProcess at, KvQuery query, ReadLevel level) {
    long ticket = ++lastTicket;
    at.command(new Command.Ask(ticket, KvMessages.QUERIES.encode(query), level, TIMEOUT_NANOS));
    return outcome(ticket);
  }

  void put(SimProcess at, String key, String value) {
    KvAnswer answer = submit(at, new KvOp.Put(bytes(key), bytes(value)));
    if (!(answer instanceof KvAnswer.Stored)) {
      throw new AssertionError("ended " + answer);
    }
  }

  /// @return the value, or an empty string if the key does not exist
  String get(SimProcess at, String key, ReadLevel level) {
    KvAnswer.Found found = (KvAnswer.Found) ask(at, new KvQuery.Get(bytes(key), 0), level);
    return found.items().isEmpty()
        ? ""
        : new String(found.items().getFirst().value(), StandardCharsets.UTF_8);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  KvAnswer keepAlive(SimProcess at, long lease) {
    long ticket = ++lastTicket;
    byte[] question = KvMessages.KEEP_ALIVES.encode(new KeepAlive(lease));
    at.command(new Command.AskLeader(ticket, question, TIMEOUT_NANOS));
    return outcome(ticket);
  }

  /// @return the watch's id
  long watch(SimProcess at, String prefix, long from) {
    KvWatch watch = new KvWatch(KeyRange.ofPrefix(prefix.getBytes(StandardCharsets.UTF_8)), from);
    GroupRequest request = new GroupRequest.Watch(WatchMessages.WATCHES.encode(watch));
    return ((GroupAnswer.Watching) request(at, request)).watch();
  }

  /// Takes the watch's next notices, and fails if there are none.
  List<WatchNotice> notices(SimProcess at, long watch) {
    GroupAnswer answer = request(at, new GroupRequest.TakeNotices(watch));
    List<WatchNotice> notices = new ArrayList<>();
    try {
      for (byte[] notice : ((GroupAnswer.Noticed) answer).notices()) {
        notices.add(WatchMessages.NOTICES.decode(notice));
      }
    } catch (MalformedFrame e) {
      throw new AssertionError(e);
    }
    return notices;
  }

  GroupAnswer request(SimProcess at, GroupRequest request) {
    return await(ask(at, request));
  }

  /// Sends a client call, or a request that the replica is expected to reject, and returns the
  /// reply.
  ClientReply reply(SimProcess at, GroupRequest request) {
    return ((GroupAnswer.Replied) request(at, request)).reply();
  }

  static GroupRequest write(byte[] command) {
    return new GroupRequest.Call(new ClientCall.Write(Operation.Execute.once(command)));
  }

  /// @return the ticket, for [#await]
  long ask(SimProcess at, GroupRequest request) {
    long ticket = ++lastTicket;
    at.command(new Command.UseGroup(ticket, request));
    return ticket;
  }

  GroupAnswer await(long ticket) {
    for (int i = 0; i < 300 && !answers.containsKey(ticket); i++) {
      simulation.runFor(Duration.ofMillis(100).toNanos());
    }
    GroupAnswer answer = answers.remove(ticket);
    if (answer == null) {
      throw new AssertionError("no answer to request " + ticket);
    }
    return answer;
  }

  GroupAnswer.Status status(SimProcess at) {
    return (GroupAnswer.Status) request(at, new GroupRequest.AskStatus());
  }

  private KvAnswer outcome(long ticket) {
    for (int i = 0; i < 1_000 && !outcomes.containsKey(ticket); i++) {
      simulation.runFor(Duration.ofMillis(10).toNanos());
    }
    Outcome outcome = outcomes.remove(ticket);
    if (!(outcome instanceof Outcome.Ok(byte[] body))) {
      throw new AssertionError("ended " + outcome);
    }
    try {
      return KvMessages.ANSWERS.decode(body);
    } catch (MalformedFrame e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void delivered(SimProcess process, Delivery delivery) {
    switch (delivery) {
      case Delivery.LeaderChanged(Role role, long _, var _) -> {
        if (role == Role.LEADER) {
          leader = process;
        }
      }
      case Delivery.Completed(long ticket, Outcome outcome) -> outcomes.put(ticket, outcome);
      case Delivery.GroupAnswered(long ticket, GroupAnswer answer) -> answers.put(ticket, answer);
      case Delivery.ReplicaSuperseded _ -> {
        var _ = ask(process, new GroupRequest.FollowRestore(Long.MAX_VALUE));
      }
      case Delivery.Failed(String reason) -> {
        if (process != refused) {
          throw new AssertionError(process.name() + " failed: " + reason);
        }
        refusal = reason;
      }
      default -> {}
    }
  }
}

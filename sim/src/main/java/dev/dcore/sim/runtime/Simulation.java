package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.stable.ViewFactory;
import dev.dcore.kernel.cluster.swim.Claim;
import dev.dcore.kernel.cluster.swim.DecodedClaim;
import dev.dcore.kernel.cluster.swim.Swim;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.runtime.NodeConfig;
import dev.dcore.kernel.runtime.RuntimeTrace;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.sim.campaign.Decimals;
import dev.dcore.sim.costs.Costs;
import dev.dcore.sim.costs.Hardware;
import dev.dcore.sim.monitoring.TraceHash;
import dev.dcore.sim.time.EventQueue;
import dev.dcore.sim.transport.SimNetwork;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// One run: virtual time, a virtual network, and processes, all from one seed. Two runs of one seed
/// are the same, event by event, in any JVM on any machine. Confined to one thread.
@Internal
public final class Simulation {
  private static final int PORT = 7946;
  private static final Pattern ID = Pattern.compile("\\b[0-9a-f]{32}\\b");

  private final long seed;
  private final RunChoices log;
  private final boolean buggified;
  private final EventQueue queue = new EventQueue();
  private final SimNetwork network;
  private final TraceHash hash = new TraceHash();
  private final List<SimProcess> processes = new ArrayList<>();
  private final Map<Claim, DecodedClaim> known = new LinkedHashMap<>();
  private final SharedViews views = new SharedViews();

  /// By their ids, of all that have started once.
  private final Map<String, String> names = new TreeMap<>();

  private Observer observer = Observer.NONE;

  /// @param buggified whether each run arms a part of the buggify points
  public Simulation(long seed, RunChoices log, boolean buggified) {
    this.seed = seed;
    this.log = log;
    this.buggified = buggified;
    log.clock(queue::nowNanos);
    this.network = new SimNetwork(queue, seed, choices("network"));
    names.put(NodeId.NONE.toString(), "-");
  }

  public long seed() {
    return seed;
  }

  public EventQueue queue() {
    return queue;
  }

  public SimNetwork network() {
    return network;
  }

  /// Makes this a measured run: from now on, messages and syncs take the time that they cost.
  public Hardware charge(Costs costs) {
    long jitterKey = choices("network").of("hardware").choice("jitter").bits();
    Hardware hardware = new Hardware(costs, queue::nowNanos, jitterKey);
    network.charge(hardware);
    processes.forEach(process -> process.disk().charge(hardware, process.index()));
    return hardware;
  }

  public RunChoices log() {
    return log;
  }

  /// In the order in which they were added.
  public List<SimProcess> processes() {
    return processes;
  }

  public Observer observer() {
    return observer;
  }

  public void observe(Observer next) {
    observer = next;
  }

  /// The draws of one node, or of one part of the world around them.
  public Choices choices(String node) {
    return Choices.recorded(seed, node, log, buggified);
  }

  /// A machine with the shipped configuration.
  public SimProcess add(String cluster, String name, List<String> seeds) {
    return add(cluster, name, seeds, SwimConfig.DEFAULT);
  }

  /// A machine, not yet started, with the node's name as its host name.
  ///
  /// @param cluster the label
  /// @param seeds names of nodes
  /// @param swim how it detects and tells
  public SimProcess add(String cluster, String name, List<String> seeds, SwimConfig swim) {
    NodeConfig config =
        new NodeConfig(
            cluster,
            swim,
            new Swim.Settings(
                name,
                address(name),
                Metadata.EMPTY,
                seeds.stream().map(Simulation::address).toList()));
    return add(config);
  }

  /// A machine, not yet started, of this configuration.
  public SimProcess add(NodeConfig config) {
    SimProcess process = new SimProcess(this, processes.size(), config);
    processes.add(process);
    Hardware hardware = network.hardware();
    if (hardware != null) {
      process.disk().charge(hardware, process.index());
    }
    return process;
  }

  /// A machine, not yet started, that runs something else than a bare node.
  public SimProcess add(String name, SimProcess.Guest guest) {
    SimProcess process = add("simulated", name, List.of());
    process.host(guest);
    return process;
  }

  /// The address of a machine of this name.
  public static Address address(String node) {
    return new Address(node, PORT);
  }

  /// Lets virtual time pass.
  public void runFor(long nanos) {
    queue.runFor(nanos);
  }

  /// Describes an event at a node, or around it, with the current time: as a line for people.
  public String line(String node, String what) {
    String seconds = Decimals.of(queue.nowNanos(), 1_000_000_000, 3);
    return " ".repeat(Math.max(0, 8 - seconds.length())) + seconds + " " + node + " " + what;
  }

  /// The text with the names of nodes in place of their ids.
  public String named(String text) {
    return ID.matcher(text).replaceAll(id -> names.getOrDefault(id.group(), id.group()));
  }

  /// Makes something that happens now a part of [#traceHash].
  public void fact(long what) {
    hash.fact(what, queue.nowNanos());
  }

  /// The fingerprint of all that happened so far.
  public String traceHash() {
    hash.fact(queue.executed(), queue.nowNanos());
    return hash.toString();
  }

  /// The stable views, each in memory once for all nodes.
  ViewFactory views() {
    return views;
  }

  /// Reads a claim once for all nodes.
  DecodedClaim read(Claim claim) throws MalformedFrame {
    DecodedClaim first = known.get(claim);
    if (first == null) {
      first = DecodedClaim.read(claim);
      known.put(claim, first);
    }
    return first;
  }

  void trace(SimProcess process, TraceEvent event) {
    if (event instanceof RuntimeTrace.Booted(String id, long _)) {
      names.put(id, process.name());
    }
    hash.event(process.index(), queue.nowNanos(), event);
    observer.traced(process, event);
  }
}

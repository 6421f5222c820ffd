package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.stable.ViewFactory;
import dev.dcore.kernel.internal.membership.swim.Claim;
import dev.dcore.kernel.internal.membership.swim.DecodedClaim;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.ports.RuntimeInput;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.base.Decimals;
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
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One simulated run: virtual time, a network and processes, all determined by one seed. Two runs
/// of a seed are identical, event by event, in any JVM on any machine. Confined to one thread.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class Simulation {
  private static final int PORT = 7946;
  private static final Pattern ID = Pattern.compile("\\b[0-9a-f]{32}\\b");

  private final long seed;
  private final RunChoices log;
  private final boolean buggified;
  private final EventQueue queue = new EventQueue();
  private final SimNetwork network;
  private final FaultLedger ledger;
  private final TraceHash hash = new TraceHash();
  private final List<SimProcess> processes = new ArrayList<>();
  private final Map<Claim, DecodedClaim> decodedClaims = new LinkedHashMap<>();
  private final SharedViews views = new SharedViews();

  /// Maps node IDs to names, for every node that has ever started.
  private final Map<String, String> names = new TreeMap<>();

  private Observer observer = Observer.NONE;
  private @Nullable BiConsumer<SimProcess, RuntimeInput> stepListener;

  /// Creates a simulation without any processes.
  ///
  /// @param log the log that records or overrides the run's random choices
  /// @param buggified whether to enable a random subset of the *buggify points*. As in
  ///   FoundationDB, these are places where the code under test can deliberately take a rare path
  public Simulation(long seed, RunChoices log, boolean buggified) {
    this.seed = seed;
    this.log = log;
    this.buggified = buggified;
    this.network = new SimNetwork(queue, seed, choices("network"));
    this.ledger = new FaultLedger(network);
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

  public FaultLedger ledger() {
    return ledger;
  }

  /// Switches this run to realistic timing, for performance measurements. From now on, the cost
  /// model determines how long messages and disk syncs take.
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

  /// Returns the processes in the order in which they were added.
  public List<SimProcess> processes() {
    return processes;
  }

  public Observer observer() {
    return observer;
  }

  public void observe(Observer next) {
    observer = next;
  }

  /// Sets the listener that is called after a node has processed an input, or has failed to.
  public void afterStep(BiConsumer<SimProcess, RuntimeInput> listener) {
    stepListener = listener;
  }

  void stepped(SimProcess process, RuntimeInput input) {
    if (stepListener != null) {
      stepListener.accept(process, input);
    }
  }

  /// Returns the source of randomness for one node, or for one part of the environment.
  public Choices choices(String node) {
    return Choices.recorded(seed, node, log, buggified);
  }

  /// Adds a node with the default configuration, without starting it.
  public SimProcess add(String cluster, String name, List<String> seeds) {
    return add(cluster, name, seeds, SwimConfig.DEFAULT);
  }

  /// Adds a node without starting it. Its name is also its host name.
  ///
  /// @param cluster the cluster label
  /// @param seeds the names of its seed nodes
  /// @param swim the settings for failure detection and gossip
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

  /// Adds a node with this configuration, without starting it.
  public SimProcess add(NodeConfig config) {
    SimProcess process = new SimProcess(this, processes.size(), config);
    processes.add(process);
    Hardware hardware = network.hardware();
    if (hardware != null) {
      process.disk().charge(hardware, process.index());
    }
    return process;
  }

  /// Adds a machine that runs an arbitrary program (the *guest*) instead of just a node. The
  /// machine is not started.
  public SimProcess add(String name, SimProcess.Guest guest) {
    SimProcess process = add("simulated", name, List.of());
    process.host(guest);
    return process;
  }

  /// Returns the address of the node with this name.
  public static Address address(String node) {
    return new Address(node, PORT);
  }

  /// Lets virtual time pass.
  public void runFor(long nanos) {
    queue.runFor(nanos);
  }

  /// Formats an event as a log line with the current virtual time.
  public String line(String node, String text) {
    String seconds = Decimals.of(queue.nowNanos(), 1_000_000_000, 3);
    return " ".repeat(Math.max(0, 8 - seconds.length())) + seconds + " " + node + " " + text;
  }

  /// Replaces the node IDs in the text with node names.
  public String named(String text) {
    return ID.matcher(text).replaceAll(id -> names.getOrDefault(id.group(), id.group()));
  }

  /// Adds a value and the current time to the [#traceHash].
  public void fact(long value) {
    hash.fact(value, queue.nowNanos());
  }

  /// Returns a fingerprint of the run so far.
  public String traceHash() {
    hash.fact(queue.executed(), queue.nowNanos());
    return hash.toString();
  }

  /// Returns the cache of stable views (agreed member lists). All nodes share it.
  ViewFactory views() {
    return views;
  }

  /// Decodes a *claim*, which is a member's gossiped description of itself. All nodes share a cache
  /// of decoded claims.
  DecodedClaim read(Claim claim) throws MalformedFrame {
    DecodedClaim decoded = decodedClaims.get(claim);
    if (decoded == null) {
      decoded = DecodedClaim.read(claim);
      decodedClaims.put(claim, decoded);
    }
    return decoded;
  }

  void trace(SimProcess process, TraceEvent event) {
    if (event instanceof RuntimeTrace.Booted(String id, long _)) {
      names.put(id, process.name());
    } else if (event instanceof GroupTrace.Carried) {
      network.cpu().chargeEntry(process.index());
    }
    hash.event(process.index(), queue.nowNanos(), event);
    observer.traced(process, event);
  }
}

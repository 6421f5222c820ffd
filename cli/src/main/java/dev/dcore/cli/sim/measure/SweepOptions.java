package dev.dcore.cli.sim.measure;

import dev.dcore.cli.command.Spelling;
import dev.dcore.cli.sim.options.Values;
import dev.dcore.cli.sim.options.Variables;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.costs.Costs;
import dev.dcore.sim.costs.Regions;
import dev.dcore.sim.experiment.Load;
import dev.dcore.sim.experiment.Measurement;
import dev.dcore.sim.experiment.TimedFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `dcore sim measure` that describe its runs. A *variable* is a setting, such as
/// the number of nodes, for which the user can list several values. Each combination of values is a
/// [Variant]. Invalid input throws an [IllegalArgumentException] with a message for the user.
final class SweepOptions {
  static final String LOAD = "load";
  static final String CLIENTS = "clients";

  /// The built-in variables. A protocol may define additional ones.
  static final List<String> VARIABLES =
      List.of(
          LOAD,
          CLIENTS,
          "nodes",
          "voters",
          "leader",
          "reads",
          "keys",
          "skew",
          "sync",
          "message",
          "byte",
          "bandwidth",
          "jitter",
          "loss");

  private static final int DEFAULT_NODES_MIN = 3;
  private static final int NODES_MAX = 10_000;
  private static final Pattern FAULT = Pattern.compile("([^:@]+):([^@]+)@(.+?)(?:\\.{2,}(.+))?");
  private static final Pattern NODE = Pattern.compile("(?i)n(\\d{1,6})");

  @Option(
      names = "--regions",
      paramLabel = "REGIONS",
      description =
          "Where the nodes are: rack (default), zones, cloud regions such as "
              + "virginia,ireland,tokyo, or a CSV file of round-trip times.")
  private String regions = "rack";

  @Option(
      names = "--load",
      paramLabel = "RATES",
      description =
          "Open loop: requests per second from all regions together, such as 500,1000 or "
              + "100..50000 (default: 100).")
  private @Nullable String load;

  @Option(
      names = "--clients",
      paramLabel = "COUNTS",
      description = "Closed loop: clients in each region, each with one request in flight.")
  private @Nullable String clients;

  @Option(
      names = "--clients-in",
      paramLabel = "REGIONS",
      description = "The regions that have clients (default: all).")
  private @Nullable String clientRegions;

  @Option(
      names = "--nodes",
      paramLabel = "COUNTS",
      description =
          "Number of nodes, assigned to regions round-robin (default: one per region, and "
              + "at least 3).")
  private @Nullable String nodes;

  @Option(
      names = "--reads",
      paramLabel = "SHARES",
      description = "Fraction of operations that are reads (default: 0.5).")
  private @Nullable String reads;

  @Option(names = "--keys", paramLabel = "COUNTS", description = "Number of keys (default: 1000).")
  private @Nullable String keys;

  @Option(
      names = "--skew",
      paramLabel = "EXPONENTS",
      description = "Zipf exponent of the keys, such as 0.99 (default: 0, which is uniform).")
  private @Nullable String skew;

  @Option(
      names = "--vary",
      paramLabel = "NAME=VALUES",
      description =
          "Sets or sweeps a variable: voters, leader (a region, or `each` to try "
              + "every region), election-timeout, sync, "
              + "message, byte, bandwidth, jitter, loss, or a parameter defined by the protocol. Repeatable.")
  private List<String> varied = new ArrayList<>();

  @Option(
      names = "--fault",
      paramLabel = "KIND:TARGET@TIME",
      description =
          "A crash, power-loss, pause or partition of the leader, a node or a region, such as "
              + "crash:leader@2s or partition:tokyo@2s..5s. Repeatable.")
  private List<String> faults = new ArrayList<>();

  @Option(
      names = "--operations",
      paramLabel = "N",
      description = "The minimum number of operations that each run measures (default: 2000).")
  private String operations = "2000";

  @Option(
      names = "--for",
      paramLabel = "TIME",
      description = "Measures each run for this much virtual time, instead of using --operations.")
  private Duration window = Duration.ZERO;

  @Option(
      names = "--allow-stale",
      description =
          "Also measures a protocol that is not linearizable, and adds the share and the age of "
              + "its stale reads.")
  private boolean allowsStale;

  /// Returns every combination of the variables' values. The last variable is always `load` or
  /// `clients`, and it changes fastest in the list, like the innermost of nested loops.
  List<Variant> variants() {
    Regions topology = Regions.of(regions);
    return Variables.combinations(variables(topology)).stream()
        .map(values -> new Variant(values, setup(topology, values), allowsStale))
        .toList();
  }

  private Map<String, List<String>> variables(Regions topology) {
    Map<String, List<String>> variables = Variables.parse(varied, VARIABLES);
    Variables.add(variables, "nodes", nodes);
    Variables.add(variables, "reads", reads);
    Variables.add(variables, "keys", keys);
    Variables.add(variables, "skew", skew);
    Variables.add(variables, LOAD, load);
    Variables.add(variables, CLIENTS, clients);
    variables.computeIfPresent(
        "leader",
        (_, input) -> input.getFirst().equalsIgnoreCase("each") ? topology.names() : input);
    if (variables.containsKey(LOAD) && variables.containsKey(CLIENTS)) {
      throw new IllegalArgumentException(
          "give --load for an open loop or --clients for a closed one, not both");
    }
    String last = variables.containsKey(CLIENTS) ? CLIENTS : LOAD;
    List<String> amounts = variables.remove(last);
    variables.put(last, amounts == null ? List.of("100") : amounts);
    return variables;
  }

  private Measurement.Setup setup(Regions topology, Map<String, String> values) {
    List<Integer> placement = placement(topology, values);
    String closedLoopClients = values.get(CLIENTS);
    Load workload =
        new Load(
            closedLoopClients == null
                ? new Load.Open(Values.number(LOAD, values.getOrDefault(LOAD, "")))
                : new Load.Closed(Values.integer(CLIENTS, closedLoopClients)),
            (clientRegions == null ? topology.names() : Values.list("--clients-in", clientRegions))
                .stream().map(topology::find).distinct().toList(),
            Values.number("reads", values.getOrDefault("reads", "0.5")),
            Values.integer("keys", values.getOrDefault("keys", "1000")),
            Values.number("skew", values.getOrDefault("skew", "0")),
            Values.integer("--operations", operations.replace(",", "")),
            window,
            faults.stream().map(input -> fault(input, topology, placement)).toList());
    return new Measurement.Setup(costs(topology, values), placement, workload);
  }

  /// Returns the region of each node. Nodes are assigned to regions round-robin. Node n1 is the
  /// leader, so it then swaps places with a node in the region requested for the leader. The swap
  /// leaves the number of nodes in each region unchanged. If that region has no node, n1 simply
  /// moves there.
  private static List<Integer> placement(Regions topology, Map<String, String> values) {
    int regionCount = topology.names().size();
    String name = values.containsKey("nodes") ? "nodes" : "voters";
    String defaultCount = Integer.toString(Math.max(DEFAULT_NODES_MIN, regionCount));
    int nodeCount = Values.integer(name, values.getOrDefault(name, defaultCount));
    if (nodeCount < 1 || nodeCount > NODES_MAX) {
      throw new IllegalArgumentException("a run needs 1 to 10,000 nodes, not " + nodeCount);
    }
    List<Integer> placement = new ArrayList<>();
    IntStream.range(0, nodeCount).forEach(node -> placement.add(node % regionCount));
    String leader = values.get("leader");
    int region = leader == null ? 0 : topology.find(leader);
    if (region < nodeCount) {
      Collections.swap(placement, 0, region);
    } else {
      placement.set(0, region);
    }
    return List.copyOf(placement);
  }

  private static Costs costs(Regions topology, Map<String, String> values) {
    Costs costs = Costs.of(topology);
    for (var variable : values.entrySet()) {
      String name = variable.getKey();
      String value = variable.getValue();
      costs =
          switch (name) {
            case "sync" -> costs.withSync(Values.cost(name, value));
            case "message" -> costs.withMessage(Values.cost(name, value));
            case "byte" -> costs.withByteNanos(Values.costNanos(name, value));
            case "bandwidth" -> costs.withBandwidth(Values.bitsPerSecond(name, value));
            case "jitter" ->
                costs.withRegions(costs.regions().withJitter(Values.cost(name, value)));
            case "loss" -> costs.withRegions(costs.regions().withLoss(Values.number(name, value)));
            default -> costs;
          };
    }
    return costs;
  }

  private static TimedFault fault(String input, Regions topology, List<Integer> placement) {
    Matcher parts = FAULT.matcher(input);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "--fault takes a kind, a victim and a time, such as crash:leader@2s, not \""
              + input
              + "\"");
    }
    return new TimedFault(
        kind(TypedText.word(parts.group(1)).toLowerCase(Locale.ROOT).replaceAll("[_ ]", "-")),
        victims(TypedText.word(parts.group(2)), topology, placement),
        Values.time("--fault", parts.group(3)),
        parts.group(4) == null ? Duration.ZERO : Values.time("--fault", parts.group(4)));
  }

  private static FaultKind kind(String word) {
    List<String> words = TimedFault.KINDS.stream().map(TargetPlan::faultName).toList();
    if (!words.contains(word)) {
      throw new IllegalArgumentException(
          "--fault takes "
              + String.join(", ", words)
              + ", not \""
              + word
              + "\""
              + Spelling.suggestion(word, words));
    }
    return TimedFault.KINDS.get(words.indexOf(word));
  }

  private static List<Integer> victims(String word, Regions topology, List<Integer> placement) {
    Matcher node = NODE.matcher(word.equalsIgnoreCase("leader") ? "n1" : word);
    boolean isNode = node.matches();
    int target = isNode ? Integer.parseInt(node.group(1)) - 1 : topology.find(word);
    List<Integer> victims =
        IntStream.range(0, placement.size())
            .filter(index -> (isNode ? index : placement.get(index)) == target)
            .boxed()
            .toList();
    if (victims.isEmpty()) {
      throw new IllegalArgumentException(
          "--fault names " + word + ", which matches none of the " + placement.size() + " nodes");
    }
    return victims;
  }
}

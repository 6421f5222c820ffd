package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.node.Node;
import dev.dcore.node.internal.store.ReplicaGroup;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.product.Fleet.Role;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.transport.SimNetwork;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What an idle cluster occupies. Each figure is a sum of named parts, so that a failure can say
/// what has grown.
final class Footprint {
  private static final double GROWTH_MAX = 1.2;
  private static final Duration IDLE = Duration.ofSeconds(20);
  private static final int PARTS_SHOWN = 8;

  private static final String LOGS = "'s logs";

  /// Logs grow until they are compacted. This allows three segments of 8 MiB each to the store, the
  /// replicated data and the reliable messages.
  private static final long LOG_BYTES_MAX = 72L << 20;

  private final int day;
  private final Map<String, Map<String, Long>> figures = new LinkedHashMap<>();

  private Footprint(int day) {
    this.day = day;
  }

  static Footprint measure(int day, Fleet fleet) throws Exception {
    Footprint footprint = new Footprint(day);
    Incarnation veteran = fleet.running(Role.VETERAN).getFirst();
    Incarnation agent = fleet.running(Role.AGENT).getFirst();
    Thread.sleep(Year.HISTORY);
    SimNetwork network = World.current().simulation().network();
    long sentBytes = network.counters().bytes();
    Thread.sleep(IDLE);
    footprint.add(
        "idle bytes/s", "all", (network.counters().bytes() - sentBytes) / IDLE.toSeconds());
    footprint.add("member list", "longest", fleet.longestList());
    footprint.addStore(agent.node());
    replaceHistory(agent.node());
    footprint.addMachine("agent", agent);
    footprint.addMachine("veteran", veteran);
    return footprint;
  }

  private void addStore(Node node) throws Exception {
    try (StateView state = ((ReplicaGroup) node.group().orElseThrow()).stateAlone().get()) {
      for (Entry each :
          state.list(
              KeyRange.ofPrefix(new byte[0]), Integer.MAX_VALUE, OrderedView.Order.ASCENDING)) {
        String kind =
            new String(each.key(), StandardCharsets.ISO_8859_1)
                .replaceAll("(?s)(?<=.)[^a-zA-Z/].*", "");
        add("store", kind, each.key().length + each.value().length);
      }
    }
  }

  /// A checkpoint includes the latest changes, whatever their age. Those of the workloads differ
  /// tenfold in size, so every measurement replaces them with the same ones.
  private static void replaceHistory(Node node) throws Exception {
    for (int i = 0; i < Year.RETAINED_POSITIONS; i++) {
      node.keyValues().put("measured", "history");
    }
  }

  private void addMachine(String role, Incarnation member) throws Exception {
    for (int kept = 0; kept < 2; kept++) { // Replace both of the checkpoints that a node keeps.
      member.node().keyValues().put("measured", role);
      member.node().group().orElseThrow().compact().get();
    }
    Thread.sleep(1_000);
    Fleet.disk(member)
        .image()
        .forEach(
            (file, bytes) ->
                add(
                    role + (file.endsWith(".log") ? LOGS : "'s disk"),
                    file.replaceAll("\\d[\\da-f]*", "#"),
                    bytes.length));
    Carrier.outside(() -> Heap.reachableFrom(member.node()))
        .forEach(
            (holder, bytes) ->
                add(role + (holder.equals("RaftLog.entries") ? LOGS : "'s heap"), holder, bytes));
  }

  private void add(String figure, String part, long amount) {
    figures.computeIfAbsent(figure, _ -> new TreeMap<>()).merge(part, amount, Long::sum);
  }

  private long total(String figure) {
    return figures.get(figure).values().stream().mapToLong(Long::longValue).sum();
  }

  void checkAgainst(Footprint first) {
    List<String> grown =
        figures.keySet().stream()
            .filter(
                figure ->
                    total(figure)
                        > (figure.endsWith(LOGS)
                            ? LOG_BYTES_MAX
                            : GROWTH_MAX * first.total(figure)))
            .map(figure -> growth(figure, first))
            .toList();
    check(grown.isEmpty(), "growth from day %d to day %d: %s", first.day, day, grown);
  }

  private String growth(String figure, Footprint first) {
    Map<String, Long> before = first.figures.get(figure);
    return figures.get(figure).entrySet().stream()
        .sorted(
            Comparator.comparingLong(it -> before.getOrDefault(it.getKey(), 0L) - it.getValue()))
        .limit(PARTS_SHOWN)
        .map(
            it -> it.getKey() + " " + before.getOrDefault(it.getKey(), 0L) + " to " + it.getValue())
        .collect(Collectors.joining(", ", figure + " (", ")"));
  }

  @Override
  public String toString() {
    return figures.keySet().stream()
        .map(figure -> figure + " " + total(figure))
        .collect(Collectors.joining(", ", "day " + day + ": ", ""));
  }
}

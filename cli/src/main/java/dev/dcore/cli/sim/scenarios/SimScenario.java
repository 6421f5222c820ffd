package dev.dcore.cli.sim.scenarios;

import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.sim.aggregation.AggregateScenario;
import dev.dcore.sim.cluster.MembershipScenario;
import dev.dcore.sim.consensus.RaftScenario;
import dev.dcore.sim.leaderless.CrdtScenario;
import dev.dcore.sim.measure.BootstrapScenario;
import dev.dcore.sim.product.ProductScenario;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The built-in scenarios of `dcore sim`.
public enum SimScenario {
  MEMBERSHIP(MembershipScenario.NAME, "cluster membership under faults, until all views converge"),
  BOOTSTRAP(
      BootstrapScenario.NAME, "many nodes join through one seed at once, until all views converge"),
  RAFT(RaftScenario.NAME, "a replicated store and its clients under faults"),
  CLUSTER(ProductScenario.NAME, "whole nodes with all features, under faults and operator actions"),
  ETCD(
      ProductScenario.ETCD,
      "clients of etcd's API on whole nodes, under faults and operator actions"),
  CRDT(CrdtScenario.NAME, "leaderless replicas under faults, lost disks and clock jumps"),
  AGGREGATE(AggregateScenario.NAME, "sums and histograms over all members, under faults");

  /// The numbers of nodes that a scenario supports.
  public record Nodes(int min, int usual, int max) {}

  private final String word;
  private final String description;

  SimScenario(String word, String description) {
    this.word = word;
    this.description = description;
  }

  /// Returns the scenario's name on the command line.
  public String word() {
    return word;
  }

  public Nodes nodes() {
    return switch (this) {
      // Memory use is quadratic, since each node holds the full member list.
      case MEMBERSHIP, BOOTSTRAP -> new Nodes(2, 50, 10_000);
      case RAFT -> new Nodes(RaftScenario.NODES_MIN, 5, Configuration.VOTERS_MAX);
      // The simulated operator adds a voter.
      case CLUSTER, ETCD ->
          new Nodes(
              ProductScenario.NODES_MIN, ProductScenario.NODES_MIN, Configuration.VOTERS_MAX - 1);
      // The checker tracks every change on every replica.
      case CRDT -> new Nodes(2, 4, 100);
      case AGGREGATE -> new Nodes(2, 12, AggregateScenario.NODES_MAX);
    };
  }

  /// The default duration of fault injection.
  Duration defaultFaultDuration() {
    int nodes = nodes().usual;
    return Duration.ofNanos(
        switch (this) {
          case MEMBERSHIP -> MembershipScenario.Settings.of(1, nodes).faultNanos();
          case BOOTSTRAP -> 0;
          case RAFT -> RaftScenario.Settings.of(1, nodes).faultNanos();
          case CLUSTER, ETCD -> ProductScenario.Settings.of(1, nodes).faultNanos();
          case CRDT -> CrdtScenario.Settings.of(1, nodes, false).faultNanos();
          case AGGREGATE -> AggregateScenario.Settings.of(1, nodes, false).faultNanos();
        });
  }

  private long settleNanos(int nodes) {
    return this == RAFT
        ? RaftScenario.Settings.of(1, nodes).settleNanos()
        : MembershipScenario.Settings.of(1, nodes).settleNanos();
  }

  RunResult run(
      long seed, int nodes, ScenarioTarget target, RunChoices choices, Consumer<Simulation> watch) {
    long faults = target.faultDuration().toNanos();
    long least = target.minDuration().toNanos();
    boolean swarm = target.swarm();
    return switch (this) {
      case MEMBERSHIP ->
          new MembershipScenario(
                  new MembershipScenario.Settings(
                      seed, nodes, settleNanos(nodes), faults, least, swarm),
                  choices)
              .run(watch);
      case BOOTSTRAP -> BootstrapScenario.run(seed, nodes, choices, watch);
      case RAFT ->
          new RaftScenario(
                  new RaftScenario.Settings(seed, nodes, settleNanos(nodes), faults, least, swarm),
                  choices)
              .run(watch);
      case CLUSTER, ETCD -> {
        var settings = new ProductScenario.Settings(seed, nodes, faults, least, swarm);
        var product =
            this == ETCD
                ? ProductScenario.ofEtcd(settings, choices)
                : new ProductScenario(settings, choices);
        yield product.withPreemption().run(watch);
      }
      case CRDT ->
          new CrdtScenario(new CrdtScenario.Settings(seed, nodes, faults, least, swarm), choices)
              .run(watch);
      case AGGREGATE ->
          new AggregateScenario(
                  new AggregateScenario.Settings(seed, nodes, faults, least, swarm), choices)
              .run(watch);
    };
  }

  /// Returns [#run] as a Java expression, for a test that defines `seed` and `choices`.
  String source(int nodes, ScenarioTarget target) {
    String rest =
        target.faultDuration().toNanos()
            + "L, "
            + target.minDuration().toNanos()
            + "L, "
            + target.swarm();
    String plain = nodes + ", " + rest;
    String product = ProductScenario.class.getName();
    return switch (this) {
      case MEMBERSHIP, RAFT ->
          created(
                  this == RAFT ? RaftScenario.class : MembershipScenario.class,
                  nodes + ", " + settleNanos(nodes) + "L, " + rest)
              + ".run()";
      case BOOTSTRAP ->
          BootstrapScenario.class.getName() + ".run(seed, " + nodes + ", choices, _ -> {})";
      case CLUSTER -> created(ProductScenario.class, plain) + ".withPreemption().run()";
      case ETCD -> product + ".ofEtcd" + arguments(product, plain) + ".withPreemption().run()";
      case CRDT -> created(CrdtScenario.class, plain) + ".run()";
      case AGGREGATE -> created(AggregateScenario.class, plain) + ".run()";
    };
  }

  private static String created(Class<?> scenario, String settings) {
    return "new " + scenario.getName() + arguments(scenario.getName(), settings);
  }

  private static String arguments(String scenario, String settings) {
    return "(\n            new "
        + scenario
        + ".Settings(seed, "
        + settings
        + "), choices)\n        ";
  }

  public static @Nullable SimScenario find(String word) {
    return Stream.of(values())
        .filter(each -> each.word.equalsIgnoreCase(word.strip()))
        .findFirst()
        .orElse(null);
  }

  /// Returns the descriptions of all scenarios by name, including [SimCrash].
  public static Map<String, String> descriptions() {
    Map<String, String> descriptions = new LinkedHashMap<>();
    Stream.of(values()).forEach(each -> descriptions.put(each.word, each.description));
    descriptions.put(SimCrash.WORD, SimCrash.DESCRIPTION);
    return descriptions;
  }
}

package dev.dcore.cli.sim.scenarios;

import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.sim.aggregation.AggregateScenario;
import dev.dcore.sim.cluster.MembershipScenario;
import dev.dcore.sim.consensus.RaftScenario;
import dev.dcore.sim.leaderless.CrdtScenario;
import dev.dcore.sim.measure.BootstrapScenario;
import dev.dcore.sim.product.ProductScenario;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.ScenarioResult;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The built-in scenarios of `dcore sim`.
public enum SimScenario {
  MEMBERSHIP(MembershipScenario.NAME, "cluster membership under faults, until all views converge") {
    @Override
    ScenarioResult run(
        long seed, ScenarioPlan plan, RunChoices choices, Consumer<Simulation> watch) {
      return new MembershipScenario(settings(seed, plan), choices).run(watch);
    }

    @Override
    String source(long seed, ScenarioPlan plan) {
      MembershipScenario.Settings config = settings(seed, plan);
      return sourceOf(
          MembershipScenario.class,
          List.of(config.nodes(), config.settleNanos(), config.faultNanos(), config.runNanos()),
          config.swarm());
    }

    @Override
    Duration defaultFaultDuration() {
      return Duration.ofNanos(MembershipScenario.Settings.of(1, 2).faultNanos());
    }

    private static MembershipScenario.Settings settings(long seed, ScenarioPlan plan) {
      MembershipScenario.Settings defaults = MembershipScenario.Settings.of(seed, plan.nodes());
      Duration faults = plan.faults();
      return new MembershipScenario.Settings(
          seed,
          plan.nodes(),
          defaults.settleNanos(),
          faults == null ? defaults.faultNanos() : faults.toNanos(),
          plan.minDuration().toNanos(),
          plan.swarm());
    }
  },
  BOOTSTRAP(
      BootstrapScenario.NAME,
      "many nodes join through one seed at once, until all views converge") {
    @Override
    ScenarioResult run(
        long seed, ScenarioPlan plan, RunChoices choices, Consumer<Simulation> watch) {
      return BootstrapScenario.run(seed, plan.nodes(), choices, watch);
    }

    @Override
    String source(long seed, ScenarioPlan plan) {
      String name = BootstrapScenario.class.getName();
      return name + ".run(seed, " + plan.nodes() + ", choices, _ -> {})";
    }
  },
  RAFT(RaftScenario.NAME, "a replicated store and its clients under faults") {
    @Override
    public int defaultNodes() {
      return 5;
    }

    @Override
    public int nodesMin() {
      return RaftScenario.NODES_MIN;
    }

    @Override
    public int nodesMax() {
      return Configuration.VOTERS_MAX;
    }

    @Override
    ScenarioResult run(
        long seed, ScenarioPlan plan, RunChoices choices, Consumer<Simulation> watch) {
      return new RaftScenario(settings(seed, plan), choices).run(watch);
    }

    @Override
    String source(long seed, ScenarioPlan plan) {
      RaftScenario.Settings config = settings(seed, plan);
      return sourceOf(
          RaftScenario.class,
          List.of(config.nodes(), config.settleNanos(), config.faultNanos(), config.runNanos()),
          config.swarm());
    }

    @Override
    Duration defaultFaultDuration() {
      return Duration.ofNanos(RaftScenario.Settings.of(1, RaftScenario.NODES_MIN).faultNanos());
    }

    private static RaftScenario.Settings settings(long seed, ScenarioPlan plan) {
      RaftScenario.Settings defaults = RaftScenario.Settings.of(seed, plan.nodes());
      Duration faults = plan.faults();
      return new RaftScenario.Settings(
          seed,
          plan.nodes(),
          defaults.settleNanos(),
          faults == null ? defaults.faultNanos() : faults.toNanos(),
          plan.minDuration().toNanos(),
          plan.swarm());
    }
  },
  CLUSTER(
      ProductScenario.NAME, "whole nodes with all features, under faults and operator actions") {
    @Override
    public int defaultNodes() {
      return ProductScenario.NODES_MIN;
    }

    @Override
    public int nodesMin() {
      return ProductScenario.NODES_MIN;
    }

    // Leaves room for the voter that the simulated operator adds.
    @Override
    public int nodesMax() {
      return Configuration.VOTERS_MAX - 1;
    }

    @Override
    ScenarioResult run(
        long seed, ScenarioPlan plan, RunChoices choices, Consumer<Simulation> watch) {
      return new ProductScenario(productSettings(seed, plan), choices).withPreemption().run(watch);
    }

    @Override
    String source(long seed, ScenarioPlan plan) {
      return productSource("new " + ProductScenario.class.getName(), seed, plan);
    }

    @Override
    Duration defaultFaultDuration() {
      return Duration.ofNanos(ProductScenario.Settings.of(1, nodesMin()).faultNanos());
    }
  },
  ETCD(
      ProductScenario.ETCD,
      "clients of etcd's API on whole nodes, under faults and operator actions") {
    @Override
    public int defaultNodes() {
      return CLUSTER.defaultNodes();
    }

    @Override
    public int nodesMin() {
      return CLUSTER.nodesMin();
    }

    @Override
    public int nodesMax() {
      return CLUSTER.nodesMax();
    }

    @Override
    ScenarioResult run(
        long seed, ScenarioPlan plan, RunChoices choices, Consumer<Simulation> watch) {
      return ProductScenario.ofEtcd(productSettings(seed, plan), choices)
          .withPreemption()
          .run(watch);
    }

    @Override
    String source(long seed, ScenarioPlan plan) {
      return productSource(ProductScenario.class.getName() + ".ofEtcd", seed, plan);
    }

    @Override
    Duration defaultFaultDuration() {
      return CLUSTER.defaultFaultDuration();
    }
  },
  CRDT(CrdtScenario.NAME, "leaderless replicas under faults, lost disks and clock jumps") {
    @Override
    public int defaultNodes() {
      return 4;
    }

    // The limit is low because the checker tracks every change on every replica.
    @Override
    public int nodesMax() {
      return 100;
    }

    @Override
    ScenarioResult run(
        long seed, ScenarioPlan plan, RunChoices choices, Consumer<Simulation> watch) {
      return new CrdtScenario(settings(seed, plan), choices).run(watch);
    }

    @Override
    String source(long seed, ScenarioPlan plan) {
      CrdtScenario.Settings config = settings(seed, plan);
      return sourceOf(
          CrdtScenario.class,
          List.of(config.nodes(), config.faultNanos(), config.runNanos()),
          config.swarm());
    }

    @Override
    Duration defaultFaultDuration() {
      return Duration.ofNanos(CrdtScenario.Settings.of(1, defaultNodes(), false).faultNanos());
    }

    private CrdtScenario.Settings settings(long seed, ScenarioPlan plan) {
      Duration faults = plan.faults();
      return new CrdtScenario.Settings(
          seed,
          plan.nodes(),
          (faults == null ? defaultFaultDuration() : faults).toNanos(),
          plan.minDuration().toNanos(),
          plan.swarm());
    }
  },
  AGGREGATE(AggregateScenario.NAME, "sums and histograms over all members, under faults") {
    @Override
    public int defaultNodes() {
      return 12;
    }

    @Override
    public int nodesMax() {
      return AggregateScenario.NODES_MAX;
    }

    @Override
    ScenarioResult run(
        long seed, ScenarioPlan plan, RunChoices choices, Consumer<Simulation> watch) {
      return new AggregateScenario(settings(seed, plan), choices).run(watch);
    }

    @Override
    String source(long seed, ScenarioPlan plan) {
      AggregateScenario.Settings config = settings(seed, plan);
      return sourceOf(
          AggregateScenario.class,
          List.of(config.nodes(), config.faultNanos(), config.runNanos()),
          config.swarm());
    }

    @Override
    Duration defaultFaultDuration() {
      return Duration.ofNanos(AggregateScenario.Settings.of(1, defaultNodes(), false).faultNanos());
    }

    private AggregateScenario.Settings settings(long seed, ScenarioPlan plan) {
      Duration faults = plan.faults();
      return new AggregateScenario.Settings(
          seed,
          plan.nodes(),
          (faults == null ? defaultFaultDuration() : faults).toNanos(),
          plan.minDuration().toNanos(),
          plan.swarm());
    }
  };

  /// Default limit on the number of nodes. Memory use is quadratic, since each node holds the full
  /// member list.
  private static final int NODES_MAX = 10_000;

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

  /// Returns the default number of nodes.
  public int defaultNodes() {
    return 50;
  }

  public int nodesMin() {
    return 2;
  }

  public int nodesMax() {
    return NODES_MAX;
  }

  abstract ScenarioResult run(
      long seed, ScenarioPlan plan, RunChoices choices, Consumer<Simulation> watch);

  /// The default duration of fault injection.
  Duration defaultFaultDuration() {
    return Duration.ZERO;
  }

  /// Returns a Java expression that runs the scenario, for use in a generated test. The test must
  /// define a variable named `choices`, which supplies the run's random decisions.
  abstract String source(long seed, ScenarioPlan plan);

  static ProductScenario.Settings productSettings(long seed, ScenarioPlan plan) {
    Duration faults = plan.faults();
    return new ProductScenario.Settings(
        seed,
        plan.nodes(),
        (faults == null ? CLUSTER.defaultFaultDuration() : faults).toNanos(),
        plan.minDuration().toNanos(),
        plan.swarm());
  }

  /// Returns a Java expression that runs a `ProductScenario`, which simulates whole nodes.
  ///
  /// @param factory the source text of the constructor or method call that creates the scenario,
  ///   without its arguments
  static String productSource(String factory, long seed, ScenarioPlan plan) {
    ProductScenario.Settings config = productSettings(seed, plan);
    List<Number> settings = List.of(config.nodes(), config.faultNanos(), config.runNanos());
    return factory
        + arguments(ProductScenario.class, settings, config.swarm())
        + "\n        .withPreemption()\n        .run()";
  }

  static String sourceOf(Class<?> scenario, List<Number> settings, boolean swarm) {
    return "new " + scenario.getName() + arguments(scenario, settings, swarm) + "\n        .run()";
  }

  private static String arguments(Class<?> scenario, List<Number> settings, boolean swarm) {
    String numbers =
        settings.stream()
            .map(each -> each instanceof Long ? each + "L" : each.toString())
            .collect(Collectors.joining(", "));
    return "(\n            new %s.Settings(seed, %s, %s), choices)"
        .formatted(scenario.getName(), numbers, swarm);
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

package dev.dcore.checks.architecture;

import static dev.dcore.checks.architecture.ArchitectureTest.assertNone;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.checks.architecture.fixture.FeatureOffender;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Holds the features of the module `node` apart. A feature is a package that is not exported,
/// together with its public handles in the exported packages.
class FeaturesTest {
  private static final String NODE = "dev.dcore.node";
  private static final List<ClassFacts> CLASSES = Project.classesOf("node");
  private static final List<ClassFacts> COMMANDS = Project.classesOf("cli");

  /// The classes that put a node together, and so know all features.
  private static final Pattern ASSEMBLY =
      names("Node|NodeBuilder|Features|HandleFactory|context.Handles");

  /// Built on a whole node, as their released signatures say.
  private static final Pattern ABOVE_NODE =
      names(
          "LocalCluster|admin.(AdminServer|AgentFacts|NodeRoutes|Routes)|(agent|junit|monitoring).*");

  /// Parts of features whose released signatures give a user's code the node.
  private static final Pattern GIVE_NODE = names("ApplicationContext|Coordinator|Coordinators");

  /// Not run by a member's features: the real scheduler, HTTP, clients and processes.
  private static final Pattern OUTSIDE_MEMBER =
      names(
          "context.(Scheduler|SystemScheduler|LoopFuture)|NodeBuilder|LocalCluster|RecentEvents|(admin|agent|api|client|junit|monitoring|process|remote).*");

  /// Users make these without a node, by released constructors.
  private static final Pattern WITHOUT_NODE = names("Configuration|ShellCommand");

  private static final Pattern UNSCHEDULED =
      Pattern.compile(
          "java.lang.System.(nanoTime|currentTimeMillis)\\(.*|java.time.\\w+.now\\(.*"
              + "|java.lang.Thread.(of\\w+|sleep|startVirtualThread|<init>)\\(.*"
              + "|java.util.concurrent.(Executors|ForkJoinPool|ThreadLocalRandom|locks.LockSupport)\\..*"
              + "|java.util.concurrent.TimeUnit.sleep.*"
              + "|.*\\.(orTimeout|completeOnTimeout|delayedExecutor)\\(.*"
              + "|java.util.concurrent.Complet\\w+.\\w+Async\\((?!.*Executor).*"
              + "|dev.dcore.node.context.Scheduler.SYSTEM.*");

  @Test
  void featuresFormNoCycle() {
    assertNone(graph(CLASSES, NODE, exported()).found());
  }

  @Test
  void packagesOfCommandsFormNoCycle() {
    assertNone(graph(COMMANDS, "dev.dcore.cli", Set.of()).found());
  }

  @Test
  void theContextAndTheApiKnowNoFeature() {
    Cycles graph = graph(CLASSES, NODE, exported());
    List<String> base = List.of(NODE + ".context", NODE + ".api", NODE + ".process");
    List<String> broken = new ArrayList<>();
    for (String from : base) {
      graph.packages().stream()
          .filter(to -> !base.contains(to))
          .forEach(
              to ->
                  graph
                      .path(from, to)
                      .ifPresent(way -> broken.add(from + " uses " + to + ": " + way)));
    }
    assertNone(broken);
  }

  @Test
  void noFeatureNamesTheNode() {
    assertNone(
        broken(
            CLASSES.stream().filter(each -> isBelowNode(each) && !is(GIVE_NODE, each.name())),
            FeaturesTest::namedNode,
            "take the NodeContext, or a lower feature"));
  }

  @Test
  void featuresTakeThreadsAndClocksFromTheScheduler() {
    assertNone(
        broken(
            CLASSES.stream()
                .filter(each -> !is(OUTSIDE_MEMBER, each.name()) && !is(WITHOUT_NODE, each.name())),
            FeaturesTest::unscheduled,
            "use the context's Scheduler"));
  }

  @Test
  void onlyDeclarationsSpellOutPaths() {
    assertNone(
        broken(
            Stream.concat(CLASSES.stream(), COMMANDS.stream())
                .filter(each -> !ClassFacts.outermost(each.name()).endsWith("Api")),
            FeaturesTest::paths,
            "use the Endpoint"));
  }

  @Test
  void eachRuleFailsForAClassThatBreaksIt() throws IOException {
    ClassFacts offender = ArchitectureTest.facts("node", FeatureOffender.class);
    assertEquals(List.of(NODE + ".Node"), namedNode(offender).toList());
    assertEquals(6, unscheduled(offender).count(), unscheduled(offender).toList().toString());
    assertEquals(1, paths(offender).count());
  }

  @Test
  void aCycleThroughHandlesIsFoundAndOneWithinAFeatureIsNot() {
    Cycles cycles = new Cycles(Set.of("root"));
    cycles.add("root.Jobs", "queue.Worker");
    cycles.add("queue.Worker", "root.Jobs");
    cycles.add("queue.Worker", "root.Keys$Entry");
    cycles.add("root.Keys", "store.Replica");
    assertEquals(List.of(), cycles.found());
    cycles.add("store.Routes", "root.Jobs");
    assertEquals(
        List.of(
            "queue and store use each other: Worker > Keys$Entry, Keys > Replica; and back by"
                + " Routes > Jobs, Jobs > Worker"),
        cycles.found());
  }

  private static boolean isBelowNode(ClassFacts facts) {
    return !is(ASSEMBLY, facts.name()) && !is(ABOVE_NODE, facts.name());
  }

  /// What the assembly and the classes above it use is left out.
  private static Cycles graph(List<ClassFacts> classes, String module, Set<String> split) {
    Cycles graph = new Cycles(split);
    for (ClassFacts each : classes) {
      if (isBelowNode(each)) {
        each.types().stream()
            .filter(type -> type.startsWith(module + "."))
            .forEach(type -> graph.add(each.name(), type));
      }
    }
    return graph;
  }

  /// To all users, and not only to the commands.
  private static Set<String> exported() {
    return Pattern.compile("exports ([\\w.]+);")
        .matcher(Project.text(Project.ROOT.resolve("node/src/main/java/module-info.java")))
        .results()
        .map(each -> each.group(1))
        .collect(Collectors.toSet());
  }

  private static Stream<String> namedNode(ClassFacts facts) {
    return facts.types().stream().filter(type -> is(ASSEMBLY, type) && !type.contains(".Handles"));
  }

  private static Stream<String> unscheduled(ClassFacts facts) {
    return facts.signatures().stream()
        .filter(UNSCHEDULED.asMatchPredicate())
        .map(use -> use.replaceAll("\\(.*|Ldev/.*", ""));
  }

  private static Stream<String> paths(ClassFacts facts) {
    return facts.texts().stream().filter(text -> text.contains("/v1/"));
  }

  private static List<String> broken(
      Stream<ClassFacts> classes, Function<ClassFacts, Stream<String>> uses, String instead) {
    return classes
        .flatMap(each -> uses.apply(each).map(use -> each.name() + " uses " + use + ": " + instead))
        .toList();
  }

  /// @param regex of top-level classes below [#NODE]
  private static Pattern names(String regex) {
    return Pattern.compile(NODE + "\\.(" + regex + ")");
  }

  private static boolean is(Pattern names, String type) {
    return names.matcher(ClassFacts.outermost(type)).matches();
  }
}

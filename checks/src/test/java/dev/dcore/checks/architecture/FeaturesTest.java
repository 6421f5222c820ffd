package dev.dcore.checks.architecture;

import static dev.dcore.checks.architecture.ArchitectureTest.assertNone;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.checks.architecture.fixture.FeatureOffender;
import dev.dcore.kernel.annotations.Api;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that no packages form a cycle, and that the `node` module keeps its layering.
@Tag("static")
class FeaturesTest {
  private static final String NODE = "dev.dcore.node";
  private static final List<ClassFacts> CLASSES = Project.classesOf("node");
  private static final List<ClassFacts> COMMANDS = Project.classesOf("cli");

  /// Unexported packages that count as part of the API layer, because API classes use them.
  private static final Set<String> FLOOR = packages("base");

  private static final String ASSEMBLY = NODE + ".internal.assembly";

  /// Code that a member's features do not run: the real scheduler, HTTP, clients and processes.
  private static final Pattern OUTSIDE_MEMBER =
      names(
          "ShellCommand|(admin|agent|junit|monitoring)\\..*|internal.("
              + "context.(Scheduler|SystemScheduler|LoopFuture)"
              + "|assembly.(Assembly|MemberBuilder|JvmCluster|RecentEvents|AgentClient)"
              + "|base.Trust|diagnostics.(AgentLog|LogReader)"
              + "|(assembly.server|base.(listener|metrics|process)|operations.metrics|remote)\\..*)");

  private static final Pattern UNSCHEDULED =
      Pattern.compile(
          "java.lang.System.(nanoTime|currentTimeMillis)\\(.*|java.time.\\w+.now\\(.*"
              + "|java.lang.Thread.(of\\w+|sleep|startVirtualThread|<init>)\\(.*"
              + "|java.util.concurrent.(Executors|ForkJoinPool|ThreadLocalRandom|locks.LockSupport)\\..*"
              + "|java.util.concurrent.TimeUnit.sleep.*"
              + "|.*\\.(orTimeout|completeOnTimeout|delayedExecutor)\\(.*"
              + "|java.util.concurrent.Complet\\w+.\\w+Async\\((?!.*Executor).*"
              + "|dev.dcore.node.internal.context.Scheduler.SYSTEM.*");

  /// Matches calls that create a client for one agent, or send a request that no endpoint declares.
  private static final Pattern CONNECTING =
      Pattern.compile(
          "java.net.(http\\..*|URL.open\\w+)|dev.dcore.node.internal.remote.Remote.<init>"
              + "|dev.dcore.node.admin.AdminClient.(<init>|of|get|list|post\\w*|delete|send|stream|open\\w+)");

  @Test
  void everyPackageWithCommandsIsOpenToPicocli() {
    Path sources = Project.sourceRoots("cli").getFirst();
    String module = Project.text(sources.resolve("module-info.java"));
    List<String> closed =
        Project.files(sources, ".java").stream()
            .filter(file -> Project.text(file).contains("@Command("))
            .map(file -> sources.relativize(file.getParent()).toString().replace('/', '.'))
            .filter(name -> !module.contains("opens " + name + " to"))
            .distinct()
            .toList();
    assertEquals(List.of(), closed, "open these in cli's module-info.java");
  }

  /// This also rules out class cycles across packages, which would be package cycles too.
  @Test
  void noPackagesFormACycle() {
    Cycles graph = new Cycles();
    for (ClassFacts each : Project.mainClasses()) {
      each.types().stream()
          .filter(type -> type.startsWith("dev.dcore."))
          .forEach(type -> graph.add(each.name(), type));
    }
    assertNone(graph.found());
  }

  @Test
  void theApiDependsOnNoHigherLayer() {
    Set<String> api = api();
    assertNone(usesOutside(api, api, "declare it in the API, and implement it in a feature"));
  }

  /// Programs written for a release may call a handle's methods by reflection on its class.
  @Test
  void theImplementationsOfHandlesArePublic() throws ClassNotFoundException {
    Set<String> api = api();
    List<String> hidden = new ArrayList<>();
    for (ClassFacts each : CLASSES) {
      Class<?> type = Class.forName(each.name(), false, getClass().getClassLoader());
      Class<?> base = type.getSuperclass();
      if (base != null
          && api.contains(base.getPackageName())
          && base.isAnnotationPresent(Api.class)
          && !Modifier.isPublic(type.getModifiers())) {
        hidden.add(each.name());
      }
    }
    assertNone(hidden);
  }

  @Test
  void featuresTakeThreadsAndClocksFromTheScheduler() {
    assertNone(
        broken(
            CLASSES.stream().filter(each -> !is(OUTSIDE_MEMBER, each.name())),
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
  void commandsOpenNoConnectionsOfTheirOwn() {
    assertNone(
        broken(
            COMMANDS.stream().filter(each -> !each.packageName().equals("dev.dcore.cli.agents")),
            FeaturesTest::connecting,
            "get the agent from Agents, and call an Endpoint"));
  }

  @Test
  void eachRuleFailsForAClassThatBreaksIt() throws IOException {
    ClassFacts offender = ArchitectureTest.facts("node", FeatureOffender.class);
    assertEquals(List.of(ASSEMBLY + ".MemberNode"), outside(offender, api()).toList());
    assertEquals(6, unscheduled(offender).count(), unscheduled(offender).toList().toString());
    assertEquals(1, paths(offender).count());
    assertEquals(2, connecting(offender).count());
  }

  @Test
  void aCycleThroughAHandleIsFoundAndOneWithinAPackageIsNot() {
    Cycles cycles = new Cycles();
    cycles.add("queue.StoredQueue", "queue.Worker");
    cycles.add("queue.Worker", "queue.StoredQueue");
    cycles.add("queue.Worker", "root.Jobs$Entry");
    assertEquals(List.of(), cycles.found());
    cycles.add("root.Jobs", "queue.Worker");
    assertEquals(
        List.of("queue and root use each other: Worker > Jobs$Entry; and back by Jobs > Worker"),
        cycles.found());
  }

  /// The packages that are exported to all users, and the [#FLOOR].
  private static Set<String> api() {
    Set<String> api = new TreeSet<>(FLOOR);
    Pattern.compile("exports ([\\w.]+);")
        .matcher(Project.text(Project.ROOT.resolve("node/src/main/java/module-info.java")))
        .results()
        .forEach(each -> api.add(each.group(1)));
    return api;
  }

  private static List<String> usesOutside(Set<String> users, Set<String> allowed, String instead) {
    return broken(
        CLASSES.stream().filter(each -> users.contains(each.packageName())),
        each -> outside(each, allowed),
        instead);
  }

  /// The types of `node` that a class refers to outside the allowed packages.
  private static Stream<String> outside(ClassFacts facts, Set<String> allowed) {
    return facts.types().stream()
        .filter(type -> type.startsWith(NODE + "."))
        .filter(type -> !allowed.contains(ClassFacts.packageOf(type)));
  }

  /// The packages of these internal subjects.
  private static Set<String> packages(String... subjects) {
    Pattern within = names("internal.(" + String.join("|", subjects) + ")(\\..*)?");
    return CLASSES.stream()
        .map(ClassFacts::packageName)
        .filter(within.asMatchPredicate())
        .collect(Collectors.toSet());
  }

  private static Stream<String> unscheduled(ClassFacts facts) {
    return facts.signatures().stream()
        .filter(UNSCHEDULED.asMatchPredicate())
        .map(use -> use.replaceAll("\\(.*|Ldev/.*", ""));
  }

  private static Stream<String> connecting(ClassFacts facts) {
    return facts.members().stream().filter(CONNECTING.asMatchPredicate());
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

  /// @param regex matches names of top-level classes, relative to [#NODE]
  private static Pattern names(String regex) {
    return Pattern.compile(NODE + "\\.(" + regex + ")");
  }

  private static boolean is(Pattern names, String type) {
    return names.matcher(ClassFacts.outermost(type)).matches();
  }
}

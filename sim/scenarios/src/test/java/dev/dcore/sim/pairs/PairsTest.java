package dev.dcore.sim.pairs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.testing.ProjectRoot;
import dev.dcore.node.Dcore;
import dev.dcore.node.Group;
import dev.dcore.node.JobQueue;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.Subscription;
import dev.dcore.node.Watch;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs each of the [Rows] under each [Condition], and compares the outcomes with the table in the
/// manual. All rows of a condition run concurrently on one simulated cluster.
final class PairsTest {
  private static final Path PAGE = ProjectRoot.find().resolve("docs/reference/conditions.md");

  /// Long enough for a session to expire, and for its successor to take over.
  private static final Duration SETTLING = LinearizableStore.LEASE.multipliedBy(2);

  /// The only row that needs a replica.
  private static final String BACKUP = "take a backup";

  private final List<String> problems = new ArrayList<>();

  @Test
  void everyFeatureAndHandleHasARow() {
    List<Class<?>> missing = new ArrayList<>(handles());
    assertTrue(missing.containsAll(List.of(JobQueue.class, Group.class)), missing::toString);
    simulate(
        () ->
            MemberNode.of(LocalCluster.start(1).node(1))
                .features()
                .forEach(each -> missing.add(each.getClass())));

    rows().forEach(row -> missing.removeAll(List.of(row.covers())));

    assertEquals(List.of(), missing, "add a method to Rows that uses each of these");
  }

  @Test
  void theManualHasEveryRow() throws IOException {
    assertEquals(
        rows().map(Row::name).sorted().toList(), List.copyOf(column(Condition.MEMBER).keySet()));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void eachFeatureDoesWhatTheManualSays(Condition condition) throws IOException {
    check(condition, false);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"WITHDRAWAL", "QUOTA", "RESTORE"})
  void soItDoesThroughAMemberWithoutAReplica(Condition condition) throws IOException {
    check(condition, true);
  }

  private void check(Condition condition, boolean withoutReplica) throws IOException {
    List<Pair> pairs = new ArrayList<>();
    simulate(() -> run(condition, withoutReplica, pairs));
    SortedMap<String, String> cells = column(condition);
    if (withoutReplica) {
      cells.put(BACKUP, "-");
    }
    cells.forEach(
        (name, expected) -> {
          List<Pair> own = pairs.stream().filter(each -> each.row.name().equals(name)).toList();
          if (!expected.equals(cell(own))) {
            problems.add("the manual says \"" + expected + "\" for " + name + ", but: " + own);
          }
        });
    assertTrue(problems.isEmpty(), () -> String.join("\n", problems));
  }

  private void run(Condition condition, boolean withoutReplica, List<Pair> all) throws Exception {
    Site site = new Site(condition == Condition.GOSSIP, withoutReplica);
    List<Caller> callers = condition.callers(site);
    for (Caller caller : callers.reversed()) {
      Rows.all().stream()
          .map(method -> new Pair(method, condition, caller))
          .filter(pair -> caller.isMember() || !pair.row.membersOnly())
          .filter(pair -> !withoutReplica || !pair.row.name().equals(BACKUP))
          .forEach(all::add);
    }
    List<Pair> pairs = all.stream().filter(each -> !each.row.last()).toList();
    join(start(all, each -> each.open(site)));
    Thread.sleep(Duration.ofSeconds(2)); // Listeners subscribe in the background.
    if (!condition.isPermanent()) {
      join(start(pairs, each -> each.call(Round.BEFORE)));
      if (condition == Condition.RESTORE) {
        site.backUp();
        join(start(pairs, each -> each.call(Round.UNSAVED)));
      }
      condition.begin(site, callers.getLast());
      List<Thread> during = start(pairs, each -> each.call(Round.DURING));
      condition.proceed(site);
      Thread.sleep(SETTLING);
      join(during);
    }
    join(start(pairs, each -> each.call(Round.SETTLED)));
    for (Caller caller : callers) {
      condition.prove(site, caller);
    }
    if (condition.lift(site)) {
      join(start(pairs, each -> each.call(Round.LIFTED)));
    }
    Thread.sleep(LinearizableStore.LEASE);
    join(start(pairs, Pair::judge));
    for (Pair last : all.stream().filter(each -> each.row.last()).toList()) {
      join(start(List.of(last), each -> each.call(Round.SETTLED)));
    }
  }

  private List<Thread> start(List<Pair> pairs, ThrowingConsumer<Pair> step) {
    return pairs.stream()
        .map(
            pair ->
                Thread.startVirtualThread(
                    () -> {
                      try {
                        step.accept(pair);
                      } catch (Throwable e) {
                        problems.add(e + " in " + pair);
                      }
                    }))
        .toList();
  }

  private static void join(List<Thread> threads) throws InterruptedException {
    for (Thread each : threads) {
      each.join();
    }
  }

  private static void simulate(Simulated.Program program) {
    Simulated.run(
        1,
        () -> {
          Simulated.heal();
          program.run();
        });
  }

  private static Stream<Row> rows() {
    return Rows.all().stream().map(each -> each.getAnnotation(Row.class));
  }

  /// The abstract types that a node or a client returns, except those that all features share.
  private static List<Class<?>> handles() {
    return Stream.of(Dcore.class, Node.class, DcoreClient.class)
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(
            each ->
                !Modifier.isStatic(each.getModifiers())
                    && !each.isAnnotationPresent(Deprecated.class))
        .<Class<?>>map(
            each ->
                each.getGenericReturnType() instanceof ParameterizedType generic
                        && each.getReturnType() == Optional.class
                        && generic.getActualTypeArguments()[0] instanceof Class<?> inner
                    ? inner
                    : each.getReturnType())
        .filter(
            type ->
                type.getName().startsWith("dev.dcore.") && Modifier.isAbstract(type.getModifiers()))
        .filter(
            type ->
                !List.of(Node.class, DcoreClient.class, Subscription.class, Watch.class)
                    .contains(type))
        .distinct()
        .toList();
  }

  /// The outcome for a member and then for a client, or one word if they agree.
  private static String cell(List<Pair> pairs) {
    return pairs.isEmpty()
        ? "-"
        : pairs.reversed().stream()
            .map(each -> each.outcome().cell())
            .distinct()
            .collect(Collectors.joining(" / "));
  }

  /// The manual's cells for a condition, by row.
  private static SortedMap<String, String> column(Condition condition) throws IOException {
    List<List<String>> table =
        Files.readAllLines(PAGE).stream()
            .dropWhile(line -> !line.startsWith("| use |"))
            .takeWhile(line -> line.startsWith("|"))
            .map(line -> List.of(line.split(" ?\\| ?", -1)))
            .toList();
    int column = table.getFirst().indexOf(condition.heading);
    SortedMap<String, String> cells = new TreeMap<>();
    table.stream().skip(2).forEach(line -> cells.put(line.get(1), line.get(column)));
    return cells;
  }
}

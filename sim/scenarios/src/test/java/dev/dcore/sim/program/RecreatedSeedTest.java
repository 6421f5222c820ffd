package dev.dcore.sim.program;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.security.Authority;
import dev.dcore.kernel.internal.membership.swim.SwimTrace;
import dev.dcore.kernel.internal.replica.bootstrap.Founding;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.internal.base.metrics.Health;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests seeds that start again at their address, with an empty directory.
@Tag("slow")
class RecreatedSeedTest {
  private final List<String> warned = new CopyOnWriteArrayList<>();
  private Path root = Path.of("");
  private String[] seeds = {address(1)};
  private UnaryOperator<NodeBuilder> options = builder -> builder.expect(3);
  private int directories;

  private void simulate(Simulated.Program program) {
    Simulated.run(
        1,
        () -> {
          Simulated.heal();
          root = Files.createTempDirectory("cluster");
          program.run();
        });
  }

  private static String address(int place) {
    return "127.0.0.1:" + (19_000 + place);
  }

  private Node start(String name, int place) throws Exception {
    return start(name, place, root.resolve("d" + ++directories));
  }

  private Node start(String name, int place, Path directory) throws Exception {
    NodeBuilder builder =
        Node.builder().name(name).dataDirectory(directory).bind(address(place)).seeds(seeds);
    builder.tracer(
        (_, event) -> {
          if (event instanceof SwimTrace.ForeignSeed) {
            warned.add(name);
          }
        });
    return options.apply(builder).start();
  }

  private static Node ready(Node node) throws Exception {
    Simulated.await(node.name() + " is not ready", ofMinutes(1), () -> Health.ready(node).ok());
    return node;
  }

  private List<Node> cluster() throws Exception {
    List<Node> nodes = List.of(start("a", 1), start("b", 2), start("c", 3));
    ready(nodes.getLast()).keyValues().put("key", "old");
    return nodes;
  }

  private static void assertOldStore(Node... nodes) throws Exception {
    for (Node node : nodes) {
      assertEquals(Optional.of("old"), ready(node).keyValues().get("key"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "new, leave, 5, false",
    "new, crash, 0, false",
    "a, crash, 0, false",
    "a, leave, 660, false",
    "new, crash, 660, true"
  })
  void theSeedAndMembersThatJoinItAtOnceFindTheOldStore(
      String name, String end, int downSeconds, boolean tls) {
    simulate(
        () -> {
          if (tls) {
            // A starting node checks the certificates of its seeds, which may not listen yet.
            Simulated.failOutsideCalls();
            var _ = Authority.create(root.resolve("authority"), "dcore");
            options = builder -> builder.expect(3).authorityDirectory(root.resolve("authority"));
          }
          Node old = cluster().getFirst();
          if (end.equals("crash")) {
            old.halt();
          } else {
            old.close();
          }
          Thread.sleep(ofSeconds(downSeconds));

          assertOldStore(start(name, 1), start("d", 4), start("e", 5));
          assertEquals(List.of(), warned);
        });
  }

  /// Neither half has enough nodes to bootstrap, so neither ever becomes established.
  @Test
  void aSeedThatIsRecreatedBeforeTheBootstrapAndJoinedAtOnceIsTakenBack() {
    simulate(
        () -> {
          Node old = start("a", 1);
          Node member = start("b", 2);
          Thread.sleep(ofSeconds(30));
          old.halt();
          Thread.sleep(ofSeconds(30));

          List<Node> others = List.of(start("new", 1), start("c", 3));

          Simulated.await(
              "b is still apart",
              ofMinutes(1),
              () -> member.members().stream().anyMatch(each -> each.name().equals("c")));
          // The bootstrap waits for a lost member, because that may hold a store.
          var _ = member.forceLeave("a").join();
          ready(member).keyValues().put("key", "old");
          assertOldStore(others.getFirst(), others.getLast());
        });
  }

  @Test
  void allSeedsAreRecreatedAtOnce() {
    simulate(
        () -> {
          seeds = new String[] {address(4), address(5), address(6)};
          options = builder -> builder.withoutReplica();
          List<Node> old = List.of(start("x", 4), start("y", 5), start("z", 6));
          options = builder -> builder.expect(3);
          cluster();
          old.forEach(Node::close);
          Thread.sleep(ofSeconds(30));

          assertOldStore(start("d", 4), start("e", 5), start("f", 6));
        });
  }

  @Test
  void restartedMembersTakeBackASeedThatHasLongWaitedForThem() {
    simulate(
        () -> {
          List<Node> old = cluster();
          Thread.sleep(ofSeconds(5));
          old.forEach(Node::halt);
          Node seed = start("new", 1);
          Thread.sleep(ofMinutes(11));

          start("b", 2, root.resolve("d2"));
          start("c", 3, root.resolve("d3"));

          assertOldStore(seed);
        });
  }

  @Test
  void membersWarnOnceIfTheSeedHasBegunAnotherStore() {
    simulate(
        () -> {
          cluster().getFirst().close();
          seeds = new String[0];
          options = builder -> builder.expect(1);
          Node stranger = ready(start("new", 1));
          Thread.sleep(ofMinutes(1));

          assertEquals(1, stranger.members().size());
          assertEquals(List.of("b", "c"), warned.stream().sorted().toList());
        });
  }

  @Test
  void aRestoreAtTheOldAddressesBeginsAndAMemberWithoutAReplicaIsToldHowToFollow() {
    simulate(
        () -> {
          options = builder -> builder.expect(1);
          Node server = ready(start("a", 1));
          server.keyValues().put("key", "old");
          try (OutputStream out = Files.newOutputStream(root.resolve("backup"))) {
            server.group().orElseThrow().backup(out);
          }
          options = builder -> builder.withoutReplica();
          Node member = ready(start("m", 2));
          server.halt();
          Path directory = root.resolve("restored");
          Group.restore(
              root.resolve("backup"), List.of(directory), List.of(Node.identity(directory)));
          options = builder -> builder.expect(1);
          assertOldStore(start("new", 1, directory));
          Thread.sleep(ofSeconds(30));

          String advice =
              String.valueOf(
                  assertThrows(Exception.class, () -> member.keyValues().get("key")).getMessage());
          assertTrue(advice.contains("`dcore join`"), advice);
          member.join(address(1));
          assertOldStore(member);
        });
  }

  @Test
  void lastingMembersBecomeTheFirstVoters() {
    simulate(
        () -> {
          options = builder -> builder.expect(3).lasting();
          List<Node> lasting = List.of(start("a", 1), start("b", 2), start("c", 3));
          options = builder -> builder.expect(3);
          for (int place = 4; place < 10; place++) {
            start("app" + place, place);
          }

          assertEquals(
              lasting.stream().map(each -> each.members().getFirst().id()).sorted().toList(),
              lasting.getFirst().ask(new Founding.AskVoters()).join().stream().sorted().toList());
        });
  }
}

package dev.dcore.sim.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.replica.bootstrap.Founding;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Dcore;
import dev.dcore.node.Group;
import dev.dcore.node.KeyChange;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Setting;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.sim.machines.World;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks what happens to a replica that is left out of a restore. The key `price` is `good` in the
/// backup, and is changed to `bad` afterwards.
final class RestoreWithoutAReplicaTest {
  /// Long enough for a join, an election and a snapshot, or for a member to be declared dead.
  private static final Duration SETTLE = Duration.ofSeconds(15);

  private static final long FAR_AHEAD = 8_000_000_000_000_000L;

  /// A set of nodes, each of which uses all previously started nodes as seeds.
  private static final class Site {
    final Path root = Files.createTempDirectory("restore");
    final Path backup = root.resolve("store.dcb");
    final Map<String, Node> nodes = new TreeMap<>();
    final Map<String, String[]> firstVoters = new TreeMap<>();

    /// @param first the store's initial voter
    Site(String first, String... learners) throws Exception {
      start(first).keyValues().put("price", "good");
      for (String name : learners) {
        var _ = start(name);
      }
      node(first).configuration().set("mode", "good".getBytes(UTF_8));
      Thread.sleep(Duration.ofSeconds(3)); // A learner asks for the log after an election timeout.
    }

    Node node(String name) {
      return nodes.get(name);
    }

    Node start(String name) throws Exception {
      NodeBuilder builder = Node.builder().name(name).dataDirectory(root.resolve(name));
      builder.seeds(
          nodes.values().stream().map(each -> each.address().toString()).toArray(String[]::new));
      String[] voters = firstVoters.get(name);
      nodes.put(name, (voters == null ? builder.expect(1) : builder.voters(voters)).start());
      return node(name);
    }

    void crash(String name) {
      MemberNode.of(node(name)).platform().crash();
    }

    Group group(String name) {
      return node(name).group().orElseThrow();
    }

    GroupAnswer.Status status(String name) throws Exception {
      return Dcore.await(group(name).status());
    }

    void giveVotes(String... names) throws Exception {
      Dcore.await(group(names[0]).reconfigure(ids(names)));
    }

    List<NodeId> ids(String... names) throws IOException {
      List<NodeId> ids = new ArrayList<>();
      for (String name : names) {
        ids.add(Node.identity(root.resolve(name)));
      }
      return ids;
    }

    void backUpAndSpoil(String name) throws Exception {
      try (OutputStream out = Files.newOutputStream(backup)) {
        long _ = group(name).backup(out);
      }
      node(name).keyValues().put("price", "bad");
      node(name).configuration().set("mode", "bad".getBytes(UTF_8));
      Thread.sleep(Duration.ofSeconds(1));
    }

    /// Restores a store with the named node as its only voter, and starts that node. It must not be
    /// running yet.
    void restore(Path file, String name, long positionMin) throws Exception {
      Group.restore(file, List.of(root.resolve(name)), ids(name), "", positionMin);
      firstVoters.put(name, new String[] {ids(name).getFirst().toString()});
      // As with any start with known voters, the replica must answer the very first request.
      var _ = Dcore.await(start(name).group().orElseThrow().status());
      Thread.sleep(SETTLE);
    }

    String price(String name) throws Exception {
      return node(name).keyValues().get("price").orElseThrow();
    }

    String localPrice(String name) throws Exception {
      var found = node(name).keyValues().bytes().get("price".getBytes(UTF_8), ReadLevel.LOCAL);
      return new String(Dcore.await(found).orElseThrow().value(), UTF_8);
    }

    List<Path> saved(String name) throws IOException {
      try (Stream<Path> files = Files.list(root.resolve(name))) {
        return files.filter(each -> each.toString().endsWith(".dcb")).sorted().toList();
      }
    }

    /// Rewrites the backup without its lineage record, as release 0.3 would have written it.
    void removeLineage() throws IOException {
      MemoryBytes bytes = new MemoryBytes();
      List<byte[]> records = new ArrayList<>();
      BackupFormat.reread(
          backup,
          BackupFormat.Section.STORE,
          (_, part) -> {
            bytes.write(part);
            part.forEach(
                (key, _) -> {
                  if (new String(key, UTF_8).contains("clineage")) {
                    records.add(key);
                  }
                });
          });
      assertEquals(1, records.size());
      ByteWrites removal = new ByteWrites();
      removal.remove(records.getFirst());
      bytes.write(removal);
      try (StateView state = new StateStore(bytes).snapshot();
          OutputStream out = Files.newOutputStream(backup)) {
        BackupFormat.write(state, out);
      }
    }
  }

  /// A new directory has only the clock, so no earlier restore may put the store ahead of it.
  @Test
  void revisionsRiseThroughTwoRestoresInPlaceAndOneIntoANewDirectory() {
    Runs.calmly(
        () -> {
          Site site = new Site("a");
          site.backUpAndSpoil("a");
          long last = 0;
          for (String name : List.of("a", "a", "b")) {
            site.nodes.values().forEach(Node::close);
            site.nodes.clear();
            site.restore(site.backup, name, 0);
            var put = site.node(name).keyValues().bytes().put(new byte[] {1}, new byte[0]);
            long revision = Dcore.await(put).revision();
            assertTrue(revision > last, revision + " after " + last);
            last = revision;
          }
        });
  }

  @Test
  @Tag("slow")
  void manyLearnersFollowWithoutAMeshOfConnections() {
    Runs.calmly(
        () -> {
          String[] learners = IntStream.range(1, 24).mapToObj(i -> "n" + i).toArray(String[]::new);
          Site site = new Site("a", learners);
          site.backUpAndSpoil("a");
          site.crash("a");
          Thread.sleep(SETTLE);
          long sinceNanos = Simulated.nanos();
          site.restore(site.backup, "z", 0);

          for (String name : learners) {
            assertEquals("good", site.localPrice(name));
          }
          var simulation = World.current().simulation();
          long streams =
              simulation.processes().stream()
                  .mapToLong(
                      each -> simulation.network().streamsUsedSince(each.index(), sinceNanos))
                  .sum();
          assertTrue(streams < 12L * learners.length, streams + " streams");
        });
  }

  @Test
  void programsThatAreAMajorityOfTheOldStoreFollowTheRestoredOne() {
    Runs.calmly(
        () -> {
          Site site = new Site("agent", "shop1", "shop2");
          site.giveVotes("agent", "shop1", "shop2");
          Node shop = site.node("shop1");
          Setting<String> mode = shop.configuration().setting("mode", String.class, "none");
          site.backUpAndSpoil("agent");
          Grant old = shop.locks().lock("billing").acquire(SETTLE);
          Watch<KeyChange> watch = shop.keyValues().watch("price");
          assertInstanceOf(KeyChange.Snapshot.class, watch.poll(SETTLE));
          site.crash("agent");
          Thread.sleep(SETTLE);
          assertTrue(old.held());

          Group.restore(site.backup, List.of(site.root.resolve("agent")), site.ids("agent"));
          var _ = site.start("agent");
          Thread.sleep(SETTLE);

          assertFalse(old.held());
          KeyChange resync = watch.poll(SETTLE);
          assertEquals(
              Map.of("price", "good"), assertInstanceOf(KeyChange.Snapshot.class, resync).keys());
          assertEquals("good", mode.get());
          site.node("shop2").keyValues().put("price", "new");
          assertEquals("new", site.price("agent"));
          assertEquals("", site.status("agent").notes());
          assertEquals("", Dcore.await(site.node("agent").ask(new Founding.AskConflict())));
          site.crash("shop1");
          var _ = site.start("shop1");
          assertEquals("new", site.price("shop1"));
        });
  }

  @Test
  void dataOfAReplicaThatFollowedCanBeRestored() {
    Runs.calmly(
        () -> {
          Site site = new Site("agent", "shop");
          site.backUpAndSpoil("agent");
          site.crash("agent");
          site.restore(site.backup, "agent", 0);
          assertEquals("good", site.localPrice("shop"));
          assertEquals(1, site.saved("shop").size());
          site.crash("agent");

          site.restore(site.saved("shop").getFirst(), "agent", 0);

          assertEquals("bad", site.price("agent"));
          assertEquals("bad", site.localPrice("shop"));
        });
  }

  @Test
  void replicaThatWasAwayFollowsTwoRestoresIntoNewDirectories() {
    Runs.calmly(
        () -> {
          Site site = new Site("agent", "shop", "away");
          site.backUpAndSpoil("agent");
          site.crash("away");
          site.crash("agent");
          site.restore(site.backup, "second", 0);
          site.node("second").keyValues().put("price", "worse");
          site.crash("second");
          site.restore(site.backup, "third", 0);

          var _ = site.start("away");
          Thread.sleep(SETTLE);

          assertEquals("good", site.localPrice("shop"));
          assertEquals("good", site.localPrice("away"));
        });
  }

  @Test
  void backupWithoutALineageIsRecognizedByItsVoters() {
    for (boolean inPlace : List.of(true, false)) {
      Runs.calmly(
          () -> {
            Site site = new Site("agent", "shop");
            if (!inPlace) {
              site.giveVotes("agent", "shop");
            }
            site.backUpAndSpoil("agent");
            site.removeLineage();
            site.crash("agent");

            site.restore(site.backup, inPlace ? "agent" : "new", 0);

            assertEquals("good", site.localPrice("shop"));
          });
    }
  }

  @Test
  void trialThatJoinsByMistakeStopsTheStoreAndReplacesNothing() {
    Runs.calmly(
        () -> {
          Site site = new Site("agent", "shop");
          site.backUpAndSpoil("agent");

          site.restore(site.backup, "trial", 0);

          assertEquals(List.of(), site.saved("agent"));
          site.crash("trial");
          site.crash("agent");
          var _ = site.start("agent");
          for (String name : List.of("agent", "shop")) {
            String why = assertThrows(DcoreException.class, () -> site.price(name)).getMessage();
            assertTrue(why.contains("if the restore was a mistake"), why);
            assertThrows(DcoreException.class, () -> site.localPrice(name));
          }
          site.crash("agent");
          Path all = site.root.resolve("all.dcb");
          var _ = Group.backupOffline(site.root.resolve("agent"), all);
          site.restore(all, "agent", 0);
          assertEquals("bad", site.price("shop"));
        });
  }

  @Test
  void trialThatTakesTheNameOfAStoppedVoterReplacesNothing() {
    Runs.calmly(
        () -> {
          Site site = new Site("agent", "shop1", "shop2");
          site.giveVotes("agent", "shop1", "shop2");
          site.backUpAndSpoil("agent");
          site.crash("agent");
          Thread.sleep(SETTLE);
          Files.move(site.root.resolve("agent"), site.root.resolve("in-maintenance"));

          site.restore(site.backup, "agent", 0);

          String why = assertThrows(DcoreException.class, () -> site.price("shop1")).getMessage();
          assertTrue(why.contains("if the restore was a mistake"), why);
          assertEquals(List.of(), site.saved("shop1"));
          site.node("shop2").close();
          Thread.sleep(SETTLE);
          assertEquals("good", site.localPrice("shop1"), "the operator has given up the old store");
        });
  }

  @Test
  void replicaThatIsAheadOfTheRestoredStoreStopsUntilNumbersRise() {
    Runs.calmly(
        () -> {
          Site site = new Site("agent", "shop");
          site.backUpAndSpoil("agent");
          site.crash("agent");
          site.restore(site.backup, "second", FAR_AHEAD);
          site.node("second").keyValues().put("price", "worse");
          site.crash("second");

          site.restore(site.backup, "third", FAR_AHEAD + 1);

          String why = site.status("shop").stopped();
          assertTrue(why.contains("would repeat"), why);
          site.crash("third");
          site.restore(site.backup, "third", Long.parseLong(why.replaceAll(".* ", "")));
          assertEquals("good", site.localPrice("shop"));
        });
  }

  @Test
  void restoredStoreOfAnotherClusterStopsNothing() {
    Runs.calmly(
        () -> {
          Site other = new Site("stranger");
          other.backUpAndSpoil("stranger");
          other.crash("stranger");
          Site site = new Site("agent");

          site.restore(other.backup, "joined", 0);

          site.node("agent").keyValues().put("price", "own");
          assertEquals("good", site.price("joined"));
          String conflict = Dcore.await(site.node("agent").ask(new Founding.AskConflict()));
          assertTrue(conflict.contains("two replicated stores"), conflict);
        });
  }
}

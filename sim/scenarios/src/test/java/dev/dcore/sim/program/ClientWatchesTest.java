package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.Dcore;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.UpdateWatch;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.DcoreClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks that a client's equal watches share a stream, and that no watch can tell.
@ExtendWith(InSimulator.class)
final class ClientWatchesTest {
  private static final Duration SETTLE = Duration.ofSeconds(3);
  private static final Pattern WATCHES =
      Pattern.compile("dcore_table_used\\{[^}]*table=\"watches\"[^}]*} (\\d+)");

  /// Forty of these are more than a watch may lag.
  private static final int LARGE_BYTES = 10_000;

  private LocalCluster cluster;
  private AdminClient agent;
  private DcoreClient client;
  private Node writer;
  private int ownWatches;

  @BeforeEach
  void start() throws Exception {
    cluster = LocalCluster.start(3, NodeBuilder::admin).awaitHealthy();
    agent = admin(cluster.node(1));
    List<AdminClient> agents = List.of(agent, admin(cluster.node(2)));
    client = DcoreClient.of(() -> agents);
    writer = cluster.node(3);
    var _ = write(1, 1);
    ownWatches = streams();
  }

  @Test
  void equalWatchesShareAStreamUntilTheLastOneCloses() throws Exception {
    List<UpdateWatch> equal = watches(20);
    UpdateWatch wider = watch("", 0, WatchOptions.NONE);
    UpdateWatch detailed = watch("w/", 0, WatchOptions.NONE.withPreviousValues());
    List<Long> written = write(5, 1);
    for (UpdateWatch each : equal) {
      assertEquals(written, take(each, 5));
    }
    assertEquals(written, take(wider, 5));
    var first = assertInstanceOf(KvUpdate.Changes.class, detailed.poll(PATIENCE));
    assertTrue(first.changes().getFirst().previous().isPresent());
    assertEquals(3, streams());

    UpdateWatch last = equal.removeFirst();
    equal.forEach(UpdateWatch::close);
    assertEquals(write(2, 1), take(last, 2));
    last.close();
    assertEquals(2, streams());
    client.close();
    assertEquals(0, streams());
  }

  @Test
  void aWatchThatReplaysTheHistorySharesOnceItHasCaughtUp() throws Exception {
    UpdateWatch current = watches(1).getFirst();
    List<Long> written = write(10, 1);
    assertEquals(written, take(current, 10));
    UpdateWatch replaying = watch("w/", written.get(4), WatchOptions.NONE);
    assertEquals(written.subList(4, 10), take(replaying, 6));

    written = write(3, 1);
    assertEquals(written, take(current, 3));
    assertEquals(written, take(replaying, 3));
    assertEquals(1, streams());
  }

  @Test
  void aStalledWatchDelaysNoOtherAndMissesNothing() throws Exception {
    List<UpdateWatch> pair = sharing(2);
    List<Long> written = write(40, LARGE_BYTES);
    assertEquals(written, take(pair.getFirst(), 40));
    assertEquals(written, take(pair.getLast(), 40));

    written = write(2, 1);
    assertEquals(written, take(pair.getFirst(), 2));
    assertEquals(written, take(pair.getLast(), 2));
    assertEquals(1, streams());
  }

  @Test
  void theClientKeepsOnlyTheFirstChangesOfAStalledWatch() throws Exception {
    List<UpdateWatch> pair = sharing(2);
    List<Long> written = write(40, LARGE_BYTES);
    assertEquals(written, take(pair.getFirst(), 40));
    var _ = Dcore.await(client.keyValues().bytes().compact(written.getLast()));
    Thread.sleep(SETTLE);

    int kept = 0;
    KvUpdate next = pair.getLast().poll(PATIENCE);
    while (next instanceof KvUpdate.Changes) {
      assertEquals(written.get(kept++), next.revision());
      next = pair.getLast().poll(PATIENCE);
    }
    assertInstanceOf(KvUpdate.Resync.class, next);
    assertTrue(kept > 0 && kept < 30, kept + " changes");
  }

  @Test
  void noChangeIsLostOrRepeatedWhenTheAgentDies() throws Exception {
    List<UpdateWatch> all = sharing(4);
    List<Long> written = write(40, LARGE_BYTES);
    assertEquals(written, take(all.get(0), 40));
    assertEquals(written, take(all.get(1), 40));
    cluster.kill(1);
    written.addAll(write(3, 1));

    for (int i = 0; i < all.size(); i++) {
      UpdateWatch watch = all.get(i);
      List<Long> seen = new ArrayList<>(written.subList(0, i < 2 ? 40 : 0));
      seen.addAll(take(watch, written.size() - seen.size()));
      if (watch.isClosed()) {
        watch = watch("w/", seen.getLast() + 1, WatchOptions.NONE);
        seen.addAll(take(watch, written.size() - seen.size()));
      }
      assertEquals(written, seen);
      assertNull(watch.poll(SETTLE));
    }
  }

  @Test
  void aWatchEndsInsteadOfResumingOnANewStore() throws Exception {
    List<AdminClient> agents = new ArrayList<>(List.of(agent));
    client = DcoreClient.of(() -> List.copyOf(agents));
    List<UpdateWatch> pair = sharing(2);
    List<Long> written = write(40, LARGE_BYTES);
    assertEquals(written, take(pair.getFirst(), 40));
    Node other =
        Node.builder()
            .name("other")
            .bind("127.0.0.1:0")
            .expect(1)
            .dataDirectory(Files.createTempDirectory("other"))
            .admin()
            .start();
    other.keyValues().put("w/key", "new");
    agents.set(0, admin(other));
    cluster.kill(1);

    assertTrue(take(pair.getLast(), 40).size() < 40);
    assertTrue(pair.getLast().isClosed());
  }

  /// A watch that left a stream could resume on another agent's data without noticing.
  @Test
  void watchesOfAStandaloneStoreKeepTheirOwnStreams() throws Exception {
    writer =
        Node.builder()
            .name("alone")
            .bind("127.0.0.1:0")
            .sharedKeys(false)
            .dataDirectory(Files.createTempDirectory("alone"))
            .admin()
            .start();
    agent = admin(writer);
    client = DcoreClient.of(() -> List.of(agent));
    var _ = write(1, 1);
    int before = streams();
    List<UpdateWatch> pair = watches(2);
    List<Long> written = write(2, 1);

    assertEquals(written, take(pair.getFirst(), 2));
    assertEquals(written, take(pair.getLast(), 2));
    assertEquals(before + 2, streams());
  }

  private static AdminClient admin(Node node) throws IOException {
    return AdminClient.of(
        AgentFacts.read(node.dataDirectory()).orElseThrow(), node.dataDirectory());
  }

  /// Returns how many watches the first agent serves for the client.
  private int streams() throws Exception {
    Thread.sleep(SETTLE);
    ByteArrayOutputStream metrics = new ByteArrayOutputStream();
    agent.copy("/metrics", metrics);
    Matcher count = WATCHES.matcher(metrics.toString(UTF_8));
    assertTrue(count.find());
    return Integer.parseInt(Objects.requireNonNull(count.group(1))) - ownWatches;
  }

  private UpdateWatch watch(String prefix, long from, WatchOptions options) throws Exception {
    KvWatch watch = new KvWatch(KeyRange.ofPrefix(utf8(prefix)), from);
    return Dcore.await(client.keyValues().bytes().watch(watch, options));
  }

  private List<UpdateWatch> watches(int count) throws Exception {
    List<UpdateWatch> watches = new ArrayList<>();
    while (watches.size() < count) {
      watches.add(watch("w/", 0, WatchOptions.NONE));
    }
    return watches;
  }

  /// Returns watches that have come to share a stream.
  private List<UpdateWatch> sharing(int count) throws Exception {
    List<UpdateWatch> watches = watches(count);
    List<Long> written = write(1, 1);
    for (UpdateWatch each : watches) {
      assertEquals(written, take(each, 1));
    }
    assertEquals(1, streams());
    return watches;
  }

  /// Returns the revisions.
  private List<Long> write(int count, int bytes) throws Exception {
    List<Long> revisions = new ArrayList<>();
    while (revisions.size() < count) {
      var put = writer.keyValues().bytes().put(utf8("w/key"), new byte[bytes]);
      revisions.add(Dcore.await(put).revision());
    }
    return revisions;
  }

  /// Returns the revisions of the next changes, or of fewer if the watch ends or stays silent.
  private static List<Long> take(UpdateWatch watch, int count) throws InterruptedException {
    List<Long> revisions = new ArrayList<>();
    while (revisions.size() < count && watch.poll(PATIENCE) instanceof KvUpdate.Changes changes) {
      revisions.add(changes.revision());
    }
    return revisions;
  }
}

package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import dev.dcore.kernel.internal.store.etcd.WatchEvent;
import dev.dcore.kernel.internal.store.etcd.WatchRequest;
import dev.dcore.kernel.internal.store.etcd.WatchRequest.Create;
import dev.dcore.kernel.internal.store.etcd.WatchResponse;
import dev.dcore.node.Node;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.etcd.EtcdService;
import dev.dcore.node.internal.etcd.EtcdWatchStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Checks the responses of a watch stream on a single node. The `etcd` scenario covers faults.
@ExtendWith(InSimulator.class)
class EtcdWatchStreamTest {
  private static final byte[] NONE = {};
  private static final byte[] NO_END = {0};

  /// The capacity of a stream's request queue.
  private static final int REQUESTS_MAX = 1_024;

  private final Client client = new Client();
  private Node node;
  private EtcdService etcd;
  private EtcdWatchStream stream;

  private static final class Client implements EtcdWatchStream.Sink {
    final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    final CompletableFuture<EtcdFailed> failure = new CompletableFuture<>();
    volatile boolean ready = true;

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void send(WatchResponse response) {
      responses.add(response);
    }

    @Override
    public void fail(EtcdFailed why) {
      failure.complete(why);
    }

    WatchResponse next() throws InterruptedException {
      return Objects.requireNonNull(responses.poll(1, TimeUnit.MINUTES), "no response");
    }
  }

  @TempDir private Path directory;

  @BeforeEach
  void start() throws Exception {
    node = Node.builder().name("n1").dataDirectory(directory).voters().start();
    etcd = MemberNode.of(node.awaitUp(Duration.ofMinutes(1))).etcd();
    put("first", "");
    stream = etcd.watch(client, Duration.ofMillis(20));
  }

  @AfterEach
  void stop() {
    stream.close();
    etcd.close();
    node.close();
  }

  @Test
  void requestsAreAnsweredInOrderWithEtcdsIdsAndReasons() throws Exception {
    send(Create.of(utf8("b"), utf8("a"), 0));
    send(Create.of(NONE, NONE, 0));
    send(withId(1));
    send(withId(1));
    send(withId(0));
    send(new WatchRequest.Cancel(9));
    send(new WatchRequest.Cancel(1));
    send(withId(1));

    List<String> answers = new ArrayList<>();
    while (answers.size() < 7) {
      WatchResponse next = client.next();
      answers.add(
          next.watchId()
              + (next.created() ? " created" : "")
              + (next.canceled() ? " canceled " : "")
              + next.cancelReason());
    }

    assertEquals(
        List.of(
            "-1 created canceled mvcc: watcher range is empty",
            "0 created",
            "1 created",
            "-1 created canceled mvcc: duplicate watch ID provided on the WatchStream",
            "2 created",
            "1 canceled ",
            "1 created"),
        answers);
  }

  @Test
  void aDeletionHasOnlyItsKeyAndRevisionAndThePreviousValue() throws Exception {
    long created = put("k", "1");
    long deleted = etcd.deleteRange(EtcdRequest.DeleteRange.of(utf8("k"))).join().revision();

    create(new Create(utf8("k"), NONE, created, false, true, false, true, 0, false));

    WatchEvent event = client.next().events().getFirst();
    KeyValue kv = event.kv();
    assertEquals(List.of(0L, deleted), List.of(kv.createRevision(), kv.modRevision()));
    assertEquals("1", new String(Objects.requireNonNull(event.prevKv()).value(), UTF_8));
  }

  @Test
  void theProductsKeysAreSkipped() throws Exception {
    create(Create.of(NONE, NO_END, 0));

    node.keyValues().bytes().put(utf8("dcore/own"), NONE).join();
    long visible = put("e", "1");

    assertEquals(List.of(visible), revisions(client.next()));
  }

  @Test
  void aCompactedWatchIsCanceledWithTheRevisionAtWhichAnotherCanStart() throws Exception {
    long old = put("k", "1");
    long kept = put("k", "2");
    etcd.compact(kept).join();

    create(Create.of(utf8("k"), NONE, old));
    assertEquals(WatchResponse.compacted(0, kept), client.next());
    create(Create.of(utf8("k"), NONE, -1));
    assertEquals(WatchResponse.compacted(1, kept), client.next());
    create(Create.of(utf8("k"), NONE, kept));
    assertEquals(List.of(kept), revisions(client.next()));
  }

  @Test
  void progressFollowsAllEventsOfAWatchThatCatchesUp() throws Exception {
    long from = etcd.revision() + 1;
    List<Long> written = putMany(3_000, 1);

    send(Create.of(utf8("k"), NONE, from));
    send(new WatchRequest.Progress());

    assertTrue(client.next().created());
    assertEquals(written, revisionsUntilProgress());
  }

  @Test
  void progressWaitsForTheStartOfEveryWatch() throws Exception {
    long now = etcd.revision();
    create(Create.of(utf8("k"), NONE, now + 3));
    send(new WatchRequest.Progress());
    create(Create.of(utf8("l"), NONE, 0));

    // Revisions have gaps, so the first put may already reach the watch's start revision.
    put("other", "1");
    put("other", "2");

    WatchResponse progress = client.next();
    assertTrue(progress.isProgress() && progress.revision() >= now + 2, progress.toString());
    assertEquals(WatchResponse.NO_WATCH, progress.watchId());
  }

  @Test
  void onlyAWatchThatAskedIsNotifiedWhileIdle() throws Exception {
    create(Create.of(utf8("k"), NONE, 0));
    create(new Create(utf8("k"), NONE, 0, true, false, false, false, 7, false));
    long other = put("other", "1");

    WatchResponse next;
    do {
      next = client.next();
      assertEquals(WatchResponse.progress(next.revision(), 7), next);
    } while (next.revision() < other);
  }

  @Test
  void aClientThatDoesNotReadLosesNothing() throws Exception {
    create(Create.of(utf8("k"), NONE, 0));
    client.ready = false;
    List<Long> written = putMany(48, 256 << 10); // More than a node buffers.
    assertNull(client.responses.peek());

    client.ready = true;
    stream.resume();
    send(new WatchRequest.Progress());

    assertEquals(written, revisionsUntilProgress());
  }

  @Test
  void aClientThatDoesNotReadCannotQueueRequestsWithoutEnd() {
    client.ready = false;
    for (int i = 1; i < REQUESTS_MAX; i++) {
      stream.request(new WatchRequest.Cancel(i)).join();
    }
    CompletableFuture<Void> room = stream.request(new WatchRequest.Progress());
    put("k", "1");
    assertFalse(room.isDone());

    client.ready = true;
    stream.resume();

    room.join();
  }

  @Test
  void aLargeRevisionIsSplitOnlyOnRequest() throws Exception {
    for (int i = 0; i < 4; i++) {
      put("k" + i, "v".repeat(600 << 10));
    }
    long from =
        etcd.deleteRange(new EtcdRequest.DeleteRange(utf8("k"), NO_END, false)).join().revision();

    create(new Create(utf8("k"), NO_END, from, false, false, false, true, 0, true));
    List<WatchResponse> parts = List.of(client.next(), client.next());
    assertEquals(List.of(true, false), parts.stream().map(WatchResponse::fragment).toList());
    assertEquals(List.of(2, 2), parts.stream().map(each -> each.events().size()).toList());

    create(new Create(utf8("k"), NO_END, from, false, false, false, true, 0, false));
    assertEquals(4, client.next().events().size());
  }

  @Test
  void tenThousandWatchesOfAKeyShareOneListOfEvents() throws Exception {
    int count = 10_000;
    for (int i = 0; i < count; i++) {
      send(Create.of(utf8("k"), NONE, 0));
    }
    for (int i = 0; i < count; i++) {
      assertEquals(i, client.next().watchId());
    }

    put("k", "1");

    List<WatchEvent> first = client.next().events();
    for (int i = 1; i < count; i++) {
      assertSame(first, client.next().events());
    }
  }

  @Test
  void streamsShareALargeValue() throws Exception {
    Client second = new Client();
    try (EtcdWatchStream other = etcd.watch(second)) {
      other.request(Create.of(utf8("k"), NONE, 0)).join();
      assertTrue(second.next().created());
      create(Create.of(utf8("k"), NONE, 0));

      put("k", "v".repeat(100_000));

      assertSame(
          client.next().events().getFirst().kv().value(),
          second.next().events().getFirst().kv().value());
    }
  }

  @Test
  void aStreamFailsAsUnavailableWhenItsNodeStops() throws Exception {
    create(Create.of(utf8("k"), NONE, 0));

    node.close();

    assertEquals(EtcdError.Code.UNAVAILABLE, client.failure.get(1, TimeUnit.MINUTES).code());
  }

  private static Create withId(long id) {
    return new Create(utf8("k"), NONE, 0, false, false, false, false, id, false);
  }

  private void send(WatchRequest request) {
    stream.request(request).join();
  }

  private void create(Create request) throws InterruptedException {
    send(request);
    WatchResponse answer = client.next();
    assertTrue(answer.created() && !answer.canceled(), answer.toString());
  }

  private long put(String key, String value) {
    return etcd.put(EtcdRequest.Put.of(utf8(key), utf8(value), 0)).join().revision();
  }

  private List<Long> putMany(int count, int valueBytes) {
    EtcdRequest.Put put = EtcdRequest.Put.of(utf8("k"), new byte[valueBytes], 0);
    return IntStream.range(0, count).mapToObj(_ -> etcd.put(put)).toList().stream()
        .map(each -> each.join().revision())
        .sorted()
        .toList();
  }

  private List<Long> revisionsUntilProgress() throws InterruptedException {
    List<Long> all = new ArrayList<>();
    for (WatchResponse next = client.next(); !next.isProgress(); next = client.next()) {
      assertFalse(next.canceled(), next.toString());
      all.addAll(revisions(next));
    }
    return all;
  }

  private static List<Long> revisions(WatchResponse response) {
    return response.events().stream().map(each -> each.kv().modRevision()).toList();
  }
}

package dev.dcore.node.internal.remote;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Dcore;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.JobQueue;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.remote.CallFrames.Call;
import dev.dcore.node.internal.remote.CallFrames.Kind;
import dev.dcore.node.internal.remote.CallFrames.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests an agent whose keys are stored in a scripted coordinator.
@Tag("real-time")
class CallStreamTest {
  /// A write of this key fails as if the coordinator had closed during the write.
  private static final byte[] CLOSING = Bytes.utf8("closing");

  /// Reads of this key are answered only when [#RELEASED] completes.
  private static final byte[] HELD = Bytes.utf8("held");

  /// Reads of this key immediately return a large answer.
  private static final byte[] LARGE = Bytes.utf8("large");

  private static final KvAnswer.Found LARGE_ANSWER =
      new KvAnswer.Found(1, List.of(new KvItem(LARGE, new byte[256 << 10], 1, 1, 1, 0)), false);

  private static final CompletableFuture<KvAnswer> RELEASED = new CompletableFuture<>();
  private static final CompletableFuture<KvAnswer> DECIDED = new CompletableFuture<>();
  private static final Semaphore HELD_WRITES = new Semaphore(0);
  private static final Semaphore HELD_READS = new Semaphore(0);
  private static final Semaphore CLOSING_WRITES = new Semaphore(0);
  private static final Semaphore HELD_WATCHES = new Semaphore(0);
  private static final CountDownLatch WATCHES_MAY_END = new CountDownLatch(1);

  @TempDir private static Path directory;
  private static Agent agent;

  @BeforeAll
  static void start() throws Exception {
    var coordinator =
        new Coordinator<>(
            "scripted", "", LinearizableStore.class, _ -> new LinearizableStore(scripted(), "n1"));
    String id = Node.identity(directory).toString();
    agent =
        Agent.start(
            Node.builder().name("n1").bind("127.0.0.1:0").voters(id).coordinator(coordinator),
            directory,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  private static KvStore scripted() {
    KvStore memory = new MemoryStore();
    return (KvStore)
        Proxy.newProxyInstance(
            KvStore.class.getClassLoader(),
            new Class<?>[] {KvStore.class},
            (_, method, arguments) ->
                switch (arguments == null ? "" : arguments[0]) {
                  case KvOp.Put put when Arrays.equals(put.key(), CLOSING) -> {
                    CLOSING_WRITES.release();
                    yield CompletableFuture.failedFuture(new IllegalStateException("it is closed"));
                  }
                  case KvQuery.Get get when Arrays.equals(get.key(), HELD) -> {
                    HELD_READS.release();
                    yield RELEASED.copy();
                  }
                  case KvMutation.Txn txn
                      when txn.compares().stream()
                          .anyMatch(is -> Arrays.equals(is.key(), HELD)) -> {
                    HELD_WRITES.release();
                    yield DECIDED.copy();
                  }
                  case KvQuery.Get get when Arrays.equals(get.key(), LARGE) ->
                      CompletableFuture.completedFuture(LARGE_ANSWER);
                  case KvWatch watch when Arrays.equals(watch.range().from(), HELD) -> {
                    HELD_WATCHES.release();
                    yield CompletableFuture.completedFuture(new HeldWatch());
                  }
                  default -> method.invoke(memory, arguments);
                });
  }

  @Test
  void aWriteInFlightWhenTheCoordinatorClosesIsNotRetried() throws Exception {
    try (DcoreClient client = DcoreClient.connect(directory)) {
      GroupFailed failed =
          assertThrows(GroupFailed.class, () -> client.keyValues().put("closing", ""));

      assertEquals(ErrorCode.INDETERMINATE, failed.code());
      assertEquals(1, CLOSING_WRITES.availablePermits());
    }
  }

  @Test
  void aTransactionWithJobsIsRefusedWhereTheKeysAreNotInTheStore() throws Exception {
    try (DcoreClient client = DcoreClient.connect(directory)) {
      for (Dcore dcore : List.of(agent.node(), client)) {
        JobQueue<String> queue = dcore.queue("mails", String.class);
        GroupFailed failed =
            assertThrows(
                GroupFailed.class,
                () ->
                    dcore
                        .keyValues()
                        .transact(
                            tx -> {
                              tx.put("order", "1");
                              queue.putIn(tx, "mail");
                              return null;
                            }));

        assertEquals(ErrorCode.FAILED_PRECONDITION, failed.code());
        assertEquals(Optional.empty(), dcore.keyValues().get("order"));
        assertEquals(List.of(), queue.take(1, Duration.ofMinutes(1), Duration.ZERO).get());
      }
    }
  }

  /// If the stalled client could take all of the agent's buffer space, the other client would be
  /// served only after the agent had disconnected the stalled one.
  @Test
  void aClientThatStopsReadingDelaysNoOther() throws Exception {
    int count = 200;
    try (CallSocket stalled = connect();
        CallSocket other = connect()) {
      read(stalled, LARGE, count);
      awaitAnswers(stalled, 1);

      for (int i = 0; i < 20; i++) {
        read(other, LARGE, 1);
        awaitAnswers(other, 1);
      }
      awaitAnswers(stalled, count - 1);
    }
  }

  @Test
  void unexpectedlyLargeAnswersAreNotAllBufferedForAClientThatDoesNotRead() throws Exception {
    int count = 128;
    try (CallSocket socket = connect()) {
      read(socket, Bytes.utf8("absent"), 8);
      awaitAnswers(socket, 8);
      read(socket, HELD, count);
      HELD_READS.acquire(count);

      RELEASED.complete(LARGE_ANSWER);

      awaitAnswers(socket, count);
      assertTrue(HELD_READS.availablePermits() > 0, "some were dropped, and read again");
    }
  }

  @Test
  void unexpectedlyLargeAnswersToWritesAreNotAllBufferedEither() throws Exception {
    int count = CallPipeline.IN_FLIGHT_MAX;
    try (CallSocket socket = connect()) {
      read(socket, Bytes.utf8("absent"), 8);
      awaitAnswers(socket, 8);
      byte[] create = KvMessages.MUTATIONS.encode(KvMutation.Txn.create(HELD, HELD));
      send(socket, new Call(Kind.EXECUTE, "", create), count);
      HELD_WRITES.acquire(count);

      DECIDED.complete(new KvAnswer.Decided(1, false, List.of(LARGE_ANSWER, LARGE_ANSWER)));

      Set<ErrorCode> codes = new HashSet<>();
      for (int left = count; left > 0; ) {
        Reply reply = socket.receive();
        left -= reply.id() > 0 ? 1 : 0;
        Optional.ofNullable(reply.code()).ifPresent(codes::add);
      }
      assertEquals(Set.of(ErrorCode.OVERLOADED), codes);
      assertEquals(0, HELD_WRITES.availablePermits(), "none was repeated");
    }
  }

  /// The coordinator keeps every watch call waiting until the read has been answered.
  @Test
  void callsThatWaitForANoticeDelayNoOtherCall() throws Exception {
    int waiting = 32;
    byte[] watch = WatchMessages.WATCHES.encode(new KvWatch(KvOp.only(HELD), 0));
    byte[] query = KvMessages.QUERIES.encode(new KvQuery.Get(Bytes.utf8("absent"), 0));
    try (CallSocket socket = connect()) {
      send(socket, new Call(Kind.NOTICE, "", watch), waiting);
      socket.send(CallFrames.encode(waiting + 1, new Call(Kind.QUERY, "", query)));

      Reply first = socket.receive();
      while (first.id() == CallFrames.HEARTBEAT) {
        first = socket.receive();
      }
      assertEquals(waiting + 1, first.id());
      assertTrue(HELD_WATCHES.tryAcquire(waiting, PATIENCE_SECONDS, TimeUnit.SECONDS));
    } finally {
      WATCHES_MAY_END.countDown();
    }
  }

  /// A watch that never delivers a notice. The agent ends a watch before it answers the call, so
  /// blocking in `end` keeps the call waiting beyond [BriefWatch#WAIT].
  private static final class HeldWatch implements KvStore.Batches<KvUpdate> {
    @Override
    public long position() {
      return 0;
    }

    @Override
    public CompletableFuture<List<KvUpdate>> next() {
      return new CompletableFuture<>();
    }

    @Override
    public void end() {
      try {
        if (!WATCHES_MAY_END.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
          WATCHES_MAY_END.countDown();
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static CallSocket connect() throws IOException {
    return CallSocket.open(AdminClient.of(agent.facts(), directory), false);
  }

  private static void read(CallSocket socket, byte[] key, int count) throws IOException {
    send(
        socket,
        new Call(Kind.QUERY, "", KvMessages.QUERIES.encode(new KvQuery.Get(key, 0))),
        count);
  }

  private static void send(CallSocket socket, Call call, int count) throws IOException {
    ByteArrayOutputStream batch = new ByteArrayOutputStream();
    for (int id = 1; id <= count; id++) {
      batch.writeBytes(CallFrames.encode(id, call));
    }
    socket.send(batch.toByteArray());
  }

  private static void awaitAnswers(CallSocket socket, int count) throws IOException {
    Set<Integer> ids = new HashSet<>();
    while (ids.size() < count) {
      Reply reply = socket.receive();
      assertNull(reply.code());
      assertTrue(reply.id() == CallFrames.HEARTBEAT || (reply.id() > 0 && ids.add(reply.id())));
    }
  }
}

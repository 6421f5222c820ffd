package dev.dcore.node.internal.remote;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.node.internal.remote.CallPipelineTest.code;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Awaited;
import dev.dcore.node.JobQueue;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminServer;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.remote.CallFrames.Reply;
import dev.dcore.node.internal.store.PlainNotices;
import dev.dcore.node.internal.store.StorePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the client's implementations of the store interfaces against real agents.
@Tag("real-time")
class RemoteFeatureTest {
  @TempDir private static Path directory;
  private static String voterId;
  private static Agent voter;
  private static Remote remote;

  @BeforeAll
  static void start() throws Exception {
    voterId = Node.identity(directory.resolve("n1")).toString();
    voter = start("n1", Node.builder().voters(voterId));
    remote = connect(voter);
  }

  @AfterAll
  static void stop() {
    remote.close();
    voter.close();
  }

  @Test
  void aBriefWatchMissesNoChange() throws Exception {
    byte[] key = {'b'};
    KvStore keys = remote.connect(PATIENCE);
    long first = ((KvAnswer.Stored) keys.execute(new KvOp.Put(key, key)).get()).revision();
    long second = ((KvAnswer.Stored) keys.execute(new KvOp.Put(key, key)).get()).revision();

    KvStore.Notices watch = keys.watchBriefly(new KvWatch(KvOp.only(key), first)).get();

    assertInstanceOf(BriefWatch.class, ((PlainNotices) watch).updates());
    assertEquals(first, watch.next().get().getFirst().revision());
    assertEquals(second, watch.next().get().getFirst().revision());
    watch.end();
  }

  @Test
  void anAgentThatLeavesLosesRepeatsAndReordersNoWrite() throws Exception {
    byte[] key = {'o'};
    String seed = voter.node().address().toString();
    Agent leaver = start("n2", Node.builder().seeds(seed).clientOf(voterId));
    try (leaver;
        Remote both = connect(leaver, voter)) {
      KvStore keys = both.connect(PATIENCE);
      Thread closing = Thread.ofVirtual().unstarted(leaver::close);
      Deque<Future<KvAnswer>> inFlight = new ArrayDeque<>();
      long version = 0;
      for (int afterwards = 0; afterwards < 2 * CallPipeline.IN_FLIGHT_MAX; ) {
        afterwards += closing.getState() == Thread.State.TERMINATED ? 1 : 0;
        inFlight.add(keys.execute(new KvOp.Put(key, key)));
        if (inFlight.size() > CallPipeline.IN_FLIGHT_MAX) {
          assertEquals(++version, ((KvAnswer.Stored) inFlight.remove().get()).version());
          if (version == 1) {
            closing.start();
          }
        }
      }
    }
  }

  @Test
  void largeCallsAndAnswersArriveWhole() throws Exception {
    KvStore keys = remote.connect(PATIENCE);
    byte[] key = {'l'};
    byte[] value = new byte[AdminServer.VALUE_BYTES_MAX];
    value[value.length - 1] = 1;
    var _ = keys.execute(new KvOp.Put(key, value)).get();
    List<Future<byte[]>> reads = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      reads.add(
          keys.ask(new KvQuery.Get(key, 0), ReadLevel.LINEARIZABLE)
              .thenApply(found -> ((KvAnswer.Found) found).items().getFirst().value()));
    }

    for (Future<byte[]> read : reads) {
      assertArrayEquals(value, read.get());
    }
    byte[] tooLarge = new byte[CallFrames.BODY_BYTES_MAX + 1];
    assertEquals(ErrorCode.LIMIT_EXCEEDED, code(remote.store(PATIENCE).submit("m", tooLarge)));
  }

  @Test
  void rawBytesReachOnlyNamedStateMachines() throws Exception {
    StorePort store = remote.store(PATIENCE);
    byte[] key = {'r'};
    byte[] put = KvMessages.MUTATIONS.encode(new KvOp.Put(key, key));
    byte[] named = NamedMachines.request(QueueMachine.NAME, key);

    for (Future<byte[]> refused :
        List.of(
            store.submit(StorePort.KEYS, put),
            store.submit(StorePort.KEYS, named),
            store.askLeader(StorePort.KEYS, key),
            store.submit(".other", key),
            store.submit("x".repeat(65), put))) {
      assertEquals(ErrorCode.INVALID_ARGUMENT, code(refused));
    }
    assertEquals(ErrorCode.UNSUPPORTED, code(store.submit(QueueMachine.NAME, new byte[] {-1})));
    KvAnswer found = remote.connect(PATIENCE).ask(new KvQuery.Get(key, 0), ReadLevel.LOCAL).get();
    assertEquals(List.of(), assertInstanceOf(KvAnswer.Found.class, found).items());
  }

  @Test
  void theJobsOfOneThreadKeepTheirOrder() throws Exception {
    try (DcoreClient client = DcoreClient.connect(voter.node().dataDirectory())) {
      JobQueue<Integer> queue = client.queue("ordered", Integer.class);
      List<CompletableFuture<Long>> puts = IntStream.range(0, 200).mapToObj(queue::put).toList();

      List<Long> numbers = puts.stream().map(CompletableFuture::join).toList();
      assertEquals(numbers.stream().sorted().toList(), numbers);
    }
  }

  @Test
  void aMalformedBodyEndsTheStreamWithoutAnEffect() throws Exception {
    AdminClient agent = client(voter);
    String request =
        "POST %s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nTransfer-Encoding: chunked\r\n\r\n"
            .formatted(RemoteApi.CALLS.path(), agent.address(), agent.token());
    try (Socket socket = agent.openSocket()) {
      socket.getOutputStream().write((request + "4\r\nJSON\r\n0\r\n\r\n").getBytes(ISO_8859_1));

      String answer = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
      String end = new String(CallFrames.encode(Reply.signal(CallFrames.END)), ISO_8859_1);
      assertTrue(answer.contains(end), answer);
    }
  }

  @Test
  void aWriteIsAudited() throws Exception {
    Path log = directory.resolve("n1").resolve("audit.log");
    try (Remote own = connect(voter)) {
      KvStore keys = own.connect(PATIENCE);
      byte[] key = {'a'};
      var _ = keys.ask(new KvQuery.Get(key, 0), ReadLevel.LOCAL).get();
      var _ = client(voter).post("/v1/tags", "set", "audit=begins");
      var _ = keys.execute(new KvOp.Put(key, key)).get();
    }

    var _ =
        Awaited.value(
            () -> Files.exists(log) ? Files.readString(log) : "",
            lines -> lines.matches("(?s).*/v1/tags.*/v1/calls.*"));
  }

  private static Agent start(String name, NodeBuilder builder) throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return Agent.start(builder.name(name).bind("127.0.0.1:0"), directory.resolve(name), any);
  }

  private static AdminClient client(Agent agent) throws IOException {
    return AdminClient.of(agent.facts(), agent.node().dataDirectory());
  }

  private static Remote connect(Agent... agents) throws IOException {
    List<AdminClient> all = new ArrayList<>();
    for (Agent each : agents) {
      all.add(client(each));
    }
    return new Remote(all, () -> all, Scheduler.SYSTEM);
  }
}

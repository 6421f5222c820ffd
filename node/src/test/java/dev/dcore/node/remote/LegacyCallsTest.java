package dev.dcore.node.remote;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static dev.dcore.node.remote.CallPipelineTest.code;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.coordinators.Guarantees;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvAddition;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMessages;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Messages;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.endpoints.Caller;
import dev.dcore.node.legacy.LegacyCalls;
import dev.dcore.node.legacy.LegacyJobs;
import dev.dcore.node.legacy.LegacyRequests;
import dev.dcore.node.messaging.MessagingApi;
import dev.dcore.node.queue.ClientJobs;
import dev.dcore.node.queue.JobPort;
import dev.dcore.node.queue.QueueApi;
import dev.dcore.node.queue.Receipt;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a client against a fake agent of release 0.2, which blocks all commands until the test
/// releases them.
@Tag("real-time")
@Timeout(PATIENCE_SECONDS)
class LegacyCallsTest {
  private static final long REFUSED_LEASE = 2;
  private static final long HELD_LEASE = 3;
  private static final byte[] KEY = {1};
  private static final KvOp.Put PUT = new KvOp.Put(KEY, new byte[0]);
  private static final KvAnswer STORED = new KvAnswer.Stored(1, 1);
  private static final String COORDINATOR =
      """
      {"name": "n1", "coordinator": "raft", "shared": true, "reads": "LINEARIZABLE",
       "transactionSteps": 1, "readsInWrites": true, "watches": "EVERY_CHANGE", "leases": "LEASES",
       "durability": "MAJORITY"}
      """;

  private final Semaphore came = new Semaphore(0);
  private final CountDownLatch released = new CountDownLatch(1);
  private volatile Guarantees.Leases leases = Guarantees.Leases.SHARED;
  private ScriptedAgent agent;
  private Remote remote;
  private KvStore keys;

  @BeforeEach
  void start() throws IOException {
    agent = new ScriptedAgent();
    agent.routes.clear();
    agent.routes.put("/v1/coordinator", _ -> json(COORDINATOR.replace("LEASES", leases.name())));
    agent.routes.put("/v1/coordinator/execute", this::execute);
    agent.routes.put("/v1/coordinator/ask", _ -> stored());
    agent.routes.put("/v1/coordinator/keep-alive", this::keepAlive);
    remote = connect(agent.client());
    keys = keys(PATIENCE);
  }

  @AfterEach
  void stop() {
    released.countDown();
    remote.close();
    agent.close();
  }

  @Test
  void keysUseTheOldRoutesAndStateMachinesAreUnsupported() throws Exception {
    released.countDown();

    assertEquals(STORED, keys.execute(PUT).get());
    assertEquals(STORED, keys.ask(new KvQuery.Get(KEY, 0), ReadLevel.LOCAL).get());
    assertEquals(OptionalLong.empty(), keys.add(KEY, 1).get());
    assertEquals(ErrorCode.UNSUPPORTED, code(remote.store(PATIENCE).submit("machine", KEY)));
  }

  @Test
  void jobsUseTheOldRoutes() throws Exception {
    String added =
        "{\"name\": \"n1\", \"replicated\": true, \"queue\": \"q\", \"job\": 7, \"added\": true}";
    agent.routes.put(QueueApi.PUT.path(), _ -> json(added));
    try (DcoreClient client = DcoreClient.of(() -> List.of(agent.client()))) {
      assertEquals(7, client.queue("q", String.class).put("job").get());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobThatIsGivenBackIsReleasedAndRetried(boolean pipelined) throws Exception {
    String queue = "{\"name\": \"n1\", \"replicated\": true, \"queue\": \"q\", ";
    agent.routes.put(
        QueueApi.RELEASE.path(),
        request -> unless("counted", request, queue + "\"released\": true}"));
    agent.routes.put(
        QueueApi.RETRY.path(),
        _ -> {
          came.release();
          return json(queue + "\"retried\": 1}");
        });
    StoreAgents agents = remote.agents(PATIENCE);
    var stop = OrderlyStop.ofClient(remote.scheduler());
    JobPort jobs =
        pipelined
            ? new LegacyJobs(new ClientJobs(remote.store(PATIENCE), agents, stop), agents)
            : new LegacyJobs(agents);

    assertTrue(jobs.giveBack("q", new Receipt(7, 9), Duration.ZERO).get());
    assertEquals(1, came.availablePermits(), "retries");
  }

  @Test
  void theInboxIsReadWithoutConfirmations() throws Exception {
    agent.routes.put(
        MessagingApi.SUBSCRIBE.path(),
        request -> unless("confirm", request, "{\"type\": \"begin\", \"name\": \"n1\"}\n"));
    var inbox = new MessagingApi.Subscribe(Messages.INBOX, true);
    try (var notices = LegacyRequests.subscribe(Caller.of(agent.client()), inbox)) {
      assertEquals("n1", notices.next(Long.MAX_VALUE).name());
    }
  }

  @Test
  void aStateMachineIsReachedByAnAgentThatIsUpgraded() throws Exception {
    try (ScriptedAgent upgraded = new ScriptedAgent();
        Remote both = connect(agent.client(), upgraded.client())) {
      Future<byte[]> answer = both.store(PATIENCE).submit("machine", KEY);
      upgraded.echo(upgraded.calls.take());

      assertEquals(1, answer.get().length);
    }
  }

  @Test
  void aCommandWaitsForItsTurnAndAKeepAliveDoesNot() throws Exception {
    List<Future<KvAnswer>> puts = takeAllTurns();
    puts.add(keys.execute(PUT));

    assertEquals(STORED, keys.keepAlive(1).get());
    assertEquals(0, came.availablePermits(), "commands beyond the limit");
    released.countDown();
    for (Future<KvAnswer> put : puts) {
      assertEquals(STORED, put.get());
    }
  }

  @Test
  void commandsContinueAfterAFailover() throws Exception {
    var _ = takeAllTurns();
    assertEquals(ErrorCode.UNAVAILABLE, code(keys.keepAlive(REFUSED_LEASE)));
    var _ = keys.execute(PUT);

    came.acquire();
  }

  @Test
  void aSlowAgentIsLeftOnlyWhereAnotherCanKeepTheLease() throws Exception {
    Duration brief = Duration.ofMillis(20);
    try (var shared = keys(brief);
        var own = keys(brief)) {
      var _ = shared.describe();
      leases = Guarantees.Leases.OWN;
      Future<KvAnswer> kept = own.keepAlive(HELD_LEASE);
      came.acquire();
      assertEquals(ErrorCode.INDETERMINATE, code(shared.keepAlive(HELD_LEASE)));

      released.countDown();
      assertEquals(STORED, kept.get());
    }
  }

  private RemoteKvStore keys(Duration keepAliveTimeout) {
    KeyCalls calls =
        new LegacyCalls(call -> remote.pipeline().send(call, PATIENCE), remote, PATIENCE);
    return new RemoteKvStore(remote, calls, PATIENCE, keepAliveTimeout);
  }

  private static Remote connect(AdminClient... agents) {
    return new Remote(List.of(agents), () -> List.of(agents), new StoppedClock());
  }

  private List<Future<KvAnswer>> takeAllTurns() throws InterruptedException {
    List<Future<KvAnswer>> puts = new ArrayList<>();
    for (int i = 0; i < LegacyCalls.IN_FLIGHT_MAX; i++) {
      puts.add(keys.execute(PUT));
    }
    came.acquire(LegacyCalls.IN_FLIGHT_MAX);
    return puts;
  }

  private Answer execute(Request request) throws RequestRefused, IOException, InterruptedException {
    if (KvAddition.isIn(request.body(1_000))) {
      throw new RequestRefused(400, "the request cannot be read");
    }
    came.release();
    released.await();
    return stored();
  }

  private Answer keepAlive(Request request) throws RequestRefused, InterruptedException {
    long lease = Long.parseLong(request.text("lease"));
    if (lease == REFUSED_LEASE) {
      throw new RequestRefused(503, "the node is stopping");
    }
    if (lease == HELD_LEASE) {
      came.release();
      released.await();
    }
    return stored();
  }

  private static Answer unless(String unknown, Request request, String answer)
      throws RequestRefused {
    if (request.textOrNull(unknown) != null) {
      throw new RequestRefused(400, "there is no parameter " + unknown);
    }
    return json(answer);
  }

  private static Answer stored() {
    String answer = Base64.getEncoder().encodeToString(KvMessages.ANSWERS.encode(STORED));
    return json("{\"answer\": \"" + answer + "\"}");
  }

  private static Answer json(String text) {
    return Answer.of(200, "application/json", text.getBytes(StandardCharsets.UTF_8));
  }
}

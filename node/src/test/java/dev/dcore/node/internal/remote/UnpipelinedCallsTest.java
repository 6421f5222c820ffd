package dev.dcore.node.internal.remote;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static dev.dcore.node.internal.remote.CallPipelineTest.code;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.admin.AdminClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests a client against a fake agent that has no route for pipelined calls.
@Tag("real-time")
@Timeout(PATIENCE_SECONDS)
class UnpipelinedCallsTest {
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
    agent.routes.keySet().retainAll(List.of("/v1/proof"));
    agent.routes.put("/v1/coordinator", _ -> json(COORDINATOR.replace("LEASES", leases.name())));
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
  void aHealthCheckBypassesThePipeline() throws Exception {
    KvQuery query = new KvQuery.Get(KEY, 0);
    assertEquals(STORED, Upkeep.prioritized(() -> keys.ask(query, ReadLevel.LOCAL)).get());
  }

  @Test
  void anAgentThatIsTooOldIsRefused() throws Exception {
    assertEquals(ErrorCode.UNSUPPORTED, code(keys.execute(PUT)));
    assertEquals(ErrorCode.UNSUPPORTED, code(remote.store(PATIENCE).submit("machine", KEY)));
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
    return new RemoteKvStore(remote, PATIENCE, keepAliveTimeout);
  }

  private static Remote connect(AdminClient... agents) {
    return new Remote(List.of(agents), () -> List.of(agents), new StoppedClock());
  }

  private Answer keepAlive(Request request) throws RequestRefused, InterruptedException {
    long lease = Long.parseLong(request.text("lease"));
    if (lease == HELD_LEASE) {
      came.release();
      released.await();
    }
    return stored();
  }

  private static Answer stored() {
    String answer = Base64.getEncoder().encodeToString(KvMessages.ANSWERS.encode(STORED));
    return json("{\"answer\": \"" + answer + "\"}");
  }

  private static Answer json(String text) {
    return Answer.of(200, "application/json", text.getBytes(StandardCharsets.UTF_8));
  }
}

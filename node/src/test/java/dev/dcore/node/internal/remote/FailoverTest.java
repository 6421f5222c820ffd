package dev.dcore.node.internal.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.admin.Routes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which agent gets a call after it has failed on the first agent.
@Tag("real-time")
class FailoverTest {
  /// Measured on the [StoppedClock].
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);

  private static final String PATH = "/call";

  private final StoppedClock clock = new StoppedClock();
  private final List<AdminClient> running = new CopyOnWriteArrayList<>();
  private ScriptedAgent first;
  private ScriptedAgent second;
  private Failover failover;

  @BeforeEach
  void start() throws IOException {
    first = new ScriptedAgent();
    second = new ScriptedAgent();
    first.routes.put(PATH, _ -> Routes.json(new JsonObject().with("by", "first")));
    second.routes.put(PATH, _ -> Routes.json(new JsonObject().with("by", "second")));
    running.addAll(List.of(first.client(), second.client()));
    failover = new Failover(List.of(), () -> running, clock);
  }

  @AfterEach
  void stop() {
    failover.close();
    first.close();
    second.close();
  }

  @ParameterizedTest
  @CsvSource({
    "503, false, second",
    "401, false, second",
    "500, true, second",
    "500, false, INDETERMINATE",
    "404, true, NOT_FOUND"
  })
  void aCallFailsOverOnlyWhenThatIsSafe(int status, boolean idempotent, String expected) {
    first.routes.put(
        PATH,
        _ -> {
          throw new RequestRefused(status, "no");
        });

    assertEquals(expected, outcome(idempotent));
  }

  @Test
  void anAgentThatIsDownDoesNotHideARejectedToken() {
    first.routes.put(
        PATH,
        _ -> {
          throw new RequestRefused(401, "no");
        });
    second.close();

    assertEquals("UNAUTHENTICATED", outcome(false));
    assertEquals("UNAUTHENTICATED", outcome(true));
  }

  @Test
  void aWriteWithoutAnAnswerIsNotRepeatedAndItsAgentIsLeft() {
    first.routes.put(
        PATH,
        _ -> {
          throw new IOException("it crashes");
        });

    assertEquals("INDETERMINATE", outcome(false));
    assertEquals("second", outcome(false));
  }

  @Test
  void aWriteWhoseAnswerCannotBeReadIsNotRepeated() {
    String path = RemoteApi.EXECUTE.path();
    first.routes.put(path, _ -> Routes.json(new JsonObject().with("answer", true)));
    second.routes.put(path, _ -> Routes.json(new JsonObject()));
    RemoteApi.Command command = new RemoteApi.Command(new byte[0]);

    NoAnswer failed =
        assertThrows(
            NoAnswer.class, () -> failover.caller(CALL_TIMEOUT).call(RemoteApi.EXECUTE, command));
    assertEquals(ErrorCode.INDETERMINATE, failed.code());
  }

  @Test
  void aCancelledLongPollCausesNoFailover() {
    CompletableFuture<Boolean> withdrawn = new CompletableFuture<>();
    first.routes.put(
        RemoteApi.EXECUTE.path(),
        request -> {
          awaitEnd(request, withdrawn);
          return Routes.json(new JsonObject());
        });

    RemoteApi.Command command = new RemoteApi.Command(new byte[0]);
    assertThrows(
        NoAnswer.class,
        () -> failover.caller(CALL_TIMEOUT).call(RemoteApi.EXECUTE, command, withdrawn));
    assertEquals("first", outcome(false));
  }

  private static void awaitEnd(Request request, CompletableFuture<Boolean> withdrawn) {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    request.onAbandoned(true, () -> ended.complete(true));
    withdrawn.complete(true);
    var _ = ended.join();
  }

  @Test
  void agentsAreLookedUpWhenNoneIsKnownOrAnswers() {
    running.clear();
    assertEquals("UNAVAILABLE", outcome(false));
    running.add(first.client());
    assertEquals("first", outcome(false));

    running.set(0, second.client());
    first.close();
    assertEquals("second", outcome(true));
  }

  @Test
  void aClosedClientCallsNobody() {
    failover.close();

    assertThrows(IllegalStateException.class, () -> outcome(true));
  }

  /// Makes a call and returns the name of the agent that answered, or the error code.
  private String outcome(boolean idempotent) {
    try {
      return failover.ask(idempotent, CALL_TIMEOUT, FailoverTest::call);
    } catch (IOException e) {
      return ErrorCode.of(e).name();
    }
  }

  private static String call(AdminClient agent) throws IOException {
    return agent.post(PATH).text("by");
  }
}

package dev.dcore.node.internal.remote;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.io.coordinators.Holders;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Awaited;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.remote.CallFrames.Numbered;
import dev.dcore.node.internal.remote.CallFrames.Reply;
import dev.dcore.node.internal.store.StorePort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a client against two scripted agents. The client initially uses the first.
@Tag("real-time")
@Timeout(PATIENCE_SECONDS)
class CallPipelineTest {
  /// Measured on the [StoppedClock].
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);

  private static final int WAITING_MAX = CallPipeline.IN_FLIGHT_MAX;

  private final StoppedClock clock = new StoppedClock();
  private ScriptedAgent first;
  private ScriptedAgent second;
  private Failover failover;
  private CallPipeline pipeline;
  private StorePort store;

  @BeforeEach
  void start() throws IOException {
    first = new ScriptedAgent();
    second = new ScriptedAgent();
    List<AdminClient> both = List.of(first.client(), second.client());
    failover = new Failover(both, () -> both, clock);
    pipeline = new CallPipeline(failover, clock, WAITING_MAX);
    store = new Remote.Port(pipeline, CALL_TIMEOUT, new Holders(), Fence.NONE);
  }

  @AfterEach
  void stop() {
    first.close();
    second.close();
    pipeline.close();
    failover.close();
  }

  @Test
  void callsShareAConnectionAndEndIndependently() throws Exception {
    Future<byte[]> slow = write("slow");
    Future<byte[]> refused = write("refused");
    Future<byte[]> quick = read("quick");
    Numbered held = next(first, "slow");
    first.reply(new Reply(next(first, "refused").id(), ErrorCode.STORE_FULL, "it is full"));
    first.echo(next(first, "quick"));

    assertEquals("quick", text(quick.get()));
    assertEquals(ErrorCode.STORE_FULL, code(refused));
    assertFalse(slow.isDone());
    first.echo(held);
    assertEquals("slow", text(slow.get()));
    assertEquals(1, first.streams.get());
  }

  /// The calling thread writes a call itself if the call is small and the only one. The sender
  /// thread writes all other calls.
  @Test
  void callsKeepTheirOrderWhicheverThreadWritesThem() throws Exception {
    String large = "x".repeat(10_000);
    for (List<String> burst : List.of(List.of("open"), List.of("a", large), List.of(large, "b"))) {
      List<Future<byte[]>> answers = new ArrayList<>();
      burst.forEach(each -> answers.add(write(each)));

      for (String each : burst) {
        first.echo(next(first, each));
        assertEquals(each, text(answers.removeFirst().get()));
      }
    }
    assertEquals(1, first.streams.get());
  }

  @Test
  void callsBeyondTheWindowWaitInOrderAndBeyondTheQueueAreRefused() throws Exception {
    List<Numbered> held = new ArrayList<>();
    for (int i = 0; i < CallPipeline.IN_FLIGHT_MAX; i++) {
      var _ = write("sent " + i);
      held.add(next(first, "sent " + i));
    }
    List<Future<byte[]>> waiting = new ArrayList<>();
    for (int i = 0; i < WAITING_MAX; i++) {
      waiting.add(write("waits " + i));
    }
    assertEquals(ErrorCode.OVERLOADED, code(write("too many")));

    first.echo(held.getLast());
    var _ = next(first, "waits 0");
    first.close();
    // Only the calls in flight have an unknown outcome. The queued calls fail over.
    assertEquals(ErrorCode.INDETERMINATE, code(waiting.getFirst()));
    for (int i = 1; i < WAITING_MAX; i++) {
      second.echo(next(second, "waits " + i));
      assertEquals("waits " + i, text(waiting.get(i).get()));
    }
  }

  @Test
  void whenAnAgentDiesAReadIsRepeatedAndAWriteIsNot() throws Exception {
    Future<byte[]> write = write("write");
    Future<byte[]> read = read("read");
    var _ = next(first, "write");
    var _ = next(first, "read");
    first.close();

    assertEquals(ErrorCode.INDETERMINATE, code(write));
    second.echo(next(second, "read"));
    assertEquals("read", text(read.get()));
  }

  @Test
  void callsThatALeavingAgentDidNotAcceptFailOverInOrder() throws Exception {
    Future<byte[]> taken = write("taken");
    Future<byte[]> left = write("left");
    Numbered finishing = next(first, "taken");
    var _ = next(first, "left");
    first.routes.put(
        RemoteApi.CALLS.path(),
        _ -> {
          throw new RequestRefused(503, "it is leaving");
        });
    first.echo(finishing);
    first.reply(Reply.signal(CallFrames.END));
    assertEquals("taken", text(taken.get()));
    var _ = write("later");

    second.echo(next(second, "left"));
    var _ = next(second, "later");
    assertEquals("left", text(left.get()));
  }

  @Test
  void writesKeepTheirOrderAcrossAFailover() throws Exception {
    Future<byte[]> earlier = write("earlier");
    var _ = next(first, "earlier");
    failover.leave();
    var _ = write("later");
    clock.advance(Duration.ofMillis(2_100));

    var _ = next(second, "later");
    first.echo(new Numbered(1, new CallFrames.Call(CallFrames.Kind.SUBMIT, "", new byte[0])));
    assertEquals(ErrorCode.INDETERMINATE, code(earlier));
  }

  @Test
  void aFrozenAgentIsLeftWhenACallTimesOut() throws Exception {
    Future<byte[]> write = write("write");
    Future<byte[]> read = read("read");
    var _ = next(first, "write");
    var _ = next(first, "read");
    clock.advance(CALL_TIMEOUT);

    assertEquals(ErrorCode.INDETERMINATE, code(write));
    second.echo(next(second, "read"));
    assertEquals("read", text(read.get()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anAgentThatCannotReachTheStoreIsLeftIfOthersHaveTheSameStore(boolean shared)
      throws Exception {
    var coordinator =
        new RemoteApi.Coordinator(
            "n1",
            "raft",
            shared,
            "LINEARIZABLE",
            1,
            true,
            "EVERY_CHANGE",
            "SHARED",
            "MAJORITY",
            null,
            null,
            null);
    first.routes.put(RemoteApi.COORDINATOR.path(), _ -> RemoteApi.COORDINATOR.answer(coordinator));
    Future<byte[]> refused = write("refused");
    first.reply(new Reply(next(first, "refused").id(), ErrorCode.UNAVAILABLE, "no leader"));
    assertEquals(ErrorCode.UNAVAILABLE, code(refused));

    ScriptedAgent expected = shared ? second : first;
    Future<byte[]> retried = write("retried");
    expected.echo(next(expected, "retried"));
    assertEquals("retried", text(retried.get()));
  }

  @Test
  void withoutAnAgentAWriteFailsDefinitely() {
    first.close();
    second.close();

    assertEquals(ErrorCode.UNAVAILABLE, code(write("write")));
  }

  @Test
  void aCallersCodeMayWaitForAnotherCall() throws Exception {
    Future<byte[]> outer = write("outer").thenApply(_ -> read("inner").join());
    first.echo(next(first, "outer"));
    first.echo(next(first, "inner"));

    assertEquals("inner", text(outer.get()));
  }

  @Test
  void closeLetsCallsEndAndClosesTheConnection() throws Exception {
    Future<byte[]> before = write("before");
    Thread closing = Thread.startVirtualThread(pipeline::close);
    Numbered held = next(first, "before");
    var _ = Awaited.value(closing::getState, state -> state == Thread.State.WAITING);
    first.echo(held);
    closing.join();

    assertEquals("before", text(before.get()));
    assertInstanceOf(IllegalStateException.class, failure(write("after")));
    var _ = Awaited.value(first.streams::get, open -> open == 0);
  }

  @Test
  void aClientThatIsNeverClosedGivesUpItsIdleConnection() throws Exception {
    Future<byte[]> write = write("write");
    first.echo(next(first, "write"));
    var _ = write.get();
    clock.advance(CALL_TIMEOUT);

    var _ = Awaited.value(first.streams::get, open -> open == 0);
  }

  private CompletableFuture<byte[]> write(String text) {
    return store.submit("machine", text.getBytes(StandardCharsets.UTF_8));
  }

  private CompletableFuture<byte[]> read(String text) {
    return store.ask("machine", text.getBytes(StandardCharsets.UTF_8), ReadLevel.LOCAL);
  }

  private static Numbered next(ScriptedAgent agent, String expected) throws InterruptedException {
    Numbered next = agent.calls.take();
    assertEquals(expected, text(next.call().body()));
    return next;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  static ErrorCode code(Future<?> call) {
    return ErrorCode.of(failure(call));
  }

  static Throwable failure(Future<?> call) {
    return assertThrows(ExecutionException.class, call::get).getCause();
  }
}

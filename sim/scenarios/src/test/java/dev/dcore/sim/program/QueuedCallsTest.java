package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.base.metrics.Sample;
import dev.dcore.sim.machines.World;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What becomes of calls that wait in a member or in a client.
@Tag("slow")
final class QueuedCallsTest {
  private static final byte[] KEY = Bytes.utf8("team/key");
  private static final byte[] LEFT = Bytes.utf8("team/left");

  private interface Body {
    void run(Dcore dcore, SecuredAgents agents) throws Exception;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCallWhoseCallerHasLeftIsDropped(boolean remote) {
    run(
        remote,
        (dcore, _) -> {
          KeyValues keys = dcore.keyValues().bytes();
          var _ = batch(keys, 3_000, KEY);

          keys.put(LEFT, KEY).cancel(false);
          keys.put(LEFT, KEY).completeExceptionally(new TimeoutException());
          var queue = dcore.queue("team/jobs", String.class);
          queue.put("left").cancel(false);
          var last = keys.put(KEY, LEFT);
          last.thenApply(it -> it).cancel(false); // Its source is still awaited.

          var _ = last.get();
          assertEquals(List.of(), queue.take(1, Duration.ofSeconds(5), Duration.ZERO).get());
          assertTrue(keys.get(LEFT).get().isEmpty());
        });
  }

  @Test
  void aWriteIsDroppedWhenItsHttpClientDisconnects() {
    run(
        false,
        (dcore, agents) -> {
          KeyValues keys = dcore.keyValues().bytes();
          starve(0.1);
          var _ = batch(keys, 3_000, KEY);

          assertThrows(
              IOException.class,
              () ->
                  agents
                      .owner("n1")
                      .within(Duration.ofMillis(300))
                      .send("PUT", "/v1/kv", KEY, "key", "team/left"));

          var _ = keys.put(KEY, KEY).get();
          assertTrue(keys.get(LEFT).get().isEmpty());
          agents.owner("n1").send("PUT", "/v1/kv", KEY, "key", "team/left");
          assertFalse(keys.get(LEFT).get().isEmpty());
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitingCallsCannotFillTheHeap(boolean remote) {
    run(
        remote,
        (dcore, _) -> {
          KeyValues keys = dcore.keyValues().bytes();
          starve(0.25);
          byte[] value = new byte[60_000];

          var calls = batch(keys, 2_000, value);

          assertEquals(ErrorCode.OVERLOADED, ErrorCode.of(calls.getLast().exceptionNow()));
          calls.forEach(each -> each.cancel(false));
          Thread.sleep(Duration.ofSeconds(5));
          var _ = keys.put(KEY, value).get();
        });
  }

  /// In about one seed of ten, the agent has to shed some of a client's calls too.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFloodCostsNoLockAndOperatorsSeeIt(boolean remote) {
    run(
        remote ? 2 : 1,
        remote,
        (dcore, agents) -> {
          Grant lock = dcore.locks().lock("team/lock").acquire(Duration.ofSeconds(5));
          assertEquals(
              0, gauge(agents, "dcore_loop_late_ratio") + gauge(agents, "dcore_calls_shed"));
          starve(0.05);

          for (int second = 0; second < 25; second++) {
            var _ = batch(dcore.keyValues().bytes(), 1_500, KEY);
            Thread.sleep(1_000);
          }

          assertTrue(lock.held());
          assertTrue(gauge(agents, "dcore_loop_late_ratio") > 0.05);
          assertEquals(
              !remote, gauge(agents, "dcore_calls_shed") > 0); // A client sheds its own calls.
        });
  }

  private static double gauge(SecuredAgents agents, String name) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    agents.owner("n1").within(Duration.ofMinutes(1)).copy("/metrics", text);
    return Sample.parse(text.toString(StandardCharsets.UTF_8)).stream()
        .filter(it -> it.series().equals(name))
        .findAny()
        .orElseThrow()
        .value();
  }

  private static List<? extends CompletableFuture<?>> batch(
      KeyValues keys, int count, byte[] value) {
    return Stream.generate(() -> keys.put(KEY, value)).limit(count).toList();
  }

  private static void starve(double cores) {
    var simulation = World.current().simulation();
    simulation
        .processes()
        .forEach(each -> simulation.network().cpu().limit(List.of(each.index()), cores));
  }

  private static void run(boolean remote, Body body) {
    run(1, remote, body);
  }

  private static void run(long seed, boolean remote, Body body) {
    Runs.calmly(
        seed,
        () -> {
          World.current().memory(64 << 20);
          SecuredAgents agents = new SecuredAgents();
          try (DcoreClient client = CallOrder.startWithClient(agents)) {
            body.run(remote ? client.within(Duration.ofSeconds(10)) : agents.node("n1"), agents);
          }
        });
  }
}

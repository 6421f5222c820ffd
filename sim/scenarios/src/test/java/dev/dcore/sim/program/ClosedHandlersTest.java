package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.node.Codec;
import dev.dcore.node.Dcore;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.Subscription;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// No call starts after a subscription is closed, even if the node was already preparing it: by
/// decoding its argument, or by calling earlier listeners. Durable work goes to the next handler.
@ExtendWith(InSimulator.class)
final class ClosedHandlersTest {
  private static final Duration TIME = Duration.ofSeconds(5);

  private record Order(int number) {}

  private final List<Object> lateCalls = new ArrayList<>();
  private final List<Object> successorCalls = new ArrayList<>();
  private @Nullable Subscription subscription;
  private boolean closed;

  /// Closes the subscription while the node decodes an [Order] for it.
  private final class ClosingCodec implements Codec {
    private final Thread test = Thread.currentThread();

    @Override
    public byte[] encode(@Nullable Object message) throws IOException {
      return Codec.JSON_RECORDS.encode(message);
    }

    @Override
    public <T> T decode(byte[] bytes, Class<T> type) throws IOException {
      if (type == Order.class && !Thread.currentThread().equals(test)) {
        close();
      }
      return Codec.JSON_RECORDS.decode(bytes, type);
    }
  }

  private Node start() throws Exception {
    Codec codec = new ClosingCodec();
    return LocalCluster.start(1, node -> node.codec(codec)).node(1);
  }

  private void close() {
    if (subscription != null && !closed) {
      subscription.close();
      closed = true;
    }
  }

  private void onCall(Object argument) {
    if (closed) {
      lateCalls.add(argument);
    }
  }

  private void assertNoCallAfterClose() throws Exception {
    assertTrue(Awaited.within(TIME, () -> closed), "the subscription was not closed");
    Thread.sleep(TIME);
    assertEquals(List.of(), lateCalls);
  }

  private void assertSuccessorGets(Object expected) throws Exception {
    assertEquals(List.of(expected), Awaited.value(() -> successorCalls, it -> !it.isEmpty()));
  }

  @Test
  void aWorkerGivesItsJobBackWithoutUsingAnAttempt() throws Exception {
    var queue = start().queue("orders", Order.class);
    subscription = queue.work((order, _) -> onCall(order));

    var _ = queue.put(new Order(1)).join();

    assertNoCallAfterClose();
    var _ = queue.work((_, job) -> successorCalls.add(job.attempt()));
    assertSuccessorGets(1);
  }

  @Test
  void aDurableTopicsSubscriberLeavesItsMessageUnhandled() throws Exception {
    var topic = start().durableTopic("orders", Order.class);
    subscription = topic.subscribe("billing", (order, _) -> onCall(order));

    var _ = topic.publish(new Order(1)).join();

    assertNoCallAfterClose();
    var _ = topic.subscribe("billing", (order, _) -> successorCalls.add(order));
    assertSuccessorGets(new Order(1));
  }

  @Test
  void aReliableChannelKeepsItsMessageWithoutCountingAFailure() throws Exception {
    var channel = start().messages().reliable("orders");
    subscription = channel.on(Order.class, (order, _) -> onCall(order));

    var _ = channel.send("n1", new Order(1)).join();

    assertNoCallAfterClose();
    var _ = channel.on(Order.class, (_, received) -> successorCalls.add(received.failures()));
    assertSuccessorGets(0);
  }

  @Test
  void aRequestIsRejected() throws Exception {
    var messages = start().messages();
    subscription =
        messages.on(
            Order.class,
            (order, _) -> {
              onCall(order);
              return "done";
            });

    var answer = messages.request("n1", new Order(1), String.class, TIME);

    assertNoCallAfterClose();
    DcoreException failure = assertThrows(DcoreException.class, () -> Dcore.await(answer));
    assertEquals(ErrorCode.UNSUPPORTED, failure.code());
  }

  @Test
  void aReplicatedValuesListenerIsNotCalled() throws Exception {
    var register = start().crdts().register("order", Order.class);
    subscription = register.onChange(this::onCall);

    register.set(new Order(1));

    assertNoCallAfterClose();
  }

  @Test
  void aSettingsListenerIsNotCalled() throws Exception {
    var setting = start().configuration().setting("number", Integer.class, 0);
    var _ = setting.onChange(_ -> close());
    Thread.sleep(TIME); // The first call brings the default.
    subscription = setting.onChange(this::onCall);

    setting.set(1);

    assertNoCallAfterClose();
  }

  @Test
  void aListenerOfWriteTracesIsNotCalled() throws Exception {
    Node node = start();
    var _ = node.writeTraces().subscribe(1, _ -> close());
    subscription = node.writeTraces().subscribe(1, this::onCall);

    node.keyValues().put("key", "value");

    assertNoCallAfterClose();
  }

  @Test
  void aListenerOfRequestsIsNotCalled() throws Exception {
    Node node = start();
    var _ = node.listen((_, _, _) -> close());
    subscription = node.listen((_, outcome, _) -> onCall(outcome));

    node.keyValues().put("key", "value");

    assertNoCallAfterClose();
  }

  @Test
  void aTracerIsNotCalled() throws Exception {
    Node node = start();
    var _ = node.trace(tracer(this::close));
    subscription = node.trace(tracer(() -> onCall("an event")));

    node.keyValues().put("key", "value");

    assertNoCallAfterClose();
  }

  private static Tracer tracer(Runnable action) {
    return new Tracer() {
      @Override
      public void trace(long nowNanos, TraceEvent event) {
        action.run();
      }

      @Override
      public boolean wants(TraceEvent.Level level) {
        return true;
      }
    };
  }

  /// Statements are read concurrently. Whichever comes first withdraws them all.
  @Test
  void aStatementIsNotRead() throws Exception {
    var cluster = start().cluster();
    Supplier<Integer> statement =
        () -> {
          onCall("a statement");
          close();
          return 1;
        };
    var both = List.of(cluster.report("a", statement), cluster.report("b", statement));
    subscription = () -> both.forEach(Subscription::close);

    var _ = cluster.overview().join();

    assertNoCallAfterClose();
  }
}

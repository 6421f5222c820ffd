package dev.dcore.node.internal.messaging;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.RuntimeInput;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.kernel.internal.protocols.rpc.Messenger;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Codec;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests senders whose queued messages the event loop has not collected yet.
@Tag("real-time")
class SendQueueTest implements NodeContext.Loop {
  private final List<RuntimeInput.Consulted> calls = new ArrayList<>();

  /// Simulates preemption of a sender between queueing its message and notifying the loop.
  private Runnable onPreemption = () -> {};

  private final NodeContext context =
      new NodeContext("n1", Path.of("unused"), this, Scheduler.SYSTEM, PATIENCE, (_, _) -> {});
  private final SendQueue queue =
      new SendQueue(new MessageBus(context, new Payloads(Codec.JSON_RECORDS)));

  /// Otherwise a stop requested after the second post could reach the loop before that message.
  @Test
  void aSenderDoesNotRelyOnAnotherThatHasYetToCallTheLoop() {
    onPreemption =
        () -> {
          post();
          assertEquals(1, calls.size(), "calls of the loop when the second post returns");
        };

    post();

    assertEquals(2, take(calls.getFirst()).size());
    assertEquals(List.of(), take(calls.getLast()));
  }

  @Test
  void theMessagesOfOneBatchShareACall() {
    post();
    post();
    assertEquals(1, calls.size());
    assertEquals(2, take(calls.getFirst()).size());

    post();
    assertEquals(2, calls.size());
  }

  private void post() {
    Letter letter = new Letter("name", false, new byte[0], 0);
    assertTrue(queue.post(new Messenger.Outgoing("n2", letter, (_, _) -> {})));
  }

  private static List<Messenger.Posted> take(RuntimeInput.Consulted call) {
    return ((Messenger.Post) call.question()).posted().get();
  }

  @Override
  public boolean consult(RuntimeInput.Consulted question) {
    Runnable other = onPreemption;
    onPreemption = () -> {};
    other.run();
    return calls.add(question);
  }

  @Override
  public Address address() {
    return new Address("127.0.0.1", 7_000);
  }

  @Override
  public long nowNanos() {
    return 0;
  }

  @Override
  public boolean submit(Command command) {
    return true;
  }

  @Override
  public boolean isStopped() {
    return false;
  }

  @Override
  public void close() {}
}

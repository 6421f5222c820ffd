package dev.dcore.node.internal.store.gossip;

import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.crdt.DatagramMessage;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.node.internal.context.NodeContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes the datagrams of [VouchRequests] between their threads and the node's event loop.
public final class VouchDatagrams implements Service {
  /// Limits the handlers that run at once. It allows two for each member of the largest cluster.
  /// Further requests are dropped.
  private static final int RUNNING_MAX = 2_048;

  private record Call(NodeId to, byte[] body) implements Question<Outcome> {}

  private record Listen(BiFunction<String, byte[], byte[]> handler) implements Question<Void> {}

  private record Reply(Consumer<Outcome> to, byte[] body) implements Question<Void> {}

  private final Host host;
  private final NodeContext context;
  private final Semaphore running = new Semaphore(RUNNING_MAX);
  private @Nullable BiFunction<String, byte[], byte[]> handler;

  public VouchDatagrams(Host host, NodeContext context) {
    this.host = host;
    this.context = context;
    host.serve(DatagramMessage.VOUCH, this::onRequest);
    host.answer(Listen.class, (listen, _) -> handler = listen.handler);
    host.answer(Reply.class, (reply, _) -> reply.to.accept(new Outcome.Ok(reply.body)));
    host.answer(
        Call.class,
        (call, done) ->
            host.call(
                call.to, DatagramMessage.VOUCH, call.body, DatagramMessage.TIMEOUT_NANOS, done));
  }

  static CompletableFuture<Outcome> call(NodeContext context, NodeId to, byte[] body) {
    return context.ask(new Call(to, body));
  }

  /// @param handler maps the sender's name and its request to the reply. It may block briefly
  static void listen(NodeContext context, BiFunction<String, byte[], byte[]> handler) {
    boolean _ = context.tell(new Listen(handler), _ -> {});
  }

  private void onRequest(NodeId from, byte[] body, Consumer<Outcome> answer) {
    Member sender = host.member(from);
    var current = handler;
    if (current == null) {
      answer.accept(new Outcome.Rejected("this member does not use the gossip coordinator"));
    } else if (sender != null && running.tryAcquire()) {
      context
          .scheduler()
          .upkeep()
          .execute(
              () -> {
                try {
                  Reply reply = new Reply(answer, current.apply(sender.name(), body));
                  boolean _ = Upkeep.prioritized(() -> context.tell(reply, _ -> {}));
                } finally {
                  running.release();
                }
              });
    }
  }
}

package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.etcd.EtcdError;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A call with one request and one response.
final class UnaryCall<Q extends Message, A> implements Method.Handler {
  /// Hands a request to the service.
  interface Start<Q, A> {
    CompletableFuture<A> start(Q request) throws Status.Refusal;
  }

  private final Call call;
  private final Start<Q, A> start;
  private final Function<A, Message> response;
  private @Nullable CompletableFuture<A> answer;

  private UnaryCall(Call call, Start<Q, A> start, Function<A, Message> response) {
    this.call = call;
    this.start = start;
    this.response = response;
  }

  static <Q extends Message, A> Method method(
      Q request, Start<Q, A> start, Function<A, Message> response) {
    return new Method(Method.Kind.UNARY, request, call -> new UnaryCall<>(call, start, response));
  }

  @Override
  @SuppressWarnings("unchecked") // It was parsed as the method's request.
  public void onRequest(Message request) throws Status.Refusal {
    boolean reads = request instanceof Wire.RangeRequest;
    answer = start.start((Q) request);
    call.await(answer, value -> reply(response.apply(value), reads));
  }

  private void reply(Message message, boolean reads) {
    if (call.admits(message)) {
      call.send(message, null);
      call.finish(Status.OK);
    } else {
      // A write has taken effect, so its client must not learn that it was refused.
      call.finish(Status.of(reads ? EtcdError.TOO_MANY_REQUESTS : EtcdError.TIMEOUT));
    }
  }

  /// A client that has gone no longer waits for a lock or an election.
  @Override
  public void onClose() {
    if (answer != null && !answer.isDone()) {
      answer.cancel(false);
    }
  }
}

package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.node.internal.etcd.EtcdService;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Handles a unary gRPC call, which has one request and one response. `Q` is the request's type,
/// and `A` is the type of the result from which the response is built.
final class UnaryCall<Q extends Message, A> implements Method.Handler {
  /// Starts executing a request, and returns its future result.
  interface Start<Q, A> {
    CompletableFuture<A> start(Call call, Q request) throws EtcdFailed;
  }

  /// The store must not give up before the deadline, at which gRPC prescribes the status.
  private static final Duration DEADLINE_SLACK = Duration.ofMillis(20);

  private final Call call;
  private final Start<Q, A> start;
  private final Function<A, Message> response;
  private @Nullable CompletableFuture<A> answer;

  /// Whether the request can wait indefinitely, for a lock or an election.
  private boolean longLived;

  private UnaryCall(Call call, Start<Q, A> start, Function<A, Message> response) {
    this.call = call;
    this.start = start;
    this.response = response;
  }

  static <Q extends Message, A> Method method(
      Q request, Need need, Start<Q, A> start, Function<A, Message> response) {
    return Method.of(
        Method.Kind.UNARY, request, need, call -> new UnaryCall<>(call, start, response));
  }

  @Override
  @SuppressWarnings("unchecked") // The method's requests are always parsed as Q.
  public void onRequest(Message request) {
    longLived = request instanceof Wire.LockRequest || request instanceof Wire.CampaignRequest;
    answer = call.attempt(request, () -> startInTime((Q) request));
    boolean writes = mayWrite(request);
    call.await(answer, value -> reply(response.apply(value), writes));
  }

  /// Passes the call's deadline on to the store. Other requests have several steps, which must not
  /// end halfway, and a lock is worth releasing even late.
  private CompletableFuture<A> startInTime(Q request) throws EtcdFailed {
    if (LockReleases.isRelease(request)) {
      return call.port.routes().releases.send(() -> start.start(call, request));
    }
    long nanos = call.remainingNanos();
    boolean single =
        request instanceof Wire.PutRequest
            || request instanceof Wire.RangeRequest
            || request instanceof Wire.TxnRequest
            || request instanceof Wire.DeleteRequest;
    return nanos == Long.MAX_VALUE || !single
        ? start.start(call, request)
        : ScopedValue.where(EtcdService.PATIENCE, DEADLINE_SLACK.plusNanos(nanos))
            .call(() -> start.start(call, request));
  }

  /// Sends the response if it is within the size limit and there is enough memory for it. Otherwise
  /// fails the call.
  private void reply(Message message, boolean writes) {
    if (call.fits(message) && call.admits(message)) {
      call.send(message, null);
      call.finish(Status.OK);
    } else if (writes) {
      // The response cannot be sent, but the write has taken effect. A rejection would suggest that
      // nothing happened, so report a timeout, which means that the outcome is unknown.
      call.finish(Status.of(EtcdError.TIMEOUT));
    } else {
      call.finish(
          Status.of(
              call.fits(message) ? EtcdError.TOO_MANY_REQUESTS : EtcdError.RESPONSE_TOO_LARGE));
    }
  }

  private static boolean mayWrite(Message request) {
    return switch (request) {
      case Wire.RangeRequest _,
          Wire.TimeToLiveRequest _,
          Wire.LeaderRequest _,
          Wire.NameRequest _,
          Wire.RoleRequest _,
          Wire.Empty _ ->
          false;
      case Wire.TxnRequest txn ->
          Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
              .anyMatch(
                  step ->
                      step.hasRequestTxn()
                          ? mayWrite(step.getRequestTxn())
                          : !step.hasRequestRange());
      default -> true;
    };
  }

  @Override
  public boolean isLongLived() {
    return longLived;
  }

  /// Cancels the request, so that a disconnected client stops waiting for a lock or an election.
  @Override
  public void onClose() {
    if (answer != null && !answer.isDone()) {
      answer.cancel(false);
    }
  }
}

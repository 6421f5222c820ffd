package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.node.internal.etcd.EtcdService;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One call of a [Method] of etcd's API. It decodes requests, has the [Authorizer] check them,
/// passes them to the method's handler, and charges their memory to the [Budget].
///
/// The [Port] is the server endpoint that accepted the call. It checks all its calls periodically,
/// and each such check is a *sweep*. This class is confined to the port's event loop, except for
/// [#later].
final class Call {
  /// The minimum read rate, in bytes per sweep. A slower client counts as stalled.
  private static final int READ_BYTES_MIN = 1 << 20;

  private record Deferred(long size, Runnable send) {}

  final Port port;
  final Method.Kind kind;
  final CallAudit audit;
  private final Deque<Deferred> deferred = new ArrayDeque<>(1);
  private final Exchange exchange;
  private final Encoding encoding;
  private final boolean requiresLeader;
  private final long timeoutNanos;
  private final EtcdMetrics.@Nullable MethodMeters methodMeters;
  private final Authorizer authorizer;
  private final long startNanos = System.nanoTime();
  private Method.@Nullable Handler handler;
  private @Nullable Future<?> deadline;

  /// The bytes not yet decoded. A heap buffer, so it needs no release.
  private ByteBuf input = Unpooled.EMPTY_BUFFER;

  /// The bytes of requests that count against the budget.
  private int requestBytes;

  private Runnable whenClosed = () -> {};
  private boolean requestReceived;
  private boolean inputEnded;
  private boolean paused;
  private boolean finished;

  /// Whether a request is awaiting authorization, which holds back later requests.
  private boolean authorizing;

  /// Whether [#deliver] stopped to wait for an authorization, and must be called again after the
  /// decision.
  private boolean deliverySuspended;

  /// The number and size of the responses not yet written to the socket.
  private int unsentResponses;

  private long unsentBytes;

  /// For how many sweeps in a row the call has waited for the client. Writing a response to the
  /// socket resets the count.
  private int stalledSweeps;

  private Call(Exchange exchange, Encoding encoding, Method method, CallOptions options) {
    this.port = exchange.connection().port;
    this.exchange = exchange;
    this.encoding = encoding;
    this.kind = method.kind();
    this.timeoutNanos = options.timeoutNanos();
    this.methodMeters = port.routes().metrics.methodMeters(method);
    this.audit = new CallAudit(port.routes().audit, exchange.connection().caller(), method.name());
    this.requiresLeader = options.requiresLeader();
    this.authorizer = new Authorizer(this, exchange.connection(), method.need(), options.token());
  }

  static Call start(Exchange exchange, Encoding encoding, Method method, CallOptions options) {
    Call call = new Call(exchange, encoding, method, options);
    if (call.methodMeters != null) {
      call.methodMeters.onStart();
    }
    if (options.timeoutNanos() != CallOptions.NO_TIMEOUT) {
      call.deadline =
          call.port.schedule(options.timeoutNanos(), () -> call.finish(Status.PAST_DEADLINE));
    }
    try {
      call.handler = method.handler().apply(call);
    } catch (RuntimeException e) {
      call.finish(Status.of(e));
    }
    return call;
  }

  // ------------------------------------------------------------------------- from the connection

  /// Receives a chunk of the request body.
  ///
  /// @param last whether the request ends with these bytes
  void onData(ByteBuf data, boolean last) {
    if (finished || (requestReceived && kind != Method.Kind.BOTH_STREAM)) {
      return;
    }
    int size = data.readableBytes();
    if (size > 0 && !port.budget.admitsRest(input.readableBytes() + size, requestBytes)) {
      finish(Status.of(EtcdError.TOO_MANY_REQUESTS));
      return;
    }
    if (size > 0) {
      input = Encoding.append(input, data);
      setRequestBytes(requestBytes + size);
    }
    inputEnded = last;
    deliver();
  }

  /// Called when the stream or its connection has closed.
  void onClosed() {
    release(new Status(Code.CANCELED, "the client disconnected"));
    port.forget(this);
    Runnable last = whenClosed;
    whenClosed = () -> {};
    last.run();
  }

  void whenClosed(Runnable action) {
    whenClosed = action;
  }

  private void deliver() {
    try {
      while (!finished && !paused && !authorizing) {
        Method.Handler currentHandler = Objects.requireNonNull(handler);
        Message request = encoding.read(input, inputEnded);
        if (request == null) {
          onDrained(currentHandler);
          return;
        }
        requestReceived = true;
        audit.onRequest(request);
        if (methodMeters != null) {
          methodMeters.onRequest(request.getSerializedSize());
        }
        admit(request, currentHandler);
        if (kind != Method.Kind.BOTH_STREAM) {
          // The request counts against the budget until it is answered.
          input = Unpooled.EMPTY_BUFFER;
          return;
        }
      }
    } catch (EtcdFailed | RuntimeException e) {
      finish(Status.of(e));
    }
  }

  private void admit(Message request, Method.Handler currentHandler) {
    authorizing = true;
    authorizer.admit(
        request,
        () -> onAdmitted(request, currentHandler),
        denial -> {
          // An unauthenticated client may not keep a stream open.
          if (!exchange.connection().isAuthenticated()
              || currentHandler.onDenied(request, denial)) {
            finish(Status.of(denial));
          }
          onDecided();
        });
    if (authorizing && kind == Method.Kind.BOTH_STREAM) {
      deliverySuspended = true;
      exchange.setReading(false);
    }
  }

  private void onAdmitted(Message request, Method.Handler currentHandler) {
    try {
      currentHandler.onRequest(request);
    } catch (EtcdFailed e) {
      finish(Status.of(e));
    }
    onDecided();
  }

  private void onDecided() {
    authorizing = false;
    if (deliverySuspended) {
      deliverySuspended = false;
      deliver();
    }
  }

  private void onDrained(Method.Handler currentHandler) throws EtcdFailed {
    if (!input.isReadable()) {
      input = Unpooled.EMPTY_BUFFER;
    }
    setRequestBytes(input.readableBytes());
    exchange.setReading(true);
    if (inputEnded && kind != Method.Kind.BOTH_STREAM) {
      throw Status.refusal(Code.INTERNAL, "grpc: the call has no request");
    }
    if (inputEnded) {
      currentHandler.onLastRequest();
    }
  }

  private void setRequestBytes(int bytes) {
    port.budget.add(bytes - requestBytes);
    requestBytes = bytes;
  }

  // ---------------------------------------------------------------------------- from the handler

  Caller caller() {
    return exchange.connection().caller();
  }

  /// Records the authenticated user for the audit log, and marks the connection as authenticated.
  void identify(String user) {
    audit.onUser(user);
    exchange.connection().onAuthenticated();
  }

  /// Returns the time until the client's deadline, or `Long.MAX_VALUE` if it has set none.
  long remainingNanos() {
    return deadline == null
        ? Long.MAX_VALUE
        : Math.max(0, timeoutNanos - (System.nanoTime() - startNanos));
  }

  /// Returns the identity of the caller, once the request is authorized. See [Authorizer#identity].
  Identity identity() {
    return authorizer.identity();
  }

  /// Sends an authorized request to the store, which refuses it if the authorization has become
  /// outdated. See [Authorizer#attempt].
  <A> CompletableFuture<A> attempt(Message request, Authorizer.Start<A> start) {
    return authorizer.attempt(request, start);
  }

  /// Rechecks a long-lived call, and ends it if the caller's permissions were revoked.
  void review() {
    Method.Handler current = handler;
    if (!finished && current != null && current.isLongLived() && authorizer.review()) {
      current.onRightsChanged(authorizer.identity());
    }
  }

  /// Runs a task on the port's loop, unless the call has ended by then. Thread-safe.
  void later(Runnable task) {
    port.later(() -> unlessEnded(task));
  }

  void unlessEnded(Runnable task) {
    try {
      if (!finished) {
        task.run();
      }
    } catch (RuntimeException e) {
      finish(Status.of(e));
    }
  }

  /// Passes the service's answer to `onSuccess`, on the port's event loop. If the answer is a
  /// failure, ends the call instead. Does not block.
  <A> void await(CompletableFuture<A> answer, Consumer<A> onSuccess) {
    var _ =
        answer.whenComplete(
            (value, failure) ->
                later(
                    failure == null
                        ? () -> onSuccess.accept(value)
                        : () -> onFailed(Status.of(EtcdService.failure(failure)))));
  }

  private void onFailed(Status status) {
    if (status.error() == EtcdError.TOO_MANY_REQUESTS) {
      exchange.onStoreOverloaded();
    }
    finish(remainingNanos() == 0 ? Status.PAST_DEADLINE : status);
  }

  /// Holds back further requests until [#resume].
  void pause() {
    paused = true;
    exchange.setReading(false);
  }

  void resume() {
    if (paused) {
      paused = false;
      deliver();
    }
  }

  /// Returns whether there is memory for this response.
  boolean admits(Message response) {
    return port.budget.admits(response.getSerializedSize());
  }

  /// Returns whether this response is small enough to be sent at all.
  boolean fits(Message response) {
    return response.getSerializedSize() <= encoding.responseBytesMax(port.budget);
  }

  /// Runs `send` once the budget has room for a stream's next response, preserving order. Each
  /// stream makes its own copy of an event in order to send it. Without this wait, one event that
  /// goes to many streams could exceed the budget.
  void whenMemoryAvailable(long size, Runnable send) {
    deferred.add(new Deferred(size, send));
    if (deferred.size() == 1) {
      sendDeferred();
    }
  }

  private void sendDeferred() {
    while (!deferred.isEmpty()) {
      if (!port.budget.admits(deferred.element().size())) {
        port.budget.whenMemoryAvailable(() -> unlessEnded(this::sendDeferred));
        return;
      }
      deferred.remove().send().run();
    }
  }

  /// Sends a response.
  ///
  /// @param onSent runs once the response is written to the socket, unless the call has ended
  void send(Message response, @Nullable Runnable onSent) {
    review();
    if (finished) {
      return;
    }
    if (!fits(response)) {
      finish(Status.of(EtcdError.RESPONSE_TOO_LARGE));
      return;
    }
    int size = response.getSerializedSize();
    audit.onResponse(response);
    ChannelFuture written = encoding.write(response);
    if (methodMeters != null) {
      methodMeters.onResponse(size);
    }
    long cost = encoding.heldBytes(size);
    port.budget.add(cost);
    unsentResponses++;
    unsentBytes += size;
    written.addListener(
        _ -> {
          port.budget.add(-cost);
          unsentResponses--;
          unsentBytes -= size;
          stalledSweeps = 0;
          if (onSent != null) {
            later(onSent);
          }
        });
  }

  /// Ends the call. Responses that were already sent reach the client first. Does nothing if the
  /// call has already ended.
  void finish(Status status) {
    if (!finished) {
      release(status);
      encoding.finish(status);
      exchange.setReading(true);
    }
  }

  private void release(Status status) {
    if (!finished) {
      finished = true;
      audit.onEnd(status);
      if (methodMeters != null) {
        methodMeters.onEnd(status.code(), System.nanoTime() - startNanos);
      }
      if (deadline != null) {
        deadline.cancel(false);
      }
      deferred.clear();
      input = Unpooled.EMPTY_BUFFER;
      setRequestBytes(0);
      if (handler != null) {
        handler.onClose();
        // The call outlives this if its client stalls, and no budget counts the handler's data.
        handler = null;
      }
    }
  }

  // ------------------------------------------------------------------------------- from the port

  /// Called when this member has had no leader for a while. As in etcd, a stream that set the
  /// `hasleader` header ends, so that its client moves to another member.
  void onLeaderLost() {
    if (requiresLeader && kind != Method.Kind.UNARY) {
      finish(Status.of(EtcdError.NO_LEADER));
    }
  }

  /// Called repeatedly while the node is stopping. A stream ends once its handler agrees
  /// ([Method.Handler#onStopping]), and a unary call runs to completion.
  ///
  /// @param gracePeriodOver whether the grace period is over
  void onStopping(boolean gracePeriodOver) {
    if (!finished
        && kind != Method.Kind.UNARY
        && Objects.requireNonNull(handler).onStopping(gracePeriodOver)) {
      finish(Status.STOPPED);
    }
  }

  /// Returns whether the call has ended, and all its responses are written to the socket.
  boolean isSettled() {
    return finished && unsentResponses == 0;
  }

  /// Ends the call because the port is closing. A request in flight may still take effect, so it
  /// fails with a timeout. That is etcd's only error that means "outcome unknown".
  void onStop() {
    boolean inFlight = kind == Method.Kind.UNARY && requestReceived;
    finish(inFlight ? Status.of(EtcdError.TIMEOUT) : Status.STOPPED);
  }

  /// Runs the periodic checks, and returns the number of sweeps for which the client has stalled. A
  /// client stalls if it does not read a response or does not finish sending a request. Both tie up
  /// memory. A large response takes time to read, so the count excludes the sweeps that the client
  /// would need to read the unsent bytes at the minimum rate.
  long sweep() {
    review(); // A grant may have expired.
    if (!finished) {
      Objects.requireNonNull(handler).onSweep();
    }
    boolean waitingForClient = unsentResponses > 0 || input.isReadable();
    stalledSweeps = waitingForClient ? stalledSweeps + 1 : 0;
    return stalledSweeps - unsentBytes / READ_BYTES_MIN;
  }

  void abort() {
    release(Status.of(EtcdError.TOO_MANY_REQUESTS));
    exchange.abort();
  }
}

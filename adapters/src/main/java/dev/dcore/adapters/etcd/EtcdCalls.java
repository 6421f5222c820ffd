package dev.dcore.adapters.etcd;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.ErrorCode;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Sends [EtcdStore]'s gRPC calls to one etcd server, and fails over to the next if that server is
/// unavailable. Also handles retries, timeouts and authentication.
///
/// A write is retried only if it was certainly not executed. Calls block their thread, and end
/// within ten seconds. Thread-safe.
final class EtcdCalls implements AutoCloseable {
  /// The timeout of a call, including retries. Longer than etcd's own request timeout of 7 seconds.
  private static final long CALL_TIMEOUT_NANOS = 9_500_000_000L;

  /// No retry starts once an operation has run this long, so that the last attempt has time to
  /// complete.
  private static final long RETRY_WINDOW_NANOS = 5_000_000_000L;

  /// The timeout of one read attempt.
  private static final long READ_TIMEOUT_NANOS = 3_000_000_000L;

  /// A request that waits longer than this for a connection fails over to the next server.
  private static final long CONNECT_TIMEOUT_NANOS = 3_000_000_000L;

  /// How often a background thread checks requests for timeouts. This is cheaper than gRPC
  /// deadlines, which need a timer on the client and on the server for every request, and add a
  /// header that cannot be compressed.
  private static final int EXPIRY_MILLIS = 200;

  private static final String REQUEST_TIMED_OUT = "the request timed out";
  private static final String NO_USER = "etcdserver: user name is empty";

  private static final Duration BACKOFF_FIRST = Duration.ofMillis(50);
  private static final Duration BACKOFF_MAX = Duration.ofMillis(200);
  private static final int PROBE_MILLIS = 2_000;

  /// Maximum size of a write's response. It fits the largest transaction, including the previous
  /// value of each key that is put. A lower limit could make an executed write appear to have
  /// failed.
  private static final int WRITE_ANSWER_BYTES_MAX = 80 << 20;

  /// The size limit of a read's response. If it is exceeded, [EtcdStore] retries with fewer keys.
  private static final int READ_ANSWER_BYTES_MAX = 8 << 20;

  /// The time at which the current store operation started, by `System.nanoTime()`. An operation
  /// may send several requests, and they all compute their deadline from this time.
  static final ScopedValue<Long> OPERATION_START = ScopedValue.newInstance();

  private final KvServers servers;
  private final ReentrantLock signInLock = new ReentrantLock();
  private final Set<Attempt<?, ?>> inFlight = ConcurrentHashMap.newKeySet();
  private final Thread timeoutThread;
  private volatile @Nullable String token;
  private volatile Connection current;
  private @Nullable SslContext tls;
  private int endpointIndex;
  private boolean closed;

  EtcdCalls(KvServers servers, @Nullable SslContext tls) {
    this.servers = servers;
    this.tls = tls;
    // A random first server spreads clients across the cluster.
    this.endpointIndex = ThreadLocalRandom.current().nextInt(servers.endpoints().size());
    this.current = connectToNext();
    this.timeoutThread = Thread.ofVirtual().name("dcore-etcd-expiry").start(this::expire);
  }

  private void expire() {
    try {
      while (true) {
        Thread.sleep(EXPIRY_MILLIS);
        inFlight.forEach(Attempt::expire);
      }
    } catch (InterruptedException _) {
      inFlight.forEach(each -> each.call.cancel("the store is closed", null));
    }
  }

  /// Advances to the next server in the list, and returns a new connection to it.
  private Connection connectToNext() {
    endpointIndex = (endpointIndex + 1) % servers.endpoints().size();
    return Connection.to(servers.endpoints().get(endpointIndex), tls, () -> token);
  }

  /// Switches later calls to the next server, unless another thread has already done so.
  private synchronized void failOver(Connection failed) {
    if (!closed && failed.equals(current)) {
      renewTls();
      current = connectToNext();
      failed.retire();
    }
  }

  /// Reloads the certificates, which may have been renewed.
  private void renewTls() {
    try {
      tls = EtcdConnector.tls(servers);
    } catch (KvStoreFailed _) {
      // The files are being replaced. The next connection reads them again.
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    current.close();
    timeoutThread.interrupt();
  }

  // ----------------------------------------------------------------------------------------- calls

  /// Sends an idempotent request, with retries.
  ///
  /// @throws StatusException if the server rejects it, or the response is too large
  <Q, A> A read(MethodDescriptor<Q, A> method, Q request)
      throws KvStoreFailed, StatusException, InterruptedException {
    return await(new Attempt<>(method, request, true, operationStart()));
  }

  /// Executes a request at most once.
  ///
  /// @throws StatusException if the server rejects it
  <Q, A> A write(MethodDescriptor<Q, A> method, Q request)
      throws KvStoreFailed, StatusException, InterruptedException {
    if (System.nanoTime() - operationStart() > CALL_TIMEOUT_NANOS) {
      Status timedOut = Status.DEADLINE_EXCEEDED.withDescription(REQUEST_TIMED_OUT);
      throw new KvStoreFailed(
          ErrorCode.UNAVAILABLE, Failures.describeUnreachable(servers, timedOut));
    }
    return await(beginWrite(method, request));
  }

  /// Sends a write without blocking. Pass the result to [#await] to wait for the response.
  <Q, A> Attempt<Q, A> beginWrite(MethodDescriptor<Q, A> method, Q request) {
    return new Attempt<>(method, request, false, operationStart());
  }

  private static long operationStart() {
    return OPERATION_START.isBound() ? OPERATION_START.get() : System.nanoTime();
  }

  /// Returns the store's latest revision, which is obtained by counting the keys in `range`. The
  /// etcd user therefore needs permission to read that range.
  long revision(RangeRequest range) throws KvStoreFailed, StatusException, InterruptedException {
    return read(KVGrpc.getRangeMethod(), range.toBuilder().setCountOnly(true).build())
        .getHeader()
        .getRevision();
  }

  /// Waits for the response to a request, and retries as long as that is safe.
  <Q, A> A await(Attempt<Q, A> first) throws KvStoreFailed, StatusException, InterruptedException {
    Backoff backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX);
    for (Attempt<Q, A> attempt = first; ; attempt = attempt.retry()) {
      Status status;
      try {
        return attempt.response.get();
      } catch (ExecutionException e) {
        status = Status.fromThrowable(e.getCause());
      }
      // etcd returns this error for a request without a token. If a user is configured, the request
      // was sent during a login or before authentication was enabled, so log in and retry.
      boolean anonymous = servers.user() != null && Outcome.message(status).equals(NO_USER);
      Outcome outcome = anonymous ? Outcome.SIGNED_OUT : Outcome.of(status, attempt.sent);
      boolean tooLarge = first.idempotent && status.getCode() == Status.Code.RESOURCE_EXHAUSTED;
      if (outcome == Outcome.REFUSED || tooLarge) {
        throw status.asException();
      }
      if (outcome == Outcome.SIGNED_OUT) {
        signIn(attempt.usedToken, first.operationStart);
      } else if (status.getCode() != Status.Code.RESOURCE_EXHAUSTED) {
        failOver(attempt.connection);
      }
      if (outcome == Outcome.UNKNOWN && !first.idempotent) {
        throw new KvStoreFailed(ErrorCode.INDETERMINATE, Failures.describeUnknown(status));
      }
      if (System.nanoTime() - first.operationStart > RETRY_WINDOW_NANOS) {
        throw new KvStoreFailed(
            ErrorCode.UNAVAILABLE, Failures.describeUnreachable(servers, status));
      }
      Thread.sleep(backoff.next());
    }
  }

  /// One attempt at a request, sent to the current server.
  final class Attempt<Q, A> extends ClientStreamTracer.Factory {
    private final Connection connection = current;
    private final @Nullable String usedToken = token;
    private final long startNanos = System.nanoTime();
    private final MethodDescriptor<Q, A> method;
    private final Q request;
    private final boolean idempotent;
    private final long operationStart;
    private final ClientCall<Q, A> call;
    private final ListenableFuture<A> response;

    /// Whether any part of the request may have reached the server. It is false until gRPC has
    /// opened a stream for the request.
    private volatile boolean sent;

    /// Sends the request without waiting for the response.
    ///
    /// @param operationStart the start time of the whole operation
    private Attempt(
        MethodDescriptor<Q, A> method, Q request, boolean idempotent, long operationStart) {
      this.method = method;
      this.request = request;
      this.idempotent = idempotent;
      this.operationStart = operationStart;
      CallOptions options =
          CallOptions.DEFAULT
              .withMaxInboundMessageSize(
                  idempotent ? READ_ANSWER_BYTES_MAX : WRITE_ANSWER_BYTES_MAX)
              // The callback only wakes or starts a thread, so it can run on gRPC's I/O thread.
              .withExecutor(Runnable::run)
              .withStreamTracerFactory(this);
      // Use the root context. The caller may itself be serving a gRPC request, and this call must
      // not inherit that request's deadline.
      Context callerContext = Context.ROOT.attach();
      try {
        this.call = connection.channel().newCall(method, options);
        this.response = ClientCalls.futureUnaryCall(call, request);
      } finally {
        Context.ROOT.detach(callerContext);
      }
      inFlight.add(this);
      onCompletion(() -> inFlight.remove(this));
    }

    private Attempt<Q, A> retry() {
      return new Attempt<>(method, request, idempotent, operationStart);
    }

    /// Runs `action` when this attempt succeeds or fails. The action may run on gRPC's I/O thread,
    /// so it must not block.
    void onCompletion(Runnable action) {
      response.addListener(action, Runnable::run);
    }

    /// Cancels the call if it has timed out. The future fails only after gRPC has closed the call,
    /// so [#sent] can no longer change when the caller sees the failure.
    private void expire() {
      long now = System.nanoTime();
      if (!sent && now - startNanos > CONNECT_TIMEOUT_NANOS) {
        call.cancel("the connection attempt timed out", null);
      } else if (now - operationStart > CALL_TIMEOUT_NANOS
          || (idempotent && now - startNanos > READ_TIMEOUT_NANOS)) {
        call.cancel(REQUEST_TIMED_OUT, null);
      }
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes transport, Metadata sentHeaders) {
          sent = true;
        }
      };
    }
  }

  // --------------------------------------------------------------------------------------- sign in

  /// Obtains an auth token, if a user is configured.
  void signIn() throws KvStoreFailed, InterruptedException {
    signIn(null, System.nanoTime());
  }

  /// Logs in, unless another thread has already replaced the token.
  ///
  /// @param usedToken the token that the server rejected
  private void signIn(@Nullable String usedToken, long operationStart)
      throws KvStoreFailed, InterruptedException {
    String user = servers.user();
    if (user == null) {
      return;
    }
    String password = servers.password() == null ? "" : servers.password();
    if (!signInLock.tryLock(RETRY_WINDOW_NANOS, TimeUnit.NANOSECONDS)) {
      return;
    }
    try {
      if (Objects.equals(token, usedToken)) {
        token = null;
        AuthenticateRequest request =
            AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
        token =
            await(new Attempt<>(AuthGrpc.getAuthenticateMethod(), request, true, operationStart))
                .getToken();
      }
    } catch (StatusException e) {
      // If authentication is disabled, the credentials are not needed.
      if (!Outcome.message(e.getStatus()).equals("etcdserver: authentication is not enabled")) {
        throw new KvStoreFailed(
            ErrorCode.UNAUTHENTICATED,
            "etcd does not accept the user " + user + " or the password");
      }
    } finally {
      signInLock.unlock();
    }
  }

  // --------------------------------------------------------------------------------------- watches

  /// Opens a watch stream, which fails if its server stops responding.
  ///
  /// @return the call, which the caller can cancel
  ClientCall<WatchRequest, WatchResponse> watch(
      WatchRequest request, StreamObserver<WatchResponse> changes) {
    Connection connection = current;
    CallOptions options =
        CallOptions.DEFAULT
            .withMaxInboundMessageSize(WRITE_ANSWER_BYTES_MAX)
            .withStreamTracerFactory(new FailoverTracer(connection));
    ClientCall<WatchRequest, WatchResponse> call =
        connection.channel().newCall(WatchGrpc.getWatchMethod(), options);
    connection
        .watches()
        .run(() -> ClientCalls.asyncBidiStreamingCall(call, changes).onNext(request));
    return call;
  }

  /// Fails over when a watch stream breaks, so that the next stream goes to another server.
  private final class FailoverTracer extends ClientStreamTracer.Factory {
    private final Connection connection;

    FailoverTracer(Connection connection) {
      this.connection = connection;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamClosed(Status status) {
          if (status.getCode() == Status.Code.UNAVAILABLE) {
            failOver(connection);
          }
        }
      };
    }
  }

  /// Periodically checks that the server responds, because a watch on a hung server would wait
  /// forever. Returns when the thread is interrupted.
  ///
  /// @param key a key that the user may read
  void probe(ByteString key) {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(key).setCountOnly(true).setSerializable(true).build();
    try {
      while (true) {
        Thread.sleep(PROBE_MILLIS);
        Attempt<?, ?> attempt =
            new Attempt<>(KVGrpc.getRangeMethod(), request, true, System.nanoTime());
        try {
          var _ = attempt.response.get();
        } catch (ExecutionException e) {
          Outcome outcome = Outcome.of(Status.fromThrowable(e.getCause()), attempt.sent);
          if (outcome == Outcome.NOT_EXECUTED || outcome == Outcome.UNKNOWN) {
            failOver(attempt.connection);
          }
        }
      }
    } catch (InterruptedException _) {
      // The store is closed.
    }
  }
}

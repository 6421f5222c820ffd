package dev.dcore.node.internal.remote;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.limits.Admission;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminClient.Refused;
import dev.dcore.node.internal.base.CallFuture;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.remote.CallFrames.Call;
import dev.dcore.node.internal.remote.CallFrames.Reply;
import dev.dcore.node.internal.store.QueuedBytes;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Multiplexes all of a client's store calls over one connection to an agent (a server). The calls
/// are streamed in the body of a long-running HTTP request, which [CallStream] reads on the agent.
/// Thread-safe; only [#close] blocks.
///
/// If the connection is idle, a call is sent immediately, and a small call is written by the
/// caller's own thread. Calls that arrive during a socket write are batched into the next write.
/// Replies arrive in any order.
///
/// Writes reach the store in the order in which they were made, even across a failover. To ensure
/// this, a new connection opens only after every call on the previous one has completed or is known
/// to have had no effect. If a write's connection breaks, its outcome is unknown ("indeterminate"),
/// and it is never resent.
///
/// A proxy may limit the size of an HTTP request. Before that limit is reached, the pipeline waits
/// for the calls in flight and then starts a new request.
///
/// Futures fail with [GroupFailed], [TooManyRequests], or `IllegalStateException` after [#close].
final class CallPipeline implements AutoCloseable {
  /// The limit on calls in flight. It bounds the agent's memory for replies, and the number of
  /// writes that an agent's crash leaves indeterminate.
  static final int IN_FLIGHT_MAX = 256;

  /// The target size of a batch. Calls are added until the batch reaches this size.
  private static final int BATCH_BYTES = 64 << 10;

  /// The maximum size of a call that is written on the caller's thread. It fits into an empty
  /// socket buffer, so the write does not block.
  private static final int DIRECT_BYTES_MAX = 2 << 10;

  /// How often deadlines are checked. They are polled, because a separate timer for each call would
  /// cost as much as the call itself.
  private static final Duration TICK = Duration.ofMillis(100);

  /// How long the agent may be silent before the connection stops accepting new calls. This amounts
  /// to two missed heartbeats.
  private static final long SILENCE_NANOS = RemoteApi.HEARTBEAT.toNanos() * 5 / 2;

  /// After a failover, how long the calls in flight on the old agent may delay new calls.
  private static final long GRACE_NANOS = Duration.ofSeconds(2).toNanos();

  /// The idle timeout, after which even an unclosed client releases its connection and threads. The
  /// agent's timeout is twice as long, so the client closes first.
  private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

  /// How long [#close] waits for pending calls.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private static final String TOO_MANY = "this client has too many requests waiting for an agent";

  private static final int NOT_FOUND = 404;
  private static final int TOO_LARGE = 413;
  private static final int SERVER_ERROR = 500;
  private static final int UNAVAILABLE = 503;

  /// No caller sees this failure, so one instance serves all.
  @SuppressWarnings("StaticAssignmentOfThrowable")
  private static final GroupFailed WITHDRAWN =
      new GroupFailed(ErrorCode.TIMEOUT, "the caller has stopped waiting");

  private static final ScopedValue<Boolean> INLINE = ScopedValue.newInstance();

  private final class PendingCall {
    final Call call;
    final Duration timeout;
    final CompletableFuture<byte[]> future = new CallFuture<>(this::withdraw);
    final long submittedNanos;

    /// How long the caller waited before it withdrew the call, or -1 if it still waits.
    volatile long leftAfterNanos = -1;

    /// Whether a successful reply completes the future directly on the receiving thread.
    final boolean inline = INLINE.isBound();

    /// When the call was queued, or last sent.
    long sinceNanos;

    int attempts;

    PendingCall(Call call, Duration timeout, long nowNanos) {
      this.call = call;
      this.timeout = timeout;
      this.sinceNanos = nowNanos;
      this.submittedNanos = nowNanos;
    }

    private void withdraw() {
      leftAfterNanos = scheduler.nanoTime() - submittedNanos;
    }

    long timeoutNanos() {
      return TimeUnit.NANOSECONDS.convert(timeout);
    }

    boolean isOverdue(long nowNanos) {
      return Duration.ofNanos(nowNanos - sinceNanos).compareTo(timeout) >= 0;
    }
  }

  private final Failover failover;
  private final Scheduler scheduler;
  private final int waitingMax;
  private final QueuedBytes queuedBytes = new QueuedBytes();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition sendable = lock.newCondition();

  /// The agents that are reached through a proxy that buffers requests instead of streaming them.
  /// They are remembered because detecting such a proxy takes a second. Confined to the sending
  /// thread.
  private final Set<Address> behindBufferingProxy = new LinkedHashSet<>();

  // The calls that are queued for sending. Guarded by the lock, as is the state of each link.
  private final Deque<PendingCall> waiting = new ArrayDeque<>();
  private final Admission admission = new Admission();
  private @Nullable Link link;
  private boolean closed;

  /// Completes when the sending thread has exited.
  private CompletableFuture<Boolean> stopped = CompletableFuture.completedFuture(true);

  /// Creates a pipeline, which connects when the first call is sent.
  ///
  /// @param waitingMax the limit on queued calls; further calls fail with [TooManyRequests]
  CallPipeline(Failover failover, Scheduler scheduler, int waitingMax) {
    this.failover = failover;
    this.scheduler = scheduler;
    this.waitingMax = waitingMax;
  }

  /// Runs `call` so that the futures of its requests are completed directly on the receiving
  /// thread. Their callbacks must not block; see
  /// [dev.dcore.io.internal.platform.InlineReplies#inline].
  static <T> T inline(Supplier<T> call) {
    return ScopedValue.where(INLINE, true).call(call::get);
  }

  /// Queues a call for sending.
  ///
  /// @param timeout the time limit for waiting in the queue. The same limit applies afresh each
  ///   time the call is sent to an agent
  CompletableFuture<byte[]> send(Call call, Duration timeout) {
    if (call.body().length > CallFrames.BODY_BYTES_MAX) {
      String message =
          "the request has %s bytes; no request may exceed %s, and values have a lower limit"
              .formatted(call.body().length, CallFrames.BODY_BYTES_MAX);
      return CompletableFuture.failedFuture(new GroupFailed(ErrorCode.LIMIT_EXCEEDED, message));
    }
    PendingCall pending = new PendingCall(call, timeout, scheduler.nanoTime());
    Runnable write = () -> {};
    lock.lock();
    try {
      Exception refusal = admit(pending);
      if (refusal != null) {
        return CompletableFuture.failedFuture(refusal);
      }
      waiting.add(pending);
      if (stopped.isDone()) {
        stopped = new CompletableFuture<>();
        Thread _ = scheduler.start("dcore-client-sender", this::run);
      }
      if (link != null && link.canWriteDirectly(pending)) {
        write = link.takeDirectly();
      } else {
        sendable.signal();
      }
    } finally {
      lock.unlock();
    }
    write.run();
    return pending.future;
  }

  /// Reserves memory for a new call, or returns why it is refused.
  private @Nullable Exception admit(PendingCall pending) {
    if (closed || waiting.size() >= waitingMax) {
      return closed ? Failover.closed() : new TooManyRequests();
    }
    if (!admission.admits(pending.submittedNanos, waiting.size(), pending.timeoutNanos())) {
      return new GroupFailed(ErrorCode.OVERLOADED, Admission.REFUSAL);
    }
    int bytes = pending.call.body().length;
    if (!queuedBytes.tryAdd(bytes)) {
      return queuedBytes.refusal();
    }
    queuedBytes.releaseAfter(pending.future, bytes);
    return null;
  }

  /// Drops the calls at the head of the queue whose callers have left.
  private void dropWithdrawn() {
    while (!waiting.isEmpty() && waiting.element().leftAfterNanos >= 0) {
      fail(waiting.remove(), WITHDRAWN);
    }
  }

  /// The sending thread. It runs one connection after another, until no calls are queued.
  private void run() {
    for (List<PendingCall> first = queuedCallsOrStop();
        !first.isEmpty();
        first = queuedCallsOrStop()) {
      try {
        open(first).run();
      } catch (GroupFailed | RuntimeException e) {
        // Fail only the calls that were queued before this attempt to connect. Later calls get
        // another attempt.
        int count = first.size();
        locked(() -> failWaiting(count, e));
      }
    }
  }

  /// Returns the queued calls. If there are none, marks the sending thread as stopped.
  private List<PendingCall> queuedCallsOrStop() {
    lock.lock();
    try {
      link = null;
      if (waiting.isEmpty()) {
        stopped.complete(true);
      }
      return List.copyOf(waiting);
    } finally {
      lock.unlock();
    }
  }

  private Link open(List<PendingCall> calls) throws GroupFailed {
    try {
      return failover.open(calls.getFirst().timeout, agent -> new Link(agent, connect(agent)));
    } catch (IOException e) {
      if (e instanceof Refused refused && refused.status() == NOT_FOUND) {
        throw new GroupFailed(
            ErrorCode.UNSUPPORTED, "the agent is too old for this client: upgrade it");
      }
      // No call has been sent yet, so the failure is never indeterminate.
      ErrorCode code = ErrorCode.of(e).indeterminate() ? ErrorCode.UNAVAILABLE : ErrorCode.of(e);
      throw new GroupFailed(code, String.valueOf(e.getMessage()));
    }
  }

  private CallSocket connect(AdminClient agent) throws IOException {
    CallSocket socket = CallSocket.open(agent, behindBufferingProxy.contains(agent.address()));
    if (socket.isBuffered()) {
      behindBufferingProxy.add(agent.address());
    } else {
      behindBufferingProxy.remove(agent.address());
    }
    return socket;
  }

  private void failWaiting(int count, Exception reason) {
    for (int i = 0; i < count && !waiting.isEmpty(); i++) {
      fail(waiting.remove(), reason);
    }
  }

  /// Fails a call on another thread, because the caller's callbacks may block.
  private void fail(PendingCall pending, Exception reason) {
    scheduler.execute(() -> pending.future.completeExceptionally(reason));
  }

  private void locked(Runnable step) {
    lock.lock();
    try {
      step.run();
    } finally {
      lock.unlock();
    }
  }

  /// Stops accepting calls, and waits for pending calls to complete. Writes that are still in
  /// flight after [#CLOSE_TIMEOUT] are indeterminate.
  @Override
  public void close() {
    CompletableFuture<Boolean> ended;
    lock.lock();
    try {
      closed = true;
      ended = stopped.copy();
      sendable.signal();
    } finally {
      lock.unlock();
    }
    if (!scheduler.timeout(ended, CLOSE_TIMEOUT).exceptionally(_ -> false).join()) {
      locked(
          () -> {
            if (link != null) {
              link.abandon("the client was closed");
            }
            failWaiting(waiting.size(), Failover.closed());
          });
    }
  }

  /// One connection, with a thread that sends, one that receives, and one that checks deadlines.
  private final class Link {
    private final AdminClient agent;
    private final CallSocket socket;

    /// The calls that await a reply, by ID, in the order in which they were sent.
    private final Map<Integer, PendingCall> inFlight = new LinkedHashMap<>();

    /// The calls to resend on the next connection.
    private final List<PendingCall> toResend = new ArrayList<>();

    private final long openedNanos = scheduler.nanoTime();
    private long lastReplyNanos = openedNanos;
    private long lastSendNanos = openedNanos;

    /// When the [#GRACE_NANOS] period began. Each tick resets this to the current time until the
    /// client fails over to another agent. Ticks also keep resetting it while this agent is
    /// draining, so that a graceful shutdown can finish the calls in flight.
    private long graceStartNanos = openedNanos;

    private int lastId;

    /// The total size of the calls sent in the current HTTP request, in bytes.
    private long requestBytes;

    /// When the agent reports that it cannot reach the store, a background check decides whether to
    /// fail over. This is the future of the most recent check.
    private CompletableFuture<?> failoverCheck = CompletableFuture.completedFuture(null);

    /// Whether a caller's thread is writing its call to the socket. The sending thread waits
    /// meanwhile, to preserve the order of calls.
    private boolean callerWrites;

    /// Whether this connection has stopped accepting new calls.
    private boolean retired;

    Link(AdminClient agent, CallSocket socket) {
      this.agent = agent;
      this.socket = socket;
    }

    /// Sends calls until the connection is retired and no call is in flight.
    void run() {
      locked(() -> link = this);
      // The OS wakes a platform thread directly. A virtual thread would need two extra handoffs.
      Thread _ = Thread.ofPlatform().daemon().name("dcore-client-receiver").start(this::receive);
      scheduler.after(TICK).execute(this::tick);
      try {
        for (byte[] batch = nextBatch(); batch.length > 0; batch = nextBatch()) {
          write(batch);
        }
      } finally {
        socket.close();
      }
    }

    private void write(byte[] batch) {
      try {
        socket.send(batch);
      } catch (IOException _) {
        // Do not fail the calls here. The receiving thread may still get the agent's end-of-stream
        // frame, which shows that they can safely be resent.
        locked(() -> retired = true);
      }
    }

    /// Returns whether the caller's thread can write this call directly, without waking the sending
    /// thread. All earlier calls must have been answered, so that the socket's buffer is empty. The
    /// thread's interrupt flag must also be clear, because a channel-based socket closes when an
    /// interrupted thread writes to it.
    boolean canWriteDirectly(PendingCall next) {
      return inFlight.isEmpty()
          && waiting.size() == 1
          && !callerWrites
          && !retired
          && !socket.isBuffered()
          && failover.isAt(agent)
          && fits(next)
          && CallFrames.size(next.call) <= DIRECT_BYTES_MAX
          && !Thread.currentThread().isInterrupted();
    }

    /// Dequeues the only waiting call, and returns a task that writes it. Run the task after
    /// releasing the lock.
    Runnable takeDirectly() {
      byte[] batch = takeBatch();
      callerWrites = true;
      return () -> {
        try {
          write(batch);
        } finally {
          locked(this::onCallerWrote);
        }
      };
    }

    private void onCallerWrote() {
      callerWrites = false;
      if (retired || !waiting.isEmpty()) {
        sendable.signal();
      }
    }

    /// Waits for calls to send. Returns an empty array when this connection is finished.
    private byte[] nextBatch() {
      lock.lock();
      try {
        while (true) {
          dropWithdrawn();
          retired |= !failover.isAt(agent) || (closed && waiting.isEmpty());
          if (retired && inFlight.isEmpty()) {
            toResend.reversed().forEach(waiting::addFirst);
            return new byte[0];
          }
          boolean busy = callerWrites || (socket.isBuffered() && requestBytes > 0);
          if (retired || busy || waiting.isEmpty() || inFlight.size() >= IN_FLIGHT_MAX) {
            sendable.awaitUninterruptibly();
          } else if (!fits(waiting.element())) {
            retired = true;
          } else if (blocksOtherCalls(waiting.element())) {
            fail(waiting.remove(), new TooManyRequests());
          } else {
            return takeBatch();
          }
        }
      } finally {
        lock.unlock();
      }
    }

    /// Whether a call fits into the current HTTP request. The first call always does, because the
    /// proxy's real limit may be higher than assumed.
    private boolean fits(PendingCall next) {
      return requestBytes == 0
          || requestBytes + CallFrames.size(next.call) <= socket.requestBytesMax();
    }

    /// Returns whether the call is a long poll for watch events and the agent is behind a buffering
    /// proxy. Such a proxy allows only one batch at a time, so the poll would hold up all later
    /// calls. The pipeline fails the call, which makes its [BriefWatch] open a separate stream
    /// instead.
    private boolean blocksOtherCalls(PendingCall next) {
      return socket.isBuffered() && next.call.kind() == CallFrames.Kind.NOTICE;
    }

    private byte[] takeBatch() {
      ByteArrayOutputStream batch = new ByteArrayOutputStream();
      lastSendNanos = scheduler.nanoTime();
      while (!waiting.isEmpty()
          && inFlight.size() < IN_FLIGHT_MAX
          && batch.size() < BATCH_BYTES
          && fits(waiting.element())
          && !blocksOtherCalls(waiting.element())) {
        PendingCall next = waiting.remove();
        requestBytes += CallFrames.size(next.call);
        next.sinceNanos = lastSendNanos;
        next.attempts++;
        lastId = lastId % (CallFrames.FENCE_ID - 1) + 1;
        inFlight.put(lastId, next);
        batch.writeBytes(CallFrames.encode(lastId, next.call));
        dropWithdrawn();
      }
      return batch.toByteArray();
    }

    private void receive() {
      try {
        for (boolean more = true; more; ) {
          Reply reply = socket.receive();
          if (reply.id() == CallFrames.END) {
            more = socket.isReusable();
            locked(more ? this::onResponseEnded : this::onEnd);
          } else {
            deliver(reply);
          }
        }
      } catch (Refused e) {
        locked(() -> onRefused(e));
      } catch (IOException e) {
        String reason = e instanceof EOFException ? "it closed the connection" : e.getMessage();
        locked(() -> abandon(reason));
      }
    }

    private void deliver(Reply reply) {
      PendingCall answered;
      lock.lock();
      try {
        answered = onReply(reply);
      } finally {
        lock.unlock();
      }
      if (answered == null) {
        return;
      }
      if (answered.inline) {
        answered.future.complete(reply.body());
      } else {
        scheduler.execute(() -> answered.future.complete(reply.body()));
      }
    }

    /// Matches a reply to its call, and handles an error reply.
    ///
    /// @return the call if it has succeeded, and otherwise null
    private @Nullable PendingCall onReply(Reply reply) {
      lastReplyNanos = scheduler.nanoTime();
      PendingCall pending = inFlight.remove(reply.id());
      if (pending == null) {
        return null; // A heartbeat, or a reply that came too late.
      }
      admission.onAnswered(lastReplyNanos, waiting.size(), inFlight.size(), pending.leftAfterNanos);
      ErrorCode code = reply.code();
      if (code != null) {
        onFailed(pending, code, reply);
      }
      if (retired || !waiting.isEmpty()) {
        sendable.signal();
      }
      return code == null ? pending : null;
    }

    private void onFailed(PendingCall pending, ErrorCode code, Reply reply) {
      if (code.indeterminate() && mayRetry(pending, 0)) {
        failOver();
        toResend.add(pending);
      } else if (failover.suggestsLeaving(code)) {
        // Report the error only after the failover decision, so that the caller's retry goes to the
        // right agent.
        if (failoverCheck.isDone()) {
          failoverCheck = scheduler.supply(() -> failover.leaveAfter(code, agent));
        }
        var _ =
            failoverCheck.whenComplete(
                (_, _) -> fail(pending, new GroupFailed(code, reply.sentence())));
      } else {
        fail(pending, new GroupFailed(code, reply.sentence()));
      }
    }

    /// Handles the end of a response on a connection that can carry another request.
    private void onResponseEnded() {
      if (inFlight.isEmpty()) {
        requestBytes = 0;
        sendable.signal();
      } else {
        onEnd();
      }
    }

    private void onRefused(Refused refused) {
      if (refused.status() == TOO_LARGE) {
        String message =
            "a proxy refuses requests of %s bytes: raise its limit".formatted(requestBytes);
        inFlight
            .values()
            .forEach(each -> fail(each, new GroupFailed(ErrorCode.LIMIT_EXCEEDED, message)));
        inFlight.clear();
      }
      if (refused.status() < SERVER_ERROR || refused.status() == UNAVAILABLE) {
        onEnd(); // A persistent refusal is reported when the next connection opens.
      } else {
        abandon(refused.getMessage());
      }
    }

    /// Handles an orderly end of the stream. The agent has executed none of the unanswered calls,
    /// so they can be resent. If the agent is shutting down, it will refuse the next connection,
    /// and the client then fails over.
    private void onEnd() {
      for (PendingCall each : inFlight.values()) {
        if (each.attempts <= 2 * failover.agentCount()) {
          toResend.add(each);
        } else {
          fail(
              each,
              new GroupFailed(ErrorCode.UNAVAILABLE, agent.name() + " is not accepting calls"));
        }
      }
      inFlight.clear();
      retired = true;
      sendable.signal();
    }

    /// Gives up on all calls in flight.
    void abandon(@Nullable String reason) {
      if (!inFlight.isEmpty()) {
        failover.leave(agent);
      }
      inFlight.values().forEach(each -> resendOrFail(each, 1, reason));
      inFlight.clear();
      retired = true;
      sendable.signal();
      scheduler.execute(socket::close); // Unblocks a sender that is stuck on a full buffer.
    }

    private void resendOrFail(PendingCall pending, int extraAttempts, @Nullable String reason) {
      if (mayRetry(pending, extraAttempts)) {
        toResend.add(pending);
        return;
      }
      ErrorCode code =
          pending.call.kind().writes() ? ErrorCode.INDETERMINATE : ErrorCode.UNAVAILABLE;
      fail(
          pending,
          new GroupFailed(code, "the agent " + agent.name() + " does not answer: " + reason));
    }

    /// Returns whether a call may be resent. Only reads are retried, once per agent.
    ///
    /// @param extraAttempts the number of additional attempts to allow. It is 1 after a broken
    ///   connection, because the same agent may have restarted and is worth trying again
    private boolean mayRetry(PendingCall pending, int extraAttempts) {
      boolean read = !pending.call.kind().writes();
      return read && !closed && pending.attempts < failover.agentCount() + extraAttempts;
    }

    private void failOver() {
      failover.leave(agent);
      retired = true;
    }

    private void tick() {
      boolean recentlyUsed;
      lock.lock();
      try {
        if (link != this) {
          return;
        }
        long now = scheduler.nanoTime();
        recentlyUsed = now - lastSendNanos < 2 * TICK.toNanos();
        checkDeadlines(now);
        sendable.signal();
      } finally {
        lock.unlock();
      }
      scheduler.after(TICK).execute(this::tick);
      if (recentlyUsed) {
        failover.avoidDraining();
      }
    }

    private void checkDeadlines(long now) {
      for (var each = inFlight.values().iterator(); each.hasNext(); ) {
        PendingCall pending = each.next();
        if (pending.isOverdue(now)) {
          each.remove();
          failOver();
          resendOrFail(pending, 0, "the call timed out");
        }
      }
      while (!waiting.isEmpty()
          && waiting.element().isOverdue(now)
          && waiting.element().timeout.compareTo(Duration.ofNanos(now - openedNanos)) <= 0
          && !retired) {
        admission.onExpired(now, waiting.size(), waiting.element().timeoutNanos());
        fail(waiting.remove(), new GroupFailed(ErrorCode.OVERLOADED, TOO_MANY));
      }
      retired |= now - lastReplyNanos > SILENCE_NANOS;
      retired |= inFlight.isEmpty() && now - lastSendNanos > IDLE_NANOS;
      if (failover.isAt(agent) || failover.isDraining(agent)) {
        graceStartNanos = now;
      }
      boolean delaysNewCalls =
          now - graceStartNanos > GRACE_NANOS && !(waiting.isEmpty() && toResend.isEmpty());
      // Close a retired connection once it is empty. Abandon calls in flight only if they have held
      // up other calls for the whole grace period.
      if (inFlight.isEmpty() ? retired : delaysNewCalls) {
        abandon("the client has failed over to another agent");
      }
    }
  }
}

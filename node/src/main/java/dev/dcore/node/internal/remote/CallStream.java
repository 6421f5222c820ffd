package dev.dcore.node.internal.remote;

import dev.dcore.io.http.BodyParts;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.node.internal.audit.Actor;
import dev.dcore.node.internal.audit.AuditEntry;
import dev.dcore.node.internal.audit.AuditLog;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.CallbackQueue;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.remote.CallFrames.Call;
import dev.dcore.node.internal.remote.CallFrames.Numbered;
import dev.dcore.node.internal.remote.CallFrames.Reply;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The server's end of one client's [CallPipeline]. It submits the client's calls to the store in
/// order, without waiting for their results, and writes the replies in batches.
///
/// Small calls are handled entirely on the HTTP server's event loop. Work that may block goes to a
/// reader thread and a writer thread. The event loop submits calls only while the reader thread has
/// none left to submit, so calls are never reordered.
///
/// A large call must first reserve memory from a budget that all streams share ([CallRoom]). For
/// backpressure, reading pauses while that budget is exhausted or the client has [#CALLS_MAX] calls
/// pending. The client's access token is checked again for each batch of calls.
final class CallStream {
  /// The maximum number of pending calls per stream. It exceeds the client's own in-flight limit,
  /// because the agent counts a call until the write of its reply has completed.
  static final int CALLS_MAX = 2 * CallPipeline.IN_FLIGHT_MAX;

  /// A call needs no memory reservation if the call and its expected reply together fit in this
  /// size.
  private static final int SMALL_BYTES = 16 << 10;

  /// The most memory that one stream may reserve. The quota keeps a client that stops reading from
  /// starving other clients.
  private static final int STREAM_QUOTA_BYTES = 4 << 20;

  /// A stream is *backlogged* when its unwritten replies exceed this size. It then treats a result
  /// that is much larger than its memory reservation as follows:
  ///
  /// - A read's result is discarded. The read runs again once enough memory has been reserved.
  /// - A write must not run twice, so its result is charged to an emergency budget (`overdraft`).
  ///   If that budget is exhausted, the client gets an error instead of the result.
  private static final int BACKLOG_BYTES = 2 << 20;

  /// The initial estimate of a reply's size, which assumes a large value.
  private static final int INITIAL_REPLY_BYTES = 256 << 10;

  /// The maximum number of bytes that the event loop writes at once. It is small because the socket
  /// copies the bytes, and no memory budget covers that copy. It still holds the replies to a few
  /// dozen small calls, which would otherwise take two more thread switches.
  private static final int LOOP_WRITE_BYTES_MAX = 8 << 10;

  private static final String CUT_OFF = "the connection broke while the call was running";

  private final NodeContext context;
  private final StoreCalls calls;
  private final Server server;
  private final Request request;
  private final BodyParts body;
  private final Pass pass;
  private final CallAudit audit;
  private final LeaseReadAhead readAhead;
  private final CallRoom memoryBudget;
  private final CallRoom overdraft;
  private final Semaphore streamQuota = new Semaphore(STREAM_QUOTA_BYTES, true);
  private final StoreCalls.LeaseReader leaseReader = this::readLeaseKeys;
  private final CountDownLatch ended = new CountDownLatch(1);

  /// Runs the completion callbacks on the event loop, for the calls that the event loop submitted.
  private final CallbackQueue loopCallbacks = new CallbackQueue(this::completeOnLoop);

  /// The bytes that the reader has received and not yet submitted. Confined to the reader.
  private int unsubmittedBytes;

  /// The fence that has arrived for the next call.
  private volatile Fence nextFence = Fence.NONE;

  /// The batch that the reader received last. Confined to the reader.
  private byte[] lastBatch = new byte[0];

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition writable = lock.newCondition();
  private final Condition readable = lock.newCondition();

  // The unwritten replies. They and the fields below are guarded by the lock.
  private Replies replies = new Replies();

  /// The number of calls in flight in the store.
  private int running;

  /// The number of pending calls: those in `running`, plus those whose replies are not written yet.
  private int pendingCalls;

  /// The estimated size of the next reply: a decaying maximum of recent sizes.
  private int estimatedReplyBytes = INITIAL_REPLY_BYTES;

  private boolean ending;

  /// Whether the event loop or the writer thread is writing. Each checks for more replies
  /// afterwards.
  private boolean writing;

  /// A batch of replies, and the reservations to release once it is written.
  private static final class Replies {
    final ByteArrayOutputStream frames = new ByteArrayOutputStream();
    int calls;
    int reservedBytes;
    int overdraftBytes;
  }

  /// Authenticates the client, and creates its stream.
  ///
  /// @param memoryBudget the shared budget for large calls
  /// @param overdraft the shared emergency budget for unexpectedly large replies to writes
  CallStream(
      NodeContext context,
      StoreCalls calls,
      Server server,
      Request request,
      CallRoom memoryBudget,
      CallRoom overdraft,
      AuditLog log)
      throws RequestRefused {
    this.context = context;
    this.calls = calls;
    this.readAhead = new LeaseReadAhead(calls);
    this.server = server;
    this.request = request;
    this.body = request.bodyParts();
    this.memoryBudget = memoryBudget;
    this.overdraft = overdraft;
    this.pass = server.authenticate(request).pass();
    this.audit = new CallAudit(log, Actor.of(request, Actor.Via.CLIENT, pass.name(), pass.role()));
  }

  /// Writes replies until the stream has ended, or the client is gone.
  void run(OutputStream out) throws IOException, InterruptedException {
    try {
      // Start the response before reading any calls. The HTTP server can still reject the stream at
      // this point, and a rejected stream must not have executed anything.
      out.flush();
      Thread _ = context.scheduler().start("dcore-calls", this::read);
      var _ = context.scheduler().upkeep().after(RemoteApi.HEARTBEAT, this::sendHeartbeat);
      while (write(out)) {
        // One batch at a time.
      }
    } finally {
      lock.lock();
      try {
        ending = true;
        ended.countDown();
        release(takeReplies());
      } finally {
        lock.unlock();
      }
    }
  }

  /// Stops accepting calls, and waits until the replies to all accepted calls have been sent.
  void finish() throws InterruptedException {
    end();
    ended.await();
  }

  private void end() {
    lock.lock();
    try {
      ending = true;
      writable.signal();
      readable.signal();
    } finally {
      lock.unlock();
    }
  }

  // -------------------------------------------------------------------------------------- reading

  private void read() {
    DataInputStream in = CallFrames.joined(this::nextBatch);
    try {
      while (readAndSubmit(in)) {
        // One call at a time.
      }
    } catch (IOException _) {
      // The body has ended or is malformed, or the token is no longer valid.
    } finally {
      end();
    }
  }

  private byte[] nextBatch() throws IOException {
    try {
      byte[] batch = unsubmittedBytes == 0 ? body.take(this::submitOnLoop) : body.take();
      requireSamePass();
      unsubmittedBytes += batch.length;
      lastBatch = batch;
      return batch;
    } catch (RequestRefused e) {
      if (AuditEntry.isDenial(e.code())) {
        audit.onRefused(e.code());
      }
      throw new IOException(e.sentence(), e);
    } catch (InterruptedException _) {
      throw new InterruptedIOException();
    }
  }

  /// Checks that the token is still valid and grants the same rights (the same `Pass`). Only the
  /// first authentication of a token can block, so this is safe on the event loop.
  private void requireSamePass() throws IOException, RequestRefused {
    if (!server.authenticate(request).pass().equals(pass)) {
      throw new IOException(AccessMachine.WITHDRAWN);
    }
  }

  /// Submits calls on the event loop, and stops at the first call that is incomplete or would
  /// block.
  ///
  /// @return the number of bytes consumed from the batch
  private int submitOnLoop(byte[] batch) {
    StoreCalls nonBlocking = calls.nonBlocking();
    if (nonBlocking == null) {
      return 0;
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(batch));
    int taken = 0;
    try {
      requireSamePass();
      while (in.available() >= Integer.BYTES) {
        int length = CallFrames.callLength(in);
        if (length > in.available() || !trySubmit(nonBlocking, CallFrames.call(in, length))) {
          break;
        }
        taken += Integer.BYTES + length;
      }
    } catch (IOException | RequestRefused _) {
      // The reader thread will hit the same failure, and end the stream.
    }
    return taken;
  }

  /// Returns whether the call is a fence, and keeps that for the next call.
  private boolean takeFence(Call call) throws IOException {
    boolean isFence = call.kind() == CallFrames.Kind.FENCE;
    if (isFence) {
      nextFence = CallFrames.fence(call);
    }
    return isFence;
  }

  private boolean trySubmit(StoreCalls nonBlocking, Numbered next) throws IOException {
    if (takeFence(next.call())) {
      return true;
    }
    if (mayHaveToWait(next.call()) || !admit()) {
      return false;
    }
    try {
      loopCallbacks.run(() -> submit(nonBlocking, next.id(), next.call().under(nextFence), 0));
      nextFence = Fence.NONE;
      return true;
    } catch (StoreCalls.WouldBlock _) {
      undoAdmission();
      return false;
    }
  }

  private boolean mayHaveToWait(Call call) {
    lock.lock();
    try {
      return pendingCalls >= CALLS_MAX || CallFrames.size(call) + estimatedReplyBytes > SMALL_BYTES;
    } finally {
      lock.unlock();
    }
  }

  /// Runs completion callbacks on the event loop. Requests that the callbacks start, such as the
  /// next step of a watch, also complete on the loop. Once the HTTP port has closed, the callbacks
  /// run on another thread instead, because writes must still be audited.
  private void completeOnLoop(Runnable callbacks) {
    if (!body.later(() -> loopCallbacks.run(callbacks))) {
      context.scheduler().execute(callbacks);
    }
  }

  /// Reads and submits one call.
  ///
  /// @return false if the stream accepts no more calls
  private boolean readAndSubmit(DataInputStream in) throws IOException {
    int length = CallFrames.callLength(in);
    int reservedBytes = awaitCapacity(length);
    Numbered next = null;
    try {
      Numbered read = CallFrames.call(in, length);
      if (takeFence(read.call())) {
        unsubmittedBytes -= Integer.BYTES + length;
        return true;
      }
      next = admit() ? read : null;
    } finally {
      if (next == null) {
        free(reservedBytes);
      }
    }
    if (next != null) {
      unsubmittedBytes -= Integer.BYTES + length;
      submit(calls, next.id(), next.call().under(nextFence), reservedBytes);
      nextFence = Fence.NONE;
    }
    return next != null;
  }

  /// Waits until the stream may accept a call of this length, and reserves memory if the call is
  /// large.
  ///
  /// @return the number of bytes reserved for the call
  private int awaitCapacity(int length) {
    int bytes;
    lock.lock();
    try {
      while (pendingCalls >= CALLS_MAX && !ending) {
        readable.awaitUninterruptibly();
      }
      bytes = length + Math.min(estimatedReplyBytes, CallFrames.BODY_BYTES_MAX);
    } finally {
      lock.unlock();
    }
    if (bytes <= SMALL_BYTES) {
      return 0;
    }
    reserve(bytes);
    return bytes;
  }

  private void reserve(int bytes) {
    streamQuota.acquireUninterruptibly(bytes);
    memoryBudget.acquire(bytes);
  }

  private void free(int bytes) {
    memoryBudget.release(bytes);
    streamQuota.release(bytes);
  }

  private boolean admit() {
    Phase phase = context.phase();
    boolean leaving = phase == Phase.LEAVING || phase == Phase.DOWN;
    lock.lock();
    try {
      if (ending || leaving) {
        return false;
      }
      running++;
      pendingCalls++;
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void undoAdmission() {
    lock.lock();
    try {
      running--;
      pendingCalls--;
      startWrite();
    } finally {
      lock.unlock();
    }
  }

  private void submit(StoreCalls store, int id, Call call, int reservedBytes) {
    if (call.kind() == CallFrames.Kind.NOTICE) {
      // This call is a long poll for the next update of a watch. It must not hold a reservation
      // while it waits. The write that would cause the update may need that memory, and the two
      // would deadlock. If the update turns out to be large, the poll is rerun like any other read.
      free(reservedBytes);
      execute(store, id, call, 0, true);
      return;
    }
    execute(store, id, call, reservedBytes, !call.kind().writes());
  }

  private void execute(StoreCalls store, int id, Call call, int reservedBytes, boolean mayRerun) {
    var _ =
        store
            .submit(pass, call, leaseReader, keys -> audit.onRevoking(call, keys))
            .whenComplete(
                (answer, failure) -> {
                  if (failure != null) {
                    onEnded(call, replyTo(id, call, failure), reservedBytes);
                  } else if (body.isAborted() && calls.undo(call, answer)) {
                    // The client may still be reading, and must not get what is being reverted.
                    onEnded(call, new Reply(id, ErrorCode.INDETERMINATE, CUT_OFF), reservedBytes);
                  } else if (answer.length <= reservedBytes + SMALL_BYTES || !isBacklogged()) {
                    onEnded(call, new Reply(id, null, answer), reservedBytes);
                  } else if (call.kind().writes()) {
                    onLargeWriteResult(id, call, answer, reservedBytes);
                  } else if (mayRerun) {
                    rerunWithMoreMemory(
                        id, call, reservedBytes, Math.min(answer.length, STREAM_QUOTA_BYTES));
                  } else {
                    onEnded(call, new Reply(id, null, answer), reservedBytes);
                  }
                });
  }

  private CompletableFuture<List<byte[]>> readLeaseKeys(long lease) {
    var following =
        new ByteArrayInputStream(lastBatch, lastBatch.length - unsubmittedBytes, unsubmittedBytes);
    return readAhead.keysOf(lease, new DataInputStream(following));
  }

  private void raiseSizeEstimate(byte[] answer) {
    lock.lock();
    try {
      estimatedReplyBytes = Math.max(answer.length, estimatedReplyBytes);
    } finally {
      lock.unlock();
    }
  }

  private boolean isBacklogged() {
    lock.lock();
    try {
      return replies.frames.size() > BACKLOG_BYTES;
    } finally {
      lock.unlock();
    }
  }

  private void onLargeWriteResult(int id, Call call, byte[] answer, int reservedBytes) {
    String reason = "too many large responses are waiting to be sent to clients";
    if (overdraft.tryAcquire(answer.length)) {
      onEnded(call, new Reply(id, null, answer), reservedBytes, answer.length);
    } else if (StoreCalls.changedNothing(call, answer)) {
      onEnded(call, new Reply(id, ErrorCode.OVERLOADED, reason + "; try again"), reservedBytes);
    } else {
      boolean _ = calls.undo(call, answer);
      String message = "the write was executed, but its answer was dropped: " + reason;
      onEnded(call, new Reply(id, ErrorCode.INDETERMINATE, message), reservedBytes);
    }
    raiseSizeEstimate(answer);
  }

  private void rerunWithMoreMemory(int id, Call read, int heldBytes, int neededBytes) {
    free(heldBytes);
    context
        .scheduler()
        .execute(
            () -> {
              reserve(neededBytes);
              execute(calls, id, read, neededBytes, false);
            });
  }

  /// Converts a failure to a reply. A write that was in flight when the store closed is reported as
  /// indeterminate.
  ///
  /// @return the reply, or null if a read failed because the store is closed. The stream then ends,
  ///   and the client can resend the read to another agent.
  private static @Nullable Reply replyTo(int id, Call call, Throwable failure) {
    Throwable cause = Failures.causeOf(failure);
    boolean closed = cause instanceof IllegalStateException && !(cause instanceof Coded);
    return closed && !call.kind().writes()
        ? null
        : new Reply(id, ErrorCode.of(cause), Failures.lineOf(cause));
  }

  // -------------------------------------------------------------------------------------- writing

  private void onEnded(Call call, @Nullable Reply reply, int reservedBytes) {
    onEnded(call, reply, reservedBytes, 0);
  }

  private void onEnded(Call call, @Nullable Reply reply, int reservedBytes, int overdraftBytes) {
    if (reply != null) {
      audit.onEnded(call, reply);
    }
    byte[] frame = reply == null ? new byte[0] : CallFrames.encode(reply);
    lock.lock();
    try {
      running--;
      ending |= reply == null;
      estimatedReplyBytes = Math.max(frame.length, estimatedReplyBytes / 2);
      replies.frames.writeBytes(frame);
      replies.calls++;
      replies.reservedBytes += reservedBytes;
      replies.overdraftBytes += overdraftBytes;
      if (ended.getCount() == 0) {
        release(takeReplies());
      }
      startWrite();
    } finally {
      lock.unlock();
    }
  }

  private void sendHeartbeat() {
    lock.lock();
    try {
      if (ended.getCount() > 0) {
        replies.frames.writeBytes(CallFrames.encode(Reply.signal(CallFrames.HEARTBEAT)));
        startWrite();
        var _ = context.scheduler().upkeep().after(RemoteApi.HEARTBEAT, this::sendHeartbeat);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Hands the replies to the event loop or the writer thread. The caller must hold the lock.
  private void startWrite() {
    if (!writing && hasOutput()) {
      writing = loopMayWrite() && body.later(this::writeOnLoop);
      if (!writing) {
        writable.signal();
      }
    }
  }

  private boolean hasOutput() {
    return replies.frames.size() > 0 || (ending && running == 0);
  }

  private boolean loopMayWrite() {
    return !ending && replies.frames.size() <= LOOP_WRITE_BYTES_MAX;
  }

  private void writeOnLoop() {
    Replies taken;
    lock.lock();
    try {
      if (!loopMayWrite()) {
        writing = false;
        startWrite();
        return;
      }
      taken = takeReplies();
    } finally {
      lock.unlock();
    }
    body.reply(taken.frames.toByteArray(), () -> onWritten(taken));
  }

  /// Waits for replies, and writes one batch of them on the writer thread.
  ///
  /// @return false if that was the last batch of the stream
  private boolean write(OutputStream out) throws IOException, InterruptedException {
    Replies taken;
    boolean last;
    lock.lock();
    try {
      while (writing || !hasOutput()) {
        writable.await();
      }
      writing = true;
      last = ending && running == 0;
      taken = takeReplies();
    } finally {
      lock.unlock();
    }
    try {
      taken.frames.writeTo(out);
      if (last) {
        out.write(CallFrames.encode(Reply.signal(CallFrames.END)));
      }
      out.flush();
    } catch (IOException | RuntimeException | Error e) {
      release(taken); // Keeps `writing` set: nothing may follow a partial frame.
      throw e;
    }
    onWritten(taken);
    return !last;
  }

  private void onWritten(Replies written) {
    release(written);
    lock.lock();
    try {
      writing = false;
      startWrite();
    } finally {
      lock.unlock();
    }
  }

  private Replies takeReplies() {
    Replies taken = replies;
    replies = new Replies();
    return taken;
  }

  private void release(Replies written) {
    free(written.reservedBytes);
    overdraft.release(written.overdraftBytes);
    lock.lock();
    try {
      pendingCalls -= written.calls;
      readable.signal();
    } finally {
      lock.unlock();
    }
  }
}

package dev.dcore.sim.consensus;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.sim.history.KeyValueModel;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A simulated client of the Raft store. It has one operation in flight at a time, and follows
/// redirects to the leader. A client with a session retries a command until some leader answers. A
/// client without a session never retries a command that may have been executed, and records the
/// outcome as unknown.
final class RaftClient {
  private static final long THINK_MEAN_NANOS = Duration.ofMillis(200).toNanos();
  private static final long RETRY_NANOS = Duration.ofMillis(60).toNanos();
  private static final long REDIRECT_NANOS = Duration.ofMillis(1).toNanos();
  private static final long TIMEOUT_MIN_NANOS = Duration.ofMillis(300).toNanos();
  private static final long TIMEOUT_MAX_NANOS = Duration.ofSeconds(3).toNanos();

  /// Some requests use this higher bound for their timeout, so that they are still waiting when a
  /// paused node resumes.
  private static final long LONG_TIMEOUT_NANOS = Duration.ofSeconds(8).toNanos();

  /// Percentages of the operations. The rest are puts.
  private static final int GETS = 30;

  private static final int STALE_GETS = 8;
  private static final int DELETES = 6;
  private static final int COMPARISONS = 26;

  /// An operation in flight.
  ///
  /// @param input the key-value operation, or null if the call opens a session
  private record Call(
      KeyValueModel.@Nullable Input input, boolean stale, long sequence, long invokedNanos) {}

  private final RaftWorkload workload;
  private final int number;
  private final boolean usesSession;
  private final int keys;
  private final Choice think;
  private final Choice kind;
  private final Choice key;
  private final Choice node;
  private final Choice timeout;
  private final Choice nonce;
  private final Choice lag;
  private int target;
  private SessionId session = SessionId.NONE;
  private long sequence;

  /// The lowest sequence number whose result the server must still keep for this session. It
  /// deliberately trails `sequence` by up to three commands.
  private long firstIncomplete = 1;

  private long valueCounter;

  /// The value that the last read returned. The next compare-and-set expects it.
  private @Nullable String lastReadValue;

  private @Nullable Call call;

  /// The id of the request in flight, or 0.
  private long pendingRequestId;

  /// The cluster's commit index when the last request was sent.
  private long commitIndexAtRequest;

  private long acknowledgedNanos = -1;

  /// Creates an idle client. Clients are numbered from 0.
  RaftClient(RaftWorkload workload, int number, boolean usesSession, int keys, Choices choices) {
    this.workload = workload;
    this.number = number;
    this.usesSession = usesSession;
    this.keys = keys;
    this.think = choices.choice("think");
    this.kind = choices.choice("kind");
    this.key = choices.choice("key");
    this.node = choices.choice("node");
    this.timeout = choices.choice("patience");
    this.nonce = choices.choice("nonce");
    this.lag = choices.choice("incomplete-lag");
  }

  void begin() {
    target = node.below(workload.nodes());
    scheduleNext();
  }

  /// Returns when this client invoked its last acknowledged write, or -1 if there is none.
  long acknowledgedNanos() {
    return acknowledgedNanos;
  }

  boolean idle() {
    return call == null;
  }

  int number() {
    return number;
  }

  /// The sequence number of the session's last command.
  long sequence() {
    return sequence;
  }

  /// Gives up the operation in flight, whose outcome stays unknown.
  void abandon() {
    Call currentCall = call;
    if (currentCall != null) {
      call = null;
      pendingRequestId = 0;
      workload.recordUnknown(number, currentCall.input, currentCall.invokedNanos);
    }
  }

  private void scheduleNext() {
    workload.in(think.exponential(THINK_MEAN_NANOS), this::next);
  }

  private void next() {
    if (!workload.isRunning()) {
      return;
    }
    long now = workload.nowNanos();
    if (usesSession && session.equals(SessionId.NONE)) {
      call = new Call(null, false, 0, now);
    } else {
      int percentile = kind.below(100);
      String name = "k" + key.below(keys);
      String value = "c" + number + "-" + ++valueCounter;
      boolean reads = percentile < GETS + STALE_GETS;
      KeyValueModel.Input input;
      if (reads) {
        input = new KeyValueModel.Input.Get(name);
      } else if (percentile < GETS + STALE_GETS + DELETES) {
        input = new KeyValueModel.Input.Delete(name);
      } else if (percentile < GETS + STALE_GETS + DELETES + COMPARISONS) {
        input = new KeyValueModel.Input.CompareAndSet(name, lastReadValue, value);
      } else {
        input = new KeyValueModel.Input.Put(name, value);
      }
      call =
          new Call(input, reads && percentile >= GETS, usesSession && !reads ? ++sequence : 0, now);
      if (call.sequence > 0) {
        firstIncomplete = Math.max(firstIncomplete, sequence - lag.below(4));
      }
    }
    attempt();
  }

  private void attempt() {
    Call currentCall = call;
    if (currentCall == null) {
      return;
    }
    SimProcess process = workload.process(target);
    if (!workload.running(process)) {
      retryElsewhere(RETRY_NANOS);
      return;
    }
    commitIndexAtRequest = workload.committed();
    long requestId =
        workload.ask(
            process,
            new GroupRequest.Call(callOf(currentCall)),
            (answeredId, answer) -> onAnswer(process, answeredId, answer));
    pendingRequestId = requestId;
    long timeoutMaxNanos = timeout.chance(0.2) ? LONG_TIMEOUT_NANOS : TIMEOUT_MAX_NANOS;
    workload.in(
        timeout.between(TIMEOUT_MIN_NANOS, timeoutMaxNanos),
        () -> {
          if (pendingRequestId == requestId) {
            onUnknown();
          }
        });
  }

  private ClientCall callOf(Call currentCall) {
    KeyValueModel.Input input = currentCall.input;
    if (input == null) {
      return new ClientCall.Write(new Operation.OpenSession(nonce.bits()));
    }
    if (input instanceof KeyValueModel.Input.Get) {
      return new ClientCall.Query(KvCalls.question(input.key()), !currentCall.stale);
    }
    Operation operation =
        currentCall.sequence == 0
            ? Operation.Execute.once(KvCalls.command(input, null))
            : new Operation.Execute(
                session,
                currentCall.sequence,
                firstIncomplete,
                KvCalls.command(input, counter(number, currentCall.sequence)));
    return new ClientCall.Write(operation);
  }

  /// Returns the key whose version counts how many times a command was executed.
  static String counter(int client, long sequence) {
    return String.format("n%02d/%06d", client, sequence);
  }

  /// Handles a node's response, unless it belongs to an earlier attempt.
  private void onAnswer(SimProcess process, long answeredId, GroupAnswer answer) {
    Call currentCall = call;
    if (currentCall == null || answeredId != pendingRequestId) {
      return;
    }
    pendingRequestId = 0;
    if (!(answer instanceof GroupAnswer.Replied(ClientReply reply))) {
      workload.violate("client " + number + " gets an unexpected answer: " + answer);
      return;
    }
    switch (reply) {
      case ClientReply.Written(Applied applied) -> onWritten(currentCall, applied);
      case ClientReply.Answered(long position, byte[] result) -> {
        KeyValueModel.Output.Found found = KvCalls.found(result);
        lastReadValue = found.value();
        workload.checkRead(process, position, String.valueOf(key(currentCall)), found);
        if (!currentCall.stale) {
          // Check that the read reflects everything that was committed before it was sent.
          workload.checkFreshness(process, position, commitIndexAtRequest);
        }
        if (currentCall.stale || currentCall.input == null) {
          finish();
        } else {
          done(currentCall, found);
        }
      }
      case ClientReply.NotLeader(var _, String _, NodeId leader) -> {
        int hinted = workload.indexOf(leader);
        if (hinted >= 0 && hinted != target) {
          target = hinted;
          workload.in(REDIRECT_NANOS, this::attempt);
        } else {
          retryElsewhere(RETRY_NANOS);
        }
      }
      case ClientReply.Rejected _, ClientReply.Stopped _ -> retryElsewhere(RETRY_NANOS);
      case ClientReply.Indeterminate _ -> onUnknown();
    }
  }

  private static @Nullable String key(Call currentCall) {
    return currentCall.input == null ? null : currentCall.input.key();
  }

  private void onWritten(Call currentCall, Applied applied) {
    workload.checkAcknowledged(applied);
    KeyValueModel.Input input = currentCall.input;
    if (input == null) {
      if (applied instanceof Applied.Opened(long _, SessionId opened)) {
        session = opened;
        acknowledgedNanos = currentCall.invokedNanos;
        finish();
      } else {
        workload.violate("opening a session returned " + applied);
      }
      return;
    }
    KeyValueModel.Output output = KvCalls.output(input, applied);
    if (output == null) {
      workload.violate(
          "client "
              + number
              + " got an unexpected result for command "
              + currentCall.sequence
              + ": "
              + applied);
      finish();
      return;
    }
    acknowledgedNanos = currentCall.invokedNanos;
    done(currentCall, output);
  }

  /// Handles a timeout or an indeterminate reply: retries if that is safe.
  private void onUnknown() {
    Call currentCall = call;
    if (currentCall == null) {
      return;
    }
    pendingRequestId = 0;
    boolean repeatable =
        currentCall.input == null
            || currentCall.input instanceof KeyValueModel.Input.Get
            || currentCall.sequence > 0;
    if (repeatable) {
      retryElsewhere(REDIRECT_NANOS);
    } else {
      target = node.below(workload.nodes());
      workload.recordUnknown(number, currentCall.input, currentCall.invokedNanos);
      finish();
    }
  }

  private void done(Call currentCall, KeyValueModel.Output output) {
    workload.recordResult(number, currentCall.input, output, currentCall.invokedNanos);
    finish();
  }

  private void finish() {
    call = null;
    scheduleNext();
  }

  private void retryElsewhere(long afterNanos) {
    target = node.below(workload.nodes());
    workload.in(afterNanos, this::attempt);
  }
}

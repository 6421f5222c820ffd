package dev.dcore.postgres.relay;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.postgres.server.Backend;
import dev.dcore.postgres.server.Backend.State;
import dev.dcore.sim.explain.spans.SessionSpans;
import dev.dcore.sim.explain.tracing.Waits;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// One connection between a simulated client and a real PostgreSQL backend process. The backend
/// runs only when [Relay] schedules this session; each such run is called a *turn*.
///
/// As in any PostgreSQL server, the backend notices a disconnect only when it next reads from the
/// client, unless `client_connection_check_interval` is set. So a statement that is waiting for a
/// lock may still commit after its client is gone.
final class Session {
  // Request codes that a client may send instead of a startup message, to cancel a statement or to
  // ask for encryption. These requests do not start a backend.
  private static final int CANCEL = 80_877_102;
  private static final int TLS = 80_877_103;
  private static final int GSS = 80_877_104;

  private static final int SIGINT = 2;
  private static final long NEVER = Long.MAX_VALUE;

  // The bounds of the random delay before a turn. Most delays are short, but a few are longer than
  // a round trip, as on a busy server.
  private static final long STEP_MICROS_MIN = 10;
  private static final long STEP_MICROS_MAX = 200;
  private static final long SLOW_STEP_MICROS_MAX = 5_000;
  private static final double SLOW_STEP_PROBABILITY = 0.05;

  /// The share of statements that other sessions can overtake between rows.
  private static final double ROW_YIELD_PROBABILITY = 0.5;

  final int pid;
  final Client client;
  private final Database database;
  private final Relay relay;
  private final SessionSpans spans;
  private final Transcript transcript;
  private final long seed;
  private final Choice slow;
  private final Choice delay;
  private final Choice rows;
  private final WorkLimit workLimit;
  private int statementCount;

  /// Null until the client has sent its startup message.
  private @Nullable Backend backend;

  private Backend.@Nullable LockWait lockWait;
  private State state = State.READING;

  /// The signals to deliver in the next turn, with one bit per signal number.
  private long signals;

  private long nextTurnMicros = NEVER;

  /// When the backend's current wait times out.
  private long deadlineMicros = NEVER;

  /// Whether the backend has committed a write since its last reply.
  private boolean unreportedCommit;

  Session(Database database, Client client, Relay relay) {
    int number = database.nextSession();
    this.pid = Backend.PID_BASE + number;
    this.database = database;
    this.client = client;
    this.relay = relay;
    String name = database.realServer.hostOf(client.address) + " #" + number;
    this.spans = Waits.session(database.realServer, client.address, name);
    this.transcript =
        new Transcript(
            spans, line -> database.realServer.show(name + ": " + line), database::review);
    this.workLimit = new WorkLimit(database.realServer, transcript);
    Choices sessionChoices = database.realServer.choices().of("session-" + number);
    this.seed = sessionChoices.choice("random").bits() + number;
    this.slow = sessionChoices.choice("slow");
    this.delay = sessionChoices.choice("delay");
    this.rows = sessionChoices.choice("rows");
  }

  void onSignal(int number) {
    if (backend != null) {
      signals |= 1L << number;
    }
  }

  /// Picks a random time for the next turn, if the session has become runnable.
  void schedule(long nowMicros) {
    boolean runnable =
        state == State.RUNNABLE
            || signals != 0
            || hasInput()
            || isAtEndOfInput()
            || deadlineMicros <= nowMicros;
    if (runnable && state != State.EXITED && nextTurnMicros == NEVER) {
      long maxDelayMicros =
          slow.chance(SLOW_STEP_PROBABILITY) ? SLOW_STEP_MICROS_MAX : STEP_MICROS_MAX;
      nextTurnMicros = nowMicros + delay.between(STEP_MICROS_MIN, maxDelayMicros);
    }
  }

  long dueMicros() {
    return nextTurnMicros != NEVER ? nextTurnMicros : deadlineMicros;
  }

  boolean hasBackend() {
    return backend != null && state != State.EXITED;
  }

  /// Whether the backend has exited and all output is sent. If so, this also closes the socket.
  boolean hasEnded() {
    return state == State.EXITED && client.tryClose();
  }

  void takeTurn() {
    nextTurnMicros = NEVER;
    if (backend != null) {
      runNextStatement(backend);
    } else if (hasInput()) {
      onStartup(client.input.next(false));
    } else {
      state = State.EXITED;
    }
    if (state == State.EXITED) {
      transcript.onExit();
    }
  }

  /// If a lock has several holders, its waiter is not woken when the first releases it.
  void afterTurnOf(Session other) {
    if (backend != null && lockWait != null && lockWait.blockerPid() == other.pid && signals == 0) {
      observe(database.realServer.call(backend::inspectLockWait));
    }
  }

  private void observe(Backend.@Nullable LockWait current) {
    if (current == null) {
      spans.onLockWaitEnded();
    } else if (!current.equals(lockWait)) {
      Session blocker = relay.session(current.blockerPid());
      transcript.onLockWait(current.description(), blocker == null ? null : blocker.spans);
    }
    lockWait = current;
  }

  private void onStartup(byte[] message) {
    // The message starts with three ints: length, request code and, for CANCEL, the target's pid.
    ByteBuffer words = ByteBuffer.wrap(Arrays.copyOf(message, 12));
    switch (words.getInt(4)) {
      // Decline the client's request for encryption.
      case TLS, GSS -> client.send(new byte[] {'N'});
      case CANCEL -> {
        relay.deliver(new Backend.Signal(words.getInt(8), SIGINT));
        state = State.EXITED;
      }
      default -> relay.rejection().ifPresentOrElse(this::reject, () -> connect(message));
    }
  }

  private void reject(String reason) {
    byte[] error = Messages.fatal("57P03", reason);
    transcript.onOutput(error);
    client.send(error);
    state = State.EXITED;
  }

  private void connect(byte[] startup) {
    var identity = new Backend.Identity(pid, seed, client.serverAddress, client.address);
    backend = database.realServer.call(() -> database.cluster().connect(identity));
    run(backend, startup, 0);
  }

  /// Runs a turn with the client's messages up to and including the next Execute, Query or Sync.
  /// Passing one statement at a time lets the transcript know which one is running.
  private void runNextStatement(Backend running) {
    var bytes = new ByteArrayOutputStream();
    byte type = 0;
    while (type != 'E' && type != 'Q' && type != 'S' && hasInput()) {
      byte[] message = client.input.next(true);
      transcript.onRequest(message);
      bytes.writeBytes(message);
      type = message[0];
    }
    long rowSeed = 0;
    if (type == 'E' || type == 'Q') {
      statementCount++;
      rowSeed = rows.chance(ROW_YIELD_PROBABILITY) ? seed + statementCount : 0;
    }
    run(running, bytes.toByteArray(), rowSeed);
  }

  private void run(Backend running, byte[] input, long rowSeed) {
    var turn =
        new Backend.Turn(
            Instant.now(),
            relay.nowMicros(),
            signals,
            input,
            rowSeed,
            client.isDisconnected(),
            isAtEndOfInput());
    Backend.Result result = database.realServer.call(() -> running.run(turn));
    transcript.onOutput(result.output());
    observe(result.lockWait());
    result.boundaries().forEach(each -> database.transactions.on(pid, each));
    relay.spend(result.workMicros());
    signals = 0;
    waitAfter(result);
    result.signals().forEach(relay::deliver);
    unreportedCommit |= result.committed();
    if (result.output().length > 0) {
      database.realServer.beforeReply(client.address, result.output(), unreportedCommit);
      unreportedCommit = false;
    }
    client.send(result.output());
  }

  private void waitAfter(Backend.Result result) {
    state = result.state();
    deadlineMicros = result.deadlineMicros();
    long pauseMicros = workLimit.pauseMicrosAfter(result);
    if (pauseMicros > 0) {
      state = State.SLEEPING;
      deadlineMicros = Math.min(deadlineMicros, relay.nowMicros() + pauseMicros);
    } else if (state == State.WORKING) {
      nextTurnMicros = relay.nowMicros();
    }
  }

  private boolean hasInput() {
    return state == State.READING && !client.isCongested() && client.input.hasNext(backend != null);
  }

  private boolean isAtEndOfInput() {
    return state == State.READING
        && client.isDisconnected()
        && !client.input.hasNext(backend != null);
  }
}

package dev.dcore.postgres.relay;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.postgres.server.Backend;
import dev.dcore.postgres.server.Backend.State;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One connection between a simulated client and a real PostgreSQL backend process. The backend
/// runs only when [Relay] schedules this session; each such run is called a *turn*.
///
/// As in any PostgreSQL server, the backend notices a disconnect only when it next reads from the
/// client. So a statement that is waiting for a lock may still commit after its client is gone.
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

  final int pid;
  final Client client;
  private final Database database;
  private final Consumer<Backend.Signal> signalRouter;
  private final Transcript transcript;
  private final long seed;
  private final Choice slow;
  private final Choice delay;

  /// Null until the client has sent its startup message.
  private @Nullable Backend backend;

  private @Nullable String host;
  private State state = State.READING;

  /// The signals to deliver in the next turn, with one bit per signal number.
  private long signals;

  private long nextTurnMicros = NEVER;

  /// When the backend's current wait times out.
  private long deadlineMicros = NEVER;

  /// Whether the backend has committed a write since its last reply.
  private boolean unreportedCommit;

  Session(Database database, Client client, Consumer<Backend.Signal> signalRouter) {
    int number = database.nextSession();
    this.pid = Backend.PID_BASE + number;
    this.database = database;
    this.client = client;
    this.signalRouter = signalRouter;
    this.transcript =
        new Transcript(
            line -> database.realServer.show(host + " #" + number + ": " + line),
            database.realServer::warn);
    Choices sessionChoices = database.realServer.choices().of("session-" + number);
    this.seed = sessionChoices.choice("random").bits() + number;
    this.slow = sessionChoices.choice("slow");
    this.delay = sessionChoices.choice("delay");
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

  /// Whether the backend has exited and all output is sent. If so, this also closes the socket.
  boolean hasEnded() {
    return state == State.EXITED && client.tryClose();
  }

  void takeTurn(long nowMicros) {
    nextTurnMicros = NEVER;
    if (backend != null) {
      run(backend, nextStatement(), nowMicros);
    } else if (hasInput()) {
      onStartup(client.input.next(false), nowMicros);
    } else {
      state = State.EXITED;
    }
  }

  private void onStartup(byte[] message, long nowMicros) {
    // The message starts with three ints: length, request code and, for CANCEL, the target's pid.
    ByteBuffer words = ByteBuffer.wrap(Arrays.copyOf(message, 12));
    switch (words.getInt(4)) {
      // Decline the client's request for encryption.
      case TLS, GSS -> client.send(new byte[] {'N'});
      case CANCEL -> {
        signalRouter.accept(new Backend.Signal(words.getInt(8), SIGINT));
        state = State.EXITED;
      }
      default -> {
        host = database.realServer.hostOf(client.address);
        backend = database.realServer.call(() -> database.cluster().connect(pid, seed));
        run(backend, message, nowMicros);
      }
    }
  }

  /// Takes the client's messages up to and including the next Execute, Query or Sync. Passing one
  /// statement at a time lets the transcript know which one is running.
  private byte[] nextStatement() {
    var bytes = new ByteArrayOutputStream();
    while (hasInput()) {
      byte[] message = client.input.next(true);
      transcript.onRequest(message);
      bytes.writeBytes(message);
      if (message[0] == 'E' || message[0] == 'Q' || message[0] == 'S') {
        break;
      }
    }
    return bytes.toByteArray();
  }

  private void run(Backend running, byte[] input, long nowMicros) {
    var turn = new Backend.Turn(Instant.now(), nowMicros, signals, input, isAtEndOfInput());
    Backend.Result result = database.realServer.call(() -> running.run(turn));
    transcript.onOutput(result.output());
    if (result.state() == State.LOCKED && state != State.LOCKED) {
      transcript.onLockWait();
    } else if (result.state() == State.EXITED) {
      transcript.onExit();
    }
    signals = 0;
    state = result.state();
    deadlineMicros = result.deadlineMicros();
    result.signals().forEach(signalRouter);
    unreportedCommit |= result.committed();
    if (result.output().length > 0) {
      database.realServer.beforeReply(client.address, result.output(), unreportedCommit);
      unreportedCommit = false;
    }
    client.send(result.output());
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

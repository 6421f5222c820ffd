package dev.dcore.postgres.server;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Controls a backend, the real PostgreSQL process that serves one connection. The process runs
/// only during a call of [#run] (a "turn"), and reports when it is about to wait. This class
/// therefore never has to poll the process, and real time has no effect on a simulation, unless a
/// backend is [State#SPINNING].
///
/// There are two sockets to the backend. `client` carries PostgreSQL's protocol. `gate` is a
/// control socket to `lockstep.c`, a library that is preloaded into the server. On the control
/// socket, this class sends a `turn` message, and the backend answers with reports. Both consist of
/// 64-bit words in native order:
///
/// ```
/// identity  pid | seed | server address | client address      once, before the first turn
/// turn      monotonic clock | wall clock | signals | row seed | client gone
/// report    WAITS      | work | wait event | deadline    ends the turn
///           SIGNALS    | work | pid        | signal      signals another backend
///           WROTE      | work | 0          | 0           the request has committed a write
///           BLOCKED    | work | pid        | lock type   precedes a wait for a lock
///           EXITS      | work | 0          | 0           the backend has released its locks
///           BEGINS, COMMITS or ROLLS_BACK, likewise      a boundary of a transaction
/// ```
///
/// As with `kill(2)`, signal 0 only asks whether the pid exists. This class replies with one byte,
/// which is 1 if the pid exists. A `turn` of zeros continues the previous turn.
public final class Backend {
  /// Simulated process ids lie above this, and real ones below.
  public static final int PID_BASE = 5_000_000;

  private static final int WAITS = 0;
  private static final int SIGNALS = 1;
  private static final int WROTE = 2;
  private static final int EXITS = 3;
  private static final int BEGINS = 4;
  private static final int COMMITS = 5;
  private static final int ROLLS_BACK = 6;
  private static final int BLOCKED = 7;

  // PostgreSQL's wait events. The highest byte is their class.
  private static final int CLIENT_READ = 0x06000000;
  private static final int CLIENT_WRITE = 0x06000001;
  private static final int LOCK_CLASS = 0x03;

  /// Maximum size of one turn's output, which is held in memory.
  private static final int OUTPUT_MEGABYTES_MAX = 128;

  /// Why a turn has ended.
  public enum State {
    /// The backend yields to the others before a statement, a row or a commit.
    RUNNABLE,
    /// The backend has done a virtual millisecond of work.
    WORKING,
    /// The backend has used two real seconds of processor time, without any work that is counted.
    SPINNING,
    READING,
    LOCKED,
    /// The backend is waiting for anything else. It wakes up on a signal, or at its deadline.
    SLEEPING,
    EXITED
  }

  /// The beginning or end of a transaction.
  public enum Boundary {
    BEGIN,
    COMMIT,
    ROLLBACK
  }

  /// A backend's simulated process id and addresses, and the seed for its random numbers.
  public record Identity(int pid, long seed, InetSocketAddress server, InetSocketAddress client) {}

  /// What a backend is waiting for.
  ///
  /// @param blockerPid a session that holds the lock or is ahead in its queue, or 0 if there is
  ///   none
  /// @param type PostgreSQL's `LockTagType`
  public record LockWait(int blockerPid, int type) {
    public String description() {
      return switch (type) {
        case 0 -> "a table lock";
        case 4, 5, 7 -> "a row lock";
        case 6 -> "the end of a transaction";
        case 10 -> "an advisory lock";
        default -> "a lock";
      };
    }
  }

  /// A signal for another backend.
  public record Signal(int pid, int number) {}

  /// The input to one turn.
  ///
  /// @param signals a bit mask of the signals to deliver
  /// @param rowSeed chooses the rows at which the statement in `input` yields; 0 for none
  /// @param clientGone whether the client has disconnected
  /// @param hangsUp whether the client has disconnected, and all its input has been read
  public record Turn(
      Instant now,
      long monotonicMicros,
      long signals,
      byte[] input,
      long rowSeed,
      boolean clientGone,
      boolean hangsUp) {}

  /// The outcome of one turn.
  ///
  /// @param workMicros how far the backend's clocks have advanced
  /// @param deadlineMicros when the backend needs its next turn even if nothing else happens, or
  ///   `Long.MAX_VALUE` if it has no deadline
  /// @param committed whether the completed request committed a write
  public record Result(
      State state,
      long workMicros,
      long deadlineMicros,
      byte[] output,
      List<Signal> signals,
      List<Boundary> boundaries,
      boolean committed,
      @Nullable LockWait lockWait) {}

  final int pid;
  private final SocketChannel client;
  private final SocketChannel gate;
  private final IntPredicate pidExists;
  private final Selector selector = Selector.open();
  private final ByteBuffer words =
      ByteBuffer.allocate(5 * Long.BYTES).order(ByteOrder.nativeOrder());
  private final ByteBuffer chunk = ByteBuffer.allocate(1 << 16);
  private ByteBuffer unsent = ByteBuffer.allocate(0);

  Backend(Identity identity, SocketChannel client, SocketChannel gate, IntPredicate pidExists)
      throws IOException {
    this.pid = identity.pid;
    this.client = client;
    this.gate = gate;
    this.pidExists = pidExists;
    client.configureBlocking(false);
    gate.configureBlocking(false).register(selector, SelectionKey.OP_READ);
    send(pid, identity.seed, pack(identity.server), pack(identity.client));
  }

  /// Puts an IPv4 address above the 16 bits of its port.
  private static long pack(InetSocketAddress address) {
    return (long) ByteBuffer.wrap(address.getAddress().getAddress()).getInt() << 16
        | address.getPort();
  }

  /// Runs one turn. Only a backend that is new or [State#READING] accepts input.
  ///
  /// If the backend blocks only because the input or output did not fit into the socket's buffer,
  /// this method transfers more bytes and resumes it. The size of the kernel's buffers therefore
  /// has no effect on a simulation.
  public Result run(Turn turn) throws IOException {
    if (turn.input.length > 0) {
      unsent = ByteBuffer.wrap(turn.input);
    } else if (turn.hangsUp) {
      client.shutdownOutput();
    }
    long wallMicros = ChronoUnit.MICROS.between(Instant.EPOCH, turn.now);
    send(turn.monotonicMicros, wallMicros, turn.signals, turn.rowSeed, turn.clientGone ? 1 : 0);
    return awaitEndOfTurn();
  }

  /// Makes a [State#LOCKED] backend report its wait again. It gets neither time nor signals, so it
  /// does not advance.
  public LockWait inspectLockWait() throws IOException {
    send(0, 0, 0, 0, 0);
    return Objects.requireNonNull(awaitEndOfTurn().lockWait);
  }

  private Result awaitEndOfTurn() throws IOException {
    var output = new ByteArrayOutputStream();
    List<Signal> signals = new ArrayList<>();
    List<Boundary> boundaries = new ArrayList<>();
    boolean committed = false;
    LockWait lockWait = null;
    while (true) {
      int kind = (int) readReport();
      long work = words.getLong();
      int first = (int) words.getLong();
      long second = words.getLong();
      switch (kind) {
        case WAITS -> {
          drain(output);
          if (first != CLIENT_WRITE && !(first == CLIENT_READ && unsent.hasRemaining())) {
            return new Result(
                stateOf(first),
                work,
                second,
                output.toByteArray(),
                signals,
                boundaries,
                committed,
                lockWait);
          }
          send(0, 0, 0, 0, 0);
        }
        case EXITS -> {
          drain(output);
          close();
          return new Result(
              State.EXITED,
              work,
              Long.MAX_VALUE,
              output.toByteArray(),
              signals,
              boundaries,
              committed,
              lockWait);
        }
        case SIGNALS -> {
          if (second == 0) {
            gate.write(ByteBuffer.wrap(new byte[] {(byte) (pidExists.test(first) ? 1 : 0)}));
          } else {
            signals.add(new Signal(first, (int) second));
          }
        }
        case BLOCKED -> lockWait = new LockWait(first, (int) second);
        case WROTE -> committed = true;
        case BEGINS -> boundaries.add(Boundary.BEGIN);
        case COMMITS -> boundaries.add(Boundary.COMMIT);
        case ROLLS_BACK -> boundaries.add(Boundary.ROLLBACK);
        default -> throw new IOException("a backend has sent the unknown report " + kind);
      }
    }
  }

  private static State stateOf(int event) {
    return switch (event) {
      case 0 -> State.RUNNABLE;
      case 1 -> State.WORKING;
      case 2 -> State.SPINNING;
      case CLIENT_READ -> State.READING;
      default -> event >>> 24 == LOCK_CLASS ? State.LOCKED : State.SLEEPING;
    };
  }

  /// Sends as much pending input as fits, and then a message on the control socket.
  private void send(long... message) throws IOException {
    if (unsent.hasRemaining()) {
      client.write(unsent);
    }
    words.clear().asLongBuffer().put(message);
    gate.write(words.limit(message.length * Long.BYTES));
  }

  /// Reads a report and returns its kind. The other words remain in [#words].
  private long readReport() throws IOException {
    words.clear().limit(4 * Long.BYTES);
    while (words.hasRemaining()) {
      if (selector.select(_ -> {}, Workspace.TIMEOUT.toMillis()) == 0) {
        throw new IOException(
            "a statement has been running for "
                + Workspace.TIMEOUT.toMinutes()
                + " real minutes, while virtual time stood still");
      } else if (gate.read(words) < 0) {
        throw new IOException("a backend has crashed or was killed, perhaps for lack of memory");
      }
    }
    return words.flip().getLong();
  }

  private void drain(ByteArrayOutputStream output) throws IOException {
    try {
      while (client.read(chunk.clear()) > 0) {
        output.write(chunk.array(), 0, chunk.position());
      }
    } catch (IOException _) {
      // A backend that exits with unread input resets the socket. Its output has been read by then.
    }
    if (output.size() > OUTPUT_MEGABYTES_MAX << 20) {
      throw new IOException("a result exceeds " + OUTPUT_MEGABYTES_MAX + " MB: set a fetch size");
    }
  }

  boolean isOpen() {
    return gate.isOpen();
  }

  void close() throws IOException {
    selector.close();
    gate.close();
    client.close();
  }
}

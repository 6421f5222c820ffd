package dev.dcore.postgres.relay;

import dev.dcore.postgres.server.Backend;
import dev.dcore.sim.explain.spans.SessionSpans;
import dev.dcore.sim.explain.spans.Span;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns one PostgreSQL session's protocol messages into spans, and into lines for the simulator's
/// output: one for each statement with its result, and one for each lock wait. It never changes the
/// messages.
final class Transcript {
  private static final int SQL_CHARACTERS_MAX = 300;

  /// In a traced run, a span gets the rows of its result until it has this many values.
  private static final int RETURNED_VALUES = 40;

  private static final String DEADLOCK = "40P01";
  private static final Pattern PROCESS = Pattern.compile("(?i)process (\\d{7})");

  private static final Pattern SPACE = Pattern.compile("\\s+");
  private static final int[] NONE = {};

  /// A statement, with the types of its parameters and columns.
  private static final class Statement {
    final String sql;
    int[] parameters;
    int[] columns = NONE;

    Statement(String sql, int[] parameters) {
      this.sql = SPACE.matcher(sql).replaceAll(" ").strip();
      this.parameters = parameters;
    }
  }

  /// A statement that is bound to its arguments, which PostgreSQL calls a portal.
  ///
  /// @param formats the format codes of the result's columns
  private record Portal(Statement statement, List<String> arguments, int[] formats) {
    Portal(Statement statement) {
      this(statement, List.of(), NONE);
    }

    String text() {
      String sql = Values.shortened(statement.sql, SQL_CHARACTERS_MAX);
      return arguments.isEmpty() ? sql : sql + " [" + Values.joined(arguments) + "]";
    }
  }

  /// An Execute, Query or Sync that awaits its reply.
  private static final class Request {
    final byte type;
    final @Nullable Portal portal;
    @Nullable Span span;
    // Whether the statement was already logged before its reply arrived.
    boolean logged;

    Request(byte type, @Nullable Portal portal) {
      this.type = type;
      this.portal = portal;
    }
  }

  /// Receives each line, and prefixes it with the client's name, as in "orders #1: waits for a
  /// lock".
  private final Consumer<String> lines;

  /// Receives the SQL and the command tag of each statement that succeeds.
  private final BiConsumer<String, String> successes;

  /// The statements whose types the client has asked for.
  private final Deque<Statement> undescribed = new ArrayDeque<>();

  /// The statement whose parameters the server's previous message has described.
  private @Nullable Statement described;

  private final Map<String, Statement> statements = new TreeMap<>();
  private final Map<String, Portal> portals = new TreeMap<>();
  private final Deque<Request> requests = new ArrayDeque<>();
  private final Messages output = new Messages();
  private final SessionSpans spans;
  private final List<String> returned = new ArrayList<>();

  /// The statement that was parsed last, until one is executed.
  private @Nullable Statement unexecuted;

  /// The error that has ended the session.
  private @Nullable String fatal;

  private @Nullable String firstRow;
  private boolean inTransaction;

  Transcript(SessionSpans spans, Consumer<String> lines, BiConsumer<String, String> successes) {
    this.spans = spans;
    this.lines = lines;
    this.successes = successes;
  }

  /// Records a message from the client. The types are P (Parse), B (Bind), D (Describe), C (Close),
  /// E (Execute), S (Sync), F (FunctionCall) and Q (Query).
  void onRequest(byte[] message) {
    ByteBuffer body = ByteBuffer.wrap(message).position(5);
    byte type = message[0];
    try {
      switch (type) {
        case 'P' -> {
          String name = Messages.string(body);
          unexecuted = new Statement(Messages.string(body), Values.types(body));
          statements.put(name, unexecuted);
        }
        case 'B' -> onBind(body);
        case 'D' -> onDescribe(body);
        case 'C' -> (body.get() == 'S' ? statements : portals).remove(Messages.string(body));
        case 'E' -> execute(type, portals.get(Messages.string(body)));
        case 'Q' -> execute(type, new Portal(new Statement(Messages.string(body), NONE)));
        case 'S', 'F' ->
            requests.add(new Request(type, unexecuted == null ? null : new Portal(unexecuted)));
        default -> {}
      }
    } catch (BufferUnderflowException | IndexOutOfBoundsException _) {
      lines.accept("sends a malformed message");
    }
  }

  private void execute(byte type, @Nullable Portal portal) {
    unexecuted = null;
    requests.add(new Request(type, portal));
    startSpan(requests.getLast());
  }

  /// A statement that is only prepared gets its span if it waits or fails.
  private void startSpan(Request request) {
    if (request.span == null && request.portal != null) {
      request.span = spans.onStatement(request.portal.statement.sql, request.portal.arguments);
    }
  }

  private void onDescribe(ByteBuffer body) {
    Statement statement = body.get() == 'S' ? statements.get(Messages.string(body)) : null;
    if (statement != null) {
      undescribed.add(statement);
    }
  }

  String runningSql() {
    Request last = requests.peekLast();
    return last == null || last.portal == null
        ? "COMMIT"
        : Values.shortened(last.portal.statement.sql, SQL_CHARACTERS_MAX);
  }

  private void onBind(ByteBuffer body) {
    String name = Messages.string(body);
    Statement statement = statements.get(Messages.string(body));
    if (statement == null) {
      portals.remove(name);
      return;
    }
    List<String> arguments = Values.row(body, Values.formats(body), statement.parameters);
    portals.put(name, new Portal(statement, arguments, Values.formats(body)));
  }

  void onOutput(byte[] bytes) {
    output.add(bytes, bytes.length);
    while (output.hasNext(true)) {
      byte[] message = output.next(true);
      try {
        onReply(message[0], ByteBuffer.wrap(message).position(5));
      } catch (BufferUnderflowException _) {
        lines.accept("is rejected in an obsolete version of the protocol");
      }
    }
  }

  /// Handles a message from the server. The types are t (ParameterDescription), T (RowDescription),
  /// D (DataRow), C (CommandComplete), s (PortalSuspended), I (EmptyQueryResponse), E
  /// (ErrorResponse), A (NotificationResponse) and Z (ReadyForQuery).
  private void onReply(byte type, ByteBuffer body) {
    Portal portal = requests.isEmpty() ? null : requests.element().portal;
    Statement statement = described != null || portal == null ? described : portal.statement;
    described = type == 't' ? undescribed.poll() : null;
    switch (type) {
      case 't' -> {
        if (described != null) {
          described.parameters = Values.types(body);
        }
      }
      case 'T' -> {
        if (statement != null) {
          statement.columns = Values.columns(body);
        }
      }
      case 'D' -> {
        if (portal != null
            && (firstRow == null || (spans.isTraced() && returned.size() < RETURNED_VALUES))) {
          returned.addAll(Values.row(body, portal.formats, portal.statement.columns));
          firstRow = firstRow == null ? Values.joined(returned) : firstRow;
        }
      }
      case 'C' -> complete(Messages.string(body), false);
      case 's' -> complete("some rows", false);
      case 'I' -> complete("", false);
      case 'E' -> onError(body);
      case 'A' ->
          lines.accept(
              "is notified on "
                  + Messages.string(body.position(9))
                  + ": "
                  + Values.quoted(Messages.string(body)));
      case 'Z' -> onReady(body.get());
      default -> {}
    }
  }

  private void onReady(byte status) {
    while (!requests.isEmpty() && requests.element().type == 'E') {
      requests.remove(); // After an error, the server skips all requests up to the Sync.
    }
    Request sync = requests.poll();
    if (sync != null && sync.span != null && sync.span.isOpen()) {
      sync.span.finish("prepared", List.of(), false);
    }
    inTransaction = status != 'I';
    undescribed.clear();
    unexecuted = null;
    spans.onReady(inTransaction);
  }

  private void complete(String result, boolean failed) {
    Request request = requests.peek();
    String outcome = firstRow == null || failed ? result : result + " (" + firstRow + ")";
    if (request != null) {
      finishSpan(request, result, failed);
    }
    returned.clear();
    firstRow = null;
    if (request == null || request.portal == null) {
      lines.accept(outcome);
    } else if (!result.isEmpty() && (failed || !request.logged)) {
      String text = request.portal.text();
      lines.accept(text.equalsIgnoreCase(outcome) ? text : text + " -> " + outcome);
    }
    if (request != null && request.portal != null && !failed) {
      successes.accept(request.portal.statement.sql, result);
    }
    if (request != null && request.type == 'E') {
      requests.remove();
    }
  }

  private void finishSpan(Request request, String result, boolean failed) {
    startSpan(request);
    // In autocommit, a Sync commits the statements before it, and that can fail.
    Span span = request.span == null && request.type == 'S' ? spans.lastStatement() : request.span;
    if (span != null) {
      span.finish(result, failed ? List.of() : returned, failed);
    }
  }

  /// Shows an error's severity (S), code (C), message (M) and detail (D).
  private void onError(ByteBuffer body) {
    Map<Character, String> fields = new TreeMap<>();
    for (byte field = body.get(); field != 0; field = body.get()) {
      fields.put((char) field, Values.shortened(Messages.string(body), SQL_CHARACTERS_MAX));
    }
    String text = fields.get('S') + " " + fields.get('C') + " " + fields.get('M');
    String detail = fields.get('D');
    if (detail != null) {
      text += ": " + detail.replace('\n', ' ');
    }
    if (DEADLOCK.equals(fields.get('C'))) {
      text =
          PROCESS
              .matcher(text)
              .replaceAll(pid -> "#" + (Integer.parseInt(pid.group(1)) - Backend.PID_BASE));
    }
    fatal = "FATAL".equals(fields.get('S')) ? text : null;
    complete(text, true);
  }

  /// Logs that the current statement is waiting for a lock. Earlier pipelined statements, such as
  /// BEGIN, are logged first, because the server has not sent their replies yet.
  void onLockWait(String lock, @Nullable SessionSpans blocker) {
    Request last = requests.peekLast();
    for (Request each : requests) {
      if (!each.equals(last) && !each.logged && each.portal != null) {
        each.logged = true;
        lines.accept(each.portal.text());
      }
    }
    if (last != null) {
      startSpan(last);
    }
    spans.onLockWait(lock, blocker);
    lines.accept(
        "waits for "
            + lock
            + (blocker == null ? "" : ", blocked by " + blocker.lane().name())
            + (last == null || last.portal == null ? "" : ": " + last.portal.text()));
  }

  void onLongWork() {
    if (!requests.isEmpty()) {
      lines.accept("is still running: " + runningSql());
    }
  }

  void onExit() {
    spans.onClosed(fatal == null ? "the session ends" : "the session ends with " + fatal);
    if (inTransaction) {
      lines.accept("is disconnected during a transaction");
    }
  }
}

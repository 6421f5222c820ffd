package dev.dcore.postgres.relay;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns one PostgreSQL session's protocol messages into lines for the simulator's output: one for
/// each statement with its result, and one for each lock wait. It never changes the messages.
final class Transcript {
  private static final int SQL_CHARACTERS_MAX = 300;

  private static final Pattern SPACE = Pattern.compile("\\s+");
  private static final int[] NONE = {};

  /// A statement, with the types of its parameters and columns.
  private static final class Statement {
    final String source;

    /// The source, abbreviated to one line.
    final String sql;

    int[] parameters;
    int[] columns = NONE;

    Statement(String source, int[] parameters) {
      this.source = source;
      this.sql =
          Values.shortened(SPACE.matcher(source).replaceAll(" ").strip(), SQL_CHARACTERS_MAX);
      this.parameters = parameters;
    }
  }

  /// A statement that is bound to its arguments, which PostgreSQL calls a portal.
  ///
  /// @param text the statement's SQL, followed by its arguments
  /// @param formats the format codes of the result's columns
  private record Portal(Statement statement, String text, int[] formats) {}

  /// An Execute, Query or Sync that awaits its reply.
  private static final class Request {
    final byte type;
    final @Nullable Portal portal;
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
  private @Nullable String firstRow;
  private boolean inTransaction;

  Transcript(Consumer<String> lines, BiConsumer<String, String> successes) {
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
        case 'P' ->
            statements.put(
                Messages.string(body), new Statement(Messages.string(body), Values.types(body)));
        case 'B' -> onBind(body);
        case 'D' -> onDescribe(body);
        case 'C' -> (body.get() == 'S' ? statements : portals).remove(Messages.string(body));
        case 'E' -> requests.add(new Request(type, portals.get(Messages.string(body))));
        case 'S', 'F' -> requests.add(new Request(type, null));
        case 'Q' -> {
          Statement query = new Statement(Messages.string(body), NONE);
          requests.add(new Request(type, new Portal(query, query.sql, NONE)));
        }
        default -> {}
      }
    } catch (BufferUnderflowException | IndexOutOfBoundsException _) {
      lines.accept("sends a malformed message");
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
    return last == null || last.portal == null ? "COMMIT" : last.portal.statement.sql;
  }

  private void onBind(ByteBuffer body) {
    String name = Messages.string(body);
    Statement statement = statements.get(Messages.string(body));
    if (statement == null) {
      portals.remove(name);
      return;
    }
    String arguments = Values.row(body, Values.formats(body), statement.parameters);
    String text = arguments.isEmpty() ? statement.sql : statement.sql + " [" + arguments + "]";
    portals.put(name, new Portal(statement, text, Values.formats(body)));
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
        if (portal != null && firstRow == null) {
          firstRow = Values.row(body, portal.formats, portal.statement.columns);
        }
      }
      case 'C' -> complete(Messages.string(body), false);
      case 's' -> complete("some rows", false);
      case 'I' -> complete("", false);
      case 'E' -> complete(error(body), true);
      case 'A' ->
          lines.accept(
              "is notified on "
                  + Messages.string(body.position(9))
                  + ": "
                  + Values.quoted(Messages.string(body)));
      case 'Z' -> {
        inTransaction = body.get() != 'I';
        undescribed.clear();
        while (!requests.isEmpty() && requests.remove().type == 'E') {
          // After an error, the server skips all requests up to the Sync.
        }
      }
      default -> {}
    }
  }

  private void complete(String result, boolean failed) {
    Request request = requests.peek();
    String outcome = firstRow == null || failed ? result : result + " (" + firstRow + ")";
    firstRow = null;
    if (request == null || request.portal == null) {
      lines.accept(outcome);
    } else if (!result.isEmpty() && (failed || !request.logged)) {
      String text = request.portal.text;
      lines.accept(text.equalsIgnoreCase(outcome) ? text : text + " -> " + outcome);
    }
    if (request != null && request.portal != null && !failed) {
      successes.accept(request.portal.statement.source, result);
    }
    if (request != null && request.type == 'E') {
      requests.remove();
    }
  }

  /// Formats an error's severity (S), code (C) and message (M).
  private static String error(ByteBuffer body) {
    StringJoiner text = new StringJoiner(" ");
    for (byte field = body.get(); field != 0; field = body.get()) {
      String value = Messages.string(body);
      if (field == 'S' || field == 'C' || field == 'M') {
        text.add(Values.shortened(value, SQL_CHARACTERS_MAX));
      }
    }
    return text.toString();
  }

  /// Logs that the current statement is waiting for a lock. Earlier pipelined statements, such as
  /// BEGIN, are logged first, because the server has not sent their replies yet.
  void onLockWait() {
    Request last = requests.peekLast();
    for (Request each : requests) {
      if (!each.equals(last) && !each.logged && each.portal != null) {
        each.logged = true;
        lines.accept(each.portal.text);
      }
    }
    lines.accept(
        "waits for a lock" + (last == null || last.portal == null ? "" : ": " + last.portal.text));
  }

  void onLongWork() {
    if (!requests.isEmpty()) {
      lines.accept("is still running: " + runningSql());
    }
  }

  void onExit() {
    if (inTransaction) {
      lines.accept("is disconnected during a transaction");
    }
  }
}

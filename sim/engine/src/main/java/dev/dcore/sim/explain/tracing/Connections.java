package dev.dcore.sim.explain.tracing;

import dev.dcore.sim.explain.spans.Caller;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Spans;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.ThreadObserver.Socket;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Follows a run's TCP connections. Each has a [Conversation], unless it leads to a real server,
/// which reports its statements itself, or dcore uses it for its own traffic.
final class Connections {
  /// Older requests are forgotten. They may be encrypted, and then never show on a connection.
  private static final int ANNOUNCED_MAX = 256;

  /// A read that times out within this time only checks whether a pooled connection is alive.
  private static final long PROBE_NANOS = 5_000_000;

  /// How the JDK prints an `HttpRequest`.
  private static final Pattern REQUEST = Pattern.compile("http://([^/? ]+)\\S* \\w+");

  /// A request that a thread has given to the JDK's `HttpClient`.
  private record Announced(String server, Object exchange, Caller caller) {}

  /// A write that a fault may still interrupt.
  private record Write(String machine, Socket socket) {}

  private final Spans spans;
  private final Callers callers;
  private final Predicate<String> isRealServer;
  private final Map<SocketAddress, Conversation> conversations = new LinkedHashMap<>();
  private final Map<SocketAddress, DatabaseClient> databaseClients = new LinkedHashMap<>();
  private final List<Announced> announced = new ArrayList<>();

  /// Who has asked for the request that the JDK's client is about to write on each connection.
  private final Map<SocketAddress, Caller> senders = new LinkedHashMap<>();

  /// The request for which each thread's last read has found no reply.
  private final Map<Integer, @Nullable Span> awaited = new TreeMap<>();

  /// When each thread began to wait for data, in nanoseconds.
  private final Map<Integer, Long> waitsSince = new TreeMap<>();

  /// The write that each thread is in.
  private final Map<Integer, Write> writes = new TreeMap<>();

  /// The server to which each thread has just failed to connect.
  private final Map<Integer, String> unreachable = new TreeMap<>();

  /// @param isRealServer tests a machine's name
  Connections(Spans spans, Callers callers, Predicate<String> isRealServer) {
    this.spans = spans;
    this.callers = callers;
    this.isRealServer = isRealServer;
  }

  DatabaseClient databaseClient(SocketAddress client) {
    return databaseClients.computeIfAbsent(client, _ -> new DatabaseClient());
  }

  private boolean isToDatabase(Socket socket) {
    String server = socket.server();
    return isRealServer.test(server.substring(0, server.lastIndexOf(':')));
  }

  @Nullable Span awaitedBy(SimThread thread) {
    return awaited.get(thread.number());
  }

  void onHttpRequest(Object exchange) {
    Object request = HttpClientParts.requestOf(exchange);
    // A subclass of the program's could do anything in toString.
    boolean isOfJdk = request != null && !Stacks.isUsers(request.getClass().getName());
    Matcher parts = REQUEST.matcher(isOfJdk ? String.valueOf(request) : "");
    if (parts.matches()) {
      announced.add(new Announced(parts.group(1), exchange, callers.current()));
    }
    if (announced.size() > ANNOUNCED_MAX) {
      announced.removeFirst();
    }
  }

  void onConnectFailed(Socket socket) {
    unreachable.put(callers.thread().number(), socket.server());
  }

  /// Returns the server that the running thread could not connect to, if that is its error.
  @Nullable String unreachableServer(Throwable error) {
    int thread = callers.thread().number();
    String server = unreachable.remove(thread);
    return server != null || !(error instanceof ConnectException)
        ? server
        : announced.reversed().stream()
            .filter(each -> each.caller.lane().number() == thread)
            .map(Announced::server)
            .findFirst()
            .orElse(null);
  }

  /// Called when the running thread gives up its request. Returns false if that was only a probe.
  boolean onError(Throwable error) {
    int thread = callers.thread().number();
    announced.removeIf(each -> each.caller.lane().number() == thread);
    Span request = awaited.remove(thread);
    Long since = waitsSince.remove(thread);
    boolean isAnswered = request != null && !request.isOpen() && !request.hasFailed();
    return !(error instanceof SocketTimeoutException
        && (isAnswered || (since != null && spans.nowNanos() - since < PROBE_NANOS)));
  }

  @SuppressWarnings("ReferenceEquality")
  void onHttpWriter(Object writer) {
    Object exchange = HttpClientParts.exchangeOf(writer);
    InetSocketAddress client = HttpClientParts.addressOf(writer);
    for (int i = 0; i < announced.size() && client != null; i++) {
      if (announced.get(i).exchange == exchange) {
        senders.put(client, announced.remove(i).caller);
        return;
      }
    }
  }

  private Caller senderOn(Socket socket) {
    Caller sender = senders.remove(socket.client());
    return sender != null ? sender : callers.current();
  }

  void onWrite(Socket socket, boolean beginsRequest, byte[] bytes, int offset, int length) {
    writes.put(callers.thread().number(), new Write(callers.thread().home().name(), socket));
    if (isToDatabase(socket)) {
      databaseClient(socket.client()).onWrite(callers.current());
      return;
    }
    Conversation conversation = conversations.get(socket.client());
    if (conversation == null || (conversation.isClosed() && !socket.isServerEnd())) {
      if (OwnFrames.isInProduct()) {
        conversations.remove(socket.client());
        return;
      }
      conversation = new Conversation(spans, callers, socket.server());
      conversations.put(socket.client(), conversation);
    }
    if (socket.isServerEnd()) {
      conversation.onServerWrite(bytes, offset, length);
    } else {
      conversation.onClientWrite(beginsRequest, bytes, offset, length, () -> senderOn(socket));
    }
  }

  void onWritten() {
    writes.remove(callers.thread().number());
  }

  /// Links the crash or pause of a machine to the write that it interrupts.
  void onFault(Span fault) {
    Predicate<Write> isInterrupted = each -> each.machine.equals(fault.lane().machine());
    for (Write each : writes.values().stream().filter(isInterrupted).toList()) {
      onHit(each.socket, fault);
      Span request = fault.link();
      if (request != null && !each.socket.isServerEnd()) {
        request.linkTo(fault);
      }
    }
    writes.values().removeIf(isInterrupted);
  }

  /// Links a fault to the connection's unanswered request or statement.
  void onHit(Socket socket, Span fault) {
    Conversation conversation = conversations.get(socket.client());
    if (isToDatabase(socket)) {
      databaseClient(socket.client()).onHit(fault);
    } else if (conversation != null) {
      fault.linkTo(conversation.unanswered());
    }
  }

  void onEnd() {
    databaseClients.values().forEach(DatabaseClient::endRequest);
  }

  void onRead(Socket socket, int count) {
    if (count > 0 && isToDatabase(socket)) {
      databaseClient(socket.client()).endRequest();
    }
    Conversation conversation = conversations.get(socket.client());
    awaited.remove(callers.thread().number());
    waitsSince.compute(
        callers.thread().number(),
        (_, since) -> count != 0 ? null : Objects.requireNonNullElse(since, spans.nowNanos()));
    if (conversation != null && socket.isServerEnd()) {
      conversation.onServerRead(count);
    } else if (conversation != null && count < 0) {
      conversation.onEndOfStream();
    } else if (conversation != null) {
      awaited.put(callers.thread().number(), conversation.onClientRead(count));
    }
  }

  void onClose(Socket socket) {
    Conversation conversation = conversations.get(socket.client());
    if (conversation != null && socket.isServerEnd()) {
      conversation.onServerClose();
    } else if (conversation != null) {
      conversation.onClientClose();
    }
  }
}

package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.crdt.DatagramMessage;
import dev.dcore.kernel.internal.protocols.crdt.DatagramMessage.Query;
import dev.dcore.kernel.internal.protocols.crdt.DatagramMessage.Response;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.Address;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Carries the calls whose subjects use a [DatagramMessage] instead of a stream. A request is
/// repeated once, after half of its timeout.
///
/// Invariant: a call completes exactly once, and accepts only a response to its own request. A
/// delayed or replayed datagram therefore never passes for a fresh answer.
final class DatagramCalls {
  /// Limits a response's body, so that a request with a forged source cannot amplify traffic much.
  private static final int RESPONSE_BYTES_MAX = 128;

  private record Pending(Member to, Query query, Consumer<Outcome> done) {}

  private final Host host;
  private final FrameRouter router;
  private final Requests requests;
  private final Consumer<Runnable> executor;
  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private final Timers<Long> retries;
  private final Timers<Long> timeouts;

  /// @param requests has the handlers of all subjects
  /// @param executor runs the services' callbacks
  DatagramCalls(Host host, FrameRouter router, Requests requests, Consumer<Runnable> executor) {
    this.host = host;
    this.router = router;
    this.requests = requests;
    this.executor = executor;
    this.retries = host.timers(this::send);
    this.timeouts = host.timers(id -> complete(id, new Outcome.Indeterminate("no answer in time")));
    router.add(
        new FrameRouter.Family<>(
            DatagramMessage.TABLE,
            _ -> true,
            _ -> false,
            (frame, source, message) -> onMessage(frame.sender(), source, message)));
  }

  static boolean carries(String subject) {
    return DatagramMessage.SUBJECTS.contains(subject);
  }

  void call(Member to, String subject, byte[] body, long timeoutNanos, Consumer<Outcome> done) {
    long id = router.nextRequest();
    pending.put(
        id, new Pending(to, new Query(id, DatagramMessage.SUBJECTS.indexOf(subject), body), done));
    if (pending.size() > Requests.PENDING_MAX) {
      complete(id, new Outcome.Rejected(ErrorCode.OVERLOADED, "too many requests are pending"));
    } else {
      retries.set(id, timeoutNanos / 2);
      timeouts.set(id, timeoutNanos);
      send(id);
    }
  }

  private void send(long id) {
    Pending call = pending.get(id);
    if (call != null) {
      router.datagram(call.to.address(), DatagramMessage.TABLE, call.query);
    }
  }

  private void onMessage(NodeId from, Address source, DatagramMessage message) {
    switch (message) {
      case Query query -> onQuery(from, source, query);
      case Response response -> onResponse(from, response);
    }
  }

  private void onQuery(NodeId from, Address source, Query query) {
    Member member = host.member(from);
    Address replyTo = member == null ? source : member.address();
    if (query.subject() >= 0 && query.subject() < DatagramMessage.SUBJECTS.size()) {
      requests.serve(
          from,
          DatagramMessage.SUBJECTS.get(query.subject()),
          query.body(),
          outcome -> router.datagram(replyTo, DatagramMessage.TABLE, response(query, outcome)));
    }
  }

  private static Response response(Query query, Outcome outcome) {
    return outcome instanceof Outcome.Ok(byte[] body) && body.length <= RESPONSE_BYTES_MAX
        ? new Response(query.id(), false, body)
        : new Response(query.id(), true, new byte[0]);
  }

  private void onResponse(NodeId from, Response response) {
    Pending call = pending.get(response.id());
    if (call != null && call.to.id().equals(from)) {
      complete(
          response.id(),
          response.declined()
              ? new Outcome.Indeterminate("the member sent no result")
              : new Outcome.Ok(response.body()));
    }
  }

  private void complete(long id, Outcome outcome) {
    Pending call = pending.remove(id);
    if (call != null) {
      retries.cancel(id);
      timeouts.cancel(id);
      executor.accept(() -> call.done.accept(outcome));
    }
  }
}

package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.TimerQueue;
import dev.dcore.kernel.internal.replica.upstream.Downstreams;
import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.service.Handler;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Implements request and reply between the services of different nodes.
///
/// Invariant: a request is sent at most once, and completes with exactly one outcome. If its target
/// dies, its stream breaks or it times out, the outcome is [Outcome.Indeterminate], because the
/// request may have been served.
final class Requests implements Part {
  /// Limits the calls in flight, so that a target that hangs cannot fill the heap.
  public static final int PENDING_MAX = 10_000;

  /// The subjects that a node uses when it joins, and keep-alives. They carry little data, so they
  /// share the protocols' stream, which saves the handshakes of a data stream.
  private static final List<String> CONTROL_SUBJECTS =
      List.of(
          "secrets",
          "founding",
          "store-number",
          "store-era",
          "dcore-kind",
          "dcore.crdt.copy",
          Downstreams.KEEP_ALIVE);

  /// Sends a message on the stream to an address.
  @FunctionalInterface
  interface Sender {
    /// @param ticket an id for the message, passed to [#onStreamFull] if the message is dropped
    void send(Address to, long ticket, RequestMessage message);
  }

  private record Pending(NodeId to, Address address, Consumer<Outcome> done) {}

  private final Address self;
  private final LongSupplier clock;
  private final LongSupplier ids;
  private final Sender control;
  private final Sender data;
  private final Consumer<Runnable> executor;
  private final Map<String, Handler> handlers = new LinkedHashMap<>();
  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private final TimerQueue<Long> timers = new TimerQueue<>();

  /// @param self this node's address, to which replies are sent
  /// @param ids the source of request ids. It must never repeat an id, even after a restart, so
  ///   that an old reply cannot match a new request
  /// @param executor the executor that runs the services' handlers and callbacks
  Requests(
      Address self,
      LongSupplier clock,
      LongSupplier ids,
      Sender control,
      Sender data,
      Consumer<Runnable> executor) {
    this.self = self;
    this.clock = clock;
    this.ids = ids;
    this.control = control;
    this.data = data;
    this.executor = executor;
  }

  /// Registers the handler for a *subject*, the name by which a request selects its handler.
  ///
  /// @return false if the subject already has a handler
  boolean serve(String subject, Handler handler) {
    return handlers.putIfAbsent(subject, handler) == null;
  }

  /// Serves a request of this node or of another one.
  void serve(NodeId caller, String subject, byte[] body, Consumer<Outcome> answer) {
    Handler handler = handlers.get(subject);
    if (handler == null) {
      answer.accept(
          new Outcome.Rejected(ErrorCode.UNSUPPORTED, "no handler for \"" + subject + "\""));
    } else {
      executor.accept(() -> handler.serve(caller, body, answer));
    }
  }

  /// Sends a request to another node, and calls `done` exactly once with the outcome.
  void call(
      NodeId to,
      Address address,
      String subject,
      byte[] body,
      long timeoutNanos,
      Consumer<Outcome> done) {
    track(
        new Pending(to, address, done),
        timeoutNanos,
        id -> {
          var request = new RequestMessage.Request(id, subject, self, body, to.low());
          sender(subject).send(address, id, request);
        });
  }

  /// Like [#call], for a request to this node itself. The timeout applies here too.
  void callSelf(
      NodeId caller, String subject, byte[] body, long timeoutNanos, Consumer<Outcome> done) {
    track(
        new Pending(caller, self, done),
        timeoutNanos,
        id -> serve(caller, subject, body, outcome -> complete(id, outcome)));
  }

  private void track(Pending call, long timeoutNanos, LongConsumer send) {
    if (pending.size() >= PENDING_MAX) {
      end(
          call.done,
          new Outcome.Rejected(ErrorCode.OVERLOADED, PENDING_MAX + " requests are pending"));
      return;
    }
    long id = ids.getAsLong();
    pending.put(id, call);
    timers.set(id, clock.getAsLong() + timeoutNanos);
    send.accept(id);
  }

  /// Sends a one-way message, which gets no reply.
  void tell(NodeId to, Address address, String subject, byte[] body) {
    sender(subject).send(address, 0, new RequestMessage.Notice(subject, body, to.low()));
  }

  /// Ignores what is meant for an earlier node at this address.
  ///
  /// @param to this node
  void onMessage(NodeId from, NodeId to, RequestMessage message) {
    switch (message) {
      case RequestMessage.Request(
              long id,
              String subject,
              Address replyTo,
              byte[] body,
              long addressee) -> {
        if (isFor(to, addressee)) {
          serve(
              from,
              subject,
              body,
              outcome -> sender(subject).send(replyTo, 0, replyOf(id, outcome)));
        }
      }
      case RequestMessage.Notice(String subject, byte[] body, long addressee) -> {
        if (isFor(to, addressee)) {
          serve(from, subject, body, _ -> {});
        }
      }
      case RequestMessage.Reply reply -> {
        Pending call = pending.get(reply.id());
        // Only the node that was asked may answer.
        if (call != null && call.to.equals(from)) {
          complete(
              reply.id(),
              reply.accepted() ? new Outcome.Ok(reply.body()) : Outcome.failed(reply.refusal()));
        }
      }
    }
  }

  private static boolean isFor(NodeId node, long addressee) {
    return addressee == RequestMessage.ANY_NODE || addressee == node.low();
  }

  @Override
  public void onMember(MemberEvent event) {
    switch (event.kind()) {
      case DIED, LEFT, RESTARTED ->
          fail(
              each -> each.to.equals(event.member().id()),
              event.member().name() + " " + event.kind().label());
      case JOINED, SUSPECTED, REFUTED, REVIVED, UPDATED, REAPED, REPLACED -> {}
    }
  }

  @Override
  public void onStreamFull(Address to, long ticket) {
    complete(
        ticket, new Outcome.Rejected(ErrorCode.OVERLOADED, "the stream to the member is full"));
  }

  @Override
  public void onStreamClosed(Address to, String reason) {
    fail(each -> each.address.equals(to), reason);
  }

  @Override
  public long deadlineNanos() {
    return timers.nextDeadlineNanos();
  }

  @Override
  public void onWoken() {
    long now = clock.getAsLong();
    for (TimerQueue.Due<Long> due = timers.poll(now); due != null; due = timers.poll(now)) {
      complete(due.key(), new Outcome.Indeterminate("no answer in time"));
    }
  }

  private Sender sender(String subject) {
    return CONTROL_SUBJECTS.contains(subject) ? control : data;
  }

  private void fail(Predicate<Pending> filter, String why) {
    List<Long> failed = new ArrayList<>();
    pending.forEach(
        (id, each) -> {
          if (filter.test(each)) {
            failed.add(id);
          }
        });
    failed.forEach(id -> complete(id, new Outcome.Indeterminate(why)));
  }

  private void complete(long id, Outcome outcome) {
    Pending call = pending.remove(id);
    if (call != null) {
      timers.cancel(id);
      end(call.done, outcome);
    }
  }

  private void end(Consumer<Outcome> done, Outcome outcome) {
    executor.accept(() -> done.accept(outcome));
  }

  private static RequestMessage.Reply replyOf(long id, Outcome outcome) {
    return switch (outcome) {
      case Outcome.Ok(byte[] body) -> new RequestMessage.Reply(id, true, body, Refusal.NONE);
      case Outcome.Rejected rejected -> failure(id, rejected.refusal());
      case Outcome.Indeterminate(String reason) ->
          failure(id, new Refusal(ErrorCode.INDETERMINATE, reason));
    };
  }

  private static RequestMessage.Reply failure(long id, Refusal why) {
    return new RequestMessage.Reply(id, false, new byte[0], why);
  }
}

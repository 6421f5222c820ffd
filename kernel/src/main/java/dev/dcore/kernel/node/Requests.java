package dev.dcore.kernel.node;

import dev.dcore.kernel.base.TimerQueue;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.messaging.RequestMessage;
import dev.dcore.kernel.service.Handler;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Requests between the services of different nodes: each has one outcome. A request is sent once;
/// when its target dies or its time is over it is [Outcome.Indeterminate], because it may have been
/// served.
final class Requests implements Part {
  /// Calls that one node waits for at once; a further call is rejected, so that a target that hangs
  /// cannot fill the heap.
  public static final int PENDING_MAX = 10_000;

  /// Sends a message on the stream to an address.
  @FunctionalInterface
  interface Sender {
    /// @param ticket comes back with [#onStreamFull]
    void send(Address to, long ticket, RequestMessage message);
  }

  private record Pending(NodeId to, Address address, Consumer<Outcome> done) {}

  private final Address self;
  private final LongSupplier clock;
  private final LongSupplier ids;
  private final Sender sender;
  private final Consumer<Runnable> steps;
  private final Map<String, Handler> handlers = new LinkedHashMap<>();
  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private final TimerQueue<Long> timers = new TimerQueue<>();

  /// @param self where replies go
  /// @param ids gives a new number each time, also after a restart of the node: else the answer to
  ///   an old request would pass for one to a new request
  /// @param steps runs what enters a service
  Requests(
      Address self, LongSupplier clock, LongSupplier ids, Sender sender, Consumer<Runnable> steps) {
    this.self = self;
    this.clock = clock;
    this.ids = ids;
    this.sender = sender;
    this.steps = steps;
  }

  /// @return whether nothing else serves this subject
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
      steps.accept(() -> handler.serve(caller, body, answer));
    }
  }

  /// @param done called once
  void call(
      NodeId to,
      Address address,
      String subject,
      byte[] body,
      long timeoutNanos,
      Consumer<Outcome> done) {
    await(
        new Pending(to, address, done),
        timeoutNanos,
        id -> sender.send(address, id, new RequestMessage.Request(id, subject, self, body)));
  }

  /// As [#call], of this node by itself. Its handler may be as late as another node's.
  void callSelf(
      NodeId caller, String subject, byte[] body, long timeoutNanos, Consumer<Outcome> done) {
    await(
        new Pending(caller, self, done),
        timeoutNanos,
        id -> serve(caller, subject, body, outcome -> complete(id, outcome)));
  }

  private void await(Pending asked, long timeoutNanos, LongConsumer begin) {
    if (pending.size() >= PENDING_MAX) {
      end(
          asked.done,
          new Outcome.Rejected(ErrorCode.OVERLOADED, PENDING_MAX + " requests are pending"));
      return;
    }
    long id = ids.getAsLong();
    pending.put(id, asked);
    timers.set(id, clock.getAsLong() + timeoutNanos);
    begin.accept(id);
  }

  void tell(Address address, String subject, byte[] body) {
    sender.send(address, 0, new RequestMessage.Notice(subject, body));
  }

  void onMessage(NodeId from, RequestMessage message) {
    switch (message) {
      case RequestMessage.Request(long id, String subject, Address replyTo, byte[] body) ->
          serve(from, subject, body, outcome -> sender.send(replyTo, 0, replyOf(id, outcome)));
      case RequestMessage.Notice(String subject, byte[] body) ->
          serve(from, subject, body, _ -> {});
      case RequestMessage.Reply reply -> {
        Pending asked = pending.get(reply.id());
        // Only the node that was asked may answer.
        if (asked != null && asked.to.equals(from)) {
          complete(
              reply.id(),
              reply.accepted() ? new Outcome.Ok(reply.body()) : Outcome.failed(reply.refusal()));
        }
      }
    }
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

  private void fail(Predicate<Pending> which, String why) {
    List<Long> failed = new ArrayList<>();
    pending.forEach(
        (id, each) -> {
          if (which.test(each)) {
            failed.add(id);
          }
        });
    failed.forEach(id -> complete(id, new Outcome.Indeterminate(why)));
  }

  private void complete(long id, Outcome outcome) {
    Pending ended = pending.remove(id);
    if (ended != null) {
      timers.cancel(id);
      end(ended.done, outcome);
    }
  }

  private void end(Consumer<Outcome> done, Outcome outcome) {
    steps.accept(() -> done.accept(outcome));
  }

  private static RequestMessage.Reply replyOf(long id, Outcome outcome) {
    return switch (outcome) {
      case Outcome.Ok(byte[] body) -> new RequestMessage.Reply(id, true, body, "");
      case Outcome.Rejected rejected -> failure(id, rejected.refusal());
      case Outcome.Indeterminate(String reason) ->
          failure(id, new Refusal(ErrorCode.INDETERMINATE, reason));
    };
  }

  private static RequestMessage.Reply failure(long id, Refusal why) {
    return new RequestMessage.Reply(id, false, new byte[0], why.packed());
  }
}

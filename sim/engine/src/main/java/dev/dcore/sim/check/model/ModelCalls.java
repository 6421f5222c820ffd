package dev.dcore.sim.check.model;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.service.Handler;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Implements request-response calls for a [ModelHost], the model checker's node. Requests and
/// responses travel on ordered streams.
final class ModelCalls {
  /// The number of low bits of a call id that hold a per-peer counter. The high bits hold the
  /// number of times that the node has started, so ids stay unique across restarts.
  private static final int COUNT_BITS = 32;

  /// Identifies a call, and is the key of its timeout timer. `toString` names that timer in a
  /// counterexample.
  private record CallKey(NodeId to, long call) {
    @Override
    public String toString() {
      return "for a call to " + to;
    }
  }

  private record Pending(CallKey key, Consumer<Outcome> callback) {}

  private final ModelHost host;
  private final Timers<CallKey> timeouts;
  private final Map<String, Handler> handlers = new TreeMap<>();
  private final Map<NodeId, Long> callCounts = new TreeMap<>();
  private final List<Pending> pending = new ArrayList<>();

  ModelCalls(ModelHost host, ModelTimers timers) {
    this.host = host;
    this.timeouts =
        timers.group(it -> complete(it, new Outcome.Indeterminate("no answer in time")));
  }

  void serve(String subject, Handler handler) {
    ModelHost.require(
        handlers.putIfAbsent(subject, handler) == null, subject + " already has a handler");
  }

  void call(NodeId to, String subject, byte[] body, long timeoutNanos, Consumer<Outcome> callback) {
    Outcome.Rejected rejection = validate(to, body);
    if (rejection != null) {
      host.later(() -> callback.accept(rejection));
      return;
    }
    long call = ((long) host.starts() << COUNT_BITS) + callCounts.merge(to, 1L, Long::sum);
    CallKey key = new CallKey(to, call);
    pending.add(new Pending(key, callback));
    timeouts.set(key, timeoutNanos);
    send(to, new Message.Request(subject, call, body.clone()), "a call of " + subject);
  }

  /// Sends a one-way message. Its call id is 0, which tells the receiver not to respond.
  String tell(NodeId to, String subject, byte[] body) {
    Outcome.Rejected rejection = validate(to, body);
    if (rejection != null) {
      return rejection.reason();
    }
    send(to, new Message.Request(subject, 0, body.clone()), subject);
    return ""; // An empty error means success.
  }

  private Outcome.@Nullable Rejected validate(NodeId to, byte[] body) {
    host.requireStarted();
    if (host.member(to) == null) {
      return new Outcome.Rejected(ErrorCode.NOT_FOUND, to + " is not a member");
    }
    return body.length > RequestMessage.BODY_BYTES_MAX
        ? new Outcome.Rejected(
            ErrorCode.LIMIT_EXCEEDED, "more than " + RequestMessage.BODY_BYTES_MAX + " bytes")
        : null;
  }

  private void send(NodeId to, Message.Payload payload, String text) {
    host.send(to, true, payload, () -> text);
  }

  void onRequest(NodeId caller, Message.Request request) {
    Handler handler = handlers.get(request.subject());
    long call = request.call();
    Consumer<Outcome> respond =
        outcome -> {
          if (call != 0) {
            String text = "the response " + outcome.getClass().getSimpleName();
            send(caller, new Message.Response(call, copy(outcome)), text);
          }
        };
    if (handler == null) {
      String reason = "no handler for \"" + request.subject() + "\"";
      respond.accept(new Outcome.Rejected(ErrorCode.UNSUPPORTED, reason));
    } else {
      handler.serve(caller, request.body().clone(), respond);
    }
  }

  void onResponse(NodeId sender, Message.Response response) {
    complete(new CallKey(sender, response.call()), copy(response.outcome()));
  }

  void onDied(NodeId member) {
    for (Pending each : List.copyOf(pending)) {
      if (each.key.to.equals(member)) {
        complete(each.key, new Outcome.Indeterminate("the member died"));
      }
    }
  }

  private void complete(CallKey call, Outcome outcome) {
    for (int i = 0; i < pending.size(); i++) {
      if (pending.get(i).key.equals(call)) {
        Consumer<Outcome> callback = pending.remove(i).callback;
        timeouts.cancel(call);
        host.later(() -> callback.accept(outcome));
        return;
      }
    }
  }

  private static Outcome copy(Outcome outcome) {
    return outcome instanceof Outcome.Ok(byte[] body) ? new Outcome.Ok(body.clone()) : outcome;
  }
}

package dev.dcore.kernel.internal.protocols.rpc;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tracks the requests that a [Messenger] has received, and sends the application's answers back. A
/// *call* is either a single request or a [RequestBatch]. Each request gets a number, which the
/// application passes back with its answer. A call is forgotten once it is fully answered or its
/// timeout expires.
final class Responder {
  /// A single request, or a batch.
  private static final class Call {
    final NodeId from;
    final Consumer<Outcome> reply;

    /// The id of the batch; null for a single request.
    final @Nullable Long batch;

    /// The number of the call's first request. The other requests are numbered consecutively.
    final long first;

    final int size;
    final BitSet answered = new BitSet();
    final List<Reply> unsent = new ArrayList<>();
    long unsentCost;

    Call(NodeId from, Consumer<Outcome> reply, @Nullable Long batch, long first, int size) {
      this.from = from;
      this.reply = reply;
      this.batch = batch;
      this.first = first;
      this.size = size;
    }
  }

  private final Host host;

  /// The open calls, by the number of their first request.
  private final NavigableMap<Long, Call> calls = new TreeMap<>();

  private final Timers<Long> timeouts;

  /// The calls whose answers wait for [#flush].
  private final List<Call> due = new ArrayList<>();

  private long nextNumber = 1;

  Responder(Host host) {
    this.host = host;
    this.timeouts = host.timers(calls::remove);
  }

  /// Registers an incoming call.
  ///
  /// @param batch the batch's id, or null for a single request
  /// @param letters the call's requests
  /// @return the number assigned to the first request
  long begin(NodeId from, @Nullable Long batch, List<Letter> letters, Consumer<Outcome> reply) {
    Call call = new Call(from, reply, batch, nextNumber, letters.size());
    nextNumber += call.size;
    calls.put(call.first, call);
    timeouts.set(call.first, letters.getFirst().timeoutNanos());
    return call.first;
  }

  /// Queues the answer to a request. It is sent no later than the next [#flush].
  ///
  /// @return false if the request has timed out or was already answered
  boolean answer(long number, Outcome outcome) {
    Map.Entry<Long, Call> found = calls.floorEntry(number);
    if (found == null || number - found.getKey() >= found.getValue().size) {
      return false;
    }
    Call call = found.getValue();
    int index = (int) (number - call.first);
    if (call.answered.get(index)) {
      return false;
    }
    Reply reply = call.batch == null ? Reply.single(outcome) : Reply.inBatch(index, outcome);
    if (call.unsent.isEmpty()) {
      due.add(call);
    } else if (call.unsentCost + reply.cost() > SendWindow.PARCEL_COST_MAX) {
      send(call);
    }
    call.answered.set(index);
    call.unsent.add(reply);
    call.unsentCost += reply.cost();
    return true;
  }

  void flush() {
    for (Call each : due) {
      send(each);
    }
    due.clear();
  }

  private void send(Call call) {
    byte[] body = encode(call);
    if (body.length > RequestMessage.BODY_BYTES_MAX) {
      // Replace the oversized answer with an error. Large answers are never batched, so it is the
      // only entry in `unsent`.
      int index = call.unsent.getFirst().index();
      call.unsent.set(0, Reply.inBatch(index, Reply.TOO_LARGE));
      body = encode(call);
    }
    call.unsent.clear();
    call.unsentCost = 0;
    if (call.answered.cardinality() < call.size) {
      // A call can be replied to only once, so the reply must wait for the last answer. Send
      // earlier answers as one-way messages.
      var _ = host.tell(call.from, RequestBatch.ANSWERS_SUBJECT, body);
    } else {
      calls.remove(call.first);
      timeouts.cancel(call.first);
      call.reply.accept(new Outcome.Ok(body));
    }
  }

  private static byte[] encode(Call call) {
    return call.batch == null
        ? Reply.CODEC.encode(call.unsent.getFirst())
        : RequestBatch.Answers.CODEC.encode(new RequestBatch.Answers(call.batch, call.unsent));
  }
}

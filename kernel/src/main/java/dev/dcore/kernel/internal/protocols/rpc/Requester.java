package dev.dcore.kernel.internal.protocols.rpc;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends a [Messenger]'s requests, and matches the answers to them. Consecutive requests with the
/// same member and timeout travel as a [RequestBatch].
///
/// Invariant: requests to a member are sent in call order, each at most once, and each gets exactly
/// one outcome.
final class Requester {
  static final String SUBJECT = "letter";

  /// Limits the requests in flight, so that a member that hangs cannot fill the heap.
  static final int PENDING_MAX = 10_000;

  private static final Outcome LOST = new Outcome.Indeterminate("the answer was lost");

  /// Requests that wait for [#flush].
  private static final class UnsentBatch {
    final List<Letter> letters = new ArrayList<>();
    final List<Consumer<Outcome>> answers = new ArrayList<>();
    long cost;

    boolean canAdd(Letter next) {
      return next.timeoutNanos() == letters.getFirst().timeoutNanos()
          && cost + SendWindow.cost(next.body()) <= SendWindow.PARCEL_COST_MAX;
    }
  }

  /// A batch that has been sent and is waiting for answers.
  ///
  /// @param answers the callback of each request. An element is set to null once it has been called
  private record InFlight(NodeId to, List<@Nullable Consumer<Outcome>> answers) {}

  private final Host host;

  private final Map<NodeId, UnsentBatch> unsentBatches = new LinkedHashMap<>();
  private final Map<Long, InFlight> batches = new LinkedHashMap<>();
  private int pending;

  /// The id of the last batch, or 0 before the first.
  private long lastBatch;

  Requester(Host host) {
    this.host = host;
    host.serve(RequestBatch.ANSWERS_SUBJECT, (from, body, _) -> onAnswers(from, body));
  }

  /// Adds a request to the batch that the next [#flush] sends.
  void add(NodeId to, Letter letter, Consumer<Outcome> answer) {
    if (reserveOrReject(answer)) {
      UnsentBatch before = unsentBatches.get(to);
      if (before != null && !before.canAdd(letter)) {
        flush();
      }
      UnsentBatch next = unsentBatches.computeIfAbsent(to, _ -> new UnsentBatch());
      next.letters.add(letter);
      next.answers.add(answer);
      next.cost += SendWindow.cost(letter.body());
    }
  }

  /// Sends a request immediately, without batching.
  void send(NodeId to, Letter letter, long timeoutNanos, Consumer<Outcome> answer) {
    if (unsentBatches.containsKey(to)) {
      flush();
    }
    if (reserveOrReject(answer)) {
      call(to, letter, timeoutNanos, answer);
    }
  }

  void flush() {
    if (!unsentBatches.isEmpty()) {
      unsentBatches.forEach(this::call);
      unsentBatches.clear();
    }
  }

  private boolean reserveOrReject(Consumer<Outcome> answer) {
    if (pending >= PENDING_MAX) {
      answer.accept(
          new Outcome.Rejected(ErrorCode.OVERLOADED, PENDING_MAX + " requests are pending"));
      return false;
    }
    pending++;
    return true;
  }

  private void call(NodeId to, Letter letter, long timeoutNanos, Consumer<Outcome> answer) {
    byte[] body = Letter.CODEC.encode(letter);
    host.call(to, SUBJECT, body, timeoutNanos, outcome -> complete(answer, decodeReply(outcome)));
  }

  private static Outcome decodeReply(Outcome outcome) {
    if (!(outcome instanceof Outcome.Ok(byte[] body))) {
      return outcome;
    }
    try {
      return Reply.CODEC.decode(body).outcome();
    } catch (MalformedFrame e) {
      return new Outcome.Indeterminate("the answer cannot be read: " + e.reason());
    }
  }

  private void call(NodeId to, UnsentBatch requests) {
    Letter first = requests.letters.getFirst();
    if (requests.letters.size() == 1) {
      call(to, first, first.timeoutNanos(), requests.answers.getFirst());
      return;
    }
    // Start at a random id, so that late answers to batches from before a restart match no new
    // batch.
    long id = lastBatch == 0 ? host.choices().choice("first-batch").bits() : lastBatch + 1;
    lastBatch = id;
    InFlight batch = new InFlight(to, new ArrayList<>(requests.answers));
    batches.put(id, batch);
    RequestBatch message =
        new RequestBatch(id, first.timeoutNanos(), Parcel.items(requests.letters));
    host.call(
        to,
        RequestBatch.SUBJECT,
        RequestBatch.CODEC.encode(message),
        first.timeoutNanos(),
        outcome -> onEnded(id, batch, outcome));
  }

  private void onAnswers(NodeId from, byte[] body) {
    try {
      RequestBatch.Answers answers = RequestBatch.Answers.CODEC.decode(body);
      InFlight batch = batches.get(answers.batch());
      // Only the node that was asked may answer.
      if (batch != null && batch.to().equals(from)) {
        answers.replies().forEach(reply -> complete(batch, reply.index(), reply.outcome()));
      }
    } catch (MalformedFrame _) {
      // Treat the answers as lost in transit.
    }
  }

  private void onEnded(long id, InFlight batch, Outcome outcome) {
    Outcome unanswered = outcome;
    if (outcome instanceof Outcome.Ok(byte[] last)) {
      onAnswers(batch.to(), last);
      unanswered = LOST;
    }
    batches.remove(id);
    for (int i = 0; i < batch.answers().size(); i++) {
      complete(batch, i, unanswered);
    }
  }

  private void complete(InFlight batch, int index, Outcome outcome) {
    boolean exists = index >= 0 && index < batch.answers().size();
    Consumer<Outcome> answer = exists ? batch.answers().set(index, null) : null;
    if (answer != null) {
      complete(answer, outcome);
    }
  }

  private void complete(Consumer<Outcome> answer, Outcome outcome) {
    pending--;
    answer.accept(outcome);
  }
}

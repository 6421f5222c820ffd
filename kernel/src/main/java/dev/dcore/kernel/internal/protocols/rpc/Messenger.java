package dev.dcore.kernel.internal.protocols.rpc;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Carries application messages ([Letter]s) between nodes. A letter is a request, a one-way message
/// to one member, or a broadcast to all live members. Letters and replies that accumulate while the
/// event loop is busy are sent in batches. A batch of one-way messages is called a parcel.
///
/// The one-way messages to a member travel in an ordered stream, a [Lane], which has its own send
/// window. A lane is *stalled* while messages are queued because that window is full.
///
/// Other threads call this service by submitting one of the nested [Question] records to the event
/// loop. The result of such a call is its "answer".
public final class Messenger implements Service {
  private static final String PARCEL_SUBJECT = "letters";
  private static final String HANDLED_SUBJECT = "letters-handled";

  /// The reserved name of a probe letter. A probe has no content, and only asks the receiver to
  /// report how many of the lane's letters it has handled.
  public static final String PROBE = "dcore-settle";

  /// How often an application must report [Handled]: each time the *costs* of the letters that it
  /// has handled add up to this amount. A letter's cost is its size in bytes plus a fixed overhead.
  public static final long HANDLED_COST = SendWindow.COST_MAX / 8;

  private static final long QUEUED_BYTES_MAX = 64L << 20;
  private static final long BUFFERED_BYTES_MAX = 8L << 20;

  private static final long BUFFER_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  /// The interval at which a stalled lane probes its receiver, in case letters or reports were
  /// lost.
  private static final long PROBE_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

  /// Receives a node's incoming letters. It is called on the event loop, and must not block.
  public interface Application {
    /// Receives a request.
    ///
    /// @param answerTo the request's id, which the application passes back in its [Answer]
    void receive(Member from, Letter letter, long answerTo);

    /// Receives one-way messages of one [Lane], in order.
    void receive(Member from, List<Letter> letters);

    /// Called for each membership event.
    default void onChange(MemberEvent event) {}
  }

  /// Reports that the application has handled a lane's letters up to a [Letter#position]. Submit it
  /// after each [#PROBE] letter, and whenever [#HANDLED_COST] has been handled since the last
  /// report.
  public record Handled(Lane lane, long position) implements Question<Boolean> {}

  /// An ordered stream of one-way letters between two members, with its own flow control.
  ///
  /// @param peer the member at the other end
  /// @param topic whether the letters are for topic subscribers. A slow subscriber drops its oldest
  ///   messages instead of applying backpressure
  public record Lane(NodeId peer, boolean topic) {}

  private record DeferredRequest(
      NodeId to, Letter letter, long untilNanos, Consumer<Outcome> answer) {}

  private record BufferedInput(int bytes, Runnable process) {}

  private record Progress(boolean topic, long position) {
    static final RecordCodec<Progress> CODEC = RecordCodec.plain("progress", Progress.class);
  }

  /// A one-way message. It arrives unless the connection to the member breaks.
  ///
  /// @param to a member's name or id, or [#ALL]
  /// @param sent a callback that runs once, when the message is sent or refused. If the send window
  ///   is full, the message waits until the receiver has handled some earlier ones
  public record Outgoing(String to, Letter letter, Sent sent) implements Posted {
    /// Addresses all live members, including this one.
    public static final String ALL = "";
  }

  /// The callback for a one-way message that has been sent or refused.
  @FunctionalInterface
  public interface Sent {
    /// @param members the number of recipients, or 0 if the message was refused
    void accept(int members, Refusal refusal);
  }

  /// Sends a request. The answer is its outcome.
  ///
  /// @param to a member's name or id
  /// @param ordered whether the request must stay behind earlier one-way messages to that member
  public record Ask(String to, Letter letter, boolean ordered) implements Question<Outcome> {}

  /// Replies to a received request. The answer is whether the requester is still waiting.
  public record Answer(long answerTo, Outcome outcome) implements Question<Boolean>, Posted {}

  /// Anything that an application sends: a one-way message, a request or a reply.
  public sealed interface Posted {}

  /// A request together with the callback for its outcome.
  ///
  /// @param answer the callback, which runs once on the event loop
  public record Request(Ask ask, Consumer<Outcome> answer) implements Posted {}

  /// Sends one-way messages, requests and replies. The answer is true if no lane is stalled by a
  /// slow receiver.
  ///
  /// @param posted the supplier of the items, in sending order. It is called on the event loop
  public record Post(Supplier<List<Posted>> posted) implements Question<Boolean> {}

  private final Host host;
  private final Application application;
  private final Requester requester;
  private final Responder responder;
  private final Map<Lane, SendWindow> windows = new LinkedHashMap<>();

  /// A cache of members by name or id. It is cleared whenever a member changes.
  private final Map<String, Member> memberCache = new LinkedHashMap<>();

  private final Timers<Lane> probeTimers;
  private final Set<Lane> stalled = new LinkedHashSet<>();

  /// Requests that wait for earlier messages to the same member.
  private final Map<Long, DeferredRequest> queued = new LinkedHashMap<>();

  private long queuedBytes;

  private final Timers<Long> queuedRequestTimers;

  /// Buffered input from nodes that are not in this node's member list yet. A joining node can
  /// learn of this node before this node learns of it.
  private final Map<NodeId, List<BufferedInput>> bufferedInput = new LinkedHashMap<>();

  private final Timers<NodeId> bufferTimers;
  private long bufferedBytes;
  private long lastQueuedId;

  public Messenger(Host host, Application application) {
    this.host = host;
    this.application = application;
    this.requester = new Requester(host);
    this.responder = new Responder(host);
    host.serve(
        Requester.SUBJECT,
        (from, body, answer) ->
            processOrBuffer(from, body.length, () -> onCall(from, body, false, answer)));
    host.serve(
        RequestBatch.SUBJECT,
        (from, body, answer) ->
            processOrBuffer(from, body.length, () -> onCall(from, body, true, answer)));
    this.probeTimers = host.timers(this::probe);
    this.queuedRequestTimers = host.timers(this::onQueuedTimeout);
    this.bufferTimers = host.timers(this::releaseBuffered);
    host.serve(
        PARCEL_SUBJECT,
        (from, body, _) -> processOrBuffer(from, body.length, () -> receive(from, body)));
    host.serve(HANDLED_SUBJECT, (from, body, _) -> onHandled(from, body));
    host.answer(Handled.class, (handled, answer) -> answer.accept(tellHandled(handled)));
    host.answer(Post.class, (post, answer) -> answer.accept(post(post.posted().get())));
    host.answer(Ask.class, (ask, answer) -> post(List.of(new Request(ask, answer))));
    host.answer(
        Answer.class, (reply, answer) -> answer.accept(answer(reply.answerTo(), reply.outcome())));
  }

  @Override
  public void onMember(MemberEvent event) {
    Member member = event.member();
    memberCache.clear();
    application.onChange(event);
    bufferTimers.cancel(member.id());
    releaseBuffered(member.id());
    for (boolean topic : new boolean[] {false, true}) {
      Lane lane = new Lane(member.id(), topic);
      SendWindow window = member.state().participates() ? null : windows.remove(lane);
      if (window != null) {
        stalled.remove(lane);
        window.end(notAliveMessage(member.name()));
      }
    }
  }

  /// Sends messages, requests and replies, and returns true if no lane is stalled. Messages and
  /// requests are batched separately. To preserve their order, the batch of one kind is flushed
  /// before an item of the other kind is added.
  private boolean post(List<? extends Posted> posted) {
    Set<Lane> lanes = new LinkedHashSet<>();
    for (Posted next : posted) {
      switch (next) {
        case Outgoing message -> {
          requester.flush(); // Else the message could overtake earlier requests.
          if (message.to().equals(Outgoing.ALL)) {
            broadcast(message, lanes);
          } else {
            tell(message, lanes);
          }
        }
        case Request request -> {
          send(lanes);
          onAsk(request.ask(), request.answer());
        }
        case Answer answer -> {
          boolean _ = responder.answer(answer.answerTo(), answer.outcome());
        }
      }
    }
    send(lanes);
    requester.flush();
    responder.flush();
    return stalled.isEmpty();
  }

  /// Sends as much as these lanes' windows allow, and clears the set.
  private void send(Set<Lane> lanes) {
    if (!lanes.isEmpty()) {
      lanes.forEach(lane -> send(lane, Objects.requireNonNull(windows.get(lane))));
      lanes.clear();
    }
  }

  private void tell(Outgoing message, Set<Lane> lanes) {
    Member to = member(message.to());
    if (to == null) {
      message.sent().accept(0, new Refusal(ErrorCode.NOT_FOUND, notAliveMessage(message.to())));
    } else if (!add(to, message, lanes)) {
      message
          .sent()
          .accept(
              0,
              new Refusal(ErrorCode.OVERLOADED, "too many messages are queued for " + to.name()));
    }
  }

  private void broadcast(Outgoing message, Set<Lane> lanes) {
    Outgoing withoutCallback = new Outgoing(Outgoing.ALL, message.letter(), (_, _) -> {});
    int members = 0;
    for (Member member : host.members()) {
      if (member.state().participates() && add(member, withoutCallback, lanes)) {
        members++;
      }
    }
    message.sent().accept(members, Refusal.NONE);
  }

  /// Queues a message on its lane. Returns false if the queue is full.
  private boolean add(Member to, Outgoing message, Set<Lane> lanes) {
    Lane lane = new Lane(to.id(), message.letter().topic());
    lanes.add(lane);
    return windows.computeIfAbsent(lane, _ -> new SendWindow()).add(message);
  }

  /// Sends as much as the window allows, and starts the probe timer if the lane stalls.
  private void send(Lane lane, SendWindow window) {
    long position = window.sent();
    for (List<Outgoing> next = window.next(); !next.isEmpty(); next = window.next()) {
      Refusal refusal = new Refusal(ErrorCode.UNAVAILABLE, tell(lane, position, next));
      for (Outgoing each : next) {
        each.sent().accept(refusal.isEmpty() ? 1 : 0, refusal);
      }
      position = window.sent();
    }
    if (window.tryStartProbeTimer()) {
      probeTimers.set(lane, PROBE_INTERVAL_NANOS);
    }
    if (window.isStalled()) {
      stalled.add(lane);
    } else {
      stalled.remove(lane);
    }
  }

  private String tell(Lane lane, long position, List<Outgoing> letters) {
    List<Letter> all = new ArrayList<>(letters.size());
    letters.forEach(each -> all.add(each.letter()));
    Parcel parcel = new Parcel(lane.topic(), position, Parcel.items(all));
    return host.tell(lane.peer(), PARCEL_SUBJECT, Parcel.CODEC.encode(parcel));
  }

  /// Asks the receiver of a stalled lane for its progress. The probe follows everything sent so
  /// far, so the report also covers letters that were lost in transit.
  private void probe(Lane lane) {
    SendWindow window = windows.get(lane);
    if (window != null) {
      window.onProbeTimerFired();
      if (window.tryStartProbeTimer()) {
        var _ = tell(lane, window.sent(), List.of());
        probeTimers.set(lane, PROBE_INTERVAL_NANOS);
      }
    }
  }

  private void onHandled(NodeId from, byte[] body) {
    try {
      Progress progress = Progress.CODEC.decode(body);
      Lane lane = new Lane(from, progress.topic());
      SendWindow window = windows.get(lane);
      if (window != null) {
        window.onHandled(progress.position());
        send(lane, window);
      }
    } catch (MalformedFrame _) {
      // Ignore the report. A stalled lane probes again.
    }
  }

  /// Sends a [Handled] report directly. Use this if the application already runs on the node's
  /// event loop.
  public boolean tellHandled(Handled handled) {
    Lane lane = handled.lane();
    byte[] progress = Progress.CODEC.encode(new Progress(lane.topic(), handled.position()));
    return host.tell(lane.peer(), HANDLED_SUBJECT, progress).isEmpty();
  }

  private void onAsk(Ask ask, Consumer<Outcome> answer) {
    Member to = member(ask.to());
    if (to == null) {
      answer.accept(new Outcome.Rejected(ErrorCode.NOT_FOUND, notAliveMessage(ask.to())));
      return;
    }
    SendWindow window = windows.get(new Lane(to.id(), false));
    if (ask.ordered() && window != null && window.isStalled()) {
      queue(ask, window, to.id(), answer);
    } else {
      requester.add(to.id(), ask.letter(), answer);
    }
  }

  /// Defers a request until the earlier messages to the same member have been sent. A probe letter
  /// holds the request's place in the send window, and the probe's callback sends the request.
  private void queue(Ask ask, SendWindow window, NodeId to, Consumer<Outcome> answer) {
    Letter letter = ask.letter();
    Outgoing placeholder =
        new Outgoing(
            ask.to(),
            new Letter(PROBE, false, new byte[0], 0),
            sendDeferredCallback(++lastQueuedId));
    if (queuedBytes + letter.body().length > QUEUED_BYTES_MAX || !window.add(placeholder)) {
      answer.accept(
          new Outcome.Rejected(
              ErrorCode.OVERLOADED, "too many messages are queued for " + ask.to()));
      return;
    }
    queuedBytes += letter.body().length;
    queued.put(
        lastQueuedId,
        new DeferredRequest(to, letter, host.nowNanos() + letter.timeoutNanos(), answer));
    queuedRequestTimers.set(lastQueuedId, letter.timeoutNanos());
  }

  private Sent sendDeferredCallback(long number) {
    return (_, refusal) -> {
      DeferredRequest deferredRequest = takeQueued(number);
      if (deferredRequest != null) {
        queuedRequestTimers.cancel(number);
        if (refusal.isEmpty()) {
          long left = Math.max(1, deferredRequest.untilNanos() - host.nowNanos());
          requester.send(
              deferredRequest.to(), deferredRequest.letter(), left, deferredRequest.answer());
        } else {
          deferredRequest
              .answer()
              .accept(new Outcome.Rejected(ErrorCode.UNAVAILABLE, refusal.sentence()));
        }
      }
    };
  }

  private void onQueuedTimeout(long number) {
    DeferredRequest deferredRequest = takeQueued(number);
    if (deferredRequest != null) {
      deferredRequest
          .answer()
          .accept(
              new Outcome.Rejected(
                  ErrorCode.TIMEOUT, "earlier messages to the member are still queued"));
    }
  }

  private @Nullable DeferredRequest takeQueued(long number) {
    DeferredRequest deferredRequest = queued.remove(number);
    if (deferredRequest != null) {
      queuedBytes -= deferredRequest.letter().body().length;
    }
    return deferredRequest;
  }

  private @Nullable Member member(String nameOrId) {
    Member known = memberCache.get(nameOrId);
    if (known == null) {
      known = Member.named(nameOrId, host.members());
      if (known != null) {
        memberCache.put(nameOrId, known);
      }
    }
    return known;
  }

  private static String notAliveMessage(String member) {
    return "no member \"" + member + "\" is alive";
  }

  /// Processes input from a member at once. Input from an unknown node is buffered, if it fits.
  private void processOrBuffer(NodeId from, int bytes, Runnable process) {
    if (host.member(from) != null || bufferedBytes + bytes > BUFFERED_BYTES_MAX) {
      process.run();
      return;
    }
    bufferedBytes += bytes;
    bufferedInput
        .computeIfAbsent(from, _ -> new ArrayList<>())
        .add(new BufferedInput(bytes, process));
    bufferTimers.set(from, BUFFER_TIMEOUT_NANOS);
  }

  /// Processes a node's buffered input, because it has become a member or the wait has timed out.
  private void releaseBuffered(NodeId from) {
    List<BufferedInput> inputs = bufferedInput.remove(from);
    if (inputs != null) {
      inputs.forEach(each -> bufferedBytes -= each.bytes());
      inputs.forEach(each -> each.process().run());
    }
  }

  private void receive(NodeId from, byte[] body) {
    Member sender = host.member(from);
    if (sender != null) {
      try {
        application.receive(sender, Parcel.CODEC.decode(body).letters());
      } catch (MalformedFrame | IllegalArgumentException _) {
        // Treat the parcel as lost in transit.
      }
    }
  }

  /// Decodes incoming requests and passes them to the application.
  ///
  /// @param batched whether the body is a [RequestBatch] rather than a single [Letter]
  private void onCall(NodeId from, byte[] body, boolean batched, Consumer<Outcome> answer) {
    RequestBatch batch;
    List<Letter> letters;
    try {
      batch = batched ? RequestBatch.CODEC.decode(body) : null;
      letters = batch == null ? List.of(Letter.CODEC.decode(body)) : batch.letters();
    } catch (MalformedFrame e) {
      answer.accept(unreadable(e.reason()));
      return;
    } catch (IllegalArgumentException e) {
      answer.accept(unreadable(String.valueOf(e.getMessage())));
      return;
    }
    Member sender = host.member(from);
    if (sender == null) {
      answer.accept(
          new Outcome.Rejected(ErrorCode.UNAVAILABLE, "the sender is not a known member"));
      return;
    }
    long answerTo = responder.begin(from, batch == null ? null : batch.id(), letters, answer);
    for (Letter letter : letters) {
      application.receive(sender, letter, answerTo++);
    }
  }

  private static Outcome unreadable(String why) {
    return new Outcome.Rejected(ErrorCode.INVALID_ARGUMENT, "the message cannot be read: " + why);
  }

  /// Replies to a request directly, without submitting an [Answer]. Use this if the application
  /// already runs on the node's event loop.
  public boolean answer(long answerTo, Outcome outcome) {
    boolean awaited = responder.answer(answerTo, outcome);
    responder.flush();
    return awaited;
  }
}

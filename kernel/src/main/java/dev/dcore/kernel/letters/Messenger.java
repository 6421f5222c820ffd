package dev.dcore.kernel.letters;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MalformedFrame;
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

/// Carries messages between the applications of nodes. A message goes to one member, and is
/// answered or not, or to all that live. Messages, requests and answers that gathered while the
/// node's loop was busy travel together.
@Internal
public final class Messenger implements Service {
  private static final String PARCEL_SUBJECT = "letters";
  private static final String HANDLED_SUBJECT = "letters-handled";

  /// Name of a letter that only asks how far the application is.
  public static final String SETTLE = "dcore-settle";

  /// An application says at least so often by [Handled] how far it is.
  public static final long HANDLED_COST = SendWindow.COST_MAX / 8;

  private static final long QUEUED_BYTES_MAX = 64L << 20;
  private static final long EARLY_BYTES_MAX = 8L << 20;

  private static final long EARLY_NANOS = Duration.ofSeconds(5).toNanos();

  /// What was lost on the way is found after this time.
  private static final long SETTLE_NANOS = Duration.ofMillis(500).toNanos();

  /// The application of a node, called on the node's loop: it must not block.
  public interface Application {
    /// @param answerTo what [Answer] names
    void receive(Member from, Letter letter, long answerTo);

    /// @param letters of one [Lane], in their order; their sender waits for no answer
    void receive(Member from, List<Letter> letters);

    /// A member has changed.
    default void onChange(MemberEvent event) {}
  }

  /// The application has handled all letters of a sender up to a [Letter#position]. Said after each
  /// letter with the name [#SETTLE], and when [#HANDLED_COST] was handled since it was said last.
  public record Handled(Lane lane, long position) implements Question<Boolean> {}

  /// Letters between two members that wait for each other, but for no others.
  ///
  /// @param peer the sender for a receiver, and the other way round
  /// @param topic whether they are for subscribers, which take them at once and lose the oldest
  public record Lane(NodeId peer, boolean topic) {}

  private record Queued(NodeId to, Letter letter, long untilNanos, Consumer<Outcome> answer) {}

  private record Early(int bytes, Runnable arrival) {}

  private record Progress(boolean topic, long position) {
    static final RecordCodec<Progress> CODEC =
        RecordCodec.<Progress>of("progress")
            .flag(1, Progress::topic)
            .number(2, Progress::position)
            .build(in -> new Progress(in.flag(1), in.number(2)));
  }

  /// A message without an answer. It arrives unless the stream to the member breaks.
  ///
  /// @param to a name or an id, or [#ALL]
  /// @param sent told once: when the message is on its way, which takes until the member's
  ///   application has handled some of those that wait there
  public record Outgoing(String to, Letter letter, Sent sent) implements Posted {
    /// All members that live, this one too.
    public static final String ALL = "";
  }

  /// Told of a message that is on its way, or is not sent.
  @FunctionalInterface
  public interface Sent {
    /// @param members the number of members that get it
    /// @param refusal why it is not sent, in one sentence, or empty
    void told(int members, String refusal);

    /// Called for a message that is not sent. Unless overridden, it passes the sentence to [#told].
    default void refused(Refusal why) {
      told(0, why.sentence());
    }
  }

  /// Sends messages without an answer; says whether none waits for a receiver.
  ///
  /// @param messages called on the loop
  public record Tell(Supplier<List<Outgoing>> messages) implements Question<Boolean> {}

  /// Sends a message, and brings the answer.
  ///
  /// @param to a name or an id
  /// @param inTurn whether it waits for the messages that were sent before
  public record Ask(String to, Letter letter, boolean inTurn) implements Question<Outcome> {}

  /// Answers a message that was received; says whether the sender still waits.
  public record Answer(long answerTo, Outcome outcome) implements Question<Boolean>, Posted {}

  /// What an application sends.
  public sealed interface Posted {}

  /// @param answer called once, on the loop
  public record Request(Ask ask, Consumer<Outcome> answer) implements Posted {}

  /// As [Tell], for requests and answers too.
  ///
  /// @param posted in their order; called on the loop
  public record Post(Supplier<List<Posted>> posted) implements Question<Boolean> {}

  private final Host host;
  private final Application application;
  private final Requester requester;
  private final Responder responder;
  private final Map<Lane, SendWindow> windows = new LinkedHashMap<>();

  /// Members by what the application calls them, since the last one changed.
  private final Map<String, Member> named = new LinkedHashMap<>();

  private final Timers<Lane> watched;
  private final Set<Lane> stalled = new LinkedHashSet<>();

  /// Requests that wait for earlier messages to the same member.
  private final Map<Long, Queued> queued = new LinkedHashMap<>();

  private long queuedBytes;

  private final Timers<Long> queuedUntil;

  /// What came from nodes that are no members here yet: they know this node before it knows them.
  private final Map<NodeId, List<Early>> early = new LinkedHashMap<>();

  private final Timers<NodeId> earlyUntil;
  private long earlyBytes;
  private long lastQueued;

  public Messenger(Host host, Application application) {
    this.host = host;
    this.application = application;
    this.requester = new Requester(host);
    this.responder = new Responder(host);
    host.serve(
        Requester.SUBJECT,
        (from, body, answer) -> take(from, body.length, () -> onCall(from, body, false, answer)));
    host.serve(
        RequestBatch.SUBJECT,
        (from, body, answer) -> take(from, body.length, () -> onCall(from, body, true, answer)));
    this.watched = host.timers(this::settle);
    this.queuedUntil = host.timers(this::onLate);
    this.earlyUntil = host.timers(this::onKnown);
    host.serve(
        PARCEL_SUBJECT, (from, body, _) -> take(from, body.length, () -> receive(from, body)));
    host.serve(HANDLED_SUBJECT, (from, body, _) -> onHandled(from, body));
    host.answer(Handled.class, (handled, answer) -> answer.accept(tellHandled(handled)));
    host.answer(Tell.class, (tell, answer) -> answer.accept(post(tell.messages().get())));
    host.answer(Post.class, (post, answer) -> answer.accept(post(post.posted().get())));
    host.answer(Ask.class, (ask, answer) -> post(List.of(new Request(ask, answer))));
    host.answer(
        Answer.class, (given, answer) -> answer.accept(answer(given.answerTo(), given.outcome())));
  }

  @Override
  public void onMember(MemberEvent event) {
    Member member = event.member();
    named.clear();
    requester.onChanged(member.id());
    application.onChange(event);
    earlyUntil.cancel(member.id());
    onKnown(member.id());
    for (boolean topic : new boolean[] {false, true}) {
      Lane lane = new Lane(member.id(), topic);
      SendWindow window = member.state().participates() ? null : windows.remove(lane);
      if (window != null) {
        stalled.remove(lane);
        window.end(notAliveMessage(member.name()));
      }
    }
  }

  /// Messages and requests gather separately, so each kind leaves before the other begins.
  private boolean post(List<? extends Posted> posted) {
    Set<Lane> lanes = new LinkedHashSet<>();
    for (Posted next : posted) {
      switch (next) {
        case Outgoing message -> {
          requester.flush(); // Else the message could overtake earlier requests.
          if (message.to().equals(Outgoing.ALL)) {
            tellAll(message, lanes);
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

  /// Sends what may be sent on these lanes, and empties the set.
  private void send(Set<Lane> lanes) {
    if (!lanes.isEmpty()) {
      lanes.forEach(lane -> send(lane, Objects.requireNonNull(windows.get(lane))));
      lanes.clear();
    }
  }

  private void tell(Outgoing message, Set<Lane> lanes) {
    Member to = member(message.to());
    if (to == null) {
      message.sent().refused(new Refusal(ErrorCode.NOT_FOUND, notAliveMessage(message.to())));
    } else if (!add(to, message, lanes)) {
      message
          .sent()
          .refused(new Refusal(ErrorCode.OVERLOADED, "too many messages wait for " + to.name()));
    }
  }

  private void tellAll(Outgoing message, Set<Lane> lanes) {
    Outgoing one = new Outgoing(Outgoing.ALL, message.letter(), (_, _) -> {});
    int members = 0;
    for (Member member : host.members()) {
      if (member.state().participates() && add(member, one, lanes)) {
        members++;
      }
    }
    message.sent().told(members, "");
  }

  /// @return whether there was room for it
  private boolean add(Member to, Outgoing message, Set<Lane> lanes) {
    Lane lane = new Lane(to.id(), message.letter().topic());
    lanes.add(lane);
    return windows.computeIfAbsent(lane, _ -> new SendWindow()).add(message);
  }

  /// Sends what may be sent.
  private void send(Lane lane, SendWindow window) {
    long position = window.sent();
    for (List<Outgoing> next = window.next(); !next.isEmpty(); next = window.next()) {
      String refusal = tell(lane, position, next);
      for (Outgoing each : next) {
        if (refusal.isEmpty()) {
          each.sent().told(1, "");
        } else {
          each.sent().refused(new Refusal(ErrorCode.UNAVAILABLE, refusal));
        }
      }
      position = window.sent();
    }
    if (window.beginWatch()) {
      watched.set(lane, SETTLE_NANOS);
    }
    if (window.stalls()) {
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

  /// Asks, after all that was sent, how far the application is: what was lost on the way counts as
  /// handled.
  private void settle(Lane lane) {
    SendWindow window = windows.get(lane);
    if (window != null) {
      window.endWatch();
      if (window.beginWatch()) {
        var _ = tell(lane, window.sent(), List.of());
        watched.set(lane, SETTLE_NANOS);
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
      // It asks again.
    }
  }

  /// As [Handled], for an application on the node's loop.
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
    if (ask.inTurn() && window != null && window.stalls()) {
      queue(ask, window, to.id(), answer);
    } else {
      requester.add(to.id(), ask.letter(), answer);
    }
  }

  /// Calls when what was sent before is on its way.
  private void queue(Ask ask, SendWindow window, NodeId to, Consumer<Outcome> answer) {
    Letter letter = ask.letter();
    Outgoing settle =
        new Outgoing(ask.to(), new Letter(SETTLE, false, new byte[0], 0), callQueued(++lastQueued));
    if (queuedBytes + letter.body().length > QUEUED_BYTES_MAX || !window.add(settle)) {
      answer.accept(
          new Outcome.Rejected(ErrorCode.OVERLOADED, "too many messages wait for " + ask.to()));
      return;
    }
    queuedBytes += letter.body().length;
    queued.put(lastQueued, new Queued(to, letter, host.nowNanos() + letter.timeoutNanos(), answer));
    queuedUntil.set(lastQueued, letter.timeoutNanos());
  }

  private Sent callQueued(long number) {
    return (_, refusal) -> {
      Queued asked = takeQueued(number);
      if (asked != null) {
        queuedUntil.cancel(number);
        if (refusal.isEmpty()) {
          long left = Math.max(1, asked.untilNanos() - host.nowNanos());
          requester.send(asked.to(), asked.letter(), left, asked.answer());
        } else {
          asked.answer().accept(new Outcome.Rejected(ErrorCode.UNAVAILABLE, refusal));
        }
      }
    };
  }

  private void onLate(long number) {
    Queued asked = takeQueued(number);
    if (asked != null) {
      asked
          .answer()
          .accept(
              new Outcome.Rejected(ErrorCode.TIMEOUT, "earlier messages to the member still wait"));
    }
  }

  private @Nullable Queued takeQueued(long number) {
    Queued asked = queued.remove(number);
    if (asked != null) {
      queuedBytes -= asked.letter().body().length;
    }
    return asked;
  }

  private @Nullable Member member(String nameOrId) {
    Member known = named.get(nameOrId);
    if (known == null) {
      known = Member.named(nameOrId, host.members());
      if (known != null) {
        named.put(nameOrId, known);
      }
    }
    return known;
  }

  private static String notAliveMessage(String member) {
    return "no member \"" + member + "\" is alive";
  }

  /// Takes what a member has sent, or keeps what a node has sent that is none yet.
  private void take(NodeId from, int bytes, Runnable arrival) {
    if (host.member(from) != null || earlyBytes + bytes > EARLY_BYTES_MAX) {
      arrival.run();
      return;
    }
    earlyBytes += bytes;
    early.computeIfAbsent(from, _ -> new ArrayList<>()).add(new Early(bytes, arrival));
    earlyUntil.set(from, EARLY_NANOS);
  }

  /// The node is a member, or has been none for long.
  private void onKnown(NodeId from) {
    List<Early> kept = early.remove(from);
    if (kept != null) {
      kept.forEach(each -> earlyBytes -= each.bytes());
      kept.forEach(each -> each.arrival().run());
    }
  }

  private void receive(NodeId from, byte[] body) {
    Member sender = host.member(from);
    if (sender != null) {
      try {
        application.receive(sender, Parcel.CODEC.decode(body).letters());
      } catch (MalformedFrame | IllegalArgumentException _) {
        // As if lost on the way.
      }
    }
  }

  /// @param batched whether the body is a [RequestBatch], and not a [Letter]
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
      answer.accept(new Outcome.Rejected(ErrorCode.UNAVAILABLE, "the sender is not a member here"));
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

  /// As [Answer], for an application on the node's loop.
  public boolean answer(long answerTo, Outcome outcome) {
    boolean awaited = responder.answer(answerTo, outcome);
    responder.flush();
    return awaited;
  }
}

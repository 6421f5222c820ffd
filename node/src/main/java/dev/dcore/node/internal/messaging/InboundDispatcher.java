package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.kernel.internal.protocols.rpc.Messenger;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.node.Backlog;
import dev.dcore.node.MessageHandler;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.context.OrderlyStop;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Dispatches incoming messages and requests (both are a `Letter`) to their handlers and topic
/// watches. Each sender has a mailbox, which runs the handlers for its messages in order.
/// Thread-safe.
///
/// Throughout this class, `answerTo` is the id with which a reply is matched to its request.
public final class InboundDispatcher implements Messenger.Application {
  private static final Logger LOG = LoggerFactory.getLogger(InboundDispatcher.class);

  private static final byte[] NOTHING = {};

  /// The name prefix of internal requests between nodes. These are served even during shutdown.
  static final String INTERNAL_PREFIX = "dcore-";

  /// Encodes a handler's result as the reply.
  @FunctionalInterface
  private interface Encoder {
    byte[] encode(@Nullable Object answer) throws IOException;
  }

  /// Lets a handler of this package choose the outcome of a request that it cannot answer.
  static final class Unanswered extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Outcome outcome;

    Unanswered(Outcome outcome) {
      this.outcome = outcome;
    }
  }

  private record Registration<M>(Class<M> type, MessageHandler<? super M> handler) {}

  private final MessageBus bus;
  private final Map<String, Registration<?>> handlers = new ConcurrentHashMap<>();
  private final Set<String> unordered = ConcurrentHashMap.newKeySet();
  private final Map<String, List<TopicBuffer<?>>> watches = new ConcurrentHashMap<>();
  private final Mailboxes mailboxes;
  private final AnswerSources sources;
  private volatile boolean ended;

  /// For each *lane*, the offset that this node last reported as handled. A lane is one sender's
  /// stream of either topic messages or handler messages. The sender uses the reports for flow
  /// control.
  private final Map<Messenger.Lane, Long> reportedOffsets = new ConcurrentHashMap<>();

  InboundDispatcher(MessageBus bus) {
    this.bus = bus;
    this.mailboxes = new Mailboxes(bus.scheduler());
    this.sources = new AnswerSources(bus);
  }

  /// Registers a handler that runs as soon as a request arrives, without waiting for earlier
  /// messages from the same sender.
  void onUnordered(String name, MessageHandler<byte[]> handler) {
    handlers.put(name, new Registration<>(byte[].class, handler));
    unordered.add(name);
  }

  /// If the calling thread is running a handler from a sender's mailbox, returns that sender.
  /// Otherwise returns null.
  @Nullable NodeId currentSender() {
    return mailboxes.sender();
  }

  boolean isUnordered(String name) {
    return unordered.contains(name);
  }

  /// Registers the handler for messages with this name.
  ///
  /// @throws IllegalArgumentException if the name already has a handler
  <M> Subscription on(String name, Class<M> type, MessageHandler<? super M> handler) {
    Registration<M> registration = new Registration<>(type, handler);
    if (handlers.putIfAbsent(name, registration) != null) {
      throw new IllegalArgumentException("a handler for \"" + name + "\" is already registered");
    }
    return () -> handlers.remove(name, registration);
  }

  <T> TopicBuffer<T> watch(String topic, Backlog<T> backlog, TopicBuffer.Reader<T> reader) {
    TopicBuffer<T> watch =
        new TopicBuffer<>(bus.scheduler(), backlog, reader, closed -> removeWatch(topic, closed));
    watches.compute(
        topic,
        (_, others) -> {
          List<TopicBuffer<?>> buffers = others == null ? new CopyOnWriteArrayList<>() : others;
          buffers.add(watch);
          return buffers;
        });
    return watch;
  }

  private void removeWatch(String topic, TopicBuffer<?> closed) {
    watches.computeIfPresent(
        topic,
        (_, buffers) -> {
          buffers.remove(closed);
          return buffers.isEmpty() ? null : buffers;
        });
  }

  List<TopicBuffer<?>> watches(String topic) {
    return watches.getOrDefault(topic, List.of());
  }

  /// Returns the streamed responses that other members are reading from this node.
  AnswerSources sources() {
    return sources;
  }

  /// Closes all watches, mailboxes and streams, because the node has stopped.
  void end() {
    watches.values().forEach(buffers -> buffers.forEach(TopicBuffer::close));
    ended = true;
    mailboxes.end();
    sources.end();
  }

  @Override
  public void onChange(MemberEvent event) {
    bus.onMembersChanged();
    if (event.kind() == MemberEvent.Kind.RESTARTED || !event.member().state().participates()) {
      sources.onGone(event.member().id());
    }
  }

  @Override
  public void receive(Member from, Letter letter, long answerTo) {
    switch (letter.name()) {
      // A request for the next batch of a streamed response blocks until elements are ready. It
      // bypasses the mailbox, so that it does not queue behind other messages.
      case AnswerBatch.Next.NAME ->
          bus.scheduler().execute(() -> bus.answer(answerTo, sources.next(from, letter.body())));
      case AnswerBatch.Begin.NAME -> {
        try {
          AnswerBatch.Begin begin = Payloads.read(AnswerBatch.Begin.CODEC, letter.body());
          long timeout = letter.timeoutNanos();
          Letter inner = new Letter(begin.name(), false, begin.message(), timeout);
          receive(from, inner, answerTo, true);
        } catch (IOException | IllegalArgumentException e) {
          bus.answer(
              answerTo,
              new Outcome.Rejected(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage())));
        }
      }
      default -> receive(from, letter, answerTo, false);
    }
  }

  /// Schedules the handler for a request. The handler is skipped if the request times out while it
  /// is queued.
  ///
  /// @param streamed whether the sender expects a streamed response
  private void receive(Member from, Letter letter, long answerTo, boolean streamed) {
    String name = LargeMessage.name(letter);
    if (!handlers.containsKey(name)) {
      bus.answer(answerTo, noHandler(name));
      return;
    }
    long arrived = bus.scheduler().nanoTime();
    Runnable task =
        () -> {
          if (bus.scheduler().nanoTime() - arrived <= letter.timeoutNanos()) {
            Encoder encoder = streamed ? answer -> sources.begin(from, answer) : this::encode;
            handle(from, letter, encoder, outcome -> answer(answerTo, outcome, streamed));
          }
        };
    if (unordered.contains(name)) {
      bus.scheduler().execute(task);
    } else if (!mailboxes.add(from.id(), letter.body().length, false, task)) {
      bus.answer(
          answerTo,
          new Outcome.Rejected(
              ErrorCode.OVERLOADED,
              "too many messages from this member are queued at the receiver"));
    }
  }

  private byte[] encode(@Nullable Object answer) throws IOException {
    if (answer instanceof Stream<?> answers) {
      answers.close();
      throw new IOException("the handler returns a stream: use Messages.stream to read it");
    }
    return bus.payloads().encode(answer);
  }

  @Override
  public void receive(Member from, List<Letter> letters) {
    if (letters.getFirst().topic()) {
      letters.forEach(letter -> publish(from, letter));
      return;
    }
    int bytes = letters.stream().mapToInt(letter -> letter.body().length).sum();
    boolean _ =
        mailboxes.add(from.id(), bytes, true, () -> letters.forEach(each -> handle(from, each)));
  }

  private void publish(Member from, Letter letter) {
    watches(letter.name()).forEach(each -> each.add(from, letter.body(), null));
    onHandled(from.id(), letter);
  }

  private void handle(Member from, Letter letter) {
    if (ended) {
      return;
    }
    handle(from, letter, _ -> NOTHING, _ -> {});
    onHandled(from.id(), letter);
  }

  /// Runs a message's handler. The handler is looked up here rather than on arrival, because it may
  /// have been unregistered while the message was queued.
  ///
  /// @param onOutcome a callback that receives the outcome. A graceful shutdown waits until it has
  ///   returned
  private void handle(Member from, Letter letter, Encoder encoder, Consumer<Outcome> onOutcome) {
    String name = LargeMessage.name(letter);
    Registration<?> registration = handlers.get(name);
    if (registration == null) {
      refuse(from, letter, noHandler(name), onOutcome);
    } else if (name.startsWith(INTERNAL_PREFIX)) {
      onOutcome.accept(handle(registration, from, letter, encoder));
    } else {
      try (OrderlyStop.Work work = bus.context().orderlyStop().admit()) {
        if (work == null) {
          refuse(
              from,
              letter,
              new Outcome.Rejected(ErrorCode.UNAVAILABLE, MessageBus.STOPPING),
              onOutcome);
        } else {
          onOutcome.accept(handle(registration, from, letter, encoder));
        }
      }
    }
  }

  private void refuse(Member from, Letter letter, Outcome rejection, Consumer<Outcome> onOutcome) {
    onOutcome.accept(rejection);
    if (LargeMessage.isHandle(letter)) {
      LargeMessage.refuse(bus, from, letter);
    }
  }

  /// Returns the rejection for a message without a handler. In its text, "it" is the receiver.
  private static Outcome noHandler(String name) {
    return new Outcome.Rejected(ErrorCode.UNSUPPORTED, "it has no handler for \"" + name + "\"");
  }

  /// Reports progress to the sender's flow control, which can then send more. Calls for one
  /// [Messenger.Lane] never overlap.
  private void onHandled(NodeId from, Letter letter) {
    Messenger.Lane lane = new Messenger.Lane(from, letter.topic());
    long reported = reportedOffsets.getOrDefault(lane, 0L);
    boolean restarted = letter.position() < reported;
    boolean reportRequested = letter.name().equals(Messenger.PROBE);
    // To save traffic, progress is normally reported only in steps of HANDLED_COST.
    if (reportRequested || restarted || letter.position() - reported >= Messenger.HANDLED_COST) {
      reportedOffsets.put(lane, letter.position());
      boolean _ = bus.context().tell(new Messenger.Handled(lane, letter.position()), _ -> {});
    }
  }

  private <M> Outcome handle(
      Registration<M> registration, Member from, Letter letter, Encoder encoder) {
    M message;
    try {
      message = bus.payloads().decode(LargeMessage.body(bus, from, letter), registration.type());
    } catch (Throwable e) {
      return new Outcome.Rejected(
          ErrorCode.INVALID_ARGUMENT,
          "the message is not a valid "
              + registration.type().getSimpleName()
              + Payloads.detailText(e));
    }
    // The handler may have been unregistered while the message was fetched and decoded.
    String name = LargeMessage.name(letter);
    if (!registration.equals(handlers.get(name))) {
      return noHandler(name);
    }
    try {
      return new Outcome.Ok(encoder.encode(registration.handler().handle(message, from)));
    } catch (Unanswered e) {
      return e.outcome;
    } catch (Throwable e) {
      LOG.warn("The handler for \"{}\" failed", name, e);
      return new Outcome.Indeterminate("the handler for \"" + name + "\" failed: " + e);
    }
  }

  /// Sends a reply. If the reply opens a stream but the requester is no longer waiting, the stream
  /// is discarded.
  ///
  /// @param streamed whether the outcome opens a streamed response
  private void answer(long answerTo, Outcome outcome, boolean streamed) {
    if (!streamed || !(outcome instanceof Outcome.Ok(byte[] streamHandle))) {
      bus.answer(answerTo, outcome);
      return;
    }
    boolean _ =
        bus.context()
            .tell(
                new Messenger.Answer(answerTo, outcome),
                requesterIsWaiting -> {
                  if (!requesterIsWaiting) {
                    sources.abort(streamHandle);
                  }
                });
  }
}

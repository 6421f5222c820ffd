package dev.dcore.node.messaging;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.letters.Letter;
import dev.dcore.kernel.letters.Messenger;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.node.Backlog;
import dev.dcore.node.MessageHandler;
import dev.dcore.node.Subscription;
import dev.dcore.node.context.OrderlyStop;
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

/// Brings messages from other members to their handlers and watches. Thread-safe.
public final class InboundDispatcher implements Messenger.Application {
  private static final Logger LOG = LoggerFactory.getLogger(InboundDispatcher.class);

  private static final byte[] NOTHING = {};

  /// Begins the names of what nodes ask each other, which they answer until they have left.
  static final String OWN_PREFIX = "dcore-";

  /// Makes the bytes that the sender gets of a handler's answer.
  @FunctionalInterface
  private interface Encoder {
    byte[] encode(@Nullable Object answer) throws IOException;
  }

  private record Handling<M>(Class<M> type, MessageHandler<? super M> handler) {}

  private final MessageBus bus;
  private final Map<String, Handling<?>> handlers = new ConcurrentHashMap<>();
  private final Set<String> unordered = ConcurrentHashMap.newKeySet();
  private final Map<String, List<TopicBuffer<?>>> watches = new ConcurrentHashMap<>();
  private final Mailboxes mailboxes;
  private final AnswerSources sources;
  private volatile boolean ended;

  /// Up to where each sender knows that its letters were handled.
  private final Map<Messenger.Lane, Long> handled = new ConcurrentHashMap<>();

  InboundDispatcher(MessageBus bus) {
    this.bus = bus;
    this.mailboxes = new Mailboxes(bus.scheduler());
    this.sources = new AnswerSources(bus);
  }

  /// Handles messages of a name as they come, whatever else their senders wait for.
  void onUnordered(String name, MessageHandler<byte[]> handler) {
    handlers.put(name, new Handling<>(byte[].class, handler));
    unordered.add(name);
  }

  /// The member whose later messages wait for the calling thread, or null.
  @Nullable NodeId senderInTurn() {
    return mailboxes.sender();
  }

  boolean isUnordered(String name) {
    return unordered.contains(name);
  }

  /// @throws IllegalArgumentException when another handler has the name already
  <M> Subscription on(String name, Class<M> type, MessageHandler<? super M> handler) {
    Handling<M> handling = new Handling<>(type, handler);
    if (handlers.putIfAbsent(name, handling) != null) {
      throw new IllegalArgumentException("there is a handler for \"" + name + "\" already");
    }
    return () -> handlers.remove(name, handling);
  }

  <T> TopicBuffer<T> watch(String topic, Backlog<T> backlog, TopicBuffer.Reader<T> reader) {
    TopicBuffer<T> watch =
        new TopicBuffer<>(bus.scheduler(), backlog, reader, closed -> forget(topic, closed));
    watches.compute(
        topic,
        (_, others) -> {
          List<TopicBuffer<?>> all = others == null ? new CopyOnWriteArrayList<>() : others;
          all.add(watch);
          return all;
        });
    return watch;
  }

  private void forget(String topic, TopicBuffer<?> closed) {
    watches.computeIfPresent(
        topic,
        (_, all) -> {
          all.remove(closed);
          return all.isEmpty() ? null : all;
        });
  }

  List<TopicBuffer<?>> watches(String topic) {
    return watches.getOrDefault(topic, List.of());
  }

  /// What other members read from this one.
  AnswerSources sources() {
    return sources;
  }

  /// The node is stopped.
  void end() {
    watches.values().forEach(all -> all.forEach(TopicBuffer::close));
    ended = true;
    mailboxes.end();
    sources.end();
  }

  @Override
  public void onChange(MemberEvent event) {
    bus.onMembers();
    if (event.kind() == MemberEvent.Kind.RESTARTED || !event.member().state().participates()) {
      sources.onGone(event.member().id());
    }
  }

  @Override
  public void receive(Member from, Letter letter, long answerTo) {
    switch (letter.name()) {
      // It waits for answers, and must not wait for other messages.
      case AnswerBatch.Next.NAME ->
          bus.scheduler().execute(() -> answer(answerTo, sources.next(from, letter.body())));
      case AnswerBatch.Begin.NAME -> {
        try {
          AnswerBatch.Begin begin = Payloads.read(AnswerBatch.Begin.CODEC, letter.body());
          long timeout = letter.timeoutNanos();
          Letter inner = new Letter(begin.name(), false, begin.message(), timeout);
          receive(from, inner, answerTo, true);
        } catch (IOException | IllegalArgumentException e) {
          answer(
              answerTo,
              new Outcome.Rejected(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage())));
        }
      }
      default -> receive(from, letter, answerTo, false);
    }
  }

  /// @param many whether the sender reads a stream of answers
  private void receive(Member from, Letter letter, long answerTo, boolean many) {
    String name = LargeMessage.name(letter);
    if (!handlers.containsKey(name)) {
      answer(answerTo, unknown(name));
      return;
    }
    long arrived = bus.scheduler().nanoTime();
    Runnable task =
        () -> {
          if (bus.scheduler().nanoTime() - arrived <= letter.timeoutNanos()) {
            Encoder encoder = many ? answer -> sources.begin(from, answer) : this::encode;
            handle(from, letter, encoder, outcome -> answer(answerTo, outcome, many));
          }
        };
    if (unordered.contains(name)) {
      bus.scheduler().execute(task);
    } else if (!mailboxes.add(from.id(), letter.body().length, false, task)) {
      answer(
          answerTo,
          new Outcome.Rejected(
              ErrorCode.OVERLOADED, "too many messages of this member wait there"));
    }
  }

  private byte[] encode(@Nullable Object answer) throws IOException {
    if (answer instanceof Stream<?> answers) {
      answers.close();
      throw new IOException("it answers with a stream, which Messages.stream reads");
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

  /// Looks for the handler only now: it may have been closed while the letter waited.
  ///
  /// @param then gets the outcome before the node's stop continues
  private void handle(Member from, Letter letter, Encoder encoder, Consumer<Outcome> then) {
    String name = LargeMessage.name(letter);
    Handling<?> handling = handlers.get(name);
    if (handling == null) {
      refuse(from, letter, unknown(name), then);
    } else if (name.startsWith(OWN_PREFIX)) {
      then.accept(handle(handling, from, letter, encoder));
    } else {
      try (OrderlyStop.Work work = bus.context().orderlyStop().admit()) {
        if (work == null) {
          refuse(
              from, letter, new Outcome.Rejected(ErrorCode.UNAVAILABLE, MessageBus.STOPPING), then);
        } else {
          then.accept(handle(handling, from, letter, encoder));
        }
      }
    }
  }

  private void refuse(Member from, Letter letter, Outcome why, Consumer<Outcome> then) {
    then.accept(why);
    if (LargeMessage.is(letter)) {
      LargeMessage.refuse(bus, from, letter);
    }
  }

  private static Outcome unknown(String name) {
    return new Outcome.Rejected(ErrorCode.UNSUPPORTED, "it has no handler for \"" + name + "\"");
  }

  /// Opens the sender's window. Called for one letter of a lane at a time.
  private void onHandled(NodeId from, Letter letter) {
    Messenger.Lane lane = new Messenger.Lane(from, letter.topic());
    long reported = handled.getOrDefault(lane, 0L);
    boolean restarted = letter.position() < reported;
    boolean asked = letter.name().equals(Messenger.SETTLE);
    if (asked || restarted || letter.position() - reported >= Messenger.HANDLED_COST) {
      handled.put(lane, letter.position());
      boolean _ = bus.context().tell(new Messenger.Handled(lane, letter.position()), _ -> {});
    }
  }

  private <M> Outcome handle(Handling<M> handling, Member from, Letter letter, Encoder encoder) {
    M message;
    try {
      message = bus.payloads().decode(LargeMessage.body(bus, from, letter), handling.type());
    } catch (Throwable e) {
      return new Outcome.Rejected(
          ErrorCode.INVALID_ARGUMENT,
          "the message is not a valid " + handling.type().getSimpleName() + Payloads.detailText(e));
    }
    // The handler may have been closed while the message was fetched and decoded.
    String name = LargeMessage.name(letter);
    if (!handling.equals(handlers.get(name))) {
      return unknown(name);
    }
    try {
      return new Outcome.Ok(encoder.encode(handling.handler().handle(message, from)));
    } catch (Throwable e) {
      LOG.warn("The handler for \"{}\" failed", name, e);
      return new Outcome.Indeterminate("the handler for \"" + name + "\" failed: " + e);
    }
  }

  private void answer(long answerTo, Outcome outcome) {
    bus.answer(answerTo, outcome);
  }

  /// @param many whether the outcome begins a stream of answers
  private void answer(long answerTo, Outcome outcome, boolean many) {
    if (!many || !(outcome instanceof Outcome.Ok(byte[] first))) {
      answer(answerTo, outcome);
      return;
    }
    boolean _ =
        bus.context()
            .tell(
                new Messenger.Answer(answerTo, outcome),
                waits -> {
                  if (!waits) {
                    sources.withdraw(first);
                  }
                });
  }
}

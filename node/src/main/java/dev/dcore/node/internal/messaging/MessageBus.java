package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.kernel.internal.protocols.rpc.Messenger;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.node.Backlog;
import dev.dcore.node.DeadLetters;
import dev.dcore.node.GuardedRequests;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.MessageHandler;
import dev.dcore.node.Messages;
import dev.dcore.node.NotReady;
import dev.dcore.node.Received;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.RequestPolicy;
import dev.dcore.node.Subscription;
import dev.dcore.node.Topic;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Sends a node's messages, and dispatches incoming ones to their handlers. [Messages] documents
/// the guarantees. Thread-safe.
public final class MessageBus extends Messages {
  /// The reason with which incoming messages are refused while this node is shutting down.
  static final String STOPPING = "the receiver is stopping";

  private static final Duration YEAR = Duration.ofDays(365);

  private final NodeContext context;
  private final Payloads payloads;
  private final Channels channels = new Channels(this);
  private final SendQueue sendQueue;
  private final InboundDispatcher inbound;
  private final SendCycles deadlockDetector;

  MessageBus(NodeContext context, Payloads payloads) {
    this.context = context;
    this.payloads = payloads;
    this.sendQueue = new SendQueue(this);
    this.inbound = new InboundDispatcher(this);
    this.deadlockDetector = new SendCycles(this);
    var _ = channels.on(Messages.INBOX, Messages.INBOX, byte[].class, this::toInbox);
    onUnordered(SendCycles.NAME, (sender, _) -> deadlockDetector.answerWaitQuery(sender));
    var _ = context.whenDown().whenComplete((_, failure) -> end(failure));
  }

  private void toInbox(byte[] text, Received received) throws NotReady, InterruptedException {
    new InboxDelivery().deliver(inbound, context, received.from(), text);
  }

  private void end(@Nullable Throwable failure) {
    inbound.end();
    sendQueue.end(failure == null ? "the node is stopped" : String.valueOf(failure.getMessage()));
  }

  NodeContext context() {
    return context;
  }

  Scheduler scheduler() {
    return context.scheduler();
  }

  Payloads payloads() {
    return payloads;
  }

  /// Returns the callback to which the event loop passes incoming messages.
  Messenger.Application inbound() {
    return inbound;
  }

  /// Called when a member has changed.
  void onMembersChanged() {
    sendQueue.onMembersChanged();
  }

  @Override
  public <M> Subscription on(String name, Class<M> type, MessageHandler<? super M> handler) {
    Letter.requireName(name);
    return inbound.on(name, type, Objects.requireNonNull(handler, "the handler must not be null"));
  }

  @Override
  public void onUnordered(String name, MessageHandler<byte[]> handler) {
    inbound.onUnordered(name, handler);
  }

  @Override
  public CompletableFuture<Void> send(String member, Object message) {
    return send(member, Names.ofMessage(message), /* topic= */ false, message);
  }

  @Override
  public CompletableFuture<Void> send(String member, String name, Object message) {
    return send(member, name, /* topic= */ false, message);
  }

  /// Sends a one-way message to a member.
  ///
  /// @param topic whether `name` identifies a topic instead of a handler
  CompletableFuture<Void> send(String member, String name, boolean topic, Object message) {
    if (member.isEmpty()) {
      return CompletableFuture.failedFuture(
          new MessageFailed(ErrorCode.INVALID_ARGUMENT, "the member's name must not be empty"));
    }
    return post(member, name, topic, message, _ -> null);
  }

  private <A> CompletableFuture<A> post(
      String to, String name, boolean topic, Object message, IntFunction<A> answer) {
    try {
      Letter letter = letter(to, name, topic, message, 0);
      // Handlers on different nodes can deadlock if each waits for its send to the other. So if the
      // caller is a handler (`sender` is not null), register the send with the deadlock detector.
      NodeId sender = topic ? null : inbound.currentSender();
      CompletableFuture<@Nullable Void> queued = sender == null ? null : new CompletableFuture<>();
      CompletableFuture<A> sent = sendQueue.post(to, letter, answer, queued);
      CompletableFuture<A> done = LargeMessage.isHandle(letter) ? whenFetched(letter, sent) : sent;
      return sender == null || queued == null || done.isDone()
          ? done
          : deadlockDetector.watch(sender, to, done, queued.thenApply(_ -> answer.apply(1)));
    } catch (IOException | IllegalArgumentException e) {
      return CompletableFuture.failedFuture(Payloads.unsendable(name, e));
    }
  }

  /// Returns a future that also waits for the receiver to fetch the body of a large message.
  private <A> CompletableFuture<A> whenFetched(Letter letter, CompletableFuture<A> sent) {
    AnswerSources sources = inbound.sources();
    CompletableFuture<Void> done = sources.done(letter.body());
    return sent.whenComplete(
            (_, failure) -> {
              if (failure != null) {
                sources.abort(letter.body());
              }
            })
        .thenCompose(answer -> done.thenApply(_ -> answer));
  }

  private Letter letter(String to, String name, boolean topic, Object message, long timeoutNanos)
      throws IOException {
    byte[] body = payloads.encode(message, topic ? Letter.BODY_BYTES_MAX : LargeMessage.BYTES_MAX);
    if (body.length <= Letter.BODY_BYTES_MAX) {
      return new Letter(name, topic, body, timeoutNanos);
    }
    Member receiver = member(to);
    if (receiver == null) {
      throw new IOException("no member \"" + to + "\" is alive");
    }
    return LargeMessage.letter(name, inbound.sources().offer(receiver.id(), body), timeoutNanos);
  }

  @Override
  public <A> CompletableFuture<A> request(
      String member, String name, Object message, Class<A> answer, Duration timeout) {
    Letter letter;
    try {
      letter = letter(member, name, false, message, nanos(timeout));
    } catch (IOException | IllegalArgumentException e) {
      return CompletableFuture.failedFuture(Payloads.unsendable(name, e));
    }
    // Most requests are handled in order. Requests for the chunks of a large message are not: they
    // could deadlock if they queued behind other messages.
    boolean ordered = !name.equals(AnswerBatch.Next.NAME) && !inbound.isUnordered(name);
    Messenger.Ask ask = new Messenger.Ask(member, letter, ordered);
    CompletableFuture<A> answered =
        context.expect(
            done -> sendQueue.post(new Messenger.Request(ask, done)),
            outcome -> read(outcome, answer),
            MessageBus::toWriteFailure);
    if (LargeMessage.isHandle(letter)) {
      var _ = answered.whenComplete((_, _) -> inbound.sources().abort(letter.body()));
    }
    return answered;
  }

  /// Answers a request that was received.
  void answer(long answerTo, Outcome outcome) {
    boolean _ = sendQueue.post(new Messenger.Answer(answerTo, outcome));
  }

  private <A> A read(Outcome outcome, Class<A> type) {
    return switch (outcome) {
      case Outcome.Ok(byte[] body) -> payloads.decodeAnswer(body, type);
      case Outcome.Rejected rejected -> throw failed(rejected.code(), rejected.reason());
      case Outcome.Indeterminate(String reason) -> throw failed(ErrorCode.INDETERMINATE, reason);
    };
  }

  /// Wraps a [MessageFailed] so that it can be thrown inside a future's stage.
  public static CompletionException failed(ErrorCode code, String reason) {
    return new CompletionException(new MessageFailed(code, reason));
  }

  @Override
  public <A> Stream<A> stream(
      String member, String name, Object message, Class<A> answer, Duration timeout) {
    try {
      AnswerBatch.Begin begin =
          new AnswerBatch.Begin(name, payloads.encode(message, Letter.BODY_BYTES_MAX));
      byte[] beginReply =
          request(
                  member,
                  AnswerBatch.Begin.NAME,
                  AnswerBatch.Begin.CODEC.encode(begin),
                  byte[].class,
                  timeout)
              .join();
      long id = Payloads.read(AnswerBatch.Next.CODEC, beginReply).stream();
      AnswerReader<A> reader = new AnswerReader<>(this, member, answer, timeout, id);
      Spliterator<A> answers =
          Spliterators.spliteratorUnknownSize(reader, Spliterator.ORDERED | Spliterator.NONNULL);
      return StreamSupport.stream(answers, false).onClose(reader::close);
    } catch (IOException e) {
      throw new CompletionException(Payloads.unsendable(name, e));
    }
  }

  @Override
  public GuardedRequests guarded(RequestPolicy policy) {
    return new RetryingRequests(this, policy);
  }

  @Override
  public <A> Map<String, CompletableFuture<A>> query(
      Map<String, String> tags, String name, Object message, Class<A> answer, Duration timeout) {
    Map<String, CompletableFuture<A>> answers = new TreeMap<>();
    for (Member member : context.members()) {
      if (member.alive() && member.metadata().asMap().entrySet().containsAll(tags.entrySet())) {
        String id = member.id().toString();
        answers.put(member.name(), request(id, name, message, answer, timeout));
      }
    }
    return answers;
  }

  @Override
  public ReliableChannel reliable(String name) {
    return new DurableChannel(this, name);
  }

  @Override
  public DeadLetters deadLetters() {
    return new DurableChannel.StoredDeadLetters(this);
  }

  @Override
  public <T> Topic<T> topic(String name, Class<T> type) {
    Letter.requireName(name);
    return new BusTopic<>(this, name, type);
  }

  Channels channels() {
    return channels;
  }

  CompletableFuture<Integer> publish(String topic, Object message) {
    return post(Messenger.Outgoing.ALL, topic, true, message, members -> members);
  }

  <T> TopicBuffer<T> watch(String topic, Class<T> type, Backlog<T> backlog) {
    return inbound.watch(topic, backlog, bytes -> payloads.decodePublished(bytes, type));
  }

  /// Returns the live member with this name or id, or null.
  @Nullable Member member(String nameOrId) {
    return Member.named(nameOrId, context.members());
  }

  boolean isDown() {
    return context.isDown();
  }

  /// Submits a call that writes to disk. If the node stops while the call is in flight, it fails as
  /// indeterminate.
  public <A> CompletableFuture<A> write(Question<A> question) {
    return context.ask(question, answer -> answer, MessageBus::toWriteFailure);
  }

  private static Throwable toWriteFailure(Throwable failure) {
    return Failures.ofWrite(failure, reason -> new MessageFailed(ErrorCode.INDETERMINATE, reason));
  }

  /// Converts a timeout to nanoseconds, clamped to between 1 ns and a year.
  public static long nanos(Duration timeout) {
    Duration capped = timeout.compareTo(YEAR) < 0 ? timeout : YEAR;
    return Math.max(1, capped.toNanos());
  }
}

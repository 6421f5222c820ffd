package dev.dcore.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.delivery.Courier;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.letters.Letter;
import dev.dcore.kernel.letters.Messenger;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.node.context.Failures;
import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.context.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Messages between the programs of a cluster: records, without a schema by hand. Thread-safe.
///
/// ```java
/// record Greet(String who) {}
/// node.messages().on(Greet.class, (greet, from) -> "hello " + greet.who());
/// String answer =
///     node.messages().request("n2", new Greet("you"), String.class, Duration.ofSeconds(1)).join();
/// ```
///
/// A message is known by the simple name of its class, so each program may have a class of its own
/// for it. It is sent once: it arrives unless the stream to the member breaks, and those of one
/// sender arrive in their order. Futures fail with [MessageFailed], which says why, or with
/// `IllegalStateException` when the node is stopped.
public final class Messages {
  /// Takes bytes as they are: no codec sees them.
  private static final Class<byte[]> RAW = byte[].class;

  /// The topic and the reliable channel for texts that people send to one member.
  public static final String INBOX = "inbox";

  /// Why a member does not handle a message.
  static final String STOPPING = "it is stopping";

  private static final Duration YEAR = Duration.ofDays(365);

  private final Codec codec;
  private final Map<String, ReliableChannel.Shared> channels = new ConcurrentHashMap<>();
  private final Postbox postbox = new Postbox(this);
  private final Arrivals arrivals = new Arrivals(this);
  private final SendCycles cycles = new SendCycles(this);

  private volatile @Nullable Node node;

  Messages(Codec codec) {
    this.codec = codec;
    var _ = reliable(INBOX).on(INBOX, RAW, this::toInbox);
    onBeside(SendCycles.NAME, (sender, _) -> cycles.awaitedFor(sender));
  }

  private void toInbox(byte[] text, Received received) throws NotReady, InterruptedException {
    new InboxText().deliver(arrivals, orderlyStop(), received.from(), text);
  }

  /// The node runs, and sends. When it stops, nothing more comes.
  void begin(Node started) {
    node = started;
    var _ =
        started
            .whenDown()
            .whenComplete(
                (_, failure) -> {
                  arrivals.end();
                  postbox.end(
                      failure == null
                          ? "the node is stopped"
                          : String.valueOf(failure.getMessage()));
                });
  }

  /// What the node's loop calls with messages that come.
  Messenger.Application application() {
    return arrivals;
  }

  /// Other members live than before.
  void onMembers() {
    postbox.onMembers();
  }

  /// Handles messages of this type, and answers requests with them. [Node#close] waits for a call
  /// that runs, and lets no further one begin.
  ///
  /// @throws IllegalArgumentException when another handler has the name already
  public <M> Subscription on(Class<M> type, MessageHandler<? super M> handler) {
    return on(type.getSimpleName(), type, handler);
  }

  /// As [#on(Class, MessageHandler)], under a name of your own.
  ///
  /// @param type `byte[]` takes what was sent as it is
  public <M> Subscription on(String name, Class<M> type, MessageHandler<? super M> handler) {
    Letter.requireName(name);
    return arrivals.on(name, type, Objects.requireNonNull(handler, "no handler"));
  }

  /// Handles messages of this name as they come: they do not wait for others of their sender. The
  /// senders have to handle them in the same way. Replaces the handler that the name has.
  public void onBeside(String name, MessageHandler<byte[]> handler) {
    arrivals.onBeside(name, handler);
  }

  /// Sends a message to one member and does not wait for an answer.
  ///
  /// @param member a name or an id
  /// @return done when it is on its way: at once, or when the member has handled some of those that
  ///   wait there. When handlers wait for each other in this way, it is done once the message is
  ///   queued here
  public CompletableFuture<Void> send(String member, Object message) {
    return tell(member, nameOf(message), false, message);
  }

  /// As [#send(String, Object)], under a name of its own.
  public CompletableFuture<Void> send(String member, String name, Object message) {
    return tell(member, name, false, message);
  }

  CompletableFuture<Void> tell(String member, String name, boolean topic, Object message) {
    if (member.isEmpty()) {
      return CompletableFuture.failedFuture(new MessageFailed("no member is named", false));
    }
    return post(member, name, topic, message, _ -> null);
  }

  private <A> CompletableFuture<A> post(
      String to, String name, boolean topic, Object message, IntFunction<A> answer) {
    try {
      Letter letter = letter(to, name, topic, message, 0);
      NodeId sender = topic ? null : arrivals.senderInTurn();
      CompletableFuture<@Nullable Void> taken = sender == null ? null : new CompletableFuture<>();
      CompletableFuture<A> sent = postbox.post(to, letter, answer, taken);
      CompletableFuture<A> done = LargeMessage.is(letter) ? whenFetched(letter, sent) : sent;
      return sender == null || taken == null || done.isDone()
          ? done
          : cycles.watch(sender, to, done, taken.thenApply(_ -> answer.apply(1)));
    } catch (IOException | IllegalArgumentException e) {
      return CompletableFuture.failedFuture(unsendable(name, e));
    }
  }

  private <A> CompletableFuture<A> whenFetched(Letter letter, CompletableFuture<A> sent) {
    AnswerSources sources = arrivals.sources();
    CompletableFuture<String> done = sources.done(letter.body());
    return sent.whenComplete(
            (_, failure) -> {
              if (failure != null) {
                sources.withdraw(letter.body());
              }
            })
        .thenCompose(
            answer ->
                done.thenCompose(
                    failure ->
                        failure.isEmpty()
                            ? CompletableFuture.completedFuture(answer)
                            : CompletableFuture.failedFuture(new MessageFailed(failure, true))));
  }

  private Letter letter(String to, String name, boolean topic, Object message, long timeoutNanos)
      throws IOException {
    byte[] body = encode(message, topic ? Letter.BODY_BYTES_MAX : LargeMessage.BYTES_MAX);
    if (body.length <= Letter.BODY_BYTES_MAX) {
      return new Letter(name, topic, body, timeoutNanos);
    }
    Member receiver = member(to);
    if (receiver == null) {
      throw new IOException("no member \"" + to + "\" is alive");
    }
    return LargeMessage.letter(name, arrivals.sources().offer(receiver.id(), body), timeoutNanos);
  }

  /// Sends a message to one member, and brings its answer.
  ///
  /// @param member a name or an id
  /// @param answer the type of the answer
  /// @param timeout how long to wait; the receiver does not begin to handle it after that
  public <A> CompletableFuture<A> request(
      String member, Object message, Class<A> answer, Duration timeout) {
    return request(member, nameOf(message), message, answer, timeout);
  }

  /// As [#request(String, Object, Class, Duration)], of a message with a name of its own.
  public <A> CompletableFuture<A> request(
      String member, String name, Object message, Class<A> answer, Duration timeout) {
    Letter letter;
    try {
      letter = letter(member, name, false, message, nanos(timeout));
    } catch (IOException | IllegalArgumentException e) {
      return CompletableFuture.failedFuture(unsendable(name, e));
    }
    // Else a large message that is being handled would wait for those after it.
    boolean inTurn = !name.equals(AnswerBatch.Next.NAME) && !arrivals.isBeside(name);
    Node self = node;
    if (self == null) {
      return CompletableFuture.failedFuture(new IllegalStateException("the node has not started"));
    }
    if (inTurn) {
      postbox.endBatch();
    }
    CompletableFuture<A> answered =
        self.ask(
            new Messenger.Ask(member, letter, inTurn),
            outcome -> read(outcome, answer),
            failure -> Failures.ofWrite(failure, why -> new MessageFailed(why, true)));
    if (LargeMessage.is(letter)) {
      var _ = answered.whenComplete((_, _) -> arrivals.sources().withdraw(letter.body()));
    }
    return answered;
  }

  private <A> A read(Outcome outcome, Class<A> type) {
    return switch (outcome) {
      case Outcome.Ok(byte[] body) -> decodeAnswer(body, type);
      case Outcome.Rejected(String reason) -> throw failed(reason, false);
      case Outcome.Indeterminate(String reason) -> throw failed(reason, true);
    };
  }

  /// @throws CompletionException of a [MessageFailed], when it is not of this type
  <A> A decodeAnswer(byte[] body, Class<A> type) {
    try {
      return decode(body, type);
    } catch (IOException | RuntimeException e) {
      throw failed("the answer is no " + type.getSimpleName() + why(e), true);
    }
  }

  /// A [MessageFailed] to be thrown in a stage of a future.
  static CompletionException failed(String reason, boolean indeterminate) {
    return new CompletionException(new MessageFailed(reason, indeterminate));
  }

  /// Asks one member, and brings its answers one after the other: those of the `Stream` that its
  /// handler returns. That is read only as fast as this one, so it may be longer than memory.
  ///
  /// ```java
  /// node.messages().on(Rows.class, (rows, from) -> table.stream());
  /// try (Stream<Row> rows = node.messages().stream("n2", new Rows(), Row.class, timeout)) {
  ///   rows.forEach(this::show);
  /// }
  /// ```
  ///
  /// @param timeout how long the member may give no sign of life; an answer may take longer
  /// @return to be closed; for one thread. It throws [CompletionException], like the futures here
  /// @throws CompletionException when the member does not begin
  public <A> Stream<A> stream(String member, Object message, Class<A> answer, Duration timeout) {
    return stream(member, nameOf(message), message, answer, timeout);
  }

  /// As [#stream(String, Object, Class, Duration)], of a message with a name of its own.
  public <A> Stream<A> stream(
      String member, String name, Object message, Class<A> answer, Duration timeout) {
    try {
      AnswerBatch.Begin begin = new AnswerBatch.Begin(name, encode(message, Letter.BODY_BYTES_MAX));
      byte[] begun =
          request(
                  member,
                  AnswerBatch.Begin.NAME,
                  AnswerBatch.Begin.CODEC.encode(begin),
                  byte[].class,
                  timeout)
              .join();
      long id = AnswerBatch.read(AnswerBatch.Next.CODEC, begun).stream();
      AnswerReader<A> reader = new AnswerReader<>(this, member, answer, timeout, id);
      Spliterator<A> answers =
          Spliterators.spliteratorUnknownSize(reader, Spliterator.ORDERED | Spliterator.NONNULL);
      return StreamSupport.stream(answers, false).onClose(reader::close);
    } catch (IOException e) {
      throw new CompletionException(unsendable(name, e));
    }
  }

  /// Requests that are sent again when they failed, and that spare members which do not answer.
  /// Make one for each kind of request and keep it.
  public GuardedRequests guarded(RequestPolicy policy) {
    return new GuardedRequests(this, policy, node());
  }

  /// Asks all members that live and have these tags, each as by [#request].
  ///
  /// @return what each of them answers, or why it does not, by its name
  public <A> Map<String, CompletableFuture<A>> query(
      Map<String, String> tags, String name, Object message, Class<A> answer, Duration timeout) {
    Map<String, CompletableFuture<A>> answers = new TreeMap<>();
    Node asker = node;
    for (Member member : asker == null ? List.<Member>of() : asker.members()) {
      if (member.alive() && member.metadata().asMap().entrySet().containsAll(tags.entrySet())) {
        String id = member.id().toString();
        answers.put(member.name(), request(id, name, message, answer, timeout));
      }
    }
    return answers;
  }

  /// A channel whose messages arrive although both ends crash.
  public ReliableChannel reliable(String name) {
    Letter.requireName(name);
    return new ReliableChannel(this, name, channel(name));
  }

  private ReliableChannel.Shared channel(String name) {
    return channels.computeIfAbsent(name, _ -> new ReliableChannel.Shared(this, name));
  }

  /// On the node's loop.
  void receive(Courier.Arrival arrival) {
    Scheduler.SYSTEM.execute(new ArrivalWork(this, channel(arrival.channel()), arrival));
  }

  /// Messages of reliable channels that this node has given up.
  public DeadLetters deadLetters() {
    return new DeadLetters(this);
  }

  /// A topic: what is published there goes to all subscribers on all members that live.
  public <T> Topic<T> topic(String name, Class<T> type) {
    Letter.requireName(name);
    return new Topic<>(this, name, type);
  }

  CompletableFuture<Integer> publish(String topic, Object message) {
    return post(Messenger.Outgoing.ALL, topic, true, message, members -> members);
  }

  <T> MessageWatch<T> watch(String topic, Class<T> type, Backlog<T> backlog) {
    return arrivals.watch(topic, backlog, bytes -> decode(bytes, type));
  }

  static MessageFailed unsendable(String name, Exception why) {
    return new MessageFailed("\"" + name + "\" cannot be sent" + why(why), false);
  }

  /// @return null when none of this name or id is alive
  @Nullable Member member(String nameOrId) {
    Node self = node;
    return self == null ? null : Member.named(nameOrId, self.members());
  }

  /// @throws IllegalStateException before the node has started
  Node node() {
    Node self = node;
    if (self == null) {
      throw new IllegalStateException("the node has not started");
    }
    return self;
  }

  OrderlyStop orderlyStop() {
    return node().orderlyStop();
  }

  boolean isDown() {
    Node self = node;
    return self != null && self.whenDown().isDone();
  }

  <A> CompletableFuture<A> ask(Question<A> question) {
    Node self = node;
    return self == null
        ? CompletableFuture.failedFuture(new IllegalStateException("the node has not started"))
        : self.ask(question);
  }

  /// As [#ask], of a question that changes what is on the disk: a stop of the node while it is
  /// under way leaves its outcome unknown.
  <A> CompletableFuture<A> write(Question<A> question) {
    Node self = node;
    return self == null
        ? ask(question)
        : self.ask(
            question,
            answer -> answer,
            failure -> Failures.ofWrite(failure, why -> new MessageFailed(why, true)));
  }

  static String nameOf(Object message) {
    return present(message).getClass().getSimpleName();
  }

  static <T> T present(T message) {
    return Objects.requireNonNull(message, "the message is null: give an object");
  }

  byte[] encode(@Nullable Object message) throws IOException {
    return message instanceof byte[] raw ? raw.clone() : codec.encode(message);
  }

  byte[] encode(@Nullable Object message, int bytesMax) throws IOException {
    byte[] body = encode(message);
    if (body.length > bytesMax) {
      throw new IOException("it has " + body.length + " bytes; the limit is " + bytesMax);
    }
    return body;
  }

  /// A year stands for all that is longer.
  static long nanos(Duration timeout) {
    Duration shorter = timeout.compareTo(YEAR) < 0 ? timeout : YEAR;
    return Math.max(1, shorter.toNanos());
  }

  <T> T decode(byte[] body, Class<T> type) throws IOException {
    return type.equals(RAW) ? type.cast(body) : codec.decode(body, type);
  }

  /// Tells a service of the node something.
  ///
  /// @param answer gets its answer, on the loop
  /// @return whether the node takes it
  <A> boolean tell(Question<A> question, Consumer<A> answer) {
    Node self = node;
    return self != null && self.tell(question, answer);
  }

  static String why(Throwable e) {
    String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    return ": " + reason;
  }
}

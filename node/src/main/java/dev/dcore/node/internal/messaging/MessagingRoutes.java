package dev.dcore.node.internal.messaging;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.kernel.service.DeadLetter;
import dev.dcore.node.Backlog;
import dev.dcore.node.Messages;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.Topic;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.messaging.MessagingApi.Answered;
import dev.dcore.node.internal.messaging.MessagingApi.Answers;
import dev.dcore.node.internal.messaging.MessagingApi.Ask;
import dev.dcore.node.internal.messaging.MessagingApi.AskMany;
import dev.dcore.node.internal.messaging.MessagingApi.Body;
import dev.dcore.node.internal.messaging.MessagingApi.Confirmed;
import dev.dcore.node.internal.messaging.MessagingApi.Dead;
import dev.dcore.node.internal.messaging.MessagingApi.DeadPage;
import dev.dcore.node.internal.messaging.MessagingApi.Explained;
import dev.dcore.node.internal.messaging.MessagingApi.ListDead;
import dev.dcore.node.internal.messaging.MessagingApi.Notice;
import dev.dcore.node.internal.messaging.MessagingApi.Numbered;
import dev.dcore.node.internal.messaging.MessagingApi.Publish;
import dev.dcore.node.internal.messaging.MessagingApi.Question;
import dev.dcore.node.internal.messaging.MessagingApi.Reply;
import dev.dcore.node.internal.messaging.MessagingApi.SendReliably;
import dev.dcore.node.internal.messaging.MessagingApi.Sent;
import dev.dcore.node.internal.messaging.MessagingApi.Subscribe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// The HTTP handlers for the endpoints of [MessagingApi].
final class MessagingRoutes {
  /// The maximum number of messages buffered for a remote subscriber. It equals the default for a
  /// local subscriber.
  private static final int BACKLOG_MESSAGES = 10_000;

  private final MessageBus bus;

  private final ConfirmedMessages streams;

  MessagingRoutes(MessageBus bus) {
    this.bus = bus;

    this.streams = new ConfirmedMessages(bus.scheduler());
  }

  void serve(Server server) {
    server.serve(MessagingApi.REQUEST, this::request);
    server.serve(MessagingApi.QUERY, this::query);
    server.serve(MessagingApi.PUBLISH, this::publish);
    server.stream(
        MessagingApi.SUBSCRIBE,
        this::subscribe,
        _ -> List.of(new Notice("begin", bus.context().name(), null, null)),
        (Notice notice) -> notice);
    server.serve(MessagingApi.CONFIRM, params -> new Confirmed(streams.confirm(params.receipt())));
    server.serve(MessagingApi.SEND_RELIABLY, this::sendReliably);
    server.serve(MessagingApi.EXPLAIN, this::explain);
    server.serve(MessagingApi.DEAD_LETTERS, this::deadLetters);
    server.serve(MessagingApi.RETRY, this::retry);
    server.serve(MessagingApi.DISCARD, this::discard);
  }

  /// Returns the request's name, and throws if it is reserved for internal requests. Allowing such
  /// names would bypass permission checks, because internal requests need more rights than these
  /// routes require.
  private static String name(Question question) {
    if (question.name().startsWith(InboundDispatcher.INTERNAL_PREFIX)) {
      throw new IllegalArgumentException(
          "names that begin with dcore- are reserved for internal requests: choose another name");
    }
    return question.name();
  }

  private Answered request(Ask params) throws RequestRefused {
    Question question = params.question();
    byte[] answer =
        await(
            bus.request(
                params.to(), name(question), question.message(), byte[].class, question.timeout()));
    return new Answered(params.to(), answer);
  }

  private Answers query(AskMany params) {
    Question question = params.question();
    List<Reply> replies = new ArrayList<>();
    bus.query(
            Server.tags("tag", params.tag()),
            name(question),
            question.message(),
            byte[].class,
            question.timeout())
        .forEach((member, answer) -> replies.add(reply(member, answer)));
    return new Answers(replies);
  }

  private static Reply reply(String member, CompletableFuture<byte[]> answer) {
    try {
      return new Reply(member, new Body(answer.join()), null, null);
    } catch (CompletionException e) {
      return new Reply(
          member, null, String.valueOf(Failures.causeOf(e).getMessage()), ErrorCode.of(e).name());
    }
  }

  private Sent publish(Publish params) throws RequestRefused {
    Topic<byte[]> topic = bus.topic(params.topic(), byte[].class);
    String to = params.to();
    if (to == null) {
      return new Sent(await(topic.publish(params.message())));
    }
    await(topic.send(to, params.message()));
    return new Sent(1);
  }

  private Watch<Notice> subscribe(Subscribe params) {
    Letter.requireName(params.topic());
    return streams.stream(
        params.topic(),
        bus.watch(params.topic(), byte[].class, Backlog.dropOldest(BACKLOG_MESSAGES)),
        params.confirm());
  }

  private Numbered sendReliably(SendReliably params) throws RequestRefused {
    ReliableChannel inbox = bus.reliable(Messages.INBOX);
    Duration timeout = params.timeout();
    ReliableChannel limited = timeout == null ? inbox : inbox.within(timeout);
    return new Numbered(await(limited.send(params.to(), Messages.INBOX, params.text())));
  }

  private Explained explain(Numbered params) throws RequestRefused {
    String status = await(bus.reliable(Messages.INBOX).explain(params.number()));
    if (status.isEmpty()) {
      throw new RequestRefused(404, "this node has sent no message " + params.number());
    }
    return new Explained(params.number(), status);
  }

  private DeadPage deadLetters(ListDead params) throws RequestRefused {
    List<DeadLetter> found = await(bus.deadLetters().list(params.after(), params.limit() + 1));
    return new DeadPage(
        found.stream().limit(params.limit()).map(MessagingRoutes::dead).toList(),
        found.size() > params.limit());
  }

  private static Dead dead(DeadLetter letter) {
    return new Dead(
        letter.number(),
        letter.to(),
        letter.channel(),
        letter.name(),
        letter.body(),
        letter.reason(),
        letter.unsure());
  }

  private Numbered retry(Numbered params) throws RequestRefused {
    long newNumber = await(bus.deadLetters().retry(params.number()));
    if (newNumber == 0) {
      throw noDeadLetter(params);
    }
    return new Numbered(newNumber);
  }

  private Numbered discard(Numbered params) throws RequestRefused {
    if (!await(bus.deadLetters().delete(params.number()))) {
      throw noDeadLetter(params);
    }
    return params;
  }

  private static RequestRefused noDeadLetter(Numbered params) {
    return new RequestRefused(404, "this node has no dead letter " + params.number());
  }
}

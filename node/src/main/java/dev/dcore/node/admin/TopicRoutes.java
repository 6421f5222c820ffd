package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.await;
import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.store.NamedRules;
import dev.dcore.kernel.topic.TopicAnswer;
import dev.dcore.kernel.topic.TopicMachine;
import dev.dcore.kernel.topic.TopicRecord;
import dev.dcore.kernel.topic.TopicSubscriber;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.KeptPage;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Routes about topics that keep their messages. Bodies are passed on as they come.
final class TopicRoutes {
  /// Of one page: small messages take more room in JSON than in the store.
  private static final int MESSAGES_MAX = 1_000;

  /// Ends the wait of a client that is gone.
  private static final KeptPage NO_PAGE = new KeptPage(0, List.of());

  private final Node node;

  TopicRoutes(Node node, Routes routes) {
    this.node = node;
    routes.get("/v1/topic", List.of("after"), this::topics);
    routes.delete("/v1/topic", List.of("topic", "subscriber"), this::delete);
    routes.post(
        "/v1/topic/publish", List.of("topic"), TopicMachine.BODIES_BYTES_MAX, this::publish);
    routes.post(
        "/v1/topic/read",
        List.of("topic", "subscriber", "reader", "handled", "time", "wait"),
        this::read);
    routes.post(
        "/v1/topic/release", List.of("topic", "subscriber", "reader", "handled"), this::release);
    routes.post("/v1/topic/move", List.of("topic", "subscriber", "from"), this::move);
    routes.get("/v1/topic/messages", List.of("topic", "from", "number", "wait"), this::messages);
    routes.post("/v1/topic/keep", List.of("topic", "time", "bytes"), this::keep);
  }

  private KeptTopic<byte[]> topic(Request request) throws RequestRefused {
    return node.topic(name(request, "topic", "a topic's name"), byte[].class);
  }

  private JsonObject named(Request request) throws RequestRefused {
    return GroupRoutes.named(node).with("topic", request.text("topic"));
  }

  private static String subscriber(Request request) throws RequestRefused {
    return name(request, "subscriber", "a subscriber's name");
  }

  /// A parameter that becomes a part of keys in the store.
  static String name(Request request, String parameter, String what) throws RequestRefused {
    String name = request.text(parameter);
    String refusal = NamedRules.name(what, name);
    if (!refusal.isEmpty()) {
      throw new RequestRefused(400, refusal);
    }
    return name;
  }

  /// @return 0 when it is not given
  private static long number(Request request, String parameter) throws RequestRefused {
    return request.numberOr(parameter, 0, 0, Long.MAX_VALUE - 1, parameter + " must be a number");
  }

  private Answer publish(Request request, byte[] body) throws RequestRefused {
    return json(named(request).with("number", await(topic(request).publish(body))));
  }

  private Answer read(Request request) throws RequestRefused, InterruptedException {
    KeptTopic<byte[]> topic = topic(request);
    String subscriber = subscriber(request);
    long reader = number(request, "reader");
    Duration wait = QueueRoutes.waiting(request);
    CompletableFuture<KeptPage> wanted =
        topic.read(
            subscriber,
            reader,
            number(request, "handled"),
            QueueRoutes.millis(request, "time", 1, QueueRoutes.TIME_MILLIS),
            wait);
    request.onAbandoned(
        wait.isPositive(),
        () -> {
          if (!wanted.complete(NO_PAGE) && reader == 0) {
            var _ = wanted.thenCompose(begun -> topic.release(subscriber, begun.reader(), 0));
          }
        });
    KeptPage page = await(wanted);
    try {
      return json(page(request, page).with("reader", page.reader()));
    } catch (RequestRefused e) {
      if (reader == 0) {
        // The client does not learn what its reader is called.
        await(topic.release(subscriber, page.reader(), 0));
      }
      throw e;
    }
  }

  /// Takes memory for an answer only when there is one: many clients may wait for messages.
  private JsonObject page(Request request, KeptPage page)
      throws RequestRefused, InterruptedException {
    if (!page.messages().isEmpty()) {
      request.expectAnswer(QueueRoutes.ANSWER_BYTES);
    }
    return named(request)
        .with(
            "messages",
            page.messages().stream().limit(MESSAGES_MAX).map(TopicRoutes::message).toList());
  }

  private static JsonObject message(KeptMessage message) {
    return new JsonObject()
        .with("number", message.number())
        .with("time", message.time().toString())
        .withBytes("body", "encoding", message.bytes())
        .with("lost", message.lost());
  }

  private Answer release(Request request) throws RequestRefused {
    await(
        topic(request)
            .release(subscriber(request), number(request, "reader"), number(request, "handled")));
    return json(named(request));
  }

  private Answer move(Request request) throws RequestRefused {
    await(topic(request).move(subscriber(request), from(request)));
    return json(named(request));
  }

  private static Instant from(Request request) throws RequestRefused {
    return Instant.ofEpochMilli(number(request, "from"));
  }

  private Answer messages(Request request) throws RequestRefused, InterruptedException {
    KeptTopic<byte[]> topic = topic(request);
    long first =
        request.textOrNull("number") == null
            ? await(topic.find(from(request)))
            : number(request, "number");
    Duration wait = QueueRoutes.waiting(request);
    CompletableFuture<KeptPage> wanted = topic.readIdentified(first, wait);
    request.onAbandoned(wait.isPositive(), () -> wanted.complete(NO_PAGE));
    KeptPage page = await(wanted);
    return json(page(request, page).with("born", page.reader()));
  }

  private Answer keep(Request request) throws RequestRefused {
    await(topic(request).keep(QueueRoutes.millis(request, "time", 0, 0), number(request, "bytes")));
    return json(named(request));
  }

  private Answer delete(Request request) throws RequestRefused {
    KeptTopic<byte[]> topic = topic(request);
    boolean whole = request.textOrNull("subscriber") == null;
    var deleted = await(whole ? topic.delete() : topic.deleteSubscriber(subscriber(request)));
    return json(named(request).with("deleted", deleted));
  }

  private Answer topics(Request request) throws RequestRefused {
    TopicAnswer.Topics found = await(node.topics(request.textOr("after", "")));
    return json(
        GroupRoutes.named(node)
            .withEach("topics", found.topics(), TopicRoutes::listed)
            .with("more", found.more()));
  }

  private static JsonObject listed(TopicAnswer.Listed listed) {
    TopicRecord topic = listed.topic();
    return new JsonObject()
        .with("topic", listed.name())
        .with("messages", topic.next() - topic.first())
        .with("next", topic.next())
        .with("bytes", topic.bytes())
        .with("keepMillis", topic.keepNanos() / 1_000_000)
        .with("keepBytes", topic.keepBytes())
        .withEach("subscribers", listed.subscribers(), each -> subscriber(topic, each));
  }

  private static JsonObject subscriber(TopicRecord topic, TopicSubscriber subscriber) {
    long first = Math.max(topic.first(), subscriber.next());
    return new JsonObject()
        .with("subscriber", subscriber.name())
        .with("next", subscriber.next())
        .with("unread", topic.next() - first)
        .with("lost", first - subscriber.next());
  }
}

package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.await;
import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.delivery.Courier;
import dev.dcore.kernel.delivery.DeadLetter;
import dev.dcore.kernel.letters.Letter;
import dev.dcore.node.DeadLetters;
import dev.dcore.node.Messages;
import dev.dcore.node.Node;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Routes about messages: they pass on bytes as they come, and the programs at both ends know what
/// these mean.
final class MessageRoutes {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long KEPT_MILLIS_MAX = Duration.ofDays(365).toMillis();
  private static final int DEAD_MAX = 1_000;
  private static final long TIMEOUT_MILLIS_MAX = 3_600_000;

  private final Node node;
  private final Messages messages;
  private final ConfirmedMessages streams = new ConfirmedMessages();

  MessageRoutes(Node node, Routes routes) {
    this.node = node;
    this.messages = node.messages();
    routes.post(
        "/v1/message/request",
        List.of("to", "name", "timeout"),
        Letter.BODY_BYTES_MAX,
        this::request);
    routes.post(
        "/v1/message/query", List.of("tag", "name", "timeout"), Letter.BODY_BYTES_MAX, this::query);
    routes.post(
        "/v1/message/publish", List.of("topic", "to"), Letter.BODY_BYTES_MAX, this::publish);
    routes.post("/v1/message/keep", List.of("to", "timeout"), Courier.BODY_BYTES_MAX, this::keep);
    routes.get("/v1/message/explain", List.of("number"), this::explain);
    routes.get("/v1/message/dead", List.of("after", "limit"), this::deadLetters);
    routes.post("/v1/message/retry", List.of("number"), request -> json(revive(request, true)));
    routes.post("/v1/message/discard", List.of("number"), request -> json(revive(request, false)));
    routes.get(
        "/v1/message/subscribe",
        List.of("topic", "confirm"),
        request -> subscribe(request, routes));
    Routes.Route confirm = routes.post("/v1/message/confirm", List.of("receipt"), this::confirm);
    confirm.needs(Role.READ); // As for the stream that it belongs to.
    confirm.answersWhileLeaving();
  }

  /// The nodes' own questions to each other need more than this role.
  private static String name(Request request) throws RequestRefused {
    String name = request.text("name");
    if (name.startsWith("dcore-")) {
      throw new RequestRefused(
          400, "names that begin with dcore- are for what nodes ask each other: choose another");
    }
    return name;
  }

  private Answer request(Request request, byte[] body) throws RequestRefused {
    String to = request.text("to");
    byte[] answer =
        await(messages.request(to, name(request), body, byte[].class, timeout(request)));
    return json(answered(to, answer));
  }

  private static JsonObject answered(String by, byte[] answer) {
    return new JsonObject().with("from", by).withBytes("answer", "encoding", answer);
  }

  /// Asks all members that have these tags; what one does not answer is in its place.
  private Answer query(Request request, byte[] body) throws RequestRefused {
    Map<String, String> tags = NetworkRoutes.pairs(request, "tag");
    Map<String, CompletableFuture<byte[]>> answers =
        messages.query(tags, name(request), body, byte[].class, timeout(request));
    List<JsonObject> all = new ArrayList<>();
    answers.forEach(
        (member, answer) -> {
          try {
            all.add(answered(member, answer.join()));
          } catch (CompletionException e) {
            Throwable why = e.getCause() == null ? e : e.getCause();
            all.add(new JsonObject().with("from", member).with("error", why.getMessage()));
          }
        });
    return json(new JsonObject().with("answers", all));
  }

  private Answer publish(Request request, byte[] body) throws RequestRefused {
    Topic<byte[]> topic = topic(request);
    String to = request.textOrNull("to");
    if (to == null) {
      return json(new JsonObject().with("members", await(topic.publish(body))));
    }
    await(topic.send(to, body));
    return json(new JsonObject().with("members", 1));
  }

  private Topic<byte[]> topic(Request request) throws RequestRefused {
    String name = request.text("topic");
    return Routes.legal(() -> messages.topic(name, byte[].class));
  }

  /// Sends a text that waits here until something reads it on the other member.
  private Answer keep(Request request, byte[] body) throws RequestRefused {
    ReliableChannel inbox = messages.reliable(Messages.INBOX);
    if (request.textOrNull("timeout") != null) {
      inbox = inbox.within(timeout(request, KEPT_MILLIS_MAX));
    }
    long number = await(inbox.send(request.text("to"), Messages.INBOX, body));
    return json(new JsonObject().with("number", number));
  }

  private Answer explain(Request request) throws RequestRefused {
    long number = number(request, "number");
    String where = await(messages.reliable(Messages.INBOX).explain(number));
    if (where.isEmpty()) {
      throw new RequestRefused(404, "this node has sent no message " + number);
    }
    return json(new JsonObject().with("number", number).with("where", where));
  }

  private Answer deadLetters(Request request) throws RequestRefused {
    long after = request.textOrNull("after") == null ? 0 : number(request, "after");
    int limit = (int) request.number("limit", 1, DEAD_MAX, "limit must be 1 to " + DEAD_MAX);
    List<DeadLetter> found = await(messages.deadLetters().list(after, limit + 1));
    List<JsonObject> letters = new ArrayList<>();
    for (DeadLetter letter : found.subList(0, Math.min(limit, found.size()))) {
      letters.add(
          new JsonObject()
              .with("number", letter.number())
              .with("to", letter.to())
              .with("channel", letter.channel())
              .with("name", letter.name())
              .withBytes("body", "encoding", letter.body())
              .with("reason", letter.reason())
              .with("unsure", letter.unsure()));
    }
    return json(new JsonObject().with("letters", letters).with("more", found.size() > limit));
  }

  private JsonObject revive(Request request, boolean again) throws RequestRefused {
    long number = number(request, "number");
    DeadLetters dead = messages.deadLetters();
    long now = again ? await(dead.retry(number)) : await(dead.delete(number)) ? number : 0;
    if (now == 0) {
      throw new RequestRefused(404, "this node has no dead letter " + number);
    }
    return new JsonObject().with("number", now);
  }

  private static long number(Request request, String name) throws RequestRefused {
    return request.number(name, 0, Long.MAX_VALUE, name + " must be a number");
  }

  private Answer subscribe(Request request, Routes routes) throws RequestRefused {
    Topic<byte[]> topic = topic(request);
    String confirm = request.textOr("confirm", "false");
    if (!confirm.equals("true") && !confirm.equals("false")) {
      throw new RequestRefused(400, "confirm must be true or false");
    }
    return routes.stream(
        () -> streams.stream(topic.watch().buffer(), confirm.equals("true")),
        _ -> List.of(new JsonObject().with("type", "begin").with("name", node.name())),
        json -> json);
  }

  private Answer confirm(Request request) throws RequestRefused {
    return json(new JsonObject().with("confirmed", streams.confirm(number(request, "receipt"))));
  }

  private static Duration timeout(Request request) throws RequestRefused {
    return request.textOrNull("timeout") == null ? TIMEOUT : timeout(request, TIMEOUT_MILLIS_MAX);
  }

  private static Duration timeout(Request request, long most) throws RequestRefused {
    String refusal = "timeout must be a number of milliseconds from 1 to " + most;
    return Duration.ofMillis(request.number("timeout", 1, most, refusal));
  }
}

package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.await;
import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.coordinators.Guarantees;
import dev.dcore.kernel.store.KvAddition;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMessages;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.WatchMessages;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.node.KeyWatch;
import dev.dcore.node.Node;
import dev.dcore.node.monitoring.Health;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/// Routes by which programs that are no member use the coordinator of the cluster: its commands and
/// questions in their own bytes, so that all of it works from outside as well.
final class CoordinationRoutes {
  /// Longer than an adapter takes to say why a call fails.
  private static final long CHECK_MILLIS_MAX = 15_000;

  private final Node node;

  CoordinationRoutes(Node node, Routes routes) {
    this.node = node;
    routes.get("/v1/coordinator", List.of("check"), this::describe);
    int most = StoreLimits.DEFAULT.requestBytesMax();
    routes.post("/v1/coordinator/execute", List.of(), most, (_, body) -> execute(body));
    routes.post("/v1/coordinator/ask", List.of("read"), most, this::ask).needs(Role.READ);
    routes.post("/v1/coordinator/keep-alive", List.of("lease"), this::keepAlive);
    routes.get("/v1/coordinator/watch", List.of("watch"), request -> watch(request, routes));
  }

  private Answer describe(Request request) throws RequestRefused {
    String refusal = "check must be a number of milliseconds from 1 to " + CHECK_MILLIS_MAX;
    long millis = request.numberOr("check", 0, 1, CHECK_MILLIS_MAX, refusal);
    if (millis == 0) {
      return json(guarantees());
    }
    Health health = Health.coordinator(node, Duration.ofMillis(millis));
    return json(guarantees().with("problem", health.ok() ? null : health.reasons().getFirst()));
  }

  private JsonObject guarantees() {
    Guarantees all = node.sharedKeyValues().store().guarantees();
    boolean shared = node.sharesKeyValues();
    return new JsonObject()
        .with("name", node.name())
        .with("coordinator", node.coordinator())
        .with("shared", shared)
        .with("reads", all.reads().name())
        .with("transactionSteps", all.transactionStepsMax())
        .with("readsInWrites", all.readsInWrites())
        .with("watches", all.watches().name())
        .with("leases", all.leases().name())
        .with("durability", all.durability().name());
  }

  private Answer execute(byte[] command) throws RequestRefused {
    if (KvAddition.isIn(command)) {
      return add(command);
    }
    return answer(
        () -> node.sharedKeyValues().store().execute(KvMessages.MUTATIONS.decode(command)));
  }

  /// The answer has no `sum` when the store did not add.
  private Answer add(byte[] command) throws RequestRefused {
    KvAddition addition =
        KvMessages.ADDITIONS.decodeOrThrow(
            command, "the request", why -> new RequestRefused(400, why));
    OptionalLong sum = await(node.sharedKeyValues().store().add(addition.key(), addition.amount()));
    JsonObject answer = new JsonObject();
    return json(sum.isEmpty() ? answer : answer.with("sum", Long.toString(sum.getAsLong())));
  }

  private Answer ask(Request request, byte[] query) throws RequestRefused {
    var level = KvRoutes.level(request);
    return answer(
        () -> node.sharedKeyValues().store().ask(KvMessages.QUERIES.decode(query), level));
  }

  private Answer keepAlive(Request request) throws RequestRefused {
    long lease = KvRoutes.lease(request, "lease");
    return answer(() -> node.sharedKeyValues().store().keepAlive(lease));
  }

  /// A call whose bytes may be none.
  private interface Call {
    CompletableFuture<KvAnswer> run() throws MalformedFrame;
  }

  private static Answer answer(Call call) throws RequestRefused {
    try {
      byte[] answer = KvMessages.ANSWERS.encode(await(call.run()));
      return json(new JsonObject().with("answer", Base64.getEncoder().encodeToString(answer)));
    } catch (MalformedFrame e) {
      throw new RequestRefused(400, "the request cannot be read: " + e.reason());
    }
  }

  private Answer watch(Request request, Routes routes) throws RequestRefused {
    byte[] asked = request.bytesOrNull("watch");
    KvWatch watch;
    try {
      watch = WatchMessages.WATCHES.decode(asked == null ? new byte[0] : asked);
    } catch (MalformedFrame e) {
      throw new RequestRefused(400, "the watch cannot be read: " + e.reason());
    }
    return routes.stream(
        () -> await(node.sharedKeyValues().watch(watch)),
        (KeyWatch begun) -> List.of(new JsonObject().with("position", begun.position())),
        notice ->
            new JsonObject()
                .with(
                    "notice",
                    Base64.getEncoder().encodeToString(WatchMessages.NOTICES.encode(notice))));
  }
}

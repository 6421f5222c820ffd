package dev.dcore.checks.released;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.cli.Dcore;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.client.DcoreClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/// API calls shared by the recorder and the tests. They work with agents of any release.
///
/// @param data the data directory, with a subdirectory for each agent
record Calls(Path data) {
  /// The duration of leases, delays and visibility timeouts. They run on log time, which does not
  /// advance while all agents are stopped, so they do not expire in an archived recording.
  static final long MONTH_MILLIS = Duration.ofDays(30).toMillis();

  AdminClient agent(String name) throws IOException {
    Path home = data.resolve(name);
    return AdminClient.of(AgentFacts.read(home).orElseThrow(), home).within(PATIENCE);
  }

  /// Returns a client that authenticates with the given token instead of the agent's own.
  AdminClient holder(String agent, String token) throws IOException {
    return new AdminClient(agent, agent(agent).address(), token)
        .recordedIn(data.resolve(agent))
        .within(PATIENCE);
  }

  JsonObject get(String path, Object... parameters) throws IOException {
    return agent("n1").get(path, parameters);
  }

  JsonObject post(String path, Object... parameters) throws IOException {
    return agent("n1").post(path, parameters);
  }

  JsonObject send(String method, String path, String body, Object... parameters)
      throws IOException {
    return agent("n1").send(method, path, body.getBytes(UTF_8), parameters);
  }

  /// Sends a request to an agent's [Shop] and returns the reply.
  String shop(String agent, String request) throws IOException {
    Object[] parameters = {"to", agent, "name", "shop", "timeout", PATIENCE.toMillis()};
    return agent(agent)
        .send("POST", "/v1/message/request", request.getBytes(UTF_8), parameters)
        .exact("answer");
  }

  /// Waits until an agent's [Shop] has started and returns the expected answer.
  void awaitShop(String agent, String request, String answer) throws Exception {
    await(request + " at " + agent + " is " + answer, () -> shop(agent, request).equals(answer));
  }

  /// Returns the sorted names of the voters.
  List<String> voters() throws IOException {
    List<?> voters = (List<?>) get("/v1/group").get("voters");
    return voters.stream().map(String::valueOf).sorted().toList();
  }

  /// Takes up to `max` jobs that are due.
  List<JsonObject> take(String queue, int max) throws IOException {
    return post("/v1/queue/take", "queue", queue, "max", max, "time", MONTH_MILLIS).list("jobs");
  }

  /// Takes and acknowledges the jobs that are due. A restored store delivers them only after the
  /// visibility timeout, so that is short.
  List<JsonObject> complete(String queue) throws IOException {
    List<JsonObject> jobs =
        post("/v1/queue/take", "queue", queue, "max", 10, "time", 10_000, "wait", 20_000)
            .list("jobs");
    for (JsonObject job : jobs) {
      post("/v1/queue/ack", "queue", queue, "receipt", job.text("receipt"));
    }
    return jobs;
  }

  /// Reads a subscriber's next messages as a new reader.
  JsonObject read(String topic, String subscriber) throws IOException {
    return post("/v1/topic/read", "topic", topic, "subscriber", subscriber, "time", MONTH_MILLIS);
  }

  /// Takes and releases a lock.
  ///
  /// @return the fencing token
  long lock(String name) throws Exception {
    try (LinearizableStore store = DcoreClient.connect(data).coordination("client");
        Grant grant = store.lock(name).acquire(PATIENCE)) {
      return grant.fencingToken();
    }
  }

  /// Returns every change to keys with the prefix, up to position `last`, which must be the
  /// position of such a change.
  List<JsonObject> history(String prefix, long last) throws IOException {
    List<JsonObject> changes = new ArrayList<>();
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    try (AdminClient.Events events =
        agent("n1").stream("/v1/kv/watch", "prefix", prefix, "from", 1)) {
      while (changes.isEmpty() || changes.getLast().number("position") < last) {
        String line = events.next(deadline);
        JsonObject notice = line == null ? null : JsonObject.parse(line);
        if (notice == null || notice.text("type").equals("resync")) {
          throw new AssertionError("the history of " + prefix + " is incomplete: " + changes);
        }
        if (notice.text("type").equals("change")) {
          changes.addAll(notice.list("events"));
        }
      }
    }
    return changes;
  }

  /// Waits for a condition. Error responses are retried, because an agent may still be starting.
  static void await(String what, Callable<Boolean> condition) throws Exception {
    List<IOException> refusals = new ArrayList<>();
    try {
      Dcore.await(
          what,
          PATIENCE,
          () -> {
            try {
              return condition.call();
            } catch (AdminClient.Refused e) {
              refusals.add(e);
              return false;
            }
          });
    } catch (AssertionError e) {
      throw refusals.isEmpty() ? e : new AssertionError(e.getMessage(), refusals.getLast());
    }
  }
}

package dev.dcore.checks.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.checks.etcd.ApiServer.Response;
import dev.dcore.checks.etcd.ObjectWatcher.Event;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Writes the objects of one resource, and records the events that each write must cause. Every
/// write is conditional, so it takes effect exactly once even if it is retried. Thread-safe.
final class ObjectWriter {
  /// A placeholder for the version of a delete, which its response does not include.
  static final long UNKNOWN = 0;

  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int TOO_MANY_REQUESTS = 429;

  /// Valid as text in a ConfigMap and as Base64 in a Secret.
  private static final String DATA = "data".repeat(64);

  private final ApiServer server;
  private final String collection;
  private final Map<String, List<Event>> events = new ConcurrentHashMap<>();
  private final AtomicInteger retries = new AtomicInteger();

  ObjectWriter(ApiServer server, String resource) {
    this.server = server;
    this.collection = ApiServer.collection(resource);
  }

  /// The expected events in order, keyed by object name.
  Map<String, List<Event>> events() {
    return events;
  }

  int retries() {
    return retries.get();
  }

  ObjectState create(String name) throws Exception {
    Response response = send("POST", collection, json(name, "", "created"), CONFLICT);
    return record("ADDED", name, "created", response);
  }

  void update(ObjectState object) throws Exception {
    String json = json(object.name(), String.valueOf(object.version()), "updated");
    record("MODIFIED", object.name(), "updated", send("PUT", path(object.name()), json, CONFLICT));
  }

  void delete(ObjectState object) throws Exception {
    send("DELETE", path(object.name()), "", NOT_FOUND);
    record("DELETED", new ObjectState(object.name(), UNKNOWN, object.step()));
  }

  private ObjectState record(String type, String name, String step, Response response)
      throws Exception {
    Response object = response.status() == CONFLICT ? server.get(path(name)) : response;
    return record(type, new ObjectState(name, ObjectState.version(object.json()), step));
  }

  private ObjectState record(String type, ObjectState object) {
    events
        .computeIfAbsent(object.name(), _ -> new CopyOnWriteArrayList<>())
        .add(new Event(type, object));
    return object;
  }

  /// @param repeated the status that means that an earlier attempt took effect
  private Response send(String method, String path, String json, int repeated)
      throws TestbedFailed, InterruptedException {
    AtomicInteger attempts = new AtomicInteger();
    return Child.await(
        method + " " + path,
        PATIENCE,
        List.of(),
        () -> {
          boolean isRetry = attempts.getAndIncrement() > 0;
          try {
            Response response = server.send(method, path, json);
            if (response.status() < 300 || (isRetry && response.status() == repeated)) {
              return Optional.of(response);
            }
            if (response.status() < 500 && response.status() != TOO_MANY_REQUESTS) {
              throw new AssertionError(method + " " + path + " " + json + ": " + response);
            }
            retries.incrementAndGet();
            throw new TestbedFailed(response.toString());
          } catch (IOException e) {
            throw new TestbedFailed(e.toString(), e);
          }
        });
  }

  private String path(String name) {
    return collection + "/" + name;
  }

  private static String json(String name, String version, String step) {
    return """
    {"metadata": {"name": "%s", "resourceVersion": "%s", "labels": {"step": "%s"}}, \
    "data": {"text": "%s"}}\
    """
        .formatted(name, version, step, DATA);
  }
}

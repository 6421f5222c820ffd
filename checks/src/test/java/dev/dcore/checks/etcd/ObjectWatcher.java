package dev.dcore.checks.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/// Watches one resource of a kube-apiserver until the server is closed. When a watch ends, it
/// resumes from its last version. It never lists, so `410 Gone` is a failure.
final class ObjectWatcher {
  /// The only watch error that a healthy etcd sends: the member has had no leader for a while.
  private static final String NO_LEADER = "etcdserver: no leader";

  /// @param type `ADDED`, `MODIFIED` or `DELETED`
  record Event(String type, ObjectState object) {}

  private final ApiServer server;
  private final String resource;
  private final List<Event> events = Collections.synchronizedList(new ArrayList<>());
  private final FutureTask<Void> watching = new FutureTask<>(this::watch);
  private long version;

  private ObjectWatcher(ApiServer server, String resource, long version) {
    this.server = server;
    this.resource = resource;
    this.version = version;
  }

  /// @param version the version after which to start watching
  static ObjectWatcher start(ApiServer server, String resource, long version) {
    ObjectWatcher watcher = new ObjectWatcher(server, resource, version);
    Thread.ofPlatform().daemon().name("watch-" + resource).start(watcher.watching);
    return watcher;
  }

  private Void watch() throws IOException, InterruptedException {
    while (true) {
      String query = "?watch=true&allowWatchBookmarks=true&resourceVersion=" + version;
      try (Stream<String> lines = server.lines(ApiServer.collection(resource) + query)) {
        for (Iterator<String> each = lines.iterator(); each.hasNext(); ) {
          onLine(each.next());
        }
      }
      System.out.println("a watch of " + resource + " ended at " + version);
    }
  }

  private void onLine(String line) throws IOException {
    Map<String, Object> event = JSON.std.mapFrom(line);
    String type = String.valueOf(event.get("type"));
    switch (type) {
      case "BOOKMARK" -> version = ObjectState.version(event.get("object"));
      case "ADDED", "MODIFIED", "DELETED" -> {
        ObjectState object = ObjectState.of(event.get("object"));
        if (object.version() <= version) {
          throw new AssertionError(resource + ": after version " + version + " came " + line);
        }
        version = object.version();
        events.add(new Event(type, object));
      }
      default -> {
        if (!line.contains(NO_LEADER)) {
          throw new AssertionError(resource + ": the watch failed at " + version + ": " + line);
        }
      }
    }
  }

  void requireWatching() {
    if (watching.isDone()) {
      throw new AssertionError(watching.exceptionNow().toString(), watching.exceptionNow());
    }
  }

  /// Waits for the event with this version, and returns all events so far.
  List<Event> until(long last) throws TestbedFailed, InterruptedException {
    return Child.await(
        "version " + last + " of " + resource,
        PATIENCE,
        List.of(),
        () -> {
          requireWatching();
          boolean arrived = !events.isEmpty() && events.getLast().object.version() >= last;
          return arrived ? Optional.of(List.copyOf(events)) : Optional.empty();
        });
  }
}

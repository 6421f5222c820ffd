package dev.dcore.checks.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.checks.etcd.ObjectWatcher.Event;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Writes to one kube-apiserver resource, and compares the writes with what watches and lists show.
final class WatchedResource {
  private static final int WATCHERS = 3;
  private static final int PAGE_OBJECTS = 500;

  private final ApiServer server;
  private final String name;
  private final ObjectWriter writer;
  private final List<ObjectWatcher> watchers = new ArrayList<>();

  /// The resource must not have any objects yet.
  WatchedResource(ApiServer server, String name) throws Exception {
    this.server = server;
    this.name = name;
    this.writer = new ObjectWriter(server, name);
    long empty = version();
    for (int i = 0; i < WATCHERS; i++) {
      watchers.add(ObjectWatcher.start(server, name, empty));
    }
  }

  /// The current version of the store.
  long version() throws Exception {
    return ObjectState.version(server.get(ApiServer.collection(name) + "?limit=1").json());
  }

  /// Creates one object. Depending on `number`, also updates it, or creates and deletes another.
  void write(int number) throws Exception {
    ObjectState object = writer.create("kept-" + number);
    if (number % 5 == 0) {
      writer.update(object);
    } else if (number % 5 == 1) {
      writer.delete(writer.create("deleted-" + number));
    }
  }

  void requireWatching() {
    watchers.forEach(ObjectWatcher::requireWatching);
  }

  /// Asserts that each watcher saw each write exactly once and in order, and that a list shows
  /// every object as it was last written. No write may be in flight.
  ///
  /// @param past an earlier version from which to start an additional watcher
  void assertNothingIsLost(long past) throws Exception {
    long last = writer.create("last").version();
    List<Event> seen = watchers.getFirst().until(last);
    assertSameByName(
        writer.events(),
        seen.stream()
            .map(WatchedResource::asWritten)
            .collect(Collectors.groupingBy(event -> event.object().name())));
    for (ObjectWatcher watcher : watchers) {
      assertSameEvents(seen, watcher.until(last));
    }
    assertSameEvents(
        seen.stream().filter(event -> event.object().version() > past).toList(),
        ObjectWatcher.start(server, name, past).until(last));

    Map<String, ObjectState> kept = new TreeMap<>();
    writer.events().values().stream()
        .map(List::getLast)
        .filter(event -> !event.type().equals("DELETED"))
        .forEach(event -> kept.put(event.object().name(), event.object()));
    assertSameByName(kept, list());
    System.out.printf(
        "%s: %d objects, %d events for each of %d watchers, %d writes retried%n",
        name, kept.size(), seen.size(), WATCHERS, writer.retries());
  }

  private static Event asWritten(Event event) {
    ObjectState object = event.object();
    return event.type().equals("DELETED")
        ? new Event(
            event.type(), new ObjectState(object.name(), ObjectWriter.UNKNOWN, object.step()))
        : event;
  }

  /// Lists the objects page by page. After each page, it creates an object that must not appear.
  private Map<String, ObjectState> list() throws Exception {
    Map<String, ObjectState> objects = new TreeMap<>();
    String next = "";
    while (next != null) {
      String query = "?limit=" + PAGE_OBJECTS + "&continue=" + URLEncoder.encode(next, UTF_8);
      Map<String, Object> page = server.get(ApiServer.collection(name) + query).json();
      for (Object item : (List<?>) page.get("items")) {
        ObjectState object = ObjectState.of(item);
        assertEquals(null, objects.put(object.name(), object), "listed twice");
      }
      next = (String) ObjectState.metadata(page).get("continue");
      writer.create("too-late-" + objects.size());
    }
    return objects;
  }

  /// Reports only the first difference, because `assertEquals` on the maps would print megabytes.
  private void assertSameByName(Map<String, ?> expected, Map<String, ?> actual) {
    TreeSet<String> names = new TreeSet<>(expected.keySet());
    names.addAll(actual.keySet());
    names.forEach(each -> assertEquals(expected.get(each), actual.get(each), name + "/" + each));
  }

  private void assertSameEvents(List<Event> expected, List<Event> actual) {
    for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
      assertEquals(expected.get(i), actual.get(i), name + ", event " + i);
    }
    assertEquals(expected.size(), actual.size(), "events of " + name);
  }
}

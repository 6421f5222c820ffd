package old;

import static old.Check.*;

import dev.dcore.node.*;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;

/// A program for release 0.4: what 0.4 added, and then the program for 0.3. Its argument is an
/// empty directory.
public final class Of04 {
  /// A user's fake of a handle. It implements only the methods that 0.4 left abstract.
  static final class NoAggregates extends Aggregates {
    @Override
    public SortedMap<String, Aggregate> all() {
      return new TreeMap<>();
    }

    @Override
    public Optional<Aggregate> get(String name) {
      return Optional.empty();
    }

    @Override
    public SortedMap<String, Aggregate> byTag(String name, String tag) {
      return new TreeMap<>();
    }
  }

  public static void main(String[] arguments) {
    Path directory = Path.of(arguments[0]);
    Check.run(
        () -> {
          Aggregates fake = new NoAggregates();
          equal(Optional.empty(), fake.get("load"));
          replicated(directory.resolve("replicated"));
          shared(directory.resolve("shared"));
          // This comes last, because it prints `passed`.
          Of03.main(arguments);
        });
  }

  private static void replicated(Path home) throws Exception {
    NodeBuilder builder = Operations.builder(home).dataDirectory(home);
    try (Node node = builder.electionTimeout(Duration.ofMillis(600)).start().awaitUp(LONG)) {
      JobQueue<String> queue = node.queue("jobs", String.class);
      get(queue.put("job"));
      Job<String> job = get(queue.take(1, LONG, LONG)).getFirst();
      holds(get(job.release(LONG, "no stock")));
      equal(Optional.of("no stock"), get(queue.lastFailure(job.number())));

      CrdtMap<Integer> map = node.crdts().map("sessions", Integer.class).expiringAfter(LONG);
      map.put("k", 1);
      equal(Map.of("k", 1), map.entries());

      try (Subscription _ = node.aggregates().publish("load", () -> 3)) {
        eventually(() -> node.aggregates().get("load").filter(all -> all.sum() == 3).isPresent());
      }
    }
  }

  private static void shared(Path home) throws Exception {
    NodeBuilder builder = Node.builder().name("g1").bind("127.0.0.1:0").dataDirectory(home);
    builder.coordinator(Coordinators.gossip()).sharedKeys(true);
    try (Node node = builder.start().awaitUp(LONG)) {
      node.keyValues().put("colour", "red");
      equal(Optional.of("red"), node.keyValues().get("colour"));
      Setting<String> mode = node.configuration().setting("mode", String.class, "slow");
      mode.set("fast");
      eventually(() -> mode.known() && mode.get().equals("fast"));
    }
  }
}

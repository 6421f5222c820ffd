package old;

import static old.Check.*;

import dev.dcore.node.*;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;

/// A program for release 0.5: what 0.5 added, and then the program for 0.4. Its argument is an
/// empty directory.
public final class Of05 {
  record Batch(List<Long> orders) {}

  public static void main(String[] arguments) {
    Check.run(
        () -> {
          genericJobs(Path.of(arguments[0], "generic"));
          // This comes last, because it prints `passed`.
          Of04.main(arguments);
        });
  }

  private static void genericJobs(Path home) throws Exception {
    Type orders = Batch.class.getRecordComponents()[0].getGenericType();
    NodeBuilder builder = Operations.builder(home).dataDirectory(home);
    try (Node node = builder.electionTimeout(Duration.ofMillis(600)).start().awaitUp(LONG)) {
      JobQueue<List<Long>> queue = node.queue("batches", String.class).as(orders);
      get(queue.put(List.of(1L, 2L)));
      equal(List.of(1L, 2L), get(queue.take(1, LONG, LONG)).getFirst().body());
    }
  }
}

package old;

import static old.Check.*;

import dev.dcore.io.coordinators.*;
import dev.dcore.node.*;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;

/// A program for release 0.6: what 0.6 added, and then the program for 0.5. Its argument is an
/// empty directory.
public final class Of06 {
  public static void main(String[] arguments) {
    Path directory = Path.of(arguments[0], "marked");
    Check.run(
        () -> {
          try (Node server = builder(directory, "server").start().awaitUp(LONG)) {
            lightMember(directory, server);
            deletions(server);
          }
          // This comes last, because it prints `passed`.
          Of05.main(arguments);
        });
  }

  private static NodeBuilder builder(Path directory, String name) {
    NodeBuilder builder = Node.builder().name(name).bind("127.0.0.1:0").expect(1);
    return builder.dataDirectory(directory.resolve(name)).electionTimeout(Duration.ofMillis(600));
  }

  private static void lightMember(Path directory, Node server) throws Exception {
    NodeBuilder builder = builder(directory, "light").seeds(server.address().toString());
    builder.temporary().temporary(Duration.ofMinutes(10)).withoutReplica();
    try (Node light = builder.start().awaitUp(LONG)) {
      light.keyValues().put("from", "light");
      equal(Optional.of("light"), server.keyValues().get("from"));
      eventually(() -> server.members().stream().filter(each -> each.temporary()).count() == 1);
    }
    eventually(() -> server.writeOff("light").handle((_, failure) -> failure == null).get());
  }

  private static void deletions(Node node) throws Exception {
    LinearizableStore store = node.coordination(Coordinators.raft());
    Counter counter = store.counter("visits");
    counter.add(2);
    counter.delete();
    equal(0L, counter.get());
    store.barrier("start", 2).delete();
    store.withdraw();
    equal(0, node.configuration().purge("absent"));
  }
}

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A member that runs on the jars of any release. It takes turns on a lock with its neighbour, and
/// sends it concurrent requests. The arguments are a directory that both share, its own name, the
/// neighbour's name, a seed and the store's voter.
public final class Neighbour {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final int TURNS = 10;
  private static final int REQUESTS = 32;

  public static void main(String[] arguments) throws Exception {
    Path shared = Path.of(arguments[0]);
    String name = arguments[1];
    String other = arguments[2];
    try (Node node =
        Node.builder()
            .name(name)
            .insecure(true)
            .bind("127.0.0.1:0")
            .dataDirectory(shared.resolve(name))
            .seeds(arguments[3])
            .clientOf(arguments[4])
            .start()
            .awaitUp(LONG)) {
      node.messages().on("echo", String.class, (text, _) -> name + text);
      Lock lock = node.coordination(Coordinators.raft()).lock("turn");
      lock.acquire(LONG).close();
      node.cluster().awaitMembers(3, LONG.multipliedBy(2));
      meet(shared, "ready", name, other);
      for (int turn = 0; turn < TURNS; turn++) {
        try (Grant grant = lock.acquire(LONG)) {
          Path held = Files.createFile(shared.resolve("held")); // Fails if both hold the lock.
          ask(node, other);
          Files.writeString(
              shared.resolve("grants"),
              grant.fencingToken() + " " + name + "\n",
              StandardOpenOption.CREATE,
              StandardOpenOption.APPEND);
          Files.delete(held);
        }
      }
      meet(shared, "done", name, other);
    }
    System.out.println("passed");
  }

  private static void ask(Node node, String other) throws Exception {
    List<CompletableFuture<String>> answers = new ArrayList<>();
    for (int i = 0; i < REQUESTS; i++) {
      answers.add(node.messages().request(other, "echo", " " + i, String.class, LONG));
    }
    for (int i = 0; i < REQUESTS; i++) {
      if (!answers.get(i).get().equals(other + " " + i)) {
        throw new AssertionError("request " + i + " got the answer " + answers.get(i).get());
      }
    }
  }

  /// Waits until the neighbour has reached the same point.
  private static void meet(Path shared, String point, String name, String other) throws Exception {
    Files.createFile(shared.resolve(point + "-" + name));
    long deadline = System.nanoTime() + LONG.toNanos();
    while (Files.notExists(shared.resolve(point + "-" + other))) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError(other + " is not " + point);
      }
      Thread.sleep(10);
    }
  }
}

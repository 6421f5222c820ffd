package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests bugs in user code that would fail a simulated run. The other cases are in the simulator's
/// `UserCodeTest`.
@Tag("real-time")
class UserCodeTest {
  @TempDir private Path directory;

  /// Answers each request with the request itself.
  static class Echo implements StateMachine {
    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      return command;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return query;
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return "";
    }
  }

  /// A failure in user code that runs outside any request stops the node. The error names the
  /// faulty method.
  @Test
  void nodeNamesTheMethodThatFailed() throws Exception {
    assertRefused(
        "name(): java.lang.NullPointerException: it returned null",
        new Echo() {
          @Override
          @SuppressWarnings("NullAway") // That is the bug.
          public String name() {
            return null;
          }
        });
    assertRefused(
        "version(): java.lang.IllegalArgumentException: it returned 0, not 1 or more",
        new Echo() {
          @Override
          public int version() {
            return 0;
          }
        });
    assertRefused(
        "companion(): java.lang.IllegalStateException: boom",
        new Echo() {
          @Override
          public Companion companion() {
            throw new IllegalStateException("boom");
          }
        });
  }

  private void assertRefused(String cause, StateMachine machine) {
    Exception refused = assertThrows(Exception.class, () -> builder(machine).start().halt());
    String message = String.valueOf(refused.getMessage());
    assertTrue(message.contains("the state machine failed on " + cause), message);
  }

  @Test
  void failingTracerAndListenerDoNotEndTheNode() throws Exception {
    BlockingQueue<MemberChange> heard = new LinkedBlockingQueue<>();
    Node node =
        builder(new Echo())
            .tracer(
                (_, _) -> {
                  throw new AssertionError("boom in the tracer");
                })
            .start();
    try (node) {
      node.subscribe(
          change -> {
            heard.add(change);
            throw new AssertionError("boom in a listener");
          });
      heard.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);

      node.tags(Map.of("zone", "b"));

      assertInstanceOf(MemberChange.Changed.class, heard.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
      await(node.group().orElseThrow().submit(bytes("first")));
    }
  }

  private NodeBuilder builder(StateMachine machine) {
    return Node.builder().name("n0").dataDirectory(directory.resolve("n0")).stateMachine(machine);
  }

  private static byte[] await(CompletableFuture<byte[]> future) throws Exception {
    return future.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}

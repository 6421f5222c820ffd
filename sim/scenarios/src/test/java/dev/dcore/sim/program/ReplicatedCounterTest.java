package dev.dcore.sim.program;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests a user-defined state machine that is replicated on three nodes.
@Tag("slow")
@ExtendWith(InSimulator.class)
class ReplicatedCounterTest {
  static final class Counter implements StateMachine {
    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      byte[] sum = bytes(number(state.get(new byte[] {'n'})) + number(command));
      state.put(new byte[] {'n'}, sum);
      return sum;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return bytes(number(state.get(new byte[] {'n'})));
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return command.length == Long.BYTES ? "" : "a command is a number";
    }

    static long number(byte[] value) {
      return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }

    static byte[] bytes(long number) {
      return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
  }

  @TempDir private Path directory;

  /// A program with one virtual thread per request can reach this level of concurrency.
  @Test
  void twentyThousandConcurrentIncrementsAreAllCounted() throws Exception {
    int commands = 20_000;
    try (Node node =
        Node.builder()
            .name("n0")
            .dataDirectory(directory.resolve("n0"))
            .stateMachine(new Counter())
            .start()) {
      Group group = node.group().orElseThrow();
      List<CompletableFuture<byte[]>> sums = new ArrayList<>();
      for (int i = 0; i < commands; i++) {
        sums.add(group.submit(Counter.bytes(1), Duration.ofMinutes(2)));
      }
      for (CompletableFuture<byte[]> sum : sums) {
        assertTrue(Counter.number(sum.get(2, TimeUnit.MINUTES)) > 0);
      }
      assertEquals(commands, Counter.number(group.query(new byte[0], ReadLevel.LOCAL).join()));
    }
  }

  @Test
  void threeNodesCountTogether() throws Exception {
    String[] voters = new String[3];
    for (int i = 0; i < voters.length; i++) {
      voters[i] = Node.identity(directory.resolve("n" + i)).toString();
    }
    List<Node> nodes = new ArrayList<>();
    try {
      for (int i = 0; i < voters.length; i++) {
        String[] seeds =
            i == 0 ? new String[0] : new String[] {nodes.getFirst().address().toString()};
        Node node =
            Node.builder()
                .name("n" + i)
                .dataDirectory(directory.resolve("n" + i))
                .seeds(seeds)
                .voters(voters)
                .stateMachine(new Counter())
                .start();
        nodes.add(node.awaitUp(PATIENCE));
      }
      for (int i = 1; i <= 5; i++) {
        Node node = nodes.get(i % 3);
        byte[] sum = node.group().orElseThrow().submit(Counter.bytes(1)).join();
        assertEquals(i, Counter.number(sum));
      }
      nodes.getFirst().halt();

      byte[] sum =
          nodes
              .getLast()
              .group()
              .orElseThrow()
              .query(new byte[0], ReadLevel.LINEARIZABLE)
              .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      assertEquals(5, Counter.number(sum));
    } finally {
      nodes.forEach(Node::close);
    }
  }
}

package dev.dcore.sim.program;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.testing.ClosedPort;
import dev.dcore.node.Group;
import dev.dcore.node.MemberChange;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Watch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Checks how a node handles bugs in user-supplied code.
@Tag("slow")
@ExtendWith(InSimulator.class)
class UserCodeTest {

  @TempDir private Path directory;

  /// Stores the last command. Throws when a command or query names the method that should fail.
  static class Moody implements StateMachine {
    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      fail("apply", command);
      state.put(new byte[] {'k'}, command);
      return command;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      fail("query", query);
      return state.get(new byte[] {'k'});
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      fail("refusal", command);
      return "";
    }

    private static void fail(String where, byte[] what) {
      switch (new String(what, UTF_8)) {
        case String text when text.equals(where) ->
            throw new UnsupportedOperationException("boom in " + where);
        case String text when text.equals(where + " too deep") -> recurse(0);
        default -> {}
      }
    }

    @SuppressWarnings("InfiniteRecursion") // That is what it is for.
    private static int recurse(int depth) {
      return recurse(depth + 1) + 1;
    }
  }

  /// A differently named state machine, for opening a directory that `Moody` created.
  static final class Other extends Moody {}

  @Test
  void failingQueryOrProposalFailsForItsCallerAlone() throws Exception {
    List<Node> nodes = start(3);
    try {
      for (Node each : nodes) {
        Group group = each.group().orElseThrow();
        await(group.submit(bytes("first")));
        for (ReadLevel level : ReadLevel.values()) {
          assertFailed("boom in query", group.query(bytes("query"), level));
          assertFailed("StackOverflowError", group.query(bytes("query too deep"), level));
        }
        assertFailed("boom in refusal", group.submit(bytes("refusal")));
        assertFailed("StackOverflowError", group.submit(bytes("refusal too deep")));

        assertArrayEquals(
            bytes("first"), await(group.query(bytes("what"), ReadLevel.LINEARIZABLE)));
        assertEquals(Phase.UP, each.phase());
      }
    } finally {
      nodes.forEach(Node::halt);
    }
  }

  @Test
  void missingAnswerIsAFailure() throws Exception {
    try (Node node = start(1).getFirst()) {
      Group group = node.group().orElseThrow();

      assertFailed("it returned null", group.query(bytes("empty"), ReadLevel.LINEARIZABLE));
      await(group.submit(bytes("after")));
    }
  }

  @Test
  void failingCommandFailsAllPendingCallsWithItsCause() throws Exception {
    try (Node node = start(1).getFirst()) {
      Group group = node.group().orElseThrow();
      await(group.submit(bytes("first")));
      Watch<MemberChange> events = node.memberChanges();

      CompletableFuture<byte[]> failing = group.submit(bytes("apply"));
      List<CompletableFuture<byte[]>> others = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        others.add(group.submit(bytes("other" + i)));
      }

      assertFailed("boom in apply", failing);
      for (CompletableFuture<byte[]> other : others) {
        assertFailed("boom in apply", other);
      }
      assertFailed("boom in apply", group.submit(bytes("later")));
      assertEquals(Phase.DOWN, node.phase());
      assertTrue(node.phaseDetail().contains("boom in apply"), node.phaseDetail());
      assertFailed("boom in apply", node.whenDown());
      while (events.poll(PATIENCE) != null) {}
      assertTrue(events.isClosed());
    }
  }

  /// The leader stops and reports the cause to the node that is waiting for the result.
  @Test
  void failingCommandOfAnotherNodeFailsAtOnce() throws Exception {
    List<Node> nodes = start(3);
    try {
      for (Node each : nodes) {
        await(each.group().orElseThrow().submit(bytes("first")));
      }

      Group follower = null;
      for (Node each : nodes) {
        Group group = each.group().orElseThrow();
        follower =
            group.status().get(PATIENCE_SECONDS, TimeUnit.SECONDS).raft().role() == Role.FOLLOWER
                ? group
                : follower;
      }

      assertFailed("StackOverflowError", follower.submit(bytes("apply too deep")));
    } finally {
      nodes.forEach(Node::halt);
    }
  }

  @Test
  void directoryOfAnotherStateMachineIsRefused() throws Exception {
    try (Node node = builder(0, new Moody()).start()) {
      await(node.group().orElseThrow().submit(bytes("first")));
    }

    NodeFailed refused =
        assertThrows(NodeFailed.class, () -> builder(0, new Other()).start().halt());
    String sentence = String.valueOf(refused.getMessage());
    assertTrue(sentence.contains("\"Moody\"") && sentence.contains("\"Other\""), sentence);
    assertThrows(
        NodeFailed.class,
        () -> Node.builder().name("n0").dataDirectory(directory.resolve("n0")).voters().start());

    try (Node node = builder(0, new Moody()).start()) {
      assertArrayEquals(
          bytes("first"),
          await(node.group().orElseThrow().query(bytes("what"), ReadLevel.LINEARIZABLE)));
    }
  }

  /// `join` must not claim to have contacted an address that it never tried.
  @Test
  void stoppedNodeDoesNotTryToJoin() throws Exception {
    Node node = start(1).getFirst();
    node.close();

    try (ClosedPort nobody = new ClosedPort()) {
      assertEquals(List.of(), node.join(nobody.endpoint()));
    }
  }

  /// On [#GROW], stores a value that is too large for a single message.
  static final class Growing extends Moody {
    static final byte GROW = 10;

    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      state.put(
          new byte[] {command[0]},
          new byte[command[0] == GROW ? Transport.STREAM_FRAME_BYTES_MAX : 1]);
      return command;
    }
  }

  @Test
  void valueLargerThanAMessageReachesANewReplica() throws Exception {
    List<Node> nodes = start(3, new Growing());
    try {
      Group group = nodes.getFirst().group().orElseThrow();
      nodes.removeLast().halt();
      // The log is retained for a lagging follower for eight checkpoints. Write the large value
      // first, so that every snapshot that the leader may send contains it.
      for (byte i = Growing.GROW; i >= 0; i--) {
        await(group.submit(new byte[] {i}));
        for (Node each : nodes) {
          var _ = each.group().orElseThrow().checkpoint().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        }
      }
      Path empty = directory.resolve("n3");
      String[] voters =
          Node.findVoters(directory.resolve("n0")).stream()
              .map(Object::toString)
              .toArray(String[]::new);
      nodes.add(
          Node.builder()
              .name("n3")
              .dataDirectory(empty)
              .stateMachine(new Growing())
              .voters(voters)
              .seeds(nodes.getFirst().address().toString())
              .start());

      GroupAnswer.Status leader = group.status().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      Group joined = nodes.getLast().group().orElseThrow();
      GroupAnswer.Status caughtUp =
          Awaited.value(
              () -> joined.status().get(PATIENCE_SECONDS, TimeUnit.SECONDS),
              status -> status.state() >= leader.state());

      assertTrue(caughtUp.bytes() > Transport.STREAM_FRAME_BYTES_MAX, caughtUp::toString);
      await(group.submit(new byte[1]));
    } finally {
      nodes.forEach(Node::halt);
    }
  }

  private List<Node> start(int count) throws Exception {
    return start(count, new Moody());
  }

  private List<Node> start(int count, StateMachine machine) throws Exception {
    List<String> voters = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      voters.add(Node.identity(directory.resolve("n" + i)).toString());
    }
    List<Node> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      NodeBuilder builder = builder(i, machine).voters(voters.toArray(String[]::new));
      if (i > 0) {
        builder.seeds(nodes.getFirst().address().toString());
      }
      nodes.add(builder.start().awaitUp(PATIENCE));
    }
    return nodes;
  }

  private NodeBuilder builder(int number, StateMachine machine) {
    String name = "n" + number;
    return Node.builder().name(name).dataDirectory(directory.resolve(name)).stateMachine(machine);
  }

  private static byte[] await(CompletableFuture<byte[]> future) throws Exception {
    return future.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private static void assertFailed(String cause, CompletableFuture<?> future) {
    ExecutionException failed =
        assertThrows(
            ExecutionException.class, () -> future.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
    assertTrue(String.valueOf(failed.getMessage()).contains(cause), failed::toString);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}

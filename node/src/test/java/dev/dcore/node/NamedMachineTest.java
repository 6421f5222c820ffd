package dev.dcore.node;

import static dev.dcore.io.runtime.TransportKind.IN_PROCESS;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.kernel.internal.store.WakingCompanion;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests user-defined state machines that run alongside the key-value store.
@Tag("real-time")
class NamedMachineTest {
  private static final byte[] ALL = {};

  /// Stores each command as a key, and answers with all stored keys.
  static class Words implements StateMachine {
    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      state.put(command, ALL);
      return words(state);
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return words(state);
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return state.get(command) == null ? "" : "it has this word";
    }

    private static byte[] words(StateReader state) {
      List<String> words =
          state.list(KeyRange.ALL, 100, Order.ASCENDING).stream()
              .map(entry -> new String(entry.key(), UTF_8))
              .toList();
      return String.join(" ", words).getBytes(UTF_8);
    }
  }

  @TempDir private Path directory;

  private NodeBuilder builder(String name) {
    return Node.builder().name(name).dataDirectory(directory.resolve(name));
  }

  /// The `dcore` command does not know any user-defined state machines.
  @Test
  void theBackupOfAClosedReplicaSaysWhenItLacksAMachine() throws Exception {
    Path home = directory.resolve("a");
    Path backup = directory.resolve("backup");
    String voter = Node.identity(home).toString();
    try (Node node = builder("a").voters(voter).stateMachine("words", new Words()).start()) {
      KeyValues keys = node.awaitUp(PATIENCE).keyValues().bytes();
      var _ = keys.put(new byte[] {1}, ALL).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      assertEquals("one", add(node, "words", "one"));
      var _ = keys.put(new byte[] {2}, ALL).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    String note = String.join(" ", Group.backupOffline(home, backup));
    assertTrue(note.contains("no state machine \"words\""), note);
    assertEquals(1, BackupContents.read(backup).store().whole().keys());

    assertEquals(List.of(), Group.backupOffline(home, backup, Map.of("words", new Words())));
    assertEquals(2, BackupContents.read(backup).store().whole().keys());
  }

  private static String add(Node node, String machine, String word) throws Exception {
    return text(node.stateMachine(machine).submit(word.getBytes(UTF_8)));
  }

  private static String all(Node node, String machine) throws Exception {
    return text(node.stateMachine(machine).query(ALL, ReadLevel.LINEARIZABLE));
  }

  private static String text(CompletableFuture<byte[]> answer) throws Exception {
    return new String(answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS), UTF_8);
  }

  private static void assertFailed(String why, CompletableFuture<byte[]> answer) {
    Exception failed = assertThrows(ExecutionException.class, () -> text(answer));
    assertTrue(String.valueOf(failed.getMessage()).contains(why), failed::toString);
  }

  /// A machine whose companion answers with the question's length and the stored words.
  static final class Asked extends Words {
    @Override
    public Companion companion() {
      return new WakingCompanion() {
        @Override
        protected byte[] watched(String name) {
          return ALL;
        }

        @Override
        protected long dueNanos(Entry written) {
          return NEVER;
        }

        @Override
        public byte[] askedAsLeader(long nowNanos, byte[] question, StateHistory state) {
          return (question.length + " " + new String(Words.words(state), UTF_8)).getBytes(UTF_8);
        }
      };
    }
  }

  @Test
  void itsCompanionAnswersAsTheLeader() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(
            3, node -> node.transport(IN_PROCESS).stateMachine("asked", new Asked()))) {
      assertEquals("d", add(cluster.node(1), "asked", "d"));
      assertEquals("3 d", text(cluster.node(2).stateMachine("asked").askLeader(new byte[3])));
      assertEquals("1 d", text(cluster.node(3).stateMachine("asked").askLeader(new byte[1])));
    }
  }

  @Test
  void eachMachineHasAKeyspaceSeparateFromTheKeyValueStore() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(
            3, node -> node.stateMachine("one", new Words()).stateMachine("two", new Words()))) {
      Node node = cluster.node(2);
      node.keyValues().put("d", "value");

      assertEquals("d", add(node, "one", "d"));
      assertEquals("d l", add(cluster.node(1), "one", "l"));
      assertEquals("d", add(cluster.node(3), "two", "d"));

      assertEquals("d l", all(node, "one"));
      assertEquals(Optional.of("value"), node.keyValues().get("d"));
      assertEquals(1, node.keyValues().bytes().count());
      assertFailed("it has this word", node.stateMachine("one").submit("d".getBytes(UTF_8)));
      assertFailed(
          "has no state machine \"three\": start it with", node.stateMachine("three").submit(ALL));
      assertFailed(
          "has no state machine \"three\"", node.stateMachine("three").query(ALL, ReadLevel.LOCAL));
    }
  }

  @Test
  void aMachinesStateSurvivesAStartWithoutTheMachine() throws Exception {
    try (Node node = builder("n1").stateMachine("one", new Words()).start()) {
      add(node, "one", "kept");
      node.keyValues().put("key", "value");
      var _ = node.group().orElseThrow().checkpoint().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
    try (Node node = builder("n1").start()) {
      assertEquals(Optional.of("value"), node.keyValues().get("key"));
      node.keyValues().put("key", "later");
      assertFailed("has no state machine \"one\"", node.stateMachine("one").submit(ALL));
    }
    try (Node node =
        builder("n1").stateMachine("one", new Words()).stateMachine("two", new Words()).start()) {
      assertEquals("kept", all(node, "one"));
      assertEquals("", all(node, "two"));
      assertEquals(Optional.of("later"), node.keyValues().get("key"));
    }
  }

  /// The command is only in the log, and the restarted node lacks the machine to replay it.
  @Test
  void aCommandForAMissingMachineStopsTheReplica() throws Exception {
    try (Node node = builder("n1").stateMachine("one", new Words()).start()) {
      add(node, "one", "kept");
    }
    try (Node node = builder("n1").start()) {
      Group group = node.group().orElseThrow();
      String stopped = Awaited.value(() -> group.status().get().stopped(), why -> !why.isEmpty());
      assertTrue(stopped.contains("this node has no state machine \"one\": start it"), stopped);
    }
    try (Node node = builder("n1").stateMachine("one", new Words()).start()) {
      assertEquals("kept", all(node, "one"));
    }
  }

  @Test
  void aBackupIncludesAllMachines() throws Exception {
    Path backup = directory.resolve("backup");
    try (Node node = builder("n1").stateMachine("one", new Words()).start();
        OutputStream out = Files.newOutputStream(backup)) {
      add(node, "one", "word");
      node.keyValues().put("key", "value");
      long _ = node.group().orElseThrow().backup(out);
    }
    Path restored = directory.resolve("n2");
    Group.restore(backup, List.of(restored), List.of(Node.identity(restored)));

    try (Node node = builder("n2").stateMachine("one", new Words()).start()) {
      node.awaitUp(PATIENCE);
      assertEquals("word", all(node, "one"));
      assertEquals(Optional.of("value"), node.keyValues().get("key"));
    }
  }

  @Test
  void wrongNamesAreRefused() {
    NodeBuilder builder = builder("n1").stateMachine("one", new Words());

    assertRefused("must have 1 to 64 characters", () -> builder.stateMachine("a/b", new Words()));
    assertRefused(
        "two state machines named \"one\"", () -> builder.stateMachine("one", new Words()));
    assertRefused("give each of them a name", () -> builder.stateMachine(new Words()).start());
  }

  private static void assertRefused(String why, org.junit.jupiter.api.function.Executable call) {
    Exception refused = assertThrows(IllegalArgumentException.class, call);
    assertTrue(String.valueOf(refused.getMessage()).contains(why), refused::toString);
  }
}

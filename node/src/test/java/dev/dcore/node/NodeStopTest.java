package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.internal.protocols.channels.Courier;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.internal.assembly.Parts;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.OrderlyStop.Stage;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.members.StoppingMembers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the order of the steps in a node's shutdown.
@Tag("real-time")
class NodeStopTest {
  @TempDir private Path directory;

  @Test
  void workEndsBeforeTheHandoverAndLocksAreReleasedLast() throws Exception {
    try (Node node = start(PATIENCE)) {
      Grant grant = node.coordination(Coordinators.memory()).lock("stop").acquire(PATIENCE);
      List<String> seen = new CopyOnWriteArrayList<>();
      CountDownLatch begun = new CountDownLatch(1);
      CountDownLatch resumed = new CountDownLatch(1);
      var _ =
          Parts.context(node)
              .orderlyStop()
              .add(Stage.HAND_OVER, () -> seen.add("handover " + grant.held()));
      var _ =
          node.onStop(
              () -> {
                begun.countDown();
                resumed.await();
                seen.add("work " + grant.held());
              });
      node.onStop(() -> seen.add("withdrawn")).close();

      CompletableFuture<Void> left = node.leave();
      begun.await();
      assertEquals(Phase.LEAVING, node.phase());
      assertNull(Parts.context(node).orderlyStop().admit());
      assertFalse(left.isDone());
      resumed.countDown();
      left.get();

      assertEquals(List.of("work true", "handover true"), seen);
      assertFalse(grant.held());
    }
  }

  @Test
  void workThatOutlastsTheTimeoutIsInterrupted() throws Exception {
    Node node = start(Duration.ZERO);
    CountDownLatch begun = new CountDownLatch(1);
    CompletableFuture<Boolean> cutShort =
        Scheduler.SYSTEM.supply(
            () -> {
              try (OrderlyStop.Work work = Parts.context(node).orderlyStop().track()) {
                begun.countDown();
                assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
                return work.isCutShort();
              }
            });
    begun.await();

    node.close();

    assertTrue(cutShort.get());
  }

  @Test
  void aRunningJobIsFinishedUnderItsLockAndNoFurtherOneBegins() throws Exception {
    CompletableFuture<Boolean> heldToTheEnd = new CompletableFuture<>();
    try (Node node = start(PATIENCE)) {
      CountDownLatch begun = new CountDownLatch(1);
      CountDownLatch stopping = new CountDownLatch(1);
      var _ = node.onStop(stopping::countDown);
      JobQueue<String> queue = putOnce(node, "first", "second");
      Lock lock = node.coordination(Coordinators.memory()).lock("job");
      var _ =
          queue.work(
              (_, job) -> {
                try (Grant grant = lock.acquire(PATIENCE)) {
                  begun.countDown();
                  stopping.await();
                  heldToTheEnd.complete(job.extend(PATIENCE).get() && grant.held());
                }
              });
      begun.await();
    }

    assertTrue(heldToTheEnd.getNow(false));
    assertEquals(List.of("second"), waitingAfterRestart());
  }

  @Test
  void aJobThatTheStopCutsShortKeepsItsAttempt() throws Exception {
    try (Node node = start(Duration.ZERO)) {
      CountDownLatch begun = new CountDownLatch(1);
      var _ =
          putOnce(node, "endless")
              .work(
                  (_, _) -> {
                    begun.countDown();
                    new CountDownLatch(1).await();
                  });
      begun.await();
    }

    assertEquals(List.of("endless"), waitingAfterRestart());
  }

  @Test
  void aMemberNeedsTheStoreFromTheBeginningOfItsStop() throws Exception {
    try (Node node = start(PATIENCE)) {
      Supplier<byte[]> answer =
          () ->
              node.messages()
                  .request("n1", StoppingMembers.NAME, new byte[0], byte[].class, PATIENCE)
                  .join();
      assertEquals(0, answer.get().length);
      try (OrderlyStop.Work _ = Parts.context(node).orderlyStop().track()) {
        var _ = node.leave();
        assertEquals(1, answer.get().length);
      }
    }
  }

  @Test
  void aStopEndsTheLeasesThatItsNodeKeepsAlive() throws Exception {
    NodeBuilder voter = Node.builder().name("n1").dataDirectory(directory).voters();
    KeptLease kept;
    try (Node node = voter.start().awaitUp(PATIENCE)) {
      TextKeyValues store = node.keyValues();
      kept = store.lease(Duration.ofHours(1));
      store.put("kept", "", kept);
      KeptLease released = store.lease(Duration.ofHours(1));
      store.put("released", "", released);
      released.release();
    }

    assertFalse(kept.held());
    try (Node node = voter.start().awaitUp(PATIENCE)) {
      assertEquals(Set.of("released"), node.keyValues().list("").keySet());
    }
  }

  @Test
  void aWriteOfAChannelThatACrashCutsShortIsIndeterminate() throws Exception {
    try (Node node = start(PATIENCE)) {
      // Simulates a write in flight: the event loop accepts it but never answers.
      long number = node.messages().reliable("sales").send("n2", "first").get();
      CompletableFuture<?> sent = Parts.bus(node).write(new Courier.Await(number));
      node.halt();

      Throwable why = assertThrows(ExecutionException.class, sent::get).getCause();
      assertTrue(assertInstanceOf(MessageFailed.class, why).indeterminate());
    }
  }

  @Test
  void aSubscriberThatLeavesItsThreadInterruptedGetsTheNextMessage() throws Exception {
    try (Node node = start(PATIENCE)) {
      Topic<String> topic = node.messages().topic("news", String.class);
      BlockingQueue<String> heard = new LinkedTransferQueue<>();
      var _ =
          topic.subscribe(
              message -> {
                heard.add(message);
                Thread.currentThread().interrupt();
              });
      for (String message : List.of("a", "b", "c")) {
        var _ = topic.publish(message).get();
        assertEquals(message, heard.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
      }
    }
  }

  private static JobQueue<String> putOnce(Node node, String... jobs) {
    JobQueue<String> queue = node.queue("jobs", String.class);
    for (String job : jobs) {
      var _ = queue.put(job, JobOptions.DEFAULT.withAttempts(1)).join();
    }
    return queue;
  }

  /// Restarts the node and returns the remaining jobs. Asserts that a worker can take them all.
  private List<String> waitingAfterRestart() throws Exception {
    try (Node node = start(PATIENCE)) {
      JobQueue<String> queue = node.queue("jobs", String.class);
      List<String> bodies = new ArrayList<>();
      for (Job<String> job : queue.take(9, PATIENCE, Duration.ZERO).get()) {
        bodies.add(job.body());
      }
      assertEquals(bodies.size(), queue.list(false, new byte[0], 9).get().jobs().size());
      return bodies;
    }
  }

  @Test
  void aHandlerThatClosesItsNodeDoesNotWaitForItself() throws Exception {
    Node node = start(Duration.ofDays(1));
    try (OrderlyStop.Work _ = Parts.context(node).orderlyStop().track()) {
      node.close();
      assertEquals(Phase.LEAVING, node.phase());
    }
    node.whenDown().get();
  }

  /// A program whose node shuts down gracefully on a signal.
  static final class Signalled {
    private Signalled() {}

    public static void main(String[] directory) throws Exception {
      NodeBuilder builder = Node.builder().name("n1").dataDirectory(Path.of(directory[0]));
      Node node = builder.closeOnShutdown().start();
      var _ = node.onStop(() -> System.out.println("stops in order"));
      System.out.println("runs");
      System.in.transferTo(System.out);
    }
  }

  @Test
  @Needs("posix")
  void sigtermClosesANodeThatAsksForIt() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classes = System.getProperty("java.class.path");
    Process program =
        new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes,
                Signalled.class.getName(),
                directory.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      assertEquals("runs", program.inputReader().readLine());

      program.toHandle().destroy();

      assertEquals("stops in order", program.inputReader().readLine());
      assertEquals(128 + 15, program.waitFor());
    } finally {
      program.destroyForcibly();
    }
  }

  @Test
  void aClosedNodeRefusesSubscriptions() throws Exception {
    Node node = start(PATIENCE);
    node.close();

    assertThrows(IllegalStateException.class, () -> node.subscribe(_ -> {}));
    assertThrows(IllegalStateException.class, () -> node.subscribeStableView(_ -> {}));
    assertThrows(
        IllegalStateException.class, () -> node.queue("q", String.class).work((_, _) -> {}));
    assertThrows(IllegalStateException.class, () -> node.onStop(() -> {}));
  }

  private Node start(Duration stopTimeout) throws Exception {
    NodeBuilder builder = Node.builder().name("n1").dataDirectory(directory);
    return builder.stopTimeout(stopTimeout).start().awaitUp(PATIENCE);
  }
}

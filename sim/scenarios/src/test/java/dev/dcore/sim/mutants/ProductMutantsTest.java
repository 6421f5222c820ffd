package dev.dcore.sim.mutants;

import java.util.List;

/// Reintroduces bugs from earlier releases. The `cluster` scenario must detect each one.
class ProductMutantsTest extends ScenarioMutantsTest {
  private static final String KERNEL = "kernel/src/main/java/dev/dcore/kernel/internal/";
  private static final String NODE = "node/src/main/java/dev/dcore/node/internal/";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "numbers-reliable-messages-from-one-again",
              KERNEL + "protocols/channels/OutboxKeys.java",
              "epoch = Math.min(boot - 1, BOOTS_MAX) * NUMBERS_PER_BOOT;",
              "epoch = 0;",
              754),
          new Mutant(
              "takes-a-resources-token-back-by-a-restore",
              KERNEL + "recipes/resources/Inventory.java",
              "return resource.ownedBy(host, run, reason, Math.max(resource.epoch(), floor -"
                  + " created) + 1);",
              "return resource.ownedBy(host, run, reason, resource.epoch() + 1);",
              28),
          new Mutant(
              "numbers-a-topics-messages-again-after-a-restore",
              KERNEL + "store/topic/TopicState.java",
              "long first = Math.max(topic.next(), era() + 1);",
              "long first = topic.next();",
              814),
          new Mutant(
              "numbers-changes-of-a-setting-again-after-a-restore",
              KERNEL + "recipes/configuration/KeyState.java",
              "return new KeyState(Math.max(decided, era), current, proposed, judges, fenced);",
              "return this;",
              109),
          new Mutant(
              "closes-without-waiting-for-a-resources-state",
              NODE + "coordination/resources/ResourceHost.java",
              "while (directory.query(duty -> duty.hosting().held()) > 0) {",
              "for (int i = 0; i < 100 && directory.query(duty -> duty.hosting().held()) > 0; i++) {",
              8_701),
          new Mutant(
              "lets-a-reader-go-on-after-its-lease",
              NODE + "messaging/topics/TopicFollower.java",
              "return reader == 0 || (!renewalRejected && !isPastDeadline());",
              "return reader == 0 || !renewalRejected;",
              797),
          new Mutant(
              "stops-a-resource-beside-its-request",
              NODE + "coordination/resources/Ownership.java",
              "if (!awaitWhileHeld(scheduler, handle, this, shutdown.timeoutNanos(),"
                  + " requests::isEmpty)) {",
              "if (!awaitWhileHeld(scheduler, handle, this, shutdown.timeoutNanos() / 2,"
                  + " requests::isEmpty) && !wasRunning) {",
              34),
          new Mutant(
              "reports-a-failed-request-as-not-handled",
              NODE + "coordination/resources/ResourceCalls.java",
              "answer.unhandled() ? ErrorCode.UNAVAILABLE : ErrorCode.INDETERMINATE,",
              "ErrorCode.UNAVAILABLE,",
              1),
          new Mutant(
              "gives-old-tokens-after-a-second-restore",
              KERNEL + "replica/restore/EraClock.java",
              "boolean clockLeads = clock > highestKnown && clock <= POSITION_MAX;",
              "boolean clockLeads = false;",
              814),
          new Mutant(
              "lets-a-closed-worker-take-the-next-job",
              NODE + "messaging/queue/HandlerWorker.java",
              "Subscription close = worker::close;",
              """
              Subscription close = () -> queue.queues.scheduler.execute(() -> { \
                try { Thread.sleep(10_000); } catch (InterruptedException _) {} worker.close(); });\
              """,
              169),
          new Mutant(
              "lets-an-attempt-go-on-when-its-job-is-free",
              NODE + "messaging/queue/HandlerWorker.java",
              "handlerThread.interrupt();",
              "",
              119),
          new Mutant(
              "runs-a-swap-in-two-steps-in-a-new-store",
              KERNEL + "replica/GroupCallers.java",
              "if (state.isUnsupportedSwap(proposal.operation)) {",
              "if (false) {",
              93),
          new Mutant(
              "takes-a-refused-renewal-for-a-timeout",
              NODE + "store/RenewedLeases.java",
              "onFailure(Failures.causeOf(failure));",
              "",
              19));

  ProductMutantsTest() {
    super(MUTANTS, ProductSwarmRun.class);
  }
}

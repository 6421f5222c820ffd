package dev.dcore.node.internal.messaging.topics;

import dev.dcore.kernel.internal.store.topic.TopicAnswer;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.internal.store.topic.TopicMessages;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.internal.messaging.topics.TopicPort.Progress;
import dev.dcore.node.internal.store.MachineSteps;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the durable-topic messages that this node or client is currently handling, so that a
/// handler can acknowledge its message in a transaction. Thread-safe.
///
/// A transaction may commit without this class learning of it, for example if the reply is lost.
/// The transaction's writes still happen exactly once. After a failure, the reader reloads its
/// position from the store, and the store rejects any transaction that acknowledges the same
/// message again.
final class Deliveries {
  private static final Logger LOG = LoggerFactory.getLogger(Deliveries.class);

  private static final class Delivery {
    final TopicCommand.Ack ack;
    volatile boolean acknowledged;

    Delivery(TopicCommand.Ack ack) {
      this.ack = ack;
    }

    KvAnswer.Decided onCommit(KvAnswer.Decided decided) {
      if (decided.succeeded()) {
        acknowledged = true;
      }
      return decided;
    }
  }

  /// The deliveries in progress, by message. Keys never collide, because a message's body array is
  /// compared by identity and each reader has its own copy.
  private final Map<KeptMessage, Delivery> inProgress = new ConcurrentHashMap<>();

  /// Calls the handler, and tracks the message while the handler runs.
  ///
  /// @throws Exception whatever the handler throws. If the handler has already acknowledged the
  ///   message, the exception is only logged
  void deliver(Progress progress, KeptMessage message, TopicFollower.Handler handler)
      throws Exception {
    // An anonymous reader has no stored position, so it has nothing to acknowledge.
    if (progress.subscriber().isEmpty()) {
      handler.handle(message);
      return;
    }
    long number = message.number();
    var delivery =
        new Delivery(
            new TopicCommand.Ack(
                progress.topic(), progress.subscriber(), progress.reader(), number));
    inProgress.put(message, delivery);
    try {
      handler.handle(message);
    } catch (Throwable e) {
      if (!delivery.acknowledged) {
        throw e;
      }
      LOG.warn(
          "A subscriber of \"{}\" failed after it acknowledged message {}",
          progress.topic(),
          number,
          e);
    } finally {
      inProgress.remove(message);
    }
  }

  /// Adds the message's acknowledgement to a transaction, which then commits only if the
  /// acknowledgement succeeds.
  void ack(MachineSteps steps, String topic, KeptMessage message) {
    Delivery delivery = inProgress.get(message);
    if (delivery == null || !delivery.ack.topic().equals(topic)) {
      throw new IllegalStateException(
          "no named subscriber of \"%s\" is handling this message: call ackIn inside its handler"
              .formatted(topic));
    }
    steps.require(
        TopicMachine.NAME,
        TopicMessages.COMMANDS.encode(delivery.ack),
        TopicMessages.ANSWERS.encode(new TopicAnswer.Changed(true, false)));
    steps.aroundCommit(commit -> () -> commit.get().thenApply(delivery::onCommit));
  }
}

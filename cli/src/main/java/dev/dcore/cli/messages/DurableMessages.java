package dev.dcore.cli.messages;

import dev.dcore.cli.agents.Agents;
import dev.dcore.cli.agents.StoreSession;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.internal.messaging.topics.AgentTopics;
import dev.dcore.node.internal.messaging.topics.TopicApi;
import dev.dcore.node.internal.messaging.topics.TopicFollower;
import dev.dcore.node.internal.messaging.topics.TopicFollower.Reading;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Prints a durable topic's messages for `dcore subscribe`, as a named subscriber or anonymously.
final class DurableMessages implements TopicFollower.Handler {
  /// The time allowed after Ctrl-C to finish the current line and save the subscriber's position.
  static final Duration STOP_TIME = Duration.ofSeconds(5);

  private final Output output;
  private final String topic;
  private final @Nullable String subscriber;
  private volatile @Nullable CommandFailed failure;

  DurableMessages(Output output, String topic, @Nullable String subscriber) {
    this.output = output;
    this.topic = topic;
    this.subscriber = subscriber;
  }

  /// Prints messages as they arrive, and returns the exit code.
  ///
  /// @param from the start time, or null to resume where the subscriber stopped
  /// @param idle how long to wait before exiting if no message arrives or no agent responds; null
  ///   for no limit
  int print(Agents agents, @Nullable Instant from, @Nullable Duration idle)
      throws CommandFailed, InterruptedException {
    if (subscriber != null && subscriber.isEmpty()) {
      throw CommandFailed.usage(NamedRules.name("a subscriber's name", ""));
    }
    if (from != null && subscriber != null) {
      var _ = agents.callStore(TopicApi.SEEK, new TopicApi.Seek(topic, subscriber, from));
    }
    // An empty subscriber name means reading anonymously.
    Reading reading =
        new Reading(
            topic,
            Objects.requireNonNullElse(subscriber, ""),
            Objects.requireNonNullElse(from, Instant.EPOCH),
            TopicFollower.LEASE);
    try (StoreSession session = new StoreSession(agents)) {
      follow(
          new TopicFollower(
              new AgentTopics(session.agents()),
              reading,
              this,
              _ -> Duration.ZERO,
              () -> failure != null,
              StoreSession.retry(idle)),
          idle);
    }
    if (failure != null) {
      throw failure;
    }
    return 0;
  }

  private void follow(TopicFollower follower, @Nullable Duration idle) throws InterruptedException {
    // Read on a virtual thread, because an interrupt cancels a blocking socket read only on virtual
    // threads.
    Thread reader =
        Thread.startVirtualThread(
            () -> {
              try {
                follower.run(idle);
              } catch (DcoreException e) {
                failure = StoreSession.failed(e);
              }
            });
    try (Interrupts _ = Interrupts.to(() -> stop(follower))) {
      reader.join();
    } finally {
      var _ = stop(follower);
    }
  }

  /// Stops the follower, and returns the command's exit code.
  private static int stop(TopicFollower follower) {
    follower.stop(STOP_TIME);
    return 0;
  }

  @Override
  public void onStandby() {
    System.err.println(
        "dcore: another program is subscribed as "
            + subscriber
            + "; this one takes over when that program exits");
  }

  @Override
  public void handle(KeptMessage message) throws CommandFailed {
    try {
      Output.next(output.json() ? Output.json(TopicApi.Message.of(message)) : text(message));
    } catch (CommandFailed e) {
      failure = e;
      throw e;
    }
  }

  private static String text(KeptMessage message) {
    long lost = message.lost();
    return (lost == 0 ? "" : Output.count(lost, "message") + " expired unread\n")
        + message.number()
        + ": "
        + MessageText.ofOneLine(message.bytes());
  }
}

package dev.dcore.cli.messages;

import dev.dcore.cli.agents.AgentOptions;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.Output;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.topics.TopicFollower;
import dev.dcore.node.topics.remote.AgentTopic;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Prints the messages that a topic keeps, as one of its subscribers or for itself.
final class KeptMessages extends AgentTopic {
  /// After Ctrl-C, for a line that is being printed and for saving the progress.
  static final Duration STOP_TIME = Duration.ofSeconds(5);

  private final AgentOptions agents;
  private final Output output;
  private final String topic;
  private final @Nullable String subscriber;
  private final @Nullable Instant from;
  private final @Nullable Duration idle;

  private @Nullable CommandFailed failure;
  private long activeNanos = System.nanoTime();

  /// Whether another program reads for the subscriber.
  private boolean waits;

  /// @param from null for where the subscriber stopped
  /// @param idle ends when there was no message for so long, or no agent; null to go on
  KeptMessages(
      AgentOptions agents,
      Output output,
      String topic,
      @Nullable String subscriber,
      @Nullable Instant from,
      @Nullable Duration idle) {
    super(topic, subscriber, from == null ? 0 : from.toEpochMilli(), TIME);
    this.agents = agents;
    this.output = output;
    this.topic = topic;
    this.subscriber = subscriber;
    this.from = from;
    this.idle = idle;
  }

  int print() throws CommandFailed, InterruptedException {
    if (from != null && subscriber != null) {
      long start = from.toEpochMilli();
      var _ =
          agents.askStore(
              agent ->
                  agent.post(
                      "/v1/topic/move", "topic", topic, "subscriber", subscriber, "from", start));
    }
    TopicFollower<Message> follower = new TopicFollower<>(this, this::print, _ -> Duration.ZERO);
    // Only on a virtual thread does an interrupt end the wait for an agent's answer.
    Thread reader = Thread.ofVirtual().name("dcore-subscriber").start(follower::run);
    try (Interrupts _ = Interrupts.to(() -> stop(follower))) {
      reader.join();
    } finally {
      var _ = stop(follower);
    }
    if (failure != null) {
      throw failure;
    }
    return 0;
  }

  private static int stop(TopicFollower<?> follower) {
    follower.stop(STOP_TIME);
    return 0;
  }

  @Override
  public @Nullable Page<Message> read(long reader, long handled, BooleanSupplier lapsed)
      throws InterruptedException {
    boolean begins = subscriber != null && reader == 0;
    long left =
        idle == null || begins
            ? waitMillisMax()
            : idle.minusNanos(System.nanoTime() - activeNanos).toMillis();
    long wait = Math.clamp(left, 1, waitMillisMax());
    Page<Message> page;
    try {
      page =
          agents.insist(
              agent -> pageUnlessStopped(agent, reader, handled, lapsed.getAsBoolean() ? 0 : wait),
              idle);
    } catch (CommandFailed e) {
      failure = Thread.currentThread().isInterrupted() ? null : e;
      return null;
    }
    if (begins) {
      onBegun(page.reader() != 0);
    }
    // Only an answer says that no message waits: this process may have stood still.
    return left <= 0 && page.messages().isEmpty() ? null : page;
  }

  /// The interrupt of a stop closes the connection, which is no failure of the agent.
  private Page<Message> pageUnlessStopped(AdminClient agent, long reader, long handled, long wait)
      throws IOException, InterruptedException {
    try {
      return page(agent, reader, handled, wait);
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw e;
    }
  }

  private void onBegun(boolean holds) {
    if (!holds && !waits) {
      System.err.println(
          "dcore: another program reads as " + subscriber + "; this one goes on when that ends");
    }
    waits = !holds;
    activeNanos = System.nanoTime();
  }

  @Override
  protected <T> T ask(Call<T> call) throws IOException, InterruptedException {
    try {
      return agents.askStore(call::ask);
    } catch (CommandFailed e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public boolean isStopping() {
    return failure != null;
  }

  private void print(Message message) throws CommandFailed {
    try {
      Output.next(text(message.json()));
      activeNanos = System.nanoTime();
    } catch (IOException e) {
      failure = new CommandFailed("the answer cannot be read: " + e.getMessage(), e);
      throw failure;
    } catch (CommandFailed e) {
      failure = e;
      throw e;
    }
  }

  private String text(JsonObject message) throws IOException {
    long lost = message.number("lost");
    return output.json()
        ? Output.json(message)
        : (lost == 0 ? "" : Output.count(lost, "message") + " had gone before they were read\n")
            + message.number("number")
            + ": "
            + MessageText.among(message, "body");
  }
}

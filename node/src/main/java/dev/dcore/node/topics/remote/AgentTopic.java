package dev.dcore.node.topics.remote;

import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.topics.TopicSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A kept topic behind the admin API. A subclass chooses the agent, and says how to retry.
public abstract class AgentTopic implements TopicSource<AgentTopic.Message> {
  /// When another program continues for a subscriber whose program has died.
  public static final Duration TIME = Duration.ofSeconds(30);

  /// Each save brings a page of messages with it.
  private static final Duration SAVE_PERIOD = Duration.ofSeconds(1);

  /// @param json as the admin API has it
  public record Message(long number, JsonObject json) {}

  /// A request that may be repeated.
  @FunctionalInterface
  public interface Call<T> {
    T ask(AdminClient agent) throws IOException;
  }

  private final String topic;
  private final @Nullable String subscriber;
  private final long fromMillis;
  private final Duration time;

  /// The number of the next message without a subscriber; null until one was handled.
  private @Nullable Long next;

  /// Names the topic that the agents have now, and that of the last page; 0 when it is unknown.
  private long born;

  private long bornOfPage;

  /// @param subscriber null for none
  /// @param fromMillis time of the first message, without a subscriber
  protected AgentTopic(String topic, @Nullable String subscriber, long fromMillis, Duration time) {
    this.topic = topic;
    this.subscriber = subscriber;
    this.fromMillis = fromMillis;
    this.time = time;
  }

  /// Asks the agents once.
  protected abstract <T> T ask(Call<T> call) throws IOException, InterruptedException;

  /// The longest wait for a page that leaves most of the lease for handling it.
  protected final long waitMillisMax() {
    return time.toMillis() / 3;
  }

  /// The request of [#read].
  ///
  /// @param waitMillis 0 only while a handler may run, or when the lease may be over
  protected final Page<Message> page(AdminClient agent, long reader, long handled, long waitMillis)
      throws IOException {
    long asked = System.nanoTime();
    JsonObject page =
        subscriber == null
            ? after(agent, handled, waitMillis)
            : follow(agent, reader, handled, waitMillis);
    List<Message> messages = new ArrayList<>();
    for (JsonObject each : page.list("messages")) {
      messages.add(new Message(each.number("number"), each));
    }
    return new Page<>(subscriber == null ? 0 : page.number("reader"), asked, messages);
  }

  private JsonObject after(AdminClient agent, long handled, long waitMillis) throws IOException {
    if (handled != 0 && bornOfPage == born) {
      next = handled + 1;
    }
    JsonObject page = numbered(agent, waitMillis);
    while (isAnother(page.numberOrNull("born")) && next != null) {
      next = null;
      page = numbered(agent, 0);
    }
    bornOfPage = born;
    return page;
  }

  /// Whether the topic was made anew since the page before, so that its numbers begin again.
  ///
  /// @param found null from an agent of release 0.2, and 0 while there is no topic
  private boolean isAnother(@Nullable Long found) {
    long before = born;
    born = found == null || found == 0 ? born : found;
    return before != 0 && born != before;
  }

  private JsonObject numbered(AdminClient agent, long waitMillis) throws IOException {
    return agent.get(
        "/v1/topic/messages",
        "topic",
        topic,
        "from",
        fromMillis,
        "number",
        next,
        "wait",
        waitMillis);
  }

  private JsonObject follow(AdminClient agent, long reader, long handled, long waitMillis)
      throws IOException {
    return agent.post(
        "/v1/topic/read",
        "topic",
        topic,
        "subscriber",
        subscriber,
        "reader",
        reader,
        "handled",
        handled,
        "time",
        time.toMillis(),
        "wait",
        waitMillis);
  }

  @Override
  public final boolean renew(long reader, long handled) throws IOException, InterruptedException {
    return ask(agent -> follow(agent.within(RENEW_TIMEOUT), reader, handled, 0).number("reader"))
        == reader;
  }

  @Override
  public final void release(long reader, long handled) throws IOException, InterruptedException {
    var _ =
        ask(
            agent ->
                agent.post(
                    "/v1/topic/release",
                    "topic",
                    topic,
                    "subscriber",
                    subscriber,
                    "reader",
                    reader,
                    "handled",
                    handled));
  }

  @Override
  public final long number(Message message) {
    return message.number();
  }

  @Override
  public final Duration time() {
    return time;
  }

  @Override
  public final Duration savePeriod() {
    return SAVE_PERIOD;
  }

  @Override
  public final String toString() {
    return topic;
  }
}

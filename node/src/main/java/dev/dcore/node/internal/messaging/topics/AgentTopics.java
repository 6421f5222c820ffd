package dev.dcore.node.internal.messaging.topics;

import static dev.dcore.node.internal.remote.StoreAgents.roundedUp;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.remote.StoreAgents;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads durable topics through an agent's HTTP [TopicApi]. This is the [TopicPort] that clients
/// and CLI commands use.
public record AgentTopics(StoreAgents agents) implements TopicPort {
  /// The minimum time between saves of a reader's progress. It is long, because each save also
  /// fetches a page of messages.
  private static final Duration SAVE_PERIOD = Duration.ofSeconds(1);

  @Override
  public Page follow(Progress progress, Duration lease, Duration wait)
      throws DcoreException, InterruptedException {
    long sentNanos = agents.scheduler().nanoTime();
    var read = new TopicApi.Read(reader(progress), roundedUp(lease), bounded(wait));
    TopicApi.ReadPage page = call(agents.waiting(read.waitTime()), TopicApi.READ, read);
    return new Page(page.reader(), sentNanos, 0, messages(page.messages()), page.afterRestore());
  }

  @Override
  public boolean renew(Progress progress, Duration lease)
      throws DcoreException, InterruptedException {
    var read = new TopicApi.Read(reader(progress), roundedUp(lease), Duration.ZERO);
    return call(agents.within(RENEW_TIMEOUT), TopicApi.READ, read).reader() == progress.reader();
  }

  @Override
  public void release(Progress progress, Duration timeout)
      throws DcoreException, InterruptedException {
    var _ = call(agents.within(timeout), TopicApi.RELEASE, reader(progress));
  }

  @Override
  public Page scan(Cursor cursor, Duration wait) throws DcoreException, InterruptedException {
    TopicApi.ScanPage page = scan(cursor, cursor.next(), bounded(wait));
    // `born` identifies the topic's incarnation, or is 0 if that is unknown. If it has changed, the
    // topic was recreated and its message numbers have restarted. Scan again from the start time
    // instead of the old message number.
    if (cursor.born() != 0 && page.born() != 0 && page.born() != cursor.born()) {
      page = scan(cursor, null, Duration.ZERO);
    }
    // A scan holds no lease, so the page has no reader id and no confirmation time.
    return new Page(0, 0, page.born(), messages(page.messages()), page.afterRestore());
  }

  private TopicApi.ScanPage scan(Cursor cursor, @Nullable Long next, Duration wait)
      throws DcoreException, InterruptedException {
    Instant from = cursor.from().isBefore(Instant.EPOCH) ? Instant.EPOCH : cursor.from();
    var scan = new TopicApi.Scan(cursor.topic(), from, next, wait);
    return call(agents.waiting(wait), TopicApi.MESSAGES, scan);
  }

  /// Calls an agent. Interrupting the thread closes the connection, which looks like a failure of
  /// the agent. This method reports it as an interrupt instead.
  private static <Q, A> A call(StoreAgents agents, Endpoint<Q, A> endpoint, Q request)
      throws DcoreException, InterruptedException {
    try {
      return agents.call(endpoint, request);
    } catch (DcoreException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw e;
    }
  }

  private static Duration bounded(Duration wait) {
    return Duration.ofMillis(Math.clamp(roundedUp(wait).toMillis(), 0, TopicApi.WAIT_MILLIS_MAX));
  }

  private static TopicApi.Reader reader(Progress progress) {
    return new TopicApi.Reader(
        progress.topic(), progress.subscriber(), progress.reader(), progress.handled());
  }

  private static List<KeptMessage> messages(List<TopicApi.Message> page) {
    return page.stream()
        .map(each -> new KeptMessage(each.number(), each.time(), each.body(), each.lost()))
        .toList();
  }

  @Override
  public Duration waitMax(Duration lease) {
    // Each read renews the lease, so a read must return well before the lease expires.
    return lease.dividedBy(3);
  }

  @Override
  public Duration savePeriod() {
    return SAVE_PERIOD;
  }
}

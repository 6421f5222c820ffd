package dev.dcore.node.internal.messaging.topics;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.store.StoreWaiter;
import java.time.Duration;

/// Reads durable topics from this member's own replica. Each [TopicPort] call uses a new
/// [TopicReader].
record LocalTopics(TopicCalls calls, StoreWaiter waiter) implements TopicPort {
  /// Maximum duration of one wait for messages. An idle reader does not renew its lease while it
  /// waits, and so writes nothing. It renews the lease when messages arrive, before handling them.
  private static final Duration WAIT_MAX = Duration.ofHours(1);

  /// How often progress is saved. After a crash, the messages handled since the last save are
  /// redelivered.
  private static final Duration SAVE_PERIOD = Duration.ofMillis(20);

  @Override
  public Page follow(Progress progress, Duration lease, Duration wait)
      throws DcoreException, InterruptedException {
    return new TopicReader(calls, waiter, progress, lease).read(wait);
  }

  @Override
  public boolean renew(Progress progress, Duration lease) throws DcoreException {
    var saved = new TopicReader(calls, waiter, progress, lease).save();
    return Failures.join(waiter.scheduler().timeout(saved, RENEW_TIMEOUT)).reader()
        == progress.reader();
  }

  @Override
  public void release(Progress progress, Duration timeout) throws DcoreException {
    var ended = new TopicReader(calls, waiter, progress, Duration.ZERO).end();
    var _ = Failures.join(waiter.scheduler().timeout(ended, timeout));
  }

  @Override
  public Page scan(Cursor cursor, Duration wait) throws DcoreException, InterruptedException {
    Long next = cursor.next();
    long first = next == null ? Failures.join(calls.find(cursor.topic(), cursor.from())) : next;
    // born() distinguishes this topic from an earlier, deleted topic of the same name.
    return new TopicReader(calls, waiter, cursor.topic(), first, cursor.born()).read(wait);
  }

  @Override
  public Duration waitMax(Duration lease) {
    return WAIT_MAX;
  }

  @Override
  public Duration savePeriod() {
    return SAVE_PERIOD;
  }
}

package dev.dcore.node.internal.messaging.topics;

import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.store.topic.TopicAnswer;
import dev.dcore.kernel.internal.store.topic.TopicBatch;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.internal.store.topic.TopicQuestion;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.messaging.topics.TopicPort.Page;
import dev.dcore.node.internal.messaging.topics.TopicPort.Progress;
import dev.dcore.node.internal.store.StoreWaiter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Reads one page of messages from a durable topic, on a cluster member.
///
/// A *subscriber* is a named read position that is saved in the store. Only one reader at a time
/// may use a subscriber, so this reader must hold a lease on it. If the subscriber's name is empty,
/// no lease is needed, and reading starts at a given message number.
///
/// Messages come from this node's replica, which wakes a waiting reader when new ones arrive. If
/// the replica has stopped, missing messages are read from the leader.
final class TopicReader {
  private final TopicCalls calls;
  private final StoreWaiter waiter;
  private final Scheduler scheduler;
  private final String topic;
  private final String subscriber;
  private final long leaseNanos;

  // The fields below are guarded by `this`.

  /// The id that the store gave this reader along with the lease. It is 0 if there is no
  /// subscriber, or if this reader does not hold the lease.
  private long reader;

  /// The number of the next message to read.
  private long next;

  /// The position that the store last confirmed, in reply to a request sent at `savedNanos`.
  private long savedNext;

  private long savedNanos;

  /// When this reader sent its last successful request for the lease. Until there is one, this is
  /// the time at which this object was created.
  private long leaseRenewedNanos;

  /// Distinguishes the topic from earlier and later topics with the same name, or is 0 if not known
  /// yet. A reader without a subscriber uses it to detect that the topic was deleted.
  private long incarnation;

  /// Creates a reader that continues from `progress`.
  ///
  /// @param lease how long this reader may be silent before another can take over
  TopicReader(TopicCalls calls, StoreWaiter waiter, Progress progress, Duration lease) {
    this.calls = calls;
    this.waiter = waiter;
    this.scheduler = waiter.scheduler();
    this.topic = progress.topic();
    this.subscriber = progress.subscriber();
    this.leaseNanos = TimeUnit.NANOSECONDS.convert(lease);
    this.reader = progress.reader();
    this.next = progress.handled() + 1;
    this.leaseRenewedNanos = scheduler.nanoTime();
  }

  /// Creates a reader without a subscriber, which starts at message number `next`.
  TopicReader(TopicCalls calls, StoreWaiter waiter, String topic, long next, long incarnation) {
    this(calls, waiter, new Progress(topic, "", 0, next - 1), Duration.ZERO);
    this.incarnation = incarnation;
  }

  private synchronized long reader() {
    return reader;
  }

  /// Reads the next page. A reader that holds the lease waits for messages. A reader that still
  /// needs the lease returns as soon as it gets it, even if there are no messages.
  ///
  /// @param wait the maximum time to wait. It must be zero if a message handler may still be
  ///   running
  /// @return the page, which is empty if the wait timed out
  Page read(Duration wait) throws DcoreException, InterruptedException {
    long readerId = reader();
    if (readerId == 0 && !subscriber.isEmpty()) {
      return await(subscriber, () -> CompletableFuture.completedFuture(false), wait);
    }
    Page page = await("", this::hasMessages, wait);
    if (page.reader() != readerId && wait.isPositive() && !leaseMayHaveExpired()) {
      // The store has taken the lease from this reader. Confirm that the reader has stopped, so
      // that the next reader need not wait for the lease to expire.
      var _ = Failures.join(follow(readerId, 0));
    }
    return page;
  }

  /// Returns whether the lease may have expired, so that another reader may have taken over.
  private synchronized boolean leaseMayHaveExpired() {
    return scheduler.nanoTime() - leaseRenewedNanos >= leaseNanos;
  }

  /// Waits for a lease or for messages.
  ///
  /// @param leaseOf the name of the subscriber whose lease to wait for, or an empty string to wait
  ///   for messages
  private Page await(String leaseOf, Supplier<CompletableFuture<Boolean>> isDue, Duration wait)
      throws DcoreException, InterruptedException {
    return waiter.await(
        TopicMachine.watched(topic, leaseOf), () -> attempt(!leaseOf.isEmpty()), isDue, wait);
  }

  /// Tries once to get what the reader is waiting for.
  ///
  /// @param acquiring whether this reader is waiting for the lease instead of for messages
  private CompletableFuture<StoreWaiter.Answer<Page>> attempt(boolean acquiring) {
    if (subscriber.isEmpty()) {
      return messages().thenApply(TopicReader::answer);
    }
    return hasFreshLease()
        ? messages()
            .thenCompose(
                page ->
                    page.messages().isEmpty()
                        ? saveAndRead(acquiring)
                        : CompletableFuture.completedFuture(answer(page)))
        : saveAndRead(acquiring);
  }

  private static StoreWaiter.Answer<Page> answer(Page page) {
    return new StoreWaiter.Answer<>(page, !page.messages().isEmpty(), 0, 0);
  }

  /// Returns whether the position is saved and less than a third of the lease has elapsed. If so,
  /// no other reader can have taken over, and messages can be read without first writing to the
  /// store.
  private synchronized boolean hasFreshLease() {
    return reader != 0 && next == savedNext && scheduler.nanoTime() - savedNanos < leaseNanos / 3;
  }

  /// Saves the position and requests the lease, and then reads messages if this reader has the
  /// lease. The wait is over if there are messages, if a waiting reader has acquired the lease, or
  /// if the holder has lost it.
  private CompletableFuture<StoreWaiter.Answer<Page>> saveAndRead(boolean acquiring) {
    boolean hasPriority = Upkeep.hasPriority();
    return save()
        .thenCompose(
            saved -> {
              boolean noLease = saved.reader() == 0;
              boolean leaseChanged = acquiring ? !noLease : noLease;
              CompletableFuture<Page> found =
                  noLease
                      ? CompletableFuture.completedFuture(page(List.of(), 0))
                      : hasPriority ? Upkeep.prioritized(this::messages) : messages();
              return found.thenApply(
                  page ->
                      new StoreWaiter.Answer<>(
                          page,
                          leaseChanged || !page.messages().isEmpty(),
                          saved.nowNanos(),
                          noLease ? saved.untilNanos() : 0));
            });
  }

  /// Saves the position, and acquires or renews the lease.
  synchronized CompletableFuture<TopicAnswer.Place> save() {
    long sentNanos = scheduler.nanoTime();
    return follow(reader, leaseNanos).thenApply(saved -> onSaved(sentNanos, saved));
  }

  private synchronized TopicAnswer.Place onSaved(long sentNanos, TopicAnswer.Place saved) {
    savedNext = saved.next();
    savedNanos = sentNanos;
    leaseRenewedNanos = saved.reader() == 0 ? leaseRenewedNanos : sentNanos;
    next = saved.next();
    reader = saved.reader();
    return saved;
  }

  /// Releases the lease, so that another reader can take over at once.
  synchronized CompletableFuture<?> end() {
    return reader == 0 ? CompletableFuture.completedFuture(null) : follow(reader, 0);
  }

  /// Saves the position, and requests the lease for `time` nanoseconds. A time of 0 releases the
  /// lease.
  private synchronized CompletableFuture<TopicAnswer.Place> follow(long readerId, long time) {
    return calls.submit(
        new TopicCommand.Follow(topic, subscriber, readerId, next, time), TopicAnswer.Place.class);
  }

  private CompletableFuture<Boolean> hasMessages() {
    return messages().thenApply(page -> !page.messages().isEmpty());
  }

  private synchronized CompletableFuture<Page> messages() {
    return ask(ReadLevel.LOCAL)
        .thenCompose(
            found ->
                isOutdated(found)
                    ? ask(ReadLevel.LINEARIZABLE)
                    : CompletableFuture.completedFuture(found))
        .thenCompose(
            found ->
                restartIfRecreated(found)
                    ? messages()
                    : CompletableFuture.completedFuture(page(found)));
  }

  private synchronized CompletableFuture<TopicAnswer.Messages> ask(ReadLevel level) {
    return calls
        .machine()
        .ask(new TopicQuestion.Messages(topic, next), level, TopicAnswer.Messages.class);
  }

  /// Returns whether to ask the leader instead. That is needed if the local replica has stopped,
  /// and it either has no new messages or has a different incarnation of the topic.
  private synchronized boolean isOutdated(TopicAnswer.Messages local) {
    return waiter.store().watches().isFrozen()
        && (page(local).messages().isEmpty() || (incarnation != 0 && local.born() != incarnation));
  }

  /// Returns whether the topic was deleted or recreated. If so, moves the position to the new
  /// topic's first message.
  private synchronized boolean restartIfRecreated(TopicAnswer.Messages found) {
    if (!subscriber.isEmpty() || found.born() == incarnation) {
      return false;
    }
    boolean deleted = incarnation != 0;
    next = deleted ? found.first() : next;
    incarnation = found.born();
    return deleted;
  }

  private synchronized Page page(TopicAnswer.Messages found) {
    List<KeptMessage> messages = new ArrayList<>();
    long expected = next;
    long afterRestore = 0;
    boolean followsGap = false;
    for (TopicBatch batch : found.batches()) {
      long number = batch.first();
      if (batch.bodies().isEmpty()) {
        // An empty batch marks a gap that a restore left in the numbers. The skipped numbers do not
        // count as lost messages.
        expected = number;
      } else if (followsGap) {
        afterRestore = number;
      }
      followsGap = batch.bodies().isEmpty();
      for (byte[] body : batch.bodies()) {
        if (number >= expected) {
          Instant time = Instant.ofEpochMilli(batch.atMillis());
          messages.add(new KeptMessage(number, time, body, number - expected));
          expected = number + 1;
        }
        number++;
      }
    }
    return page(messages, afterRestore);
  }

  private synchronized Page page(List<KeptMessage> messages, long afterRestore) {
    return new Page(reader, savedNanos, incarnation, messages, afterRestore);
  }
}

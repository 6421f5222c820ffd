package dev.dcore.node.topics;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.topic.TopicAnswer;
import dev.dcore.kernel.topic.TopicBatch;
import dev.dcore.kernel.topic.TopicCommand;
import dev.dcore.kernel.topic.TopicMachine;
import dev.dcore.kernel.topic.TopicQuestion;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.base.Failures;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.store.StoreWaiter;
import dev.dcore.node.topics.TopicPort.Page;
import dev.dcore.node.topics.TopicPort.Progress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Reads one page of a topic from some number on: for a subscriber, whose place is in the store and
/// which has one reader at a time, or only for itself.
///
/// Messages come from this node's replica, which tells a reader that waits when there are new ones.
/// If it has stopped, those that it lacks come from the leader.
final class TopicReader {
  private final TopicCalls calls;
  private final StoreWaiter waiter;
  private final Scheduler scheduler;
  private final String topic;
  private final String subscriber;
  private final long nanos;

  // Guarded by this.

  /// What the store calls this reader; 0 for one without a subscriber, and while another one reads.
  private long reader;

  private long next;

  /// What the store had as [#next], and when it was told.
  private long savedNext;

  private long savedNanos;

  /// Before the store last confirmed this reader, or when this was made.
  private long heldNanos;

  /// The position at which the topic began, for a reader without a subscriber.
  private long born;

  /// @param lease without a word from this reader, after which another one continues
  TopicReader(TopicCalls calls, StoreWaiter waiter, Progress progress, Duration lease) {
    this.calls = calls;
    this.waiter = waiter;
    this.scheduler = waiter.scheduler();
    this.topic = progress.topic();
    this.subscriber = progress.subscriber();
    this.nanos = TimeUnit.NANOSECONDS.convert(lease);
    this.reader = progress.reader();
    this.next = progress.handled() + 1;
    this.heldNanos = scheduler.nanoTime();
  }

  /// A reader without a subscriber.
  TopicReader(TopicCalls calls, StoreWaiter waiter, String topic, long next, long born) {
    this(calls, waiter, new Progress(topic, "", 0, next - 1), Duration.ZERO);
    this.born = born;
  }

  private synchronized long reader() {
    return reader;
  }

  /// Waits for messages, for as long as this is the subscriber's reader. A new reader only waits
  /// until no other one reads.
  ///
  /// @param wait zero when a handler may be running
  /// @return without messages when the time is over
  Page read(Duration wait) throws DcoreException, InterruptedException {
    long as = reader();
    if (as == 0 && !subscriber.isEmpty()) {
      return await(subscriber, () -> CompletableFuture.completedFuture(false), wait);
    }
    Page page = await("", this::hasNews, wait);
    if (page.reader() != as && wait.isPositive() && !hasLapsed()) {
      var _ = Failures.join(follow(as, 0)); // It was dismissed, and handles nothing any more.
    }
    return page;
  }

  /// Whether another reader may have replaced this one.
  private synchronized boolean hasLapsed() {
    return scheduler.nanoTime() - heldNanos >= nanos;
  }

  /// @param after the subscriber whose other reader is waited for, or empty
  private Page await(String after, Supplier<CompletableFuture<Boolean>> isDue, Duration wait)
      throws DcoreException, InterruptedException {
    return waiter.await(
        TopicMachine.watched(topic, after), () -> attempt(!after.isEmpty()), isDue, wait);
  }

  /// @param begins whether it waits for the end of another reader, and not for messages
  private CompletableFuture<StoreWaiter.Answer<Page>> attempt(boolean begins) {
    if (subscriber.isEmpty()) {
      return messages().thenApply(TopicReader::answer);
    }
    return isPlaced()
        ? messages()
            .thenCompose(
                page ->
                    page.messages().isEmpty()
                        ? place(begins)
                        : CompletableFuture.completedFuture(answer(page)))
        : place(begins);
  }

  private static StoreWaiter.Answer<Page> answer(Page page) {
    return new StoreWaiter.Answer<>(page, !page.messages().isEmpty(), 0, 0);
  }

  /// Whether the store has its place, and has had it for so short a time that no other reader can
  /// have taken it: then new messages cost no write before they are handled.
  private synchronized boolean isPlaced() {
    return reader != 0 && next == savedNext && scheduler.nanoTime() - savedNanos < nanos / 3;
  }

  private CompletableFuture<StoreWaiter.Answer<Page>> place(boolean begins) {
    return save()
        .thenCompose(
            place -> {
              boolean none = place.reader() == 0;
              CompletableFuture<Page> found =
                  none ? CompletableFuture.completedFuture(page(List.of(), 0)) : messages();
              return found.thenApply(
                  page ->
                      new StoreWaiter.Answer<>(
                          page,
                          none != begins || !page.messages().isEmpty(),
                          place.nowNanos(),
                          none ? place.untilNanos() : 0));
            });
  }

  /// Tells the store how far this reader is, and that it lives.
  synchronized CompletableFuture<TopicAnswer.Place> save() {
    long asked = scheduler.nanoTime();
    return follow(reader, nanos).thenApply(place -> placed(asked, place));
  }

  private synchronized TopicAnswer.Place placed(long asked, TopicAnswer.Place place) {
    savedNext = place.next();
    savedNanos = asked;
    heldNanos = place.reader() == 0 ? heldNanos : asked;
    next = place.next();
    reader = place.reader();
    return place;
  }

  /// Lets another reader continue at once.
  synchronized CompletableFuture<?> end() {
    return reader == 0 ? CompletableFuture.completedFuture(null) : follow(reader, 0);
  }

  private synchronized CompletableFuture<TopicAnswer.Place> follow(long as, long time) {
    return calls.submit(
        new TopicCommand.Follow(topic, subscriber, as, next, time), TopicAnswer.Place.class);
  }

  private CompletableFuture<Boolean> hasNews() {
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
                isAnother(found) ? messages() : CompletableFuture.completedFuture(page(found)));
  }

  private synchronized CompletableFuture<TopicAnswer.Messages> ask(ReadLevel level) {
    return calls
        .machine()
        .ask(new TopicQuestion.Messages(topic, next), level, TopicAnswer.Messages.class);
  }

  private synchronized boolean isOutdated(TopicAnswer.Messages local) {
    return waiter.store().isFrozen()
        && (page(local).messages().isEmpty() || (born != 0 && local.born() != born));
  }

  /// Whether the topic that this read was deleted: then it continues with the first message of the
  /// one that has its name.
  private synchronized boolean isAnother(TopicAnswer.Messages found) {
    if (!subscriber.isEmpty() || found.born() == born) {
      return false;
    }
    boolean deleted = born != 0;
    next = deleted ? found.first() : next;
    born = found.born();
    return deleted;
  }

  private synchronized Page page(TopicAnswer.Messages found) {
    List<KeptMessage> messages = new ArrayList<>();
    long expected = next;
    long afterRestore = 0;
    boolean skipped = false;
    for (TopicBatch batch : found.batches()) {
      long number = batch.first();
      if (batch.bodies().isEmpty()) {
        expected = number; // Numbers that a restore has skipped are no lost messages.
      } else if (skipped) {
        afterRestore = number;
      }
      skipped = batch.bodies().isEmpty();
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
    return new Page(reader, savedNanos, born, messages, afterRestore);
  }
}

package dev.dcore.node;

import dev.dcore.kernel.store.NamedMachines;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.topic.TopicAnswer;
import dev.dcore.kernel.topic.TopicCommand;
import dev.dcore.kernel.topic.TopicMachine;
import dev.dcore.kernel.topic.TopicMessages;
import dev.dcore.kernel.topic.TopicQuestion;
import dev.dcore.node.context.Failures;
import dev.dcore.node.context.Names;
import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.topics.TopicFollower;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/// A topic in the replicated store that keeps its messages: subscribers go on where they stopped,
/// on any node, also after crashes. Thread-safe.
///
/// ```java
/// record Price(String item, int cents) {}
/// KeptTopic<Price> prices = node.topic("prices", Price.class);
/// prices.publish(new Price("tea", 350)).join();
/// prices.subscribe("reports", (price, message) -> report(price));
/// ```
///
/// Futures fail as those of a [Group]. A subscriber's name that is not legal is an
/// `IllegalArgumentException`, as is the topic's for [#subscribe].
public final class KeptTopic<T> {
  private final MachineCalls<TopicCommand, TopicQuestion, TopicAnswer> calls;
  private final Messages messages;
  private final String name;
  private final Class<T> type;
  private final TopicPublisher publisher;

  KeptTopic(
      MachineCalls<TopicCommand, TopicQuestion, TopicAnswer> calls,
      Messages messages,
      String name,
      Class<T> type) {
    this.calls = calls;
    this.messages = messages;
    this.name = name;
    this.type = type;
    this.publisher = new TopicPublisher(calls, name);
  }

  /// Topics of this store.
  static MachineCalls<TopicCommand, TopicQuestion, TopicAnswer> calls(Group group) {
    return new MachineCalls<>(
        group,
        TopicMachine.NAME,
        TopicMessages.COMMANDS,
        TopicMessages.QUESTIONS,
        TopicMessages.ANSWERS);
  }

  /// Submits a command, and upgrades the store's topics first if it needs that.
  static <A extends TopicAnswer> CompletableFuture<A> submit(
      MachineCalls<TopicCommand, TopicQuestion, TopicAnswer> calls,
      TopicCommand command,
      Class<A> type) {
    return calls
        .submit(command, type)
        .exceptionallyCompose(
            failure ->
                TopicMachine.NEEDS_UPGRADE.equals(Failures.causeOf(failure).getMessage())
                    ? calls
                        .group()
                        .submit(NamedMachines.request(TopicMachine.NAME, TopicMachine.upgrade()))
                        .thenCompose(_ -> calls.submit(command, type))
                    : CompletableFuture.failedFuture(failure));
  }

  /// Adds a message. Those of one publisher are kept in their order; do not wait for each if there
  /// are many.
  ///
  /// @return the message's number; done when a majority has it on its disks
  public CompletableFuture<Long> publish(T message) {
    try {
      return publisher.publish(
          messages.encode(Messages.present(message), TopicMachine.BODIES_BYTES_MAX));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(
          new GroupFailed("the message cannot be published: " + e.getMessage(), false));
    }
  }

  /// Calls the handler with each message, one at a time and in order, until this is closed or the
  /// node stops. A subscriber that is new begins with the oldest message that is kept, and one that
  /// is known after the last one that it has handled: of which the handler has returned. After a
  /// crash some come again. When the handler fails it is called again, after a second, then two,
  /// four and so on.
  ///
  /// Programs on other nodes that subscribe under the same name wait, and go on when this one ends.
  /// A handler is interrupted when its node cannot reach the store, before another may begin.
  ///
  /// After `close()` no call begins. One that runs continues, its progress is saved, and
  /// [Node#close] waits for it.
  ///
  /// @param subscriber a name, 1 to 200 characters
  /// @throws IllegalStateException when the node is closed
  public Subscription subscribe(String subscriber, KeptHandler<T> handler) {
    return subscribe(named(subscriber), Instant.EPOCH, handler);
  }

  /// As [#subscribe(String, KeptHandler)], without a name: nothing remembers how far it is.
  ///
  /// @param from time of the first message; [Instant#EPOCH] for all that are kept
  public Subscription subscribe(Instant from, KeptHandler<T> handler) {
    return subscribe("", from, handler);
  }

  /// As [StoreTopic] has the parameters.
  private Subscription subscribe(String subscriber, Instant from, KeptHandler<T> handler) {
    var _ = Names.require("a topic's name", name);
    OrderlyStop stop = calls.group().orderlyStop();
    TopicFollower<KeptMessage> follower =
        new TopicFollower<>(
            new StoreTopic(this, stop, subscriber, from),
            message -> {
              try (OrderlyStop.Work _ = stop.track()) {
                handler.handle(messages.decode(message.bytes(), type), message);
              }
            },
            Job::delayAfter);
    Subscription step =
        stop.add(
            OrderlyStop.Stage.WORK,
            () -> {
              follower.close();
              try {
                follower.join();
              } catch (InterruptedException _) {
                follower.join(); // The handler is interrupted too; then the progress is saved.
              }
            });
    Scheduler.SYSTEM.execute(
        () -> {
          try (step) {
            follower.run();
          }
        });
    return follower::close;
  }

  TopicReader reader(String subscriber, Duration time, long reader, long next) {
    return new TopicReader(calls, name, subscriber, time, reader, next);
  }

  /// Takes the next messages of a subscriber, for programs that handle them elsewhere.
  ///
  /// With 0 for the reader it begins: the answer comes as soon as no other program reads for the
  /// subscriber, with or without messages.
  ///
  /// @param reader [KeptPage#reader] of the page before, or 0
  /// @param handled number of the last message that was handled, or 0
  /// @param time after which another reader goes on unless this one asks again
  /// @param wait how long to wait when there are none; zero while messages are still handled
  /// @return cancel it to end the wait
  public CompletableFuture<KeptPage> read(
      String subscriber, long reader, long handled, Duration time, Duration wait) {
    TopicReader its = reader(named(subscriber), time, reader, handled + 1);
    return read(its, wait, reader == 0, page -> page);
  }

  /// @param begins whether only the page tells the caller what its reader is called
  private static CompletableFuture<KeptPage> read(
      TopicReader reader, Duration wait, boolean begins, UnaryOperator<KeptPage> told) {
    CompletableFuture<KeptPage> page = new CompletableFuture<>();
    Thread waiter =
        Thread.startVirtualThread(
            () -> {
              try {
                if (!page.complete(told.apply(reader.read(wait))) && begins) {
                  var _ = reader.end();
                }
              } catch (Throwable e) {
                page.completeExceptionally(Failures.causeOf(e));
              }
            });
    var _ =
        page.whenComplete(
            (_, _) -> {
              if (!waiter.equals(Thread.currentThread())) {
                waiter.interrupt();
              }
            });
    return page;
  }

  /// Lets another reader of a subscriber go on at once.
  ///
  /// @param reader as for [#read]
  /// @param handled likewise
  public CompletableFuture<Void> release(String subscriber, long reader, long handled) {
    return reader(named(subscriber), Duration.ZERO, reader, handled + 1).end().thenApply(_ -> null);
  }

  /// Messages from this number on, for no subscriber.
  ///
  /// @param wait as for the other
  public CompletableFuture<KeptPage> read(long from, Duration wait) {
    return read(reader("", Duration.ZERO, 0, from), wait, false, page -> page);
  }

  /// As [#read(long, Duration)], for a caller that must notice when the topic is deleted and made
  /// anew, since its numbers then begin again.
  ///
  /// @return a page whose [KeptPage#reader] is another one for each such topic, and 0 for none
  public CompletableFuture<KeptPage> readIdentified(long from, Duration wait) {
    TopicReader its = reader("", Duration.ZERO, 0, from);
    return read(its, wait, false, page -> new KeptPage(its.born(), page.messages()));
  }

  /// The number of the first message that was published at this time or later.
  public CompletableFuture<Long> find(Instant time) {
    long millis = Math.max(0, time.toEpochMilli());
    return calls
        .ask(new TopicQuestion.Find(name, millis), ReadLevel.LINEARIZABLE, TopicAnswer.Found.class)
        .thenApply(TopicAnswer.Found::number);
  }

  /// Lets a subscriber go on with the first message that was published at this time or later. It
  /// begins to exist if there is none of this name. A handler that runs for it is interrupted.
  ///
  /// @param to [Instant#EPOCH] for the oldest message that is kept
  public CompletableFuture<Void> move(String subscriber, Instant to) {
    return find(to)
        .thenCompose(number -> change(new TopicCommand.Move(name, subscriber, number)))
        .thenApply(_ -> null);
  }

  /// Says how long messages are kept: a week and 16 MiB unless this says otherwise. Older ones are
  /// removed, also those that a subscriber has not read; it is told ([KeptMessage#lost]).
  ///
  /// @param time 0 leaves it as it is
  /// @param bytes that all messages may take of the store, from 1 MiB on; 0 leaves it as it is
  public CompletableFuture<Void> keep(Duration time, long bytes) {
    return change(new TopicCommand.Keep(name, JobQueue.nanos(time), bytes)).thenApply(_ -> null);
  }

  /// Deletes the topic with its messages and subscribers.
  ///
  /// @return false when there is none
  public CompletableFuture<Boolean> delete() {
    return change(new TopicCommand.Delete(name, ""));
  }

  /// @return false when there is none of this name
  public CompletableFuture<Boolean> deleteSubscriber(String subscriber) {
    return change(new TopicCommand.Delete(name, named(subscriber)));
  }

  /// An empty name would stand for the topic itself.
  private static String named(String subscriber) {
    return Names.require("a subscriber's name", subscriber);
  }

  private CompletableFuture<Boolean> change(TopicCommand command) {
    return submit(calls, command, TopicAnswer.Changed.class)
        .thenCompose(
            done ->
                done.more()
                    ? change(command).thenApply(_ -> true)
                    : CompletableFuture.completedFuture(done.changed()));
  }

  @Override
  public String toString() {
    return name;
  }
}

package dev.dcore.node.internal.messaging.topics;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.internal.store.topic.TopicMessages;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeptHandler;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.KeptPage;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.Subscription;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.messaging.Payloads;
import dev.dcore.node.internal.messaging.topics.TopicFollower.Reading;
import dev.dcore.node.internal.messaging.topics.TopicPort.Cursor;
import dev.dcore.node.internal.messaging.topics.TopicPort.Page;
import dev.dcore.node.internal.messaging.topics.TopicPort.Progress;
import dev.dcore.node.internal.store.MachineSteps;
import dev.dcore.node.internal.store.OptimisticTransaction;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Implements the public handle of a durable topic ([KeptTopic]), on a member or a client.
public final class StoredTopic<T> extends KeptTopic<T> {
  private final Topics topics;
  private final String name;
  private final Class<T> type;
  private final Payloads payloads;
  private final TopicPublisher publisher;

  StoredTopic(Topics topics, String name, Class<T> type, Payloads payloads) {
    this.topics = topics;
    this.name = Texts.requireEncodable(name);
    this.type = type;
    this.payloads = payloads;
    this.publisher = new TopicPublisher(topics.calls, name, topics.scheduler);
  }

  @Override
  public <U> KeptTopic<U> as(Type generic) {
    return new StoredTopic<>(topics, name, Payloads.<U>classOf(generic), payloads.forType(generic));
  }

  @Override
  public CompletableFuture<Long> publish(T message) {
    try {
      return publisher.publish(encode(message));
    } catch (GroupFailed e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void publishIn(TextTransaction transaction, T message) throws GroupFailed {
    MachineSteps steps = OptimisticTransaction.stepsOf(transaction);
    List<byte[]> bodies = List.of(encode(message));
    var publish = new TopicCommand.Publish(name, topics.scheduler.currentMillis(), bodies);
    steps.add(TopicMachine.NAME, TopicMessages.COMMANDS.encode(publish));
    steps.upgradeBy(TopicMachine.NAME, TopicMachine.upgrade());
  }

  @Override
  public Subscription subscribe(String subscriber, KeptHandler<T> handler) {
    return subscribe(Topics.subscriber(subscriber), Instant.EPOCH, handler);
  }

  @Override
  public Subscription subscribe(Instant from, KeptHandler<T> handler) {
    // An empty subscriber name means an anonymous reader, whose position is not stored.
    return subscribe("", from, handler);
  }

  private Subscription subscribe(String subscriber, Instant from, KeptHandler<T> handler) {
    return topics.subscribe(
        new Reading(name, subscriber, from, TopicFollower.LEASE), payloads, type, handler);
  }

  @Override
  public void ackIn(TextTransaction transaction, KeptMessage message) {
    topics.deliveries.ack(OptimisticTransaction.stepsOf(transaction), name, message);
  }

  @Override
  public CompletableFuture<KeptPage> read(
      String subscriber, long reader, long handled, Duration time, Duration wait) {
    return topics.follow(progress(subscriber, reader, handled), time, wait, StoredTopic::page);
  }

  @Override
  public CompletableFuture<Void> release(String subscriber, long reader, long handled) {
    return topics.release(progress(subscriber, reader, handled));
  }

  @Override
  public CompletableFuture<KeptPage> read(long from, Duration wait) {
    return topics.scan(new Cursor(name, Instant.EPOCH, from, 0), wait, StoredTopic::page);
  }

  @Override
  public CompletableFuture<Long> find(Instant time) {
    return topics.calls.find(name, time);
  }

  @Override
  public CompletableFuture<Void> seek(String subscriber, Instant to) {
    return topics
        .calls
        .write(
            calls ->
                find(to)
                    .thenCompose(
                        number -> calls.change(new TopicCommand.Move(name, subscriber, number))))
        .thenApply(_ -> null);
  }

  @Override
  public CompletableFuture<Void> seek(String subscriber, long number) {
    return change(new TopicCommand.Move(name, subscriber, number)).thenApply(_ -> null);
  }

  @Override
  public CompletableFuture<Boolean> skip(String subscriber, long number) {
    var skip = new TopicCommand.Skip(name, Topics.subscriber(subscriber), number);
    return topics.calls.write(calls -> topics.skip(calls, skip));
  }

  @Override
  public CompletableFuture<Void> retention(Duration time, long bytes) {
    long nanos = TimeUnit.NANOSECONDS.convert(time);
    return change(new TopicCommand.Keep(name, nanos, bytes)).thenApply(_ -> null);
  }

  @Override
  public CompletableFuture<Boolean> delete() {
    // An empty subscriber name deletes the whole topic.
    return change(new TopicCommand.Delete(name, ""));
  }

  @Override
  public CompletableFuture<Boolean> deleteSubscriber(String subscriber) {
    return change(new TopicCommand.Delete(name, Topics.subscriber(subscriber)));
  }

  private byte[] encode(T message) throws GroupFailed {
    String errorPrefix = "the message cannot be published: ";
    byte[] body;
    try {
      body = payloads.encodeFor(Names.requireMessage(message), type, TopicMachine.BODIES_BYTES_MAX);
    } catch (IOException e) {
      throw new GroupFailed(ErrorCode.INVALID_ARGUMENT, errorPrefix + e.getMessage());
    }
    if (body.length > TopicMachine.BODIES_BYTES_MAX) {
      throw new GroupFailed(
          ErrorCode.LIMIT_EXCEEDED,
          errorPrefix
              + "it has "
              + body.length
              + " bytes; the limit is "
              + TopicMachine.BODIES_BYTES_MAX);
    }
    return body;
  }

  private Progress progress(String subscriber, long reader, long handled) {
    return new Progress(name, Topics.subscriber(subscriber), reader, handled);
  }

  private static KeptPage page(Page page) {
    return new KeptPage(page.reader(), page.messages());
  }

  private CompletableFuture<Boolean> change(TopicCommand command) {
    return topics.calls.write(calls -> calls.change(command));
  }

  @Override
  public String toString() {
    return name;
  }
}

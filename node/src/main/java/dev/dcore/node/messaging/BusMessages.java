package dev.dcore.node.messaging;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.letters.Letter;
import dev.dcore.node.DeadLetters;
import dev.dcore.node.GuardedRequests;
import dev.dcore.node.MessageHandler;
import dev.dcore.node.Messages;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.RequestPolicy;
import dev.dcore.node.Subscription;
import dev.dcore.node.Topic;
import dev.dcore.node.base.Names;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Implements the public [Messages] handle on top of the [MessageBus].
public final class BusMessages extends Messages {
  private final MessageBus bus;

  BusMessages(MessageBus bus) {
    this.bus = bus;
  }

  @Override
  public <M> Subscription on(String name, Class<M> type, MessageHandler<? super M> handler) {
    return bus.on(name, type, handler);
  }

  @Override
  public void onUnordered(String name, MessageHandler<byte[]> handler) {
    bus.onUnordered(name, handler);
  }

  @Override
  public CompletableFuture<Void> send(String member, Object message) {
    return bus.send(member, Names.ofMessage(message), /* topic= */ false, message);
  }

  @Override
  public CompletableFuture<Void> send(String member, String name, Object message) {
    return bus.send(member, name, /* topic= */ false, message);
  }

  @Override
  public <A> CompletableFuture<A> request(
      String member, String name, Object message, Class<A> answer, Duration timeout) {
    return bus.request(member, name, message, answer, timeout);
  }

  @Override
  public <A> Stream<A> stream(
      String member, String name, Object message, Class<A> answer, Duration timeout) {
    return bus.stream(member, name, message, answer, timeout);
  }

  @Override
  public GuardedRequests guarded(RequestPolicy policy) {
    return new RetryingRequests(bus, policy);
  }

  @Override
  public <A> Map<String, CompletableFuture<A>> query(
      Map<String, String> tags, String name, Object message, Class<A> answer, Duration timeout) {
    Map<String, CompletableFuture<A>> answers = new TreeMap<>();
    for (Member member : bus.context().members()) {
      if (member.alive() && member.metadata().asMap().entrySet().containsAll(tags.entrySet())) {
        String id = member.id().toString();
        answers.put(member.name(), request(id, name, message, answer, timeout));
      }
    }
    return answers;
  }

  @Override
  public ReliableChannel reliable(String name) {
    return new DurableChannel(bus, name);
  }

  @Override
  public DeadLetters deadLetters() {
    return new StoredDeadLetters(bus);
  }

  @Override
  public <T> Topic<T> topic(String name, Class<T> type) {
    Letter.requireName(name);
    return new BusTopic<>(bus, name, type);
  }
}

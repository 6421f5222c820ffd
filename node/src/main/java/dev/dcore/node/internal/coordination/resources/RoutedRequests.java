package dev.dcore.node.internal.coordination.resources;

import dev.dcore.node.Requests;
import dev.dcore.node.internal.coordination.resources.ResourcesApi.Target;
import dev.dcore.node.internal.messaging.Payloads;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Implements [Requests] for both members and clients. It encodes each request, sends it to a
/// member or a resource through a [RequestPort], and decodes the response.
public final class RoutedRequests extends Requests {
  private final RequestPort<String> members;
  private final RequestPort<Target> resources;
  private final Payloads payloads;

  public RoutedRequests(
      RequestPort<String> members, RequestPort<Target> resources, Payloads payloads) {
    this.members = members;
    this.resources = resources;
    this.payloads = payloads;
  }

  @Override
  public <A> CompletableFuture<A> toMember(
      String member, String name, Object message, Class<A> responseType, Duration timeout) {
    return send(members, member, name, message, responseType, timeout);
  }

  @Override
  public <A> CompletableFuture<A> toResource(
      String resource, String name, Object message, Class<A> responseType, Duration timeout) {
    return send(resources, Target.named(resource), name, message, responseType, timeout);
  }

  @Override
  public <A> CompletableFuture<A> toKey(
      String type,
      String key,
      String name,
      Object message,
      Class<A> responseType,
      Duration timeout) {
    return send(resources, Target.ofKey(type, key), name, message, responseType, timeout);
  }

  private <T, A> CompletableFuture<A> send(
      RequestPort<T> port,
      T target,
      String name,
      Object message,
      Class<A> responseType,
      Duration timeout) {
    try {
      return port.send(target, name, payloads.encode(message), timeout)
          .thenApply(bytes -> payloads.decodeAnswer(bytes, responseType));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(Payloads.unsendable(name, e));
    } catch (IllegalStateException closed) {
      return CompletableFuture.failedFuture(closed);
    }
  }

  /// Sends a request to a member or a resource. A node sends the request itself, whereas a remote
  /// client sends it through the agent (server) that it is connected to.
  ///
  /// @param <T> the type that identifies the receiver
  @FunctionalInterface
  public interface RequestPort<T> {
    /// Sends a request to `target`.
    ///
    /// @param name the message's name, which selects its handler
    /// @return a future that completes with the reply, or fails with [MessageFailed]
    CompletableFuture<byte[]> send(T target, String name, byte[] message, Duration timeout);
  }
}

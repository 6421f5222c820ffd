package dev.dcore.node;

import dev.dcore.node.messaging.Payloads;
import dev.dcore.node.messaging.RequestPort;
import dev.dcore.node.resources.ResourcesApi.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Sends requests, and brings their answers. A member answers with a handler of [Messages#on], and
/// the owner of a resource with its [ResourceHandler]. Thread-safe.
///
/// ```java
/// record Quote(String item) {}
/// int cents = Dcore.await(dcore.requests().toMember("n2", new Quote("tea"), Integer.class, SOON));
/// ```
///
/// A message is any object that the [Codec] takes, or bytes. The simple name of its class selects
/// the handler, unless the request has a name of its own. A request is handled at most once. Those
/// of a client may overtake each other: wait for the answer where the order matters.
///
/// Futures fail with [MessageFailed]; a request that is indeterminate may have been handled. They
/// fail with `IllegalStateException` when the node or client is closed.
public final class Requests {
  private final RequestPort<String> members;
  private final RequestPort<Target> resources;
  private final Payloads payloads;

  Requests(RequestPort<String> members, RequestPort<Target> resources, Payloads payloads) {
    this.members = members;
    this.resources = resources;
    this.payloads = payloads;
  }

  /// Asks one member.
  ///
  /// @param member a name or an id
  /// @param timeout how long to wait; the receiver does not begin to handle it after that
  public <A> CompletableFuture<A> toMember(
      String member, Object message, Class<A> answer, Duration timeout) {
    return toMember(member, Payloads.nameOf(message), message, answer, timeout);
  }

  /// As [#toMember(String, Object, Class, Duration)], of a message with a name of its own.
  public <A> CompletableFuture<A> toMember(
      String member, String name, Object message, Class<A> answer, Duration timeout) {
    return send(members, member, name, message, answer, timeout);
  }

  /// Asks the owner of a resource, wherever it is. While the resource moves, the request waits.
  public <A> CompletableFuture<A> toResource(
      String resource, Object message, Class<A> answer, Duration timeout) {
    return toResource(resource, Payloads.nameOf(message), message, answer, timeout);
  }

  /// As [#toResource(String, Object, Class, Duration)], of a message with a name of its own.
  public <A> CompletableFuture<A> toResource(
      String resource, String name, Object message, Class<A> answer, Duration timeout) {
    return send(resources, Target.named(resource), name, message, answer, timeout);
  }

  /// As [#toResource(String, Object, Class, Duration)], to the resource of a type whose range has
  /// the key. Of ranges that overlap, it is the first by name.
  public <A> CompletableFuture<A> toKey(
      String type, String key, Object message, Class<A> answer, Duration timeout) {
    return toKey(type, key, Payloads.nameOf(message), message, answer, timeout);
  }

  /// As [#toKey(String, String, Object, Class, Duration)], of a message with a name of its own.
  public <A> CompletableFuture<A> toKey(
      String type, String key, String name, Object message, Class<A> answer, Duration timeout) {
    return send(resources, Target.ofKey(type, key), name, message, answer, timeout);
  }

  private <T, A> CompletableFuture<A> send(
      RequestPort<T> port, T target, String name, Object message, Class<A> answer, Duration time) {
    try {
      return port.send(target, name, payloads.encode(message), time)
          .thenApply(bytes -> payloads.decodeAnswer(bytes, answer));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(Payloads.unsendable(name, e));
    } catch (IllegalStateException closed) {
      return CompletableFuture.failedFuture(closed);
    }
  }
}

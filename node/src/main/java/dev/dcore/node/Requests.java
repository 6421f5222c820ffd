package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.internal.base.Names;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Sends requests and returns their responses. A member responds through a handler registered with
/// [Messages#on], and a resource's owner through its [ResourceHandler]. Thread-safe.
///
/// ```java
/// record Quote(String item) {}
/// int cents = Dcore.await(dcore.requests().toMember("n2", new Quote("tea"), Integer.class, SOON));
/// ```
///
/// A message is a byte array or any object that the [Codec] supports. The simple name of its class
/// selects the handler, unless you pass an explicit name. A request is handled at most once. A
/// client's requests may be reordered, so wait for each response if the order matters.
///
/// Futures fail with [MessageFailed]; after an indeterminate failure, the request may have been
/// handled. They fail with `IllegalStateException` if the node or client is closed.
@Api
public abstract class Requests {
  /// Constructor for the implementation and for test fakes.
  protected Requests() {}

  /// Sends a request to a member.
  ///
  /// @param member a name or an ID
  /// @param timeout how long to wait; the receiver does not start handling the request after that
  public <A> CompletableFuture<A> toMember(
      String member, Object message, Class<A> responseType, Duration timeout) {
    return toMember(member, Names.ofMessage(message), message, responseType, timeout);
  }

  /// Like [#toMember(String, Object, Class, Duration)], with an explicit message name.
  public abstract <A> CompletableFuture<A> toMember(
      String member, String name, Object message, Class<A> responseType, Duration timeout);

  /// Sends a request to the current owner of a resource. If the resource is moving, the request
  /// waits.
  public <A> CompletableFuture<A> toResource(
      String resource, Object message, Class<A> responseType, Duration timeout) {
    return toResource(resource, Names.ofMessage(message), message, responseType, timeout);
  }

  /// Like [#toResource(String, Object, Class, Duration)], with an explicit message name.
  public abstract <A> CompletableFuture<A> toResource(
      String resource, String name, Object message, Class<A> responseType, Duration timeout);

  /// Like [#toResource(String, Object, Class, Duration)], but finds the resource by key. The
  /// request goes to the resource of the given type whose key range contains `key`. If there are
  /// several, it goes to the one whose name sorts first.
  public <A> CompletableFuture<A> toKey(
      String type, String key, Object message, Class<A> responseType, Duration timeout) {
    return toKey(type, key, Names.ofMessage(message), message, responseType, timeout);
  }

  /// Like [#toKey(String, String, Object, Class, Duration)], with an explicit message name.
  public abstract <A> CompletableFuture<A> toKey(
      String type,
      String key,
      String name,
      Object message,
      Class<A> responseType,
      Duration timeout);
}

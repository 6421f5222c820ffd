package dev.dcore.sim.explain.tracing;

import dev.dcore.sim.threads.agent.Memory;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// Reads the private state of the JDK's `HttpClient`, to link a request with the connection that
/// carries it. Each method returns null if this JDK, or a connection with TLS, has other fields.
final class HttpClientParts {
  private HttpClientParts() {}

  /// Returns the `HttpRequest` of a `MultiExchange`.
  static @Nullable Object requestOf(Object exchange) {
    return follow(exchange, "userRequest");
  }

  /// Returns the `MultiExchange` of an `Http1Request`.
  static @Nullable Object exchangeOf(Object writer) {
    return follow(writer, "http1Exchange", "exchange", "multi");
  }

  /// Returns the client's end of the connection of an `Http1Request`.
  static @Nullable InetSocketAddress addressOf(Object writer) {
    return follow(writer, "connection", "chan", "localAddress") instanceof InetSocketAddress local
        ? local
        : null;
  }

  private static @Nullable Object follow(Object start, String... fields) {
    Object object = start;
    for (int i = 0; i < fields.length && object != null; i++) {
      object = read(object, fields[i]);
    }
    return object;
  }

  private static @Nullable Object read(Object owner, String name) {
    for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (field.getName().equals(name) && !field.getType().isPrimitive()) {
          return Memory.raw().getReference(owner, Memory.raw().objectFieldOffset(type, name));
        }
      }
    }
    return null;
  }
}

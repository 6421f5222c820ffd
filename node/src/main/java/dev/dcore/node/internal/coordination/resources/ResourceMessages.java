package dev.dcore.node.internal.coordination.resources;

import dev.dcore.kernel.transport.RecordCodec;

/// The messages that carry a request to the member that runs a resource, and carry the reply back.
final class ResourceMessages {
  /// The name of the message that carries a [Call].
  static final String NAME = "dcore-resource";

  /// The reserved message name of a ping, which asks whether the resource is running.
  static final String PING = "";

  /// A request to a resource.
  ///
  /// @param name the name of the user's message, or [#PING]
  record Call(String resource, String name, byte[] body) {
    static final RecordCodec<Call> CODEC = RecordCodec.plain("resource call", Call.class);
  }

  /// The reply to a [Call].
  ///
  /// @param away true if the responding member does not run the resource, and therefore did nothing
  /// @param failure why the handler failed, or an empty string
  /// @param unhandled whether the request failed before it reached user code
  record Answer(boolean away, String failure, byte[] body, boolean unhandled) {
    static final RecordCodec<Answer> CODEC = RecordCodec.plain("resource answer", Answer.class);

    static final Answer AWAY = new Answer(true, "", new byte[0], false);

    static Answer of(byte[] body) {
      return new Answer(false, "", body, false);
    }

    static Answer failed(String reason, boolean unhandled) {
      return new Answer(false, reason, new byte[0], unhandled);
    }
  }

  private ResourceMessages() {}
}

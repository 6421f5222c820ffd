package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import java.util.function.Function;

/// A method of etcd's API.
///
/// @param request the default instance of its request
/// @param handler makes the handler of one call
record Method(Kind kind, Message request, Function<Call, Handler> handler) {
  enum Kind {
    UNARY,
    RESPONSE_STREAM,
    BOTH_STREAM
  }

  /// Serves one call. Its methods run on the port's loop.
  interface Handler {
    void onRequest(Message request) throws Status.Refusal;

    /// The client sends no more requests, but still reads responses.
    default void onLastRequest() {}

    /// The call has ended, for whatever reason. This is the last method called.
    default void onClose() {}
  }

  /// Returns a method of the same kind that fails every call, without waiting for a request.
  Method failing(Status status) {
    return failing(kind, status);
  }

  static Method failing(Kind kind, Status status) {
    return new Method(
        kind,
        Wire.Empty.getDefaultInstance(),
        call -> {
          call.finish(status);
          return _ -> {};
        });
  }
}

package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import java.util.function.Function;

/// An RPC method of etcd's API.
///
/// @param name the gRPC name, such as `etcdserverpb.KV/Put`; empty if the method has no metrics
/// @param request the default Protobuf instance of the method's request type
/// @param need the permission that is checked before the handler sees a request
/// @param handler a factory that creates a handler for each call
record Method(String name, Kind kind, Message request, Need need, Function<Call, Handler> handler) {
  static Method of(Kind kind, Message request, Need need, Function<Call, Handler> handler) {
    return new Method("", kind, request, need, handler);
  }

  enum Kind {
    UNARY,
    RESPONSE_STREAM,
    BOTH_STREAM
  }

  /// Serves one call. Its methods run on the server's event loop.
  interface Handler {
    void onRequest(Message request) throws EtcdFailed;

    /// Called when the caller lacks permission for a request.
    ///
    /// @return whether to end the call
    default boolean onDenied(Message request, EtcdFailed why) {
      return true;
    }

    /// Returns whether the call is long-lived, and must therefore end if its permission is revoked.
    /// A plain write returns false: it may already have taken effect, so it must not be reported as
    /// denied.
    default boolean isLongLived() {
      return true;
    }

    /// Called when the caller's rights may have changed, if the call is allowed to continue.
    default void onRightsChanged(Identity caller) {}

    /// Called when the client has finished sending requests. It still reads responses.
    default void onLastRequest() {}

    /// Called about once a second.
    default void onSweep() {}

    /// Called repeatedly while the node is stopping, until the stream has ended. Never called for a
    /// unary call.
    ///
    /// @param gracePeriodOver whether the grace period is over
    /// @return whether to end the stream now
    default boolean onStopping(boolean gracePeriodOver) {
      return true;
    }

    /// Called when the call has ended, for whatever reason. No other method is called afterwards.
    default void onClose() {}
  }

  Method named(String newName) {
    return new Method(newName, kind, request, need, handler);
  }

  static Method failing(Kind kind, Status status) {
    return of(
        kind,
        Wire.Empty.getDefaultInstance(),
        Need.NOTHING,
        call -> {
          call.finish(status);
          return _ -> {};
        });
  }
}

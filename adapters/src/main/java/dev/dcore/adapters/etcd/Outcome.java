package dev.dcore.adapters.etcd;

import io.grpc.Status;
import java.util.Set;

/// Classifies a failed etcd request, so that [EtcdCalls] knows whether to retry it. Based on etcd's
/// documentation and source code.
enum Outcome {
  /// Not executed. A retry may succeed, on another server or a little later.
  NOT_EXECUTED,
  /// Not executed, because the client must log in again.
  SIGNED_OUT,
  /// Not executed, and a retry would fail too.
  REFUSED,
  /// The request may have been executed, or may still be executed later.
  UNKNOWN;

  /// Errors that a server returns before it has proposed the request to Raft.
  private static final Set<String> NOT_PROPOSED =
      Set.of(
          "etcdserver: no leader",
          "etcdserver: not capable",
          "etcdserver: rpc not supported for learner",
          "etcdserver: too many requests",
          "raft proposal dropped");

  /// Classifies a request that failed with `status`.
  ///
  /// @param sent whether any part of the request may have reached the server
  static Outcome of(Status status, boolean sent) {
    String error = message(status);
    if (!sent || NOT_PROPOSED.contains(error)) {
      return NOT_EXECUTED;
    }
    return switch (status.getCode()) {
      case UNAUTHENTICATED -> SIGNED_OUT;
      case INVALID_ARGUMENT ->
          error.equals("etcdserver: revision of auth store is old") ? SIGNED_OUT : REFUSED;
      case NOT_FOUND,
          ALREADY_EXISTS,
          OUT_OF_RANGE,
          FAILED_PRECONDITION,
          PERMISSION_DENIED,
          UNIMPLEMENTED ->
          REFUSED;
      // Even a "store is full" error leaves the outcome unknown, because etcd executes the write
      // that fills the store and then reports an error for it.
      case OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED -> UNKNOWN;
      case ABORTED, INTERNAL, UNAVAILABLE, DATA_LOSS -> UNKNOWN;
    };
  }

  /// Returns the error message of the status, or the name of its code if it has no message.
  static String message(Status status) {
    String error = status.getDescription();
    return error == null ? status.getCode().toString() : error;
  }
}

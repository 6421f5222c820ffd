package dev.dcore.adapters.etcd;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.kernel.errors.ErrorCode;
import io.grpc.Status;

/// Translates etcd's errors and connection failures to our error codes and messages. Many of etcd's
/// errors differ only in their text, so this class matches on it, as etcd's own clients do.
final class Failures {
  private Failures() {}

  /// Returns the exception for a request that the server rejected.
  static KvStoreFailed refused(Status status) {
    return new KvStoreFailed(code(status), describeRefusal(Outcome.message(status)));
  }

  private static ErrorCode code(Status status) {
    return switch (status.getCode()) {
      case INVALID_ARGUMENT ->
          switch (Outcome.message(status)) {
            case "etcdserver: user name is empty" -> ErrorCode.UNAUTHENTICATED;
            case "etcdserver: request is too large",
                "etcdserver: too many operations in txn request" ->
                ErrorCode.LIMIT_EXCEEDED;
            default -> ErrorCode.INVALID_ARGUMENT;
          };
      case UNAUTHENTICATED -> ErrorCode.UNAUTHENTICATED;
      case PERMISSION_DENIED -> ErrorCode.PERMISSION_DENIED;
      case NOT_FOUND -> ErrorCode.NOT_FOUND;
      case ALREADY_EXISTS -> ErrorCode.CONFLICT;
      case RESOURCE_EXHAUSTED -> ErrorCode.LIMIT_EXCEEDED;
      case UNIMPLEMENTED -> ErrorCode.UNSUPPORTED;
      default -> ErrorCode.FAILED_PRECONDITION;
    };
  }

  private static String describeRefusal(String message) {
    return switch (message) {
      case "etcdserver: user name is empty" -> "etcd requires a user and a password";
      case "etcdserver: permission denied" ->
          "the etcd user does not have permission for this operation";
      case "etcdserver: duplicate key given in txn request" ->
          "a transaction can write a key only once in etcd";
      default -> "etcd rejected the request: " + message;
    };
  }

  /// The message for a write that may or may not have been executed.
  static String describeUnknown(Status status) {
    String message = Outcome.message(status);
    return message.equals("etcdserver: mvcc: database space exceeded")
        ? "etcd is full (database space exceeded): compact and defragment it, then run `etcdctl"
            + " alarm disarm`"
        : "it is not known whether etcd executed the request: " + message;
  }

  /// The message for a request that no server completed.
  ///
  /// @param last the status of the last attempt
  static String describeUnreachable(KvServers servers, Status last) {
    return "no etcd server answers at " + servers + ": " + describe(servers, last);
  }

  private static String describe(KvServers servers, Status status) {
    String message = Outcome.message(status).lines().findFirst().orElse("");
    StringBuilder messages = new StringBuilder(message);
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      messages.append(cause.getMessage());
    }
    if (contains(messages, "Connection refused")) {
      return "connection refused";
    }
    if (contains(messages, "Received fatal alert")) {
      return servers.certificate() == null
          ? "it requires a client certificate"
          : "it does not accept the certificate in " + servers.certificate();
    }
    if (contains(messages, "PKIX path")) {
      return "its certificate is not signed by the authority in " + servers.authority();
    }
    if (contains(messages, "No subject alternative") || contains(messages, "No name matching")) {
      return "its certificate is for another host";
    }
    // If only one side uses TLS, the server closes the connection, with varying errors.
    if (contains(messages, "closed")
        || contains(messages, "reset")
        || contains(messages, "SSL/TLS record")) {
      return "the server closed the connection; it may "
          + (servers.authority() == null ? "require" : "not support")
          + " TLS";
    }
    return message;
  }

  private static boolean contains(StringBuilder text, String part) {
    return text.indexOf(part) >= 0;
  }
}

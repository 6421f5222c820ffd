package dev.dcore.etcd;

import dev.dcore.kernel.etcd.EtcdError;
import dev.dcore.kernel.etcd.EtcdFailed;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The outcome of a call: a gRPC status code and its message.
///
/// @param error the etcd error that this status represents, or null if there is none
record Status(int code, String text, @Nullable EtcdError error) {
  static final int CANCELED = 1;
  static final int UNKNOWN = 2;
  static final int INVALID_ARGUMENT = 3;
  static final int DEADLINE_EXCEEDED = 4;
  static final int NOT_FOUND = 5;
  static final int PERMISSION_DENIED = 7;
  static final int RESOURCE_EXHAUSTED = 8;
  static final int FAILED_PRECONDITION = 9;
  static final int OUT_OF_RANGE = 11;
  static final int UNIMPLEMENTED = 12;
  static final int INTERNAL = 13;
  static final int UNAVAILABLE = 14;
  static final int UNAUTHENTICATED = 16;

  static final Status OK = new Status(0, "");
  static final Status PAST_DEADLINE = new Status(DEADLINE_EXCEEDED, "context deadline exceeded");

  /// Ends a stream when the server stops. On this error, etcd's clients resume the stream at
  /// another member, whereas on "no leader" they would give up.
  static final Status STOPPED = of(EtcdError.STOPPED);

  /// Ends a watch stream whose login is no longer valid. On this code, etcd's clients open another
  /// stream; on `UNAUTHENTICATED`, they would abandon their watches.
  static final Status LOG_IN_AGAIN =
      new Status(UNAVAILABLE, "dcore: the credentials have changed; log in again");

  private static final Logger LOG = LoggerFactory.getLogger(Status.class);

  Status(int code, String text) {
    this(code, text, null);
  }

  /// Ends a call with a status. It has no stack trace, because it is an expected answer.
  static final class Refusal extends Exception {
    private static final long serialVersionUID = 1;

    private final int code;
    private final @Nullable EtcdError error;

    Refusal(int code, String text) {
      this(code, text, null);
    }

    Refusal(EtcdError error) {
      this(error.code().number(), error.text(), error);
    }

    private Refusal(int code, String text, @Nullable EtcdError error) {
      super(text, null, false, false);
      this.code = code;
      this.error = error;
    }
  }

  static Status of(EtcdError error) {
    return new Status(error.code().number(), error.text(), error);
  }

  /// Converts a failure to the status for the client, and logs it if it is unexpected.
  static Status of(Throwable failure) {
    return switch (failure) {
      case EtcdFailed failed -> new Status(failed.code().number(), failed.text(), failed.error());
      case Refusal refusal ->
          new Status(refusal.code, String.valueOf(refusal.getMessage()), refusal.error);
      default -> {
        LOG.warn("a call of etcd's API failed unexpectedly", failure);
        yield new Status(INTERNAL, "dcore: the call failed unexpectedly; see the agent's log");
      }
    };
  }

  boolean isOk() {
    return code == 0;
  }

  /// Returns the HTTP status that etcd's gateway uses for this code.
  HttpResponseStatus http() {
    return switch (code) {
      case 0 -> HttpResponseStatus.OK;
      case INVALID_ARGUMENT, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
      case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
      case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
      case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
      case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
      case FAILED_PRECONDITION -> HttpResponseStatus.PRECONDITION_FAILED;
      case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
      case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
      case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
      default -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
    };
  }
}

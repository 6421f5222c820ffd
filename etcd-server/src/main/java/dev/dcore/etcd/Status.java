package dev.dcore.etcd;

import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The outcome of a call: a gRPC status code and its message.
///
/// @param error the etcd error that this status represents, or null if there is none
record Status(Code code, String text, @Nullable EtcdError error) {
  static final Status OK = new Status(Code.OK, "");
  static final Status PAST_DEADLINE =
      new Status(Code.DEADLINE_EXCEEDED, "context deadline exceeded");

  /// Ends a stream when the server stops. On this error, etcd's clients resume the stream at
  /// another member, whereas on "no leader" they would give up.
  static final Status STOPPED = of(EtcdError.STOPPED);

  /// Ends a watch stream whose login is no longer valid. On this code, etcd's clients open another
  /// stream; on `UNAUTHENTICATED`, they would abandon their watches.
  static final Status LOG_IN_AGAIN =
      new Status(Code.UNAVAILABLE, "dcore: the credentials have changed; log in again");

  private static final Logger LOG = LoggerFactory.getLogger(Status.class);

  Status(Code code, String text) {
    this(code, text, null);
  }

  /// Returns the failure that ends a call for which etcd has no error of its own.
  static EtcdFailed refusal(Code code, String text) {
    return new EtcdFailed(EtcdError.REFUSED, code, text);
  }

  static Status of(EtcdError error) {
    return new Status(error.code(), error.text(), error);
  }

  /// Converts a failure to the status for the client, and logs it if it is unexpected.
  static Status of(Throwable failure) {
    if (failure instanceof EtcdFailed failed) {
      return new Status(failed.code(), failed.text(), failed.error());
    }
    LOG.warn("a call of etcd's API failed unexpectedly", failure);
    return new Status(Code.INTERNAL, "dcore: the call failed unexpectedly; see the agent's log");
  }

  /// Returns a code's name as Go's gRPC spells it, such as `InvalidArgument`.
  static String goName(Code code) {
    StringBuilder name = new StringBuilder();
    for (String word : code.name().split("_", -1)) {
      name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return code == Code.OK ? "OK" : name.toString();
  }

  boolean isOk() {
    return code == Code.OK;
  }

  /// Returns the HTTP status that etcd's gateway uses for this code.
  HttpResponseStatus http() {
    return switch (code) {
      case OK -> HttpResponseStatus.OK;
      case INVALID_ARGUMENT, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
      case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
      case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
      case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
      case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
      case FAILED_PRECONDITION -> HttpResponseStatus.PRECONDITION_FAILED;
      case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
      case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
      case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
      case CANCELED, UNKNOWN, INTERNAL -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
    };
  }
}

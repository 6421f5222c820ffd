package dev.dcore.sim.pairs;

import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.node.MessageFailed;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ExecutionException;

/// How one use of a feature has ended. The table's cells are these names in lower case.
enum Outcome {
  WORKS,
  /// A listener receives nothing more, or what the caller held is gone.
  ENDS,
  /// A listener receives nothing until the condition ends, and then what it has missed.
  WAITS,
  DENIED,
  FULL,
  UNAVAILABLE,
  REFUSED,
  TIMEOUT,
  INDETERMINATE,
  /// A failure that no condition explains, or one without a clear sentence. Never allowed.
  WRONG;

  static Outcome of(Throwable failure) {
    if (failure instanceof ExecutionException) {
      return of(Objects.requireNonNull(failure.getCause()));
    }
    if (failure instanceof ConnectException) {
      return UNAVAILABLE; // A plain HTTP call to an agent that is down.
    }
    Outcome outcome =
        switch (failure) {
          case MessageFailed left when left.code() == ErrorCode.NOT_FOUND -> UNAVAILABLE;
          case SocketTimeoutException _ -> INDETERMINATE;
          case Coded coded -> of(coded.code());
          case EtcdFailed etcd when etcd.error() == EtcdError.NO_SPACE -> FULL;
          case EtcdFailed etcd when etcd.error() == EtcdError.TIMEOUT -> INDETERMINATE;
          case EtcdFailed etcd when etcd.code() == EtcdError.Code.UNAVAILABLE -> UNAVAILABLE;
          case IllegalStateException _ -> REFUSED;
          default -> WRONG;
        };
    String sentence = String.valueOf(failure.getMessage());
    boolean clear =
        sentence.matches("\\S+( \\S+){2,}")
            && !sentence.matches(".*(Exception|\\bnull\\b|dev\\.dcore).*");
    return clear ? outcome : WRONG;
  }

  private static Outcome of(ErrorCode code) {
    return switch (code) {
      case UNAUTHENTICATED, PERMISSION_DENIED -> DENIED;
      case STORE_FULL -> FULL;
      case UNAVAILABLE -> UNAVAILABLE;
      case TIMEOUT -> TIMEOUT;
      case UNSUPPORTED, FAILED_PRECONDITION -> REFUSED;
      case INDETERMINATE -> INDETERMINATE;
      default -> WRONG;
    };
  }

  String cell() {
    return name().toLowerCase(Locale.ROOT);
  }
}

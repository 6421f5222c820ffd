package dev.dcore.etcd;

import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import java.util.concurrent.TimeUnit;

/// The options that a client sets for a call in its HTTP headers.
///
/// @param requiresLeader whether the call or stream must fail if this member has no leader
/// @param timeoutNanos the call's timeout, or [#NO_TIMEOUT] if it has none
/// @param token the auth token, or an empty string if there is none
record CallOptions(boolean requiresLeader, long timeoutNanos, String token) {
  static final long NO_TIMEOUT = Long.MAX_VALUE;
  static final CallOptions NONE = new CallOptions(false, NO_TIMEOUT, "");

  private static final String BEARER = "Bearer ";

  /// gRPC allows a timeout only eight digits, but etcd's JSON gateway accepts more.
  private static final int TIMEOUT_DIGITS_MAX = 18;

  static CallOptions ofGrpc(Exchange exchange) throws EtcdFailed {
    return of(exchange, "hasleader", Code.INTERNAL);
  }

  static CallOptions ofGateway(Exchange exchange) throws EtcdFailed {
    return of(exchange, "grpc-metadata-hasleader", Code.INVALID_ARGUMENT);
  }

  /// Parses the options from the request headers.
  ///
  /// @param badTimeoutCode the gRPC status code to fail with if the timeout cannot be parsed
  private static CallOptions of(Exchange exchange, String leaderHeader, Code badTimeoutCode)
      throws EtcdFailed {
    long timeoutNanos = timeoutNanos(exchange);
    if (timeoutNanos < 0) {
      throw Status.refusal(
          badTimeoutCode,
          "invalid grpc-timeout: give a whole number and one of the units H, M, S, m, u and n, as in 5S");
    }
    return new CallOptions(
        exchange.header(leaderHeader).equals("true"),
        timeoutNanos - exchange.waitedNanos(),
        token(exchange));
  }

  /// Returns the value of the `grpc-timeout` header, [#NO_TIMEOUT], or -1 if it is malformed.
  static long timeoutNanos(Exchange exchange) {
    String text = exchange.header("grpc-timeout");
    int digits = text.length() - 1;
    if (digits < 1 || digits > TIMEOUT_DIGITS_MAX) {
      return text.isEmpty() ? NO_TIMEOUT : -1;
    }
    long amount = 0;
    for (int i = 0; i < digits; i++) {
      char digit = text.charAt(i);
      if (digit < '0' || digit > '9') {
        return -1;
      }
      amount = 10 * amount + (digit - '0');
    }
    return switch (text.charAt(digits)) {
      case 'H' -> TimeUnit.HOURS.toNanos(amount);
      case 'M' -> TimeUnit.MINUTES.toNanos(amount);
      case 'S' -> TimeUnit.SECONDS.toNanos(amount);
      case 'm' -> TimeUnit.MILLISECONDS.toNanos(amount);
      case 'u' -> TimeUnit.MICROSECONDS.toNanos(amount);
      case 'n' -> amount;
      default -> -1;
    };
  }

  /// Returns the auth token from the `token` or `authorization` header. etcd accepts either one,
  /// both over gRPC and through its JSON gateway.
  static String token(Exchange exchange) {
    String headerValue = exchange.header("token");
    headerValue = headerValue.isEmpty() ? exchange.header("authorization") : headerValue;
    boolean bearer = headerValue.regionMatches(true, 0, BEARER, 0, BEARER.length());
    return (bearer ? headerValue.substring(BEARER.length()) : headerValue).strip();
  }
}

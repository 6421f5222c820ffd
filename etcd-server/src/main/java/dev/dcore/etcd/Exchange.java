package dev.dcore.etcd;

import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseStatus;

/// One HTTP request and its response, over HTTP/1.1 or HTTP/2. Confined to the event loop of the
/// [Port].
interface Exchange {
  /// Maximum size of a request's headers, which include gRPC's metadata. It leaves room for large
  /// tokens and trace baggage, and exceeds the limits of common proxies.
  int HEADER_BYTES_MAX = 64 << 10;

  /// Setting this header to `no` makes nginx forward each part of a response at once.
  String PROXY_BUFFERING = "x-accel-buffering";

  /// Returns the connection on which the request arrived.
  Connection connection();

  /// Returns the request's method, such as `POST`.
  String method();

  /// Returns the request's path, with its query.
  String path();

  /// Returns a request header, or an empty string if it is absent. The headers are dropped once the
  /// call has begun.
  ///
  /// @param name the header's name, in lower case
  String header(String name);

  /// Returns how much of the call's timeout is known to have passed before the port read it.
  default long waitedNanos() {
    return 0;
  }

  /// Called if the store has refused the call as overload.
  default void onStoreOverloaded() {}

  /// Sends a whole response.
  ChannelFuture respond(HttpResponseStatus status, String contentType, byte[] body);

  /// Sends a whole response of plain text, to which it adds a line break.
  default ChannelFuture respondLine(HttpResponseStatus status, String text) {
    return respond(status, "text/plain; charset=utf-8", JsonEncoding.bytes(text + "\n"));
  }

  /// Begins a response whose body follows in parts.
  void begin(String contentType);

  /// Sends a part of the body. The future completes when it is written to the socket.
  ChannelFuture write(byte[] part);

  /// Ends a response that was started with `begin`.
  void end();

  /// Drops the response, including the parts that are still queued.
  void abort();

  /// Stops or resumes reading the request. Data that is already in flight still arrives.
  void setReading(boolean reading);
}

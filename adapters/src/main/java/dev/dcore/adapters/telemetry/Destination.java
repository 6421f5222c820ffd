package dev.dcore.adapters.telemetry;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Where and how one OTLP signal (metrics, logs or traces) is sent.
///
/// @param address the full URL, such as `http://127.0.0.1:4318/v1/logs`
/// @param headers additional HTTP headers, which often contain secrets
record Destination(URI address, Map<String, String> headers, Duration timeout, boolean gzip) {
  Destination {
    requireHttp(address);
    headers = Map.copyOf(headers);
  }

  /// @throws IllegalArgumentException if the address is not an HTTP or HTTPS URL
  static void requireHttp(URI address) {
    if (!List.of("http", "https").contains(String.valueOf(address.getScheme()))
        || address.getHost() == null) {
      throw new IllegalArgumentException(
          "the collector must be a URL such as http://127.0.0.1:4318, not \"" + address + "\"");
    }
  }

  /// Appends a signal's path to the collector's base URL, which may end with a slash.
  ///
  /// @param signal `metrics`, `logs` or `traces`
  static URI signalUrl(URI collector, String signal) {
    requireHttp(collector);
    String query = collector.getRawQuery();
    return URI.create(
        collector.getScheme()
            + "://"
            + collector.getRawAuthority()
            + collector.getRawPath().replaceFirst("/+$", "")
            + "/v1/"
            + signal
            + (query == null ? "" : "?" + query));
  }

  /// Returns the URL without its user info and query, which may contain secrets. The headers are
  /// omitted for the same reason.
  @Override
  public String toString() {
    String port = address.getPort() < 0 ? "" : ":" + address.getPort();
    return address.getScheme() + "://" + address.getHost() + port + address.getRawPath();
  }
}

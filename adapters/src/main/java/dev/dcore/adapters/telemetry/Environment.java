package dev.dcore.adapters.telemetry;

import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads OpenTelemetry's environment variables. They are often set for all programs on a machine,
/// so an invalid value is ignored with a warning, as the specification requires.
///
/// @param warnings the callback for warnings. A warning never quotes a variable's value, which may
///   be secret.
record Environment(Map<String, String> variables, Consumer<String> warnings) {
  static final String METRICS = "metrics";
  static final String LOGS = "logs";
  static final String TRACES = "traces";

  private static final String OTLP = "OTEL_EXPORTER_OTLP_";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Returns the destination of each enabled signal (metrics, logs or traces).
  ///
  /// @param collector the collector's URL, or null to use the endpoints from the environment
  /// @throws IllegalArgumentException if `collector` is not an HTTP or HTTPS URL
  Map<String, Destination> destinations(@Nullable URI collector) {
    Map<String, Destination> result = new HashMap<>();
    for (String signal : List.of(METRICS, LOGS, TRACES)) {
      String upper = signal.toUpperCase(Locale.ROOT);
      String exporters = text("OTEL_" + upper + "_EXPORTER").toLowerCase(Locale.ROOT);
      Optional<URI> address =
          collector != null
              ? Optional.of(Destination.signalUrl(collector, signal))
              : address(signal);
      if (address.isPresent() && (exporters.isEmpty() || exporters.contains("otlp"))) {
        result.put(
            signal,
            new Destination(
                address.get(),
                read(variable(signal, "HEADERS"), Environment::headers).orElse(Map.of()),
                read(variable(signal, "TIMEOUT"), Environment::timeout).orElse(TIMEOUT),
                !text(variable(signal, "COMPRESSION")).equalsIgnoreCase("none")));
      }
    }
    return result;
  }

  private Optional<URI> address(String signal) {
    String endpoint = variable(signal, "ENDPOINT");
    if (text(endpoint).isEmpty() || text("OTEL_SDK_DISABLED").equalsIgnoreCase("true")) {
      return Optional.empty();
    }
    String protocol = variable(signal, "PROTOCOL");
    if (text(protocol).equalsIgnoreCase("grpc")) {
      warnings.accept(
          "No %s are exported: %s asks for gRPC, and only http/protobuf is supported"
              .formatted(signal, protocol));
      return Optional.empty();
    }
    return read(
        endpoint,
        text -> {
          URI address = URI.create(text);
          Destination.requireHttp(address);
          return endpoint.equals(OTLP + "ENDPOINT")
              ? Destination.signalUrl(address, signal)
              : address;
        });
  }

  /// Returns the resource attributes. The environment overrides the defaults.
  Map<String, String> attributes(Map<String, String> defaults) {
    Map<String, String> result = new HashMap<>(defaults);
    read("OTEL_RESOURCE_ATTRIBUTES", Environment::pairs).ifPresent(result::putAll);
    read("OTEL_SERVICE_NAME", name -> name).ifPresent(name -> result.put("service.name", name));
    return result;
  }

  /// Returns the name of the signal-specific variable if it is set, and otherwise the general name.
  private String variable(String signal, String setting) {
    String signalVariable = OTLP + signal.toUpperCase(Locale.ROOT) + "_" + setting;
    return text(signalVariable).isEmpty() ? OTLP + setting : signalVariable;
  }

  private String text(String variable) {
    return variables.getOrDefault(variable, "").strip();
  }

  private <T> Optional<T> read(String variable, Function<String, T> parser) {
    try {
      return Optional.of(text(variable)).filter(text -> !text.isEmpty()).map(parser);
    } catch (IllegalArgumentException _) {
      warnings.accept(
          variable + " is ignored: its value does not have the format that OpenTelemetry requires");
      return Optional.empty();
    }
  }

  private static Duration timeout(String millis) {
    int number = Integer.parseInt(millis);
    if (number <= 0) {
      throw new IllegalArgumentException("a timeout must be positive");
    }
    return Duration.ofMillis(number);
  }

  private static Map<String, String> headers(String text) {
    Map<String, String> headers = pairs(text);
    headers.forEach(HttpRequest.newBuilder()::header); // Throws on an invalid header.
    return headers;
  }

  /// Parses `a=1,b=2` with percent-encoding. A plus sign is not decoded to a space.
  private static Map<String, String> pairs(String text) {
    Map<String, String> pairs = new HashMap<>();
    for (String pair : text.split(",", -1)) {
      int equals = pair.indexOf('=');
      if (equals > 0) {
        pairs.put(decode(pair.substring(0, equals)), decode(pair.substring(equals + 1)));
      } else if (!pair.isBlank()) {
        throw new IllegalArgumentException("expected NAME=VALUE");
      }
    }
    return pairs;
  }

  private static String decode(String text) {
    return URLDecoder.decode(text.strip().replace("+", "%2B"), StandardCharsets.UTF_8);
  }
}

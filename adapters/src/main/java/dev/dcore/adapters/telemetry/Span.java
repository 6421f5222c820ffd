package dev.dcore.adapters.telemetry;

import dev.dcore.kernel.annotations.Internal;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/// A finished span of a trace, for [Telemetry] to export.
///
/// @param traceId 32 hexadecimal digits
/// @param id 16 hexadecimal digits
/// @param parentId 16 hexadecimal digits, or empty for a root span
/// @param at the start time
/// @param took the duration
@Internal
public record Span(
    String traceId,
    String id,
    String parentId,
    String name,
    Instant at,
    Duration took,
    Map<String, String> attributes) {
  public Span {
    attributes = Map.copyOf(attributes);
  }
}

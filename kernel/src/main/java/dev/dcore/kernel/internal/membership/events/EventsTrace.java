package dev.dcore.kernel.internal.membership.events;

import dev.dcore.kernel.internal.base.TraceName;
import dev.dcore.kernel.monitoring.TraceRecord;

/// Trace records about user events, which applications broadcast to all members by gossip.
public sealed interface EventsTrace extends TraceRecord {
  /// An event was delivered to the application.
  @TraceName("event-happened")
  record Happened(String event, long time, String origin) implements EventsTrace {}

  /// The gossip queue was full, so this event was evicted and may not reach all members.
  @TraceName("event-displaced")
  record Displaced(String event, long time) implements EventsTrace, Notable {}
}

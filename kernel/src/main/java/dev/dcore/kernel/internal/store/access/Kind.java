package dev.dcore.kernel.internal.store.access;

import java.util.Locale;

/// The kinds of named objects on which rights can be granted. Stored grants refer to these
/// constants by name.
public enum Kind {
  KEYS,
  /// Locks, elections, semaphores, barriers, counters, groups and rate limiters.
  LOCKS,
  QUEUES,
  TOPICS,
  SETTINGS,
  /// Replicated data types.
  VALUES,
  SERVICES,
  RESOURCES,
  /// State machines that users have defined.
  MACHINES,
  /// Requests and messages sent to cluster members. A right applies to the message's name.
  REQUESTS,
  AGGREGATES;

  /// Returns the name in lower case, as users type it.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}

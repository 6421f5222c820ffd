package dev.dcore.checks.guides;

import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;

/// The patterns, and the pages in `docs/guides` that they are copied from.
public enum Subject {
  LOCK(Visits::underLock, Visits.class, "embedding", "locks"),
  QUEUE(Mails::new, Mails.class, "embedding", "queues"),
  SETTING(RateLimits::new, RateLimits.class, "shared-configuration"),
  TOPIC(Prices::new, Prices.class, "topics"),
  JAVA_LOCK(Visits::underJavaLock, Visits.class, "locks"),
  CRDT(Carts::new, Carts.class, "crdts"),
  KEYS(Colors::new, Colors.class, "store"),
  RESOURCE(Rooms::new, Rooms.class, "resources"),
  EXACTLY_ONCE(Invoices::new, Invoices.class, "exactly-once"),
  ELECTION(Visits::asLeader, Visits.class, "locks"),
  SERVICE(WebServers::new, WebServers.class, "service-discovery"),
  STATE_MACHINE(Sums::new, Sums.class, "state-machines"),
  TRANSACTION(Seats::new, Seats.class, "store"),
  SINGLETON(Reports::new, Reports.class, "applications"),
  CHANNEL(Sales::new, Sales.class, "reliable-channels"),
  SEMAPHORE(Permits::new, Permits.class, "locks"),
  PRESENCE(Presence::new, Presence.class, "crdts"),
  REQUEST(Greetings::new, Greetings.class, "messaging"),
  AGGREGATE(Sessions::new, Sessions.class, "aggregates"),
  LIMITER(Throttles::new, Throttles.class, "locks");

  /// Most of a run's cost is the cluster itself, so several subjects share it.
  private static final int PER_SEED = 5;

  /// This many consecutive seeds cover all subjects.
  public static final int SEEDS_FOR_ALL = Math.ceilDiv(values().length, PER_SEED);

  @SuppressWarnings("ImmutableEnumChecker") // A constructor has no state.
  final Function<Model, Guide> guide;

  private final Class<? extends Guide> source;

  @SuppressWarnings("ImmutableEnumChecker") // List.of
  private final List<String> pages;

  Subject(Function<Model, Guide> guide, Class<? extends Guide> source, String... pages) {
    this.guide = guide;
    this.source = source;
    this.pages = List.of(pages);
  }

  /// The class that holds the pattern.
  public Class<?> source() {
    return source;
  }

  public List<String> pages() {
    return pages;
  }

  /// Returns the subjects of one run.
  public static List<Subject> of(long seed) {
    return LongStream.range(seed * PER_SEED, (seed + 1) * PER_SEED)
        .mapToObj(number -> values()[Math.floorMod(number, values().length)])
        .toList();
  }
}

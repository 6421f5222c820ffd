package dev.dcore.sim.campaign.seeds;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.sim.base.BuildProperty;
import dev.dcore.sim.base.Warnings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;
import java.util.UUID;

/// Reads the system properties that control the campaigns of tests. A method throws an
/// `IllegalArgumentException` if a property that it needs is invalid.
public final class SeedProperties {
  public static final String SEED = "dcore.seed";
  public static final String TIMES = "dcore.seeds.times";
  public static final String FRESH = "dcore.seeds.fresh";
  public static final String ORIGIN = "dcore.seeds.origin";
  private static final String SHARD = "dcore.seeds.shard";
  private static final String FOR = "dcore.seeds.for";
  private static final String SHRINK = "dcore.seeds.shrink";
  private static final String ONLY = "dcore.seeds.only";
  private static final String TIMEOUT = "dcore.seeds.timeout";
  private static final String QUIET = "dcore.seeds.quiet";

  static final List<String> NAMES =
      List.of(
          SEED,
          TIMES,
          FRESH,
          SHARD,
          FOR,
          SHRINK,
          ONLY,
          TIMEOUT,
          BuildProperty.DELAYS,
          BuildProperty.REUSE,
          ORIGIN,
          QUIET,
          BuildProperty.RACES,
          BuildProperty.RACE_PACKAGES,
          BuildProperty.ACCEPTED_RACES);

  /// The range from which the first fresh seed is chosen. These numbers are far from the fixed
  /// seeds, but still short enough to type.
  private static final long FRESH_MIN = 100_000_000;

  private static final long FRESH_MAX = 900_000_000;

  private final Properties properties;

  public SeedProperties(Properties properties) {
    this.properties = properties;
  }

  public static SeedProperties ofSystem() {
    return new SeedProperties(System.getProperties());
  }

  /// Throws if a name is misspelt.
  public void check() {
    for (String name : new TreeSet<>(properties.stringPropertyNames())) {
      PropertyNames.check(name, properties.getProperty(name, ""));
    }
  }

  /// Checks the names and the origin, and returns the [#seedsForBudget].
  public List<Long> checkedSeeds(long first, int count) {
    check();
    checkOrigin();
    return seedsForBudget(first, count);
  }

  /// Returns the seeds to run for a test that asks for `count` consecutive ones. The list is empty
  /// if other shards run them all.
  public List<Long> seeds(long first, int count) {
    return seeds(first, count, false);
  }

  /// Like [#seeds(long, int)], but adds enough seeds to fill a time budget, unless [#TIMES] limits
  /// them.
  public List<Long> seedsForBudget(long first, int count) {
    return seeds(first, count, hasTimeBudget() && number(TIMES).isEmpty());
  }

  private List<Long> seeds(long first, int count, boolean fillsBudget) {
    Optional<Long> single = number(SEED);
    if (single.isPresent()) {
      return List.of(single.get());
    }
    Optional<Long> times = number(TIMES);
    int timesMax = Integer.MAX_VALUE / Math.max(1, count);
    if (times.filter(factor -> factor < 0 || factor > timesMax).isPresent()) {
      throw invalid(TIMES, "a number from 0 to " + timesMax);
    }
    Shard shard = shard();
    long wanted = Math.max(0, count) * times.orElse(1L);
    long total = fillsBudget ? Math.max(wanted, (long) SeedList.SIZE_MAX * shard.count()) : wanted;
    long fixed = wanted - wanted / 2;
    return text(FRESH)
        .map(
            fresh ->
                SeedList.of(first, fixed, shard)
                    .followedBy(SeedList.of(firstFresh(fresh), total - fixed, shard)))
        .orElseGet(() -> SeedList.of(first, total, shard));
  }

  /// Explains an empty list of seeds.
  public String whyNoSeeds() {
    return number(TIMES).orElse(1L) == 0
        ? TIMES + " is 0"
        : "other shards run all seeds of this test";
  }

  private static long firstFresh(String text) {
    long hash =
        UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    return Choices.seeded(parseNumber(text).orElse(hash), "seeds")
        .choice("first")
        .between(FRESH_MIN, FRESH_MAX);
  }

  /// Returns the limits within which these seeds run.
  public SeedRunner.Scope scope(List<Long> seeds) {
    return new SeedRunner.Scope(
        seeds,
        isReplay() ? Shard.ALL : shard(),
        positiveTime(FOR).orElse(null),
        Workers.fitting(),
        false);
  }

  /// Whether the user has selected a single seed.
  public boolean isReplay() {
    return number(SEED).isPresent();
  }

  public boolean hasTimeBudget() {
    return positiveTime(FOR).isPresent();
  }

  /// The time for shrinking a failure. Zero turns shrinking off.
  public Optional<Duration> shrinkBudget() {
    return time(SHRINK);
  }

  /// The real time that one run may take.
  public Optional<Duration> timeout() {
    return positiveTime(TIMEOUT);
  }

  /// The surprises of the shrunk run to replay, as its command lists them.
  public Optional<String> only() {
    if (text(ONLY).isPresent() && !isReplay()) {
      throw new IllegalArgumentException(
          ONLY + " replays a shrunk run, so it needs that run's " + SEED);
    }
    return text(ONLY);
  }

  /// Whether no preemption lasts more than a millisecond.
  public boolean hasShortDelays() {
    String value = text(BuildProperty.DELAYS).orElse("long");
    if (!value.matches("(?i)short|long")) {
      throw invalid(BuildProperty.DELAYS, "short or long");
    }
    return value.equalsIgnoreCase("short");
  }

  /// Whether `@Seeds` omits its progress, its summary and its advice.
  public boolean isQuiet() {
    String value = text(QUIET).orElse("false");
    if (!value.matches("(?i)true|false")) {
      throw invalid(QUIET, "true or false");
    }
    return Boolean.parseBoolean(value);
  }

  /// Warns if a replay has another JDK or class path than the run that failed.
  private void checkOrigin() {
    text(ORIGIN)
        .ifPresent(
            origin -> Origin.parse(origin).warnings(Origin.ofThisJvm()).forEach(Warnings::print));
  }

  private Shard shard() {
    return text(SHARD).map(Shard::parse).orElse(Shard.ALL);
  }

  private Optional<Duration> positiveTime(String name) {
    if (time(name).filter(Duration::isZero).isPresent()) {
      throw invalid(name, "a positive time");
    }
    return time(name);
  }

  private Optional<Duration> time(String name) {
    return text(name)
        .map(
            text ->
                TypedSpan.duration(text)
                    .filter(time -> time.compareTo(TypedSpan.MAX) <= 0)
                    .orElseThrow(() -> invalid(name, "a time such as 30s or 5m")));
  }

  private Optional<Long> number(String name) {
    return text(name)
        .map(text -> parseNumber(text).orElseThrow(() -> invalid(name, "a whole number")));
  }

  private static Optional<Long> parseNumber(String text) {
    try {
      return Optional.of(Long.decode(text));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  /// Returns the value of a property, unless it counts as unset.
  public Optional<String> text(String name) {
    return BuildProperty.text(properties, name);
  }

  private IllegalArgumentException invalid(String name, String expected) {
    return new IllegalArgumentException(
        name + " must be " + expected + ", not \"" + ShownText.of(text(name).orElse("")) + '"');
  }
}

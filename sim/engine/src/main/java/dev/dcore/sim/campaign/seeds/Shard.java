package dev.dcore.sim.campaign.seeds;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The subset of the seeds that one machine runs: those congruent to `index` modulo `count`. Shard
/// 0 is the same as shard `count`, so shards can be numbered from 0, as Kubernetes does, or from 1.
public record Shard(int index, int count) {
  public static final Shard ALL = new Shard(1, 1);

  private static final Pattern FORM = Pattern.compile("(\\d{1,5})\\s*/\\s*(\\d{1,5})");

  public Shard {
    if (count < 1 || index < 0 || index > count) {
      throw invalidShard(index + "/" + count);
    }
  }

  /// Parses a shard written as `INDEX/COUNT`, such as `3/20`.
  ///
  /// @throws IllegalArgumentException if the text is not a valid shard
  public static Shard parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches()) {
      throw invalidShard(text);
    }
    return new Shard(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
  }

  private static IllegalArgumentException invalidShard(String text) {
    return new IllegalArgumentException(
        "a shard must be written as INDEX/COUNT, such as 3/20, not \"" + text + '"');
  }

  public int remainder() {
    return index % count;
  }

  /// Returns the distance from `seed` to the shard's next seed, or 0 if `seed` is in the shard.
  public int offset(long seed) {
    return Math.floorMod(index - Math.floorMod(seed, count), count);
  }

  @Override
  public String toString() {
    return index + "/" + count;
  }
}

package dev.dcore.sim.campaign.seeds;

import java.util.AbstractList;
import java.util.Objects;
import java.util.function.IntFunction;

/// An immutable list of seeds that takes no memory for its elements, since there can be millions.
public final class SeedList extends AbstractList<Long> {
  /// The most seeds that one shard runs within a time budget.
  public static final int SIZE_MAX = 10_000_000;

  private final int size;
  private final IntFunction<Long> seedAt;

  private SeedList(int size, IntFunction<Long> seedAt) {
    this.size = size;
    this.seedAt = seedAt;
  }

  /// Returns those of `count` consecutive seeds that belong to the shard.
  public static SeedList of(long first, long count, Shard shard) {
    int offset = shard.offset(first);
    return new SeedList(
        Math.toIntExact(Math.ceilDiv(count - offset, shard.count())),
        index -> first + offset + (long) index * shard.count());
  }

  SeedList followedBy(SeedList next) {
    return new SeedList(
        size + next.size, index -> index < size ? get(index) : next.get(index - size));
  }

  @Override
  public Long get(int index) {
    return seedAt.apply(Objects.checkIndex(index, size));
  }

  @Override
  public int size() {
    return size;
  }
}

package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.VersionVector.Floor;
import dev.dcore.kernel.internal.base.Mix;
import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// A cache of *keyframes*, which are whole version vectors that members have recently broadcast.
/// They work as in video compression. When any member later sends an update (a *delta*, see
/// [Deltas]), it can refer to a keyframe by its digest, and omit the vector entries that the
/// keyframe covers.
///
/// Clocks affect only which keyframes are used, not safety. A member that lacks a keyframe treats
/// the deltas that refer to it as lost.
final class Keyframes {
  /// A keyframe this old has probably reached every member.
  private static final long SPREAD_NANOS = Duration.ofMillis(100).toNanos();

  /// How long deltas may refer to a keyframe. A member that missed the keyframe cannot use those
  /// deltas, and has to rely on anti-entropy for up to this long.
  private static final long LIFE_NANOS = Duration.ofSeconds(10).toNanos();

  /// Maximum number of cached keyframes. It allows for several members sending keyframes at once,
  /// and takes a few megabytes at most.
  private static final int CACHE_SIZE_MAX = 32;

  /// A cached version vector.
  ///
  /// @param sentMillis when it was sent, by the sender's wall clock
  /// @param arrivedNanos when it arrived, by this member's clock
  record Keyframe(VersionVector vector, long digest, long sentMillis, long arrivedNanos) {}

  /// The cached keyframes, newest first. All members sort them in the same way, so they retain the
  /// same ones.
  private final NavigableSet<Keyframe> cache =
      new TreeSet<>(
          Comparator.comparingLong(Keyframe::sentMillis)
              .thenComparingLong(Keyframe::digest)
              .reversed());

  /// When a member last joined or returned. That member lacks the earlier keyframes.
  private long lastJoinNanos = Long.MIN_VALUE;

  void add(VersionVector vector, long sentMillis, long nowNanos) {
    cache.removeIf(each -> nowNanos - each.arrivedNanos() > 2 * LIFE_NANOS);
    cache.add(new Keyframe(vector, digest(vector), sentMillis, nowNanos));
    if (cache.size() > CACHE_SIZE_MAX) {
      cache.removeLast();
    }
  }

  void onMemberAppeared(long nowNanos) {
    lastJoinNanos = nowNanos;
  }

  Optional<VersionVector> find(long digest) {
    return cache.stream().filter(each -> each.digest() == digest).findFirst().map(Keyframe::vector);
  }

  /// Returns the latest keyframe that a sender with the version vector `seen` may refer to. `seen`
  /// must cover the keyframe. Otherwise the delta would claim updates that the sender has never
  /// seen, and receivers would treat the values of those updates as deleted.
  Optional<Keyframe> usable(VersionVector seen, long nowNanos) {
    return cache.stream()
        .filter(each -> each.arrivedNanos() > lastJoinNanos && !isSpreading(each, nowNanos))
        .filter(each -> nowNanos - each.arrivedNanos() < LIFE_NANOS)
        .filter(each -> seen.covers(each.vector()))
        .findFirst();
  }

  /// Returns whether a keyframe is about to become usable, so that no other is needed.
  boolean anySpreading(long nowNanos) {
    return cache.stream().anyMatch(each -> isSpreading(each, nowNanos));
  }

  private static boolean isSpreading(Keyframe keyframe, long nowNanos) {
    return nowNanos - keyframe.arrivedNanos() < SPREAD_NANOS;
  }

  static long digest(VersionVector vector) {
    long digest = Mix.combine(0, vector.dots().size());
    for (Dot dot : vector.dots()) {
      digest = Mix.combine(Mix.combine(digest, dot.writer().lineage()), dot.writer().epoch());
      digest = Mix.combine(Mix.combine(digest, dot.writer().id()), dot.counter());
    }
    for (Floor floor : vector.floors()) {
      digest = Mix.combine(Mix.combine(digest, floor.lineage()), floor.epoch());
    }
    return digest;
  }
}

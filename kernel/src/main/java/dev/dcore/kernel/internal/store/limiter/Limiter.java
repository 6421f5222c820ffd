package dev.dcore.kernel.internal.store.limiter;

import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Status;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.transport.RecordCodec;
import org.jspecify.annotations.Nullable;

/// The stored record of one limiter. A limiter without a record has a full bucket.
///
/// @param isSet whether the bucket's rate was set on purpose, instead of declared by a caller
/// @param declaredNanos when a caller that declares the bucket's rate last took a permit
/// @param sweepNanos the time in the record's index entry, or 0 if it has none
record Limiter(Bucket bucket, boolean isSet, long declaredNanos, long sweepNanos) {
  static final byte KIND = 'l';
  static final RecordCodec<Limiter> CODEC = RecordCodec.plain("limiter", Limiter.class);

  /// A declared rate gives way to another after this long without use. So a deployment changes the
  /// rate of a limiter that is never idle, but two versions that keep it busy do not alternate.
  static final long DECLARATION_NANOS = 10_000_000_000L;

  static byte[] key(String name) {
    return NamedRules.keys(KIND, name);
  }

  static @Nullable Limiter stored(StateReader state, String name) {
    byte[] value = state.get(key(name));
    return value == null ? null : CODEC.decodeOwn(value, "a rate limiter");
  }

  /// Returns the limiter as a caller that declares this rate finds it.
  ///
  /// @return null if the limiter has no record, and the caller declares no rate
  static @Nullable Limiter find(StateReader state, String name, Rate declared, long nowNanos) {
    Limiter stored = stored(state, name);
    if (stored == null && declared.equals(Rate.NONE)) {
      return null;
    }
    Limiter found =
        stored != null
            ? stored
            : new Limiter(new Bucket(declared, declared.burst(), 0), false, nowNanos, 0);
    Bucket bucket = found.bucket;
    long lapsedNanos = found.declaredNanos + DECLARATION_NANOS;
    if (!found.isSet && !declared.equals(Rate.NONE) && nowNanos >= lapsedNanos) {
      bucket = bucket.at(lapsedNanos).with(declared);
    }
    long declaredNanos = bucket.rate().equals(declared) ? nowNanos : found.declaredNanos;
    return new Limiter(bucket.at(nowNanos), found.isSet, declaredNanos, found.sweepNanos);
  }

  Limiter with(Bucket next) {
    return new Limiter(next, isSet, declaredNanos, sweepNanos);
  }

  /// Returns a copy whose rate is set, or else gives way to the next one that is declared.
  Limiter withSet(boolean set, long nowNanos) {
    return new Limiter(bucket, set, nowNanos - DECLARATION_NANOS, sweepNanos);
  }

  Limiter withSweep(long nanos) {
    return new Limiter(bucket, isSet, declaredNanos, nanos);
  }

  long fullNanos() {
    return bucket.reachesNanos(bucket.rate().burst());
  }

  Status status(long nowNanos, int granted, int spare) {
    long waitNanos = Math.max(0, bucket.reachesNanos(1) - nowNanos);
    return new Status(bucket.rate(), isSet, bucket.permits(), waitNanos, granted, spare);
  }
}

package dev.dcore.kernel.identity;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;

/// SWIM's incarnation number, which orders the gossip about one member. A member refutes a
/// suspicion by raising it. It combines the *boot number*, which counts the node's starts, with a
/// counter.
///
/// ```text
/// bit 52                24 23                  0
///     +------------------+--------------------+
///     |   boot (29 bit)  |  counter (24 bit)  |
///     +------------------+--------------------+
/// ```
///
/// Only the boot number is stored, once per start, so a full or stalled disk never keeps a node
/// from refuting. The number has 53 bits, so that every JSON parser represents it exactly.
///
/// A counter that overflows carries into the boot number. That is harmless, because the incarnation
/// only has to grow: a restarted node that learns of a higher incarnation of itself continues above
/// it.
@Internal
public final class Incarnation {
  private static final int COUNTER_BITS = 24;

  /// The largest valid incarnation, on the wire and in memory.
  public static final long MAX = (1L << 53) - 1;

  /// The largest boot number.
  public static final long BOOT_MAX = MAX >>> COUNTER_BITS;

  private Incarnation() {}

  /// The first incarnation of a boot.
  public static long ofBoot(long boot) {
    Invariant.check(boot > 0 && boot <= BOOT_MAX, "boot number out of range: " + boot);
    return boot << COUNTER_BITS;
  }

  public static long boot(long incarnation) {
    return incarnation >>> COUNTER_BITS;
  }

  public static long counter(long incarnation) {
    return incarnation & ((1L << COUNTER_BITS) - 1);
  }

  public static boolean valid(long incarnation) {
    return incarnation > 0 && incarnation <= MAX;
  }
}

package dev.dcore.kernel.internal.identity;

import dev.dcore.kernel.identity.NodeId;

/// A source of unpredictable bits, for ids and keys. It is separate from the seeded randomness of
/// protocols, which must be reproducible and need not be secret.
@FunctionalInterface
public interface Entropy {
  long nextLong();

  /// Returns a random node id. It is never all zeros, because that id means "no node".
  default NodeId nextId() {
    long high = nextLong();
    long low = nextLong();
    return high == 0 && low == 0 ? new NodeId(0, 1) : new NodeId(high, low);
  }
}

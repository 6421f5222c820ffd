package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.contracts.OrderedBytesContract;

/// Runs the contract on a cleared fork of a non-empty base, whose entries must all stay hidden.
class ForkedBytesTest extends OrderedBytesContract {
  private static final int COVERED = 1_000;

  @Override
  protected OrderedBytes open() {
    MemoryBytes base = new MemoryBytes();
    ByteWrites writes = new ByteWrites();
    for (int i = 0; i < COVERED; i++) {
      writes.put(new byte[] {(byte) (i * 37), (byte) i}, new byte[] {7});
    }
    base.write(writes);
    OrderedBytes fork = new ForkedBytes(base.snapshot());
    fork.clear();
    return fork;
  }
}

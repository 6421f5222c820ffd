package dev.dcore.kernel.internal.storage;

/// The outputs of [SlotPair] and [SlotTurns], which store one value durably in two files. Each file
/// is a *slot*, numbered 0 or 1. An output either requests a disk operation or reports a result.
/// Only one operation is in flight at a time, so a write cannot overtake an earlier sync.
public sealed interface SlotPairEffect {
  record ReadSlot(int slot) implements SlotPairEffect {}

  record WriteSlot(int slot, byte[] bytes) implements SlotPairEffect {}

  record SyncSlot(int slot) implements SlotPairEffect {}

  record SyncDirectory() implements SlotPairEffect {}

  /// The result of a load or a store.
  sealed interface Result extends SlotPairEffect {}

  /// Nothing was ever stored here.
  record Empty() implements Result {}

  record Loaded(byte[] value) implements Result {}

  /// A value was stored, but no slot is intact.
  record Damaged() implements Result {}

  /// The value is durable.
  record Stored() implements Result {}

  /// A write or sync failed. A [SlotPair] accepts no further requests to store a value.
  record StoreFailed(String reason) implements Result {}
}

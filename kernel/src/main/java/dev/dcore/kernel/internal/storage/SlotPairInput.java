package dev.dcore.kernel.internal.storage;

/// The inputs of [SlotPair] and [SlotTurns], the state machines that durably store one value in two
/// files (*slots*). An input is either a request or the result of a disk operation.
public sealed interface SlotPairInput {
  /// Reads both slots. It must be the first input, and is sent only once.
  record Load() implements SlotPairInput {}

  /// Replaces the value. Only one such request may be in flight.
  record Store(byte[] value) implements SlotPairInput {}

  record ReadDone(byte[] bytes) implements SlotPairInput {}

  /// A write or sync has succeeded.
  record Done() implements SlotPairInput {}

  record Failed(String reason) implements SlotPairInput {}
}

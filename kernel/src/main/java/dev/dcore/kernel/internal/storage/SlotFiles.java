package dev.dcore.kernel.internal.storage;

import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;

/// Connects a [SlotPair] or [SlotTurns] to the disk. These protocols store one small value in two
/// *slots*, the files `NAME.0` and `NAME.1`. This class executes the protocol's disk operations one
/// at a time, and passes the results of loads and stores to a callback.
public final class SlotFiles {
  /// Receives the result of each load or store, together with the current time.
  @FunctionalInterface
  public interface Results {
    void accept(long nowNanos, SlotPairEffect.Result result);
  }

  private final Disk disk;
  private final Protocol<SlotPairInput, SlotPairEffect> slots;
  private final String name;
  private final int bytesMax;
  private final Results results;
  private long lastOperationId;

  /// @param bytesMax the maximum size of a slot file
  public SlotFiles(
      SharedDisk disk,
      Protocol<SlotPairInput, SlotPairEffect> slots,
      String name,
      int bytesMax,
      Results results) {
    this.disk = disk.of(this::onDisk);
    this.slots = slots;
    this.name = name;
    this.bytesMax = bytesMax;
    this.results = results;
  }

  public void step(long nowNanos, SlotPairInput input) {
    slots.step(nowNanos, input, effect -> execute(nowNanos, effect));
  }

  private void onDisk(long nowNanos, DiskEvent event) {
    Invariant.check(event.ticket() == lastOperationId, "the completed operation is unknown");
    step(
        nowNanos,
        switch (event) {
          case DiskEvent.Read(long _, byte[] bytes) -> new SlotPairInput.ReadDone(bytes);
          case DiskEvent.Done _ -> new SlotPairInput.Done();
          case DiskEvent.Failed(long _, String reason, boolean _) ->
              new SlotPairInput.Failed(reason);
          case DiskEvent.Filled _, DiskEvent.Listed _ ->
              throw new IllegalStateException("unexpected result of a partial read or a listing");
        });
  }

  private void execute(long nowNanos, SlotPairEffect effect) {
    switch (effect) {
      case SlotPairEffect.ReadSlot(int slot) -> disk.read(++lastOperationId, file(slot), bytesMax);
      case SlotPairEffect.WriteSlot(int slot, byte[] bytes) ->
          disk.write(++lastOperationId, file(slot), 0, bytes);
      case SlotPairEffect.SyncSlot(int slot) -> disk.sync(++lastOperationId, file(slot));
      case SlotPairEffect.SyncDirectory _ -> disk.syncDirectory(++lastOperationId);
      case SlotPairEffect.Result result -> results.accept(nowNanos, result);
    }
  }

  private String file(int slot) {
    return name + "." + slot;
  }
}

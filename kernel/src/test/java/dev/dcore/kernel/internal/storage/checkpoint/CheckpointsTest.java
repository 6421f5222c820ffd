package dev.dcore.kernel.internal.storage.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CheckpointsTest {
  private final Checkpoints checkpoints =
      new Checkpoints(new MemoryBytes(), ByteBuffer::allocate, CheckpointConfig.DEFAULT, 1L << 56);
  private final List<CheckpointEffect> effects = new ArrayList<>();

  /// Otherwise a new checkpoint would appear older than the existing checkpoints.
  @Test
  void directoryThatCannotBeListedIsNotTakenForAnEmptyOne() {
    step(new CheckpointInput.Open(1, 2));
    var list = assertInstanceOf(CheckpointEffect.Operation.class, effects.removeFirst());
    assertInstanceOf(DiskOperation.List.class, list.operation());

    step(new CheckpointInput.Disk(new DiskEvent.Failed(list.ticket(), "it cannot be read")));

    assertEquals(List.of(new CheckpointEffect.Unlisted("it cannot be read")), effects);
    assertFalse(checkpoints.idle(), "none may begin");
  }

  private void step(CheckpointInput input) {
    checkpoints.step(0, input, effects::add);
  }
}

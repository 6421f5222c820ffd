package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/// Tests a group whose store reaches its size limit.
final class FullGroupTest {
  private static final int BYTES_MAX = 200_000;
  private static final long TIMEOUT_NANOS = 5_000_000_000L;

  private final SimulatedGroup group =
      new SimulatedGroup(
          5, 3, 3, _ -> new KvMachine(new StoreLimits(100, 10_000, 20_000, 10, BYTES_MAX)));

  @Test
  void writesInFlightDoNotExceedTheStoreLimit() {
    group.startAll();
    group.runFor(5);
    for (int i = 0; i < 1_000; i++) {
      byte[] key = ("key" + i).getBytes(StandardCharsets.UTF_8);
      byte[] command = KvMessages.MUTATIONS.encode(new KvOp.Put(key, new byte[1_000]));
      group.leader().command(new Command.Submit(-1 - i, command, TIMEOUT_NANOS));
    }
    group.runFor(5);

    GroupAnswer.Status status = group.status(group.leader());
    assertTrue(status.bytes() > BYTES_MAX / 2, "it holds " + status.bytes() + " bytes");
    assertTrue(status.bytes() <= BYTES_MAX, "it holds " + status.bytes() + " bytes");
  }
}

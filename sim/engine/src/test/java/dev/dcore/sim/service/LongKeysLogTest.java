package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that a service's keys open even if their log exceeds the limit on unapplied entries.
@Tag("slow")
final class LongKeysLogTest {
  private static final int STARTS = 6;
  private static final int WRITES = 40;

  private static final class Filler implements Service {
    private final DurableKeys keys;
    private final List<String> opened;

    Filler(Host host, List<String> opened) {
      this.keys = host.keys("filler");
      this.opened = opened;
    }

    @Override
    public void start(NodeIdentity self) {
      keys.open(
          failure -> {
            opened.add(failure);
            for (int i = 0; i < WRITES; i++) {
              byte[] key = {(byte) opened.size(), (byte) i};
              keys.write(List.of(new DurableKeys.Edit(key, new byte[600 << 10])), _ -> {});
            }
          });
    }
  }

  @Test
  void keysOpenAfterEveryRestart() {
    List<String> opened = new ArrayList<>();
    SimulatedCluster cluster = SimulatedCluster.start(1, 1, host -> new Filler(host, opened));
    SimProcess node = cluster.nodes().getFirst();
    cluster.runFor(Duration.ofSeconds(5));
    for (int start = 2; start <= STARTS; start++) {
      node.kill();
      node.start();
      cluster.runFor(Duration.ofSeconds(5));
    }

    assertEquals(Collections.nCopies(STARTS, ""), opened);
  }
}

package dev.dcore.sim.campaign.seeds;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WorkersTest {
  @ParameterizedTest
  @CsvSource({"64, 4096, 4", "2, 65536, 2", "8, 512, 1"})
  void workersFitBothProcessorsAndMemory(int processors, long mib, int workers) {
    assertEquals(workers, Workers.fitting(processors, mib << 20));
  }
}

package dev.dcore.io.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpLimitsTest {
  @ParameterizedTest
  @CsvSource({"0, 4096, 2048", "4096, 4096, 3072", "65536, 256, 4096", "65536, 4096, 16384"})
  void connectionsFollowTheLimitOfOpenFilesAndTheHeap(
      long files, long heapMebibytes, int connections) {
    assertEquals(connections, HttpLimits.connectionsFor(files, heapMebibytes << 20));
  }
}

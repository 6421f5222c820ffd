package dev.dcore.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  @Test
  void aPortThatWasFoundIsFreeForItsServerAndNotFoundAgain() throws Exception {
    int port = FreePorts.find(1, Set.of()).getFirst();

    assertFalse(FreePorts.reserve(port));
    assertTrue(FreePorts.isFree(port));
  }
}

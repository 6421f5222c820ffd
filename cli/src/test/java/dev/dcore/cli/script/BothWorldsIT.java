package dev.dcore.cli.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.script.Script;
import dev.dcore.sim.script.SimulatedWorld;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs each script both in the simulator and on real sockets and files, and expects the same
/// results.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
final class BothWorldsIT {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "join",
        "join-and-leave",
        "crash-and-restart",
        "pause-and-refute",
        "wiped-disk-same-name",
        "store-failover",
        "store-paused-leader",
        "store-leases",
        "store-voters"
      })
  void aScriptPassesBothSimulatedAndOnRealSockets(String name) throws IOException {
    Script script = read(name);

    Script happened;
    try (RealWorld real = new RealWorld()) {
      happened = script.run(real);
    }
    assertEquals(answers(script), answers(happened));
    try (SimulatedWorld simulated = new SimulatedWorld(1)) {
      assertEquals(script, script.run(simulated));
    }
  }

  private static List<List<String>> answers(Script script) {
    return script.blocks().stream().map(Script.Block::answer).toList();
  }

  private static Script read(String name) throws IOException {
    try (InputStream text = Script.class.getResourceAsStream("/scenarios/" + name + ".txt")) {
      return Script.parse(new String(text.readAllBytes(), StandardCharsets.UTF_8));
    }
  }
}

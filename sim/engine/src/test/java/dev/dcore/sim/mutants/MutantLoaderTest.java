package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.Trial;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The JVM is patched only once, but each mutant has its own copy of the simulated files and
/// sockets. If the hooks called the wrong copy, every whole-program mutant would be killed for the
/// wrong reason.
@Tag("slow")
final class MutantLoaderTest {
  public static final class Serves implements LongFunction<List<String>> {
    public static void main(String[] arguments) throws Exception {
      try (ServerSocket port = new ServerSocket(80)) {
        Files.writeString(Path.of("/port"), "on " + port.getLocalPort());
      }
    }

    @Override
    public List<String> apply(long seed) {
      FaultChoice none = new FaultChoice(List.of(), FaultChoice.Strength.NONE);
      Simulated.Outcome end =
          Simulated.attempt(
              new Trial(seed, 0, none, _ -> {}),
              () -> Simulated.machine("one").start(Serves.class).awaitExit());
      return List.of(end.why());
    }
  }

  @Test
  void eachCopyOfTheSimulatorHasItsOwnFilesAndSockets() {
    assertEquals(List.of(""), Zoo.load(Map.of(), Serves.class).apply(1));
    assertEquals(List.of(""), new Serves().apply(1));
    assertEquals(List.of(""), Zoo.load(Map.of(), Serves.class).apply(1));
  }
}

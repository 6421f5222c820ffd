package dev.dcore.checks.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The simulator's engine uses none of its tools. That neither uses a scenario follows from their
/// modules.
@Tag("static")
class SimulatorLayersTest {
  private static final String SIM = "dev.dcore.sim.";

  /// Two released classes cannot move into the packages of their layers.
  private static final Pattern ENGINE =
      Pattern.compile(
          "(base|time|runtime|monitoring|transport|chaos|costs|machines|aim|threads|sockets|files"
              + "|loading)\\.(?!ParallelSeeds).*|persistence\\.[A-Z].*|check\\.NotCheckable");

  private static final List<ClassFacts> CLASSES = Project.classesOf("sim");

  @Test
  void theEngineUsesNoTool() {
    ArchitectureTest.assertNone(
        CLASSES.stream()
            .filter(each -> isEngine(each.name()))
            .flatMap(each -> toolsOf(each).stream().map(tool -> each.name() + " uses " + tool))
            .toList());
  }

  @Test
  void theUseOfAToolIsSeen() {
    ClassFacts tool =
        CLASSES.stream().filter(it -> it.name().equals(SIM + "program.Simulated")).findAny().get();

    assertEquals(1, toolsOf(tool).stream().filter((SIM + "service.Trial")::equals).count());
  }

  private static List<String> toolsOf(ClassFacts facts) {
    return facts.types().stream().filter(type -> type.startsWith(SIM) && !isEngine(type)).toList();
  }

  private static boolean isEngine(String type) {
    return ENGINE.matcher(type.substring(SIM.length())).matches();
  }
}

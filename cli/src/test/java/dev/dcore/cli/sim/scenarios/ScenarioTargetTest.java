package dev.dcore.cli.sim.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.campaign.runner.Draws;
import dev.dcore.sim.campaign.runner.Shrunk;
import dev.dcore.sim.shrink.Attempt;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

@Tag("slow")
final class ScenarioTargetTest {
  /// No seed of a built-in scenario is known to fail, so the command cannot produce these tests.
  @Test
  void savedTestsCompileAndRun(@TempDir Path directory) throws Exception {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", System.getProperty("java.class.path")));
    Attempt failure = new Attempt("a violation", 1, List.of(), List.of());
    for (SimScenario each : SimScenario.values()) {
      var plan =
          new ScenarioTarget(each, Duration.ofSeconds(1), Duration.ZERO, true, List.of(), false)
              .plan(each.nodes().usual(), Draws.ALL);
      String source =
          ScenarioTarget.test(new Shrunk(plan, 7, 0, failure, false)).source(each.name());
      arguments.add(Files.writeString(directory.resolve(each.name() + ".java"), source).toString());
    }

    assertEquals(
        0,
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, arguments.toArray(String[]::new)));
    try (var loader = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
      Class<?> test = loader.loadClass(SimScenario.RAFT.name());
      ReflectionSupport.invokeMethod(
          test.getDeclaredMethod("thisRunPasses"), ReflectionSupport.newInstance(test));
    }
  }
}

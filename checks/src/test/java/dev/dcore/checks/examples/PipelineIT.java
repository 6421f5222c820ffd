package dev.dcore.checks.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.testbed.process.Child;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `check` runs this example only in the simulator, in [OwnRacesTest].
@Tag("real-time")
@Needs("curl")
@Tag("soak")
@Tag("soak-only")
class PipelineIT {
  @TempDir private Path directory;

  private static String curl(URI agent, String path, String... options) throws Exception {
    List<String> command = new ArrayList<>(List.of("curl", "-sS", "-m", "30"));
    command.addAll(List.of(options));
    command.add(agent + path);
    return Child.run(Duration.ofSeconds(40), command).out();
  }

  /// Waits until the run's status has a line that matches `wanted`, and returns the match.
  private static String await(URI agent, String run, String wanted) throws Exception {
    Pattern line = Pattern.compile(wanted + ".*");
    String[] found = {""};
    ExampleCluster.await(
        wanted + " in " + run,
        () -> {
          Matcher lines = line.matcher(curl(agent, "/runs/" + run));
          found[0] = lines.find() ? lines.group() : "";
          return !found[0].isEmpty();
        });
    return found[0];
  }

  @Test
  void aRunContinuesWhenTheAgentOfItsStepDies() throws Exception {
    ExampleCluster cluster = ExampleCluster.running();
    Map<String, URI> agents = cluster.addresses("pipeline");
    Path marks = directory.resolve("marks");
    Path hold = Files.createFile(directory.resolve("hold"));
    String text =
        """
        build: echo "built $RUN"
        check after build: echo begun >>"MARKS"; while test -e "HOLD"; do sleep 0.1; done; \
        echo ended >>"MARKS"
        docs after build: echo written
        ok after check, docs by 2 people
        deploy after ok: echo "deployed by $STEP"
        """;
    Path steps = directory.resolve("steps");
    Files.writeString(
        steps, text.replace("MARKS", marks.toString()).replace("HOLD", hold.toString()));
    URI first = agents.get("n1");
    assertEquals("version 1\n", curl(first, "/pipelines/ship", "-T", steps.toString()));
    assertTrue(curl(first, "/pipelines/ship", "-X", "POST").startsWith("ship-1, version 1"));

    String victim = await(agents.get("n2"), "ship-1", "RUNNING +check").replaceFirst(".* on ", "");
    ExampleCluster.await(
        "its command runs", () -> Files.exists(marks) && Files.readString(marks).equals("begun\n"));
    cluster.kill(victim);
    agents.remove(victim);
    URI one = agents.values().iterator().next();
    Files.writeString(steps, "other: false");
    assertEquals("version 2\n", curl(one, "/pipelines/ship", "-T", steps.toString()));

    ExampleCluster.await("its command runs again", () -> Files.readAllLines(marks).size() > 1);
    Files.delete(hold);
    assertTrue(await(one, "ship-1", "DONE +check").contains("attempt 2"));
    await(one, "ship-1", "ASKS +ok"); // The victim may have had `docs`, too.
    curl(one, "/runs/ship-1/ok?by=Ann", "-X", "POST");
    String once = curl(one, "/runs/ship-1/ok?by=ann", "-X", "POST");
    assertTrue(once.contains("ASKS"), once);
    curl(one, "/runs/ship-1/ok?by=bob", "-X", "POST");
    await(one, "ship-1", "ship-1, version 1: DONE");
    assertEquals("deployed by deploy\n", curl(one, "/runs/ship-1/deploy"));
    // Check this last, so that a command that outlived its agent has had time to write its mark.
    assertEquals(List.of("begun", "begun", "ended"), Files.readAllLines(marks));
  }

  @Test
  void aRunFailsWhenAStepHasNoAttemptLeft() throws Exception {
    URI agent = ExampleCluster.running().addresses("pipeline").get("n1");
    Path steps = directory.resolve("steps");
    String mark = directory.resolve("mark").toString();
    Files.writeString(
        steps,
        """
        shaky retry 1: test -e "MARK" || { touch "MARK"; exit 3; }\r
        long after shaky timeout 1s: sleep 60\r
        last after long: true\r
        """
            .replace("MARK", mark));
    curl(agent, "/pipelines/fail", "-T", steps.toString());
    curl(agent, "/pipelines/fail", "-X", "POST");
    await(agent, "fail-1", "fail-1, version 1: FAILED");
    String run = curl(agent, "/runs/fail-1");
    assertTrue(run.matches("(?s).*DONE +shaky .* attempt 2 .*FAILED +long .*WAITING +last.*"), run);
  }

  @Test
  void aMalformedStepIsRefused() throws Exception {
    URI agent = ExampleCluster.running().addresses("pipeline").get("n1");
    String answer = curl(agent, "/pipelines/wrong", "-X", "PUT", "-d", "test after build: true");
    assertTrue(answer.startsWith("{\"error\":\"\\\"test after build: true\\\": a step"), answer);
  }
}

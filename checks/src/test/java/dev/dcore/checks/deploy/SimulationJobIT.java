package dev.dcore.checks.deploy;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.testbed.process.Child;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the pods of the simulation's Job as processes, with its command and variables.
@Tag("real-time")
@Tag("soak")
@Needs("kubectl")
class SimulationJobIT {
  private static final Path ROOT = Manifest.DEPLOY.resolve("..").normalize();
  private static final String FILE = "src/test/java/shop/ShopTest.java";
  private static final String SOURCE =
      """
      package shop;

      import dev.dcore.kernel.service.*;
      import dev.dcore.sim.service.*;
      import java.time.Duration;

      class ShopTest implements Service {
        static void simulate(Trial trial) {
          SimulatedCluster cluster = trial.start(_ -> new ShopTest());
          cluster.always("it is open", () -> true);
          cluster.runWithFaults(Duration.ofSeconds(5 + trial.seed() % 5));
          if (trial.seed() % 4 == 0) throw new IllegalStateException("sold twice");
          if (trial.seed() % 5 == 0) throw new IllegalStateException("lost an order");
        }
      }
      """;

  @TempDir private Path checkout;

  /// The image's working directory.
  @TempDir private Path project;

  private final List<Dcore.Running> pods = new ArrayList<>();

  @AfterEach
  void stopPods() throws InterruptedException {
    for (Dcore.Running pod : pods) {
      pod.process().destroyForcibly().waitFor();
    }
  }

  /// Lays out what Maven leaves in a project, and copies it as the Dockerfile does.
  private void buildImage(String source) throws Exception {
    for (String each :
        List.of(
            "src/test/java/shop", "target/classes", "target/test-classes", "target/dependency")) {
      Files.createDirectories(checkout.resolve(each));
    }
    Files.writeString(checkout.resolve(FILE), source);
    Files.writeString(checkout.resolve("target/test-classes/limit.txt"), "3");
    Files.createFile(checkout.resolve("target/shop-1.jar"));
    String script =
        """
        cd "$1" && sed -n '/^WORKDIR/,$s/^COPY //p' "$3" | while read -r from to; do
          mkdir -p "$(dirname "$2/$to.")" && cp -r $from "$2/$to" || exit
        done
        """;
    Path dockerfile = Manifest.DEPLOY.resolve("simulation/Dockerfile");
    var _ =
        Child.run(
            PATIENCE,
            List.of("sh", "-c", script, "copy", "" + checkout, "" + project, "" + dockerfile),
            0,
            "");
    Files.createDirectories(project.resolve("results"));
  }

  /// @param options added to those of the Job
  private void startPods(String source, int shards, String options) throws Exception {
    buildImage(source);
    Spec job = Spec.of(Manifest.simulation());
    Spec container = job.named("spec.template.spec.containers", "shard");
    assertEquals(job.text("spec.completions"), container.named("env", "SHARDS").text("value"));
    for (int index = 0; index < shards; index++) {
      ProcessBuilder pod = new Dcore(project).process(container.texts("command"));
      Map<String, String> variables = pod.environment();
      container.list("env").forEach(each -> variables.put(each.text("name"), each.text("value")));
      variables.put("PATH", ROOT + ":" + variables.get("PATH"));
      variables.put("OPTIONS", variables.get("OPTIONS") + " " + options);
      variables.put("SHARDS", String.valueOf(shards));
      variables.put("JOB_COMPLETION_INDEX", String.valueOf(index));
      Path out = project.resolve(index + ".out");
      Path err = project.resolve(index + ".err");
      pod.redirectOutput(out.toFile()).redirectError(err.toFile());
      pods.add(new Dcore.Running(pod.start(), out, err));
    }
  }

  /// Runs a command that fails. Leaves out the paths of replay commands, which are absolute here.
  private JsonObject failing(String command) throws Exception {
    Dcore.Ended ended = new Dcore(project).runHere((command + " --json").split(" ", -1));
    assertEquals(1, ended.exitCode(), ended.err());
    return JsonObject.parse(ended.out().replaceAll("sim run .* --seed", "sim run --seed"));
  }

  @Test
  @Tag("soak-only") // `SimCampaignTest` is the short form.
  void threeMergedShardsReportWhatOneCampaignDoes() throws Exception {
    startPods(SOURCE, 3, "--runs 20");
    for (Dcore.Running pod : pods) {
      pod.await().says(1, "sold twice");
    }

    JsonObject merged =
        failing("sim merge results/shard-0.json results/shard-1.json results/shard-2.json");
    JsonObject whole = failing("sim run " + FILE + " --runs 20");

    assertEquals(2, whole.list("failed").size());
    assertEquals(List.of(), merged.texts("problems"));
    List.of("wallSeconds", "events").forEach(whole::remove);
    List.of("wallSeconds", "shortest", "shards", "problems").forEach(merged::remove);
    assertEquals(whole, merged);
  }

  @Test
  void aTerminatedPodHasReportedItsFailures() throws Exception {
    startPods(SOURCE, 1, "--jobs 1");
    Dcore.Running pod = pods.getFirst();
    pod.awaitOutput("seed 4 fails");

    pod.process().destroy();

    pod.await().says(143, "--seed 4 --origin ");
    JsonObject merged = failing("sim merge results/shard-0.json");
    assertFalse(merged.list("failed").isEmpty());
    assertTrue(merged.flag("incomplete"));
    assertEquals(List.of("a signal stopped shard 0/1"), merged.texts("problems"));
  }

  @Test
  void aTestFindsItsResourcesAndTheProjectsJar() throws Exception {
    String source =
        """
        package shop;

        class ShopTest {
          static void simulate(dev.dcore.sim.service.Trial trial) {
            boolean hasResource = ShopTest.class.getResource("/limit.txt") != null;
            boolean hasJar = new java.io.File("target/shop-1.jar").exists();
            throw new IllegalStateException("resource " + hasResource + ", jar " + hasJar);
          }
        }
        """;
    startPods(source, 1, "--runs 1");

    assertEquals(1, pods.getFirst().await().exitCode());
    String result = Files.readString(project.resolve("results/shard-0.json"));
    assertTrue(result.contains("resource true, jar true"), result);
    String classPath =
        Spec.of(Manifest.simulation())
            .named("spec.template.spec.containers", "shard")
            .named("env", "CLASS_PATH")
            .text("value");
    assertTrue(
        Files.readAllLines(Manifest.DEPLOY.resolve("simulation/github-actions.yml"))
            .contains("  CLASS_PATH: " + classPath),
        "the workflow has the Job's class path");
  }

  @ParameterizedTest
  @CsvSource({
    "1073741824, -Xmx512m -Xms512m -Xmn170m",
    "6442450944, -Xmx3072m -Xms1024m -Xmn600m",
    "68719476736, ''",
    "9223372036854771712, ''",
    "max, ''"
  })
  void theHeapFitsTheContainer(String limit, String flags) throws Exception {
    Path file = Files.writeString(project.resolve("memory.max"), limit + "\n");

    assertEquals(flags, flagsOf("add_container_flags absent", file.toString()));
  }

  @ParameterizedTest
  @CsvSource({
    "--class-path, -XX:TieredStopAtLevel=1",
    "--classpath=lib/*, -XX:TieredStopAtLevel=1",
    "--verify, ''"
  })
  void onlyASimulationWithLibrariesRunsWithoutC2(String option, String flags) throws Exception {
    assertEquals(flags, flagsOf("add_compiler_flags sim run Test.java", option));
  }

  /// The JVM flags that a function of the launcher adds.
  private static String flagsOf(String call, String lastArgument) throws Exception {
    String script = "source \"$1\"; flags=(); " + call + " \"$2\"; echo \"${flags[*]}\"";
    List<String> command =
        List.of("bash", "-c", script, "test", ROOT + "/cli/src/dist/bin/dcore", lastArgument);
    return Child.run(PATIENCE, command, 0, "").out().strip();
  }
}

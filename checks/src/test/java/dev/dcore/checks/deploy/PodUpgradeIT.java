package dev.dcore.checks.deploy;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.etcd.ApiServer;
import dev.dcore.checks.etcd.RealEtcd;
import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Programs;
import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual's upgrade on Kubernetes against the real controllers of StatefulSets and
/// disruption budgets. No pod runs: the test reports their readiness, as a kubelet would.
/// [DeployFilesTest] is the quick counterpart.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs({"kube-apiserver", "kube-controller-manager", "kubectl", "etcd"})
class PodUpgradeIT {
  private static final List<String> AGENTS = List.of("dcore-0", "dcore-1", "dcore-2");
  private static final String OLD_IMAGE = "dcore:old";
  private static final Instant LONG_AGO = Instant.parse("2020-01-01T00:00:00Z");
  private static final String FINISHED = "the procedure has finished";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Test
  void anUpgradeNeverStopsASecondAgentUntilTheOthersAreAvailable() throws Exception {
    try (RealEtcd etcd = RealEtcd.start(directory);
        ApiServer server = new ApiServer(directory, List.of(etcd.endpoint()));
        Child _ = startControllers(server)) {
      installThePreviousRelease();
      report("dcore-1", /* ready= */ false, Instant.now());
      awaitAllowedDisruptions(0);

      try (Child procedure = startProcedure()) {
        String down = "dcore-1";
        for (int i = 0; i < AGENTS.size(); i++) {
          String agent = AGENTS.get(i);
          awaitTwoPolls(procedure);
          assertEquals(AGENTS.subList(i, AGENTS.size()), oldPods(), "while " + down + " is down");

          Instant ready = Instant.now().truncatedTo(ChronoUnit.SECONDS);
          report(down, /* ready= */ true, ready);
          Dcore.await(agent + " is evicted", PATIENCE, () -> !oldPods().contains(agent));
          Instant available = ready.plusSeconds(minReadySeconds());
          assertFalse(Instant.now().isBefore(available), down + " was not yet available");
          down = agent;
        }
        report(down, /* ready= */ true, LONG_AGO);
        Dcore.await("the end", PATIENCE, () -> Files.readString(output()).contains(FINISHED));
      }
    }
  }

  private Child startControllers(ApiServer server) throws Exception {
    List<String> command =
        List.of(
            Programs.path("kube-controller-manager").toString(),
            "--kubeconfig=" + server.writeKubeconfig(directory.resolve("kubeconfig")),
            "--controllers=statefulset,disruption,serviceaccount",
            "--leader-elect=false",
            "--secure-port=0");
    return Child.start("the controllers", command, directory.resolve("controllers.out"));
  }

  /// Up to release 0.6, the StatefulSet had the default update strategy.
  private void installThePreviousRelease() throws Exception {
    String old =
        Manifest.applied().stream()
            .map(Manifest::yaml)
            .collect(joining("---\n"))
            .replaceAll("image: dcore:.*", "image: " + OLD_IMAGE)
            .replaceFirst("  updateStrategy:\n(    .*\n)+", "");
    kubectl("apply", "-f", Files.writeString(directory.resolve("old.yaml"), old).toString());
    for (String agent : AGENTS) {
      report(agent, /* ready= */ true, LONG_AGO);
    }
    awaitAllowedDisruptions(1);
  }

  private Child startProcedure() throws Exception {
    Path root = Manifest.DEPLOY.getParent();
    Matcher block =
        Pattern.compile("(?s)### Upgrade or change the agents.*?```text\n(.*?)```")
            .matcher(Files.readString(root.resolve("docs/operation/install.md")));
    assertTrue(block.find(), "the manual has the procedure");
    String script = "cd '%s'\n%secho '%s'".formatted(root, block.group(1), FINISHED);
    return Child.start(
        "the procedure", withKubeconfig("bash", "-exc", script), Files.createFile(output()));
  }

  private int minReadySeconds() throws Exception {
    return Integer.parseInt(
        kubectl("get", "statefulset/dcore", "-o", "jsonpath={.spec.minReadySeconds}").strip());
  }

  /// Waits until the shell's trace shows two more pauses. The procedure could have evicted a pod in
  /// between.
  private void awaitTwoPolls(Child procedure) throws Exception {
    long before = pauses();
    Dcore.await(
        "the procedure waits",
        PATIENCE,
        () -> {
          procedure.requireRunning();
          return pauses() >= before + 2;
        });
  }

  private long pauses() throws IOException {
    return Files.readString(output()).lines().filter(it -> it.startsWith("+ sleep")).count();
  }

  private Path output() {
    return directory.resolve("procedure.out");
  }

  private void awaitAllowedDisruptions(int count) throws Exception {
    String condition = "--for=jsonpath={.status.disruptionsAllowed}=" + count;
    kubectl("wait", condition, "poddisruptionbudget/dcore", "--timeout=1m");
  }

  private List<String> oldPods() throws Exception {
    String names =
        "{.items[?(@.spec.containers[0].image=='%s')].metadata.name}".formatted(OLD_IMAGE);
    String found = kubectl("get", "pods", "-o", "jsonpath=" + names);
    return AGENTS.stream().filter(found::contains).toList();
  }

  private void report(String pod, boolean ready, Instant since) throws Exception {
    Dcore.await(pod + " exists", PATIENCE, () -> kubectl("get", "pods").contains(pod));
    String status =
        """
        {"status": {"phase": "Running", "conditions":
          [{"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}]}}
        """
            .formatted(ready ? "True" : "False", since.truncatedTo(ChronoUnit.SECONDS));
    kubectl("patch", "pod", pod, "--subresource=status", "--type=merge", "-p", status);
  }

  private String kubectl(String... arguments) throws Exception {
    List<String> command = withKubeconfig("kubectl");
    command.addAll(List.of(arguments));
    return Child.run(PATIENCE, command).out();
  }

  private List<String> withKubeconfig(String... words) {
    List<String> command = new ArrayList<>(List.of("env", "HOME=" + directory));
    command.add("KUBECONFIG=" + directory.resolve("kubeconfig"));
    command.addAll(List.of(words));
    return command;
  }
}

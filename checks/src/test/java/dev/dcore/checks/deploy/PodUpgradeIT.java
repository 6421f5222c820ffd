package dev.dcore.checks.deploy;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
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
  private static final String FINISHED = "the procedure has finished";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Test
  void anUpgradeNeverStopsASecondAgentWhileOneIsDown() throws Exception {
    try (RealEtcd etcd = RealEtcd.start(directory);
        ApiServer server = new ApiServer(directory, List.of(etcd.endpoint()));
        Child _ = startControllers(server)) {
      installThePreviousRelease();
      report("dcore-1", /* ready= */ false);
      awaitAllowedDisruptions(0);

      try (Child procedure = startProcedure()) {
        awaitRefusals(procedure);
        assertEquals(AGENTS, oldPods(), "while dcore-1 is down");
        report("dcore-1", /* ready= */ true);

        for (int i = 0; i < AGENTS.size(); i++) {
          String agent = AGENTS.get(i);
          List<String> later = AGENTS.subList(i + 1, AGENTS.size());
          Dcore.await(agent + " is evicted", PATIENCE, () -> !oldPods().contains(agent));
          if (!later.isEmpty()) {
            awaitRefusals(procedure);
          }
          assertEquals(later, oldPods(), "while " + agent + " starts");
          report(agent, /* ready= */ true);
        }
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
      report(agent, /* ready= */ true);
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
        "the procedure", withKubeconfig("bash", "-ec", script), Files.createFile(output()));
  }

  /// Waits for two more refused evictions. The controller could have acted in the pause between
  /// them.
  private void awaitRefusals(Child procedure) throws Exception {
    long before = refusals();
    Dcore.await(
        "the budget refuses an eviction",
        PATIENCE,
        () -> {
          procedure.requireRunning();
          return refusals() >= before + 2;
        });
  }

  private long refusals() throws IOException {
    return Files.readString(output()).lines().filter(it -> it.contains("TooManyRequests")).count();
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

  /// The early time of the transition spares the wait for `minReadySeconds`.
  private void report(String pod, boolean ready) throws Exception {
    Dcore.await(pod + " exists", PATIENCE, () -> kubectl("get", "pods").contains(pod));
    String status =
        """
        {"status": {"phase": "Running", "conditions":
          [{"type": "Ready", "status": "%s", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}}
        """
            .formatted(ready ? "True" : "False");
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

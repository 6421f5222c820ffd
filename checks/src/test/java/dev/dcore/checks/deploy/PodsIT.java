package dev.dcore.checks.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.checks.cluster.Namespaces;
import dev.dcore.cli.Dcore;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs agents and jobs with the commands, variables, volumes and probes of the Kubernetes
/// manifests.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs({"kubectl", "curl", "unshare"})
class PodsIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private Volumes volumes;
  private Kubelet kubelet;
  private Spec template;
  private List<String> agents;

  @BeforeEach
  void apply() throws Exception {
    Optional<String> missing = Namespaces.missing();
    assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());
    volumes = new Volumes(directory);
    Dcore.Ended made =
        new Dcore(directory).run("certs", "init", volumes.secret("dcore-authority").toString());
    assertEquals(0, made.exitCode(), made::err);
    List<Spec> services = new ArrayList<>();
    for (Manifest each : Manifest.applied()) {
      if (each.field("kind").equals("Service")) {
        services.add(Spec.of(each));
      }
    }
    kubelet = new Kubelet(directory, volumes, services);
    Spec set = Spec.of(Manifest.ofKind("StatefulSet"));
    template = set.at("spec.template");
    agents =
        IntStream.range(0, set.number("spec.replicas"))
            .mapToObj(i -> set.text("metadata.name") + "-" + i)
            .toList();
    start(agents);
  }

  @AfterEach
  void close() {
    if (kubelet != null) {
      kubelet.close();
    }
  }

  @Test
  void thePodsFormAStoreThatIsBackedUpAndSurvivesANewAddress() throws Exception {
    dcore("dcore-0", "kv", "put", "greeting", "hello");

    kubelet.delete(List.of("dcore-0"));
    start(List.of("dcore-0"));

    Dcore.Ended verified = new Dcore(directory).run("backup", "--verify", backUp().toString());
    assertEquals(0, verified.exitCode(), verified::err);
    assertTrue(verified.out().contains("1 key"), verified::out);
  }

  @Test
  void scalingUpToZeroAndBackKeepsTheStore() throws Exception {
    start(List.of("dcore-3", "dcore-4"));
    dcore("dcore-4", "kv", "put", "greeting", "hello");

    kubelet.delete(List.of("dcore-0"));
    kubelet.delete(List.of("dcore-1", "dcore-2", "dcore-3", "dcore-4"));
    start(agents);

    assertEquals("hello", dcore("dcore-0", "kv", "get", "greeting").strip());
  }

  @Test
  void aPodWithANewVolumeVotesOnceItIsReady() throws Exception {
    dcore("dcore-1", "kv", "put", "greeting", "hello");
    kubelet.delete(List.of("dcore-0"));
    PrivateFiles.deleteTree(volumes.claim("data-dcore-0"));
    start(List.of("dcore-0"));

    kubelet.delete(List.of("dcore-1"));

    dcore("dcore-0", "kv", "put", "farewell", "goodbye");
    assertEquals("hello", dcore("dcore-0", "kv", "get", "greeting").strip());
  }

  @Test
  void theJobRestoresEachVolume() throws Exception {
    dcore("dcore-0", "kv", "put", "greeting", "hello");
    String file = backUp().getFileName().toString();
    dcore("dcore-0", "kv", "put", "greeting", "too late");

    kubelet.delete(agents);
    for (String agent : agents) {
      Spec job = Spec.of(Manifest.restore(agent, file));
      kubelet.run(job.text("metadata.name"), job.at("spec.template"));
    }
    start(agents);

    assertEquals("hello", dcore("dcore-2", "kv", "get", "greeting").strip());
  }

  private void start(List<String> names) throws Exception {
    for (String name : names) {
      kubelet.start(name, template);
    }
    for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
      for (String name : names) {
        kubelet.await(name, probe);
      }
    }
  }

  /// Grants the backup job a token as the manual describes, runs it, and returns the backup file.
  private Path backUp() throws Exception {
    String token = dcore("dcore-0", "access", "grant", "backup", "administer");
    Files.writeString(volumes.secret("dcore-backup").resolve("token"), token);
    kubelet.run(
        "dcore-backup", Spec.of(Manifest.ofKind("CronJob")).at("spec.jobTemplate.spec.template"));
    return onlyFile(volumes.claim("dcore-backups"));
  }

  private static Path onlyFile(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      List<Path> files = all.filter(Files::isRegularFile).toList();
      assertEquals(1, files.size(), files::toString);
      return files.getFirst();
    }
  }

  private String dcore(String pod, String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of("dcore"));
    command.addAll(List.of(words));
    command.add("--data-dir=/data/agent");
    return kubelet.exec(pod, command.toArray(String[]::new));
  }
}

package dev.dcore.checks.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the files in `deploy` stay in sync with the product.
class DeployFilesTest {
  /// The agent parses the whole file before it complains about the missing `--data-dir`, which the
  /// systemd unit supplies.
  @Test
  void theAgentAcceptsEveryLineOfTheExampleConfiguration(@TempDir Path directory) {
    String file = Manifest.DEPLOY.resolve("systemd/agent.conf").toString();

    String said = new Dcore(directory).runHere("agent", "--config", file).err();

    assertTrue(said.contains("--data-dir"), said);
    assertFalse(said.contains("agent.conf"), said);
  }

  @Test
  void theFirstThreePodsVoteAndARestoreNamesTheSame() throws IOException {
    String voters = "dcore-0,dcore-1,dcore-2";
    Path manifests = Manifest.DEPLOY.resolve("kubernetes");

    assertEquals(
        List.of(voters),
        all("DCORE_VOTERS, value: \"(.*)\"", manifests.resolve("statefulset.yaml")));
    assertEquals(List.of(voters), all("--members=(.*)", manifests.resolve("restore/job.yaml")));
  }

  /// A voter is ready only after it has met the others, so no pod may wait for another's readiness.
  @Test
  void podsStartAndFindEachOtherBeforeTheyAreReady() throws IOException {
    assertTrue(Manifest.ofKind("StatefulSet").yaml().contains("podManagementPolicy: Parallel\n"));
    assertTrue(Manifest.ofKind("Service").yaml().contains("publishNotReadyAddresses: true\n"));
  }

  /// [PodUpgradeIT] shows why, with the real controllers.
  @Test
  void onlyAnEvictionWithinTheBudgetUpdatesAPod() throws IOException {
    String set = Manifest.ofKind("StatefulSet").yaml();

    assertTrue(set.contains("\n  updateStrategy:\n    type: OnDelete\n"), set);
    assertTrue(Manifest.ofKind("PodDisruptionBudget").yaml().contains("\n  maxUnavailable: 1\n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"statefulset.yaml", "backup.yaml", "restore/job.yaml", "../Dockerfile"})
  void theImageHasTheVersionOfTheProject(String file) throws IOException {
    String version = all("<version>(.*)</version>", Path.of("pom.xml")).getFirst();

    assertEquals(
        List.of(version),
        all("dcore:(\\d+\\.\\S+)", Manifest.DEPLOY.resolve("kubernetes").resolve(file)));
  }

  private static List<String> all(String regex, Path file) throws IOException {
    String text = Files.readString(file);
    return Pattern.compile(regex).matcher(text).results().map(each -> each.group(1)).toList();
  }
}

package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.store.LastBackup;
import java.io.OutputStream;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Checks the data behind the metric for the age of the last backup.
final class LastBackupTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @Test
  void everyMemberKnowsTheAgeAfterRestartsAndAnAbsence() {
    Runs.calmly(
        () -> {
          try (LocalCluster cluster = LocalCluster.start(3)) {
            assertEquals(0, times(cluster.node(3)).taken());
            Thread.sleep(MINUTE);
            cluster.kill(3);
            assertEquals(0, times(cluster.restart(3)).taken());
            assertTrue(age(cluster.node(3)) >= 60, "the time without a backup counts on");

            cluster.kill(3);
            long _ = cluster.node(1).group().orElseThrow().backup(OutputStream.nullOutputStream());
            Thread.sleep(MINUTE);
            cluster.kill(1);
            cluster.kill(2);
            long age = age(cluster.restart(2));
            assertTrue(age >= 60 && age < 120, () -> "it has saved what it was told: " + age);

            Node absent = cluster.restart(3);
            assertTrue(Awaited.within(MINUTE, () -> times(absent).taken() > 0), "it asks");
            assertTrue(Math.abs(age(cluster.node(2)) - age(absent)) <= 1);
          }
        });
  }

  private static long age(Node node) {
    return times(node).age(System.currentTimeMillis()).toSeconds();
  }

  private static LastBackup.Times times(Node node) {
    return MemberNode.of(node).features().stream()
        .filter(LastBackup.class::isInstance)
        .map(feature -> ((LastBackup) feature).read())
        .findFirst()
        .orElseThrow();
  }
}

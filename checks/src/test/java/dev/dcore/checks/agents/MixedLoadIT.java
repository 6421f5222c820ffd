package dev.dcore.checks.agents;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.checks.agents.LoadedMember.Task;
import dev.dcore.checks.released.Release;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import dev.dcore.sim.runtime.Preemption;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Compares, in virtual time, clusters that mix the latest release and this build with a cluster of
/// that release. `CommandOrderTest` is the form for `check`.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
class MixedLoadIT {
  /// Under Raft, these are three voters and a learner.
  private static final List<String> MEMBERS = List.of("n1", "n2", "n3", "n4");

  /// A burst takes few commits, so one more can double its time. A fallback that commits each call
  /// separately takes tens of times as long.
  private static final int SLOWDOWN_MAX = 2;

  private final Map<String, Long> nanos = new TreeMap<>();
  private final List<String> turns = new ArrayList<>();
  private final List<String> slow = new ArrayList<>();

  @Test
  @Needs("git")
  void aMixedClusterSlowsNoMember() throws Exception {
    compareMembers(Task.CALLS, "n4", "n3", "n1 n2 n3");
  }

  @Test
  @Needs("git")
  void aMixedClusterDoesNotSlowGossip() throws Exception {
    compareMembers(Task.GOSSIP, "n1 n3");
  }

  @ParameterizedTest
  @EnumSource(names = {"GRANT_ROLE", "GRANT_PREFIX"})
  @Needs("git")
  void aMixedClusterSlowsNoClientWithAToken(Task grant) throws Exception {
    String oldJars = Seeded.jarsOf(Release.latest().root());
    Simulated.run(
        1,
        () -> {
          prepare();
          var _ = Cluster.shareAuthority(List.of("n1", "n2", "n3", "client"));
          for (String name : Cluster.AGENTS) {
            Simulated.machine(name).start(LoadedMember.Certificate.class, name).awaitExit();
            start(name, oldJars, grant);
          }
          runTask("n1");
          // An upgraded agent is a follower, so the others are compared with a follower too.
          restart("n3", oldJars, grant);
          Map<String, Long> before = timeClient(oldJars, "team/a");
          compare("a new client", before, timeClient(Seeded.JARS, "team/b"));
          restart("n3", Seeded.JARS, grant);
          compare("a new client and agent", before, timeClient(Seeded.JARS, "team/c"));
        });
    assertEquals(List.of(), slow);
  }

  /// @param mixes for each mixed cluster, the names of its old members
  private void compareMembers(Task task, String... mixes) throws Exception {
    String oldJars = Seeded.jarsOf(Release.latest().root());
    Map<String, Long> before = timeMembers(oldJars, task, MEMBERS);
    for (String old : mixes) {
      compare("old " + old, before, timeMembers(oldJars, task, List.of(old.split(" "))));
    }
    assertEquals(List.of(), slow);
  }

  private void compare(String mix, Map<String, Long> before, Map<String, Long> after) {
    assertEquals(before.keySet(), after.keySet());
    after.forEach(
        (load, time) -> {
          String line =
              "%s with %s: %d ns instead of %d".formatted(load, mix, time, before.get(load));
          IO.println(line);
          if (time > SLOWDOWN_MAX * before.get(load)) {
            slow.add(line);
          }
        });
  }

  private Map<String, Long> timeMembers(String oldJars, Task task, List<String> old) {
    nanos.clear();
    Simulated.run(
        1,
        () -> {
          prepare();
          for (String name : MEMBERS) {
            start(name, oldJars, task);
          }
          for (String name : MEMBERS) {
            if (!old.contains(name)) {
              restart(name, Seeded.JARS, task);
            }
          }
          for (String name : MEMBERS) {
            runTask(name);
          }
        });
    return new TreeMap<>(nanos);
  }

  private Map<String, Long> timeClient(String jars, String prefix) throws Exception {
    nanos.clear();
    byte[] token = Simulated.machine("n1").read(LoadedMember.TOKEN_FILE);
    machine("client", jars)
        .start(LoadedClient.class.getName(), new String(token, StandardCharsets.UTF_8), prefix)
        .awaitExit();
    return new TreeMap<>(nanos);
  }

  private void prepare() throws InterruptedException {
    Simulated.heal();
    Simulated.preempt(Preemption.NONE);
    Simulated.share("nanos", nanos);
    Simulated.share("turns", turns);
  }

  private void runTask(String name) throws Exception {
    turns.add(name);
    Simulated.await(name + " is not done", Duration.ofMinutes(1), turns::isEmpty);
  }

  private static void restart(String name, String jars, Task task) throws InterruptedException {
    Simulated.machine(name).kill();
    start(name, jars, task);
  }

  private static void start(String name, String jars, Task task) throws InterruptedException {
    machine(name, jars).start(LoadedMember.class.getName(), name, task.name());
    Thread.sleep(Duration.ofSeconds(5));
  }

  private static SimulatedMachine machine(String name, String jars) {
    return Simulated.machine(name)
        .classPath(jars + File.pathSeparator + Path.of("target/test-classes").toAbsolutePath());
  }
}

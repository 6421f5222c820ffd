package dev.dcore.checks.manual;

import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.checks.cluster.Namespaces;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs every code block of `docs/operation/operations.md` verbatim on [Machines], under a
/// [ProcedureLoad]. The procedures run one after another on the same cluster, as they would in
/// production. The quick counterparts are `StoreRecoveryIT` and `RollingUpgradeIT`.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
class ProceduresIT {

  @TempDir private Path directory;
  private final TreeSet<Integer> unrun = new TreeSet<>();
  private ManualPage page;
  private Machines machines;
  private Child load;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aClusterSurvivesTheOperatingProcedures() throws Exception {
    Optional<String> missing = Namespaces.missing();
    assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());
    page = ManualPage.named("operations");
    page.blocks().forEach(block -> unrun.add(block.line()));
    Files.createSymbolicLink(directory.resolve(Archive.file().getFileName()), Archive.file());
    try (Machines booted = new Machines(directory)) {
      machines = booted;
      machines.bootAll();
      firstStart();
      replaceMachines();
      rotateTheCa();
      upgrade();
      restoreAfterAMistake();
      loseAMajority();
      replaceAStolenMachine();
    }
    assertEquals(List.of(), List.copyOf(unrun), "the lines of the blocks that were not run");
  }

  private void firstStart() throws Exception {
    for (String block : blocks("First start")) {
      machines.run(block);
    }
    String java = Child.ofJdk("java");
    List<String> command =
        machines.onWorkstation(
            java,
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            ProcedureLoad.class.getName());
    load = Child.start("the load", command, directory.resolve("load.journal"));
    expectNothing("connect", "progress", "failures");
  }

  private void replaceMachines() throws Exception {
    String block = blocks("Replace a machine").getFirst();
    assertTrue(block.startsWith("lost=a\n"));
    // The machines are identical, except that one is the leader.
    String leader = machines.run("dcore voters | awk '$2 == \"leads\" { print $1 }'").strip();
    for (String name : Soak.ON || leader.isEmpty() ? Machines.NAMES : List.of(leader)) {
      machines.lose(name);
      machines.run(block.replaceFirst("lost=a", "lost=" + name));
      expectNoLoss();
    }
  }

  private void rotateTheCa() throws Exception {
    List<String> blocks = blocks("Rotate the CA");
    machines.run("cp authority/authority.pem old.pem\n" + blocks.getFirst());
    expectNothing("connect", "progress");
    machines.run(blocks.getLast());
    expectNothing("progress", "failures", "connect", "progress", "failures", "verify");
    assertFalse(succeeds("dcore members --authority old.pem"), "the old CA is still in use");
  }

  private void upgrade() throws Exception {
    machines.run(blocks("Rolling upgrade").getFirst());
    expectNothing("progress", "failures", "verify");
  }

  private void restoreAfterAMistake() throws Exception {
    machines.run(
        """
        dcore kv put greeting hello
        dcore access grant former read >former.token
        dcore access revoke former
        dcore certs revoke stolen --unseen
        """);
    expectNothing("progress", "backed-up", "progress");
    machines.run(blocks("Back up").getFirst());
    machines.run("dcore kv put greeting oops");
    machines.run(blocks("Restore").getFirst());
    expectNothing("rewind");
    expectOneStore("hello");
  }

  private void loseAMajority() throws Exception {
    machines.run("dcore kv put greeting later");
    // The survivor has every write that was acknowledged a few rounds ago.
    expectNothing("backed-up", "progress");
    machines.lose("b");
    machines.lose("c");
    machines.run(blocks("Loss of a majority").getFirst());
    expectNothing("rewind");
    expectOneStore("later");
  }

  private void replaceAStolenMachine() throws Exception {
    machines.lose("a");
    machines.run(blocks("A stolen machine").getFirst());
    machines.run(blocks("Replace a machine").getFirst());
    expectNothing("connect");
    expectNoLoss();
  }

  private void expectOneStore(String greeting) throws Exception {
    expectNoLoss();
    String key = "once-" + greeting;
    machines.run("dcore kv put " + key + " " + greeting + " --agent https://b:7100");
    for (String name : Machines.NAMES) {
      String agent = " --agent https://" + name + ":7100";
      assertEquals(greeting, machines.run("dcore kv get " + key + agent));
    }
    assertEquals(greeting, machines.run("dcore kv get greeting"));
    assertFalse(succeeds("dcore members --agent https://c:7100 --token-file former.token"));
    String known = machines.run("dcore backup known.dcb --agent https://c:7100");
    assertTrue(known.contains(", 1 revocation"), known);
  }

  /// Checks that the clients recover on their own and that no write is lost. Calls may have failed.
  private void expectNoLoss() throws Exception {
    expectNothing("progress", "verify");
    var _ = ask("failures");
  }

  private boolean succeeds(String command) throws Exception {
    return machines.run("if " + command + " >&2; then echo yes; fi").equals("yes\n");
  }

  private void expectNothing(String... questions) throws Exception {
    for (String question : questions) {
      assertEquals("[]", ask(question), question + "\n" + machines.logs());
    }
  }

  private String ask(String question) throws Exception {
    try {
      return load.ask(question, BUILD_PATIENCE);
    } catch (TestbedFailed e) {
      throw new AssertionError(e.getMessage() + "\n" + machines.logs(), e);
    }
  }

  /// Returns the code under a heading of the page.
  private List<String> blocks(String heading) {
    List<String> lines = page.text().lines().toList();
    int first = lines.indexOf("## " + heading) + 1;
    long length = lines.stream().skip(first).takeWhile(line -> !line.startsWith("## ")).count();
    List<ManualPage.Block> found =
        page.blocks().stream()
            .filter(block -> block.line() > first && block.line() <= first + length)
            .toList();
    assertFalse(found.isEmpty(), heading);
    found.forEach(block -> unrun.remove(block.line()));
    return found.stream().map(ManualPage.Block::code).toList();
  }
}

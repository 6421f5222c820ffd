package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.threads.NewJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each mutant disables one hook, as a JDK would that no longer calls the patched method. One of
/// the tests that `OtherJdksTest` runs on a new JDK must notice.
@Tag("slow")
@Tag("soak")
@Needs("linux")
class EngineMutantsTest {
  record Case(Mutant mutant, String test) {}

  private static final List<Case> CASES =
      List.of(
          without(
              "instant-is-real",
              "threads/jvm/SourceHooks",
              "@Patch(\"java/time/Clock.currentInstant()\")",
              "program.BlockingJavaTest#waitTakesVirtualTime(dev.dcore.sim.program.Simulated$Program)"),
          without(
              "random-ignores-the-seed",
              "threads/jvm/SourceHooks",
              "@Patch({\"java/util/concurrent/ThreadLocalRandom.nextSeed()\", \"java/util/Random.seedUniquifier()\"})",
              "program.BlockingJavaTest#randomNumbersFollowTheSeed"),
          without(
              "shutdown-hook-belongs-to-the-real-jvm",
              "threads/jvm/JvmHooks",
              "@Patch(\"java/lang/Runtime.addShutdownHook(Ljava/lang/Thread;)\")",
              "processes.ProcessesTest#termRunsTheHooksAndAKillDoesNot"),
          without(
              "threads-are-numbered-across-runs",
              "threads/jvm/JvmHooks",
              "@Patch(\"java/lang/Thread.genThreadName()\")",
              "processes.ReusedClassesTest#eachRunNumbersTheThreadsOfItsTestFromTheStart"),
          without(
              "join-is-no-part-of-a-deadlock",
              "threads/Deadlocks",
              "@Patch(\"java/lang/VirtualThread.joinNanos(J)\")",
              "program.DeadlocksTest#aThreadJoinsOneThatNeedsItsMonitor"),
          without(
              "platform-thread-is-never-alive",
              "threads/ThreadHooks",
              "@Patch(\"java/lang/Thread.alive()\")",
              "processes.PoolsTest#threadsAndPoolsBehaveAsRealOnes(java.nio.file.Path)"),
          without(
              "new-thread-inherits-no-priority",
              "threads/StandInHooks",
              "@Patch(\"java/lang/Thread.getPriority()\")",
              "processes.PoolsTest#threadsAndPoolsBehaveAsRealOnes(java.nio.file.Path)"),
          without(
              "field-handle-skips-the-initializer",
              "threads/classes/InitializationHooks",
              "@Patch(\"java/lang/invoke/DirectMethodHandle.staticBase(Ljava/lang/Object;)\")",
              "processes.ReusedClassesTest#handlesAndNativeMethodsInitializeTheirClassWhenTheyAreUsed"),
          without(
              "initializer-shows-its-rewritten-name",
              "threads/classes/InitializerFrames",
              "@Patch(\"java/lang/StackTraceElement.computeFormat()\")",
              "processes.ReusedClassesTest#anInitializerKeepsItsNameOnTheStack"),
          without(
              "socket-option-is-not-simulated",
              "sockets/SocketHooks",
              "@Patch(NET + \"getSocketOption(\" + FD + FAMILY + \"Ljava/net/SocketOption;)\")",
              "processes.ContractsTest#sockets"),
          without(
              "file-length-is-real",
              "files/FileHooks",
              "@Patch(value = IO + \"getLength(\" + FILE + \")\", callsIn = CALLER)",
              "processes.ContractsTest#files"));

  /// Read by [FixedMutantsTest].
  private static final List<Mutant> MUTANTS = CASES.stream().map(Case::mutant).toList();

  private static Case without(String name, String type, String patch, String test) {
    return new Case(
        new Mutant(name, "sim/engine/src/main/java/dev/dcore/sim/" + type + ".java", patch, "", 1),
        test);
  }

  static List<Case> tried() {
    return CASES.stream().filter(each -> Zoo.isTried(each.mutant)).toList();
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Case tried, @TempDir Path directory) throws Exception {
    for (var type : MutantCompiler.compile(tried.mutant).entrySet()) {
      Path file = directory.resolve(type.getKey().replace('.', '/') + ".class");
      Files.createDirectories(file.getParent());
      Files.write(file, type.getValue());
    }

    String said = NewJvm.ofThisJdk().test(directory, List.of(tried.test));

    // Only an assertion counts, not an engine that cannot start.
    List<String> failures =
        said.lines().filter(line -> line.matches(" *=> \\S*Assertion.*")).toList();
    assertTrue(
        failures.stream().anyMatch(each -> FixedMutants.kills(tried.mutant, each)),
        tried.mutant.name() + " survives: " + said);
    System.out.println(tried.mutant.name() + failures.getFirst());
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}

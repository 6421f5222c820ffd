package dev.dcore.sim.races;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.samples.races.Ordered;
import dev.dcore.samples.races.OrderedOutside;
import dev.dcore.samples.races.Racy;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.threads.NewJvm;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The race detector reports the racy samples, and no others.
@Tag("soak")
class RaceDetectorTest {
  private static final ClassPath PATH = ClassPath.of(Racy.class);

  private static Stream<Method> programs(Class<?>... types) {
    return Stream.of(types)
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(it -> Modifier.isPublic(it.getModifiers()) && it.getReturnType() == void.class)
        .sorted(Comparator.comparing(Method::getName));
  }

  static Stream<Method> racy() {
    return programs(Racy.class);
  }

  static Stream<Method> ordered() {
    return programs(Ordered.class, OrderedOutside.class);
  }

  private static void launch(Method program) throws Exception {
    Class<?> type =
        PATH.forMain(program.getDeclaringClass(), Preemption.SYNCHRONIZATION)
            .loadClass(program.getDeclaringClass().getName());
    type.getMethod(program.getName()).invoke(type.getConstructor().newInstance());
  }

  private static Simulated.Outcome attempt(long seed, Simulated.Program main) {
    return Simulated.attempt(new Trial(seed, 0, FaultChoice.DRAWN, _ -> {}), main);
  }

  static Simulated.Outcome strictly(long seed, Method program) {
    return attempt(
        seed,
        () -> {
          Simulated.failOnRaces();
          launch(program);
        });
  }

  /// A seed's first run loads classes and fills the JDK's caches, which must not change its
  /// verdict.
  @ParameterizedTest
  @MethodSource("racy")
  void aRaceIsFoundAndReplays(Method program) {
    Racy.On race = program.getAnnotation(Racy.On.class);
    List<String> verdicts =
        LongStream.rangeClosed(1, 8).mapToObj(seed -> strictly(seed, program).why()).toList();
    String report = "data race on \\S*\\Q" + race.value() + "\\E( in \\S+)?; see Racy.java:\\d+.*";
    long found = verdicts.stream().filter(each -> each.matches(report)).count();
    assertTrue(found >= (race.always() ? verdicts.size() : 1), program.getName() + verdicts);
    assertEquals(verdicts.getFirst(), strictly(1, program).why(), program.getName());
  }

  @ParameterizedTest
  @MethodSource("ordered")
  void aCorrectProgramRaisesNoAlarm(Method program) {
    assertNoAlarm(program);
  }

  static void assertNoAlarm(Method program) {
    for (long seed = 1; seed <= Soak.size("dcore.race.seeds", 4, 200); seed++) {
      Simulated.Outcome outcome = strictly(seed, program);
      assertEquals("", outcome.why(), program.getName() + "\n" + outcome.details());
    }
  }

  @Test
  void aReportNamesBothThreadsLinesAndLocks() throws Exception {
    String details = strictly(1, Racy.class.getMethod("differentLocks")).details();
    assertEquals(
        """
          main: "Thread-N" writes it at Racy.lambda$differentLocks$N(Racy.java:N), holding a lock on Racy
          main: "Thread-N" reads it at Racy.lambda$differentLocks$N(Racy.java:N), holding a lock on java.util.concurrent.locks.ReentrantLock
          Nothing orders them in seed N. Synchronize both, or call Simulated.acceptRace("Racy.count").\
        """,
        details.replace("dev.dcore.samples.races.", "").replaceAll("\\d+", "N"));
  }

  @Test
  void byDefaultAnUnsafePublicationIsOneWarning() {
    Simulated.Outcome outcome =
        attempt(
            1,
            () -> {
              launch(Racy.class.getMethod("doubleCheckedLocking"));
              assertEquals(
                  List.of("data race on dev.dcore.samples.races.Racy.lazy"),
                  World.current().warnings().stream().flatMap(it -> it.lines().limit(1)).toList());
            });
    assertEquals("", outcome.why());
  }

  /// A build compiles generated messages into the directory of the user's own classes.
  @Test
  void aGeneratedMessageMayMemoizeItsSize(@TempDir Path directory) throws Exception {
    Class<?> type = Class.forName("com.google.protobuf.Timestamp");
    Path file = directory.resolve("com/google/protobuf/Timestamp.class");
    Files.createDirectories(file.getParent());
    try (var bytes = type.getResourceAsStream("Timestamp.class")) {
      Files.copy(bytes, file);
    }
    Path jar = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    ClassPath path = ClassPath.of(List.of(directory, jar));
    Simulated.Program program =
        () -> {
          Simulated.failOnRaces();
          Class<?> own = path.forMain(type, Preemption.SYNCHRONIZATION).loadClass(type.getName());
          Object message = own.getMethod("getDefaultInstance").invoke(null);
          Callable<Object> size = () -> own.getMethod("getSerializedSize").invoke(message);
          var other = new FutureTask<>(size);
          Thread thread = Thread.ofPlatform().start(other);
          assertEquals(0, size.call());
          thread.join(); // Waiting for the task instead would order the accesses.
          assertEquals(0, other.get());
        };
    assertEquals("", attempt(1, program).why());
  }

  @Test
  void aMalformedNameIsRefused() {
    String why = attempt(1, () -> Simulated.acceptRace("Stats#hits")).why();
    assertTrue(why.contains("\"Stats#hits\" does not name a race"), why);
  }

  @Test
  @Tag("slow")
  void turningTheDetectorOffChangesNoRun(@TempDir Path directory) throws Exception {
    String said = NewJvm.ofThisJdk().run(directory, "-Ddcore.races=off", getClass().getName());
    assertTrue(said.contains(traces() + " and no race"), said);
  }

  static void main() throws Exception {
    IO.println(traces() + strictly(1, Racy.class.getMethod("counter")).why() + " and no race");
  }

  private static List<String> traces() {
    return programs(Racy.class, Ordered.class)
        .map(each -> attempt(each.getName().length(), () -> launch(each)).traceHash())
        .toList();
  }
}

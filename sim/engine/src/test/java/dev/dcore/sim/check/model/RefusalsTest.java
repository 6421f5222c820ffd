package dev.dcore.sim.check.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.ModelCheck;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongSupplier;
import java.util.logging.Logger;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.helpers.SubstituteLogger;

/// Tests which code the model checker refuses or accepts, and how it reports the cause.
final class RefusalsTest {
  private static final Bounds ONE = Bounds.DEFAULT.withNodes(1).withCrashes(1);
  private static final Random UNSEEDED = unseeded();
  private static final List<Object> SHARED = new ArrayList<>();

  /// Like Logback's loggers, it refers to objects that the search cannot read.
  private static final org.slf4j.Logger LOG =
      new SubstituteLogger("static", new LinkedBlockingQueue<>(), false);

  /// Stores its action's result, or the text of the exception if it throws.
  private static final class Keeper implements Service {
    final Callable<?> action;
    Object kept;

    Keeper(Callable<?> action) {
      this.action = action;
    }

    @Override
    public void start(NodeIdentity self) {
      try {
        kept = action.call();
      } catch (Exception e) {
        kept = e.toString();
      }
    }
  }

  private record Box(Object content) {}

  private static Random unseeded() {
    return new Random();
  }

  private static CheckResult check(Callable<?> action) {
    return ModelCheck.run(
        ONE,
        trial -> {
          var cluster = trial.start(_ -> new Keeper(action));
          cluster.always(
              "nothing throws",
              () ->
                  cluster.services(Keeper.class).stream()
                      .noneMatch(it -> it.kept instanceof String));
        });
  }

  private static NotCheckable assertRefused(String words, Callable<?> action) {
    NotCheckable refused = assertThrows(NotCheckable.class, () -> check(action));
    assertTrue(refused.getMessage().contains(words), refused::getMessage);
    return refused;
  }

  @Test
  void realClocksAndUnseededGeneratorsAreRefusedAtTheirLine() {
    NotCheckable refused =
        assertRefused("follow System.currentTimeMillis", () -> System.currentTimeMillis() > 0);
    StackTraceElement caller = refused.getStackTrace()[1];
    assertTrue(caller.toString().matches(".*RefusalsTest.java:\\d+\\)"), caller::toString);
    assertRefused("follow Calendar.getInstance", () -> Calendar.getInstance().isLenient());
    assertRefused("follow Clock.tickSeconds", () -> Clock.tickSeconds(ZoneOffset.UTC));
    assertRefused(
        "Factory.create", () -> RandomGeneratorFactory.of("Random").create().isDeprecated());
    assertRefused("follow System.nanoTime", () -> (LongSupplier) System::nanoTime);
  }

  @Test
  void simulateItselfIsConfined() {
    NotCheckable refused =
        assertThrows(
            NotCheckable.class,
            () ->
                ModelCheck.run(
                    ONE, trial -> trial.start(_ -> null).always("" + Math.random(), () -> true)));
    assertTrue(refused.getMessage().contains("follow Math.random"), refused::getMessage);
  }

  @Test
  void stateOutsideTheHeapIsRefusedBeforeItIsWritten(@TempDir Path directory) {
    String file = directory.resolve("state").toString();
    assertRefused("follow System.setProperty", () -> System.setProperty(file, "1"));
    assertRefused("follow System.clearProperty", () -> System.clearProperty(file));
    assertRefused("follow Files.writeString", () -> Files.writeString(Path.of(file), "1") != null);
    assertRefused("follow new Socket", () -> new Socket().isBound());
    assertNull(System.getProperty(file));
    assertFalse(Files.exists(Path.of(file)));
  }

  @Test
  void aStaticFieldThatABypassInitializedIsRefusedWhenItIsRead() {
    assertRefused("new Random, which initializes RefusalsTest.UNSEEDED", () -> UNSEEDED.nextInt());
  }

  @Test
  void whatTheSearchDoesNotReachOrCanFollowPasses() {
    check(() -> new Random(1).nextInt()).assertPassed();
    check(() -> Instant.now(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC))).assertPassed();
    assertTrue(unseeded().nextInt(1) == 0, "outside a search, the same class may do anything");
  }

  @Test
  void aClockIsStillRefusedOnceTheSimulatorHasRedirectedIt() {
    Simulated.run(1, () -> {});
    assertRefused("follow System.nanoTime", () -> System.nanoTime() != 0);
  }

  @Test
  void loggersAreNotState() {
    long states = check(() -> 1).progress().states();
    List<Callable<?>> loggers =
        List.of(() -> LOG, () -> Logger.getAnonymousLogger(), () -> System.getLogger("test"));
    for (Callable<?> logger : loggers) {
      CheckResult result = check(logger);
      result.assertPassed();
      assertEquals(states, result.progress().states());
    }
  }

  @Test
  void aRefusedTypeIsNamedWithItsField() {
    assertRefused(
        "the field Keeper.kept -> Box.content holds a java.nio.DirectByteBuffer",
        () -> new Box(List.of(ByteBuffer.allocateDirect(1))));
    assertRefused(
        "the field RefusalsTest.SHARED holds a java.lang.ThreadLocal",
        () -> SHARED.add(new ThreadLocal<>()));
    ByteBuffer captured = ByteBuffer.allocateDirect(1);
    assertRefused("a variable captured in RefusalsTest holds a", () -> captured.get(0));
  }

  @Test
  void aHashTableWithIdentityKeysIsNamedAsTheCause() {
    assertRefused(
        "the field Keeper.kept holds a hash table whose keys have identity hashes",
        () -> {
          Set<Box> boxes = new HashSet<>();
          Stream.iterate(0, i -> i + 1).limit(32).forEach(i -> boxes.add(new Box(new int[] {i})));
          return boxes;
        });
  }
}

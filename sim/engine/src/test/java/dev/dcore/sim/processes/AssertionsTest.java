package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.dcore.sim.program.Simulated;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// Which `AssertionError`s fail a run, in the test's own code and in a process.
final class AssertionsTest {
  private static final String OPT_OUT = "Simulated.allowCaughtAssertions";

  static final class Swallows {
    static void main(String... way) {
      try {
        raise(way[0]);
      } catch (Throwable e) {
        IO.println("ignored " + e);
      }
    }

    private static void raise(String way) throws Throwable {
      switch (way) {
        case "thrown" -> throw new AssertionError(way);
        case "junit" -> fail(way);
        case "chosen" -> throw !way.isEmpty() ? create(way) : new IllegalStateException();
        case "supplied" -> IO.println(Optional.empty().orElseThrow(() -> create(way)));
        case "wrapped" -> throw new IllegalStateException(create(way));
        case "variable" -> {
          AssertionError error = create(way);
          throw error.initCause(new IllegalStateException());
        }
        case "future" -> new CompletableFuture<>().completeExceptionally(table(way).getFirst());
        case "stored" -> {
          List<Throwable> errors = table(way);
          Thread.sleep(1);
          throw errors.getFirst();
        }
        case "field" -> new Deferred(table(way).getFirst()).raise();
        default -> IO.println(table(way));
      }
    }

    private static AssertionError create(String message) {
      return new AssertionError(message);
    }

    private static List<Throwable> table(String message) {
      List<Throwable> errors = new ArrayList<>();
      register(errors, AssertionError::new, message);
      return errors;
    }

    private static void register(List<Throwable> to, Function<String, Error> maker, String text) {
      if (!to.add(maker.apply(text))) {
        throw new IllegalStateException();
      }
    }
  }

  /// Is first loaded during a run.
  private record Deferred(Throwable error) {
    void raise() throws Throwable {
      if (error instanceof AssertionError) {
        throw error;
      }
    }
  }

  static final class Dies {
    static void main() throws InterruptedException {
      Thread.ofPlatform().start(() -> fail("dies")).join();
    }
  }

  private static void inProcess(String way) throws InterruptedException {
    Simulated.machine("one").start(Swallows.class, way).awaitExit();
  }

  private static void assertCounts(String way, Trials.Test test) {
    Simulated.Outcome end = Trials.calmly(test);
    assertEquals(way, end.why().replaceFirst(" .*", ""));
    assertTrue(end.details().contains(OPT_OUT), end.details());
  }

  @Test
  void swallowedErrorFailsAndNamesTheOptOut() {
    for (String way :
        List.of(
            "thrown",
            "junit",
            "chosen",
            "supplied",
            "wrapped",
            "variable",
            "future",
            "stored",
            "field")) {
      assertCounts(way, _ -> Swallows.main(way));
      assertCounts(way, _ -> inProcess(way));
    }
  }

  @Test
  void errorThatIsOnlyCreatedFailsNothing() {
    Trials.passes(_ -> Swallows.main("created"));
    Trials.passes(_ -> inProcess("created"));
  }

  /// AssertJ's `assumeThat` runs an ordinary assertion below this class, and catches its error.
  @Test
  void errorOfAnAssertJAssumptionFailsNothing() throws Exception {
    ClassDesc runnable = ClassDesc.of(Runnable.class.getName());
    byte[] bytes =
        ClassFile.of()
            .build(
                ClassDesc.of("org.assertj.core.api.Assumptions$AssumptionMethodInterceptor"),
                type ->
                    type.withMethodBody(
                        "intercept",
                        MethodTypeDesc.of(ConstantDescs.CD_void, runnable),
                        ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC,
                        code ->
                            code.aload(0)
                                .invokeinterface(runnable, "run", ConstantDescs.MTD_void)
                                .return_()));
    var loader =
        new ClassLoader() {
          final Class<?> interceptor = defineClass(null, bytes, 0, bytes.length);
        };
    var intercept = loader.interceptor.getMethod("intercept", Runnable.class);

    Trials.passes(_ -> intercept.invoke(null, (Runnable) () -> Swallows.main("thrown")));
  }

  @Test
  void uncaughtErrorDoesNotNameTheOptOut() {
    Simulated.Outcome end = Trials.calmly(_ -> Dies.main());

    assertTrue(end.why().startsWith("dies"), end.why());
    assertFalse(end.details().contains(OPT_OUT), end.details());
  }

  @Test
  void optOutExcusesOnlyCaughtErrors() {
    Simulated.Outcome end =
        Trials.calmly(
            _ -> {
              Simulated.allowCaughtAssertions();
              Swallows.main("thrown");
              inProcess("future");
              Simulated.machine("two").start(Dies.class).awaitExit();
            });

    assertTrue(end.why().startsWith("dies"), end.why());
  }
}

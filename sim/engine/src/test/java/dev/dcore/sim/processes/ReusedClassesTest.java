package dev.dcore.sim.processes;

import static dev.dcore.sim.processes.Trials.saidBy;
import static dev.dcore.sim.processes.Trials.say;
import static java.lang.classfile.ClassFile.ACC_ABSTRACT;
import static java.lang.classfile.ClassFile.ACC_FINAL;
import static java.lang.classfile.ClassFile.ACC_INTERFACE;
import static java.lang.classfile.ClassFile.ACC_PUBLIC;
import static java.lang.classfile.ClassFile.ACC_STATIC;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.threads.Carrier;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Processes behave on reused classes as in a new JVM.
@SuppressWarnings({
  "ClassInitializationDeadlock",
  "ImmutableEnumChecker",
  "InterfaceWithOnlyStatics"
}) // On purpose.
@Tag("slow")
@Isolated("other tests would push its loaders out of the pool")
final class ReusedClassesTest {
  private static void assertAlwaysSays(String expected, Class<?> main, String... arguments) {
    assertEquals(expected, String.join(", ", saidBy(main, arguments)));
    long before = Reuse.runs();
    assertEquals(expected, String.join(", ", saidBy(main, arguments)));
    assertEquals(before + 1, Reuse.runs(), "the second run reuses the classes");
  }

  static int noted(String line) {
    say(line);
    return line.length();
  }

  static final class Orders {
    static int starts;

    interface Constants {
      int LATE = noted("constants");
    }

    interface Defaults {
      int EARLY = noted("defaults");

      default void act() {}
    }

    static class Parent {
      static final double HALF = noted("parent") / 4.0;
    }

    static final class Child extends Parent implements Constants, Defaults {
      static final long RECURSIVE = noted("child sees " + Child.RECURSIVE);

      Child(int unused) {}
    }

    static final class Broken {
      static final int PORT = Integer.parseInt("none");
    }

    void main() {
      say(++starts + Child.HALF);
      var _ = new Child(noted("argument"));
      say(Child.LATE);
      for (int i = 0; i < 2; i++) {
        try {
          say(Broken.PORT);
        } catch (LinkageError e) {
          say(e.getClass().getSimpleName());
        }
      }
    }
  }

  @Test
  void initializersRunAndFailAsTheLanguageSpecifies() {
    assertAlwaysSays(
        "parent, 2.5, defaults, child sees 0, argument, constants, 9, ExceptionInInitializerError, NoClassDefFoundError",
        Orders.class);
  }

  static final class ReadsItsStack {
    static {
      say(new Throwable().getStackTrace()[0].getMethodName());
      say(StackWalker.getInstance().walk(all -> all.findFirst().orElseThrow()).getMethodName());
    }

    void main() {}
  }

  @Test
  void anInitializerKeepsItsNameOnTheStack() {
    assertAlwaysSays("<clinit>, <clinit>", ReadsItsStack.class);
  }

  static final class Calls {
    static final class Called {
      static {
        var stack = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
        say(stack.getCallerClass().getSimpleName());
        say(stack.walk(all -> all.skip(1).findFirst().orElseThrow()).getMethodName());
        say(new Throwable().getStackTrace()[1].getMethodName());
      }

      static void call() {}
    }

    void main(String[] arguments) {
      if (arguments.length == 0) {
        var _ = new Called();
      }
      Called.call();
    }
  }

  @Test
  void anInitializerSeesTheCodeThatNeedsItsClassAsItsCaller() {
    assertAlwaysSays("Calls, main, main", Calls.class);
    assertAlwaysSays("Calls, main, main", Calls.class, "by a static call");
  }

  static final class Handles {
    static final class Got {
      static int value = noted("got");
    }

    static final class Varied {
      static int value = noted("varied");
    }

    static final class Native {
      static final int VALUE = noted("native");

      static native void call();
    }

    void main() throws Throwable {
      var getter = MethodHandles.lookup().findStaticGetter(Got.class, "value", int.class);
      var variable = MethodHandles.lookup().findStaticVarHandle(Varied.class, "value", int.class);
      say("made");
      say((int) getter.invokeExact() + (int) variable.get());
      try {
        Native.call();
      } catch (UnsatisfiedLinkError _) {
        say("unlinked");
      }
    }
  }

  @Test
  void handlesAndNativeMethodsInitializeTheirClassWhenTheyAreUsed() {
    assertAlwaysSays("made, got, varied, 9, native, unlinked", Handles.class);
  }

  static final class SkipsConstructors {
    static final class Allocated {
      static final int VALUE = noted("allocated");
    }

    interface Action extends Runnable, Orders.Defaults, Orders.Constants {}

    void main() throws Exception {
      Action action = () -> say("lambda");
      action.run();
      Class<?> unsafe = Class.forName("sun.misc.Unsafe");
      var instance = unsafe.getDeclaredField("theUnsafe");
      instance.setAccessible(true);
      unsafe.getMethod("allocateInstance", Class.class).invoke(instance.get(null), Allocated.class);
    }
  }

  @Test
  void anObjectWithoutAConstructorCallInitializesItsTypes() {
    assertAlwaysSays("defaults, lambda, allocated", SkipsConstructors.class);
  }

  @SuppressWarnings({"serial", "ReferenceEquality"}) // Levels of one value are equal.
  static final class Audit extends Level {
    Audit() {
      super("AUDIT", 850);
    }

    void main() {
      say(parse("AUDIT") == this && parse("850") == this && parse("INFO") == INFO);
    }
  }

  @Test
  void eachProcessHasItsOwnLogLevels() {
    assertEquals(List.of("true"), saidBy(Audit.class));
    assertEquals(List.of("true"), saidBy(Audit.class));
  }

  @Test
  void eachRunNumbersTheThreadsOfItsTestFromTheStart() {
    for (int run = 0; run < 2; run++) {
      Trials.passes(
          _ -> {
            assertEquals("Thread-0", new Thread(() -> {}).getName());
            assertEquals(
                "pool-1-thread-1", Executors.defaultThreadFactory().newThread(() -> {}).getName());
          });
    }
  }

  static final class Compiled {
    static int given;

    interface Holder {
      int VALUE = given;
    }

    static int read() {
      return Holder.VALUE;
    }

    void main(String[] arguments) {
      given = Integer.parseInt(arguments[0]);
      int sum = 0;
      for (int i = 0; i < 5_000_000; i++) {
        sum += read();
      }
      say(sum);
    }
  }

  @Test
  void compiledCodeSeesTheFinalFieldsOfItsOwnRun() {
    assertAlwaysSays("5000000", Compiled.class, "1");
    assertAlwaysSays("10000000", Compiled.class, "2");
  }

  static final class Reflects {
    @SuppressWarnings("serial") // Its default version is the subject.
    static final class Read implements Serializable {
      static final Object VALUE = List.of(1);
    }

    static final class Named {
      static final int VALUE = noted("named");
    }

    static final class Handled {
      static int value = 7;
    }

    void main() throws Exception {
      var field = Read.class.getDeclaredField("VALUE");
      say(Modifier.toString(field.getModifiers()) + field.get(null));
      say(Read.class.getDeclaredMethods().length);
      Class.forName(Named.class.getName());
      say(
          MethodHandles.lookup()
              .findStaticVarHandle(Handled.class, "value", int.class)
              .getAndAdd(1));
      say(ObjectStreamClass.lookup(Read.class).getSerialVersionUID());
    }
  }

  @Test
  void reflectionInitializesClassesAndSeesThemUnchanged() {
    long version = ObjectStreamClass.lookup(Reflects.Read.class).getSerialVersionUID();
    assertAlwaysSays("static final[1], 0, named, 7, " + version, Reflects.class);
  }

  static final class Enums {
    enum Counter {
      ONE;
      int count;
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface Counted {
      Counter value() default Counter.ONE;
    }

    @Counted(Counter.ONE)
    interface Service {
      @Counted
      int call();
    }

    void main() {
      say(++Service.class.getAnnotation(Counted.class).value().count);
      Object proxy =
          Proxy.newProxyInstance(
              Service.class.getClassLoader(),
              new Class<?>[] {Service.class},
              (_, method, _) -> ++method.getAnnotation(Counted.class).value().count);
      say(((Service) proxy).call());
      say(++EnumSet.allOf(Counter.class).iterator().next().count);
      Object named = Counter.valueOf("ONE");
      switch (named) {
        case Counter.ONE -> say(++Counter.ONE.count);
        default -> say("another constant");
      }
    }
  }

  @Test
  void noCacheKeepsTheEnumConstantsOfAnEarlierRun() {
    assertAlwaysSays("1, 2, 3, 4", Enums.class);
  }

  static final class Hashes {
    void main(String[] arguments) {
      List<Runnable> lambdas = List.of(() -> {}, () -> {}, () -> say(arguments.length));
      lambdas.stream().skip(arguments.length).forEach(each -> say(each.hashCode()));
    }
  }

  @Test
  void theHashOfALambdaDependsOnNoEarlierRun() {
    var _ = saidBy(Hashes.class, "skips one");
    assertEquals(Reuse.onFreshClasses(() -> saidBy(Hashes.class)), saidBy(Hashes.class));
  }

  public static final class Generates extends ClassLoader {
    public static final class Base {
      public static int value = 10;
    }

    Generates() {
      super(Generates.class.getClassLoader());
    }

    /// A class of Java 1.2, whose field is the sum of so many reads of [Base#value].
    static byte[] file(String name, int flags, int reads) {
      return ClassFile.of()
          .build(
              ClassDesc.of(name),
              type ->
                  type.withVersion(ClassFile.JAVA_2_VERSION, 0)
                      .withFlags(ACC_PUBLIC | ACC_ABSTRACT | flags)
                      .withField("SUM", CD_int, ACC_PUBLIC | ACC_STATIC | ACC_FINAL)
                      .withMethodBody(
                          CLASS_INIT_NAME,
                          MTD_void,
                          ACC_STATIC,
                          code -> {
                            code.iconst_0();
                            for (int i = 0; i < reads; i++) {
                              code.getstatic(ClassDesc.of(Base.class.getName()), "value", CD_int)
                                  .iadd();
                            }
                            code.putstatic(ClassDesc.of(name), "SUM", CD_int).return_();
                          }));
    }

    void main(String[] arguments) throws Exception {
      byte[] large = file("Large", 0, 10_000);
      say(defineClass("Large", large, 0, large.length).getField("SUM").get(null));
      String name = Generates.class.getPackageName() + ".Made";
      try {
        say(Class.forName(name));
      } catch (ClassNotFoundException _) {
        MethodHandles.lookup().defineClass(file(name, ACC_INTERFACE, arguments.length));
      }
      say(Class.forName(name).getField("SUM").get(null));
    }
  }

  @Test
  void eachRunGeneratesItsOwnClasses() {
    assertAlwaysSays("100000, 10", Generates.class, "one");
    assertEquals(List.of("100000", "20"), saidBy(Generates.class, "one", "two"));
  }

  static final class KeepsAMonitor {
    static synchronized void hold() {
      say("entered");
      while (true) {
        try {
          LockSupport.park();
        } catch (Error _) {
          // The thread cannot be unwound.
        }
      }
    }

    void main() throws InterruptedException {
      Thread.ofPlatform().daemon().start(KeepsAMonitor::hold).join(10_000);
    }
  }

  @Test
  void aClassWhoseMonitorStaysHeldIsNotReused() {
    assertEquals(List.of("entered"), saidBy(KeepsAMonitor.class));
    assertEquals(List.of("entered"), saidBy(KeepsAMonitor.class));
  }

  static final class SpinsInItsCleanup {
    private static volatile boolean released;

    void main() throws InterruptedException {
      Thread.ofPlatform().daemon().start(SpinsInItsCleanup::run).join(10_000);
      Thread.sleep(Long.MAX_VALUE);
      released = true;
    }

    private static void run() {
      try {
        LockSupport.park();
      } finally {
        while (!released) {
          // Nothing blocks.
        }
      }
    }
  }

  @Test
  void aThreadThatSpinsAfterTheRunDoesNotKeepItsCarrierBusy() {
    List<Carrier> carriers = new ArrayList<>();
    Trials.passes(
        _ -> {
          carriers.add(Carrier.current());
          Simulated.machine("one").start(SpinsInItsCleanup.class);
          Thread.sleep(20_000);
        });

    assertFalse(carriers.getFirst().isAbandoned());
  }

  static final class ShowsItsClass {
    @SuppressWarnings("unchecked")
    void main() {
      Simulated.shared("classes", List.class).add(getClass());
    }
  }

  @Test
  void aRunWithManyStartsLeavesABoundedNumberOfLoaders() {
    List<Class<?>> classes = new ArrayList<>();
    Trials.Test starts =
        _ -> {
          Simulated.share("classes", classes);
          for (int i = 0; i < 40; i++) {
            Simulated.machine("one").start(ShowsItsClass.class).awaitExit();
          }
        };

    Trials.passes(starts);
    Trials.passes(starts);

    assertEquals(32, classes.size() - classes.stream().distinct().count());
  }

  static final class Waits {
    static final class Slow {
      static final List<String> VALUE = new ArrayList<>();

      static {
        LockSupport.parkNanos(5_000_000_000L);
        value().add("ready");
      }

      static synchronized List<String> value() {
        return VALUE;
      }
    }

    void main() throws InterruptedException {
      new Thread(() -> say(Slow.VALUE)).start();
      Thread.sleep(3_000);
      Thread.currentThread().interrupt();
      say(Slow.value() + " " + Thread.interrupted());
    }
  }

  @Test
  void aThreadWaitsForABlockedInitializerAndKeepsItsInterrupt() {
    assertAlwaysSays("[ready], [ready] true", Waits.class);
    Trials.passes(
        _ -> {
          Simulated.preempt(Preemption.NONE);
          Simulated.machine("one").start(Waits.class).awaitExit();
        });
  }

  static final class Deadlocks {
    static class Shape {
      static final Shape EMPTY = new Circle();
    }

    static final class Circle extends Shape {}

    void main() {
      new Thread(Shape::new).start();
      new Thread(Circle::new).start();
    }
  }

  @Test
  void aDeadlockBetweenInitializersIsReported() {
    FaultChoice none = new FaultChoice(List.of(), FaultChoice.Strength.NONE);
    Simulated.Outcome end =
        LongStream.range(0, 100)
            .mapToObj(
                seed ->
                    Trials.attempt(
                        seed,
                        none,
                        _ -> Simulated.machine("one").start(Deadlocks.class).awaitExit()))
            .filter(each -> !each.why().isEmpty())
            .findFirst()
            .orElseThrow();
    assertTrue(end.why().startsWith("deadlock: two threads of one"), end.why());
    assertTrue(
        end.details().contains("$Circle, which \"Thread-1\" is initializing"), end.details());
  }
}

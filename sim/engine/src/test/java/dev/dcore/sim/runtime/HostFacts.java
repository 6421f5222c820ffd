package dev.dcore.sim.runtime;

import static java.lang.invoke.MethodType.methodType;

import com.sun.management.OperatingSystemMXBean;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.Trial;
import java.io.File;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryManagerMXBean;
import java.nio.charset.Charset;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;
import javax.management.ObjectName;

/// A program that asks about its computer in many ways, both in `main` and in a process.
final class HostFacts {
  private HostFacts() {}

  /// The hash of its trace, and all answers.
  static String of(long seed) {
    List<Object> facts = new ArrayList<>();
    Simulated.Outcome end =
        Simulated.attempt(
            new Trial(seed, 0, new FaultChoice(List.of(), FaultChoice.Strength.NONE), _ -> {}),
            () -> {
              Simulated.share("facts", facts);
              ask(facts);
              Simulated.machine("one").start(HostFacts.class).awaitExit();
            });
    if (!end.why().isEmpty()) {
      throw new AssertionError(end.why() + "\n" + end.details());
    }
    return end.traceHash() + " " + facts;
  }

  @SuppressWarnings("unchecked")
  public static void main(String[] arguments) throws Exception {
    List<Object> facts = Simulated.shared("facts", List.class);
    ask(facts);
    facts.add(System.getProperty("user.language") + " " + System.getProperty("file.encoding"));
    facts.add(File.separatorChar == '/' ? System.getProperty("user.name") : "");
    var server = ManagementFactory.getPlatformMBeanServer();
    var system = new ObjectName(ManagementFactory.OPERATING_SYSTEM_MXBEAN_NAME);
    facts.add(server.getAttribute(system, "FreeMemorySize"));
    facts.add(server.getMBeanCount());
    try (var zip =
        FileSystems.newFileSystem(Path.of("a.zip"), Collections.singletonMap("create", true))) {
      facts.add(Files.getLastModifiedTime(Files.writeString(zip.getPath("a"), "a")));
    }
  }

  @SuppressWarnings("JavaTimeDefaultTimeZone")
  private static void ask(List<Object> facts) throws Exception {
    Runtime runtime = Runtime.getRuntime();
    MethodHandles.Lookup lookup = MethodHandles.lookup();
    facts.add(runtime.availableProcessors());
    facts.add(Runtime.class.getMethod("maxMemory").invoke(runtime));
    facts.add(System.class.getMethod("currentTimeMillis").invoke(null));
    facts.add(call(lookup.findStatic(System.class, "nanoTime", methodType(long.class))));
    facts.add(call(lookup.unreflect(System.class.getMethod("nanoTime"))));
    facts.add(call(lookup.bind(runtime, "freeMemory", methodType(long.class))));
    facts.add(((ForkJoinPool) Executors.newWorkStealingPool()).getParallelism());
    facts.add(
        IntStream.range(0, 256).parallel().boxed().reduce(1, (parts, _) -> parts, Integer::sum));

    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    facts.add(system.getProcessCpuTime() + " " + system.getSystemLoadAverage());
    facts.add(ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getMax());
    var jvm = ManagementFactory.getRuntimeMXBean();
    facts.add(jvm.getInputArguments() + " " + jvm.getStartTime() + " " + jvm.getUptime());
    facts.add(ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
    for (MemoryManagerMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      facts.add(collector.getName());
    }

    facts.add(Locale.getDefault() + " " + Locale.getDefault(Locale.Category.FORMAT));
    facts.add(ZonedDateTime.now() + " " + Charset.defaultCharset() + " " + System.out.charset());
  }

  private static Object call(MethodHandle handle) throws Exception {
    return MethodHandleProxies.asInterfaceInstance(Callable.class, handle).call();
  }
}

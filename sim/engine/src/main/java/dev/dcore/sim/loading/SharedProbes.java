package dev.dcore.sim.loading;

import dev.dcore.sim.loading.OrderProbes.Detail;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.agent.ClassFiles;
import dev.dcore.sim.threads.classes.Mirrors;
import dev.dcore.sim.threads.classes.RewritingLoader;
import dev.dcore.sim.threads.install.Installation;
import dev.dcore.sim.threads.patching.Prefixes;
import dev.dcore.sim.threads.patching.StoredThrows;
import dev.dcore.sim.threads.races.Detector;
import dev.dcore.sim.threads.races.Housekeeping;
import dev.dcore.sim.threads.races.RaceOptions;
import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Adds [RaceProbes] to the classes that all runs share, and through which a program's threads can
/// synchronize: the JDK, the nodes of a `LocalCluster`, and a test's own classes. Outside a run, a
/// probe returns at once.
public final class SharedProbes implements ClassFileTransformer {
  /// The classes that exist to be shared between threads. All their synchronization counts.
  private static final List<String> JDK =
      List.of(
          "java/beans/ChangeListenerMap",
          "java/io/Buffered",
          "java/io/ByteArrayOutputStream",
          "java/io/CharArrayWriter",
          "java/io/Piped",
          "java/io/Print",
          "java/lang/StringBuffer",
          "java/nio/channels/SelectionKey",
          "java/nio/channels/spi/Abstract",
          "java/util/Collections$Synchronized",
          "java/util/Hashtable",
          "java/util/Observable",
          "java/util/Stack",
          "java/util/Timer",
          "java/util/Vector",
          "java/util/concurrent/",
          "java/util/logging/Handler",
          "java/util/logging/Logger",
          "java/util/logging/MemoryHandler",
          "java/util/logging/StreamHandler",
          "java/util/stream/Collectors",
          "jdk/internal/lang/stable/",
          "jdk/internal/misc/ThreadFlock",
          "jdk/internal/net/http/",
          "sun/net/httpserver/",
          "sun/nio/cs/Stream");

  /// These use `Unsafe` only for the calling thread's own fields.
  private static final List<String> THREAD_LOCAL =
      List.of("java/util/concurrent/ThreadLocalRandom", "java/util/concurrent/locks/LockSupport");

  /// All other public packages of the JDK report their [handovers][Detail#HANDOVERS], except for
  /// its [Housekeeping] and for these, which run classes, threads and jars.
  private static final List<String> MACHINERY =
      List.of("java/lang/", "java/util/jar/", "java/util/zip/", "java/util/concurrent/");

  private static final List<String> PRODUCT =
      List.of("dev/dcore/node/", "dev/dcore/io/", "io/netty/util/concurrent/");

  private final Outlines jdk = Outlines.ofJdk();

  private SharedProbes() {}

  /// Installs the transformer, once per JVM. Must be called outside a run.
  ///
  /// @param hooks the same hook classes that each run passes to [Installation#require]
  public static void install(List<Class<?>> hooks) {
    Object _ = Installation.require(hooks);
    Installation.once(
        SharedProbes.class.getName(),
        () -> {
          RaceOptions.checkCollector();
          Detector.link();
          HandleProbes.install(hooks);
          if (RaceOptions.ofJvm().isOn()) {
            SharedProbes probes = new SharedProbes();
            probes.prepare();
            Installation.add(hooks, probes, probes::changes);
          }
        });
  }

  /// Loads what rewriting needs, because it later runs during class loading. That includes every
  /// nested class of the concurrent map.
  private void prepare() {
    for (Class<?> each : List.of(Throwable.class, Properties.class, Random.class)) {
      byte[] file = Objects.requireNonNull(ClassFiles.read(each));
      byte[] _ = transform(null, each.getName().replace('.', '/'), null, null, file);
    }
    for (Class<?> each : ConcurrentHashMap.class.getNestMembers()) {
      if (each.getName().endsWith("TreeBin")) {
        byte[] file = Objects.requireNonNull(ClassFiles.read(each));
        byte[] _ = transform(null, each.getName().replace('.', '/'), null, null, file);
      }
    }
  }

  /// Checking a loaded class's file is much faster than retransforming it needlessly.
  private boolean changes(Class<?> type) {
    ClassLoader loader = type.getClassLoader();
    String name = type.getName().replace('.', '/');
    byte[] file = concerns(name, loader, type.getProtectionDomain()) ? ClassFiles.read(type) : null;
    return file != null
        && (RaceOptions.ofJvm().checks(name)
            || RaceProbes.synchronizes(file, outlinesOf(loader), detailOf(name, loader)));
  }

  private static boolean concerns(
      String name, @Nullable ClassLoader loader, @Nullable ProtectionDomain domain) {
    if (isJdk(loader)) {
      return isConcurrent(name)
          || name.equals("java/lang/Throwable")
          || (name.startsWith("java")
              && !Prefixes.match(MACHINERY, name)
              && !Housekeeping.isKeeper(name));
    }
    return (Prefixes.match(PRODUCT, name)
            || RaceOptions.ofJvm().checks(name)
            || StoredThrows.concerns(name, domain))
        && RewritingLoader.behind(loader) == null;
  }

  private static boolean isConcurrent(String jdkClass) {
    // Only a handle knows its variable, and a program can call it in many ways.
    return (Prefixes.match(JDK, jdkClass) && !Prefixes.match(THREAD_LOCAL, jdkClass))
        || (jdkClass.startsWith(MemoryCalls.HANDLE)
            && (jdkClass.contains("$Field") || jdkClass.endsWith("$Array")));
  }

  private static Detail detailOf(String name, @Nullable ClassLoader loader) {
    if (isJdk(loader)) {
      return isConcurrent(name) ? Detail.OBJECTS : Detail.HANDOVERS;
    }
    return RaceOptions.ofJvm().checks(name) ? Detail.FIELDS : Detail.OBJECTS;
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> redefined,
      @Nullable ProtectionDomain domain,
      byte[] file) {
    if (name == null || !concerns(name, loader, domain)) {
      return null;
    }
    return Carrier.outside(
        () -> {
          Outlines outlines = outlinesOf(loader);
          byte[] ordered = RaceProbes.forOrder(file, outlines, detailOf(name, loader));
          return !isJdk(loader) && RaceOptions.ofJvm().checks(name)
              ? RaceProbes.forAccesses(ordered, outlines)
              : ordered;
        });
  }

  private Outlines outlinesOf(@Nullable ClassLoader loader) {
    if (loader == null || isJdk(loader)) {
      return jdk;
    }
    Outlines fresh = Outlines.of(loader);
    return Mirrors.table(loader).putIfAbsent(Outlines.class, fresh) instanceof Outlines cached
        ? cached
        : fresh;
  }

  private static boolean isJdk(@Nullable ClassLoader loader) {
    return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
  }
}

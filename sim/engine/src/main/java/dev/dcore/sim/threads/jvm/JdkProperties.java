package dev.dcore.sim.threads.jvm;

import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.NativeThread;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.agent.ClassFiles;
import dev.dcore.sim.threads.agent.Memory;
import dev.dcore.sim.threads.patching.CopiedClasses;
import dev.dcore.sim.threads.patching.Patch;
import dev.dcore.sim.threads.patching.Prefixes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.security.Security;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Warns when a simulated process sets a system or security property that the JDK reads only once
/// per JVM. All simulated processes share one JVM, so they cannot have their own values for such a
/// property.
///
/// This class finds those properties by watching what the JDK's static initializers read. It
/// ignores the classes that [JdkClasses] copies for each process. The methods annotated with
/// [Patch] are hooks that run when the named JDK methods are called.
public final class JdkProperties {
  private static final List<String> JDK_PREFIXES =
      List.of(
          "java.",
          "javax.",
          "jdk.",
          "sun.",
          "com.sun.",
          "jsse.",
          "http.",
          "https.",
          "user.",
          "line.",
          "networkaddress.",
          "securerandom.",
          "crypto.",
          "keystore.",
          "ssl.");

  /// Properties that need no warning, because they are read again for each process.
  private static final List<String> READ_AGAIN =
      List.of(
          "java.class.path",
          "java.protocol.handler.pkgs",
          "java.util.logging.",
          "java.util.concurrent.ForkJoinPool.common.",
          "javax.net.ssl.",
          "jdk.serialFilter",
          "networkaddress.cache.ttl",
          "sun.java.command",
          "sun.net.inetaddr.ttl",
          "user.name",
          "user.home",
          "user.language",
          "user.country",
          "user.variant",
          "user.timezone");

  /// Properties that need no warning, because they have no effect: the simulated network has only
  /// IPv4, and a process has no console.
  private static final List<String> WITHOUT_EFFECT =
      List.of("java.net.preferIPv4Stack", "jdk.console");

  private static final String PROPERTIES = "java/util/Properties.";
  private static final String KEY_AND_VALUE = "(Ljava/lang/Object;Ljava/lang/Object;)";

  private static final Set<String> READ_ONCE = Collections.synchronizedSet(new TreeSet<>());

  /// The JDK classes that were initialized before the hooks were installed.
  private static final List<Class<?>> EARLY = new ArrayList<>();

  /// The properties that the initializers of the `EARLY` classes read. Finding them is slow, so it
  /// is deferred until a process first sets a JDK property.
  private static final class Early {
    static final Set<String> READ = new TreeSet<>();

    static {
      for (Class<?> type : EARLY) {
        byte[] file = ClassFiles.read(type);
        if (file != null) {
          search(ClassFile.of().parse(file), CLASS_INIT_NAME, new TreeSet<>());
        }
      }
    }

    /// Collects the property names that appear as constants in the named method, and in the methods
    /// of the same class that it calls.
    private static void search(ClassModel type, String name, Set<String> searched) {
      if (!searched.add(name)) {
        return;
      }
      for (MethodModel method : type.methods()) {
        if (method.methodName().equalsString(name) && method.code().isPresent()) {
          for (CodeElement element : method.code().get()) {
            if (element instanceof InvokeInstruction call
                && call.owner().equals(type.thisClass())) {
              search(type, call.name().stringValue(), searched);
            } else if (element instanceof ConstantInstruction constant
                && constant.constantValue() instanceof String key
                && isWatched(key)
                && !CopiedClasses.isCopied(type.thisClass().asInternalName(), key)) {
              READ.add(key);
            }
          }
        }
      }
    }
  }

  private JdkProperties() {}

  /// Records which JDK classes are already initialized. Called once, with the classes that the JVM
  /// has loaded so far.
  public static void prepare(Class<?>... loaded) {
    String _ = initializingClass(); // Preload its classes, because a hook must not load any.
    for (Class<?> type : loaded) {
      if (type.getClassLoader() == null
          && !type.isHidden()
          && !type.isArray()
          && !type.getName().contains(".classfile.")
          && !Memory.raw().shouldBeInitialized(type)) {
        EARLY.add(type);
      }
    }
  }

  private static boolean isWatched(String key) {
    return Prefixes.match(JDK_PREFIXES, key)
        && !Prefixes.match(READ_AGAIN, key)
        && !WITHOUT_EFFECT.contains(key);
  }

  @Patch({
    "java/lang/System.getProperty(Ljava/lang/String;)",
    "java/lang/System.getProperty(Ljava/lang/String;Ljava/lang/String;)",
    "java/security/Security.getProperty(Ljava/lang/String;)"
  })
  static void readProperty(Thread carrier, @Nullable String key) {
    if (key == null || !NativeThread.mayBeInInitializer() || !isWatched(key)) {
      return;
    }
    String reader = initializingClass();
    if (reader.isEmpty() || CopiedClasses.isCopied(reader, key)) {
      return;
    }
    READ_ONCE.add(key);
    Carrier run = Carrier.of(carrier);
    if (run != null) {
      for (SimThread thread : run.threads()) {
        Jvm jvm = JvmHome.of(thread.home()).jvm();
        if (jvm != null && jvm.changedProperties.contains(key)) {
          warn(thread.home(), key);
        }
      }
    }
  }

  /// Returns the internal name of the innermost class being initialized; empty unless it is a JDK
  /// class.
  private static String initializingClass() {
    for (StackTraceElement frame : new Throwable().getStackTrace()) {
      if (frame.getMethodName().equals(CLASS_INIT_NAME)) {
        String module = Objects.requireNonNullElse(frame.getModuleName(), "");
        return Prefixes.match(JDK_PREFIXES, module) ? frame.getClassName().replace('.', '/') : "";
      }
    }
    return "";
  }

  /// Intercepts writes to a process's system properties. `System.setProperty` and `Properties.load`
  /// also end up here.
  @Patch({
    PROPERTIES + "put" + KEY_AND_VALUE,
    PROPERTIES + "putIfAbsent" + KEY_AND_VALUE,
    PROPERTIES + "replace" + KEY_AND_VALUE
  })
  static void putProperty(
      Carrier carrier, Properties table, @Nullable Object key, @Nullable Object value) {
    if (isSystemProperties(carrier, table)
        && key instanceof String name
        && value instanceof String text) {
      replaceProperty(carrier, name, text);
    }
  }

  @Patch(PROPERTIES + "putAll(Ljava/util/Map;)")
  static void putProperties(Carrier carrier, Properties table, Map<?, ?> entries) {
    if (isSystemProperties(carrier, table)) {
      entries.forEach((key, value) -> putProperty(carrier, table, key, value));
    }
  }

  /// Intercepts updates whose result is not known in advance, and assumes that they change the
  /// value.
  @Patch({
    PROPERTIES + "compute(Ljava/lang/Object;Ljava/util/function/BiFunction;)",
    PROPERTIES + "computeIfAbsent(Ljava/lang/Object;Ljava/util/function/Function;)",
    PROPERTIES + "computeIfPresent(Ljava/lang/Object;Ljava/util/function/BiFunction;)",
    PROPERTIES + "merge(Ljava/lang/Object;Ljava/lang/Object;Ljava/util/function/BiFunction;)",
    PROPERTIES + "replace(Ljava/lang/Object;Ljava/lang/Object;Ljava/lang/Object;)"
  })
  static void computeProperty(Carrier carrier, Properties table, @Nullable Object key) {
    putProperty(carrier, table, key, "unknown");
  }

  @Patch(PROPERTIES + "remove(Ljava/lang/Object;)")
  static void removeProperty(Carrier carrier, Properties table, @Nullable Object key) {
    if (isSystemProperties(carrier, table) && key instanceof String name) {
      replaceProperty(carrier, name, null);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isSystemProperties(Carrier carrier, Properties table) {
    return carrier.where().isInProcess()
        && JvmHome.of(carrier.home()).statics().values.get("java/lang/System.props") == table;
  }

  private static void replaceProperty(Carrier carrier, String key, @Nullable String value) {
    if (isWatched(key) && !Objects.equals(value, System.getProperty(key))) {
      setProperty(carrier, key, value);
    }
  }

  /// Checks a value that a process sets against the real JVM's value. `carrier.really` runs code
  /// outside the simulation.
  static void setProperty(Carrier carrier, @Nullable String key, @Nullable String value) {
    if (key != null && isWatched(key) && Jvm.current(carrier) != null) {
      change(carrier, key, value, carrier.really(() -> System.getProperty(key)));
    }
  }

  @Patch("java/lang/System.setProperties(Ljava/util/Properties;)")
  static void setProperties(Carrier carrier, @Nullable Properties entries) {
    if (entries != null) {
      entries
          .stringPropertyNames()
          .forEach(key -> replaceProperty(carrier, key, entries.getProperty(key)));
    }
  }

  @Patch("java/security/Security.setProperty(Ljava/lang/String;Ljava/lang/String;)")
  static void setSecurityProperty(Carrier carrier, @Nullable String key, @Nullable String value) {
    if (key != null && isWatched(key) && Jvm.current(carrier) != null) {
      change(carrier, key, value, carrier.really(() -> Security.getProperty(key)));
    }
  }

  private static void change(
      Carrier carrier, String key, @Nullable String value, @Nullable String real) {
    if (!Objects.equals(value, real)) {
      Jvm.of(carrier.home()).changedProperties.add(key);
      if (READ_ONCE.contains(key) || carrier.really(() -> Early.READ.contains(key))) {
        warn(carrier.home(), key);
      }
    }
  }

  private static void warn(Home home, String key) {
    home.warn(
        "a process sets the property "
            .concat(key)
            .concat(", but the JDK reads it once for all processes: set it for the test's JVM"));
  }

  @Patch("jdk/internal/util/StaticProperty.jdkSerialFilter()")
  static @Nullable String serialFilter(Carrier carrier) {
    return ofCommand(carrier, "jdk.serialFilter");
  }

  @Patch("jdk/internal/util/StaticProperty.jdkSerialFilterFactory()")
  static @Nullable String serialFilterFactory(Carrier carrier) {
    return ofCommand(carrier, "jdk.serialFilterFactory");
  }

  /// Returns a property that the current process was launched with, or null if there is none.
  static @Nullable String ofCommand(Carrier carrier, String key) {
    Jvm jvm = Jvm.current(carrier);
    return jvm == null ? null : jvm.command.properties().get(key);
  }
}

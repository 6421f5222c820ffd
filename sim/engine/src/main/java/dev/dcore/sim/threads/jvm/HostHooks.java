package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.patching.Patch;
import dev.dcore.sim.threads.patching.Prefixes;
import java.io.File;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/// Hooks into the JDK that make every simulated run see the same computer: the same processors,
/// memory, load, user, locale, time zone and charset. Libraries use these values to size their
/// pools and format data, so real values would make runs differ between machines.
///
/// A hook that returns null lets the original JDK method run; see [Patch]. A `Carrier` is the real
/// thread that executes a run, and a `Home` is the simulated process to which a thread belongs.
@SuppressWarnings("UnusedVariable") // A hook must declare leading parameters that it ignores.
final class HostHooks {
  static final long HEAP_BYTES = 512L << 20;

  private static final String FACTORY = "java/lang/management/ManagementFactory.";

  private static final String SERVER = "com/sun/jmx/mbeanserver/JmxMBeanServer.";

  private static final String UNIX = "com/sun/security/auth/module/UnixSystem.";

  /// The simulated user name. The account must really exist, because programs look it up. Windows
  /// has no `root`, so the real user name is used there.
  private static final String USER =
      File.separatorChar == '/' ? "root" : System.getProperty("user.name");

  private static final List<String> LOCALE_PROPERTIES =
      List.of(
          "user.language",
          "user.country",
          "user.region",
          "user.script",
          "user.variant",
          "user.extensions");

  private static final List<String> ENCODING_PREFIXES =
      List.of("file", "native", "stdin", "stdout", "stderr", "sun.jnu");

  private HostHooks() {}

  /// Whether the caller should see the simulated computer. The initializer of a class that outlives
  /// the run sees the real computer, because the class may cache the values.
  private static boolean isSimulated(Thread carrier) {
    Carrier run = Carrier.of(carrier);
    return run != null && SharedState.isSimulated(run);
  }

  // Hooks without @Patch replace calls to the methods of the same name: see Redirects.

  static int availableProcessors(Thread carrier, Runtime runtime) {
    return isSimulated(carrier) ? Home.PROCESSORS : runtime.availableProcessors();
  }

  static long maxMemory(Thread carrier, Runtime runtime) {
    return isSimulated(carrier) ? HEAP_BYTES : runtime.maxMemory();
  }

  static long totalMemory(Thread carrier, Runtime runtime) {
    return isSimulated(carrier) ? HEAP_BYTES / 2 : runtime.totalMemory();
  }

  static long freeMemory(Thread carrier, Runtime runtime) {
    return isSimulated(carrier) ? HEAP_BYTES / 4 : runtime.freeMemory();
  }

  // ------------------------------------------------------------------------------ management beans

  @Patch(FACTORY + "getPlatformMXBeans(Ljava/lang/Class;)")
  static @Nullable List<?> platformBeans(Carrier carrier, Class<?> type) {
    List<?> fakes = isSimulated(carrier) ? HostBeans.of(type) : List.of();
    return fakes.isEmpty() ? null : fakes;
  }

  @Patch(FACTORY + "getPlatformMXBean(Ljava/lang/Class;)")
  static @Nullable Object platformBean(Carrier carrier, Class<?> type) {
    List<?> fakes = platformBeans(carrier, type);
    return fakes == null ? null : fakes.getFirst();
  }

  /// Prevents the registration of the real beans that [HostBeans] replaces. Also skips the
  /// `DiagnosticCommand` bean, which acts on the real JVM and is very slow to register.
  @Patch(FACTORY + "addMXBean(Ljavax/management/MBeanServer;Ljava/lang/String;Ljava/lang/Object;)")
  static @Nullable Object addPlatformBean(Carrier carrier, Object server, String name) {
    boolean skipped =
        JdkStatics.hasOwnJmx()
            && (name.endsWith("=DiagnosticCommand") || HostBeans.replace(server, name));
    return skipped ? Patch.DONE : null;
  }

  /// Warns when a JUnit test reads a real platform bean. Such a test uses the real MBean server,
  /// because it may have registered beans before the run.
  @Patch({
    SERVER + "getAttribute(Ljavax/management/ObjectName;Ljava/lang/String;)",
    SERVER + "getAttributes(Ljavax/management/ObjectName;[Ljava/lang/String;)"
  })
  static void readBean(Carrier carrier, Object server, @Nullable Object name) {
    if (name != null && !JdkStatics.hasOwnJmx() && HostBeans.replaces(name)) {
      warn(carrier, "a management bean");
    }
  }

  @Patch("sun/management/RuntimeImpl.getInputArguments()")
  static @Nullable List<String> jvmArguments(Carrier carrier) {
    return isSimulated(carrier) ? List.of() : null;
  }

  /// Warns when a program reads a JVM option. Options cannot be faked, because libraries compute
  /// field addresses from some of them.
  @Patch("com/sun/management/internal/HotSpotDiagnostic.getVMOption(Ljava/lang/String;)")
  static void jvmOption(Carrier carrier, Object bean, String name) {
    warn(carrier, "the option " + name);
  }

  static void warn(Carrier carrier, String what) {
    if (isSimulated(carrier)) {
      carrier
          .home()
          .warn(
              Stacks.line(Thread.currentThread().getStackTrace())
                  + " reads "
                  + what
                  + " of the real JVM: if the program depends on that, its runs may not be reproducible");
    }
  }

  // ----------------------------------------------------------------------------- regional settings

  /// Replaces the real computer's settings in the properties of a new process.
  static void standardize(Properties properties) {
    properties.keySet().removeIf(name -> Prefixes.match(LOCALE_PROPERTIES, name.toString()));
    if ("Linux".equals(properties.getProperty("os.name"))) {
      // Fake the version only on Linux. On other systems, libraries choose code paths by version.
      properties.setProperty("os.version", "6.1.0");
    }
    properties.setProperty("user.name", USER);
    properties.setProperty("user.language", "en");
    properties.setProperty("user.country", "US");
    properties.setProperty("user.timezone", "UTC");
    ENCODING_PREFIXES.forEach(each -> properties.setProperty(each + ".encoding", "UTF-8"));
  }

  /// Returns the process's default locale for one category.
  ///
  /// @param category the suffix of the category's system properties, such as `.format`, or an empty
  ///   string for the general default
  static Locale locale(Home home, String category) {
    return Locale.of(
        option(home, "user.language".concat(category), option(home, "user.language", "en")),
        option(home, "user.country".concat(category), option(home, "user.country", "US")),
        option(home, "user.variant".concat(category), option(home, "user.variant", "")));
  }

  static Charset charset(Home home) {
    return Charset.forName(option(home, "file.encoding", "UTF-8"), StandardCharsets.UTF_8);
  }

  /// Returns the process's default time zone. As in a real JVM, `user.timezone` can be set until
  /// the zone is first used.
  static TimeZone zone(Home home) {
    String name = home.jvm() == null ? "" : System.getProperty("user.timezone", "");
    return TimeZone.getTimeZone(name.isEmpty() ? "UTC" : name);
  }

  /// Restores the simulated default time zone. The JDK calls the patched method after
  /// `TimeZone.setDefault(null)`.
  @Patch("java/util/TimeZone.setDefaultZone()")
  static @Nullable TimeZone resetZone(Carrier carrier) {
    return isSimulated(carrier) ? zone(carrier.home()) : null;
  }

  private static String option(Home home, String name, String fallback) {
    Jvm jvm = JvmHome.of(home).jvm();
    return jvm == null ? fallback : jvm.command.properties().getOrDefault(name, fallback);
  }

  // -------------------------------------------------------------------------------------- the user

  @Patch({UNIX + "getUsername()", "jdk/internal/util/StaticProperty.userName()"})
  static @Nullable String userName(Carrier carrier) {
    return startupProperty(carrier, "user.name", USER);
  }

  @Patch("jdk/internal/util/StaticProperty.userHome()")
  static @Nullable String userHome(Carrier carrier) {
    return startupProperty(carrier, "user.home", null);
  }

  private static @Nullable String startupProperty(
      Carrier carrier, String key, @Nullable String fallback) {
    String value = JdkProperties.ofCommand(carrier, key);
    return value == null && Jvm.current(carrier) != null ? fallback : value;
  }

  @Patch({UNIX + "getUid()", UNIX + "getGid()"})
  static @Nullable Long userId(Carrier carrier) {
    return Jvm.current(carrier) == null ? null : 0L;
  }

  @Patch(UNIX + "getGroups()")
  static @Nullable Object userGroups(Carrier carrier) {
    return Jvm.current(carrier) == null ? null : new long[] {0};
  }
}

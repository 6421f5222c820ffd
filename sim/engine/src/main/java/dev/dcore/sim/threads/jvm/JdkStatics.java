package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.ForkJoinHooks;
import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.Internals;
import dev.dcore.sim.threads.Order;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.PatchedField;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Gives a simulated process (a `Home`) its own values for selected static fields of the JDK. A
/// separate class loader cannot do this, because all loaders share the JDK's classes. Instead, the
/// instructions that read and write these fields are patched to call this class. To isolate a whole
/// class, see [JdkClasses].
public final class JdkStatics {
  /// Computes a field's initial value for a new process, given its value in the real JVM.
  @FunctionalInterface
  private interface InitialValue {
    @Nullable Object of(@Nullable Object real, Home home);
  }

  /// A static field that has a separate value in each process that simulates a JVM of its own.
  ///
  /// @param allProcesses whether the test and the nodes of a `LocalCluster` also get separate
  ///   values, although they have no simulated JVM and otherwise share their static state
  private record Field(PatchedField patched, InitialValue initial, boolean allProcesses) {}

  private static final InitialValue EMPTY = (_, _) -> null;
  private static final InitialValue INHERITED = (real, _) -> real;
  private static final String LOG_MANAGER = "java/util/logging/LogManager";
  private static final String LOGGER = "java/util/logging/Logger";
  private static final String LEVELS = "java/util/logging/Level$KnownLevel";
  private static final String FILE_SYSTEMS = "java/nio/file/spi/FileSystemProvider";
  private static final String LOCALE = "java/util/Locale";
  private static final String HTTP = "sun/net/www/http/HttpClient";

  private static final Field NATIVE_TRANSPORT =
      new Field(
          PatchedField.NATIVE_TRANSPORT,
          (_, _) -> new UnsupportedOperationException("native transports cannot be simulated"),
          true);

  private static final Field BEAN_SERVER =
      perJvm("platformMBeanServer", EMPTY, "java/lang/management/ManagementFactory");
  private static final Field BEAN_SERVERS =
      perJvm("mBeanServerList", (_, _) -> new ArrayList<>(), "javax/management/MBeanServerFactory");

  private static final List<Field> FIELDS =
      List.of(
          perJvm("props", (_, home) -> Jvm.of(home).properties(), "java/lang/System"),
          perJvm("defaultUncaughtExceptionHandler", EMPTY, "java/lang/Thread"),
          perProcess("defaultTimeZone", (_, home) -> HostHooks.zone(home), "java/util/TimeZone"),
          perProcess("defaultLocale", (_, home) -> HostHooks.locale(home, ""), LOCALE),
          perProcess(
              "defaultDisplayLocale", (_, home) -> HostHooks.locale(home, ".display"), LOCALE),
          perProcess("defaultFormatLocale", (_, home) -> HostHooks.locale(home, ".format"), LOCALE),
          perProcess(
              "defaultCharset", (_, home) -> HostHooks.charset(home), "java/nio/charset/Charset"),
          perProcess("br", EMPTY, "java/lang/IO"),
          perJvm("props", (real, _) -> copy(real), "java/security/Security"),
          perJvm("factory", EMPTY, "java/net/Socket"),
          perJvm("factory", EMPTY, "java/net/ServerSocket"),
          perJvm("factory", EMPTY, "java/net/DatagramSocket"),
          perProcess("nextSerialNumber", (_, _) -> new AtomicInteger(), "java/util/Timer"),
          perProcess(
              "poolNumber",
              (_, _) -> new AtomicInteger(1),
              "java/util/concurrent/Executors$DefaultThreadFactory"),
          perProcess(
              "common",
              (_, home) -> ForkJoinHooks.newCommonPool(home),
              ForkJoinHooks.POOL,
              ForkJoinHooks.TASK),
          perProcess(
              "ASYNC_POOL",
              (_, _) -> ForkJoinHooks.asyncCommonPool(),
              "java/util/concurrent/CompletableFuture"),
          perProcess(
              "innocuousThreadGroup",
              (_, _) -> ForkJoinHooks.newCommonGroup(),
              ForkJoinHooks.COMMON_WORKER),
          perJvm("manager", (_, _) -> logManager(), LOG_MANAGER, LOG_MANAGER + "$LoggerContext"),
          perJvm(
              "global",
              (_, _) -> create(LOGGER, "global"),
              LOGGER,
              LOG_MANAGER,
              LOG_MANAGER + "$LoggerContext"),
          perProcess("nameToLevels", (real, _) -> copyOfLists(real), LEVELS),
          perProcess("intToLevels", (real, _) -> copyOfLists(real), LEVELS),
          perJvm("locks", (_, _) -> new LinkedHashSet<>(), "java/util/logging/FileHandler"),
          // A provider remembers the file systems that are open, such as those of zip files.
          perJvm("installedProviders", EMPTY, FILE_SYSTEMS),
          perJvm("loadingProviders", (_, _) -> false, FILE_SYSTEMS),
          BEAN_SERVER,
          BEAN_SERVERS,
          perJvm("factory", EMPTY, "java/net/URL"),
          perJvm("handlers", (real, _) -> copy(real), "java/net/URL"),
          perJvm("theProxySelector", INHERITED, "java/net/ProxySelector"),
          perJvm("theAuthenticator", EMPTY, "java/net/Authenticator"),
          perJvm("cookieHandler", EMPTY, "java/net/CookieHandler"),
          perJvm("CLIENT_IDS", (_, _) -> new AtomicLong(), "jdk/internal/net/http/HttpClientImpl"),
          perJvm("providerList", INHERITED, "sun/security/jca/Providers"),
          perJvm("configuration", EMPTY, "javax/security/auth/login/Configuration"),
          perJvm("defaultHostnameVerifier", INHERITED, "javax/net/ssl/HttpsURLConnection"),
          perProcess("defaultSSLSocketFactory", EMPTY, "javax/net/ssl/HttpsURLConnection"),
          perProcess(
              "tam",
              (_, _) -> create("sun/security/ssl/TrustStoreManager$TrustAnchorManager"),
              "sun/security/ssl/TrustStoreManager"),
          // This factory remembers the ports that it has used, which affects how many random
          // numbers it consumes.
          perProcess(
              "factory",
              (_, home) ->
                  create(
                      "com/sun/jndi/dns/DNSDatagramChannelFactory", new Random(home.nextRandom())),
              "com/sun/jndi/dns/DnsClient"),
          // A hit in this cache consumes no random numbers. If runs shared the cache, a second run
          // with the same seed would diverge from the first.
          perProcess("blindingCache", (_, _) -> new LinkedHashMap<>(), "sun/security/rsa/RSACore"),
          perProcess(
              "kac",
              (_, _) -> create("sun/net/www/http/KeepAliveCache"),
              HTTP,
              "sun/net/www/protocol/https/HttpsClient"));

  private static final Map<String, Field> BY_KEY = new TreeMap<>();

  static {
    FIELDS.forEach(field -> BY_KEY.put(field.patched.key(), field));
    BY_KEY.put(NATIVE_TRANSPORT.patched.key(), NATIVE_TRANSPORT);
  }

  /// Maps field keys to this process's values. Other hooks also store per-process state here.
  final Map<String, @Nullable Object> values = new TreeMap<>();

  /// The nodes of a `LocalCluster` use the instance of the test.
  final JdbcDrivers jdbcDrivers = new JdbcDrivers();

  private int nextThreadNumber;
  private boolean launched;

  /// Called when the simulator launches a test, to give the test its own MBean server. The test's
  /// libraries are initialized again in each run, and would otherwise find the beans that they
  /// registered in earlier runs.
  public static void onLaunch() {
    Carrier carrier = Carrier.current();
    if (carrier != null) {
      JvmHome.of(carrier.home()).statics().launched = true;
    }
  }

  static boolean hasOwnJmx() {
    return ownerOf(Internals.carrier(), BEAN_SERVER.patched.key()) != null;
  }

  String nextThreadName() {
    return "Thread-" + nextThreadNumber++;
  }

  public static List<PatchedField> patched() {
    return FIELDS.stream().map(Field::patched).toList();
  }

  /// Declares a field that is separate only in processes that simulate their own JVM. `users` are
  /// the classes that access it.
  private static Field perJvm(String name, InitialValue initial, String... users) {
    return new Field(new PatchedField(name, List.of(users)), initial, false);
  }

  /// Declares a field that is separate in every process.
  private static Field perProcess(String name, InitialValue initial, String... users) {
    return new Field(new PatchedField(name, List.of(users)), initial, true);
  }

  private static Object create(String type, Object... arguments) {
    return Privates.create(
        Privates.constructor(type.replace('/', '.'), arguments.length), arguments);
  }

  private static @Nullable Object logManager() {
    return Privates.call(Privates.method(LOG_MANAGER.replace('/', '.'), "initLogManager", 0), null);
  }

  private static @Nullable Object copy(@Nullable Object table) {
    return table instanceof Hashtable<?, ?> real ? real.clone() : table;
  }

  private static Object copyOfLists(@Nullable Object table) {
    Map<Object, List<?>> copy = new TreeMap<>();
    if (table instanceof Map<?, ?> real) {
      real.forEach((key, list) -> copy.put(key, new ArrayList<>((List<?>) list)));
    }
    return copy;
  }

  /// Intercepts a read (`getstatic`) of a patched field. Given the field's real value, returns the
  /// value that the current process should see.
  static @Nullable Object readStatic(Thread carrier, @Nullable Object real, String key) {
    Home home = ownerOf(carrier, key);
    Field field = home == null ? null : BY_KEY.get(key);
    if (home == null || field == null) {
      return real;
    }
    Map<String, @Nullable Object> processValues = JvmHome.of(home).statics().values;
    if (!processValues.containsKey(key)) {
      processValues.put(key, field.initial.of(real, home));
    }
    Object value = processValues.get(key);
    if (isOfProgram(value)) {
      Order.acquire(key);
    }
    return value;
  }

  /// Intercepts a write (`putstatic`) to a patched field. Returns true if the value was stored for
  /// the current process, in which case the real write must be skipped.
  static boolean writeStatic(Thread carrier, @Nullable Object value, String key) {
    Home home = ownerOf(carrier, key);
    if (home != null) {
      JvmHome.of(home).statics().values.put(key, value);
      Order.release(key);
    }
    return home != null;
  }

  /// Whether a program has published the value, such as a default handler. The JDK's own lazy
  /// values must not order threads for the race detector.
  private static boolean isOfProgram(@Nullable Object value) {
    return value != null && value.getClass().getClassLoader() != null;
  }

  /// Returns the current process if it has its own value of the field, or null to use the real
  /// value.
  @SuppressWarnings("ReferenceEquality") // A record's equals would link a call site in a hook.
  private static @Nullable Home ownerOf(Thread carrier, String key) {
    Carrier run = Carrier.of(carrier);
    if (run == null || !run.where().isInProcess()) {
      return null;
    }
    Field field = BY_KEY.get(key);
    boolean separate =
        run.home().jvm() != null
            || (field != null && field.allProcesses)
            || ((field == BEAN_SERVER || field == BEAN_SERVERS)
                && JvmHome.of(run.home()).statics().launched);
    return separate && SharedState.isSimulated(run) ? run.home() : null;
  }
}

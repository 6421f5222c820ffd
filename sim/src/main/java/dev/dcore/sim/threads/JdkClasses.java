package dev.dcore.sim.threads;

import java.lang.reflect.Field;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One process's copies of whole classes of the JDK. A copy has all static fields of its class, and
/// the static initializer runs again to fill it, with the process's properties, files and clock.
/// [JdkAccesses] routes the field instructions here. For single fields, see [JdkStatics].
final class JdkClasses {
  /// Classes that are copied together. [JdkAccesses] must know who else uses their fields.
  ///
  /// @param classes prefixes of their internal names
  /// @param properties prefixes of the properties that they read once; a process that sets none of
  ///   these saves the time of a copy. Empty for classes with state, which every process copies
  private record Group(List<String> classes, List<String> properties) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group(
              List.of(
                  "java/io/ObjectInputFilter$Config",
                  "java/net/HttpURLConnection",
                  "java/net/ResponseCache",
                  "java/net/URLConnection",
                  "java/sql/DriverManager",
                  "javax/naming/spi/NamingManager",
                  "com/sun/naming/internal/NamingManagerHelper",
                  "com/sun/net/httpserver/spi/HttpServerProvider",
                  "sun/net/www/protocol/http/AuthCacheImpl",
                  "java/rmi/",
                  "sun/rmi/"),
              List.of()),
          new Group(
              List.of(
                  "sun/net/NetworkClient",
                  "sun/net/www/http/",
                  "sun/net/www/protocol/http/",
                  "sun/net/www/protocol/https/"),
              List.of("sun.net.client.", "sun.net.http.", "http.")),
          new Group(
              List.of("sun/net/httpserver/ServerConfig"),
              List.of("sun.net.httpserver.", "jdk.httpserver.")),
          new Group(
              List.of(
                  "jdk/internal/net/http/AuthenticationFilter",
                  "jdk/internal/net/http/ConnectionPool",
                  "jdk/internal/net/http/HttpClientImpl",
                  "jdk/internal/net/http/MultiExchange",
                  "jdk/internal/net/http/RedirectFilter",
                  "jdk/internal/net/http/common/Utils"),
              List.of("jdk.httpclient.", "jdk.internal.httpclient.", "jdk.http.auth.")),
          new Group(
              List.of("sun/security/ssl/SSLContextImpl"),
              List.of("jdk.tls.client.", "jdk.tls.server.", "javax.net.ssl.")),
          new Group(
              List.of("sun/security/ssl/ServerHandshakeContext"),
              List.of("jdk.tls.rejectClientInitiatedRenegotiation")));

  /// Stands for a class that this process has no reason to copy.
  private static final Copy SHARED = new Copy();

  private static final class Copy {
    final Map<String, @Nullable Object> values = new LinkedHashMap<>();

    /// Held while the initializer runs, which may block.
    final ReentrantLock initializing = new ReentrantLock();

    @Nullable Throwable failure;
  }

  /// By the names of their classes.
  private final Map<String, Copy> copies = new LinkedHashMap<>();

  private static @Nullable Group groupOf(String type) {
    for (Group group : GROUPS) {
      if (Stacks.isAmong(group.classes, type)) {
        return group;
      }
    }
    return null;
  }

  /// Whether a process may have a copy of the class with this internal name.
  static boolean isCopied(String type) {
    return groupOf(type) != null;
  }

  /// Whether a process that sets this property has a copy of the class.
  static boolean isCopied(String type, String property) {
    Group group = groupOf(type);
    return group != null
        && (group.properties.isEmpty() || Stacks.isAmong(group.properties, property));
  }

  /// Gets what a `getstatic` has read, and returns what the code is to see.
  static @Nullable Object readCopy(
      Thread carrier, @Nullable Object real, Class<?> owner, String field) {
    Jvm jvm = Jvm.current(carrier);
    Copy copy = jvm == null ? null : jvm.classes.holding(owner, field);
    JdbcDrivers drivers = jvm == null ? JdbcDrivers.holding(carrier, owner, field) : null;
    if (drivers != null) {
      return drivers.read(field, real);
    }
    return copy == null ? real : copy.values.get(field);
  }

  /// Replaces a `putstatic`.
  static void writeCopy(Thread carrier, @Nullable Object value, Class<?> owner, String field) {
    Jvm jvm = Jvm.current(carrier);
    Copy copy = jvm == null ? null : jvm.classes.holding(owner, field);
    JdbcDrivers drivers = jvm == null ? JdbcDrivers.holding(carrier, owner, field) : null;
    if (drivers != null) {
      drivers.write(field, value);
    } else if (copy != null) {
      copy.values.put(field, value);
    } else {
      Field real = Privates.field(JdkInitializer.declaring(owner, field).getName(), field);
      Privates.set(real, owner, value);
    }
  }

  /// Runs at the start of a static method that changes a setting of the JDK.
  static void changeSetting(Carrier carrier, String type, String method) {
    boolean own = Jvm.current(carrier) != null && isCopied(type);
    if (own || !SharedState.isSimulated(carrier) || JdbcDrivers.covers(carrier, type, method)) {
      return;
    }
    StackTraceElement caller =
        Stream.of(new Throwable().getStackTrace())
            .dropWhile(Stacks::isOfHook)
            .skip(1)
            .findFirst()
            .orElse(null);
    if (caller != null && Stacks.isUsers(caller)) {
      String name = type.substring(type.lastIndexOf('/') + 1).replace('$', '.');
      carrier
          .home()
          .warn(
              Stacks.lineOf(caller)
                  + " calls "
                  + name
                  + "."
                  + method
                  + ", which changes the real JVM for later seeds too: call it once, before the"
                  + " run");
    }
  }

  /// Null if the field is shared.
  @SuppressWarnings("ReferenceEquality")
  private @Nullable Copy holding(Class<?> owner, String field) {
    Copy copy = copies.get(owner.getName());
    if (copy == null) {
      copy = copy(owner);
    }
    if (copy == SHARED) {
      return null;
    }
    copy.initializing.lock();
    try {
      if (copy.failure != null) {
        throw new ExceptionInInitializerError(copy.failure);
      }
    } finally {
      copy.initializing.unlock();
    }
    return copy.values.containsKey(field) ? copy : inherited(owner.getSuperclass(), field);
  }

  private @Nullable Copy inherited(@Nullable Class<?> parent, String field) {
    return parent == null ? null : holding(parent, field);
  }

  private Copy copy(Class<?> type) {
    if (!needsCopy(type)) {
      copies.put(type.getName(), SHARED);
      return SHARED;
    }
    JdkInitializer initializer = Carrier.outside(() -> JdkInitializer.of(type));
    Copy copy = new Copy();
    copy.values.putAll(initializer.defaults());
    copies.put(type.getName(), copy);
    copy.initializing.lock();
    try {
      initializer.code().run();
    } catch (RuntimeException e) {
      copy.failure = e;
    } finally {
      copy.initializing.unlock();
    }
    return copy;
  }

  private static boolean needsCopy(Class<?> type) {
    Group group = groupOf(type.getName().replace('.', '/'));
    if (group == null || type.isInterface() || Enum.class.isAssignableFrom(type)) {
      return false;
    }
    return group.properties.isEmpty()
        || System.getProperties().stringPropertyNames().stream()
            .anyMatch(name -> Stacks.isAmong(group.properties, name));
  }
}

package dev.dcore.sim.threads.patching;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lists the JDK classes for which each simulated process gets its own copy of the static fields.
public final class CopiedClasses {
  /// A group of classes that are copied together. If a class outside the group uses their static
  /// fields, it must be listed in [JdkAccesses].
  ///
  /// @param classes prefixes of the classes' internal names
  /// @param properties prefixes of the system properties that the classes cache. A process needs a
  ///   copy only if it sets such a property. An empty list means that every process needs a copy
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

  private CopiedClasses() {}

  /// Whether a process may have a copy of the class with this internal name.
  public static boolean isCopied(String type) {
    return groupOf(type) != null;
  }

  /// Whether a process that sets this property has a copy of the class.
  public static boolean isCopied(String type, String property) {
    Group group = groupOf(type);
    return group != null
        && (group.properties.isEmpty() || Prefixes.match(group.properties, property));
  }

  /// Whether the current process needs a copy, given its properties.
  public static boolean needsCopy(Class<?> type) {
    Group group = groupOf(type.getName().replace('.', '/'));
    if (group == null || type.isInterface() || Enum.class.isAssignableFrom(type)) {
      return false;
    }
    return group.properties.isEmpty()
        || System.getProperties().stringPropertyNames().stream()
            .anyMatch(name -> Prefixes.match(group.properties, name));
  }

  private static @Nullable Group groupOf(String type) {
    for (Group group : GROUPS) {
      if (Prefixes.match(group.classes, type)) {
        return group;
      }
    }
    return null;
  }
}

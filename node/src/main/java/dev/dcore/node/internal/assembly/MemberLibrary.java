package dev.dcore.node.internal.assembly;

/// The libraries that a cluster member needs, but that `dcore-client` does not bring. The presence
/// of a library is checked only when it is about to be used, because a program may deliberately
/// exclude libraries that it does not need.
enum MemberLibrary {
  NETTY("a member needs Netty 4.2", "io.netty.channel.epoll.Epoll"),
  BOUNCY_CASTLE(
      "a member's certificates need Bouncy Castle", "org.bouncycastle.cert.X509CertificateHolder"),
  PROMETHEUS(
      "a member's admin API needs Prometheus's libraries",
      "io.micrometer.prometheusmetrics.PrometheusMeterRegistry");

  private final String errorPrefix;
  private final String className;

  MemberLibrary(String errorPrefix, String className) {
    this.errorPrefix = errorPrefix;
    this.className = className;
  }

  /// @throws IllegalStateException if this library is not on the class path
  void require() {
    try {
      Class<?> _ = Class.forName(className, false, MemberLibrary.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(
          errorPrefix + ", which dcore-client leaves out: depend on dev.dcore:dcore-node", e);
    }
  }
}

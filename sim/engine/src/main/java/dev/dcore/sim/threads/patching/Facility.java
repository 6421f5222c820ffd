package dev.dcore.sim.threads.patching;

import java.util.List;
import java.util.Optional;

/// A part of the JDK that a program can do without. If one of its patches does not fit the running
/// JDK, only the runs that use the facility fail.
///
/// @param members prefixes of the patched methods and fields that only this facility needs
/// @param entrances prefixes of the methods to refuse, each with a whole class name. A program must
///   not be able to reach a member without calling one of them
public record Facility(String name, List<String> members, List<String> entrances) {
  /// A member belongs to the first facility that names it.
  static final List<Facility> ALL =
      List.of(
          new Facility(
              "UDP",
              List.of(
                  "sun/nio/ch/Datagram",
                  "sun/nio/ch/Net.join4",
                  "sun/nio/ch/Net.drop4",
                  "sun/nio/ch/Net.setInterface4",
                  "sun/nio/ch/Net.getInterface4"),
              List.of("sun/nio/ch/DatagramChannelImpl.")),
          ofClass("Unix domain sockets", "sun/nio/ch/UnixDomainSockets."),
          new Facility(
              "sockets",
              List.of("sun/nio/ch/"),
              List.of(
                  "sun/nio/ch/NioSocketImpl.",
                  "sun/nio/ch/SocketChannelImpl.",
                  "sun/nio/ch/ServerSocketChannelImpl.",
                  "sun/nio/ch/DatagramChannelImpl.",
                  "sun/nio/ch/SelectorImpl.",
                  "sun/nio/ch/PipeImpl.")),
          ofClass("network interfaces", "java/net/NetworkInterface."),
          new Facility(
              "host names",
              List.of("java/net/InetAddress."),
              List.of(
                  "java/net/InetAddress.getAllByName(",
                  "java/net/InetAddress.getHostName(",
                  "java/net/InetAddress.getCanonicalHostName(",
                  "java/net/InetAddress.getLocalHost(",
                  "java/net/InetAddress.isReachable(")),
          new Facility(
              "HttpURLConnection", List.of("sun/net/www/"), List.of("java/net/HttpURLConnection.")),
          new Facility(
              "HttpClient",
              List.of("jdk/internal/net/http/"),
              List.of("java/net/http/HttpClient.")),
          new Facility(
              "TLS",
              List.of("sun/security/ssl/", "javax/net/ssl/"),
              List.of(
                  "javax/net/ssl/SSLContext.",
                  "javax/net/ssl/TrustManagerFactory.",
                  "javax/net/ssl/HttpsURLConnection.")),
          ofClass("RSA", "sun/security/rsa/RSACore."),
          ofClass("JAAS", "javax/security/auth/login/Configuration."),
          ofClass("DNS through JNDI", "com/sun/jndi/dns/DnsClient."),
          new Facility("RMI", List.of("sun/rmi/transport/GC"), List.of("sun/rmi/transport/GC.")),
          ofClass("ThreadMXBean", "sun/management/ThreadImpl."),
          ofClass("RuntimeMXBean", "sun/management/RuntimeImpl."),
          new Facility(
              "JMX",
              List.of(
                  "java/lang/management/",
                  "javax/management/",
                  "sun/management/",
                  "com/sun/management/",
                  "com/sun/jmx/"),
              List.of(
                  "java/lang/management/ManagementFactory.",
                  "javax/management/MBeanServerFactory.")),
          new Facility(
              "ProcessHandle",
              List.of("java/lang/ProcessHandleImpl"),
              List.of("java/lang/ProcessHandleImpl.")),
          new Facility(
              "ProcessBuilder",
              List.of("java/lang/ProcessImpl.", "java/lang/ProcessEnvironment."),
              List.of("java/lang/ProcessBuilder.")),
          new Facility(
              "java.util.logging",
              List.of("java/util/logging/"),
              List.of(
                  "java/util/logging/LogManager.",
                  "java/util/logging/Logger.",
                  "java/util/logging/Level.")),
          new Facility(
              "ForkJoinPool",
              List.of("java/util/concurrent/ForkJoin"),
              List.of("java/util/concurrent/ForkJoinPool.", "java/util/concurrent/ForkJoinTask.")),
          ofClass("parallel streams", "java/util/stream/AbstractTask."),
          new Facility(
              "parallel multiplication",
              List.of("java/math/BigInteger"),
              List.of("java/math/BigInteger.parallelMultiply(")),
          ofClass("Timer", "java/util/Timer."),
          new Facility(
              "memory-mapped files",
              List.of("java/nio/MappedMemoryUtils."),
              List.of("java/nio/MappedByteBuffer.force(")));

  private static Facility ofClass(String name, String prefix) {
    return new Facility(name, List.of(prefix), List.of(prefix));
  }

  /// Returns the facility that needs this member, or nothing if any run may need it.
  static Optional<Facility> of(String member) {
    return ALL.stream().filter(each -> Prefixes.match(each.members, member)).findFirst();
  }
}

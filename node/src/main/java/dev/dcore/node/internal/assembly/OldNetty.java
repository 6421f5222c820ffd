package dev.dcore.node.internal.assembly;

import dev.dcore.node.NodeFailed;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/// Explains a class path on which another dependency has chosen Netty 4.1.
///
/// A member runs with some mixtures of 4.1 and 4.2, so the version alone causes only a warning. The
/// start fails when Netty's classes do not link.
final class OldNetty {
  private static final String REMEDY =
      "import version 4.2 of io.netty:netty-bom before other BOMs, or under Spring Boot's parent set"
          + " the property netty.version";

  /// One class of each jar that a member and other libraries commonly share.
  private static final List<String> PROBES =
      List.of(
          "io.netty.channel.Channel",
          "io.netty.util.ReferenceCounted",
          "io.netty.buffer.ByteBuf",
          "io.netty.channel.epoll.Epoll",
          "io.netty.handler.ssl.ClientAuth",
          "io.netty.handler.codec.CodecException",
          "io.netty.handler.codec.dns.DnsRecord",
          "io.netty.handler.codec.http.HttpMethod",
          "io.netty.handler.codec.http2.Http2Frame");

  private static final Pattern OLD_JAR = Pattern.compile("netty-[a-z2-]+(4\\.1\\.[^/]+)\\.jar");

  private static final Optional<String> OLD_VERSION = findOldVersion();

  private OldNetty() {}

  static void warnIfPresent() {
    OLD_VERSION.ifPresent(old -> LoggerFactory.getLogger(OldNetty.class).warn(sentence(old)));
  }

  /// Returns the failure to report for an error during a member's start.
  ///
  /// @throws LinkageError the same error, if it does not concern Netty
  static NodeFailed explain(LinkageError error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (String.valueOf(cause.getMessage()).replace('/', '.').contains("io.netty.")) {
        return new NodeFailed(sentence(OLD_VERSION.orElse("another or an incomplete one")), error);
      }
    }
    throw error;
  }

  private static String sentence(String found) {
    return "a member needs Netty 4.2, but the class path has " + found + ": " + REMEDY;
  }

  /// Reads the names of the jars, because loading unused classes would cost every agent memory.
  /// Empty also if the jars were merged or renamed.
  private static Optional<String> findOldVersion() {
    return PROBES.stream()
        .map(name -> name.replace('.', '/') + ".class")
        .map(file -> String.valueOf(OldNetty.class.getClassLoader().getResource(file)))
        .flatMap(url -> OLD_JAR.matcher(url).results())
        .map(jar -> jar.group(1))
        .findFirst();
  }
}

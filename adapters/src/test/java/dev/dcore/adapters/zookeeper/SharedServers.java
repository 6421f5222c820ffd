package dev.dcore.adapters.zookeeper;

import dev.dcore.adapters.coordinators.LinearizableStoreContract;
import dev.dcore.adapters.coordinators.Links;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.internal.coordinators.KvServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Servers shared by all suites that do not disrupt them. The first suite starts them, and they
/// stop when the test run ends. Each suite uses its own namespace.
final class SharedServers implements AutoCloseable {
  private final Links links = new Links();
  private final Path directory = Files.createTempDirectory("zookeeper");
  private final List<ZooKeeperProcess> servers =
      ZooKeeperProcess.ensemble(directory, LinearizableStoreContract.SERVERS, links);

  private SharedServers() throws Exception {}

  List<String> endpoints() {
    return servers.stream().map(each -> each.server.endpoint()).toList();
  }

  /// Opens a test-controlled proxy to the first server.
  Wire wire() throws IOException {
    return new Wire(servers.getFirst().server.port());
  }

  KvStore connect(String space) throws Exception {
    return new ZooKeeperConnector().connect(KvServers.of(endpoints(), space));
  }

  @Override
  public void close() throws IOException {
    try {
      for (ZooKeeperProcess each : servers) {
        each.kill();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    links.close();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
  }

  /// Injects the servers into methods that declare a parameter of this type.
  static final class Resolver implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == SharedServers.class;
    }

    @Override
    public SharedServers resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return context
          .getRoot()
          .getStore(ExtensionContext.Namespace.GLOBAL)
          .computeIfAbsent(SharedServers.class);
    }
  }
}

package dev.dcore.adapters.zookeeper;

import dev.dcore.adapters.coordinators.LinearizableStoreContract;
import dev.dcore.adapters.coordinators.Links;
import dev.dcore.io.coordinators.KvServers;
import dev.dcore.io.coordinators.KvStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// The servers of all suites that do them no harm. The first suite starts them, and they end with
/// the run. Each suite has a space of its own.
final class SharedServers implements AutoCloseable {
  private final Links links = new Links();
  private final Path directory = Files.createTempDirectory("zookeeper");
  private final List<ZooKeeperProcess> servers =
      ZooKeeperProcess.ensemble(directory, LinearizableStoreContract.SERVERS, links);

  private SharedServers() throws Exception {}

  List<String> endpoints() {
    return servers.stream().map(each -> each.server.endpoint()).toList();
  }

  /// A way to the first server that a test controls.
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

  /// Passes the servers to a method that has a parameter for them.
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

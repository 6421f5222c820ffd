package dev.dcore.adapters.etcd;

import dev.dcore.adapters.coordinators.FaultsContract;
import dev.dcore.adapters.coordinators.ServerProcess;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("real-time")
@Needs("etcd")
class EtcdFaultsIT extends FaultsContract {
  private static final int ANSWER_MILLIS = 2_000;

  private EtcdEnsemble servers;

  @Override
  protected List<ServerProcess> start(Path directory) throws Exception {
    servers = new EtcdEnsemble(directory, 3, links);
    return servers.processes();
  }

  @Override
  protected int port(int server) {
    return servers.port(server);
  }

  @Override
  protected boolean leads(int server) {
    try {
      URLConnection metrics =
          URI.create("http://127.0.0.1:" + port(server) + "/metrics").toURL().openConnection();
      metrics.setReadTimeout(ANSWER_MILLIS);
      try (InputStream in = metrics.getInputStream()) {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8)
            .contains("\netcd_server_is_leader 1");
      }
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  protected KvStore connect(List<String> endpoints) throws Exception {
    return new EtcdConnector().connect(KvServers.of(endpoints, "faults"));
  }

  @Override
  protected void compact(long revision) throws Exception {
    EtcdStoreIT.compact(servers.endpoints(), revision);
  }
}

package dev.dcore.bench.kv;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The ports at which three servers offer etcd's API, and their certificates if they use TLS. etcd
/// gets the same kind of certificate as our agents.
final class EtcdEndpoints {
  private final KvPlace place;
  private final List<Integer> ports;
  private final List<Path> credentials = new ArrayList<>();

  EtcdEndpoints(KvPlace place, List<Integer> ports) throws TestbedFailed {
    this.place = place;
    this.ports = ports;
    if (place.kind().usesTls()) {
      issueCertificates();
    }
  }

  private void issueCertificates() throws TestbedFailed {
    Path authority = place.home().resolve("authority");
    for (Agent agent : place.agents()) {
      agent.certify(authority);
      credentials.add(agent.home().resolve(Credentials.DIRECTORY));
    }
    String[] command = {"certs", "client", "load", "--authority=" + authority, "--out=" + client()};
    var _ = place.dcore().run(Agent.START_MAX, command);
  }

  private Path client() {
    return place.home().resolve("client");
  }

  int port(int node) {
    return ports.get(node);
  }

  String url(int port) {
    return (place.kind().usesTls() ? "https://" : "http://") + KvPlace.HOST + ":" + port;
  }

  /// The directory with a server's certificate and key.
  Path credentials(int node) {
    return credentials.get(node);
  }

  /// Returns the URLs of the given servers. With TLS, the client's credentials come first.
  List<String> connectionDetails(List<Integer> nodes) {
    List<String> details = new ArrayList<>();
    if (place.kind().usesTls()) {
      details.add(client().toString());
    }
    nodes.forEach(node -> details.add(url(port(node))));
    return details;
  }
}

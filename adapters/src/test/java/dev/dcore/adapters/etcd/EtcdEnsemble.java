package dev.dcore.adapters.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.adapters.coordinators.Links;
import dev.dcore.adapters.coordinators.ServerProcess;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.kernel.testing.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Real etcd servers on this machine, which tests kill, freeze and restart.
final class EtcdEnsemble {
  private final List<EtcdServer> servers = new ArrayList<>();
  private final List<ServerProcess> running = new ArrayList<>();

  /// Servers without TLS.
  EtcdEnsemble(Path directory, int size, String... options) throws Exception {
    this(directory, size, EtcdEnsemble::open, options);
  }

  /// Servers without TLS that reach each other through these links.
  EtcdEnsemble(Path directory, int size, Links links) throws Exception {
    this(directory, size, links, EtcdEnsemble::open);
  }

  /// @param directory the directory for data and logs
  /// @param access maps endpoints to the settings of a client that may read keys outside any
  ///   namespace
  /// @param options extra options for all servers
  EtcdEnsemble(
      Path directory, int size, Function<List<String>, KvServers> access, String... options)
      throws Exception {
    this(directory, size, null, access, options);
  }

  private EtcdEnsemble(
      Path directory,
      int size,
      @Nullable Links links,
      Function<List<String>, KvServers> access,
      String... options)
      throws Exception {
    boolean tls = access.apply(List.of()).authority() != null;
    List<Integer> listening = Ports.free(size);
    List<Integer> peers = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      peers.add(links == null ? listening.get(i) : links.toServer(i, listening.get(i)));
    }
    for (int i = 0; i < size; i++) {
      int port = Ports.free();
      servers.add(new EtcdServer(directory.resolve("data" + i), port, i, peers));
      List<String> command = command(servers.getLast(), tls, options);
      // If an option is repeated, the last value wins.
      command.add("--listen-peer-urls=http://127.0.0.1:" + listening.get(i));
      running.add(new ServerProcess(command, directory.resolve("log" + i)));
      running.getLast().start();
    }
    for (EtcdServer server : servers) {
      try {
        EtcdServer.awaitReady(access.apply(List.of(server.endpoint())), PATIENCE);
      } catch (KvStoreFailed e) {
        close();
        throw new AssertionError("etcd does not serve:\n" + server(server.index()).lastWords(), e);
      }
    }
  }

  private static KvServers open(List<String> endpoints) {
    return KvServers.of(endpoints, "");
  }

  /// A server's command line, including this ensemble's options.
  private static List<String> command(EtcdServer server, boolean tls, String... options) {
    List<String> command = new ArrayList<>(server.command());
    if (tls) {
      command.replaceAll(each -> each.replace("client-urls=http:", "client-urls=https:"));
    }
    command.addAll(List.of(options));
    return command;
  }

  ServerProcess server(int index) {
    return running.get(index);
  }

  List<ServerProcess> processes() {
    return running;
  }

  int port(int index) {
    return servers.get(index).port();
  }

  List<String> endpoints() {
    return servers.stream().map(EtcdServer::endpoint).toList();
  }

  KvStore connect(String space) throws KvStoreFailed, InterruptedException {
    return new EtcdConnector().connect(KvServers.of(endpoints(), space));
  }

  void close() throws InterruptedException {
    for (ServerProcess each : running) {
      each.kill();
    }
  }
}

package dev.dcore.checks.released;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.cli.Dcore;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.cluster.FreePorts;
import dev.dcore.etcd.EtcdDoor;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.kernel.contracts.StoredFiles;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.agent.Agent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Unpacks a recorded data directory or backup into a work directory, and runs agents of the
/// current build on it.
final class Recording implements AutoCloseable {
  private static final Path RELEASED = Path.of("src/test/resources/released").toAbsolutePath();

  private final Path directory;
  private final Path data;
  private final List<Agent> agents = new ArrayList<>();

  Recording(Path directory) {
    this.directory = directory;
    this.data = directory.resolve(".dcore");
  }

  /// @param name for example `0.2/memory-killed.json`
  static Path file(String name) {
    return RELEASED.resolve(name);
  }

  static JsonObject facts(String name) throws IOException {
    return JsonObject.parse(Files.readString(file(name + ".json")));
  }

  Path directory() {
    return directory;
  }

  Calls calls() {
    return new Calls(data);
  }

  /// Unpacks a data directory. Its agents keep their ports unless one of them is taken.
  Recording unpack(String name) throws Exception {
    Files.move(StoredFiles.unpack(getClass(), name, directory), data);
    List<RecordedNode> nodes = cluster().nodes();
    if (!nodes.stream().allMatch(node -> isFree(node.address()) && isFree(node.admin()))) {
      moveToFreePorts();
    }
    return this;
  }

  /// Also deletes the saved member lists, because another program may now use those addresses.
  Recording moveToFreePorts() throws Exception {
    ClusterFile cluster = cluster();
    var ports = FreePorts.find(2 * cluster.nodes().size(), Set.of()).iterator();
    for (RecordedNode node : cluster.nodes()) {
      Files.deleteIfExists(node.directory(data).resolve("members.0"));
      Files.deleteIfExists(node.directory(data).resolve("members.1"));
      String address = "127.0.0.1:" + ports.next();
      cluster =
          cluster.with(new RecordedNode(node.name(), address, "127.0.0.1:" + ports.next(), null));
    }
    cluster.write(data);
    return this;
  }

  /// Starts the agents of `cluster.json` in this JVM.
  Recording start() throws Exception {
    ClusterFile cluster = cluster();
    String[] seeds = cluster.nodes().stream().map(RecordedNode::address).toArray(String[]::new);
    for (RecordedNode node : cluster.nodes()) {
      NodeBuilder builder =
          Node.builder().cluster(cluster.cluster()).storageEngine(cluster.state());
      builder.bind(node.address()).seeds(seeds).insecure(!cluster.guarded());
      if (!cluster.voters().isEmpty()) {
        builder.voters(cluster.voters().toArray(String[]::new));
      }
      if (cluster.sharedKeys()) {
        builder.coordinator(Coordinators.gossip()).sharedKeys(true);
      }
      if (!cluster.applications().isEmpty()) {
        builder.application(new Shop());
      }
      start(node.name(), builder);
    }
    return awaitStore();
  }

  /// Unpacks the recording that [RecordedMembers] describes, and starts its remaining members. They
  /// get new ports but keep their member lists, which hold the write-offs.
  Recording startMembers(String name) throws Exception {
    Files.move(StoredFiles.unpack(getClass(), name, directory), data);
    List<String> seeds = new ArrayList<>();
    for (String member : RecordedMembers.VOTERS) {
      seeds.add(start(member, member(seeds)).address().toString());
    }
    start(RecordedMembers.WITHOUT_REPLICA, member(seeds).withoutReplica());
    return awaitStore();
  }

  private NodeBuilder member(List<String> seeds) {
    NodeBuilder builder = Node.builder().cluster("members").authorityDirectory(authority());
    return builder.bind("127.0.0.1:0").seeds(seeds.toArray(String[]::new)).expect(3);
  }

  /// Restores a backup into a single new agent, and starts that agent in this JVM.
  Recording restore(String backup, String state, NodeBuilder builder) throws Exception {
    new Dcore(directory)
        .run("restore", file(backup).toString(), ".dcore/n1", "--state", state)
        .succeeded();
    start("n1", builder);
    return awaitStore();
  }

  /// Like [#restore], but for the backup of an agent without a replicated store.
  Recording restoreAlone(String backup, NodeBuilder builder) throws Exception {
    Dcore dcore = new Dcore(directory);
    dcore.run("identity", ".dcore/n1").succeeded();
    dcore.run("restore", file(backup).toString(), "--data-dir=.dcore/n1").succeeded();
    start("n1", builder);
    return awaitStore();
  }

  /// Unpacks only the recording's CA, which an operator would store along with the backups.
  ///
  /// @return a builder for nodes that get their certificates from that CA
  NodeBuilder withAuthorityOf(String name) throws IOException {
    Files.createDirectories(authority());
    try (FileSystem zip = FileSystems.newFileSystem(file(name + ".zip"))) {
      for (String file : List.of(Authority.CERTIFICATE, Authority.KEY, "secrets")) {
        Files.copy(zip.getPath("credentials", file), authority().resolve(file));
      }
    }
    return Node.builder()
        .cluster(Authority.load(authority()).cluster())
        .authorityDirectory(authority());
  }

  /// Returns the directory of the cluster's CA.
  Path authority() {
    return data.resolve("credentials");
  }

  /// Starts an agent in this JVM.
  Node start(String name, NodeBuilder builder) throws Exception {
    InetSocketAddress admin = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    agents.add(Agent.start(builder.name(name), data.resolve(name), admin));
    return agents.getLast().node();
  }

  private Recording awaitStore() throws Exception {
    for (Agent agent : agents) {
      agent.node().awaitUp(PATIENCE);
    }
    Calls.await("the store answers", () -> calls().get("/v1/kv/list").containsKey("keys"));
    return this;
  }

  /// Serves the etcd API on the first agent in this JVM.
  EtcdDoor serveEtcd() throws IOException {
    return EtcdDoor.insecure(
        agents.getFirst().node(), new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  /// Like [#serveEtcd], but requires client certificates.
  EtcdDoor serveEtcdWithTls() throws IOException {
    return EtcdDoor.secure(
        agents.getFirst().node(), new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  ClusterFile cluster() throws Exception {
    return ClusterFile.read(data).orElseThrow();
  }

  private static boolean isFree(String address) {
    return FreePorts.isFree(Address.parse(address).port());
  }

  /// Halts the agents in this JVM, skipping the handover of a graceful shutdown.
  @Override
  public void close() {
    agents.forEach(agent -> agent.node().halt());
    agents.forEach(Agent::close);
    agents.clear();
  }
}

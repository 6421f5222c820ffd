package dev.dcore.testbed.cluster;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.base.Trust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// An agent in this JVM for tests of access control. It has certificates, so it can grant tokens
/// with limited rights.
public final class SharedAgent implements AutoCloseable {
  private final Agent agent;
  private final AdminClient owner;
  private final Path authority;

  public SharedAgent(Path directory) throws Exception {
    Path issuer = directory.resolve("issuer");
    Path home = directory.resolve("n1");
    Credentials.makeAuthority(issuer, "dcore");
    Peer peer = new Peer("dcore", "n1", Node.identity(home));
    Credentials.issue(issuer, peer, List.of(), home.resolve(Credentials.DIRECTORY));
    var admin = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    agent = Agent.start(Node.builder().name("n1").expect(1), home, admin);
    owner = AdminClient.of(agent.facts(), home);
    authority = issuer.resolve(Trust.FILE);
    node().keyValues().put("first", "write"); // Blocks until the store is ready.
  }

  /// Returns the agent's embedded node. Calls through it have all rights.
  public Node node() {
    return agent.node();
  }

  /// Grants rights to `holder`, and returns a client that uses the new token.
  ///
  /// @param rights the parameters of the grant as alternating names and values, such as `"write",
  ///   "billing/"`
  public DcoreClient grant(String holder, String... rights) throws IOException {
    Object[] parameters = Stream.concat(Stream.of("name", holder), Stream.of(rights)).toArray();
    String token = owner.post("/v1/access", parameters).exact("token");
    return DcoreClient.connect(
        authority, new DcoreClient.Agent(String.valueOf(agent.facts().admin()), token));
  }

  public void revoke(String holder) throws IOException {
    var _ = owner.delete("/v1/access", "name", holder);
  }

  @Override
  public void close() {
    agent.close();
  }
}

package dev.dcore.node.admin;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.base.ProofApi;
import dev.dcore.node.internal.base.Tokens;
import dev.dcore.node.internal.base.Trust;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.MessageDigest;

/// Verifies that a connection leads to an agent (server), and not to another program that has taken
/// over the agent's port. [AdminClient] does this before it sends its token over plain HTTP.
///
/// A client that knows the agent's data directory asks for a proof that the agent owns it. The
/// agent writes a random key into the file `agent.json` there. The client sends a challenge, and
/// the agent replies with an HMAC of its admin address and the challenge. Including the address
/// stops an impostor from relaying the challenge to an agent that listens elsewhere.
///
/// Any other client asks for a proof that the agent knows its token. The key is then the token's
/// hash. The agent answers only a client that names the token by a second hash, so a stranger gets
/// nothing with which to guess a weak token offline.
final class AgentProof {
  private static final String KEY_FIELD = "proofKey";

  /// The program that listens on the agent's port, whose identity is not verified yet.
  @FunctionalInterface
  interface Peer {
    /// Sends a `GET` without the token, on the connection that will later carry the token.
    JsonObject get(String target) throws IOException;
  }

  private AgentProof() {}

  /// Returns the content of `agent.json`, including the key if the agent runs in this process.
  static JsonObject withKey(AgentFacts facts) {
    boolean isThisProcess = facts.pid() == AgentFacts.ownPid();
    return isThisProcess ? facts.json().with(KEY_FIELD, ProofApi.KEY) : facts.json();
  }

  /// Verifies an open connection.
  ///
  /// @param home the agent's data directory
  /// @throws IOException if the connection may lead to another program
  static void require(Path home, Address address, Peer peer) throws IOException {
    JsonObject recorded = AgentFacts.readJson(home);
    // Without `agent.json`, either the agent has stopped, or this process serves the admin API
    // without writing the file. Only this process's own key can then be valid.
    Object key = recorded == null ? ProofApi.KEY : recorded.get(KEY_FIELD);
    if (!(key instanceof String text && answersChallenge(peer, text, address))) {
      throw new IOException(
          "the program at "
              + address
              + " cannot be identified as the agent of "
              + home
              + ", so the token was not sent: check that this agent runs there");
    }
  }

  /// Verifies that an open connection leads to an agent that knows the token.
  ///
  /// @return whether the proof is only for this connection. An insecure agent's also holds through
  ///   a proxy
  /// @throws IOException if the connection may lead to another program
  static boolean requireKnows(String token, Socket socket, Address address, Peer peer)
      throws IOException {
    String connection =
        ProofApi.connection(
            new InetSocketAddress(socket.getLocalAddress(), socket.getLocalPort()),
            new InetSocketAddress(socket.getInetAddress(), socket.getPort()));
    String challenge = Tokens.random();
    Object proof = peer.get(ProofApi.target(challenge, token)).get("proof");
    // The challenge is never used again, so the timing of these comparisons reveals nothing.
    if (ProofApi.tokenProof(Tokens.hash(token), connection, challenge).equals(proof)) {
      return true;
    }
    if (ProofApi.tokenProof(Tokens.hash(token), null, challenge).equals(proof)) {
      return false;
    }
    throw new IOException(
        "the program at "
            + address
            + " cannot be identified as an agent, so the token was not sent: check the address, and"
            + " use HTTPS with the cluster's "
            + Trust.FILE
            + " for a proxy or an agent of 0.7");
  }

  private static boolean answersChallenge(Peer peer, String key, Address address)
      throws IOException {
    String challenge = Tokens.random();
    return peer.get(ProofApi.target(challenge)).get("proof") instanceof String proof
        && MessageDigest.isEqual(
            Bytes.utf8(proof), Bytes.utf8(ProofApi.proof(key, address, challenge)));
  }
}

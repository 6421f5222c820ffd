package dev.dcore.node.internal.base;

import dev.dcore.io.internal.security.Enrolment;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.transport.Address;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The challenge-response protocol with which a client verifies an agent's identity before it sends
/// a token over plain HTTP. Both sides use this class; `AgentProof` explains the protocol.
public final class ProofApi {
  public static final String PATH = "/v1/proof";

  /// The HMAC key that all agents in this process share. Clients read it from `agent.json`.
  public static final String KEY = Tokens.random();

  private ProofApi() {}

  /// Returns the path and query of the request that sends a challenge.
  public static String target(String challenge) {
    return PATH + "?challenge=" + URLEncoder.encode(challenge, StandardCharsets.UTF_8);
  }

  /// Like [#target(String)], for a client that knows only the agent's address and a token.
  public static String target(String challenge, String token) {
    return target(challenge) + "&tokenId=" + tokenId(Tokens.hash(token));
  }

  /// Returns a name for a token that reveals neither the token nor its hash.
  public static String tokenId(String tokenHash) {
    return Tokens.hash(tokenHash);
  }

  /// Returns the response of an agent that knows a token.
  ///
  /// @param connection the [#connection] that carries the challenge, or null if the agent is
  ///   insecure, and so may be reached through any proxy
  public static String tokenProof(String tokenHash, @Nullable String connection, String challenge) {
    String scope = connection == null ? "*" : connection;
    return Enrolment.proof(Bytes.utf8(tokenHash), Bytes.utf8(scope + " " + challenge));
  }

  /// Names a connection by both its ends. The agent's end is not enough: a program that accepted
  /// the connection during a restart could relay the challenge to the agent at the same address.
  public static String connection(InetSocketAddress client, InetSocketAddress agent) {
    return text(client) + " " + text(agent);
  }

  private static String text(InetSocketAddress end) {
    return HexFormat.of().formatHex(end.getAddress().getAddress()) + ":" + end.getPort();
  }

  /// Returns the correct response to a challenge, for the agent with this key and admin address.
  public static String proof(String key, Address admin, String challenge) {
    return Enrolment.proof(Bytes.utf8(key), Bytes.utf8(admin + " " + challenge));
  }
}

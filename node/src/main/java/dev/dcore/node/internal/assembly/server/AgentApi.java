package dev.dcore.node.internal.assembly.server;

import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.ProofApi;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Param;
import org.jspecify.annotations.Nullable;

/// The endpoint with which a client checks an agent's identity: the client sends a random
/// challenge, and the agent answers with an HMAC of it. See [ProofApi].
final class AgentApi {
  private AgentApi() {}

  static final Endpoint<Challenge, Proof> PROOF =
      Endpoint.get(ProofApi.PATH, "Proves that this agent owns a data directory, or knows a token.")
          .takes(Challenge.class)
          .returns(Proof.class)
          .renews() // A renewal on a new connection begins with it.
          .open();

  record Challenge(
      @Param("A random string.") String challenge,
      @Param("The SHA-256 of the token's SHA-256, each as hexadecimal text.")
          @Nullable String tokenId) {}

  record Proof(
      @Field(
              "The hex-encoded HMAC-SHA256 of the agent's admin address and the challenge, joined "
                  + "by a space. The address is the field `admin` in `agent.json`, and the HMAC "
                  + "key is the text of the field `proofKey`. With `tokenId`, the key is the token's "
                  + "SHA-256. The address is then `*` at an insecure agent, and otherwise the "
                  + "client's and the agent's end of the connection, each as `HEXADECIMAL-IP:PORT`.")
          String proof) {}
}

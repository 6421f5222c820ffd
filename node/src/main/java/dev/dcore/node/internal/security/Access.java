package dev.dcore.node.internal.security;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.KvEra;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.internal.audit.Actor;
import dev.dcore.node.internal.base.ProofApi;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.base.Tokens;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.StoreFeature;
import java.security.MessageDigest;

/// Authenticates requests to an agent's admin API, and returns the caller's identity and rights as
/// a [Pass]. A request carries either the agent's own token, which has all rights, or a token from
/// `dcore access grant`.
public final class Access {
  private static final String SCHEME = "Bearer ";

  /// The pass of a caller that uses an open endpoint without a token.
  public static final Pass WITHOUT_TOKEN = Pass.lasting("a client without a token", Role.READ);

  private final Pass owner = Pass.lasting(Actor.OWNER, Role.ADMINISTER);
  private final Passes passes;
  private final StoreFeature store;
  private final Scheduler clock;
  private final boolean secured;
  private final boolean insecure;
  private final byte[] agentToken;
  private final String agentTokenHash;

  /// Creates the authenticator for one agent.
  ///
  /// @param secured whether the agent has a certificate
  /// @param insecure whether the agent was told to run without encryption
  /// @param agentToken the agent's own token
  Access(
      Passes passes,
      StoreFeature store,
      Scheduler clock,
      boolean secured,
      boolean insecure,
      String agentToken) {
    this.passes = passes;
    this.store = store;
    this.clock = clock;
    this.secured = secured;
    this.insecure = insecure;
    this.agentToken = Bytes.utf8(agentToken);
    this.agentTokenHash = Tokens.hash(agentToken);
  }

  /// Returns the pass for a request's token.
  ///
  /// @throws RequestRefused if the token is missing or invalid
  public Pass holder(Request request) throws RequestRefused {
    requirePrivate(request);
    String authorization = request.header("Authorization");
    if (authorization != null && authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      String token = authorization.substring(SCHEME.length()).strip();
      // Compare in constant time, so that the timing does not reveal the token.
      if (MessageDigest.isEqual(Bytes.utf8(token), agentToken)) {
        return owner;
      }
      var _ = Routes.await(passes.ready());
      Pass pass = passes.ofToken(token).orElse(null);
      if (pass != null) {
        requireValid(pass);
        return pass;
      }
      throw new RequestRefused(401, Tokens.unknown(token));
    }
    throw new RequestRefused(401, Tokens.unknown(""));
  }

  /// Proves to a client that this agent knows its token; see [ProofApi#tokenProof].
  ///
  /// @throws RequestRefused if it does not
  public String prove(String tokenId, String challenge, Request request) throws RequestRefused {
    String hash = agentTokenHash;
    if (!MessageDigest.isEqual(Bytes.utf8(tokenId), Bytes.utf8(ProofApi.tokenId(hash)))) {
      var _ = Routes.await(passes.ready());
      hash =
          passes.hashOf(tokenId).orElseThrow(() -> new RequestRefused(401, "no token has this id"));
    }
    String connection = insecure ? null : ProofApi.connection(request.source(), request.server());
    return ProofApi.tokenProof(hash, connection, challenge);
  }

  /// Checks with the store that the current caller's access has not been revoked. This catches a
  /// revocation that was made on another agent and has not arrived here yet. The check is an
  /// arbitrary linearizable read, which the store rejects if the caller's [Pass] was revoked. It
  /// applies only to *guarded* passes, which are those that the store verifies on every request.
  public void confirm() throws RequestRefused {
    if (Pass.current().isGuarded()) {
      var _ =
          Routes.await(store.sharedKeyValues().store().ask(KvEra.query(), ReadLevel.LINEARIZABLE));
    }
  }

  /// Returns false if the pass has expired, or if this agent knows that it was revoked.
  public boolean isValid(Pass pass) {
    return pass.isValid(clock);
  }

  /// Rejects a caller whose token has expired or was revoked.
  ///
  /// @throws RequestRefused unless the pass [is valid][#isValid]
  public void requireValid(Pass pass) throws RequestRefused {
    if (!isValid(pass)) {
      boolean expired = pass.ends() != null && pass.ends().isBefore(clock.now());
      String reason = expired ? " expired at " + pass.ends() : " was revoked";
      throw new RequestRefused(401, "the token of " + pass.name() + reason + ": get a new one");
    }
  }

  /// Rejects an unencrypted request from another machine, if this agent has a certificate.
  public void requirePrivate(Request request) throws RequestRefused {
    if (secured && !request.isPrivate()) {
      throw new RequestRefused(400, "this agent requires TLS from other machines: use https://");
    }
  }
}

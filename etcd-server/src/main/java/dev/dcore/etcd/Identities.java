package dev.dcore.etcd;

import dev.dcore.kernel.internal.store.access.AccessMachine.Premise;
import dev.dcore.kernel.internal.store.access.AccessMachine.Stored;
import dev.dcore.kernel.internal.store.access.Accounts;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.etcd.EtcdAccounts;
import dev.dcore.node.internal.etcd.EtcdService;
import dev.dcore.node.internal.security.CredentialExpiries;
import dev.dcore.node.internal.security.Passes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Authenticates calls. Rights come from etcd's users and roles (the *accounts*), or from a *grant*
/// made with `dcore access grant`. A *pass* holds a caller's name and rights. The first credential
/// in this list that a call has determines its [Identity]:
///
/// 1. a grant's token
/// 2. an etcd user's token, if authentication is enabled
/// 3. a member certificate
/// 4. a certificate whose name has a grant, even a revoked one
/// 5. a certificate that names an etcd user, if authentication is enabled
/// 6. if authentication is disabled, any connection that needs no password
///
/// Confined to the event loop of the [Port], except for [#latest].
final class Identities {
  /// The prefix of the auth token that a client receives when it logs in with a grant. An unknown
  /// token is ignored while etcd's authentication is disabled. This prefix ensures that the token
  /// of a revoked grant is rejected instead.
  static final String GRANT = "grant.";

  private static final Identity MEMBER =
      new Identity(
          Identity.Source.TRUSTED,
          Pass.lasting("member", Role.ADMINISTER),
          List.of(),
          null,
          false,
          null);

  private final EtcdService service;
  final EtcdAccounts accounts;
  final Passes passes;
  final CredentialExpiries expiries;
  private final Tokens tokens = new Tokens();

  Identities(
      EtcdService service, EtcdAccounts accounts, Passes passes, CredentialExpiries expiries) {
    this.service = service;
    this.accounts = accounts;
    this.passes = passes;
    this.expiries = expiries;
  }

  /// Returns whether authentication is known to be enabled.
  boolean isEnabled() {
    Stored stored = accounts.copy();
    return stored != null && stored.accounts().enabled();
  }

  /// Returns the latest accounts, or this member's cached copy if there is no quorum.
  CompletableFuture<Stored> latest() {
    Stored stored = accounts.copy();
    if (stored == null) {
      return passes.ready().thenCompose(_ -> accounts.refresh());
    }
    return service.hasLeader()
        ? accounts.refresh().exceptionally(_ -> stored)
        : CompletableFuture.completedFuture(stored);
  }

  /// Returns whether a cached identity is still valid, as far as this member knows. An identity
  /// that was derived from the accounts becomes invalid whenever they change.
  @SuppressWarnings("ReferenceEquality") // Each change creates a new instance.
  boolean isCurrent(Identity identity, Caller caller) {
    if (identity.accountsVersion() == null) {
      return identity.refusal() == null
          && identity.pass().isValid(Scheduler.SYSTEM)
          && !isUncacheable(identity);
    }
    return identity.accountsVersion() == accounts.copy()
        && identity.refusal() == null
        && (!identity.byCertificate() || certificateGrant(caller).isEmpty());
  }

  /// Returns whether the identity must be looked up again for every request. This is the case for a
  /// certificate whose grant was revoked. Its pass is not *guarded*, which means that no change of
  /// the grants invalidates it. If it were cached, a new grant for the same name would go
  /// unnoticed.
  private static boolean isUncacheable(Identity identity) {
    return identity.source() == Identity.Source.GRANT && !identity.pass().isGuarded();
  }

  /// Determines the identity of a call.
  ///
  /// @param token the call's auth token, or an empty string if it has none
  /// @param alreadyAdmitted whether the call was already admitted. If so, its token is accepted
  ///   even if it has expired since
  /// @return the identity, or null if this member must first read the [#latest] accounts
  @Nullable Identity find(Caller caller, String token, boolean alreadyAdmitted) {
    if (!token.isEmpty()) {
      boolean hasGrantPrefix = token.startsWith(GRANT);
      Pass pass =
          passes.ofToken(hasGrantPrefix ? token.substring(GRANT.length()) : token).orElse(null);
      if (pass != null || hasGrantPrefix) {
        return ofGrant(pass, EtcdError.INVALID_AUTH_TOKEN);
      }
    }
    Stored stored = accounts.copy();
    if (!token.isEmpty() && (stored == null || stored.accounts().enabled())) {
      return stored == null ? null : ofToken(token, stored, alreadyAdmitted);
    }
    if (caller.proof() == Caller.Proof.MEMBER) {
      return MEMBER;
    }
    if (stored == null) {
      return null;
    }
    Pass grant = certificateGrant(caller).orElse(null);
    return grant == null
        ? ofConnection(caller, stored)
        : ofGrant(grant, EtcdError.PERMISSION_DENIED);
  }

  private Optional<Pass> certificateGrant(Caller caller) {
    String name = caller.certificate();
    return name == null ? Optional.empty() : passes.ofCertificate(name);
  }

  private static Identity ofGrant(@Nullable Pass pass, EtcdError errorIfInvalid) {
    return pass != null && pass.isValid(Scheduler.SYSTEM)
        ? Identity.granted(pass)
        : Identity.unauthenticated(errorIfInvalid, null);
  }

  private Identity ofToken(String token, Stored stored, boolean alreadyAdmitted) {
    Accounts.User user =
        tokens.user(token, stored.accounts(), System.currentTimeMillis(), alreadyAdmitted);
    return user == null
        ? Identity.unauthenticated(EtcdError.INVALID_AUTH_TOKEN, stored)
        : of(user, stored, List.of(EtcdAccounts.premise(stored)), false);
  }

  private static Identity ofConnection(Caller caller, Stored stored) {
    if (caller.needsPassword()) {
      return Identity.unauthenticated(EtcdError.INVALID_AUTH_TOKEN, stored);
    }
    String name = caller.certificate();
    // The store checks these preconditions with each request: the accounts are unchanged, and the
    // certificate's name still has no grant.
    List<Premise> premises =
        name == null
            ? List.of(EtcdAccounts.premise(stored))
            : List.of(EtcdAccounts.premise(stored), Passes.unnamed(name));
    if (!stored.accounts().enabled()) {
      Pass pass = new Pass("anyone", null, Rights.ALL, premises, null);
      return new Identity(Identity.Source.TRUSTED, pass, List.of(), stored, name != null, null);
    }
    if (name == null) {
      return Identity.unauthenticated(EtcdError.USER_EMPTY, stored);
    }
    return stored
        .accounts()
        .user(name)
        .map(user -> of(user, stored, premises, true))
        .orElseGet(() -> Identity.unauthenticated(EtcdError.PERMISSION_DENIED, stored));
  }

  private static Identity of(
      Accounts.User user, Stored stored, List<Premise> premises, boolean byCertificate) {
    Pass pass = new Pass(user.name(), null, stored.accounts().rightsOf(user), premises, null);
    return new Identity(Identity.Source.ACCOUNT, pass, user.roles(), stored, byCertificate, null);
  }
}

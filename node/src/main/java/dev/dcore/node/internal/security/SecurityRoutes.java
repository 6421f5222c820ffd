package dev.dcore.node.internal.security;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.JoinToken;
import dev.dcore.kernel.internal.store.access.Scope;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.internal.audit.AuditEntry;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.base.Tokens;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.security.SecurityApi.Admit;
import dev.dcore.node.internal.security.SecurityApi.Admitted;
import dev.dcore.node.internal.security.SecurityApi.Certificate;
import dev.dcore.node.internal.security.SecurityApi.CertificateList;
import dev.dcore.node.internal.security.SecurityApi.GivenAuthority;
import dev.dcore.node.internal.security.SecurityApi.GrantAccess;
import dev.dcore.node.internal.security.SecurityApi.Granted;
import dev.dcore.node.internal.security.SecurityApi.Holder;
import dev.dcore.node.internal.security.SecurityApi.Holders;
import dev.dcore.node.internal.security.SecurityApi.KeyList;
import dev.dcore.node.internal.security.SecurityApi.KeyNumber;
import dev.dcore.node.internal.security.SecurityApi.Level;
import dev.dcore.node.internal.security.SecurityApi.NewAuthority;
import dev.dcore.node.internal.security.SecurityApi.Renewed;
import dev.dcore.node.internal.security.SecurityApi.Revoke;
import dev.dcore.node.internal.security.SecurityApi.RevokeAccess;
import dev.dcore.node.internal.security.SecurityApi.Revoked;
import dev.dcore.node.internal.security.SecurityApi.RevokedAccess;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// Serves [SecurityApi].
final class SecurityRoutes {
  /// Lifetime of a dashboard token. It covers a long working day.
  private static final Duration DASHBOARD_TTL = Duration.ofHours(12);

  private static final int DASHBOARD_NAME_BYTES = 4;

  private final NodeContext context;
  private final SecurityFeature feature;
  private final Grants grants;

  SecurityRoutes(NodeContext context, SecurityFeature feature, Grants grants) {
    this.context = context;
    this.feature = feature;
    this.grants = grants;
  }

  void serve(Server server) {
    server.serve(SecurityApi.LIST_ACCESS, _ -> holders(grants.list()));
    server.serve(SecurityApi.DASHBOARD_ACCESS, this::dashboardAccess);
    server.serve(SecurityApi.GRANT_ACCESS, this::grantAccess);
    server.serve(SecurityApi.REVOKE_ACCESS, this::revokeAccess);
    serve(server, SecurityApi.CERTIFICATES, _ -> certificates());
    serve(server, SecurityApi.RENEW, _ -> renew());
    serve(server, SecurityApi.REVOKE, this::revoke);
    serve(server, SecurityApi.ADMIT, this::admit);
    serve(
        server,
        SecurityApi.REPLACE_AUTHORITY,
        _ -> new NewAuthority(context.name(), security().replaceAuthority()));
    serve(server, SecurityApi.SET_AUTHORITY, this::setAuthority);
    serve(
        server,
        SecurityApi.CREATE_TOKEN,
        request -> new SecurityApi.JoinToken(security().createToken(request.expires())));
    serve(server, SecurityApi.PROTECT, this::protect);
    serve(server, SecurityApi.KEYS, _ -> keys());
    serve(server, SecurityApi.INSTALL_KEY, _ -> new KeyNumber(security().installKey()));
    serve(server, SecurityApi.USE_KEY, this::useKey);
    serve(server, SecurityApi.REMOVE_KEY, this::removeKey);
  }

  /// Registers an endpoint that works only on a node with certificates, and translates its failures
  /// to HTTP errors. For administrator endpoints, it first checks with the store that the caller's
  /// access has not been revoked.
  private <Q, A> void serve(Server server, Endpoint<Q, A> endpoint, Server.Handler<Q, A> handler) {
    server.serve(
        endpoint,
        request -> {
          if (endpoint.need().role() == Role.ADMINISTER) {
            grants.confirmCaller();
          }
          try {
            return handler.answer(request);
          } catch (NodeFailed e) {
            throw new RequestRefused(e.indeterminate() ? 500 : 409, e.code(), e.sentence());
          } catch (IllegalStateException e) {
            throw new RequestRefused(409, String.valueOf(e.getMessage()));
          }
        });
  }

  private MemberSecurity security() {
    return feature.secured();
  }

  private static Holders holders(List<Grant> allGrants) {
    return new Holders(allGrants.stream().map(each -> holder(each, allGrants)).toList());
  }

  /// Describes a grant for the API, including the name of the grant that it was derived from, if
  /// any.
  private static Holder holder(Grant grant, List<Grant> allGrants) {
    String parentGrantName =
        allGrants.stream()
            .filter(each -> each.hash().equals(grant.source()))
            .map(Grant::name)
            .findFirst()
            .orElse(null);
    return new Holder(
        grant.name(),
        grant.role(),
        grant.ends(),
        texts(grant.read()),
        texts(grant.write()),
        parentGrantName);
  }

  private static List<String> texts(List<Scope> scopes) {
    return scopes.stream().map(Scope::toString).toList();
  }

  private static List<Scope> scopes(List<String> texts) {
    return texts.stream().map(Scope::parse).distinct().toList();
  }

  private Granted grantAccess(GrantAccess request) throws RequestRefused {
    Duration expires = request.expires();
    Instant now = context.scheduler().now();
    Instant expiry = expires == null ? null : now.plus(expires).truncatedTo(ChronoUnit.MILLIS);
    String token = Tokens.GRANTED + Tokens.random();
    Grant grant =
        new Grant(
            request.name(),
            request.role(),
            scopes(request.read()),
            scopes(request.write()),
            Tokens.hash(token),
            expiry,
            null);
    if (grant.isForDashboard() && DASHBOARD_TTL.equals(expires)) {
      // A dashboard grant is tied to the caller's own grant, and ends when that one does.
      grant = grants.derive(grant);
      audit(grant);
    } else {
      audit(grant); // Audit first, because add() can fail after the grant has taken effect.
      grants.add(grant);
    }
    List<String> warnings =
        Stream.concat(request.read().stream(), request.write().stream())
            .distinct()
            .flatMap(each -> Scope.warning(each).stream())
            .toList();
    return new Granted(holder(grant, grants.list()), token, warnings);
  }

  private static void audit(Grant grant) {
    AuditEntry entry = AuditEntry.CURRENT.get();
    entry.detail("role", Objects.toString(grant.role(), "none"));
    entry.detail("ends", Objects.toString(grant.ends(), "never"));
    texts(grant.read()).forEach(prefix -> entry.detail("read", prefix));
    texts(grant.write()).forEach(prefix -> entry.detail("write", prefix));
  }

  private Granted dashboardAccess(SecurityApi.DashboardAccess request) throws RequestRefused {
    Role role =
        request.role() == null ? Objects.requireNonNull(Pass.current().role()) : request.role();
    if (role == Role.METRICS) {
      throw new RequestRefused(400, "the dashboard needs the role read, operate or administer");
    }
    Server.require(Pass.current().refusal(role));
    String name = Grant.DASHBOARD + JoinToken.random(DASHBOARD_NAME_BYTES);
    Granted granted = grantAccess(new GrantAccess(name, role, List.of(), List.of(), DASHBOARD_TTL));
    AuditEntry.CURRENT.get().name(granted.holder().name());
    return granted;
  }

  private RevokedAccess revokeAccess(RevokeAccess request) throws RequestRefused {
    return new RevokedAccess(request.name(), grants.remove(request.name()));
  }

  private CertificateList certificates() throws NodeFailed {
    Set<String> liveMemberIds = security().certificates.liveMemberIds();
    CertificateStatus status = security().upkeep.status();
    Integer issuers = status.issuers();
    return new CertificateList(
        security().certificates().stream()
            .map(
                each ->
                    new Certificate(
                        each.member(),
                        each.serial(),
                        each.ends(),
                        each.issues(),
                        each.revoked(),
                        !liveMemberIds.contains(each.id())))
            .toList(),
        issuers != null && issuers == 0 ? Certificates.NO_ISSUER : null,
        status.authorityRemaining().isNegative());
  }

  private NewAuthority setAuthority(GivenAuthority request) throws NodeFailed, RequestRefused {
    Authority newCa;
    try {
      newCa = Authority.parse(request.pem());
    } catch (IOException e) {
      throw new RequestRefused(
          400, "the body is not a CA's certificate and private key: " + e.getMessage());
    }
    return new NewAuthority(context.name(), security().authority.replace(newCa, request.keepOld()));
  }

  private Renewed renew() throws NodeFailed {
    security().renew();
    return new Renewed(context.name());
  }

  private Revoked revoke(Revoke request) throws NodeFailed {
    String target = request.certificate();
    List<String> serials =
        request.unseen() ? security().revokeName(target) : security().revoke(target);
    serials.forEach(serial -> AuditEntry.CURRENT.get().detail("serial", serial));
    return new Revoked(serials);
  }

  private Admitted admit(Admit request) throws NodeFailed {
    String serial = request.serial();
    if (serial == null) {
      security().admit(request.name());
    } else {
      security().admit(request.name(), serial);
    }
    return new Admitted(request.name());
  }

  private Level protect(Level request) {
    feature.protect(request.level());
    return request;
  }

  private KeyList keys() throws NodeFailed {
    return new KeyList(
        security().keys().stream()
            .map(key -> new SecurityApi.Key(key.number(), key.used(), key.holders(), key.missing()))
            .toList());
  }

  private KeyNumber useKey(KeyNumber key) throws NodeFailed {
    security().useKey(key.number());
    return key;
  }

  private KeyNumber removeKey(KeyNumber key) throws NodeFailed {
    security().removeKey(key.number());
    return key;
  }
}

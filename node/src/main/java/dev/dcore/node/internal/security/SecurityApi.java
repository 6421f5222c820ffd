package dev.dcore.node.internal.security;

import static dev.dcore.node.internal.base.Role.ADMINISTER;

import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The admin API's endpoints for access tokens, certificates and datagram encryption keys.
public final class SecurityApi {
  static final long YEAR_MILLIS = 365L * 24 * 60 * 60 * 1_000;

  /// Maximum size of an uploaded CA: about ten times that of a certificate plus a large RSA key.
  static final int PEM_BYTES_MAX = 64 << 10;

  private SecurityApi() {}

  public static final Endpoint<None, Holders> LIST_ACCESS =
      Endpoint.get("/v1/access", "Lists the holders of cluster-wide tokens.")
          .returns(Holders.class)
          .needs(ADMINISTER);

  public static final Endpoint<GrantAccess, Granted> GRANT_ACCESS =
      Endpoint.post(
              "/v1/access",
              "Creates a cluster-wide token, which replaces the holder's previous token.")
          .takes(GrantAccess.class)
          .returns(Granted.class)
          .needs(ADMINISTER);

  public static final Endpoint<RevokeAccess, RevokedAccess> REVOKE_ACCESS =
      Endpoint.delete("/v1/access", "Revokes a token on all agents.")
          .takes(RevokeAccess.class)
          .returns(RevokedAccess.class)
          .needs(ADMINISTER)
          .refuses(404, "This name has no token.");

  public static final Endpoint<DashboardAccess, Granted> DASHBOARD_ACCESS =
      Endpoint.post(
              "/v1/access/dashboard",
              "Creates a dashboard token that lasts 12 hours, or until the caller's token ends.")
          .takes(DashboardAccess.class)
          .returns(Granted.class)
          .needs(Role.READ);

  public record DashboardAccess(
      @Param("The token's role. It defaults to the caller's role, and cannot exceed it.")
          @Nullable Role role) {}

  public record Holders(List<Holder> access) {}

  public record Holder(
      String name,
      @Field("The holder's role, or null if access is limited to the listed prefixes.")
          @Nullable Role role,
      @Field("When the token expires, if ever.") @Nullable Instant ends,
      @Field(value = "The prefixes that the holder may read.", optional = true) List<String> read,
      @Field(value = "The prefixes that the holder may read and write.", optional = true)
          List<String> write,
      @Field(value = "For a dashboard's token, the holder of its parent token.", optional = true)
          @Nullable String maker) {}

  public record GrantAccess(
      @Param("The person or program that holds the token.") String name,
      @Param("Required unless `read` or `write` is given.") @Nullable Role role,
      @Param("A prefix of names that the holder may read, as `[KIND:]PREFIX`.") List<String> read,
      @Param("A prefix of names that the holder may read and write.") List<String> write,
      @Param(
              value = "If omitted, the token is valid until revoked.",
              min = 1,
              max = 10 * YEAR_MILLIS,
              refusal = "expires must be a number of milliseconds, at most ten years")
          @Nullable Duration expires) {}

  public record Granted(
      @Field(flat = true) Holder holder,
      @Field("The token. It is returned only once.") String token,
      @Field(value = "Warnings about prefixes that are probably mistyped.", optional = true)
          List<String> warnings) {}

  public record RevokeAccess(String name) {}

  public record RevokedAccess(
      @Field("The holder's name.") String revoked,
      @Field(
              value = "Warnings about access that the holder still has by other means.",
              optional = true)
          List<String> remains) {}

  public static final Endpoint<None, CertificateList> CERTIFICATES =
      Endpoint.get("/v1/certificates", "Lists the certificates of current and former members.")
          .returns(CertificateList.class)
          .needs(Role.READ);

  public static final Endpoint<None, Renewed> RENEW =
      Endpoint.post("/v1/certificates/renew", "Renews this agent's certificate.")
          .returns(Renewed.class)
          .needs(ADMINISTER);

  public static final Endpoint<Revoke, Revoked> REVOKE =
      Endpoint.post(
              "/v1/certificates/revoke",
              "Revokes a member's certificates, and invalidates all join tokens.")
          .takes(Revoke.class)
          .returns(Revoked.class)
          .needs(ADMINISTER);

  public static final Endpoint<Admit, Admitted> ADMIT =
      Endpoint.post("/v1/certificates/admit", "Readmits a revoked name with a new certificate.")
          .takes(Admit.class)
          .returns(Admitted.class)
          .needs(ADMINISTER);

  public static final Endpoint<None, NewAuthority> REPLACE_AUTHORITY =
      Endpoint.post("/v1/certificates/authority", "Replaces the cluster's certificate authority.")
          .returns(NewAuthority.class)
          .needs(ADMINISTER);

  public static final Endpoint<GivenAuthority, NewAuthority> SET_AUTHORITY =
      Endpoint.put(
              "/v1/certificates/authority",
              "Replaces the cluster's certificate authority with the given one.")
          .takes(GivenAuthority.class)
          .returns(NewAuthority.class)
          .needs(ADMINISTER);

  public static final Endpoint<CreateToken, JoinToken> CREATE_TOKEN =
      Endpoint.post("/v1/tokens", "Creates a token that lets machines join the cluster.")
          .takes(CreateToken.class)
          .returns(JoinToken.class)
          .needs(ADMINISTER);

  public static final Endpoint<Level, Level> PROTECT =
      Endpoint.post("/v1/protection", "Sets how strictly this agent enforces encryption.")
          .takes(Level.class)
          .returns(Level.class)
          .needs(ADMINISTER)
          .idempotent();

  public record CertificateList(
      List<Certificate> certificates,
      @Field(
              value = "A warning, present only if no live member can sign certificates.",
              optional = true)
          @Nullable String warning,
      @Field(value = "Whether the certificate of this agent's CA has expired.", since = "0.7")
          boolean authorityExpired) {}

  public record Certificate(
      String member,
      @Field("The serial number, in hexadecimal.") String serial,
      Instant ends,
      @Field("Whether the member holds the authority's key and can sign certificates.")
          boolean issues,
      boolean revoked,
      @Field(value = "Whether the member is dead or has left.", since = "0.4") boolean down) {}

  public record Renewed(@Field("This agent's name.") String renewed) {}

  public record Revoke(
      @Param("A member's name, or the serial number of one certificate.") String certificate,
      @Param("Revokes the name even if no certificate is listed for it.") boolean unseen) {}

  public record Revoked(@Field("The revoked serial numbers.") List<String> revoked) {}

  public record Admit(
      String name,
      @Param("The serial number of one older certificate to accept as well.")
          @Nullable String serial) {}

  public record Admitted(@Field("The readmitted name.") String admitted) {}

  public record GivenAuthority(
      @Param("Keeps trusting the old authority until the call is repeated without this flag.")
          boolean keepOld,
      @Param(value = "The authority's certificate and private key, as PEM.", body = PEM_BYTES_MAX)
          String pem) {}

  public record NewAuthority(
      @Field("This agent, which holds the new authority's key.") String issuer,
      @Field("The members that received a new certificate.") List<String> renewed) {}

  public record CreateToken(
      @Param(
              min = 1,
              max = YEAR_MILLIS,
              refusal = "expires must be a number of milliseconds, at most a year")
          Duration expires) {}

  public record JoinToken(String token) {}

  public record Level(Protection level) {}

  public static final Endpoint<None, KeyList> KEYS =
      Endpoint.get("/v1/keys", "Lists the keys that encrypt datagrams.")
          .returns(KeyList.class)
          .needs(Role.READ);

  public static final Endpoint<None, KeyNumber> INSTALL_KEY =
      Endpoint.post("/v1/keys", "Generates a key and distributes it to all members.")
          .returns(KeyNumber.class)
          .needs(ADMINISTER);

  public static final Endpoint<KeyNumber, KeyNumber> USE_KEY =
      Endpoint.post("/v1/keys/use", "Switches encryption to a key that all members have.")
          .takes(KeyNumber.class)
          .returns(KeyNumber.class)
          .needs(ADMINISTER)
          .idempotent();

  public static final Endpoint<KeyNumber, KeyNumber> REMOVE_KEY =
      Endpoint.delete("/v1/keys", "Removes a key that is not in use.")
          .takes(KeyNumber.class)
          .returns(KeyNumber.class)
          .needs(ADMINISTER);

  public record KeyList(List<Key> keys) {}

  public record Key(
      int number,
      @Field("Whether this key is currently used for encryption.") boolean used,
      @Field("The members that have the key.") List<String> members,
      @Field("The members that do not have the key, or did not respond.") List<String> missing) {}

  public record KeyNumber(@Param(refusal = "number must be the number of a key") int number) {}
}

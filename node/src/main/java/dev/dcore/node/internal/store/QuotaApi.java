package dev.dcore.node.internal.store;

import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import dev.dcore.node.internal.store.StoreApi.Origin;
import java.util.List;

/// Declares the HTTP operations on quotas.
public final class QuotaApi {
  public static final Endpoint<None, Quotas> LIST =
      Endpoint.get(
              "/v1/quota",
              "Lists the quotas and each user's space limit for leases, with their usage.")
          .returns(Quotas.class)
          .needs(Need.checkedByHandler(Role.READ, "own quotas"));

  public static final Endpoint<SetQuota, Changed> SET =
      Endpoint.put(
              "/v1/quota",
              "Sets a size limit for a prefix. Returns once the existing data has been counted.")
          .takes(SetQuota.class)
          .returns(Changed.class)
          .needs(Role.ADMINISTER)
          .idempotent()
          .refuses(409, "The keys are not in the built-in store.");

  public static final Endpoint<OfPrefix, Changed> REMOVE =
      Endpoint.delete("/v1/quota", "Removes a quota without deleting any data.")
          .takes(OfPrefix.class)
          .returns(Changed.class)
          .needs(Role.ADMINISTER)
          .refuses(404, "The prefix has no quota.");

  private QuotaApi() {}

  public record SetQuota(
      @Param("The prefix of the names that share the quota.") String prefix,
      @Param("The limit in bytes.") long bytes) {}

  public record OfPrefix(String prefix) {}

  public record QuotaUsage(
      String prefix,
      long limitBytes,
      @Field("Can exceed the limit if the quota was set after the data was written.")
          long usedBytes,
      @Field("Whether existing data is still being counted. If so, `usedBytes` is too low.")
          boolean counting) {}

  /// One user's space limit for leases that hold no data, and the space that they take up.
  public record Allowance(
      @Field(
              "The name of the token holder or etcd user. If the holder was revoked, this is"
                  + " the common prefix of its lease IDs, in hex.")
          String holder,
      @Field("Whether the allowance is for etcd's API rather than the native API.") boolean etcd,
      long limitBytes,
      long usedBytes) {}

  public record Quotas(
      @Field(flat = true) Origin origin,
      List<QuotaUsage> quotas,
      @Field(
              value = "The space that each user's empty leases take up, largest first.",
              since = "0.5")
          List<Allowance> leases) {}

  public record Changed(
      @Field(flat = true) Origin origin,
      @Field(flat = true) QuotaUsage quota,
      @Field(value = "Warnings that the prefix is probably a mistake.", since = "0.5")
          List<String> warnings) {}
}

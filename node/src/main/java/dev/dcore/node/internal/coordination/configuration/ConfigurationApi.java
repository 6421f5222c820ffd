package dev.dcore.node.internal.coordination.configuration;

import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.Param;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The admin API endpoints that read and change the cluster's configuration.
///
/// `needs` states the access rights that an endpoint requires. With `confirmed()`, the server first
/// asks the store whether the caller's access has been revoked.
@SuppressWarnings("ArrayRecordComponent") // A value is bytes, and these records are not compared.
public final class ConfigurationApi {
  /// Maximum size of a configuration value; the same limit as for any value in the store.
  public static final int VALUE_BYTES_MAX = 512 << 10;

  static final String AUTHOR_DESCRIPTION =
      "The author's name, which is not verified. The history records it along with the name of"
          + " the access token's holder.";
  private static final String NO_VALUE = "The key is not set.";
  private static final String REFUSED =
      "A member rejected the change, or a concurrent change came first.";

  public static final Endpoint<Key, Version> GET =
      Endpoint.get("/v1/config", "Returns the value of a key and the change that set it.")
          .takes(Key.class)
          .returns(Version.class)
          .refuses(404, NO_VALUE)
          .needs(Need.read(Kind.SETTINGS, Key::key).confirmed());

  public static final Endpoint<Put, Changed> PUT =
      Endpoint.put("/v1/config", "Sets the value of a key, and returns once it is in effect.")
          .takes(Put.class)
          .returns(Changed.class)
          .refuses(409, REFUSED)
          .needs(Need.write(Kind.SETTINGS, Put::key).confirmed());

  public static final Endpoint<Delete, Changed> DELETE =
      Endpoint.delete("/v1/config", "Unsets a key, so that programs use their defaults.")
          .takes(Delete.class)
          .returns(Changed.class)
          .refuses(404, NO_VALUE)
          .needs(Need.write(Kind.SETTINGS, Delete::key).confirmed());

  public static final Endpoint<ListKeys, Keys> LIST =
      Endpoint.get("/v1/config/list", "Lists all keys and their current values.")
          .takes(ListKeys.class)
          .returns(Keys.class)
          .needs(Need.<ListKeys>filtered(Kind.SETTINGS).confirmed());

  public static final Endpoint<Key, History> HISTORY =
      Endpoint.get(
              "/v1/config/history", "Lists the last 20 changes to a key, including rejected ones.")
          .takes(Key.class)
          .returns(History.class)
          .refuses(404, "The key was never set.")
          .needs(Need.read(Kind.SETTINGS, Key::key).confirmed());

  public static final Endpoint<Rollback, Changed> ROLLBACK =
      Endpoint.post("/v1/config/rollback", "Restores an earlier value of a key, as a new change.")
          .takes(Rollback.class)
          .returns(Changed.class)
          .refuses(409, REFUSED)
          .needs(Need.write(Kind.SETTINGS, Rollback::key).confirmed());

  public static final Endpoint<Key, Purged> PURGE =
      Endpoint.delete("/v1/config/history", "Permanently removes the earlier values of a key.")
          .takes(Key.class)
          .returns(Purged.class)
          .refuses(404, "The key has no history.")
          .refuses(409, "A concurrent change came first.")
          .needs(Need.write(Kind.SETTINGS, Key::key).confirmed());

  private ConfigurationApi() {}

  public record Key(String key) {}

  public record ListKeys(
      @Param("Lists only the deleted keys that still take space.") boolean deleted) {}

  public record Put(
      String key,
      @Param(AUTHOR_DESCRIPTION) @Nullable String by,
      @Param(body = VALUE_BYTES_MAX) byte[] value) {}

  public record Delete(String key, @Param(AUTHOR_DESCRIPTION) @Nullable String by) {}

  public record Rollback(
      String key,
      @Param(
              value = "The change to roll back to. Defaults to the one before the current value.",
              min = 1,
              refusal = "the parameter `to` must be the number of a change in the key's history")
          @Nullable Long to,
      @Param(AUTHOR_DESCRIPTION) @Nullable String by) {}

  public record ChangeInfo(
      String key,
      long number,
      @Field("Who requested the change, and on which member.") String by,
      Instant at,
      boolean deleted,
      @Field("The change that this one rolled back to.") @Nullable Long restored,
      @Field("The member that rejected the change; null if it took effect.")
          @Nullable String refusedBy,
      @Field("Why the change was rejected.") @Nullable String reason) {}

  public record Changed(
      @Field("The responding agent.") String name, @Field(flat = true) ChangeInfo change) {}

  public record Version(
      @Field(flat = true) ChangeInfo change,
      @Field("Null if the change unset the key.") byte @Nullable [] value) {}

  public record Listed(
      @Field(flat = true) Version version,
      @Field(
              value =
                  "Whether the value was truncated to 256 bytes. Values are truncated once the"
                      + " response holds 1 MiB of them. In a history, the oldest values are"
                      + " truncated first.")
          boolean cut) {}

  public record Purged(
      String name, String key, @Field("How many changes were removed.") int removed) {}

  public record Keys(String name, List<Listed> keys) {}

  public record History(
      String name, String key, @Field("The changes, oldest first.") List<Listed> changes) {}
}

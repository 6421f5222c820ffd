package dev.dcore.node.configuration;

import dev.dcore.node.api.Endpoint;
import dev.dcore.node.api.Field;
import dev.dcore.node.api.None;
import dev.dcore.node.api.Param;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The admin API of the configuration.
@SuppressWarnings("ArrayRecordComponent") // A value is bytes, and these records are not compared.
public final class ConfigurationApi {
  /// As for any value in the store.
  public static final int VALUE_BYTES_MAX = 512 << 10;

  static final String BY = "A name for the history, which nothing checks.";
  private static final String NO_VALUE = "The key has no value.";
  private static final String REFUSED =
      "A member refuses the change, or another change came first.";

  public static final Endpoint<Key, Version> GET =
      Endpoint.get("/v1/config", "Returns the value of a key, with the change that set it.")
          .takes(Key.class)
          .returns(Version.class)
          .refuses(404, NO_VALUE);

  public static final Endpoint<Put, Changed> PUT =
      Endpoint.put("/v1/config", "Sets the value of a key, and answers when it is in effect.")
          .takes(Put.class)
          .returns(Changed.class)
          .refuses(409, REFUSED);

  public static final Endpoint<Delete, Changed> DELETE =
      Endpoint.delete(
              "/v1/config", "Deletes the value of a key, so that programs use their defaults.")
          .takes(Delete.class)
          .returns(Changed.class)
          .refuses(404, NO_VALUE);

  public static final Endpoint<None, Keys> LIST =
      Endpoint.get("/v1/config/list", "Lists all keys with the values that are in effect.")
          .returns(Keys.class);

  public static final Endpoint<Key, History> HISTORY =
      Endpoint.get(
              "/v1/config/history", "Lists the last 20 changes of a key, including refused ones.")
          .takes(Key.class)
          .returns(History.class)
          .refuses(404, "The key was never set.");

  public static final Endpoint<Rollback, Changed> ROLLBACK =
      Endpoint.post("/v1/config/rollback", "Restores an earlier value of a key, as a new change.")
          .takes(Rollback.class)
          .returns(Changed.class)
          .refuses(409, REFUSED);

  private ConfigurationApi() {}

  public record Key(String key) {}

  public record Put(
      String key, @Param(BY) @Nullable String by, @Param(body = VALUE_BYTES_MAX) byte[] value) {}

  public record Delete(String key, @Param(BY) @Nullable String by) {}

  public record Rollback(
      String key,
      @Param(
              value =
                  "The change whose value is restored; by default the one before the current"
                      + " value.",
              min = 1,
              refusal = "to must be the number of a change, as the history has it")
          @Nullable Long to,
      @Param(BY) @Nullable String by) {}

  public record ChangeInfo(
      String key,
      long number,
      @Field("Who asked for the change, and at which member.") String by,
      Instant at,
      boolean deleted,
      @Field("The change whose value this one restored.") @Nullable Long restored,
      @Field("The member that refused it; null when it took effect.") @Nullable String refusedBy,
      @Field("Why it was refused.") @Nullable String reason) {}

  public record Changed(
      @Field("The agent that answers.") String name, @Field(flat = true) ChangeInfo change) {}

  public record Version(
      @Field(flat = true) ChangeInfo change,
      @Field("Null when the change deleted the value.") byte @Nullable [] value) {}

  public record Listed(
      @Field(flat = true) Version version,
      @Field(
              value =
                  "Whether only the first 256 bytes of the value are given. A list has whole values"
                      + " up to 1 MiB in total; a history has those of the newest changes.")
          boolean cut) {}

  public record Keys(String name, List<Listed> keys) {}

  public record History(
      String name, String key, @Field("The oldest first.") List<Listed> changes) {}
}

package dev.dcore.node.internal.coordination.configuration;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.store.SettingChange;
import dev.dcore.node.Configuration;
import dev.dcore.node.internal.audit.Actor;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.coordination.configuration.ConfigurationApi.ChangeInfo;
import dev.dcore.node.internal.coordination.configuration.ConfigurationApi.Changed;
import dev.dcore.node.internal.coordination.configuration.ConfigurationApi.Listed;
import dev.dcore.node.internal.coordination.configuration.ConfigurationApi.Version;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.endpoints.Server;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves the endpoints of [ConfigurationApi], which read and change the cluster's settings.
final class ConfigurationRoutes {
  /// The maximum total size of the values that a list response includes in full. JSON escaping can
  /// make them six times as large.
  private static final int FULL_VALUES_BYTES_MAX = 1 << 20;

  /// Values that do not fit in [#FULL_VALUES_BYTES_MAX] are truncated to this many bytes.
  private static final int TRUNCATED_BYTES = 256;

  /// The number of bytes of memory to reserve for a list response.
  private static final int LIST_RESPONSE_BYTES = 2 * FULL_VALUES_BYTES_MAX;

  private final String member;
  private final ConfigurationFeature feature;

  ConfigurationRoutes(String member, ConfigurationFeature feature) {
    this.member = member;
    this.feature = feature;
  }

  void serve(Server server) {
    server.serve(ConfigurationApi.GET, this::get);
    server.serve(
        ConfigurationApi.PUT,
        put -> changed(put.key(), writable().set(put.key(), put.value(), authorOf(put.by()))));
    server.serve(ConfigurationApi.DELETE, this::delete);
    server.serve(ConfigurationApi.LIST, this::list);
    server.serve(ConfigurationApi.HISTORY, this::history);
    server.serve(ConfigurationApi.ROLLBACK, this::rollback);
    server.serve(ConfigurationApi.PURGE, this::purge);
  }

  private VersionedConfiguration writable() throws RequestRefused, InterruptedException {
    return Server.beforeWriting(feature::versioned);
  }

  /// Returns the author to record in a setting's history, such as `ci (alice) at n1`. Here `ci`
  /// holds the access token, `alice` is the author that the client claims, and `n1` is this member.
  /// The holder is omitted if the request uses the agent's own token.
  private String authorOf(@Nullable String claimedAuthor) {
    String author = claimedAuthor == null ? null : Names.require("by", claimedAuthor);
    String holder = Pass.current().name();
    if (!holder.equals(Actor.OWNER)) {
      author = author == null || author.equals(holder) ? holder : holder + " (" + author + ")";
    }
    return author == null ? member : author + " at " + member;
  }

  private Changed changed(String key, SettingChange change) {
    return new Changed(member, info(key, change));
  }

  private Version get(ConfigurationApi.Key params, Request request)
      throws KvStoreFailed, RequestRefused, InterruptedException {
    request.expectAnswer(ConfigurationApi.VALUE_BYTES_MAX);
    Configuration.Version found =
        feature.configuration().get(params.key()).orElseThrow(() -> notFound(params.key()));
    return version(found, found.value());
  }

  private static RequestRefused notFound(String key) {
    return new RequestRefused(404, "the configuration has no key \"" + Server.cut(key) + "\"");
  }

  private Changed delete(ConfigurationApi.Delete params)
      throws KvStoreFailed, RequestRefused, InterruptedException {
    String key = params.key();
    return changed(
        key, writable().delete(key, authorOf(params.by())).orElseThrow(() -> notFound(key)));
  }

  private ConfigurationApi.Keys list(ConfigurationApi.ListKeys params, Request request)
      throws KvStoreFailed, RequestRefused, InterruptedException {
    request.expectAnswer(LIST_RESPONSE_BYTES);
    VersionedConfiguration configuration = feature.versioned();
    List<Configuration.Version> all =
        params.deleted() ? configuration.deleted() : configuration.list();
    List<Configuration.Version> allowed =
        all.stream().filter(each -> Pass.current().mayRead(Kind.SETTINGS, each.key())).toList();
    return new ConfigurationApi.Keys(member, truncateToFit(allowed));
  }

  private ConfigurationApi.History history(ConfigurationApi.Key params, Request request)
      throws KvStoreFailed, RequestRefused, InterruptedException {
    request.expectAnswer(LIST_RESPONSE_BYTES);
    List<Configuration.Version> fullVersions = feature.configuration().history(params.key());
    if (fullVersions.isEmpty()) {
      throw notFound(params.key());
    }
    // The history is oldest first. Reverse it, so that the newest changes keep their full values.
    return new ConfigurationApi.History(
        member, params.key(), truncateToFit(fullVersions.reversed()).reversed());
  }

  private ConfigurationApi.Purged purge(ConfigurationApi.Key params)
      throws KvStoreFailed, RequestRefused, InterruptedException {
    int removed = writable().purge(params.key());
    if (removed == 0 && feature.configuration().history(params.key()).isEmpty()) {
      throw notFound(params.key());
    }
    return new ConfigurationApi.Purged(member, params.key(), removed);
  }

  private Changed rollback(ConfigurationApi.Rollback params)
      throws KvStoreFailed, RequestRefused, InterruptedException {
    long to = Objects.requireNonNullElse(params.to(), 0L);
    return changed(params.key(), writable().rollback(params.key(), to, authorOf(params.by())));
  }

  /// Includes full values while they fit the size limit, and truncates the others.
  private static List<Listed> truncateToFit(List<Configuration.Version> fullVersions) {
    List<Listed> versions = new ArrayList<>();
    long bytesLeft = FULL_VALUES_BYTES_MAX;
    for (Configuration.Version each : fullVersions) {
      byte[] value = each.value();
      int length =
          value.length <= Math.max(bytesLeft, TRUNCATED_BYTES) ? value.length : TRUNCATED_BYTES;
      // Do not split a UTF-8 character.
      while (length < value.length
          && length > TRUNCATED_BYTES - 3
          && (value[length] & 0xC0) == 0x80) {
        length--;
      }
      bytesLeft -= length;
      versions.add(new Listed(version(each, Arrays.copyOf(value, length)), length < value.length));
    }
    return versions;
  }

  private static Version version(Configuration.Version version, byte[] value) {
    return new Version(
        info(version.key(), version.change()), version.change().hasValue() ? value : null);
  }

  private static ChangeInfo info(String key, SettingChange change) {
    return new ChangeInfo(
        key,
        change.number(),
        change.by(),
        Instant.ofEpochMilli(change.atMillis()),
        change.deletes(),
        change.restores() == 0 ? null : change.restores(),
        Json.orNull(change.refusedBy()),
        Json.orNull(change.reason()));
  }
}

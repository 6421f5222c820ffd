package dev.dcore.vertx;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The layout of one Vert.x cluster's keys in the store. All keys start with
/// `dcore/vertx/CLUSTER/`.
///
/// ```text
/// key                    value
/// bus-key                the key of the event bus; see BusKey
/// live/member/NODE       the name of the dcore node or client that the Vert.x instance uses
/// live/record/LEASE/0    the instance's NodeInfo, as Vert.x serializes it
/// live/record/LEASE/N    an event bus consumer: sequence number (8 bytes), address (UTF-8)
/// map/NAME/KEY           an entry of an asynchronous map; see StoredMap
/// sync/NAME/KEY          an entry of a synchronous map
/// ```
///
/// Each instance's `member` key is attached to a lease, so the store deletes it when the instance
/// dies. LEASE is the id of that lease. The `record` keys are not attached, because a lease holds
/// at most 10,000 keys. Instead, the other instances ignore and delete a member's records once its
/// `member` key is gone.
///
/// Locks and counters are provided by [dev.dcore.io.coordinators.LinearizableStore], under the name
/// `vertx:CLUSTER:NAME`.
///
/// A name that is long or has special characters is replaced by `#` and its SHA-256 hash.
final class Keys {
  /// The number of the record that holds a member's `NodeInfo`.
  static final long INFO = 0;

  /// Matches the names that are used without hashing. The length limit lets a cluster's name and a
  /// lock's name together fit the store's limit of 200 characters.
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9._-]{1,80}");

  private static final Pattern MEMBER = Pattern.compile("member/(.+)");
  private static final Pattern RECORD = Pattern.compile("record/(-?\\d+)/(\\d+)");

  private final String configuredName;
  private final String cluster;
  private final String root;
  private final String live;

  /// The parsed form of a key that starts with `live/`.
  sealed interface Live {
    record OfMember(String node) implements Live {}

    record OfRecord(long lease, long number) implements Live {}

    /// An unrecognized key, such as one written by a later release.
    record Unknown() implements Live {}
  }

  Keys(String cluster) {
    this.configuredName = cluster;
    this.cluster = segment(cluster);
    this.root = "dcore/vertx/" + this.cluster + "/";
    this.live = root + "live/";
  }

  /// Returns the error message for an access token that has no permission for this cluster.
  String permissionDeniedMessage() {
    return ("Vert.x is not permitted to join the cluster \"%s\": set dcore.vertx.cluster to"
            + " the token's key prefix without the slash, or add --write '%s/' to the grant")
        .formatted(configuredName, cluster);
  }

  byte[] busKey() {
    return (root + "bus-key").getBytes(UTF_8);
  }

  byte[] live() {
    return live.getBytes(UTF_8);
  }

  byte[] members() {
    return member("");
  }

  byte[] member(String node) {
    return (live + "member/" + node).getBytes(UTF_8);
  }

  byte[] records(long lease) {
    return (live + "record/" + lease + "/").getBytes(UTF_8);
  }

  byte[] record(long lease, long number) {
    return (live + "record/" + lease + "/" + number).getBytes(UTF_8);
  }

  byte[] asyncMap(String name) {
    return (root + "map/" + segment(name) + "/").getBytes(UTF_8);
  }

  byte[] syncMap(String name) {
    return (root + "sync/" + segment(name) + "/").getBytes(UTF_8);
  }

  /// Returns the name of a lock or counter in the store.
  String lockOrCounterName(String name) {
    return "vertx:" + cluster + ":" + segment(name);
  }

  /// Parses a member key or a record key.
  ///
  /// @param key a key with the prefix [#live]
  Live parse(byte[] key) {
    String rest = new String(key, UTF_8).substring(live.length());
    Matcher member = MEMBER.matcher(rest);
    if (member.matches()) {
      return new Live.OfMember(member.group(1));
    }
    Matcher record = RECORD.matcher(rest);
    return record.matches()
        ? new Live.OfRecord(Long.parseLong(record.group(1)), Long.parseLong(record.group(2)))
        : new Live.Unknown();
  }

  private static String segment(String name) {
    if (PLAIN.matcher(name).matches()) {
      return name;
    }
    // Hash the raw chars, because UTF-8 would encode all unpaired surrogates alike.
    ByteBuffer chars = ByteBuffer.allocate(Character.BYTES * name.length());
    chars.asCharBuffer().put(name);
    return "#" + HexFormat.of().formatHex(digest(chars.array()));
  }

  static byte[] digest(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JDK", e);
    }
  }
}

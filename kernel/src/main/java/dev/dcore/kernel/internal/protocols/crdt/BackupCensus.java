package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.StateReader;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Validates the replicated data types in a backup, and counts their objects and entries. It
/// streams the backup, so its memory does not grow with the data.
public final class BackupCensus {
  private final BackupReader reader = new BackupReader();

  /// The object that the previous entry belongs to, used to detect where the next object begins.
  /// The initial value is a sentinel: the roster (the internal list of replicas) is never counted,
  /// so it matches no counted entry.
  private Key previousObject = Key.ROSTER;

  private long objects;
  private long entries;

  /// Whether the backup contains [Limits#MIRRORED]. The gossip coordinator, a key-value store built
  /// on replicated data types, keeps its keys in that internal map.
  private boolean hasCoordinatorMap;

  /// The number of user keys in the gossip coordinator's map. Internal keys, such as those of
  /// services and settings, are not counted.
  private long sharedKeys;

  private final NameCounter services = new NameCounter("dcore/service/");
  private final NameCounter settings = new NameCounter(Limits.MIRRORED_SETTINGS);

  /// Counts the distinct names in keys of the form `<prefix><name>/...`. The keys must be added in
  /// ascending order.
  private static final class NameCounter {
    private final String prefix;
    private @Nullable String last;
    private long count;

    NameCounter(String prefix) {
      this.prefix = prefix;
    }

    void add(String key) {
      if (key.startsWith(prefix)) {
        String name = key.substring(0, key.indexOf('/', prefix.length()) + 1);
        count += name.equals(last) ? 0 : 1;
        last = name;
      }
    }
  }

  /// Processes the next key of a [Questions.Snapshot]. Keys must come in ascending order.
  public void add(byte[] key, byte[] value) throws MalformedFrame {
    Row row = reader.read(key, value);
    if (row != null && !row.key().inRoster() && !row.siblings().isEmpty()) {
      entries++;
      objects += row.key().object().equals(previousObject) ? 0 : 1;
      previousObject = row.key().object();
      if (row.key().isMirrored()) {
        hasCoordinatorMap = true;
        String name = new String(row.key().userKey(), StandardCharsets.ISO_8859_1);
        services.add(name);
        settings.add(name);
        sharedKeys += name.startsWith("dcore/") ? 0 : 1;
      }
    }
  }

  /// Returns whether the replica had seen any update, even if all entries have been deleted since.
  public boolean isUsed() {
    return entries > 0 || reader.seen().size() > 0;
  }

  public long objects() {
    return objects;
  }

  /// Returns the number of objects, excluding the internal one of the gossip coordinator.
  public long userObjects() {
    return hasCoordinatorMap ? objects - 1 : objects;
  }

  public long sharedKeys() {
    return sharedKeys;
  }

  public long services() {
    return services.count;
  }

  public long settings() {
    return settings.count;
  }

  public long entries() {
    return entries;
  }

  /// Returns whether the backup was taken while the replica was still fetching its initial data
  /// from the other members.
  public boolean isPartial() {
    // A version vector gets its first floor entry only when that initial fetch completes.
    return entries > 0 && reader.seen().floors().isEmpty();
  }

  /// Returns whether a backup of this [Questions.Snapshot] could be [partial][#isPartial()].
  public static boolean mayBePartial(StateReader snapshot) {
    if (snapshot.list(KeyRange.ofPrefix(new byte[] {Key.ROW}), 1, Order.ASCENDING).isEmpty()) {
      return false;
    }
    byte[] header = snapshot.get(Formats.HEADER_KEY.bytes());
    try {
      return header == null || Formats.header(header).seen().floors().isEmpty();
    } catch (MalformedFrame _) {
      return true;
    }
  }
}

package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Listed;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Page;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Subscribe;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.service.DurableKeys.Edit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Presents the data of a [Replica] to the application as named objects, such as counters, sets and
/// maps, and notifies subscribers of changes. The replica itself is a flat map of *rows*. Each row
/// holds the concurrent values (*siblings*) of one entry of an object.
///
/// Reads see only changes that are already durable. They therefore never wait for a pending disk
/// write, and never return a value that a crash could undo.
final class Catalog {
  /// Maximum size of a page in bytes, however many entries were requested.
  private static final int PAGE_BYTES = 1 << 20;

  /// Number of rows fetched from storage at a time. It limits the wasted reading when a page fills
  /// up with large values.
  private static final int READ_ROWS = 64;

  private final Storage storage;
  private final Replica replica;
  private final Expiry expiry;

  /// The number of entries in each set and map. Other objects have at most one entry and are left
  /// out, so that even a million counters use no memory here.
  private final Map<Key, Long> sizes = new LinkedHashMap<>();

  private final Map<Key, List<Subscribe>> subscriptions = new LinkedHashMap<>();
  private boolean notificationsEnabled;
  private long objects;
  private long entries;
  private long siblings;

  Catalog(Storage storage, Replica replica, Expiry expiry) {
    this.storage = storage;
    this.replica = replica;
    this.expiry = expiry;
    expiry.observeShown(this::onChanged);
  }

  /// Enables notifications. Rows that were loaded from the disk are not reported as changes.
  void onLoaded() {
    notificationsEnabled = true;
  }

  Entry read(Key row) {
    return shown(Replica.entry(row, storage.saved(row)));
  }

  /// Returns the entry without the values that [Expiry] hides.
  Entry shown(Entry entry) {
    return new Entry(entry.key(), expiry.shown(entry.siblings()));
  }

  Page<Entry> scan(Key object, byte[] from, int limit) {
    KeyRange range = new KeyRange(object.row(from).bytes(), end(object.bytes()));
    List<Entry> page = new ArrayList<>();
    int bytes = 0;
    for (int read = 0; ; ) {
      List<Edit> rows = storage.saved(range, READ_ROWS);
      for (Edit row : rows) {
        Entry entry = shown(Replica.entry(new Key(row.key()), row.value()));
        if (page.size() == limit || read++ == Limits.PAGE_ENTRIES_MAX || bytes >= PAGE_BYTES) {
          return new Page<>(page, entry.key());
        } else if (!entry.siblings().isEmpty()) {
          page.add(entry);
          bytes += entry.key().length + Row.bytes(entry.siblings());
        }
      }
      if (rows.size() < READ_ROWS) {
        return new Page<>(page, null);
      }
      range = range.after(rows.getLast().key());
    }
  }

  /// Lists the objects, reading only the first row of each.
  Page<Listed> list(String prefix, byte[] from, int limit) {
    byte[] keyPrefix = Bytes.prefixed(Key.ROW, Bytes.utf8(prefix));
    byte[] next = Arrays.compareUnsigned(from, keyPrefix) > 0 ? from : keyPrefix;
    byte[] end = end(keyPrefix);
    List<Listed> page = new ArrayList<>();
    for (int read = 0; Arrays.compareUnsigned(next, end) < 0; read++) {
      List<Edit> first = storage.saved(new KeyRange(next, end), 1);
      if (first.isEmpty()) {
        break;
      } else if (read == limit) {
        return new Page<>(page, next);
      }
      Key object = new Key(first.getFirst().key()).object();
      Optional<Kind> kind = object.kind();
      long size = size(object);
      if (kind.isPresent() && size > 0) {
        page.add(new Listed(new ObjectId(object.name(), kind.get()), size));
      }
      next = end(object.bytes());
    }
    return new Page<>(page, null);
  }

  /// Returns the number of entries. It includes unsaved changes, so the caller must wait until they
  /// are durable before it answers.
  long size(Key object) {
    if (isKeyed(object)) {
      return sizes.getOrDefault(object, 0L);
    }
    return replica.get(object).siblings().isEmpty() ? 0 : 1;
  }

  /// Adds a subscriber. It is also notified of earlier changes that are not yet durable, once they
  /// are saved. Reads do not show those changes yet, so the subscriber would otherwise miss them.
  void subscribe(Subscribe subscription) {
    Key object = Key.of(subscription.object());
    subscriptions.computeIfAbsent(object, _ -> new ArrayList<>()).add(subscription);
    for (Key key : storage.unsavedKeys()) {
      if (key.bytes()[0] == Key.ROW && key.object().equals(object)) {
        notifyOnceSaved(object, replica.get(key));
      }
    }
  }

  boolean unsubscribe(Subscribe subscription) {
    Key object = Key.of(subscription.object());
    List<Subscribe> subscribers = subscriptions.get(object);
    boolean removed = subscribers != null && subscribers.remove(subscription);
    subscriptions.remove(object, List.of());
    return removed;
  }

  long objects() {
    return objects;
  }

  long entries() {
    return entries;
  }

  long siblings() {
    return siblings;
  }

  private void onChanged(List<Sibling> before, Row row) {
    // The roster is the internal list of replicas, which the application does not see.
    if (row.key().inRoster()) {
      return;
    }
    Key object = row.key().object();
    long added = (row.siblings().isEmpty() ? 0L : 1L) - (before.isEmpty() ? 0 : 1);
    siblings += row.siblings().size() - before.size();
    entries += added;
    if (!isKeyed(object)) {
      objects += added;
    } else if (added != 0) {
      objects -= sizes.size();
      sizes.merge(object, added, (size, more) -> size + more == 0 ? null : size + more);
      objects += sizes.size();
    }
    if (notificationsEnabled && subscriptions.containsKey(object)) {
      notifyOnceSaved(object, row);
    }
  }

  private void notifyOnceSaved(Key object, Row row) {
    storage.whenSaved(row.bytes(), () -> notifySubscribers(object, shown(row.entry())));
  }

  private void notifySubscribers(Key object, Entry entry) {
    subscriptions.getOrDefault(object, List.of()).forEach(each -> each.listener().accept(entry));
  }

  private static boolean isKeyed(Key object) {
    return object.kind().filter(Kind::keyed).isPresent();
  }

  /// Returns the exclusive upper bound of the keys with this prefix. Only a prefix that consists
  /// entirely of 0xFF bytes has no such bound, and a row's key never starts with 0xFF.
  private static byte[] end(byte[] prefix) {
    return Objects.requireNonNull(KeyRange.ofPrefix(prefix).to());
  }
}

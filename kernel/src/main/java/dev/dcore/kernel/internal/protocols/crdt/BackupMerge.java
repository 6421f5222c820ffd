package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.HybridClock;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.DurableKeys.Edit;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Merges a backup of the replicated data types (CRDTs) into the replica of a stopped node. The
/// replica may be empty. Both consist of *rows*, each of which holds the concurrent values of one
/// key.
///
/// The backup is treated like a peer in a round of anti-entropy ([Repair]). The merge therefore
/// creates no new updates, applies no update twice, and may be interrupted or repeated.
///
/// The backup also contains a list of replicas ([Roster]). Members that appear only in the backup's
/// list are dropped, because they may no longer exist and quorums would wait for them. Those that
/// do exist will register again.
public final class BackupMerge {
  /// The number of the replica's rows that are read at once.
  private static final int PAGE_ROWS = 64;

  private final BackupReader backup = new BackupReader();
  private final ManualTimer commitTimer = new ManualTimer();
  private final Storage storage;
  private final Replica replica;

  /// The key range that has not been merged yet.
  private KeyRange remaining = KeyRange.ofPrefix(new byte[] {Key.ROW});

  private long changed;

  /// Loads the replica.
  ///
  /// @param keys the replica's storage. It must be open and synchronous, so that each write is
  ///   either durable when it returns, or throws
  /// @throws MalformedFrame if the storage does not contain a valid replica
  public BackupMerge(DurableKeys keys) throws MalformedFrame {
    storage = new Storage(commitTimer::withAction, keys, _ -> {});
    replica =
        new Replica(_ -> {}, storage, new HybridClock(() -> 0, Duration.ZERO), new Counters());
    for (KeyRange rows = replica.loadHeader(); rows != null; ) {
      rows = replica.loadRows(rows);
    }
  }

  /// Processes the next entry of the backup, as produced by [Questions.Snapshot]. Keys must come in
  /// ascending order.
  public void add(byte[] key, byte[] value) throws MalformedFrame {
    Row row = backup.read(key, value);
    if (row != null) {
      mergeAbsent(new KeyRange(remaining.from(), key));
      remaining = remaining.after(key);
      if (!row.key().inRoster() || !replica.get(row.key()).siblings().isEmpty()) {
        merge(row);
        changed +=
            row.key().inRoster()
                    || row.siblings().isEmpty()
                    || row.hasSameDotsAs(replica.get(row.key()).siblings())
                ? 0
                : 1;
      }
    }
  }

  /// Completes the merge after the last key, and saves it.
  public void end() throws MalformedFrame {
    mergeAbsent(remaining);
    replica.advance(backup.seen());
    commitTimer.fire();
  }

  /// Returns how many of the backup's entries the replica has changed or deleted since the backup
  /// was taken.
  public long changed() {
    return changed;
  }

  /// Merges a key range in which the backup has no rows. A local value in that range is removed if
  /// the backup's version vector covers it, because that means it was deleted before the backup.
  /// Other values are kept.
  private void mergeAbsent(KeyRange range) throws MalformedFrame {
    for (List<Edit> page = storage.saved(range, PAGE_ROWS);
        !page.isEmpty();
        page = storage.saved(range.after(page.getLast().key()), PAGE_ROWS)) {
      for (Edit row : page) {
        merge(Row.absent(new Key(row.key())));
      }
    }
  }

  /// Merges one row of the backup. The row may have a *residual*: a record of the updates that the
  /// row reflects but that the backup's version vector does not cover. The residual is stored even
  /// if the row's values do not change, because no other replica may know of those updates.
  private void merge(Row row) throws MalformedFrame {
    var _ = replica.merge(backup.seen(), List.of(row), row.residual().size() > 0);
  }

  /// Stands in for the timers of the node's event loop, which is not running. [Storage] sets a
  /// timer when it wants to commit, and this class fires that timer when the merge ends.
  private static final class ManualTimer implements Timers<Boolean> {
    private @Nullable Consumer<Boolean> action;
    private boolean due;

    Timers<Boolean> withAction(Consumer<Boolean> commit) {
      action = commit;
      return this;
    }

    @Override
    public void set(Boolean key, long delayNanos) {
      due = true;
    }

    @Override
    public void cancel(Boolean key) {
      due = false;
    }

    void fire() {
      while (due && action != null) {
        due = false;
        action.accept(true);
      }
    }
  }
}

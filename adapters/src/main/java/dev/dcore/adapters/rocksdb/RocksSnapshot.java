package dev.dcore.adapters.rocksdb;

import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

/// A RocksDB snapshot that may be read from another thread.
///
/// Closing the database also closes the snapshot. After [#close], a native call could crash the
/// JVM, so this class never makes one: reads throw [StateFailed] instead.
final class RocksSnapshot implements OrderedView {
  private final RocksDB db;
  private final Consumer<RocksSnapshot> onClosed;
  private final Snapshot snapshot;
  private final ReadOptions readOptions;
  private final List<RocksCursor> cursors = new ArrayList<>();
  private boolean closed;

  RocksSnapshot(RocksDB db, Consumer<RocksSnapshot> onClosed) {
    this.db = db;
    this.onClosed = onClosed;
    this.snapshot = db.getSnapshot();
    // Snapshots are scanned once, so they should not displace cached blocks.
    this.readOptions = new ReadOptions().setSnapshot(snapshot).setFillCache(false);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return head(key, Integer.MAX_VALUE);
  }

  /// Returns the key's value, or just a prefix of it that is at least `bytesMin` bytes long.
  /// Returns null if the key does not exist.
  @Override
  public synchronized byte @Nullable [] head(byte[] key, int bytesMin) {
    requireOpen();
    return new SplitValues(db, readOptions).head(key, bytesMin);
  }

  @Override
  public synchronized Cursor cursor(byte[] from, byte @Nullable [] to, Order order) {
    requireOpen();
    RocksCursor cursor = new RocksCursor(db, readOptions, from, RocksCursor.end(to), order);
    cursors.add(cursor);
    return new GuardedCursor(cursor);
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      cursors.forEach(RocksCursor::close);
      readOptions.close();
      db.releaseSnapshot(snapshot);
      onClosed.accept(this);
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new StateFailed("the state was closed during a read");
    }
  }

  /// A cursor that takes the snapshot's lock, and is closed with the snapshot.
  private final class GuardedCursor implements Cursor {
    private final RocksCursor cursor;

    GuardedCursor(RocksCursor cursor) {
      this.cursor = cursor;
    }

    @Override
    public boolean next() {
      synchronized (RocksSnapshot.this) {
        requireOpen();
        return cursor.next();
      }
    }

    @Override
    public byte[] key() {
      return cursor.key();
    }

    @Override
    public byte[] value() {
      return head(Integer.MAX_VALUE);
    }

    @Override
    public byte[] head(int bytesMin) {
      synchronized (RocksSnapshot.this) {
        requireOpen();
        return cursor.head(bytesMin);
      }
    }

    @Override
    public void close() {
      synchronized (RocksSnapshot.this) {
        if (cursors.remove(cursor)) {
          cursor.close();
        }
      }
    }
  }
}

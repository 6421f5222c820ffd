package dev.dcore.adapters.rocksdb;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Filter;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// An [OrderedBytes] backend on RocksDB.
///
/// RocksDB's write-ahead log is disabled, because the node's own log already contains every batch
/// of writes. After a crash, the node replays the lost batches from its log. A progress record in
/// the last surviving batch says where the replay must begin.
///
/// Invariant: after a crash, the database holds all batches up to some point, and none after it.
/// This holds because all data is in one column family, each batch goes into a single memtable, and
/// memtables are flushed in order.
@Internal
public final class RocksBytes implements OrderedBytes {
  /// The size of a memtable. A crash loses only the memtables, so this also limits how much of the
  /// log must be replayed.
  private static final long WRITE_BUFFER_BYTES =
      new MemoryBudget(Runtime.getRuntime().maxMemory()).engineBufferBytes();

  /// The maximum number of unflushed memtables. RocksDB throttles writes when it is one memtable
  /// short of this limit, and stops them at the limit.
  private static final int WRITE_BUFFERS_MAX = 4;

  /// The size of the block cache, including indexes and filters. It does not grow with the data,
  /// because the operating system's page cache also holds blocks.
  private static final long CACHE_BYTES = Math.max(8L << 20, WRITE_BUFFER_BYTES);

  /// The limit of open SST files, well within the usual limit of 1,024 files per process.
  private static final int OPEN_FILES_MAX = 256;

  /// Splits the cache into only four shards. Each shard is then much larger than a value, so
  /// caching one value cannot evict the indexes.
  private static final int CACHE_SHARD_BITS = 2;

  /// The share of the cache in which indexes and filters have priority.
  private static final double CACHE_FOR_INDEXES = 0.5;

  /// RocksDB begins a new manifest at this size. The size is limited because opening the database
  /// reads the whole manifest.
  private static final long MANIFEST_BYTES_MAX = 16L << 20;

  /// Larger blocks make the indexes smaller.
  private static final long BLOCK_BYTES = 16L << 10;

  /// Bloom filter bits per key, for a false positive rate of about 1 %.
  private static final double FILTER_BITS = 10;

  /// SST files are synced incrementally, so that a large flush does not delay the log's syncs.
  private static final long SYNC_BYTES = 1L << 20;

  /// The size limit of RocksDB's info log.
  private static final long INFO_LOG_BYTES_MAX = 1L << 20;

  private static final long INFO_LOGS_MAX = 2;

  /// The name of an empty column family that serves as a format marker. Releases up to 0.3 would
  /// misread [SplitValues], so they must not open this database. They do not know this column
  /// family, and RocksDB refuses to open a database unless the caller lists all of its column
  /// families.
  private static final byte[] FORMAT = Bytes.utf8("format-2");

  /// The open snapshots, which other threads may read. They must be closed before the database.
  private final Set<RocksSnapshot> snapshots = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final Options options;
  private final RocksDB db;
  private final WriteOptions withoutWal = new WriteOptions().setDisableWAL(true);
  private final ReadOptions readOptions = new ReadOptions();
  private boolean closed;

  /// The reader of the current content, or null if nothing was read since the last write.
  private @Nullable SplitValues sinceLastWrite;

  /// Whether the database may contain a value that is stored apart from its key ([SplitValues]). If
  /// not, a write need not read the value that it replaces.
  private boolean mayHaveSplitValues;

  private RocksBytes(Path directory, Options options) throws RocksDBException {
    this.directory = directory;
    this.options = options;
    try (DBOptions dbOptions = new DBOptions(options).setCreateMissingColumnFamilies(true);
        ColumnFamilyOptions familyOptions = new ColumnFamilyOptions(options)) {
      List<ColumnFamilyDescriptor> families =
          List.of(
              new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions),
              new ColumnFamilyDescriptor(FORMAT, familyOptions));
      // The database closes the handles.
      this.db = RocksDB.open(dbOptions, directory.toString(), families, new ArrayList<>());
    }
  }

  /// Opens the database.
  ///
  /// @param directory created if it does not exist
  /// @throws IOException if the database cannot be opened, for example because another process has
  ///   locked it
  public static RocksBytes open(Path directory) throws IOException {
    // JNI encodes supplementary characters in modified UTF-8, so RocksDB would open the wrong path.
    if (directory.toString().codePoints().anyMatch(Character::isSupplementaryCodePoint)) {
      throw new IOException(
          "RocksDB cannot open " + directory + ": choose a path without characters such as emoji");
    }
    Files.createDirectories(directory);
    NativeLibrary.load(directory);
    Path damaged = ManifestCheck.findCorruptManifest(directory);
    if (damaged != null) {
      String reason = damaged.getFileName() + ", its list of tables, is damaged";
      throw new IOException(
          "RocksDB cannot open " + directory + ": " + reason,
          new RocksDBException(
              reason, new Status(Status.Code.Corruption, Status.SubCode.None, reason)));
    }
    // Never create a database where SST files exist. If the old database has only lost its CURRENT
    // file, RocksDB would delete those files.
    Options options = options().setCreateIfMissing(!hasTables(directory));
    RocksBytes opened;
    try {
      opened = new RocksBytes(directory, options);
    } catch (RocksDBException e) {
      options.close();
      throw new IOException("RocksDB cannot open " + directory + ": " + e.getMessage(), e);
    }
    try {
      // RocksDB creates a new manifest whenever it opens the database. Record it for the next
      // damage check.
      ManifestCheck.record(directory);
      opened.mayHaveSplitValues = opened.hasKeysFrom(SplitValues.BODIES);
    } catch (IOException | StateFailed e) {
      opened.close();
      throw e;
    }
    return opened;
  }

  private boolean hasKeysFrom(byte[] from) {
    try (Cursor keys =
        new RocksCursor(db(), readOptions, from, SplitValues.BODIES_END, Order.ASCENDING)) {
      return keys.next();
    }
  }

  static boolean isTable(Path file) {
    return file.toString().endsWith(".sst");
  }

  private static boolean hasTables(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.anyMatch(RocksBytes::isTable);
    }
  }

  private static Options options() {
    try (Cache cache = new LRUCache(CACHE_BYTES, CACHE_SHARD_BITS, false, CACHE_FOR_INDEXES);
        Filter filter = new BloomFilter(FILTER_BITS)) {
      return new Options()
          .setWriteBufferSize(WRITE_BUFFER_BYTES)
          .setMaxWriteBufferNumber(WRITE_BUFFERS_MAX)
          .setMaxOpenFiles(OPEN_FILES_MAX)
          .setBytesPerSync(SYNC_BYTES)
          .setMaxManifestFileSize(MANIFEST_BYTES_MAX)
          .setMaxLogFileSize(INFO_LOG_BYTES_MAX)
          .setKeepLogFileNum(INFO_LOGS_MAX)
          .setStatsDumpPeriodSec(0)
          // There is no need to flush on close. The node restores the unflushed writes from its own
          // log, as it does after a crash.
          .setAvoidFlushDuringShutdown(true)
          .setTableFormatConfig(
              new BlockBasedTableConfig()
                  .setBlockSize(BLOCK_BYTES)
                  .setBlockCache(cache)
                  .setFilterPolicy(filter)
                  .setIndexType(IndexType.kTwoLevelIndexSearch)
                  .setPartitionFilters(true)
                  .setCacheIndexAndFilterBlocks(true));
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return head(key, Integer.MAX_VALUE);
  }

  @Override
  public byte @Nullable [] head(byte[] key, int bytesMin) {
    return values().head(key, bytesMin);
  }

  @Override
  public int length(byte[] key) {
    byte[] stored = values().stored(key);
    return stored == null ? -1 : SplitValues.length(stored);
  }

  private SplitValues values() {
    RocksDB open = db();
    if (sinceLastWrite == null) {
      sinceLastWrite = new SplitValues(open, readOptions);
    }
    return sinceLastWrite;
  }

  @Override
  public Cursor cursor(byte[] from, byte @Nullable [] to, Order order) {
    return new RocksCursor(db(), readOptions, from, RocksCursor.end(to), order);
  }

  @Override
  public void write(ByteWrites writes) {
    SplitValues values = values();
    sinceLastWrite = null;
    try (WriteBatch batch = new WriteBatch()) {
      writes.forEach(
          (key, value) -> {
            try {
              values.write(batch, key, value, mayHaveSplitValues);
              mayHaveSplitValues |= value != null && SplitValues.shouldSplit(value);
            } catch (RocksDBException e) {
              throw failed(e);
            }
          });
      db().write(withoutWal, batch);
    } catch (RocksDBException e) {
      throw failed(e);
    }
  }

  @Override
  public OrderedView snapshot() {
    RocksSnapshot snapshot = new RocksSnapshot(db(), snapshots::remove);
    snapshots.add(snapshot);
    return snapshot;
  }

  @Override
  public void flush() {
    try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
      db().flush(wait);
      ManifestCheck.record(directory);
    } catch (RocksDBException e) {
      throw failed(e);
    } catch (IOException e) {
      throw new StateFailed("cannot record the RocksDB flush: " + e.getMessage(), e);
    }
  }

  /// Whether RocksDB is throttling writes or has stopped them.
  @Override
  public boolean congested() {
    try {
      return db().getLongProperty("rocksdb.actual-delayed-write-rate") > 0
          || db().getLongProperty("rocksdb.is-write-stopped") > 0;
    } catch (RocksDBException e) {
      throw failed(e);
    }
  }

  @Override
  public void clear() {
    sinceLastWrite = null;
    try (WriteBatch batch = new WriteBatch()) {
      if (hasKeysFrom(new byte[0])) {
        batch.deleteRange(new byte[0], SplitValues.BODIES_END);
        db.write(withoutWal, batch);
      }
    } catch (RocksDBException e) {
      throw failed(e);
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      snapshots.forEach(RocksSnapshot::close);
      readOptions.close();
      withoutWal.close();
      db.close();
      options.close();
    }
  }

  /// Returns the database if it is open. A call to a closed RocksDB would crash the JVM.
  RocksDB db() {
    if (closed) {
      throw new StateFailed("the state is closed");
    }
    return db;
  }

  static StateFailed failed(RocksDBException e) {
    return new StateFailed("RocksDB failed: " + e.getMessage(), e);
  }
}

package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskFile;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogIdentity;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The first stage of [LogRecovery]: lists the segment files and reads their headers. It refuses
/// the directory if any intact header belongs to another log or was written by a newer release.
///
/// A file is named by its segment's number, the *ordinal*. The segment is *started* if the file has
/// an intact header with that ordinal.
final class SegmentDirectory {
  /// A file with the name of a segment.
  ///
  /// @param header the file's header, or null if that is not intact. A preallocated or recycled
  ///   file has the header of an older segment
  record Entry(long ordinal, String path, long bytes, @Nullable SegmentHeader header) {
    /// Returns whether the header is intact and has the same ordinal as the file name.
    boolean started() {
      return header != null && header.ordinal() == ordinal;
    }
  }

  private final LogConfig config;
  private final Operations operations;
  private final @Nullable LogIdentity expected;
  private final boolean adopt;
  private final ByteBuffer headerBytes;
  private final List<DiskFile> files = new ArrayList<>();
  private final NavigableMap<Long, Entry> entries = new TreeMap<>();

  /// The index in `files` of the header being read.
  private int next;

  private boolean ended;

  /// The identity adopted from the first acceptable header; null if none was adopted.
  private @Nullable LogIdentity identity;

  private LogEffect.@Nullable Refused refused;

  /// Prepares to scan the log's directory.
  ///
  /// @param expected the identity that the log must have, or null to accept any
  /// @param adopt whether to accept a log that has a different id but belongs to the same cluster
  SegmentDirectory(
      LogConfig config,
      Operations operations,
      IntFunction<ByteBuffer> allocator,
      @Nullable LogIdentity expected,
      boolean adopt) {
    this.config = config;
    this.operations = operations;
    this.expected = expected;
    this.adopt = adopt;
    this.headerBytes = allocator.apply(SegmentHeader.BYTES);
  }

  void begin() {
    submit(new DiskOperation.List(config.directory()));
  }

  boolean ended() {
    return ended;
  }

  /// Returns why the files cannot be used, or null if they can.
  LogEffect.@Nullable Refused refused() {
    return refused;
  }

  /// Returns the files by ordinal.
  NavigableMap<Long, Entry> entries() {
    return entries;
  }

  /// Returns the adopted identity, or else the expected one.
  @Nullable LogIdentity identity() {
    return identity == null ? expected : identity;
  }

  /// Returns whether a log with any id is still acceptable, because no header has fixed the
  /// identity.
  boolean anyIdentity() {
    return identity == null && (expected == null || adopt);
  }

  /// Returns an ordinal above all those in file names and headers.
  long unusedOrdinal() {
    long highest = 0;
    for (Entry entry : entries.values()) {
      highest = Math.max(highest, entry.ordinal());
      if (entry.header() != null) {
        highest = Math.max(highest, entry.header().ordinal());
      }
    }
    return highest + 1;
  }

  /// Returns the started segments after this ordinal. Their records have not been read yet.
  List<Segment> startedAfter(long ordinal) {
    return entries.tailMap(ordinal, false).values().stream()
        .filter(Entry::started)
        .map(this::segment)
        .toList();
  }

  /// Creates a segment from the header of a started file, without reading its records.
  Segment segment(Entry entry) {
    SegmentHeader header = Invariant.present(entry.header(), "the segment has no header");
    return new Segment(config.directory(), header, entry.bytes());
  }

  /// Distinguishes a new log from one that has lost a segment. Returns the ordinal of the lost
  /// segment, or 0 if there is no sign of a loss. Call it only if no segment is started.
  ///
  /// The log preallocates file N + 1 only after it has started segment N. A preallocated file
  /// therefore proves that a segment has been lost. Such a file is recognized by its header, which
  /// is a copy of an older segment's.
  long lostOrdinal() {
    long withoutHeader = 0;
    long preallocated = 0;
    for (Entry entry : entries.values()) {
      if (entry.header() == null) {
        withoutHeader = entry.ordinal();
      } else {
        preallocated = entry.ordinal();
      }
    }
    if (preallocated == 0) {
      return 0;
    }
    return withoutHeader > 0 ? withoutHeader : preallocated - 1;
  }

  /// Returns the error for a segment that was once started, but whose file or header is now lost.
  ///
  /// @param sequence the sequence number of the first lost record
  LogEffect.Corrupt corrupt(long ordinal, long sequence) {
    Entry entry = entries.get(ordinal);
    String reason = "its header is damaged";
    if (entry == null) {
      reason = "this segment is missing";
    } else if (entry.bytes() == 0) {
      reason = "this segment is empty";
    }
    return new LogEffect.Corrupt(Segment.path(config.directory(), ordinal), 0, sequence, reason);
  }

  void on(DiskEvent event) {
    switch (event) {
      case DiskEvent.Listed(long _, List<DiskFile> found) -> {
        for (DiskFile file : found) {
          if (Segment.ordinalOf(file.name()) > 0) {
            files.add(file);
          }
        }
        readNext();
      }
      case DiskEvent.Filled(long _, int bytes) -> onHeader(bytes);
      case DiskEvent.Read _, DiskEvent.Done _, DiskEvent.Failed _ ->
          Invariant.check(false, "expected a listing or the result of a read");
    }
  }

  private void readNext() {
    if (next < files.size()) {
      headerBytes.clear();
      submit(new DiskOperation.Read(Segment.path(config.directory(), ordinal()), 0, headerBytes));
    } else {
      ended = true;
    }
  }

  private long ordinal() {
    return Segment.ordinalOf(files.get(next).name());
  }

  private void onHeader(int bytes) {
    byte[] encoded = new byte[bytes];
    headerBytes.get(0, encoded);
    SegmentHeader header = SegmentHeader.decode(encoded);
    long ordinal = ordinal();
    String path = Segment.path(config.directory(), ordinal);
    if (SegmentHeader.newer(encoded)) {
      refused =
          new LogEffect.Refused(
              path + " was written by a newer release; open it with that release");
      return;
    }
    entries.put(ordinal, new Entry(ordinal, path, files.get(next).bytes(), header));
    next++;
    if (header != null && !acceptIdentity(header.identity())) {
      refused =
          new LogEffect.Refused(
              path
                  + ", offset 0: it belongs to the log "
                  + header.identity().text()
                  + ", not to "
                  + Invariant.present(identity(), "the log's identity is unknown").text());
      return;
    }
    readNext();
  }

  private boolean acceptIdentity(LogIdentity found) {
    LogIdentity required = expected;
    if (identity == null
        && (required == null || (adopt && found.cluster().equals(required.cluster())))) {
      identity = found;
    }
    return found.equals(identity());
  }

  private void submit(DiskOperation operation) {
    operations.submit(Operations.Part.RECOVERY, operation);
  }
}

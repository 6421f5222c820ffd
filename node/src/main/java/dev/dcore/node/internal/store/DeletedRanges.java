package dev.dcore.node.internal.store;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A durable record of the key ranges in which a standalone store has deleted keys. When `dcore
/// reconcile` merges several stores, it uses this record to avoid bringing back a deleted key. The
/// store's history is not enough for that: it is compacted, and it does not distinguish the
/// deletion of a leased key from an expiry. Thread-safe.
///
/// Each line has the time in milliseconds since 1970, followed by the range's start and end keys in
/// hexadecimal. An end of `-` means that the range is unbounded. The second line below has an empty
/// start key, so it covers all keys.
///
/// ```text
/// 1767225600000 6162 616200;
/// 1767225104123  -;
/// ```
///
/// A line is synced before its deletion is acknowledged. A torn line is skipped.
public final class DeletedRanges {
  private static final String FILE = "deleted-ranges";

  /// The maximum file size, enough for about 100,000 deletions. The size is bounded because each
  /// step of `reconcile` reads the whole file. When the file grows larger, its older half is
  /// replaced by one line that covers all keys.
  static final long BYTES_MAX = 8L << 20;

  private static final HexFormat HEX = HexFormat.of();
  private static final Pattern LINE =
      Pattern.compile(
          "^(\\d{1,18}) ((?:[0-9a-f]{2})*+) (-|(?:[0-9a-f]{2})*+);$", Pattern.MULTILINE);

  private final Path directory;
  private final Path file;
  private final long bytesMax;

  private record Line(long millis, KeyRange range) {
    static Line parse(MatchResult line) {
      byte[] to = line.group(3).equals("-") ? null : HEX.parseHex(line.group(3));
      return new Line(Long.parseLong(line.group(1)), new KeyRange(HEX.parseHex(line.group(2)), to));
    }

    static Line covering(List<Line> lines) {
      return new Line(lines.stream().mapToLong(Line::millis).max().orElseThrow(), KeyRange.ALL);
    }

    /// The line break comes first, so that a torn line does not spoil the next one.
    String text() {
      byte[] to = range.to();
      String end = to == null ? "-" : HEX.formatHex(to);
      return "\n" + millis + " " + HEX.formatHex(range.from()) + " " + end + ";";
    }
  }

  DeletedRanges(Path directory, long bytesMax) {
    this.directory = directory;
    this.file = directory.resolve(FILE);
    this.bytesMax = bytesMax;
  }

  /// Records that any key may have been deleted at the time of a backup. Call this after restoring
  /// a stopped node's store from that backup. A backup has no record of deletions, so we must
  /// assume that any key missing from it was deleted.
  public static void restored(Path directory, Path backup) throws IOException {
    long millis = Files.getLastModifiedTime(backup).toMillis();
    new DeletedRanges(directory, BYTES_MAX).add(millis, List.of(KeyRange.ALL));
  }

  /// Returns the ranges in which a command has deleted keys.
  static List<KeyRange> of(KvMutation command, KvAnswer answer) {
    if (command instanceof KvMutation.Txn txn && answer instanceof KvAnswer.Decided decided) {
      List<KvOp> steps = decided.succeeded() ? txn.then() : txn.otherwise();
      List<KeyRange> ranges = new ArrayList<>();
      for (int i = 0; i < steps.size(); i++) {
        if (steps.get(i) instanceof KvOp.Delete delete) {
          ranges.addAll(of(delete, decided.answers().get(i)));
        }
      }
      return ranges;
    }
    if (!(answer instanceof KvAnswer.Deleted deleted) || deleted.keys() == 0) {
      return List.of();
    }
    return List.of(
        command instanceof KvMutation.DeletePart part
            ? part.range()
            : ((KvOp.Delete) command).range());
  }

  /// Records deletions in these ranges at the given time, and blocks until the record is durable.
  void add(long millis, List<KeyRange> ranges) throws IOException {
    append(ranges.stream().map(range -> new Line(millis, range)).toList());
    // Sync outside the lock, so that concurrent deletions share one sync.
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(false);
    }
  }

  /// Returns, for each key, the time of the last deletion whose range includes the key, or 0 if
  /// there is none. Times are in milliseconds since 1970.
  public List<Long> millis(List<byte[]> keys) throws IOException {
    NavigableMap<byte[], Long> lastDeleted = new TreeMap<>(Arrays::compareUnsigned);
    keys.forEach(key -> lastDeleted.put(key, 0L));
    for (Line line : read()) {
      for (var each : lastDeleted.tailMap(line.range().from(), true).entrySet()) {
        if (!line.range().contains(each.getKey())) {
          break;
        }
        each.setValue(Math.max(each.getValue(), line.millis()));
      }
    }
    return keys.stream().map(key -> lastDeleted.getOrDefault(key, 0L)).toList();
  }

  private synchronized void append(List<Line> lines) throws IOException {
    boolean isNewFile = !Files.exists(file);
    try (FileChannel channel =
        PrivateFiles.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND)) {
      Channels.newOutputStream(channel).write(text(lines).getBytes(StandardCharsets.ISO_8859_1));
    }
    if (isNewFile) {
      FileDisk.syncDirectory(directory);
    }
    if (Files.size(file) > bytesMax) {
      List<Line> allLines = read();
      int olderCount = Math.ceilDiv(allLines.size(), 2);
      String newer = text(allLines.subList(olderCount, allLines.size()));
      PrivateFiles.replace(file, Line.covering(allLines.subList(0, olderCount)).text() + newer);
    }
  }

  private synchronized List<Line> read() throws IOException {
    String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    return LINE.matcher(text).results().map(Line::parse).toList();
  }

  private static String text(List<Line> lines) {
    return lines.stream().map(Line::text).collect(Collectors.joining());
  }
}

package dev.dcore.node.internal.audit;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.internal.base.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An audit log file and its rotated predecessors, of which `NAME.1` is the newest. Whenever lines
/// are lost, a *notice* line records the loss (see [LineFormat]). Not thread-safe.
///
/// The current file stays open until [#closeNewest]. Each write first checks whether the file was
/// moved, deleted or truncated, and if so reopens it.
final class LogFiles {
  /// Lines are buffered up to this size, and then written together.
  private static final int CHUNK_CHARS = 64 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);

  private final Path newest;
  private final int fileCount;
  private final long fileBytesMax;
  private final StringBuilder buffer = new StringBuilder();
  private int bufferedLines;

  /// Number of lost lines that have not yet been reported in a notice.
  private long dropped;

  /// Notices waiting to be written. The list stays short, because notices are added only at startup
  /// or when a file is lost.
  private final List<String> notices = new ArrayList<>();

  /// Whether the newest file should exist.
  private boolean fileExpected;

  private boolean failing;

  // The open file, its identity, and its size after the last write.
  private @Nullable FileChannel channel;
  private @Nullable Object fileKey;
  private long fileBytes;

  /// Number of lines written or reported as dropped since the file was opened. If closing the file
  /// fails, they all count as lost.
  private long linesSinceOpen;

  LogFiles(Path newest, int fileCount, long fileBytesMax) {
    this.newest = newest;
    this.fileCount = fileCount;
    this.fileBytesMax = fileBytesMax;
  }

  void add(CharSequence line, Instant now) {
    buffer.append(line);
    bufferedLines++;
    if (buffer.length() >= CHUNK_CHARS) {
      flush(now);
    }
  }

  void onDropped(long lines) {
    dropped += lines;
  }

  long unreported() {
    return dropped;
  }

  void addNotice(String line) {
    notices.add(line);
  }

  List<String> unwrittenNotices() {
    return List.copyOf(notices);
  }

  void expectFile() {
    fileExpected = true;
  }

  void noteIfMissing(Instant now) {
    if (fileExpected && Files.notExists(newest)) {
      fileExpected = false;
      notices.add(LineFormat.gap(now, newest.getFileName() + " was moved or deleted"));
    }
  }

  void flush(Instant now) {
    if (dropped > 0) {
      buffer.append(LineFormat.dropped(now, dropped));
    }
    if (buffer.isEmpty() && notices.isEmpty()) {
      return;
    }
    try {
      append(Bytes.utf8(buffer.toString()), now);
      linesSinceOpen += bufferedLines + dropped;
      dropped = 0;
      notices.clear();
      fileExpected = true;
      failing = false;
    } catch (IOException e) {
      onFailure(e, bufferedLines);
    }
    // Close the file after a failure. Also close it if its file key (its identity in the file
    // system) is unknown, as it is for a new file and on Windows. Without the key, the next write
    // could not detect that the file was moved.
    if (failing || fileKey == null) {
      closeNewest();
    }
    buffer.setLength(0);
    bufferedLines = 0;
  }

  private void append(byte[] lines, Instant now) throws IOException {
    FileChannel file = channelFor(lines.length, now);
    write(file, Bytes.utf8(String.join("", notices)));
    write(file, lines);
  }

  /// Returns a channel that is positioned at the end of the newest file. If that file has no room
  /// for this many bytes, the files are rotated first.
  private FileChannel channelFor(int bytes, Instant now) throws IOException {
    BasicFileAttributes attributes;
    try {
      attributes = Files.readAttributes(newest, BasicFileAttributes.class);
    } catch (NoSuchFileException _) {
      noteIfMissing(now);
      return reopen(null);
    }
    if (attributes.size() + bytes > fileBytesMax) {
      closeNewest();
      rotate(now);
      return reopen(null);
    }
    boolean unchanged =
        Objects.equals(attributes.fileKey(), fileKey) && attributes.size() == fileBytes;
    return channel != null && unchanged ? channel : reopen(attributes.fileKey());
  }

  private FileChannel reopen(@Nullable Object key) throws IOException {
    closeNewest();
    FileChannel file =
        PrivateFiles.open(
            newest, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    channel = file;
    fileKey = key;
    fileBytes = file.size();
    file.position(fileBytes);
    ByteBuffer last = ByteBuffer.allocate(1);
    // A crash or a full disk may have left half a line.
    if (fileBytes > 0 && file.read(last, fileBytes - 1) == 1 && last.get(0) != '\n') {
      write(file, Bytes.utf8("\n"));
    }
    return file;
  }

  private void write(FileChannel file, byte[] bytes) throws IOException {
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    while (rest.hasRemaining()) {
      fileBytes += file.write(rest);
    }
  }

  /// Closes the current file. The next write reopens it.
  void closeNewest() {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      // A network file system may report a failed write only now.
      onFailure(e, linesSinceOpen);
    }
    channel = null;
    linesSinceOpen = 0;
  }

  private void onFailure(IOException cause, long lostLines) {
    if (!failing) {
      LOG.warn("Lines are missing in {}: {}", newest, cause.toString());
    }
    dropped += lostLines;
    failing = true;
  }

  private void rotate(Instant now) throws IOException {
    for (int age = fileCount - 1; age > 0; age--) {
      if (Files.exists(file(age - 1))) {
        Instant until =
            Files.exists(file(age)) ? Files.getLastModifiedTime(file(age)).toInstant() : null;
        Files.move(file(age - 1), file(age), StandardCopyOption.REPLACE_EXISTING);
        if (until != null) {
          notices.add(LineFormat.discarded(now, until));
        }
      }
    }
    fileExpected = false;
  }

  /// Opens the files, newest first. They stay readable through later rotations.
  List<FileChannel> open() throws IOException {
    List<FileChannel> files = new ArrayList<>();
    try {
      for (int age = 0; age < fileCount; age++) {
        if (Files.isRegularFile(file(age))) {
          files.add(FileChannel.open(file(age)));
        }
      }
      return files;
    } catch (IOException e) {
      close(files);
      throw e;
    }
  }

  static void close(List<FileChannel> files) throws IOException {
    for (FileChannel file : files) {
      file.close();
    }
  }

  private Path file(int age) {
    return age == 0 ? newest : newest.resolveSibling(newest.getFileName() + "." + age);
  }
}

package dev.dcore.node.audit;

import dev.dcore.io.persistence.PrivateFiles;
import dev.dcore.kernel.base.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file of lines and its predecessors, `NAME.1` being the newest of those. Whatever it loses, it
/// says in a notice of the [LineFormat]. Not thread-safe.
final class LogFiles {
  /// Lines are gathered up to this size, and then written together.
  private static final int CHUNK_CHARS = 64 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);

  private final Path newest;
  private final int count;
  private final long fileBytesMax;
  private final StringBuilder gathered = new StringBuilder();
  private int gatheredLines;

  /// The lost lines that no notice reports yet.
  private long dropped;

  /// The notices that are not written yet. Only a start or the loss of a file adds one.
  private final List<String> notices = new ArrayList<>();

  /// Whether the newest file should exist.
  private boolean expected;

  private boolean failing;

  LogFiles(Path newest, int count, long fileBytesMax) {
    this.newest = newest;
    this.count = count;
    this.fileBytesMax = fileBytesMax;
  }

  void add(CharSequence line, Instant now) {
    gathered.append(line);
    gatheredLines++;
    if (gathered.length() >= CHUNK_CHARS) {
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
    expected = true;
  }

  void noteIfMissing(Instant now) {
    if (expected && Files.notExists(newest)) {
      expected = false;
      notices.add(LineFormat.gap(now, newest.getFileName() + " was moved or deleted"));
    }
  }

  void flush(Instant now) {
    if (dropped > 0) {
      gathered.append(LineFormat.dropped(now, dropped));
    }
    if (gathered.isEmpty() && notices.isEmpty()) {
      return;
    }
    noteIfMissing(now);
    try {
      append(Bytes.utf8(gathered.toString()), now);
      dropped = 0;
      notices.clear();
      expected = true;
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("Lines are missing in {}: {}", newest, e.toString());
      }
      dropped += gatheredLines;
      failing = true;
    }
    gathered.setLength(0);
    gatheredLines = 0;
  }

  private void append(byte[] lines, Instant now) throws IOException {
    if (Files.exists(newest) && Files.size(newest) + lines.length > fileBytesMax) {
      rotate(now);
    }
    try (FileChannel file =
        PrivateFiles.open(
            newest, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      long size = file.size();
      ByteBuffer last = ByteBuffer.allocate(1);
      // A crash or a full disk may have left half a line.
      boolean torn = size > 0 && file.read(last, size - 1) == 1 && last.get(0) != '\n';
      OutputStream out = Channels.newOutputStream(file.position(size));
      out.write(Bytes.utf8((torn ? "\n" : "") + String.join("", notices)));
      out.write(lines);
    }
  }

  private void rotate(Instant now) throws IOException {
    for (int age = count - 1; age > 0; age--) {
      if (Files.exists(file(age - 1))) {
        Instant until =
            Files.exists(file(age)) ? Files.getLastModifiedTime(file(age)).toInstant() : null;
        Files.move(file(age - 1), file(age), StandardCopyOption.REPLACE_EXISTING);
        if (until != null) {
          notices.add(LineFormat.discarded(now, until));
        }
      }
    }
    expected = false;
  }

  /// Opens the files, newest first. They stay readable through later rotations.
  List<FileChannel> open() throws IOException {
    List<FileChannel> files = new ArrayList<>();
    try {
      for (int age = 0; age < count; age++) {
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

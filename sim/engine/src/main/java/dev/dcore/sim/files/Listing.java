package dev.dcore.sim.files;

import dev.dcore.sim.threads.OpenDescriptors;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lists a simulated directory. Like readdir(3), it returns the entries that exist when the stream
/// is first read.
final class Listing implements DirectoryStream<Path> {
  private final Supplier<List<Path>> source;
  private final Filter<? super Path> filter;
  private final OpenDescriptors.Descriptor descriptor = OpenDescriptors.open();
  private @Nullable Iterator<Path> entries;
  private boolean iterated;
  private boolean closed;

  Listing(Supplier<List<Path>> source, Filter<? super Path> filter) {
    this.source = source;
    this.filter = Objects.requireNonNull(filter);
  }

  /// Returns the order of directory entries. As in ext4, names are sorted by a salted hash, so the
  /// order is arbitrary but stable for one disk.
  ///
  /// @param salt the disk's hash salt, or 0 for alphabetical order. The simulator tries 0 when it
  ///   simplifies a failing run.
  static Comparator<String> order(long salt) {
    return salt == 0
        ? Comparator.naturalOrder()
        : Comparator.comparingLong(name -> new SplittableRandom(salt + name.hashCode()).nextLong());
  }

  @Override
  public Iterator<Path> iterator() {
    if (closed || iterated) {
      throw new IllegalStateException(
          closed ? "Directory stream is closed" : "Iterator already obtained");
    }
    iterated = true;
    return Stream.generate(this::next)
        .takeWhile(Optional::isPresent)
        .map(Optional::orElseThrow)
        .iterator();
  }

  private Optional<Path> next() {
    if (entries == null) {
      entries = source.get().iterator();
    }
    try {
      while (!closed && entries.hasNext()) {
        Path entry = entries.next();
        if (filter.accept(entry)) {
          return Optional.of(entry);
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      throw new DirectoryIteratorException(e);
    }
  }

  @Override
  public void close() {
    closed = true;
    descriptor.close();
  }
}

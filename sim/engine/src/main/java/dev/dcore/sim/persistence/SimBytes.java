package dev.dcore.sim.persistence;

import dev.dcore.kernel.internal.base.Invariant;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// The content of a simulated file, stored in pages. Trailing zeros of a page need not be stored,
/// so the unwritten space of a preallocated file takes almost no memory.
final class SimBytes {
  private static final int PAGE_BYTES = 4_096;
  private static final byte[] ZEROS = new byte[PAGE_BYTES];
  private static final byte[] BLANK = {};

  /// The file's pages. They are copy-on-write, so copies of a file share them. A page's array may
  /// be shorter than a full page. That saves memory when a run has thousands of disks with tiny
  /// files.
  private byte[][] pages = {};

  private long length;

  long length() {
    return length;
  }

  byte[] read(long offset, int count) {
    byte[] bytes = new byte[count];
    read(offset, count, ByteBuffer.wrap(bytes));
    return bytes;
  }

  /// Reads a range of the file into `target`, at the buffer's current position.
  void read(long offset, int count, ByteBuffer target) {
    for (int done = 0, chunkBytes; done < count; done += chunkBytes) {
      byte[] page = page((offset + done) / PAGE_BYTES);
      int start = (int) ((offset + done) % PAGE_BYTES);
      chunkBytes = Math.min(count - done, PAGE_BYTES - start);
      int stored = Math.clamp(page.length - (long) start, 0, chunkBytes);
      target.put(page, Math.min(start, page.length), stored).put(ZEROS, 0, chunkBytes - stored);
    }
  }

  /// Returns whether no page in the range is allocated, in which case the range is all zeros.
  boolean isBlank(long offset, int count) {
    for (long index = offset / PAGE_BYTES; index * PAGE_BYTES < offset + count; index++) {
      if (page(index).length > 0) {
        return false;
      }
    }
    return true;
  }

  /// Writes bytes, extending the file if necessary.
  void write(long offset, byte[] source, int from, int count) {
    for (int done = 0, chunkBytes; done < count; done += chunkBytes) {
      chunkBytes = Math.min(count - done, PAGE_BYTES - (int) ((offset + done) % PAGE_BYTES));
      writePage(offset + done, source, from + done, chunkBytes);
      length = Math.max(length, offset + done + chunkBytes);
    }
  }

  /// Zeroes a range without changing the file's length.
  void zero(long offset, long count) {
    long end = Math.min((long) pages.length * PAGE_BYTES, offset + count);
    for (long at = offset, chunkBytes; at < end; at += chunkBytes) {
      chunkBytes = Math.min(end - at, PAGE_BYTES - at % PAGE_BYTES);
      writePage(at, ZEROS, 0, (int) chunkBytes);
    }
  }

  /// Truncates the file, or extends it with zeros.
  void resize(long bytes) {
    Invariant.check(bytes >= 0, "a file's length must not be negative");
    zero(bytes, length - bytes);
    length = bytes;
  }

  void flip(long offset, int mask) {
    byte[] buffer = read(offset, 1);
    buffer[0] ^= (byte) mask;
    write(offset, buffer, 0, 1);
  }

  /// Returns the first offset at which the two files differ, or -1. Bytes beyond the end of the
  /// shorter file are ignored.
  long mismatch(SimBytes other) {
    long stored = (long) Math.max(pages.length, other.pages.length) * PAGE_BYTES;
    long end = Math.min(stored, Math.min(length, other.length));
    for (long at = 0; at < end; at += PAGE_BYTES) {
      if (!Arrays.equals(page(at / PAGE_BYTES), other.page(at / PAGE_BYTES))) {
        int count = (int) Math.min(PAGE_BYTES, end - at);
        int offsetInPage = Arrays.mismatch(read(at, count), other.read(at, count));
        if (offsetInPage >= 0) {
          return at + offsetInPage;
        }
      }
    }
    return -1;
  }

  SimBytes copy() {
    SimBytes copy = new SimBytes();
    copy.copyFrom(this);
    return copy;
  }

  void copyFrom(SimBytes other) {
    pages = other.pages.clone();
    length = other.length;
  }

  private byte[] page(long index) {
    return index < pages.length ? pages[(int) index] : BLANK;
  }

  /// Writes within one page.
  private void writePage(long offset, byte[] source, int from, int count) {
    int index = Math.toIntExact(offset / PAGE_BYTES);
    int start = (int) (offset % PAGE_BYTES);
    byte[] old = page(index);
    if (start >= old.length && Arrays.equals(source, from, from + count, ZEROS, 0, count)) {
      return;
    }
    if (index >= pages.length) {
      int oldPageCount = pages.length;
      pages = Arrays.copyOf(pages, Math.max(index + 1, 2 * oldPageCount));
      Arrays.fill(pages, oldPageCount, pages.length, BLANK);
    }
    pages[index] = Arrays.copyOf(old, Math.max(old.length, start + count));
    System.arraycopy(source, from, pages[index], start, count);
  }
}

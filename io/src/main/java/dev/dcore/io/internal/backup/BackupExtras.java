package dev.dcore.io.internal.backup;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedView.Cursor;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.StateReader;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parts of a backup other than the key-value store.
///
/// The replicated data types (CRDTs) have their own section in the backup file. The other
/// components are written to the file's first section, under the keys below. Readers skip keys that
/// they do not know.
///
/// ```text
/// access     the access grants and revocations, as encoded by Secrets
/// lacks/N    a description of the Nth part that is missing from the backup, in UTF-8
/// taken      the time of the backup, as milliseconds since 1970, in 8 bytes
/// ```
///
/// @param taken the time at which the backup was taken
/// @param access the node's secrets, which the constructor filters with [Secrets#forBackup]
/// @param dataTypes the node's replica of the data types, or null if it has none
/// @param lacks the parts that could not be read and are missing from the backup, each with a
///   reason
public record BackupExtras(
    Instant taken, Secrets access, @Nullable StateReader dataTypes, List<String> lacks) {
  /// The names of the parts that may be missing from a backup, for use with [#lacking].
  public static final String ACCESS_LACKING = "revocations and grants";

  public static final String DATA_TYPES_LACKING = "the replicated data types";

  static final String ACCESS = "access";
  static final String LACKS = "lacks/";
  static final String TAKEN = "taken";

  /// The number of rows of replicated data to read at a time. A row has at most 384 KiB.
  private static final int PAGE_ROWS = 16;

  public BackupExtras {
    access = access.forBackup();
    lacks = List.copyOf(lacks);
  }

  /// Returns the warning to show to the operator for a missing part.
  public static String note(String lacking) {
    return "the backup lacks " + lacking;
  }

  /// Describes a missing part as "part (reason)", for the list [#lacks].
  public static String lacking(String part, @Nullable String reason) {
    return part + " (" + reason + ")";
  }

  Cursor entries() {
    ByteWrites entries = new ByteWrites();
    entries.put(Bytes.utf8(ACCESS), access.encode());
    entries.put(Bytes.utf8(TAKEN), Bytes.ofLong(taken.toEpochMilli()));
    for (int i = 0; i < lacks.size(); i++) {
      entries.put(Bytes.utf8(LACKS + i), Bytes.utf8(lacks.get(i)));
    }
    MemoryBytes sorted = new MemoryBytes();
    sorted.write(entries);
    return sorted.cursor(new byte[0], null, Order.ASCENDING);
  }

  Cursor dataTypeEntries() {
    return new PagingCursor(dataTypes);
  }

  /// A cursor that reads the keys a page at a time. Its current entry is the head of `page`.
  private static final class PagingCursor implements Cursor {
    private final @Nullable StateReader keys;
    private final Deque<Entry> page = new ArrayDeque<>();

    PagingCursor(@Nullable StateReader keys) {
      this.keys = keys;
    }

    @Override
    public boolean next() {
      Entry last = page.poll();
      if (page.isEmpty() && keys != null) {
        KeyRange rest = last == null ? KeyRange.ALL : KeyRange.ALL.after(last.key());
        page.addAll(keys.list(rest, PAGE_ROWS, Order.ASCENDING));
      }
      return !page.isEmpty();
    }

    @Override
    public byte[] key() {
      return page.getFirst().key();
    }

    @Override
    public byte[] value() {
      return page.getFirst().value();
    }

    @Override
    public void close() {}
  }
}

package dev.dcore.io.internal.backup;

import dev.dcore.io.internal.backup.BackupFormat.Section;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;

/// Reads the old backups of releases 0.1 to 0.3. They differ from today's [BackupFormat] in two
/// ways: the store is their only section, and no guard protects a chunk's length.
///
/// The store inside may have an old format too; see `kernel.internal.migration`.
final class BackupFormat1Reader extends BackupFormat.Reader {
  /// What such a backup [lacks][BackupContents#lacks].
  static final String LACKING =
      BackupExtras.lacking(
          "revocations, grants and the replicated data types",
          "it has the format of release 0.3 and earlier, which holds only the store");

  /// A length above this limit may be corrupt, and is accepted only if the file has that many bytes
  /// left.
  private static final int CHUNK_BYTES_MAX = 64 << 20;

  BackupFormat1Reader(DataInputStream in) {
    super(in);
  }

  @Override
  List<Section> sections() {
    return List.of(Section.STORE);
  }

  @Override
  boolean verifyLength(Section section, int length) throws IOException {
    return length <= CHUNK_BYTES_MAX || length <= in.available();
  }
}

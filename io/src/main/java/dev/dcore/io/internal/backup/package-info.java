/// Reads and writes backup files. Start with [BackupFormat], which defines the file layout.
/// [BackupExtras] holds the parts other than the key-value store, and [BackupContents] verifies and
/// summarises a file. [BackupFormat1Reader] reads old backups.
///
/// [RestoreFiles] records a restore in a data directory, so that no node starts there if the
/// restore was interrupted.
///
/// Invariant: this package never writes a cluster key, a token or a private key.
@NullMarked
package dev.dcore.io.internal.backup;

import org.jspecify.annotations.NullMarked;

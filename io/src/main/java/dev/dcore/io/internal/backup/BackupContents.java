package dev.dcore.io.internal.backup;

import dev.dcore.io.internal.backup.BackupFormat.Entries;
import dev.dcore.io.internal.backup.BackupFormat.Section;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.BackupCensus;
import dev.dcore.kernel.internal.protocols.secrets.Revocations;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.replica.StoredState;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.ByteWrites;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Verifies a backup file and summarises its contents: the key-value store, the replicated data
/// types, the access grants and the revocations. It also lists what is missing from the backup.
/// Memory use does not depend on the backup's size.
public final class BackupContents {
  private final StoredState.Reader store = new StoredState.Reader();
  private final BackupCensus dataTypes = new BackupCensus();
  private final List<String> missingParts = new ArrayList<>();
  private Secrets access = Secrets.NONE;
  private @Nullable Instant takenAt;
  private int version;

  private BackupContents() {}

  /// Reads and verifies a backup file.
  ///
  /// @throws IOException if the file is not a complete, intact backup
  public static BackupContents read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in);
    }
  }

  /// Returns whether the backup has keys that gossip shares, and none in a Raft store.
  public boolean hasOnlySharedKeys() {
    StoredState whole = store().whole();
    return dataTypes().sharedKeys() > 0 && !whole.replicated() && whole.keys() == 0;
  }

  /// Like [#read(Path)], but reads a stream to its end.
  public static BackupContents read(InputStream in) throws IOException {
    BackupContents contents = new BackupContents();
    contents.version = BackupFormat.read(in, contents::readChunk).version();
    if (contents.version == BackupFormat.STORE_ONLY) {
      contents.missingParts.add(BackupFormat1Reader.LACKING);
    } else if (contents.dataTypes.isPartial()) {
      contents.missingParts.add(
          BackupExtras.lacking(
              "some of " + BackupExtras.DATA_TYPES_LACKING,
              "its agent was still fetching them from the other members"));
    }
    return contents;
  }

  private void readChunk(Section section, ByteWrites chunk) throws MalformedFrame {
    Entries entries = section == Section.EXTRAS ? this::readExtra : dataTypes::add;
    if (section != Section.STORE) {
      entries.takeAll(chunk);
      return;
    }
    try {
      store.accept(chunk);
    } catch (RuntimeException e) {
      // A valid checksum does not guarantee well-formed content. The store's decoder throws on
      // malformed content, so report that as a damaged backup.
      throw new MalformedFrame("its store is not valid (" + e.getMessage() + ")");
    }
  }

  private void readExtra(byte[] key, byte[] value) throws MalformedFrame {
    String name = new String(key, StandardCharsets.UTF_8);
    if (name.equals(BackupExtras.ACCESS)) {
      access = Secrets.decode(value).forBackup();
    } else if (name.equals(BackupExtras.TAKEN) && value.length == Long.BYTES) {
      takenAt = Instant.ofEpochMilli(Bytes.getLong(value, 0));
    } else if (name.startsWith(BackupExtras.LACKS)) {
      missingParts.add(new String(value, StandardCharsets.UTF_8));
    }
  }

  /// Returns the format: [BackupFormat#STORE_ONLY] or [BackupFormat#COMPLETE].
  public int version() {
    return version;
  }

  /// Returns when the backup was taken, according to the clock of the machine that wrote it.
  /// Returns empty for format 1, which does not record the time.
  public Optional<Instant> taken() {
    return Optional.ofNullable(takenAt);
  }

  public StoredState.Reader store() {
    return store;
  }

  public BackupCensus dataTypes() {
    return dataTypes;
  }

  /// Returns the grants and revocations, which a restore merges into a node's secrets.
  public Secrets access() {
    return access;
  }

  /// Counts the holders (users or services) that have been granted access rights. Entries nested
  /// under a holder's name are metadata, and are not counted.
  public int grants() {
    return (int)
        access.all("access/").keySet().stream().filter(name -> !name.contains("/")).count();
  }

  public int revocations() {
    return new Revocations(access).count();
  }

  /// Returns each missing part with its reason, as a phrase that completes "the backup lacks …".
  public List<String> lacks() {
    return List.copyOf(missingParts);
  }
}

package dev.dcore.adapters.rocksdb;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.persistence.StateBackend;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Registers RocksDB as the state backend `rocksdb`. It reports a corrupt database as
/// [StateFailed], and any other failure to open as an [IOException].
@Internal
public final class RocksBackend implements StateBackend {
  /// Matches RocksDB's error messages for a lost `CURRENT` file or manifest. These errors have no
  /// status code of their own.
  private static final Pattern MISSING =
      Pattern.compile("CURRENT: does not exist|MANIFEST-\\d+: No such file");

  @Override
  public String name() {
    return "rocksdb";
  }

  @Override
  public OrderedBytes open(Path directory) throws IOException {
    PrivateFiles.createDirectories(directory);
    try {
      return RocksBytes.open(directory);
    } catch (IOException e) {
      if (e.getCause() instanceof RocksDBException cause && indicatesCorruption(cause)) {
        throw new StateFailed(String.valueOf(e.getMessage()), e);
      }
      throw e;
    }
  }

  private static boolean indicatesCorruption(RocksDBException cause) {
    return (cause.getStatus() != null && cause.getStatus().getCode() == Status.Code.Corruption)
        || MISSING.matcher(String.valueOf(cause.getMessage())).find();
  }

  /// Returns true for SST files, which RocksDB never changes after it has written them.
  @Override
  public boolean isFinal(Path file) {
    return RocksBytes.isTable(file);
  }
}

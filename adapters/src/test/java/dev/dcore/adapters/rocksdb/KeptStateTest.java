package dev.dcore.adapters.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.io.internal.loop.KeptState;
import dev.dcore.io.persistence.StateBackend;
import dev.dcore.kernel.contracts.OrderedBytesContract;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateFailed;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Needs("linux")
class KeptStateTest extends OrderedBytesContract {
  @TempDir private Path directory;

  @Override
  protected OrderedBytes open() {
    try {
      return KeptState.open(new RocksBackend(), directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aReplacementStateTakesEffectOnceFlushedWithItsProgress() throws IOException {
    write(1);
    bytes.flush();
    bytes.clear();
    write(2);
    bytes.clear();
    write(3);
    bytes.flush();
    reopen();
    assertEquals(List.of("01=01"), dump(bytes));

    bytes.clear();
    write(4);
    bytes.flush();
    write(0);
    bytes.flush();
    reopen();

    assertEquals(List.of("00=00", "04=04"), dump(bytes));
    try (Stream<Path> states = Files.list(directory.resolve(OrderedBytes.DIRECTORY))) {
      assertEquals(1, states.count());
    }
  }

  /// A node clears on its event loop, and flushes on another thread.
  @Test
  void aFlushCreatesTheReplacementAheadOfTheClear() throws IOException {
    write(1);
    assertTrue(bytes.prepareToClear());
    bytes.flush();
    reopen();
    assertEquals(List.of("01=01"), dump(bytes));
    assertTrue(bytes.prepareToClear());
    bytes.flush();
    Path witness = Files.createFile(state("rocksdb.2").resolve("witness"));

    bytes.clear();

    assertTrue(Files.exists(witness));
    write(0);
    bytes.flush();
    reopen();
    assertEquals(List.of("00=00"), dump(bytes));
  }

  /// Otherwise a restart would open the previous state, whose log entries are already deleted.
  @Test
  void aFlushCountsOnlyWhenTheStateBeforeIsGone() throws IOException {
    write(1);
    bytes.flush();
    bytes.clear();
    write(0);
    Path obstacle = state("rocksdb.1.ended").resolve("obstacle");
    Files.createDirectories(obstacle);
    assertThrows(StateFailed.class, bytes::flush);
    assertThrows(StateFailed.class, bytes::flush);

    Files.delete(obstacle);
    bytes.flush();
    reopen();

    assertEquals(List.of("00=00"), dump(bytes));
  }

  @Test
  void unrelatedFilesAreIgnored() throws IOException {
    write(1);
    bytes.flush();
    bytes.close();
    Files.createDirectory(state("rocksdb.0.bak"));
    Files.createFile(state(".DS_Store"));

    bytes = open();

    assertEquals(List.of("01=01"), dump(bytes));
    assertEquals("rocksdb", KeptState.kindIn(directory));
    assertTrue(Files.exists(state("rocksdb.0.bak")));
  }

  @Test
  void aBackendThatDoesNotRunHereLeavesNothing() throws IOException {
    StateBackend broken =
        new StateBackend() {
          @Override
          public String name() {
            return "broken";
          }

          @Override
          public OrderedBytes open(Path home) throws IOException {
            Files.createDirectories(home);
            throw new IOException("it does not run here");
          }
        };
    Path other = directory.resolve("other");

    assertThrows(IOException.class, () -> KeptState.open(broken, other));

    assertEquals("", KeptState.kindIn(other));
  }

  private Path state(String name) {
    return directory.resolve(OrderedBytes.DIRECTORY).resolve(name);
  }

  /// Another thread may still be reading a backup when the node shuts down.
  @Test
  void aSnapshotEndsWithItsState() {
    write(1);
    OrderedView snapshot = bytes.snapshot();
    OrderedView.Cursor cursor = snapshot.cursor(new byte[0], null, OrderedView.Order.ASCENDING);
    StateView backup = new StateStore(bytes).snapshot();

    bytes.close();

    assertThrows(
        IOException.class, () -> BackupFormat.write(backup, OutputStream.nullOutputStream()));
    assertThrows(StateFailed.class, cursor::next);
    assertThrows(StateFailed.class, () -> snapshot.get(new byte[1]));
    cursor.close();
    snapshot.close();
  }

  private void reopen() {
    bytes.close();
    bytes = open();
  }

  private void write(int key) {
    ByteWrites writes = new ByteWrites();
    writes.put(new byte[] {(byte) key}, new byte[] {(byte) key});
    bytes.write(writes);
  }
}

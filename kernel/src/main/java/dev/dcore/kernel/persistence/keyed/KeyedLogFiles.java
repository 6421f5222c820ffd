package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.compaction.CompactionPolicy;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Connects a [KeyedLog] to one directory of a [Disk]. The log does no I/O itself, but emits
/// *effects* that describe what to do. This class executes the effects that are file operations,
/// and forwards the others. It must be used only on the disk's event loop.
@Internal
public final class KeyedLogFiles {
  private static final int OWNER_SHIFT = 32;
  private static final long NUMBER_MASK = (1L << OWNER_SHIFT) - 1;

  /// A file operation in flight. Its `lane` says which of the log's concurrent activities requested
  /// it.
  ///
  /// @param into the buffer to read into, or null if the operation needs none
  private record Request(Lane lane, @Nullable ByteBuffer into) {}

  private final Disk disk;
  private final long owner;
  private final String directory;
  private final KeyedLog log;
  private final Effects<KeyedLogEffect> otherEffects;
  private final Map<Long, Request> inFlight = new TreeMap<>();
  private long operationCount;

  /// @param owner a number that is unique among the users of this disk. It forms the high bits of
  ///   each operation's request id (ticket), so that this log can recognize its completions.
  /// @param directory the log's directory, relative to the data directory
  /// @param otherEffects the receiver of all effects other than file operations
  public KeyedLogFiles(
      Disk disk, int owner, String directory, KeyedLog log, Effects<KeyedLogEffect> otherEffects) {
    this.disk = disk;
    this.owner = owner;
    this.directory = directory;
    this.log = log;
    this.otherEffects = otherEffects;
  }

  public KeyedLog log() {
    return log;
  }

  public void step(long nowNanos, KeyedLogInput input) {
    log.step(nowNanos, input, this::execute);
  }

  /// See [KeyedLog#compact].
  public void compact(long nowNanos, CompactionPolicy policy, long logicalNanos) {
    log.compact(nowNanos, policy, logicalNanos, this::execute);
  }

  private void execute(KeyedLogEffect effect) {
    if (effect instanceof KeyedLogEffect.Operate(Lane lane, FileOperation operation)) {
      submit(lane, operation);
    } else {
      otherEffects.add(effect);
    }
  }

  public void onDisk(long nowNanos, DiskEvent event) {
    Request request =
        Invariant.present(inFlight.remove(event.ticket()), "the completed operation is unknown");
    FileResult result =
        switch (event) {
          case DiskEvent.Read(long _, byte[] bytes) -> new FileResult.Bytes(bytes);
          case DiskEvent.Filled(long _, int count) ->
              new FileResult.Bytes(
                  Arrays.copyOf(
                      Invariant.present(request.into(), "the read has no buffer").array(), count));
          case DiskEvent.Listed(long _, var files) -> new FileResult.Listed(files);
          case DiskEvent.Done _ -> new FileResult.Done();
          case DiskEvent.Failed failed -> new FileResult.Failed(failed.reason());
        };
    step(nowNanos, new KeyedLogInput.Operated(request.lane(), result));
  }

  private void submit(Lane lane, FileOperation operation) {
    operationCount++;
    long ticket = owner << OWNER_SHIFT | (operationCount & NUMBER_MASK);
    ByteBuffer into =
        operation instanceof FileOperation.Read read ? ByteBuffer.allocate(read.length()) : null;
    inFlight.put(ticket, new Request(lane, into));
    switch (operation) {
      case FileOperation.Read(String file, long offset, int _) ->
          disk.read(ticket, path(file), offset, Invariant.present(into, "the read has no buffer"));
      case FileOperation.ReadWhole(String file, int bytesMax) ->
          disk.read(ticket, path(file), bytesMax);
      case FileOperation.Write(String file, long offset, byte[] content) ->
          disk.write(ticket, path(file), offset, content);
      case FileOperation.Sync(String file) -> disk.sync(ticket, path(file));
      case FileOperation.SyncDirectory _ -> disk.syncDirectory(ticket, directory);
      case FileOperation.SyncParent _ -> disk.syncDirectory(ticket, Disk.ROOT);
      case FileOperation.List _ -> disk.list(ticket, directory);
      case FileOperation.Delete(String file) -> disk.delete(ticket, path(file));
    }
  }

  private String path(String file) {
    return directory + "/" + file;
  }
}

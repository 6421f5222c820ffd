package dev.dcore.sim.persistence;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskFile;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.sim.persistence.FileOrdering.Kind;
import dev.dcore.sim.time.EventQueue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements [Disk] for one simulated process, on top of a [SimDisk]. Each operation takes effect
/// when it completes. Every completion is a separate simulation event, so a crash can occur between
/// any two. No completion is delivered after the process has died.
///
/// A *ticket* is the caller's id for an operation, and is returned in the completion. An *ordinal*
/// is the disk's own sequence number for the operation.
final class SimPort implements Disk {
  /// An operation in flight.
  ///
  /// @param names the files that the operation accesses. They determine which other operations it
  ///   must wait for.
  /// @param bytes the length of a write, or 1 for any other operation
  /// @param applyOnCrash a function that applies the given number of the operation's bytes after a
  ///   crash, or null if an interrupted operation has no effect
  private record Pending(List<String> names, int bytes, @Nullable IntConsumer applyOnCrash) {}

  private final SimDisk disk;
  private final SimDirectory names;
  private final EventQueue queue;
  private final FaultInjector faults;
  private final Consumer<DiskEvent> sink;
  private final FileOrdering ordering = new FileOrdering();
  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private boolean closed;

  SimPort(SimDisk disk, EventQueue queue, FaultInjector faults, Consumer<DiskEvent> sink) {
    this.disk = disk;
    this.names = disk.names();
    this.queue = queue;
    this.faults = faults;
    this.sink = sink;
  }

  int operationsInFlight() {
    return pending.size();
  }

  @Override
  public ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes);
  }

  @Override
  public void read(long ticket, String name, int bytesMax) {
    submitReadOrSync(
        Kind.TRANSFER,
        name,
        _ -> {
          SimFile file = names.find(name);
          long length = file == null ? 0 : file.length();
          if (length > bytesMax) {
            return failed(ticket, name, "it has " + length + " bytes, more than " + bytesMax);
          }
          if (file == null ? faults.readFails(name) : unreadable(name, file, 0, length)) {
            return failed(ticket, name, "input/output error");
          }
          byte[] bytes = file == null ? new byte[0] : file.read(0, (int) length);
          return new DiskEvent.Read(ticket, bytes);
        });
  }

  @Override
  public void read(long ticket, String name, long offset, ByteBuffer into) {
    ByteBuffer target = into.duplicate();
    submitReadOrSync(
        Kind.TRANSFER,
        name,
        _ -> {
          SimFile file = names.find(name);
          long available = file == null ? 0 : file.length() - offset;
          int count = (int) Math.clamp(available, 0L, target.remaining());
          if (file == null ? faults.readFails(name) : unreadable(name, file, offset, count)) {
            return failed(ticket, name, "input/output error");
          }
          if (file != null) {
            file.read(offset, count, target);
          }
          return new DiskEvent.Filled(ticket, count);
        });
  }

  @Override
  public void write(long ticket, String name, long offset, ByteBuffer bytes) {
    ByteBuffer source = bytes.duplicate();
    byte[] snapshot = new byte[source.remaining()];
    source.get(snapshot).flip().position(bytes.position());
    long ordinal = disk.nextOrdinal();
    submit(
        ordinal,
        Kind.TRANSFER,
        new Pending(
            List.of(name), snapshot.length, count -> write(ordinal, name, offset, snapshot, count)),
        () -> {
          Invariant.check(
              source.equals(ByteBuffer.wrap(snapshot)),
              "a buffer was modified before its write completed");
          if (faults.writeFails(name)) {
            write(ordinal, name, offset, snapshot, faults.partialWriteBytes(name, snapshot.length));
            return failed(ticket, name, "input/output error");
          }
          long missing = missingBytes(name, offset + snapshot.length);
          int fits = (int) Math.clamp(snapshot.length - missing, 0L, snapshot.length);
          write(ordinal, name, offset, snapshot, fits);
          return missing > 0 ? full(ticket, name) : new DiskEvent.Done(ticket);
        });
  }

  private void write(long ordinal, String name, long offset, byte[] bytes, int count) {
    if (count > 0 || bytes.length == 0) {
      byte[] part = count == bytes.length ? bytes : Arrays.copyOf(bytes, count);
      SimFile file = names.findOrCreate(name);
      file.write(ordinal, offset, part);
      if (count > 0) {
        file.repairSectors(offset / disk.sectorBytes(), (offset + count - 1) / disk.sectorBytes());
      }
    }
  }

  /// Extends a file without writing data. Only the length changes, and a power loss may undo that
  /// change. The inherited [#allocate] calls this method too.
  @Override
  public void reserve(long ticket, String name, long bytes) {
    submitMutation(
        Kind.TRANSFER,
        ticket,
        List.of(name),
        ordinal -> {
          SimFile file = names.findOrCreate(name);
          long missing = missingBytes(name, bytes);
          file.resize(ordinal, Math.max(file.length(), bytes - missing));
          return missing > 0 ? full(ticket, name) : new DiskEvent.Done(ticket);
        });
  }

  @Override
  public void truncate(long ticket, String name, long bytes) {
    submitMutation(
        Kind.BARRIER,
        ticket,
        List.of(name),
        ordinal -> {
          SimFile file = names.find(name);
          if (file != null) {
            file.resize(ordinal, Math.min(file.length(), bytes));
          }
          return new DiskEvent.Done(ticket);
        });
  }

  @Override
  public void rename(long ticket, String from, String to) {
    submitMutation(
        Kind.BARRIER,
        ticket,
        List.of(from, to),
        _ ->
            names.rename(from, to)
                ? new DiskEvent.Done(ticket)
                : failed(ticket, from, "no such file"));
  }

  @Override
  public void delete(long ticket, String name) {
    submitMutation(
        Kind.BARRIER,
        ticket,
        List.of(name),
        _ -> {
          names.delete(name);
          return new DiskEvent.Done(ticket);
        });
  }

  @Override
  public void list(long ticket, String directory) {
    submitReadOrSync(
        Kind.BARRIER,
        orderingKey(directory),
        _ -> {
          if (faults.readFails(directory)) {
            return failed(ticket, directory, "input/output error");
          }
          List<DiskFile> found = new ArrayList<>();
          names
              .visible()
              .forEach(
                  (name, file) -> {
                    if (SimDirectory.directory(name).equals(directory)) {
                      String last = name.substring(name.indexOf('/') + 1);
                      found.add(new DiskFile(last, file.length()));
                    }
                  });
          return new DiskEvent.Listed(ticket, found);
        });
  }

  @Override
  public void sync(long ticket, String name) {
    submitReadOrSync(
        Kind.SYNC,
        name,
        ordinal -> {
          SimFile file = names.find(name);
          if (faults.syncFails(name)) {
            long dropped = file == null ? 0 : file.failSync(ordinal, faults.survivesFailedSync());
            faults.counts().add(DiskFault.CHANGE_DROPPED, dropped);
            return failed(ticket, name, "input/output error");
          }
          if (file == null) {
            return failed(ticket, name, "no such file");
          }
          new SyncRot(disk, faults).sync(file, ordinal);
          return new DiskEvent.Done(ticket);
        });
  }

  @Override
  public void syncDirectory(long ticket, String directory) {
    long upTo = names.serial();
    submitReadOrSync(
        Kind.SYNC,
        orderingKey(directory),
        _ -> {
          if (faults.directorySyncFails(directory)) {
            return failed(ticket, directory, "input/output error");
          }
          if (directory.equals(OrderedBytes.DIRECTORY)) {
            disk.state().flush();
            return new DiskEvent.Done(ticket);
          }
          if (!names.exists(directory)) {
            return failed(ticket, directory, "no such directory");
          }
          names.sync(directory, upTo);
          return new DiskEvent.Done(ticket);
        });
  }

  /// Suppresses all further completions.
  void close() {
    closed = true;
  }

  /// Applies some of the operations that were in flight at a crash. Once an operation is dropped or
  /// torn, no later operation on the same file takes effect.
  ///
  /// @return the number of operations that took effect
  int applySomeInFlight(PowerLoss powerLoss) {
    Set<String> stopped = new TreeSet<>();
    int done = 0;
    for (Pending each : pending.values()) {
      IntConsumer applyOnCrash = each.applyOnCrash();
      if (applyOnCrash != null) {
        boolean possible = each.names().stream().noneMatch(stopped::contains);
        int bytes = possible ? powerLoss.underWay(each.bytes()) : 0;
        if (bytes > 0) {
          applyOnCrash.accept(bytes);
          done++;
        }
        if (bytes < each.bytes()) {
          stopped.addAll(each.names());
        }
      }
    }
    pending.clear();
    return done;
  }

  private interface Work {
    DiskEvent run(long ordinal);
  }

  /// Submits an operation that has no effect if the process crashes before it completes.
  private void submitReadOrSync(Kind kind, String name, Work work) {
    long ordinal = disk.nextOrdinal();
    submit(ordinal, kind, new Pending(List.of(name), 1, null), () -> work.run(ordinal));
  }

  /// Submits an operation that may take effect even if the process crashes before it completes.
  private void submitMutation(Kind kind, long ticket, List<String> files, Work work) {
    long ordinal = disk.nextOrdinal();
    submit(
        ordinal,
        kind,
        new Pending(files, 1, _ -> work.run(ordinal)),
        () ->
            faults.writeFails(files.getFirst())
                ? failed(ticket, files.getFirst(), "input/output error")
                : work.run(ordinal));
  }

  private void submit(long ordinal, Kind kind, Pending operation, Supplier<DiskEvent> work) {
    if (closed) {
      return;
    }
    long begin = queue.nowNanos();
    for (String name : operation.names()) {
      begin = Math.max(begin, ordering.beginNanos(kind, name, queue.nowNanos()));
    }
    long end = disk.endNanos(begin, kind == Kind.SYNC);
    for (String name : operation.names()) {
      ordering.occupy(kind, name, end, queue.nowNanos());
    }
    pending.put(ordinal, operation);
    queue.at(end, () -> complete(ordinal, work));
  }

  private void complete(long ordinal, Supplier<DiskEvent> work) {
    // While the disk hangs, it holds back the completion and runs it later.
    if (!closed && !disk.deferIfHanging(() -> complete(ordinal, work))) {
      pending.remove(ordinal);
      DiskEvent event = work.get();
      disk.onCompleted(event);
      sink.accept(event);
    }
  }

  private boolean unreadable(String name, SimFile file, long offset, long count) {
    boolean readable =
        count == 0
            || file.readable(
                offset / disk.sectorBytes(), (offset + count - 1) / disk.sectorBytes());
    faults.counts().add(DiskFault.READ_FAILED, readable ? 0 : 1);
    return faults.readFails(name) || !readable;
  }

  private long missingBytes(String name, long length) {
    SimFile file = names.find(name);
    long growth = Math.max(0, length - (file == null ? 0 : file.length()));
    return Math.max(0, growth - disk.spaceBytes());
  }

  private DiskEvent full(long ticket, String name) {
    faults.counts().add(DiskFault.FULL);
    return new DiskEvent.Failed(ticket, name + ": no space left on device", true);
  }

  /// Returns the key under which operations on a directory are ordered. It differs from all file
  /// names, so these operations do not wait for those on the directory's files.
  private static String orderingKey(String directory) {
    return directory + "/";
  }

  private static DiskEvent failed(long ticket, String name, String reason) {
    return new DiskEvent.Failed(ticket, (name.isEmpty() ? "." : name) + ": " + reason);
  }
}

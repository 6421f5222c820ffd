package dev.dcore.kernel.internal.storage;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/// Multiplexes one [Disk] among several users. Each user chooses its own tickets (request ids), and
/// receives only the completions of its own operations. Confined to the node's loop.
public final class SharedDisk {
  /// Receives the completions of one user's operations.
  @FunctionalInterface
  public interface User {
    void completed(long nowNanos, DiskEvent event);
  }

  private record Request(User user, long ticket) {}

  private final Disk disk;

  /// The operations in flight, keyed by the ticket that was given to the underlying disk. Each
  /// value records the user and the ticket that the user chose.
  private final Map<Long, Request> inFlight = new LinkedHashMap<>();

  private long lastTicket;

  public SharedDisk(Disk disk) {
    this.disk = disk;
  }

  /// Returns a user's view of the disk.
  public Disk of(User user) {
    return of(user, "");
  }

  /// Returns a user's view of the disk that adds a prefix to every file and subdirectory name.
  public Disk of(User user, String prefix) {
    return new View(user, prefix);
  }

  /// Returns whether no operation is in flight.
  public boolean isIdle() {
    return inFlight.isEmpty();
  }

  /// Routes a completion of the underlying disk to its user.
  public void completed(long nowNanos, DiskEvent event) {
    Request request =
        Invariant.present(inFlight.remove(event.ticket()), "the completed operation is unknown");
    request.user().completed(nowNanos, event.withTicket(request.ticket()));
  }

  private final class View implements Disk {
    private final User user;
    private final String prefix;

    View(User user, String prefix) {
      this.user = user;
      this.prefix = prefix;
    }

    private String withPrefix(String name) {
      return name.equals(ROOT) ? ROOT : prefix + name;
    }

    // Records a new operation of this user, and allocates its ticket for the underlying disk.
    private long register(long userTicket) {
      inFlight.put(++lastTicket, new Request(user, userTicket));
      return lastTicket;
    }

    @Override
    public ByteBuffer buffer(int bytes) {
      return disk.buffer(bytes);
    }

    @Override
    public void read(long ticket, String file, int bytesMax) {
      disk.read(register(ticket), withPrefix(file), bytesMax);
    }

    @Override
    public void read(long ticket, String file, long offset, ByteBuffer into) {
      disk.read(register(ticket), withPrefix(file), offset, into);
    }

    @Override
    public void write(long ticket, String file, long offset, ByteBuffer bytes) {
      disk.write(register(ticket), withPrefix(file), offset, bytes);
    }

    @Override
    public void reserve(long ticket, String file, long bytes) {
      disk.reserve(register(ticket), withPrefix(file), bytes);
    }

    @Override
    public void allocate(long ticket, String file, long bytes) {
      disk.allocate(register(ticket), withPrefix(file), bytes);
    }

    @Override
    public void truncate(long ticket, String file, long bytes) {
      disk.truncate(register(ticket), withPrefix(file), bytes);
    }

    @Override
    public void rename(long ticket, String from, String to) {
      disk.rename(register(ticket), withPrefix(from), withPrefix(to));
    }

    @Override
    public void delete(long ticket, String file) {
      disk.delete(register(ticket), withPrefix(file));
    }

    @Override
    public void list(long ticket, String directory) {
      disk.list(register(ticket), withPrefix(directory));
    }

    @Override
    public void sync(long ticket, String file) {
      disk.sync(register(ticket), withPrefix(file));
    }

    @Override
    public void syncDirectory(long ticket, String directory) {
      disk.syncDirectory(register(ticket), withPrefix(directory));
    }
  }
}

package dev.dcore.sim.files;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;
import static java.nio.file.StandardWatchEventKinds.OVERFLOW;

import dev.dcore.sim.threads.OpenDescriptors;
import dev.dcore.sim.threads.Order;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reports the changes of simulated directories as the JDK does with inotify, but without delay.
final class SimWatchService implements WatchService {
  /// The JDK's limit for the pending events of a key.
  private static final int EVENTS_MAX = 512;

  private static final List<WatchEvent.Kind<?>> KINDS =
      List.of(ENTRY_CREATE, ENTRY_DELETE, ENTRY_MODIFY, OVERFLOW);

  private final @Nullable DiskUser owner;
  private final OpenDescriptors.Descriptor descriptor = OpenDescriptors.open();

  private final BlockingQueue<WatchKey> signalled = new LinkedBlockingQueue<>();

  /// A dummy key that is queued when the service is closed, to wake a waiting thread.
  private final Key wakeUp = new Key(Path.of(""), List.of());

  private boolean closed;

  private record Event<T>(WatchEvent.Kind<T> kind, @Nullable T context, int count)
      implements WatchEvent<T> {
    Event<T> repeated() {
      return new Event<>(kind, context, count + 1);
    }
  }

  SimWatchService(@Nullable DiskUser owner) {
    this.owner = owner;
  }

  WatchKey register(
      Path path, Metadata directory, WatchEvent.Kind<?>[] events, WatchEvent.Modifier[] modifiers) {
    List<WatchEvent.Kind<?>> kinds = List.of(events);
    if (!KINDS.containsAll(kinds)) {
      throw new UnsupportedOperationException("Event kind not supported");
    } else if (kinds.stream().allMatch(OVERFLOW::equals)) {
      throw new IllegalArgumentException("No events to register");
    } else if (!Stream.of(modifiers).allMatch(each -> each.name().matches("HIGH|MEDIUM|LOW"))) {
      throw new UnsupportedOperationException("Modifier not supported");
    }
    requireOpen();
    directory.watches.removeIf(each -> !each.isValid());
    for (Key known : directory.watches) {
      if (equals(known.service())) {
        known.kinds = kinds;
        return known;
      }
    }
    Key key = new Key(path, kinds);
    directory.watches.add(key);
    return key;
  }

  @Override
  public @Nullable WatchKey poll() {
    return unlessClosed(signalled.poll());
  }

  @Override
  public @Nullable WatchKey poll(long timeout, TimeUnit unit) throws InterruptedException {
    requireOpen();
    return unlessClosed(signalled.poll(timeout, unit));
  }

  @Override
  public WatchKey take() throws InterruptedException {
    requireOpen();
    return Objects.requireNonNull(unlessClosed(signalled.take()));
  }

  @Override
  public void close() {
    closed = true;
    descriptor.close();
    signalled.add(wakeUp);
  }

  private @Nullable WatchKey unlessClosed(@Nullable WatchKey taken) {
    if (closed) {
      signalled.add(wakeUp); // Wake the next waiting thread too.
    }
    requireOpen();
    return taken;
  }

  private void requireOpen() {
    if (closed) {
      throw new ClosedWatchServiceException();
    }
  }

  /// The watch on one directory. It becomes invalid when the owning process ends.
  final class Key implements WatchKey {
    private final Path path;
    private final List<Event<?>> events = new ArrayList<>();
    private List<WatchEvent.Kind<?>> kinds;
    private boolean ready = true;
    private boolean cancelled;

    private Key(Path path, List<WatchEvent.Kind<?>> kinds) {
      this.path = path;
      this.kinds = kinds;
    }

    private SimWatchService service() {
      return SimWatchService.this;
    }

    void onEvent(WatchEvent.Kind<Path> kind, String name) {
      if (!isValid() || !kinds.contains(kind)) {
        return;
      }
      Path entry = path.getFileSystem().getPath(name);
      int repeated = indexOfRepeated(kind, entry);
      if (repeated >= 0) {
        events.set(repeated, events.get(repeated).repeated());
      } else if (events.size() < EVENTS_MAX) {
        events.add(new Event<>(kind, entry, 1));
      } else {
        events.clear();
        events.add(new Event<>(OVERFLOW, null, 1));
      }
      signal();
    }

    /// Returns the index of the pending event into which a new event can be merged, or -1 if there
    /// is none. Normally only the last event is considered. A modification can also be merged into
    /// the last event for the same file.
    private int indexOfRepeated(WatchEvent.Kind<Path> kind, Path entry) {
      for (int i = events.size() - 1; i >= 0; i--) {
        Event<?> earlier = events.get(i);
        boolean sameEntry = entry.equals(earlier.context());
        if (OVERFLOW.equals(earlier.kind()) || (sameEntry && kind.equals(earlier.kind()))) {
          return i;
        } else if (sameEntry || !kind.equals(ENTRY_MODIFY)) {
          break;
        }
      }
      return -1;
    }

    void onDirectoryDeleted() {
      signal();
      cancel();
    }

    private void signal() {
      if (ready && isValid()) {
        ready = false;
        signalled.add(this);
      }
    }

    @Override
    public boolean isValid() {
      return !cancelled && !closed && (owner == null || owner.isAlive());
    }

    @Override
    public List<WatchEvent<?>> pollEvents() {
      Order.acquire(Order.FILES);
      List<WatchEvent<?>> pending = new ArrayList<>(events);
      events.clear();
      return pending;
    }

    @Override
    public boolean reset() {
      ready = true;
      if (!events.isEmpty()) {
        signal();
      }
      return isValid();
    }

    @Override
    public void cancel() {
      cancelled = true;
    }

    @Override
    public Path watchable() {
      return path;
    }
  }
}

package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Provides locks, elections and other coordination primitives on any linearizable key-value store.
/// Thread-safe.
///
/// ```java
/// try (Grant grant = store.lock("backup").acquire(Duration.ofSeconds(5))) {
///   keys.put("last-backup", name); // Takes effect only while the lock is held.
/// }
/// ```
///
/// Everything that a program holds is tied to its session, a lease that is renewed automatically.
/// If the program dies, the lease expires and the next contender takes over.
///
/// This object is also the [Registry] of the programs that announce themselves in the store.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public class LinearizableStore implements Registry, AutoCloseable {
  /// The default time to live of a session. When a program dies, its locks and other grants are
  /// released after this time. The value is long enough for a session to survive a leader failover
  /// and most process pauses.
  public static final Duration LEASE = Duration.ofSeconds(10);

  /// The state that all primitives of one program share.
  ///
  /// @param holder this program's name
  private record Program(SessionLoop loop, Counters counters, String holder, Registry programs) {}

  /// Null in a test fake, which must override the methods that use this field.
  private final @Nullable Program program;

  /// The registries through which this program has joined groups, indexed by the group's key
  /// prefix.
  private final Map<String, StoreRegistry> announcers = new ConcurrentHashMap<>();

  /// Whether this object has a single owner, is shared by several users, or is closed. [#close] has
  /// no effect while it is shared.
  private enum Ownership {
    EXCLUSIVE,
    SHARED,
    CLOSED
  }

  private final AtomicReference<Ownership> ownership = new AtomicReference<>(Ownership.EXCLUSIVE);

  /// @param store the underlying store. Its owner must close it after closing this object
  /// @param name this program's unique name, which other programs see
  /// @param lease the session's time to live. If this program dies, its grants are released after
  ///   this time
  public LinearizableStore(KvStore store, String name, Duration lease) {
    SessionLoop loop = new SessionLoop(store, lease);
    Registry programs =
        new StoreRegistry(loop, Names.prefix("group", "programs"), name, announcers);
    program =
        new Program(
            loop, new Counters(new FencedStore(loop.store(), loop.holders())), name, programs);
  }

  /// Uses the default session lease, [#LEASE].
  public LinearizableStore(KvStore store, String name) {
    this(store, name, LEASE);
  }

  /// Creates an instance without a store, so that a test can subclass it as a fake. Closing it
  /// works, but the other methods throw `IllegalStateException` unless the subclass overrides them.
  protected LinearizableStore() {
    program = null;
  }

  private Program program() {
    if (program == null) {
      throw new IllegalStateException(getClass().getName() + " does not override this method");
    }
    return program;
  }

  /// Returns the underlying key-value store, with its transactions, leases and watches.
  public KvStore store() {
    return new FencedStore(program().loop.store(), program().loop.holders());
  }

  /// Returns an exclusive lock, which excludes both other holders and readers.
  ///
  /// @param name 1 to 200 characters, like the names of all other primitives
  public Lock lock(String name) {
    String prefix = Names.prefix("lock", name);
    return newQueueLock(name, LockQueue.ofWriters(prefix));
  }

  /// Returns the shared side of the lock with this name. Several readers can hold it concurrently.
  public Lock readLock(String name) {
    String prefix = Names.prefix("lock", name);
    return newQueueLock(name, LockQueue.ofReaders(prefix, 0));
  }

  /// Returns [#readLock] and [#lock] with this name as the JDK's `ReadWriteLock`.
  public FencedReadWriteLock readWriteLock(String name) {
    FencedLock read = readLock(name).asJavaLock();
    FencedLock write = lock(name).asJavaLock();
    return new FencedReadWriteLock() {
      @Override
      public FencedLock readLock() {
        return read;
      }

      @Override
      public FencedLock writeLock() {
        return write;
      }
    };
  }

  /// Returns a semaphore that `permits` contenders can hold at a time. It is independent of the
  /// lock with the same name.
  ///
  /// @param permits 1 to 500, the same number in all programs
  public Lock semaphore(String name, int permits) {
    if (permits < 1 || permits > 500) {
      throw new IllegalArgumentException("a semaphore must have 1 to 500 permits, not " + permits);
    }
    LockQueue queue = LockQueue.ofPermits(Names.prefix("permits", name), permits);
    SemaphoreGate gate = new SemaphoreGate(program().loop, name, program().holder, queue);
    return new StoreLock(program().loop, name, program().holder, queue, gate);
  }

  private StoreLock newQueueLock(String name, LockQueue queue) {
    return new StoreLock(program().loop, name, program().holder, queue, null);
  }

  /// Returns the election with this name, without entering it. It is independent of the lock with
  /// the same name.
  public Election election(String name) {
    String prefix = Names.prefix("election", name);
    Lock candidates = newQueueLock(name, new LockQueue(prefix, prefix, prefix, 1));
    return new Election() {
      @Override
      public Lock lock() {
        return candidates;
      }
    };
  }

  /// Returns a shared lock that prevents the election from having a leader while the lock is held.
  /// The lock is granted once all earlier candidates have left the election. Later candidates wait
  /// until all holders have released it.
  ///
  /// @hidden
  @Internal
  public Lock vacancy(String election) {
    return newQueueLock(election, LockQueue.ofVacancy(Names.prefix("election", election)));
  }

  /// Returns a barrier.
  ///
  /// @param parties the number of programs that the barrier waits for
  public Barrier barrier(String name, int parties) {
    if (parties < 1) {
      throw new IllegalArgumentException("a barrier needs at least one party");
    }
    return new StoreBarrier(program().loop, Names.prefix("barrier", name), parties);
  }

  /// Returns the counter with this name. Its value outlives the programs that use it.
  public Counter counter(String name) {
    String key = Names.prefix("counter", name);
    return program().counters.new Handle(key.substring(0, key.length() - 1));
  }

  /// Returns the registry of a named group of programs, such as the workers of one kind.
  public Registry group(String name) {
    return new StoreRegistry(
        program().loop, Names.prefix("group", name), program().holder, announcers);
  }

  /// Starts a control loop that lists the keys in a range, watches them for changes, and passes
  /// them to the given [Duty]. The loop runs until the returned object is closed.
  ///
  /// @param range a range that covers all keys that `duty` depends on
  /// @hidden
  @Internal
  public Control control(KeyRange range, Duty duty) {
    Control control = new Control(program().loop, range, duty);
    control.begin();
    return control;
  }

  @Override
  public void announce(Map<String, String> tags) throws KvStoreFailed, InterruptedException {
    program().programs.announce(tags);
  }

  @Override
  public void withdraw() throws KvStoreFailed, InterruptedException {
    program().programs.withdraw();
  }

  @Override
  public List<Participant> participants() throws KvStoreFailed, InterruptedException {
    return program().programs.participants();
  }

  @Override
  public Optional<Participant> leaderHint() throws KvStoreFailed, InterruptedException {
    return program().programs.leaderHint();
  }

  @Override
  public Runnable subscribe(Consumer<List<Participant>> listener) {
    return program().programs.subscribe(listener);
  }

  /// Returns whether this handle has been closed and accepts no more calls.
  public boolean isClosed() {
    return program == null ? ownership.get() == Ownership.CLOSED : program.loop.isClosed();
  }

  /// Stops without notifying the store, as if the program had crashed. For tests and emergencies.
  ///
  /// @hidden
  @Internal
  public void abandon() {
    program().loop.abandon();
  }

  /// Marks this object as shared by several users. From then on [#close] has no effect, and only
  /// [#closeForAll] closes the object. Reference counting would not work, because a user may call
  /// [#close] twice.
  ///
  /// @return false if this object is already closed
  /// @hidden
  @Internal
  public boolean share() {
    return !isClosed()
        && ownership.compareAndExchange(Ownership.EXCLUSIVE, Ownership.SHARED) != Ownership.CLOSED;
  }

  /// Releases everything that this program holds, unless this object is [shared][#share].
  @Override
  public void close() {
    if (ownership.compareAndExchange(Ownership.EXCLUSIVE, Ownership.CLOSED) != Ownership.SHARED) {
      closeForAll();
    }
  }

  /// Releases everything that this program holds, even if this object is shared.
  ///
  /// @hidden
  @Internal
  public void closeForAll() {
    if (program != null) {
      program.loop.close();
    }
  }
}

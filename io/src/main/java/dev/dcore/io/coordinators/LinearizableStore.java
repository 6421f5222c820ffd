package dev.dcore.io.coordinators;

import dev.dcore.kernel.coordinators.Duty;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// Locks, elections and the like, on any store of keys and values that is linearizable.
/// Thread-safe.
///
/// ```java
/// try (Grant grant = store.lock("backup").acquire(Duration.ofSeconds(5))) {
///   storage.write(data, grant.fencingToken());
/// }
/// ```
///
/// All that a program holds goes with its session: a lease that is kept alive. When the program
/// dies, the next one gets it after the time of the lease.
public final class LinearizableStore implements Registry, AutoCloseable {
  /// Time after which others get what a dead program held: longer than a change of leaders and than
  /// most pauses of a program.
  public static final Duration LEASE = Duration.ofSeconds(10);

  private final SessionLoop loop;
  private final Additions additions;
  private final String name;
  private final Map<String, StoreRegistry> announcers = new ConcurrentHashMap<>();
  private final Registry programs;

  private enum Use {
    SOLE,
    SHARED,
    ENDED
  }

  private final AtomicReference<Use> use = new AtomicReference<>(Use.SOLE);

  /// @param store closed by its owner, after this
  /// @param name of this program, which others see; unlike that of any other
  /// @param lease time after which the store lets others in when this program has died
  public LinearizableStore(KvStore store, String name, Duration lease) {
    this.loop = new SessionLoop(store, lease);
    this.additions = new Additions(store);
    this.name = name;
    this.programs = group("programs");
  }

  /// With [#LEASE].
  public LinearizableStore(KvStore store, String name) {
    this(store, name, LEASE);
  }

  /// The keys and values themselves, with transactions, leases and watches.
  public KvStore store() {
    return loop.store();
  }

  /// One holder at a time, and no reader beside it.
  ///
  /// @param name 1 to 200 characters, as for all below
  public Lock lock(String name) {
    String prefix = Names.prefix("lock", name);
    return new Lock(loop, name, this.name, new Lock.Queue(prefix + "w/", prefix, prefix, 1), null);
  }

  /// The same lock for those that only read: they hold it beside each other.
  public Lock readLock(String name) {
    String prefix = Names.prefix("lock", name);
    return new Lock(
        loop, name, this.name, new Lock.Queue(prefix + "r/", prefix + "w/", prefix, 1), null);
  }

  /// So many hold it at a time. It has nothing to do with the lock of the same name.
  ///
  /// @param permits 1 to 500, the same number in all programs
  public Lock semaphore(String name, int permits) {
    if (permits < 1 || permits > 500) {
      throw new IllegalArgumentException("a semaphore has 1 to 500 permits, not " + permits);
    }
    String prefix = Names.prefix("permits", name);
    return new Lock(
        loop,
        name,
        this.name,
        new Lock.Queue(prefix + permits + Lock.OF_PERMITS, prefix, prefix, permits),
        alone("gate", name));
  }

  private Lock alone(String kind, String name) {
    String prefix = Names.prefix(kind, name);
    return new Lock(loop, name, this.name, new Lock.Queue(prefix, prefix, prefix, 1), null);
  }

  public Election election(String name) {
    return new Election(alone("election", name));
  }

  /// @param parties number of programs that it waits for
  public Barrier barrier(String name, int parties) {
    if (parties < 1) {
      throw new IllegalArgumentException("a barrier waits for at least one program");
    }
    return new Barrier(loop, Names.prefix("barrier", name), parties);
  }

  public Counter counter(String name) {
    String key = Names.prefix("counter", name);
    return new Counter(loop.store(), additions, key.substring(0, key.length() - 1));
  }

  /// Programs that take part in something, such as the workers of one kind.
  public Registry group(String name) {
    return new StoreRegistry(loop, Names.prefix("group", name), this.name, announcers);
  }

  /// Does a duty on keys that programs share, until it is closed.
  ///
  /// @param range all keys that it depends on
  public Control control(KeyRange range, Duty duty) {
    Control control = new Control(loop, range, duty);
    control.begin();
    return control;
  }

  @Override
  public void announce(Map<String, String> tags) throws KvStoreFailed, InterruptedException {
    programs.announce(tags);
  }

  @Override
  public List<Participant> participants() throws KvStoreFailed, InterruptedException {
    return programs.participants();
  }

  @Override
  public Optional<Participant> leaderHint() throws KvStoreFailed, InterruptedException {
    return programs.leaderHint();
  }

  @Override
  public Runnable subscribe(Consumer<List<Participant>> listener) {
    return programs.subscribe(listener);
  }

  public boolean isClosed() {
    return loop.isClosed();
  }

  /// Stops without telling the store, as a program that has crashed. For tests and emergencies.
  public void abandon() {
    loop.abandon();
  }

  /// Adds a user. From then on only [#closeForAll] ends it: calls of [#close] cannot be counted,
  /// since one user that closes twice looks like two users.
  ///
  /// @return false when it is closed already
  public boolean share() {
    return !isClosed() && use.compareAndExchange(Use.SOLE, Use.SHARED) != Use.ENDED;
  }

  /// Lets go of all that this program holds, unless it has been [shared][#share].
  @Override
  public void close() {
    if (use.compareAndExchange(Use.SOLE, Use.ENDED) != Use.SHARED) {
      closeForAll();
    }
  }

  /// Lets go of all that this program holds, whoever else uses it.
  public void closeForAll() {
    loop.close();
  }
}

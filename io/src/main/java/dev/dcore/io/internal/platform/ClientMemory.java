package dev.dcore.io.internal.platform;

import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the memory that a process holds on behalf of its clients, and keeps it within the
/// [MemoryBudget].
///
/// The budget sets aside some memory for clients and some for the replicated state. Client memory
/// is divided into categories ([Use]). Each category has a guaranteed share, so none can starve
/// another. A category can also borrow *spare* memory, which is set aside for the state but
/// currently unused. The state has priority: when it grows, the newest watches and connections that
/// hold borrowed memory are evicted. Thread-safe.
public final class ClientMemory {
  /// A category of client memory.
  public enum Use {
    /// Streams of events over HTTP, and etcd's watches.
    WATCHES(5),
    /// Connections from etcd clients, including their open calls, and connections from the Java
    /// client.
    SESSIONS(2),
    /// Other HTTP connections. Idle ones are evicted to make room for health checks and commands.
    CONNECTIONS(2),
    /// Large HTTP requests, until their responses are built.
    REQUESTS(2),
    /// Large HTTP responses, until their clients have read them.
    RESPONSES(1),
    /// Medium-sized HTTP responses, such as metrics. They have their own account so that they do
    /// not wait behind large responses.
    REPORTS(1),
    /// Large calls of the Java client, and their replies.
    CALLS(1),
    /// Requests and responses of etcd's API.
    ETCD(2);

    /// This category's guaranteed memory, in sixteenths of the total for clients.
    private final int sixteenths;

    Use(int sixteenths) {
      this.sixteenths = sixteenths;
    }
  }

  /// The advice at the end of an error message about a lack of memory.
  public static final String ADVICE =
      "close other watches or connections, delete data, or give the agent more --memory";

  /// The categories whose claims are long-lived and can be evicted, in order of eviction.
  private static final List<Use> EVICTABLE = List.of(Use.WATCHES, Use.SESSIONS, Use.CONNECTIONS);

  private static final Use[] USES = Use.values();

  /// Changes in the state's size below this threshold are ignored, to avoid taking the lock.
  private static final long STATE_STEP_BYTES = 64 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

  private final long clientBytes;
  private final long stateBytesMax;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition released = lock.newCondition();

  // Guarded by the lock.
  private final Map<Use, Account> accounts = new EnumMap<>(Use.class);
  private long stateBytes;

  private static final class Account {
    final SequencedSet<Claim> evictable = new LinkedHashSet<>();
    long held;
  }

  public ClientMemory(MemoryBudget budget) {
    this.clientBytes = budget.clientBytes();
    this.stateBytesMax = budget.stateBytes();
    for (Use use : USES) {
      accounts.put(use, new Account());
    }
  }

  /// Returns the instance for the calling thread's process, which may be simulated.
  public static ClientMemory current() {
    return Platform.current().clientMemory();
  }

  /// Returns an empty reservation for messages in flight. Such a reservation is short-lived, and is
  /// never evicted.
  public Claim claim(Use use) {
    return new Claim(use, null);
  }

  /// Returns an empty claim for a long-lived watch or connection.
  ///
  /// @param evict a callback that closes the watch or connection. It is called at most once, on any
  ///   thread, and must not block
  public Claim claim(Use use, Runnable evict) {
    return new Claim(use, evict);
  }

  /// Returns a gauge by which one part of the replicated state reports its size.
  public StateGauge stateGauge() {
    return new StateGauge();
  }

  public long heldBytes(Use use) {
    lock.lock();
    try {
      return account(use).held;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the current limit for a category: its guaranteed memory, plus the spare memory that
  /// other categories have not borrowed.
  public long bytesMax(Use use) {
    lock.lock();
    try {
      long spare = stateBytesMax - stateBytes;
      for (Use other : USES) {
        spare -= other == use ? 0 : borrowedBytes(other);
      }
      return guaranteedBytes(use) + Math.max(0, spare);
    } finally {
      lock.unlock();
    }
  }

  private Account account(Use use) {
    return Objects.requireNonNull(accounts.get(use));
  }

  private long guaranteedBytes(Use use) {
    return clientBytes / 16 * use.sixteenths;
  }

  private long borrowedBytes(Use use) {
    return Math.max(0, account(use).held - guaranteedBytes(use));
  }

  /// A memory reservation for one watch, connection or message, or for several that are released
  /// together.
  public final class Claim implements AutoCloseable {
    private final Use use;
    private final @Nullable Runnable evict;

    // Guarded by the lock.
    private long bytes;
    private boolean closed;

    private Claim(Use use, @Nullable Runnable evict) {
      this.use = use;
      this.evict = evict;
    }

    /// Reserves more memory if there is room, and returns whether it did. A message is always
    /// admitted if its [Use] holds no other memory. Otherwise a very large message could never be
    /// admitted.
    public boolean tryAdd(long extraBytes) {
      lock.lock();
      try {
        long heldByUse = account(use).held;
        boolean fits =
            !closed
                && ((evict == null && heldByUse == 0) || heldByUse + extraBytes <= bytesMax(use));
        if (fits) {
          add(extraBytes);
        }
        return fits;
      } finally {
        lock.unlock();
      }
    }

    /// Like [#tryAdd(long)], but waits for others to release memory.
    public boolean tryAdd(long extraBytes, Duration wait) throws InterruptedException {
      long nanos = wait.toNanos();
      lock.lock();
      try {
        while (!tryAdd(extraBytes)) {
          if (nanos <= 0) {
            return false;
          }
          nanos = released.awaitNanos(nanos);
        }
        return true;
      } finally {
        lock.unlock();
      }
    }

    /// Adds memory to the claim without checking the limit, because the memory is already in use.
    /// Does nothing once the claim is closed or evicted.
    ///
    /// @param extraBytes the number of bytes to add, or a negative number to release memory
    public void add(long extraBytes) {
      lock.lock();
      try {
        if (closed) {
          return;
        }
        bytes += extraBytes;
        account(use).held += extraBytes;
        if (evict != null && bytes == 0) {
          account(use).evictable.remove(this);
        } else if (evict != null) {
          account(use).evictable.add(this);
        }
        if (extraBytes < 0) {
          released.signalAll();
        }
      } finally {
        lock.unlock();
      }
    }

    /// Releases all of this claim's memory permanently.
    @Override
    public void close() {
      lock.lock();
      try {
        add(-bytes);
        closed = true;
      } finally {
        lock.unlock();
      }
    }
  }

  /// The size of one part of the replicated state.
  public final class StateGauge implements AutoCloseable {
    // Written under the lock.
    private volatile long bytes;
    private boolean closed;

    private StateGauge() {}

    /// Reports the size, and evicts the clients whose memory the state now needs.
    ///
    /// @param size the size in bytes, or `Long.MAX_VALUE` if it is unknown. In that case clients
    ///   cannot borrow any memory
    public void set(long size) {
      long next = Math.min(size, stateBytesMax);
      if (Math.abs(next - bytes) < STATE_STEP_BYTES) {
        return;
      }
      List<Runnable> evictions = update(next, false);
      if (!evictions.isEmpty()) {
        LOG.info("Closing {} clients, because the state needs their memory", evictions.size());
        evictions.forEach(Runnable::run);
      }
    }

    @Override
    public void close() {
      update(0, true).forEach(Runnable::run);
    }

    private List<Runnable> update(long next, boolean closing) {
      lock.lock();
      try {
        if (!closed) {
          closed = closing;
          stateBytes += next - bytes;
          bytes = next;
          released.signalAll();
        }
        return takeExcess();
      } finally {
        lock.unlock();
      }
    }
  }

  /// Closes long-lived claims until the remaining ones borrow no more than the spare memory.
  /// Returns the eviction callbacks of the closed claims.
  private List<Runnable> takeExcess() {
    List<Runnable> evictions = new ArrayList<>();
    long spare = Math.max(0, stateBytesMax - stateBytes);
    for (Use use : EVICTABLE) {
      SequencedSet<Claim> claims = account(use).evictable;
      while (!claims.isEmpty()
          && borrowedBytes(use) > 0
          && EVICTABLE.stream().mapToLong(this::borrowedBytes).sum() > spare) {
        Claim newest = claims.getLast();
        newest.close();
        evictions.add(Objects.requireNonNull(newest.evict));
      }
    }
    return evictions;
  }
}

package dev.dcore.node.internal.members.aggregates;

import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.aggregation.Aggregation;
import dev.dcore.kernel.internal.protocols.aggregation.Summary;
import dev.dcore.kernel.internal.protocols.aggregation.Table;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.node.Aggregate;
import dev.dcore.node.Dcore;
import dev.dcore.node.MemberAggregates;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements [MemberAggregates]: publishes this member's numbers, and reads the cluster-wide
/// statistics. Each publication is sampled on its own thread, so a supplier that blocks delays no
/// other publication. Thread-safe.
public final class LocalAggregates extends MemberAggregates {
  private static final Logger LOG = LoggerFactory.getLogger(LocalAggregates.class);

  /// Maximum number of aggregate names that one team may use. A *team* is a caller whose access
  /// rights are limited to certain name prefixes.
  private static final int TEAM_NAMES_MAX = Table.NAMES_MAX / 4;

  /// How long a read waits for this member to join.
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(2);

  /// The identity used when the embedding program publishes directly, without the admin API.
  private static final Pass LOCAL_CALLER = Pass.lasting("this member", Role.OPERATE);

  private final NodeContext context;

  // Guarded by this.
  private final Map<String, Publication> publications = new TreeMap<>();

  LocalAggregates(NodeContext context) {
    this.context = context;
  }

  @Override
  public SortedMap<String, Aggregate> all() throws DcoreException, InterruptedException {
    return results().all();
  }

  @Override
  public Optional<Aggregate> get(String name) throws DcoreException, InterruptedException {
    return results().get(name);
  }

  @Override
  public SortedMap<String, Aggregate> byTag(String name, String tag)
      throws DcoreException, InterruptedException {
    return results().byTag(name, tag);
  }

  Results results() throws DcoreException, InterruptedException {
    if (context.phase().compareTo(Phase.UP) < 0 && !context.isStopped()) {
      try {
        context.awaitUp(JOIN_TIMEOUT);
      } catch (NodeFailed e) {
        throw new DcoreException(
            ErrorCode.UNAVAILABLE,
            context.name()
                + " has not yet joined the cluster: retry, or check that it reaches its seeds",
            e);
      }
    }
    // A member that has just joined must first load what the other members have published.
    var _ = Dcore.await(context.ask(new Aggregation.Load()));
    return new Results(Dcore.await(context.ask(new Aggregation.Read())));
  }

  @Override
  public Subscription publish(String name, DoubleSupplier value) {
    Objects.requireNonNull(value, "the supplier is null");
    return publish(name, () -> Summary.of(value.getAsDouble()), null, LOCAL_CALLER);
  }

  @Override
  public Histogram histogram(String name, Duration window) {
    SlidingWindow values = new SlidingWindow(window, context.scheduler()::nanoTime);
    Subscription publication = publish(name, values::summary, null, LOCAL_CALLER);
    return new Histogram() {
      @Override
      public void accept(double value) {
        values.record(value);
      }

      @Override
      public void close() {
        publication.close();
      }
    };
  }

  /// Starts publishing samples under a name, replacing this member's earlier publication of that
  /// name.
  ///
  /// @param ttl how long to publish, or null to publish until the subscription is closed
  /// @param caller the publisher's identity. The publication ends when its access is revoked or
  ///   expires
  Subscription publish(String name, Supplier<Summary> source, @Nullable Duration ttl, Pass caller) {
    var _ = Results.requireName(name);
    Set<String> names = new TreeSet<>();
    try {
      var _ = context.ask(new Aggregation.Load()).join();
      names.addAll(context.ask(new Aggregation.Read()).join().series().keySet());
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException stopped ? stopped : e;
    }
    Publication publication = new Publication(name, source, ttl, caller);
    synchronized (this) {
      context.orderlyStop().requireRunning();
      names.addAll(publications.keySet());
      if (!names.contains(name)) {
        checkNameLimits(names, caller);
      }
      Publication replaced = publications.put(name, publication);
      if (replaced != null) {
        replaced.close();
      }
    }
    context.scheduler().start("dcore-aggregate", publication::run);
    return publication;
  }

  private static void checkNameLimits(Set<String> names, Pass caller) {
    if (names.size() >= Table.NAMES_MAX) {
      throw new TooManyNames("the cluster", names.size());
    }
    Rights rights = caller.rights();
    long teamNames =
        names.stream().filter(it -> rights.allows(Action.WRITE, Kind.AGGREGATES, it)).count();
    if (teamNames >= TEAM_NAMES_MAX && !rights.allowsAll(Action.WRITE)) {
      throw new TooManyNames(caller.name(), teamNames);
    }
  }

  synchronized boolean publishes(String name) {
    return publications.containsKey(name);
  }

  /// Stops publishing a name, and returns whether this member was publishing it.
  synchronized boolean withdraw(String name) {
    Publication publication = publications.get(Results.requireName(name));
    if (publication != null) {
      publication.close();
    }
    return publication != null;
  }

  synchronized void withdrawAll() {
    List.copyOf(publications.values()).forEach(Publication::close);
  }

  /// Thrown when a new name would exceed the cluster's limit or [#TEAM_NAMES_MAX].
  static final class TooManyNames extends IllegalStateException {
    private static final long serialVersionUID = 1;

    TooManyNames(String owner, long names) {
      super(owner + " already has " + names + " aggregates: withdraw one first");
    }
  }

  private final class Publication implements Subscription {
    private final String name;
    private final Supplier<Summary> source;
    private final long startNanos = context.scheduler().nanoTime();
    private final long ttlNanos;
    private final Pass caller;
    private final Semaphore closed = new Semaphore(0);

    /// Whether the last sample threw. Confined to the sampling thread.
    private boolean failing;

    /// Whether the protocol drops this aggregate because the cluster has too many names.
    private volatile boolean dropped;

    /// Whether the warning that this aggregate is being dropped has been logged. Confined to the
    /// sampling thread.
    private boolean reported;

    Publication(String name, Supplier<Summary> source, @Nullable Duration ttl, Pass caller) {
      this.name = name;
      this.caller = caller;
      this.source = source;
      this.ttlNanos = ttl == null ? Long.MAX_VALUE : TimeUnit.NANOSECONDS.convert(ttl);
    }

    void run() {
      try {
        for (long pauseNanos = 0;
            !closed.tryAcquire(pauseNanos, TimeUnit.NANOSECONDS)
                && context.scheduler().nanoTime() - startNanos < ttlNanos
                && caller.isValid(context.scheduler());
            pauseNanos = Aggregation.ROUND.toNanos()) {
          reportIfDropped();
          Summary sample = sample();
          synchronized (LocalAggregates.this) {
            if (equals(publications.get(name))) {
              boolean _ = send(sample);
            }
          }
        }
      } catch (InterruptedException _) {
        LOG.debug("The sampling of \"{}\" was interrupted", name);
      } finally {
        close();
      }
    }

    private Summary sample() {
      try {
        Summary sample = source.get();
        failing = false;
        return sample;
      } catch (Throwable e) {
        if (!failing) {
          LOG.warn("The supplier of \"{}\" failed, so this member is left out for now", name, e);
        }
        failing = true;
        return Summary.NONE;
      } finally {
        boolean _ = Thread.interrupted(); // A supplier's interrupt does not end its publication.
      }
    }

    // Sends a sample to the aggregation protocol. Returns false if the event loop has stopped or
    // its queue is full.
    private boolean send(Summary sample) {
      return context.tell(new Aggregation.Publish(name, sample), accepted -> dropped = !accepted);
    }

    private void reportIfDropped() {
      boolean droppedNow = dropped;
      if (droppedNow && !reported) {
        LOG.warn(
            "The aggregate \"{}\" is dropped, because the cluster has too many names: withdraw"
                + " another",
            name);
      }
      reported = droppedNow;
    }

    @Override
    public void close() {
      closed.release();
      synchronized (LocalAggregates.this) {
        if (publications.remove(name, this)) {
          retract();
        }
      }
    }

    /// Withdraws this member's sample, and retries while the event loop's queue is full. A lost
    /// sample is replaced by the next one, but a withdrawal is the last message and must not be
    /// lost.
    private void retract() {
      synchronized (LocalAggregates.this) {
        if (!publishes(name) && !send(Summary.NONE) && !context.isStopped()) {
          context.scheduler().after(Aggregation.ROUND).execute(this::retract);
        }
      }
    }
  }
}

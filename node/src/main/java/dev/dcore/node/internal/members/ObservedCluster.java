package dev.dcore.node.internal.members;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.node.Cluster;
import dev.dcore.node.ClusterEvent;
import dev.dcore.node.ClusterEvents;
import dev.dcore.node.MemberChange;
import dev.dcore.node.Overview;
import dev.dcore.node.Subscription;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The cluster as this node's membership protocol observes it.
public final class ObservedCluster extends Cluster {
  private final NodeContext context;
  private final String label;
  private final MembersFeature feature;

  public ObservedCluster(NodeContext context, String label, MembersFeature feature) {
    this.context = context;
    this.label = label;
    this.feature = feature;
  }

  @Override
  public String label() {
    return label;
  }

  @Override
  public List<Member> members() {
    return context.members();
  }

  @Override
  public CompletableFuture<Overview> overview() {
    return feature.surveyor().overview();
  }

  @Override
  public Subscription report(String name, Supplier<?> valueSupplier) {
    return feature.reports().add(name, valueSupplier);
  }

  @Override
  public Optional<StableView> stableView() {
    return context.stableViews().latest();
  }

  @Override
  public Watch<StableView> stableViewEvents() {
    return context.stableViews().watchLatest();
  }

  @Override
  public boolean awaitStableView(Predicate<StableView> condition, Duration timeout)
      throws InterruptedException {
    long deadline = context.scheduler().nanoTime() + timeout.toNanos();
    try (Watch<StableView> views = stableViewEvents()) {
      long remaining = timeout.toNanos();
      while (remaining > 0 && !views.isClosed()) {
        StableView view = views.poll(Duration.ofNanos(remaining));
        if (view != null && condition.test(view)) {
          return true;
        }
        remaining = deadline - context.scheduler().nanoTime();
      }
      return false;
    }
  }

  @Override
  public CompletableFuture<Void> sendEvent(String name, byte[] payload) {
    return feature.sendEvent(name, payload.clone(), false);
  }

  @Override
  public CompletableFuture<Void> sendCoalesced(String name, byte[] payload) {
    return feature.sendEvent(name, payload.clone(), true);
  }

  @Override
  public ClusterEvents userEvents() {
    return new UserEvents(context.memberChangesFromNow(), context.scheduler());
  }

  @Override
  public boolean await(Predicate<List<Member>> condition, Duration timeout)
      throws InterruptedException {
    long deadline = context.scheduler().nanoTime() + timeout.toNanos();
    try (Watch<MemberChange> changes = context.memberChanges()) {
      while (true) {
        if (condition.test(members())) {
          return true;
        }
        long remaining = deadline - context.scheduler().nanoTime();
        if (remaining <= 0 || changes.isClosed()) {
          return false;
        }
        changes.poll(Duration.ofNanos(remaining));
      }
    }
  }

  /// Delivers the events that applications broadcast. They arrive on the same watch as membership
  /// changes, which this class skips.
  public static final class UserEvents extends ClusterEvents {
    private final Watch<MemberChange> changes;
    private final Scheduler scheduler;

    /// Whether events may have been missed, because the watch fell behind and had to resynchronize.
    private volatile boolean lost;

    UserEvents(Watch<MemberChange> changes, Scheduler scheduler) {
      this.scheduler = scheduler;
      this.changes = changes;
    }

    @Override
    public @Nullable ClusterEvent poll(Duration timeout) throws InterruptedException {
      long deadline = scheduler.nanoTime() + timeout.toNanos();
      while (true) {
        switch (changes.poll(Duration.ofNanos(Math.max(0, deadline - scheduler.nanoTime())))) {
          case null -> {
            return null;
          }
          // A `Told` change carries an application's event.
          case MemberChange.Told(var _, ClusterEvent event) -> {
            return event;
          }
          case MemberChange.Resync _ -> lost = true;
          case MemberChange.Changed _, MemberChange.JoinRefused _ -> {}
        }
      }
    }

    @Override
    public boolean lost() {
      return lost;
    }

    @Override
    public boolean isClosed() {
      return changes.isClosed();
    }

    @Override
    public void close() {
      changes.close();
    }
  }
}

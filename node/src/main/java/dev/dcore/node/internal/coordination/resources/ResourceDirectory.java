package dev.dcore.node.internal.coordination.resources;

import dev.dcore.io.coordinators.Control;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.internal.recipes.resources.Inventory.Kept;
import dev.dcore.kernel.internal.recipes.resources.ResourceDuty;
import dev.dcore.kernel.internal.recipes.resources.ResourceEffect;
import dev.dcore.kernel.internal.recipes.resources.ResourceKeys;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// This node's view of all resources, such as shards, that the cluster assigns to owners. Each
/// resource is represented by a `Kept`: its stored record together with its revisions. Thread-safe.
///
/// A single-threaded controller, the [ResourceDuty], updates the view from the store's changes.
/// This class runs that controller, and lets other threads read the view and wait for changes.
public final class ResourceDirectory {
  /// How long to wait for the store to answer, or for a change to arrive here.
  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// How often to poll a condition that can become true without any change in the store.
  public static final Duration RECHECK = Duration.ofMillis(50);

  private final Scheduler scheduler;
  private final Consumer<ResourceEffect> effects;
  private final ResourceDuty controller = new ResourceDuty(this::onEffect);
  private final CompletableFuture<Boolean> initialLoad = new CompletableFuture<>();
  private final SortedMap<String, Kept> resources = new ConcurrentSkipListMap<>();
  private final Control control;

  /// An action to run once, as soon as any resource exists.
  private final AtomicReference<@Nullable Runnable> onFirstResource = new AtomicReference<>();

  /// The monitor on which threads wait for changes.
  private final Object changes = new Object();

  /// The latest store revision that this view reflects.
  private volatile long appliedRevision;

  /// Whether a resource has changed since waiting threads were last woken. Comparing revisions is
  /// not enough, because a paged read can report changes without advancing the revision. Confined
  /// to the controller's thread.
  private boolean changed;

  /// Starts watching the store.
  ///
  /// @param effects receives the controller's outputs, such as a resource change, on the
  ///   controller's thread
  ResourceDirectory(
      LinearizableStore session, Scheduler scheduler, Consumer<ResourceEffect> effects) {
    this.scheduler = scheduler;
    this.effects = effects;
    this.control = session.control(ResourceKeys.ALL, publishingController());
  }

  /// Wraps the controller, so that waiting threads are woken after each batch of changes.
  private Duty publishingController() {
    return new Duty() {
      @Override
      public void onKey(KvItem item) {
        controller.onKey(item);
      }

      @Override
      public void onFailure(String subject, ErrorCode code, String reason) {
        controller.onFailure(subject, code, reason);
      }

      @Override
      public void review(long nowNanos, Writes writes) {
        controller.review(nowNanos, writes);
        if (changed || appliedRevision != writes.revision()) {
          changed = false;
          appliedRevision = writes.revision();
          wake();
        }
        initialLoad.complete(true);
      }
    };
  }

  private void onEffect(ResourceEffect effect) {
    if (effect instanceof ResourceEffect.Changed(String name, Kept stored)) {
      changed = true;
      if (stored == null) {
        resources.remove(name);
      } else {
        resources.put(name, stored);
        Runnable action = onFirstResource.getAndSet(null);
        if (action != null) {
          scheduler.execute(action);
        }
      }
    }
    effects.accept(effect);
  }

  private void wake() {
    synchronized (changes) {
      changes.notifyAll();
    }
  }

  Control control() {
    return control;
  }

  /// Runs an action as soon as any resource exists.
  void whenUsed(Runnable action) {
    onFirstResource.set(action);
    if (!resources.isEmpty() && onFirstResource.getAndSet(null) != null) {
      action.run();
    }
  }

  /// Runs a task on the controller's thread.
  ///
  /// @return false if the node has stopped
  boolean run(Consumer<ResourceDuty> task) {
    return control.run(() -> task.accept(controller));
  }

  /// Runs a query on the controller's thread, once all resources have been loaded.
  public <T> T query(Function<ResourceDuty, T> query) throws KvStoreFailed, InterruptedException {
    CompletableFuture<T> answer = new CompletableFuture<>();
    var _ =
        initialLoad.thenAccept(
            _ -> {
              if (!run(current -> answer.complete(query.apply(current)))) {
                answer.completeExceptionally(new IllegalStateException("the node is stopped"));
              }
            });
    return await(answer);
  }

  /// Waits up to [#TIMEOUT] for a result from the store. A timeout is reported with the watch's
  /// current error, if any.
  public <T> T await(CompletableFuture<T> answer) throws KvStoreFailed, InterruptedException {
    return StoreCalls.await(answer, TIMEOUT, control::trouble);
  }

  /// Whether the initial load of all resources is complete.
  boolean isKnown() {
    return initialLoad.isDone();
  }

  /// Waits for the initial load, and returns a live view of all resources by name.
  public SortedMap<String, Kept> all() throws KvStoreFailed, InterruptedException {
    boolean _ = await(initialLoad);
    return Collections.unmodifiableSortedMap(resources);
  }

  /// Returns a resource's last known record, or null, without waiting.
  public @Nullable Kept get(String name) {
    return resources.get(name);
  }

  /// Returns the name of the known resource of this type whose range contains the key.
  public Optional<String> nameOf(String type, String key) {
    for (Map.Entry<String, Kept> each : resources.entrySet()) {
      ResourceSpec spec = each.getValue().resource().spec();
      if (spec.type().equals(type) && spec.has(key)) {
        return Optional.of(each.getKey());
      }
    }
    return Optional.empty();
  }

  long countOwnedBy(String member) {
    return resources.values().stream()
        .filter(stored -> Host.nameOf(stored.resource().owner()).equals(member))
        .count();
  }

  /// Returns the latest store revision that this view reflects.
  public long reached() {
    return appliedRevision;
  }

  /// Waits until this view has reached a revision, so that the node reads its own writes.
  public void awaitReached(long revision) throws KvStoreFailed, InterruptedException {
    require(() -> appliedRevision >= revision);
  }

  /// Waits until this view reflects a change that is already committed.
  ///
  /// @throws KvStoreFailed if the change does not arrive in time
  public void require(BooleanSupplier arrived) throws KvStoreFailed, InterruptedException {
    if (!scheduler.await(changes, TIMEOUT.toNanos(), arrived)) {
      throw new KvStoreFailed(
          ErrorCode.INDETERMINATE, "this node does not receive changes: " + control.trouble());
    }
  }

  /// Waits until a condition holds or the timeout expires. The condition is tested after each
  /// change.
  public void awaitUntil(BooleanSupplier done, Duration timeout) throws InterruptedException {
    boolean _ = scheduler.await(changes, timeout.toNanos(), done);
  }

  /// Waits until a resource's record differs from `previous`, or the timeout expires.
  public void awaitChange(String name, @Nullable Kept previous, Duration timeout)
      throws InterruptedException {
    awaitUntil(() -> revisionOf(resources.get(name)) != revisionOf(previous), timeout);
  }

  static long revisionOf(@Nullable Kept resource) {
    return resource == null ? 0 : resource.revision();
  }
}

package dev.dcore.kernel.internal.recipes.resources;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.internal.recipes.resources.Inventory.Kept;
import dev.dcore.kernel.internal.recipes.resources.Inventory.StoredHost;
import dev.dcore.kernel.internal.store.TxnCommand;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.ResourceType;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Prepares, starts, stops and hands over the resources that are assigned to this member. A
/// resource is a unit of work, such as a shard, that one member owns at a time. This class drives
/// the user's handler (the *program*) with [ResourceEffect]s.
///
/// Ownership changes in only two ways. A live owner stops the resource, and then writes the change
/// to the store itself. An owner that is presumed dead loses the resource when its session expires,
/// and by then its local timer has already made it stop. So there are never two owners, however
/// late a member learns of a change. The exception is a program that fails to stop in time, and
/// fencing tokens cover that case.
///
/// The stages of a planned move:
///
/// ```text
/// owner    RUNNING ------- sees `prepared` ------- STOPPING, STOPPED, writes the new owner
/// target   PREPARING, PREPARED, writes `prepared`                               STARTING, RUNNING
/// ```
public final class Hosting {
  /// The maximum number of attempts to save a resource's state after losing ownership. A new
  /// attempt begins whenever the resource's revision changes. A successful save also changes the
  /// revision, so without a limit the saves would never end.
  private static final int SAVE_ATTEMPTS_MAX = 2;

  /// Number of refused writes after which the store is assumed to have no room for a resource's
  /// state. A single refusal may be transient.
  private static final int REFUSALS_MAX = 3;

  /// The reason recorded when a handover is cancelled in a full store. It must be no longer than
  /// the reason that it overwrites, because a full store accepts only writes that add no bytes.
  private static final String NOT_STORED = "not stored";

  /// Each write has a label, its *subject*, which identifies it in callbacks. For a write to a
  /// resource, the subject is this prefix followed by the resource's name.
  static final String SUBJECT = "own ";

  private enum Stage {
    PREPARING,
    PREPARED,
    STARTING,
    RUNNING,
    STOPPING,
    STOPPED,
    FAILED,
    RELEASING;

    /// Whether the program is still executing the effect for this stage.
    boolean busy() {
      return this == PREPARING || this == STARTING || this == STOPPING || this == RELEASING;
    }
  }

  /// This member's local state for one resource that it prepares, runs or stops.
  private static final class LocalResource {
    Stage stage;
    long token;
    byte @Nullable [] state;

    /// Why the last step failed, or null.
    @Nullable String failure;

    /// Why the program has asked to give the resource up, or null.
    @Nullable String giveUpReason;

    /// The resource's revision when this member last tried to cancel its handover, or to save its
    /// state after losing it. `saveAttempts` counts the revisions at which a save was tried.
    long attemptRevision;

    int saveAttempts;

    /// How many writes the store has refused since the resource stopped. `refusal` is the last
    /// reason.
    int refusals;

    @Nullable String refusal;

    /// Whether the store accepted a small write after refusing the state. That shows that the store
    /// is full rather than unavailable.
    boolean storeAvailable;

    LocalResource(Stage stage) {
      this.stage = stage;
    }
  }

  private final Inventory inventory;
  private final Effects<ResourceEffect> effects;
  private final SortedMap<String, LocalResource> localResources = new TreeMap<>();

  /// The final states that the store has refused during shutdown, by resource.
  private final SortedMap<String, byte[]> unstored = new TreeMap<>();

  /// The resources that the next review must examine.
  private final SortedSet<String> due = new TreeSet<>();

  /// This member's name; null until [#describe] is called.
  private @Nullable String name;

  private Metadata tags = Metadata.EMPTY;
  private boolean draining;
  private boolean closing;
  private long fencingCounter;

  /// The capacity that this member offers for each resource type.
  private final SortedMap<String, Long> offers = new TreeMap<>();

  /// The id of this member in its current session; null without a session.
  private @Nullable String self;

  private long sinceNanos;

  Hosting(Inventory inventory, Effects<ResourceEffect> effects) {
    this.inventory = inventory;
    this.effects = effects;
  }

  /// Sets what this member publishes about itself in its [Host] records.
  public void describe(String name, Metadata tags, boolean draining) {
    this.name = name;
    this.tags = tags;
    this.draining = draining;
  }

  /// Makes this member accept resources of a type.
  ///
  /// @param type the type's name, or an empty string for all types that have no handler
  ///   (application code that runs the resources)
  /// @param capacity the maximum total weight of the accepted resources; 0 for no limit
  public void offer(String type, long capacity) {
    offers.put(type, capacity);
  }

  /// Invalidates this member's placement writes that are still in flight. They are conditional on
  /// its [Host] record, which changes when the fencing counter is incremented.
  void invalidateWrites() {
    fencingCounter++;
  }

  /// Whether the stored record reflects the last [#invalidateWrites].
  boolean isAnnounced(Host storedHost) {
    return storedHost.writes() == fencingCounter;
  }

  private String name() {
    return Invariant.present(name, "describe() must be called before a session begins");
  }

  /// Returns the id of this member in its current session, or an empty string if it has no session.
  /// A stored [Resource] uses the same convention for "no member".
  String self() {
    return self == null ? "" : self;
  }

  /// Returns when this member's current session began.
  long sinceNanos() {
    return sinceNanos;
  }

  /// Counts the resources that run here and that another member could take over. Resources without
  /// a handler are not counted, because they need no handover. The other members reassign them
  /// after this member has left.
  public int leaving() {
    int count = 0;
    for (Kept stored : inventory.resources().values()) {
      Resource resource = stored.resource();
      if (self != null
          && resource.runs()
          && resource.owner().equals(self)
          && inventory.hosts(resource.spec().type()).stream()
              .anyMatch(host -> !host.id().equals(self) && !host.draining())) {
        count++;
      }
    }
    return count;
  }

  /// Stops all resources and saves their states. No resource starts afterwards. This is complete
  /// when [#held] is 0.
  public void close() {
    closing = true;
    due.addAll(localResources.keySet());
  }

  /// Counts the resources that the program has not released yet.
  public int held() {
    return localResources.size();
  }

  /// Returns the final states that could not be saved during [#close], by resource name. They are
  /// lost unless the caller stores them elsewhere.
  public SortedMap<String, byte[]> unstored() {
    return new TreeMap<>(unstored);
  }

  /// Handles a write that the store has definitely refused.
  void onRefused(String subject, String reason) {
    LocalResource local = localResources.get(subject.substring(SUBJECT.length()));
    if (local != null && local.stage == Stage.STOPPED && local.state != null) {
      local.refusals++;
      local.refusal = reason;
    }
  }

  void onChange(Inventory.Change change) {
    if (change instanceof Inventory.Change.OfResource(String resource, String _)) {
      due.add(resource);
    }
  }

  /// Records that the program has finished executing an effect.
  ///
  /// @param failure why it failed, or empty
  /// @param state the state of a stopped resource, or null to keep the stored state
  public void done(String resource, String failure, byte @Nullable [] state) {
    LocalResource local = localResources.get(resource);
    if (local == null) {
      return;
    }
    due.add(resource);
    local.failure = failure.isEmpty() ? null : failure;
    switch (local.stage) {
      case PREPARING -> local.stage = failure.isEmpty() ? Stage.PREPARED : Stage.FAILED;
      case STARTING -> local.stage = failure.isEmpty() ? Stage.RUNNING : Stage.FAILED;
      case STOPPING -> {
        local.stage = Stage.STOPPED;
        local.state = state;
      }
      case RELEASING -> localResources.remove(resource);
      case PREPARED, RUNNING, STOPPED, FAILED -> {}
    }
  }

  /// Asks to move a resource that runs here to another member.
  public void giveUp(String resource, String reason) {
    LocalResource local = localResources.get(resource);
    if (local != null) {
      local.giveUpReason = reason.isEmpty() ? null : reason;
      due.add(resource);
    }
  }

  /// Publishes this member's capacities, and takes the next step for each resource that needs
  /// attention.
  ///
  /// @param mayStart if false, a resource that this member owns and does not run has to wait
  void review(long nowNanos, Duty.Writes writes, boolean mayStart) {
    String currentId =
        writes.lease() == 0 || name == null ? null : name + "~" + Long.toHexString(writes.lease());
    if (!Objects.equals(currentId, self)) {
      self = currentId;
      sinceNanos = nowNanos;
      due.addAll(localResources.keySet());
      due.addAll(inventory.resources().keySet());
    }
    if (self != null) {
      announce(writes);
    }
    for (String resource : new ArrayList<>(due)) {
      if ((mayStart || !wouldStart(resource)) && advance(resource, writes)) {
        due.remove(resource);
      }
    }
  }

  private boolean wouldStart(String resource) {
    Kept stored = inventory.resource(resource);
    LocalResource local = localResources.get(resource);
    return !closing
        && stored != null
        && stored.resource().owner().equals(self)
        && (local == null || local.stage != Stage.RUNNING);
  }

  private void announce(Duty.Writes writes) {
    offers.forEach(
        (type, capacity) -> {
          Host host = new Host(self(), name(), tags, capacity, draining, fencingCounter);
          StoredHost storedHost = inventory.host(type, self());
          if (storedHost == null || !storedHost.host().equals(host)) {
            byte[] key = ResourceKeys.host(type, self());
            KvOp put = new KvOp.Put(key, ResourceKeys.HOSTS.encode(host), writes.lease());
            long revision = storedHost == null ? 0 : storedHost.revision();
            write("host " + type, KvCompare.revisionIs(key, revision), List.of(put), writes);
          }
          if (!type.isEmpty() && !inventory.type(type).handled()) {
            byte[] key = ResourceKeys.type(type);
            ResourceType handled = inventory.type(type).withHandler();
            KvOp put = new KvOp.Put(key, ResourceKeys.TYPES.encode(handled));
            long revision = inventory.keptType(type).revision();
            write("type " + type, KvCompare.revisionIs(key, revision), List.of(put), writes);
          }
        });
  }

  private static void write(
      String subject, KvCompare compare, List<KvOp> operations, Duty.Writes writes) {
    writes.write(subject, TxnCommand.Urgent.of(List.of(compare), operations));
  }

  /// Takes the next step for a resource. Returns false if a write is pending, so that the resource
  /// must be examined again.
  private boolean advance(String resource, Duty.Writes writes) {
    Kept stored = inventory.resource(resource);
    LocalResource local = localResources.get(resource);
    if (local != null && local.stage.busy()) {
      return true; // done() schedules the next step.
    }
    if (stored != null && self != null && stored.resource().runs()) {
      if (stored.resource().owner().equals(self)) {
        return advanceAsOwner(resource, stored, local, writes);
      }
      if (stored.resource().target().equals(self) && !closing) {
        return advanceAsTarget(resource, stored, local, writes);
      }
    }
    return local == null || stopAndRelease(resource, stored, local, writes);
  }

  /// Stops and releases a resource that this member no longer owns.
  private boolean stopAndRelease(
      String resource, @Nullable Kept stored, LocalResource local, Duty.Writes writes) {
    if (local.stage == Stage.RUNNING) {
      stop(resource, local);
      return true;
    }
    byte[] state = local.state;
    boolean closingWithoutSession = closing && self == null;
    if (state != null
        && stored != null
        && stored.fencingToken() == local.token
        && !closingWithoutSession) {
      // The session has expired, but there is no new owner yet. Save the state for that owner.
      if (local.attemptRevision != stored.revision()) {
        local.attemptRevision = stored.revision();
        local.saveAttempts++;
      }
      if (local.saveAttempts <= SAVE_ATTEMPTS_MAX) {
        return write(resource, stored, stored.resource(), state, writes);
      }
    }
    release(resource, local);
    return true;
  }

  private void release(String resource, LocalResource local) {
    local.stage = Stage.RELEASING;
    effects.add(new ResourceEffect.Release(resource));
  }

  private void stop(String resource, LocalResource local) {
    local.stage = Stage.STOPPING;
    effects.add(new ResourceEffect.Stop(resource));
  }

  private boolean advanceAsOwner(
      String resource, Kept stored, @Nullable LocalResource local, Duty.Writes writes) {
    Resource current = stored.resource();
    boolean mustStop = closing || current.ending() || current.prepared();
    if (local == null || local.stage == Stage.PREPARED) {
      if (current.ending()) {
        return write(resource, stored, null, null, writes);
      }
      if (!closing) {
        start(resource, stored, null);
      } else if (local != null) {
        release(resource, local);
      }
      return true;
    }
    return switch (local.stage) {
      case RUNNING -> {
        if (mustStop || local.giveUpReason != null || local.token != stored.fencingToken()) {
          stop(resource, local);
        }
        yield true;
      }
      case STOPPED -> handOver(resource, stored, local, writes);
      default -> {
        String reason = Host.nameOf(self()) + " failed to start it: " + local.failure;
        yield write(resource, stored, current.refusedByOwner(reason), local.state, writes);
      }
    };
  }

  /// Hands over, deletes or restarts a stopped resource that this member still owns.
  private boolean handOver(String resource, Kept stored, LocalResource local, Duty.Writes writes) {
    Resource current = stored.resource();
    boolean sameToken = local.token == stored.fencingToken();
    byte[] state = sameToken ? local.state : null;
    boolean refused = local.refusals >= REFUSALS_MAX;
    if (sameToken && current.ending()) {
      return write(resource, stored, null, null, writes);
    }
    if (state != null && refused && closing) {
      return onFinalStateRefused(resource, stored, local, state, writes);
    }
    if (sameToken && refused && (current.prepared() || local.giveUpReason != null)) {
      return cancelHandover(resource, stored, local, writes);
    }
    if (sameToken && current.prepared()) {
      Resource next =
          stored.ownedBy(
              current.target(),
              true,
              describeMove(current, local),
              inventory.tokenAt(writes.revision()));
      return write(resource, stored, next, state, writes);
    }
    if (sameToken && local.giveUpReason != null) {
      String reason = Host.nameOf(self()) + " gave it up: " + local.giveUpReason;
      return write(resource, stored, current.refusedByOwner(reason), state, writes);
    }
    if (!closing) {
      start(resource, stored, state);
    } else if (state == null) {
      release(resource, local);
    } else {
      Resource next =
          stored.ownedBy("", false, name + " was stopped", inventory.tokenAt(writes.revision()));
      return write(resource, stored, next, state, writes);
    }
    return true;
  }

  /// Cancels a handover because the store has no room for the state, and restarts the resource
  /// here. The cancelling write also invalidates any earlier handover write that is still in
  /// flight.
  private boolean cancelHandover(
      String resource, Kept stored, LocalResource local, Duty.Writes writes) {
    if (local.attemptRevision != 0
        && local.attemptRevision != stored.revision()
        && !stored.resource().prepared()) {
      start(resource, stored, local.state);
      return true;
    }
    local.attemptRevision = stored.revision();
    // Alternate between the detailed reason and the short one, since a full store may refuse the
    // detailed reason too.
    boolean brief = (local.refusals - REFUSALS_MAX) % 2 == 1;
    String reason = brief ? NOT_STORED : "its state was " + NOT_STORED + ": " + local.refusal;
    return write(resource, stored, stored.resource().withHandoverCancelled(reason), null, writes);
  }

  /// Handles the store's refusal to save a resource's state during shutdown. The store may be full,
  /// or it may merely lack a leader. To find out, this method sends a write that adds no bytes. It
  /// gives up on the state only if the store accepts that write and then refuses the state again.
  private boolean onFinalStateRefused(
      String resource, Kept stored, LocalResource local, byte[] state, Duty.Writes writes) {
    if (local.storeAvailable) {
      unstored.put(resource, state);
      release(resource, local);
      return true;
    }
    if (local.attemptRevision != 0 && local.attemptRevision != stored.revision()) {
      local.storeAvailable = true;
      local.refusals = REFUSALS_MAX - 1;
      return handOver(resource, stored, local, writes);
    }
    local.attemptRevision = stored.revision();
    return write(
        resource, stored, stored.resource().withHandoverCancelled(NOT_STORED), null, writes);
  }

  private static String describeMove(Resource current, LocalResource local) {
    return local.failure == null
        ? current.reason()
        : current.reason() + "; its state is the last saved one: " + local.failure;
  }

  private void start(String resource, Kept stored, byte @Nullable [] state) {
    LocalResource local = new LocalResource(Stage.STARTING);
    local.state = state;
    local.token = stored.fencingToken();
    localResources.put(resource, local);
    effects.add(new ResourceEffect.Start(resource, stored, state));
  }

  /// Prepares for a resource that is moving here, and records the result in the store.
  private boolean advanceAsTarget(
      String resource, Kept stored, @Nullable LocalResource local, Duty.Writes writes) {
    Resource current = stored.resource();
    if (local == null) {
      localResources.put(resource, new LocalResource(Stage.PREPARING));
      effects.add(new ResourceEffect.Prepare(resource, current));
      return true;
    }
    return switch (local.stage) {
      case PREPARED ->
          current.prepared() || write(resource, stored, current.preparedAtTarget(), null, writes);
      case FAILED -> {
        String reason = Host.nameOf(self()) + " failed to prepare it: " + local.failure;
        yield write(resource, stored, current.refusedByTarget(reason), null, writes);
      }
      default -> stopAndRelease(resource, stored, local, writes);
    };
  }

  /// Updates a resource's record in the store, on condition that it has not changed since it was
  /// read.
  ///
  /// @param next the new record, or null to delete the resource
  /// @param state the new state, or null to keep the stored state
  /// @return always false, because the step is complete only once the watch reports the change
  private boolean write(
      String resource,
      Kept stored,
      @Nullable Resource next,
      byte @Nullable [] state,
      Duty.Writes writes) {
    String subject = SUBJECT + resource;
    if (!writes.free(subject)) {
      return false;
    }
    byte[] key = ResourceKeys.resource(resource);
    byte[] stateKey = ResourceKeys.state(resource);
    List<KvOp> operations = new ArrayList<>();
    if (next == null) {
      operations.add(KvOp.Delete.of(key));
      operations.add(KvOp.Delete.of(stateKey));
    } else {
      operations.add(new KvOp.Put(key, ResourceKeys.RESOURCES.encode(next)));
      if (state != null) {
        operations.add(new KvOp.Put(stateKey, state));
      }
    }
    KvCompare unchanged = KvCompare.revisionIs(key, stored.revision());
    if (state == null || draining || closing) {
      write(subject, unchanged, operations, writes);
    } else {
      // This move is optional, so do not use the space that a full store reserves for essential
      // writes, such as handovers during shutdown.
      writes.write(subject, new KvMutation.Txn(List.of(unchanged), operations, List.of()));
    }
    return false;
  }
}

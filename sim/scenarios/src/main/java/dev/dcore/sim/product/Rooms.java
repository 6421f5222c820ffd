package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.ResourceRequest;
import dev.dcore.node.Resources;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A workload that checks *resources*: stateful objects, such as shards, that run on one node at a
/// time. Each resource in this test is a "room", and a request to it is a *visit*. A room must
/// remember its visits as it moves between nodes.
///
/// - A room has one owner at a time, with increasing fencing tokens.
/// - A request is handled at most once, never after a definite failure, and never during `stop`.
/// - After a planned move or close, the next owner has every acknowledged visit.
/// - After any fault except a restore, the next owner has at least the visits that the previous
///   owner loaded from the store.
final class Rooms implements FeatureWorkload {
  private static final String TYPE = "room";
  private static final List<String> NAMES = List.of("red", "blue");
  private static final Duration TIMEOUT = Duration.ofSeconds(12);

  /// How long a deliberately slow `stop` takes. It is well within the node's shutdown timeout.
  private static final Duration SLOW_STOP = Deployment.STOP_TIMEOUT.multipliedBy(2).dividedBy(3);

  private record Visit(int index) {}

  /// The period in which one node owns one room.
  private static final class Ownership {
    final ExclusionChecker.Tenure tenure;

    /// The visits that the room remembers.
    final BitSet state;

    final long token;
    // The store's era when this ownership began. Each restore from a backup starts a new era.
    final int era;

    /// The visits that this owner has handled itself.
    final BitSet handled = new BitSet();

    /// The visits that are known to be persisted in the store.
    BitSet stored = new BitSet();

    /// When the owner last knew that it held the room.
    long heldNanos = Simulated.nanos();

    int runningRequests;

    Ownership(ExclusionChecker.Tenure tenure, BitSet state, long token, int era) {
      this.tenure = tenure;
      this.state = state;
      this.token = token;
      this.era = era;
    }

    int[] missingVisits(BitSet visits) {
      return visits.stream().filter(index -> !state.get(index)).toArray();
    }

    boolean holds(OwnedResource room) {
      boolean held = room.held();
      heldNanos = held ? Simulated.nanos() : heldNanos;
      return held;
    }
  }

  private final RunState runState;
  private final List<Write> visits = new ArrayList<>();
  private final Map<String, ExclusionChecker> exclusionCheckers = new TreeMap<>();
  private final Map<String, Ownership> latestOwnerships = new TreeMap<>();

  /// Maps each visit that was lost in a fault-free handover to the owner that started without it.
  /// Such a loss is a violation if the visit has been acknowledged, or is acknowledged later.
  private final Map<Integer, ExclusionChecker.Tenure> lostVisits = new TreeMap<>();

  Rooms(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    Resources resources = load.node().resources();
    resources.type(TYPE, new Handler(load));
    load.repeat("visit a resource", 1_500, () -> visit(load, resources));
    load.repeat("move a resource", 15_000, () -> move(load, resources));
    return () -> {};
  }

  private boolean visit(Load load, Resources resources)
      throws DcoreException, InterruptedException {
    String room = load.oneOf(NAMES);
    if (resources.find(room).isEmpty()) {
      var _ = resources.create(room, ResourceSpec.of(TYPE));
    }
    int index = visits.size();
    Write write = new Write("visit " + index + " of " + load.incarnation + " to " + room);
    visits.add(write);
    Visit visit = new Visit(index);
    int answer =
        write.perform(() -> Dcore.await(resources.request(room, visit, Integer.class, TIMEOUT)));
    check(answer == index && write.isObserved(), "%s gets the answer to visit %d", write, answer);
    checkNotLost(index);
    return true;
  }

  private static boolean move(Load load, Resources resources)
      throws DcoreException, InterruptedException {
    try {
      var _ = resources.move(load.oneOf(NAMES), load.incarnation.name);
      return true;
    } catch (NoSuchElementException _) {
      return false;
    }
  }

  private void checkNotLost(int index) {
    Write visit = visits.get(index);
    ExclusionChecker.Tenure next = lostVisits.get(index);
    check(
        next == null || !visit.isAcknowledged(),
        "%s was acknowledged, and the next owner, %s, starts without it",
        visit,
        String.valueOf(next));
  }

  private final class Handler implements ResourceHandler {
    private final Load load;
    private final Map<String, Ownership> ownerships = new TreeMap<>();

    Handler(Load load) {
      this.load = load;
    }

    @Override
    public void start(OwnedResource room, byte[] state) {
      ExclusionChecker exclusion =
          exclusionCheckers.computeIfAbsent(
              room.name(),
              name ->
                  new ExclusionChecker(
                      runState, name, ExclusionChecker.Guard.POLLS, LinearizableStore.LEASE));
      long token = room.fencingToken();
      ExclusionChecker.Tenure tenure = exclusion.beginOrResume(load.incarnation, token);
      Ownership ownership = new Ownership(tenure, BitSet.valueOf(state), token, runState.era());
      ownerships.put(room.name(), ownership);
      if (room.held()) {
        tenure.step();
        Ownership previousOwner = latestOwnerships.put(room.name(), ownership);
        if (previousOwner != null) {
          checkHandOver(previousOwner, ownership);
          if (previousOwner.era == ownership.era && !exclusion.isExcused(load.incarnation)) {
            checkStored(previousOwner, ownership);
          }
        }
      }
    }

    private void checkHandOver(Ownership previousOwner, Ownership next) {
      // Skip the check if a fault may have forced the handover. A node can lose its session up to
      // one lease duration after a fault.
      if (runState.isDisturbedSince(previousOwner.heldNanos - LinearizableStore.LEASE.toNanos())) {
        return;
      }
      for (int index : next.missingVisits(previousOwner.handled)) {
        lostVisits.put(index, next.tenure);
        checkNotLost(index);
      }
    }

    private void checkStored(Ownership previousOwner, Ownership next) {
      for (int index : next.missingVisits(previousOwner.stored)) {
        check(false, "%s starts without %s, which was stored", next.tenure, visits.get(index));
      }
      // A new owner loaded its state from the store, so all of that state is known to be persisted.
      // An owner that resumes with the same token reuses its in-memory state, so the set of visits
      // known to be persisted does not grow.
      next.stored =
          next.token == previousOwner.token ? previousOwner.stored : (BitSet) next.state.clone();
    }

    @Override
    public Object handle(OwnedResource room, ResourceRequest request) throws Exception {
      Ownership ownership = ownerships.get(room.name());
      int index = request.as(Visit.class).index;
      Write visit = visits.get(index);
      if (ownership == null) {
        throw new AssertionError(
            load.incarnation + " handles " + visit + " after it has stopped the room");
      }
      check(!visit.isObserved(), "%s is handled twice", visit);
      visit.markObserved();
      ownership.runningRequests++;
      try {
        Duration time = load.chooseSlowWork() ? load.millis(2_000, 9_000) : load.millis(0, 100);
        ownership.tenure.work(time, () -> ownership.holds(room));
        ownership.state.set(index);
        ownership.handled.set(index);
      } finally {
        ownership.runningRequests--;
      }
      if (load.sometimes(0.05)) {
        throw new IOException("the handler fails on purpose, after its effect");
      }
      return index;
    }

    @Override
    public byte @Nullable [] stop(OwnedResource room) throws InterruptedException {
      Ownership ownership = ownerships.remove(room.name());
      if (ownership == null) {
        throw new AssertionError(
            load.incarnation + " stops " + room.name() + ", which it does not run");
      }
      // A planned stop waits for running requests. If the node has lost the room, its requests are
      // interrupted instead, and may still be running here after a process pause.
      check(
          ownership.runningRequests == 0 || !room.held(),
          "%s stops %s while it handles a request",
          load.incarnation,
          room.name());
      byte[] state = ownership.state.toByteArray();
      ownership.tenure.work(
          load.sometimes(0.3) ? SLOW_STOP : Duration.ZERO, () -> ownership.holds(room));
      return state;
    }
  }
}

package dev.dcore.sim.check.model;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.NotCheckable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the user's code for the model checker, and assigns ids to the node states, messages and
/// values that the code produces.
///
/// Each node has one live [ModelHost]. To take a step, this class restores the host from a
/// [Snapshot] and applies an input. The host's [Fingerprint] then shows whether the result is a
/// known state. A step that makes random choices is rerun with every *script*, a list of the
/// options to take at those choices. Each distinct outcome is a *move*.
///
/// Each distinct step is computed once, under this object's lock, and then cached. Nearly all steps
/// of a search are served from the cache, without a lock.
final class Nodes {
  /// The number of initial steps that are run twice. Comparing the two results exposes most
  /// nondeterminism.
  private static final int REPEATED_STEPS = 500;

  /// After the first [#REPEATED_STEPS], one step in this many is run twice.
  private static final int REPEAT_PERIOD = 32;

  /// Maximum number of outcomes of one step. With more, the search would never finish.
  private static final int OUTCOMES_MAX = 10_000;

  /// Estimated memory per cached step and per node state, in bytes. The estimates include table
  /// entries, and the objects that only a snapshot retains.
  private static final int MOVE_BYTES = 200;

  private static final int LOCAL_BYTES = 600;

  /// A step from one state of a node to another.
  record Change(int from, int to) {}

  final Clocks clocks = new Clocks();
  final Watchdog watchdog = new Watchdog();

  /// The environment of the current step. It supplies the clock and the random choices, and
  /// collects the effects.
  final Turn turn;

  private final Subject subject;
  private final Globals globals;
  private final List<ModelHost> hosts = new ArrayList<>();
  private final Interner<Packed, Local> locals = new Interner<>();
  private final Interner<Packed, Message> messages = new Interner<>();
  private final Interner<Packed, SavedValue> values = new Interner<>();
  private final Lookup<Move.Cause, Move[]> moves = Lookup.concurrent();
  private final List<Change> changes = new ArrayList<>();
  private final AtomicLong sizeBytes = new AtomicLong();

  /// Creates the hosts. The node state with id `i` is that of node `i` before its first start.
  Nodes(Subject subject, Globals globals, Bounds bounds, boolean timed) {
    this.subject = subject;
    this.globals = globals;
    this.turn = new Turn(bounds, timed);
    for (int node = 0; node < bounds.nodes(); node++) {
      hosts.add(new ModelHost(turn, node));
      int _ = intern(node, globals.fingerprint().add(hosts.get(node)));
    }
  }

  Local local(int number) {
    return locals.get(number);
  }

  Message message(int number) {
    return messages.get(number);
  }

  /// Returns a client's request or response. The caller must hold this object's lock while using
  /// it.
  Object value(int number) {
    SavedValue saved = values.get(number);
    saved.snapshot.restore();
    return saved.value;
  }

  int count() {
    return locals.size();
  }

  long sizeBytes() {
    return sizeBytes.get() + globals.sizeBytes();
  }

  /// Returns the state changes computed so far, skipping the first `count`.
  synchronized List<Change> changesFrom(int count) {
    return List.copyOf(changes.subList(count, changes.size()));
  }

  /// Returns all outcomes of a step.
  Move[] moves(Move.Cause cause) {
    Move[] cached = moves.get(cause);
    return cached != null ? cached : compute(cause);
  }

  private synchronized Move[] compute(Move.Cause cause) {
    Move[] cached = moves.get(cause);
    if (cached != null) {
      return cached;
    }
    List<Move> outcomes = new ArrayList<>();
    boolean sampled = moves.size() < REPEATED_STEPS || moves.size() % REPEAT_PERIOD == 0;
    int tried = 0;
    for (int[] script = {}; script != null; script = turn.nextScript()) {
      int constants = globals.constants();
      Move move = runStep(cause, script);
      // Do not rerun a step that created an object that is compared by identity (a "constant"). The
      // rerun would create a different object, and so look nondeterministic.
      boolean repeat = sampled && constants == globals.constants();
      if (repeat && !move.sameAs(runStep(cause, script))) {
        throw nondeterminismError(hosts.get(local(cause.local()).node()));
      }
      if (move.thrown() != null || outcomes.stream().noneMatch(move::sameAs)) {
        outcomes.add(move);
      }
      if (++tried > OUTCOMES_MAX) {
        throw new NotCheckable(
            "the random draws of one step have more than " + OUTCOMES_MAX + " outcomes");
      }
    }
    Move[] result = outcomes.toArray(Move[]::new);
    for (Move move : result) {
      if (move.thrown() == null && move.local() != cause.local()) {
        changes.add(new Change(cause.local(), move.local()));
      }
    }
    moves.put(cause, result);
    sizeBytes.addAndGet((long) MOVE_BYTES * result.length);
    return result;
  }

  private NotCheckable nondeterminismError(ModelHost host) {
    String cause =
        globals
            .fingerprint()
            .add(host)
            .identityTable()
            .map(
                place ->
                    place.describe()
                        + " holds a hash table whose keys have identity hashes, so its order"
                        + " varies: give the keys a hashCode, or use a LinkedHashMap or LinkedHashSet")
            .orElse("take time and randomness only from the host, and avoid identity hashes");
    return new NotCheckable("a service is not deterministic: " + cause);
  }

  private Move runStep(Move.Cause cause, int[] script) {
    Local local = local(cause.local());
    ModelHost host = hosts.get(local.node());
    local.snapshot().restore();
    globals.restore(cause.globals());
    turn.begin(script);
    turn.uniqueIds = host::uniqueName;
    turn.clocksNanos[local.node()] = clocks.nanos(cause.time());
    Throwable thrown = runUserCode(() -> apply(host, cause.input()));
    int[] sent = turn.sent.stream().mapToInt(this::intern).toArray();
    if (thrown != null) {
      // The step failed, so it has no resulting node state or global state.
      return new Move(-1, -1, sent, List.of(), turn.usesTime, script, thrown);
    }
    List<Move.Event> events = new ArrayList<>();
    if (turn.request != null) {
      events.add(new Move.Event(Input.argument(cause.input()), false, internValue(turn.request)));
    }
    turn.answers.forEach(
        it -> events.add(new Move.Event(it.operation(), true, internValue(it.value()))));
    Fingerprint fingerprint = globals.fingerprint().add(host);
    int globalsId = globals.current(() -> fingerprint);
    return new Move(
        intern(local.node(), fingerprint),
        globalsId,
        sent,
        List.copyOf(events),
        turn.usesTime,
        script,
        null);
  }

  private void apply(ModelHost host, int input) {
    int argument = Input.argument(input);
    switch (Input.kind(input)) {
      case START -> host.onStart(subject.services);
      case CRASH -> host.onCrash();
      case RECEIVE -> host.onMessage(message(argument).from(), message(argument).payload());
      case FIRE -> host.onTimer(argument);
      case SAVE -> host.onSaved(argument);
      case ASK -> {
        Choice random = host.choices().choice("client");
        host.onQuestion(
            argument, Objects.requireNonNull(subject.clients).questions().apply(random));
      }
      case JUDGE -> host.toggleLiveness(argument);
    }
    host.finishStep();
  }

  /// Runs the user's code, and returns the exception that it throws, or null.
  private @Nullable Throwable runUserCode(Runnable code) {
    Throwable thrown = null;
    try {
      watchdog.run(() -> Confinement.run(code));
    } catch (NotCheckable | OutOfMemoryError e) {
      throw e;
    } catch (Throwable e) {
      thrown = e;
    }
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException();
    }
    if (turn.clockRead && !turn.timed) {
      throw new Refuted(Assumptions::withTime);
    }
    return thrown;
  }

  private int intern(int node, Fingerprint fingerprint) {
    ModelHost host = hosts.get(node);
    Packed key = fingerprint.packed();
    return locals.number(
        key,
        () -> {
          Snapshot snapshot = globals.snapshot(host);
          sizeBytes.addAndGet(LOCAL_BYTES + key.length() + snapshot.sizeBytes());
          return new Local(node, snapshot, host.status(), host.dead());
        });
  }

  private int intern(Message message) {
    List<Object> parts = List.of(message.from(), message.to(), message.stream(), message.payload());
    return messages.number(globals.fingerprint().add(parts).packed(), () -> message);
  }

  /// Assigns an id to a client's request or response. A snapshot is kept with it, because the
  /// object may be part of a node's state and change later.
  private int internValue(Object value) {
    Packed key = globals.fingerprint().add(value).packed();
    return values.number(key, () -> new SavedValue(value, globals.snapshot(value)));
  }

  /// Evaluates the invariants, and the `sometimes` properties, which must each hold in at least one
  /// reachable state. See [#restore] for the layout of `view`.
  synchronized Judgement judge(int[] view) {
    BitSet reached = new BitSet();
    Failure failure =
        evaluateIn(
            view,
            () -> {
              for (int i = 0; i < subject.situations.size(); i++) {
                reached.set(i, subject.situations.get(i).holds().getAsBoolean());
              }
              return firstFalse(subject.invariants, "it is not true that ");
            });
    int globalsId = globals.current(() -> globals.fingerprint().add(hosts));
    return new Judgement(globalsId, failure, reached);
  }

  /// Evaluates the `eventually` properties (goals), in a state in which nothing more can happen.
  synchronized @Nullable Failure judgeGoals(int[] view) {
    turn.goalsJudged = true;
    return evaluateIn(
        view, () -> firstFalse(subject.goals, "nothing more can happen, and it is not true that "));
  }

  /// Restores a cluster state.
  ///
  /// @param view the ids of each node's state, then of each node's time, and finally of the global
  ///   state
  synchronized void restore(int[] view) {
    int nodes = hosts.size();
    for (int node = 0; node < nodes; node++) {
      local(view[node]).snapshot().restore();
      turn.clocksNanos[node] = clocks.nanos(view[nodes + node]);
    }
    globals.restore(view[2 * nodes]);
  }

  /// Returns a node's services, in the state that was last restored or computed.
  synchronized List<Service> services(int node) {
    return hosts.get(node).services();
  }

  private @Nullable Failure evaluateIn(int[] view, Supplier<Optional<Failure>> properties) {
    restore(view);
    turn.begin(new int[0]);
    subject.readableHosts = hosts;
    try {
      Failure failure = evaluate("a property", properties);
      for (int node = 0; failure == null && node < hosts.size(); node++) {
        requireUnchanged(node, view[node]);
      }
      return failure;
    } finally {
      subject.readableHosts = null;
    }
  }

  /// Throws if evaluating a property has modified the node. The next restore would undo the change,
  /// so the search could miss a violation that depends on it. Changes that leave the fingerprint
  /// intact are allowed, such as a map caching its `keySet()`.
  private void requireUnchanged(int node, int local) {
    if (!local(local).snapshot().isCurrent()
        && !locals.hasNumber(globals.fingerprint().add(hosts.get(node)).packed(), local)) {
      throw new NotCheckable(
          "a property changes a service: keep its state in an object that simulate creates");
    }
  }

  /// Runs a check that the user wrote, and returns its failure or null. An exception is a failure
  /// too.
  synchronized @Nullable Failure evaluate(String name, Supplier<Optional<Failure>> check) {
    List<Failure> found = new ArrayList<>();
    Throwable thrown = runUserCode(() -> check.get().ifPresent(found::add));
    if (thrown != null) {
      return new Failure(name + " throws " + thrown, thrown);
    }
    return found.isEmpty() ? null : found.getFirst();
  }

  private static Optional<Failure> firstFalse(List<Subject.Property> properties, String prefix) {
    for (Subject.Property property : properties) {
      if (!property.holds().getAsBoolean()) {
        return Optional.of(new Failure(prefix + property.description(), null));
      }
    }
    return Optional.empty();
  }

  /// Reruns a step to produce a readable description, which the caller can then read from [#turn].
  synchronized void narrate(Move.Cause cause, Move move) {
    turn.narrating = true;
    Move _ = runStep(cause, move.script());
    turn.narrating = false;
    if (turn.request != null) {
      turn.detail = turn.request.toString();
    }
  }

  private record SavedValue(Object value, Snapshot snapshot) {}
}

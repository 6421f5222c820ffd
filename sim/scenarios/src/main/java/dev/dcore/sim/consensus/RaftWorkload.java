package dev.dcore.sim.consensus;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.sim.history.HistoryPicture;
import dev.dcore.sim.history.KeyValueModel;
import dev.dcore.sim.history.Linearizability;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.history.Verdict;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs several [RaftClient]s, and checks their responses against the [CommittedLog]:
///
/// - An acknowledged write is committed, with the result that its client received.
/// - Each command of a session is applied at most once.
/// - A stale read returns a past state. Reads from one node never go back in time, unless the node
///   restarts and so begins a new *incarnation*.
/// - All other operations are linearizable.
final class RaftWorkload implements Observer {
  private static final int CLIENTS = 5;
  private static final int KEYS = 4;

  /// The step limit of the linearizability check. A few hundred operations on one key typically
  /// need a few thousand steps.
  private static final long STEPS_MAX = 3_000_000;

  private record Pending(SimProcess process, Listener listener) {}

  /// The nodes under test: ours, or those of another Raft implementation.
  interface Replicas {
    boolean running(SimProcess process);

    /// The number of the node's current incarnation.
    int incarnation(SimProcess process);

    /// Sends a request, which is identified by its `ticket`. The implementation calls [#answered]
    /// at most once with that ticket.
    void ask(SimProcess process, long ticket, GroupRequest request);
  }

  private record ProductReplicas(ReadChecker reads) implements Replicas {
    @Override
    public boolean running(SimProcess process) {
      return process.running();
    }

    @Override
    public int incarnation(SimProcess process) {
      return process.starts();
    }

    @Override
    public void ask(SimProcess process, long ticket, GroupRequest request) {
      reads.asked(ticket, request);
      process.command(new Command.UseGroup(ticket, request));
    }
  }

  @FunctionalInterface
  interface Listener {
    void answered(long ticket, GroupAnswer answer);
  }

  private record Incarnation(SimProcess process, int number) {}

  private final Simulation simulation;
  private final Replicas replicas;
  private final CommittedLog committed;
  private final Consumer<String> violations;
  private final List<RaftClient> clients = new ArrayList<>();
  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private final List<Operation<KeyValueModel.Input, KeyValueModel.Output>> history =
      new ArrayList<>();
  private final Map<Incarnation, Long> lastReadPositions = new LinkedHashMap<>();
  private long lastTicket;
  private boolean running = true;
  private int unknown;
  private @Nullable String picture;

  RaftWorkload(
      Simulation simulation,
      CommittedLog committed,
      Consumer<String> violations,
      ReadChecker reads) {
    this(simulation, committed, violations, new ProductReplicas(reads));
  }

  RaftWorkload(
      Simulation simulation,
      CommittedLog committed,
      Consumer<String> violations,
      Replicas replicas) {
    this.simulation = simulation;
    this.replicas = replicas;
    this.committed = committed;
    this.violations = violations;
    Choices choices = simulation.choices("clients");
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(new RaftClient(this, i, i % 2 == 0, KEYS, choices.of("client-" + i)));
    }
  }

  void begin() {
    clients.forEach(RaftClient::begin);
  }

  /// Stops the clients from starting new operations.
  void end() {
    running = false;
  }

  boolean idle() {
    return clients.stream().allMatch(RaftClient::idle);
  }

  /// Returns whether every client has started a write at or after this time, and has had it
  /// acknowledged.
  boolean allAcknowledgedSince(long nanos) {
    return clients.stream().allMatch(client -> client.acknowledgedNanos() >= nanos);
  }

  int operations() {
    return history.size();
  }

  int unknownOutcomes() {
    return unknown;
  }

  /// Returns an HTML picture of the non-linearizable history, or null if [#check] found none.
  @Nullable String picture() {
    return picture;
  }

  // ---------------------------------------------------------------------------- called by clients

  boolean isRunning() {
    return running;
  }

  int nodes() {
    return simulation.processes().size();
  }

  SimProcess process(int index) {
    return simulation.processes().get(index);
  }

  boolean running(SimProcess process) {
    return replicas.running(process);
  }

  /// Returns the index of the node with this id, or -1 for null.
  int indexOf(@Nullable NodeId id) {
    return id == null ? -1 : (int) id.low() - 1;
  }

  long nowNanos() {
    return simulation.queue().nowNanos();
  }

  void in(long nanos, Runnable action) {
    simulation.queue().in(nanos, action);
  }

  /// Sends a request to a node. The listener is called at most once, as a separate simulation event
  /// after the node has answered.
  ///
  /// @return the ticket, a positive number that identifies the request
  long ask(SimProcess process, GroupRequest request, Listener listener) {
    long ticket = ++lastTicket;
    pending.put(ticket, new Pending(process, listener));
    replicas.ask(process, ticket, request);
    return ticket;
  }

  @Override
  public void delivered(SimProcess process, Delivery delivery) {
    if (delivery instanceof Delivery.GroupAnswered(long ticket, GroupAnswer answer)) {
      answered(process, ticket, answer);
    }
  }

  void answered(SimProcess process, long ticket, GroupAnswer answer) {
    Pending waiting = pending.remove(ticket);
    if (waiting == null || waiting.process() != process) {
      violations.accept(process.name() + " answers twice, or without a request: " + answer);
    } else {
      simulation.queue().in(0, () -> waiting.listener().answered(ticket, answer));
    }
  }

  void recordResult(
      int client,
      KeyValueModel.@Nullable Input input,
      KeyValueModel.Output output,
      long invokedNanos) {
    if (input != null) {
      history.add(new Operation<>(client, input, output, invokedNanos, nowNanos()));
    }
  }

  /// Records an operation whose outcome is unknown. Reads are skipped, because they have no effect.
  void recordUnknown(int client, KeyValueModel.@Nullable Input input, long invokedNanos) {
    if (input != null && !(input instanceof KeyValueModel.Input.Get)) {
      unknown++;
      history.add(Operation.unknown(client, input, invokedNanos));
    }
  }

  void violate(String what) {
    violations.accept(what);
  }

  // ----------------------------------------------------------------------------------- the checks

  /// Checks that a client received the result of the committed entry.
  void checkAcknowledged(Applied reported) {
    long position = reported.position();
    if (!committed.has(position)) {
      violate("a write is acknowledged at " + position + ", where nothing was committed");
    } else if (!same(reported, committed.applied(position))) {
      violate(
          "a write is acknowledged at "
              + position
              + " with result "
              + reported
              + ", but was applied as "
              + committed.applied(position));
    }
  }

  private static boolean same(Applied reported, Applied expected) {
    return switch (reported) {
      case Applied.Executed executed ->
          expected instanceof Applied.Executed other
              && Arrays.equals(executed.result(), other.result());
      case Applied.Repeated repeated ->
          expected instanceof Applied.Repeated other
              && Arrays.equals(repeated.result(), other.result());
      case Applied.Opened _, Applied.Closed _, Applied.Ticked _, Applied.Rejected _ ->
          reported.equals(expected);
    };
  }

  /// The cluster's commit index.
  long committed() {
    return committed.last();
  }

  /// Checks that a linearizable read reflects everything that was committed before it was sent.
  ///
  /// @param positionMin the commit index at the time when the read was sent
  void checkFreshness(SimProcess process, long position, long positionMin) {
    if (position < positionMin) {
      violate(
          process.name()
              + " reads at "
              + position
              + ", but "
              + positionMin
              + " entries were committed before it was asked");
    }
  }

  /// Checks a read against the committed state at its position.
  void checkRead(SimProcess process, long position, String key, KeyValueModel.Output.Found found) {
    Incarnation incarnation = new Incarnation(process, replicas.incarnation(process));
    long positionMin = lastReadPositions.getOrDefault(incarnation, 0L);
    if (position < positionMin) {
      violate(process.name() + " reads at " + position + " after it read at " + positionMin);
    }
    lastReadPositions.put(incarnation, position);
    if (position > committed.last()) {
      violate(
          process.name()
              + " reads at "
              + position
              + ", but only "
              + committed.last()
              + " entries are committed");
      return;
    }
    byte[] value = committed.valueAt(KvCalls.bytes(key), position);
    String expected = value == null ? null : KvCalls.text(value);
    if (!Objects.equals(expected, found.value())) {
      violate(
          process.name()
              + " reads "
              + found.value()
              + " from key "
              + key
              + " at "
              + position
              + ", but the value was "
              + expected);
    }
  }

  /// Runs the final checks. Operations that are still in flight count as unknown.
  void check() {
    clients.forEach(RaftClient::abandon);
    checkCounters();
    KeyValueModel model = new KeyValueModel();
    switch (Linearizability.check(model, history, STEPS_MAX)) {
      case Verdict.Linearizable _ -> {}
      case Verdict.Violation violation -> {
        picture = HistoryPicture.html(model, violation);
        violate(HistoryPicture.text(model, violation));
      }
      case Verdict.Unknown(Object part, long steps) ->
          violate("the history of " + part + " could not be checked in " + steps + " steps");
    }
  }

  /// Checks that each command of a session was executed at most once.
  private void checkCounters() {
    for (RaftClient client : clients) {
      for (long sequence = 1; sequence <= client.sequence(); sequence++) {
        String key = RaftClient.counter(client.number(), sequence);
        KvQuery question = new KvQuery.Get(KvCalls.bytes(key), 0);
        KvAnswer answer = KvMachine.query(question, committed.state().reader());
        if (answer instanceof KvAnswer.Found(long _, List<KvItem> items, boolean _)
            && !items.isEmpty()
            && items.getFirst().version() != 1) {
          violate(
              "command "
                  + sequence
                  + " of client "
                  + client.number()
                  + " was applied "
                  + items.getFirst().version()
                  + " times");
        }
      }
    }
  }
}

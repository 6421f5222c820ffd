package dev.dcore.sim.leaderless;

import static dev.dcore.sim.crdt.SessionGuarantee.MONOTONIC_READS;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Answer;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Page;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.kernel.service.Question;
import dev.dcore.sim.crdt.ReplicaHistory;
import dev.dcore.sim.crdt.Session;
import dev.dcore.sim.leaderless.Data.Row;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.scenario.Cluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One machine of [CrdtScenario], and the test application on it. The application listens to every
/// change, so that the history records each state that the replica exposes. The history checks
/// consistency per *session*, and the application has two: one for its calls and one for its
/// listener. Both survive restarts, and end only when the machine loses its data.
final class Replica {
  /// The page size of a scan. It is small, so that a scan takes several pages.
  private static final int PAGE_ENTRIES = 16;

  final SimProcess process;

  /// Whether the machine belongs to the cluster: false before it joins, and after its permanent
  /// removal.
  boolean member;

  private final Cluster machines;
  private final ReplicaHistory<Row, Long> history;
  private final Expiries expiries;
  private Session<Row, Long> client;
  private Session<Row, Long> listener;

  /// The replica's state as the listener knows it. It is built from a scan when the process starts,
  /// and then updated with each change.
  private final Map<Row, List<Long>> mirror = new LinkedHashMap<>();

  /// All values that the listener has observed since the replica last lost its data.
  private final Map<Row, Set<Long>> observed = new LinkedHashMap<>();

  Replica(
      SimProcess process, Cluster machines, ReplicaHistory<Row, Long> history, Expiries expiries) {
    this.expiries = expiries;
    this.process = process;
    this.machines = machines;
    this.history = history;
    this.client = history.session(name() + "'s client");
    this.listener = history.session(name() + "'s listener", List.of(MONOTONIC_READS));
  }

  String name() {
    return process.name();
  }

  /// The session of the calls that involve only this replica.
  Session<Row, Long> client() {
    return client;
  }

  Map<Row, List<Long>> mirror() {
    return mirror;
  }

  void onDataLost() {
    client.end();
    listener.end();
    client = history.session(name() + "'s client");
    listener = history.session(name() + "'s listener", List.of(MONOTONIC_READS));
    observed.clear();
    expiries.forgetCopies(this);
  }

  void onStarted() {
    mirror.clear();
    later(
        () -> {
          Data.OBJECTS.forEach(this::listen);
          scan(state -> state.forEach(this::onFound));
        });
  }

  /// A disk error may have cut the first scan short, so the listener repeats it after the pause.
  void onPaused() {
    Consumer<Optional<String>> onFailure =
        reason -> {
          if (reason.isEmpty()) {
            later(() -> scan(state -> state.forEach(this::onFound)));
          }
        };
    later(() -> send(new Questions.WatchFailures(onFailure), _ -> {}));
  }

  private void onFound(Row key, List<Long> values) {
    mirror.putIfAbsent(key, values);
    onObserved(key, values);
  }

  private void onObserved(Row key, List<Long> values) {
    observed.computeIfAbsent(key, _ -> new LinkedHashSet<>()).addAll(values);
    values.forEach(value -> expiries.onHeld(this, key, value));
  }

  private void listen(ObjectId object) {
    Consumer<Entry> onChange =
        entry -> {
          Row key = Row.of(object, entry);
          List<Long> values = Data.values(object, entry);
          mirror.put(key, values);
          onObserved(key, values);
          read(listener, key).returned(values);
        };
    send(new Questions.Subscribe(object, onChange), _ -> {});
  }

  /// Records the start of a read in the session. A read of [Data#QUOTA] gets a separate session,
  /// because session guarantees do not apply to that key. Neither do they to a local read of a
  /// value that a wrong wall clock hides.
  Session.Read<Long> read(Session<Row, Long> session, Row key) {
    return read(session, key, mayHide(key));
  }

  /// Like [#read(Session, Row)], for a read that other replicas take part in.
  Session.Read<Long> readAtQuorum(Session<Row, Long> session, Row key) {
    return read(session, key, false);
  }

  private Session.Read<Long> read(Session<Row, Long> session, Row key, boolean hides) {
    boolean exempt = hides || key.equals(Data.QUOTA);
    return (exempt ? history.session(name(), List.of()) : session).read(key);
  }

  boolean mayHide(Row key) {
    return expiries.mayHide(this, key);
  }

  /// Reads all entries, and records the reads in both the client's and the listener's session. The
  /// callback is never called if the replica stops or rejects the scan.
  void scan(Consumer<Map<Row, List<Long>>> answer) {
    Map<Row, List<Session.Read<Long>>> reads = new LinkedHashMap<>();
    observed
        .keySet()
        .forEach(key -> reads.put(key, List.of(read(client, key), read(listener, key))));
    scan(
        0,
        new byte[0],
        new LinkedHashMap<>(),
        state -> {
          reads.forEach(
              (key, both) ->
                  both.forEach(read -> read.returned(state.getOrDefault(key, List.of()))));
          answer.accept(state);
        });
  }

  private void scan(
      int index, byte[] from, Map<Row, List<Long>> state, Consumer<Map<Row, List<Long>>> answer) {
    if (index == Data.OBJECTS.size()) {
      answer.accept(state);
      return;
    }
    ObjectId object = Data.OBJECTS.get(index);
    ask(
        new Questions.Scan(object, from, PAGE_ENTRIES),
        (Page<Entry> page) -> {
          page.items().forEach(each -> state.put(Row.of(object, each), Data.values(object, each)));
          byte[] next = page.next();
          later(
              () ->
                  scan(
                      next == null ? index + 1 : index,
                      next == null ? new byte[0] : next,
                      state,
                      answer));
        });
  }

  /// Returns the status, or null if the replica is down, busy or still loading.
  @Nullable Status status() {
    return askNow(new Questions.AskStatus());
  }

  /// Returns whether all of the replica's state is durable. A replica delays reads while it has
  /// unsynced state, so an immediate answer shows that it has none.
  boolean isSaved() {
    return askNow(new Questions.Size(Data.MAP)) != null;
  }

  /// Returns the durable values of a key, or an empty list if the replica does not answer at once.
  List<Long> peek(Row key) {
    Entry entry = entry(key);
    return entry == null ? List.of() : Data.values(key.object(), entry);
  }

  /// Returns the saved entry, or null if the replica does not answer at once.
  @Nullable Entry entry(Row key) {
    return askNow(new Questions.Read(key.object(), key.bytes(), Consistency.ONE, 0));
  }

  boolean hasObserved(Row row, long value) {
    Set<Long> values = observed.get(row);
    return values != null && values.contains(value);
  }

  /// Returns the values that the listener observed earlier, but that the key no longer has. Returns
  /// an empty list if the listener has not seen the key since the process started.
  List<Long> removedValues(Row row) {
    List<Long> now = mirror.get(row);
    Set<Long> everObserved = observed.get(row);
    return now == null || everObserved == null
        ? List.of()
        : everObserved.stream().filter(value -> !now.contains(value)).toList();
  }

  private <T> @Nullable T askNow(Question<Answer<T>> question) {
    List<T> answer = new ArrayList<>();
    // `prompt` means that the process is running, and is neither paused nor busy.
    if (process.prompt()) {
      ask(question, answer::add);
    }
    return answer.isEmpty() ? null : answer.getFirst();
  }

  /// Sends a request to the replica, and calls back only if it succeeds.
  <T> void ask(Question<Answer<T>> question, Consumer<T> onSuccess) {
    send(
        question,
        answer -> {
          if (answer.ok()) {
            onSuccess.accept(answer.get());
          }
        });
  }

  /// Sends a request, unless the node is down. An injected crash can occur during any request, even
  /// between two consecutive calls of this method.
  <A> void send(Question<A> question, Consumer<A> answer) {
    if (process.running()) {
      process.ask(question, answer);
    }
  }

  /// Runs an action after the node's current step, unless the process ends first.
  private void later(Runnable action) {
    after(0, action);
  }

  /// Runs an action after a delay, unless the process ends first.
  void after(long nanos, Runnable action) {
    machines.whileRunning(process, nanos, action);
  }
}

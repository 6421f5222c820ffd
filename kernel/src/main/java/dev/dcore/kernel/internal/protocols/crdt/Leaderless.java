package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Answer;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Listed;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Page;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.store.StateReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Replicates data types to all members, without a leader. It answers the application's requests,
/// which are called [Questions].
///
/// ```text
///   Questions -> Operations -> LocalWriter -> Replica <-- Deltas  pushes new rows to all peers
///                    |                         |  |  ^--- Repair  pulls differences from a peer
///                 Catalog <--------------------+  |  ^--- Quorums syncs rows with a quorum
///                                              Storage       |
///   Enrolment -> Roster -> Retirement                      Peers  saves before it sends
/// ```
///
/// Read [Replica] and [Row] first, then [Deltas] and [Repair]: those four are a complete eventually
/// consistent store. [Quorums] adds consistency levels, and [Retirement] bounds the metadata.
/// [HandOver] and [CatchUp] keep quorums overlapping while members stop and return, and
/// [VoterChange] while the voters change. [Expiry] deletes values with a time to live. [Digests]
/// keeps idle replicas cheap. [Parts] wires all these components together.
///
/// This class manages the life cycle. The service is *dormant* until the first update or quorum
/// read on any member. While dormant, it creates no files, and after its [FirstCopy] sets no timers
/// and sends no messages.
public final class Leaderless implements Service {
  /// The name of the replica's [DurableKeys]. It is also the prefix of their file names.
  public static final String KEYS = "dcore-crdt";

  /// The maximum number of messages that are buffered while the replica loads. Anti-entropy
  /// recovers the rest.
  private static final int DEFERRED_MESSAGES_MAX = 64;

  /// How long a call that has no timeout of its own waits for the [FirstCopy].
  private static final long COPY_WAIT_NANOS = Duration.ofSeconds(5).toNanos();

  private enum State {
    DORMANT,
    LOADING,
    RUNNING,
    STOPPED
  }

  private final Host host;
  private final LeaderlessConfig config;
  private final LongConsumer onSize;
  private final DurableKeys keys;
  private final Storage storage;
  private final Timers<KeyRange> loading;
  private final Timers<Boolean> period;
  private final FirstCopy firstCopy;
  private final VoterSets voters;

  /// Calls and messages that wait for the replica to finish loading.
  private final List<Runnable> deferred = new ArrayList<>();

  /// The questions that have no answer yet.
  private final Set<Call<?>> calls = new LinkedHashSet<>();

  private long callsBytes;
  private State state = State.DORMANT;

  /// Whether the replica must stay dormant because the node is stopping. If it woke now, it would
  /// be added to the list of replicas (the roster), but would never hand its data over to the
  /// others.
  private boolean staysDormant;

  private boolean opened;

  private final List<Consumer<Optional<String>>> failureListeners = new ArrayList<>();

  /// Why calls are refused, while the replica is paused, has stopped or stays dormant.
  private String failure = "the node is stopping";

  /// Whether a disk error delays the storage's writes. New calls are refused meanwhile.
  private boolean paused;

  private @Nullable NodeIdentity self;
  private @Nullable Parts parts;

  public Leaderless(Host host, LeaderlessConfig config) {
    this(host, config, _ -> {});
  }

  /// @param onSize receives the size of all rows whenever it changes
  public Leaderless(Host host, LeaderlessConfig config, LongConsumer onSize) {
    this.onSize = onSize;
    this.host = host;
    this.config = config;
    this.keys = host.keys(KEYS);
    this.storage = new Storage(host::timers, keys, this::stop);
    keys.onPause(this::onPause);
    this.loading = host.timers(this::load);
    this.period = host.timers(_ -> onPeriod());
    this.voters = new VoterSets(storage, () -> parts().voterChange.onSetsChanged());
    this.firstCopy =
        new FirstCopy(
            host, storage, config, voters, () -> state == State.LOADING, this::wakeAndGetParts);
    host.serve(Peers.SUBJECT, this::onRequest);
    host.serve(DatagramMessage.DIGEST, this::onDigest);
    host.serve(FirstCopy.SUBJECT, (_, _, answer) -> answer.accept(firstCopy.reply(mayHaveData())));
    host.answer(Questions.AwaitFirstCopy.class, this::onAwaitFirstCopy);
    host.answer(Questions.AskMissingCopy.class, (_, answer) -> answer.accept(firstCopy.missing()));
    host.answer(Questions.Update.class, this::onUpdate);
    host.answer(Questions.Read.class, this::onRead);
    host.answer(Questions.Scan.class, this::onScan);
    host.answer(Questions.ListObjects.class, this::onList);
    host.answer(Questions.Size.class, this::onSize);
    host.answer(Questions.Forget.class, this::onForget);
    host.answer(Questions.Identify.class, this::onIdentify);
    host.answer(Questions.HandOver.class, this::onHandOver);
    host.answer(Questions.AskStatus.class, this::onStatus);
    host.answer(Questions.Collect.class, this::onCollect);
    host.answer(Questions.Snapshot.class, this::onSnapshot);
    host.answer(Questions.WatchFailures.class, this::onWatchFailures);
    host.answer(Questions.AskWhoCounts.class, (_, answer) -> answer.accept(config::weakestCounted));
    host.answer(Questions.AskKeepers.class, (_, answer) -> answer.accept(keepers()));
    host.answer(Questions.UseVoters.class, (question, _) -> onVoters(question.voters()));
    host.answer(
        Questions.Unsubscribe.class,
        (question, answer) -> answer.accept(parts().catalog.unsubscribe(question.subscription())));
    host.answer(
        Questions.Subscribe.class,
        (subscription, answer) -> {
          parts().catalog.subscribe(subscription);
          answer.accept(true);
        });
  }

  @Override
  public void start(NodeIdentity identity) {
    self = identity;
    firstCopy.onStart(identity.id());
    // If an earlier run of this node created the replica's files, load them now.
    if (keys.kept()) {
      wake();
    }
  }

  @Override
  public void onMember(MemberEvent event) {
    firstCopy.hurry();
    if (state == State.RUNNING) {
      parts().onMember(event);
    }
  }

  // ------------------------------------------------------------------------------------ questions

  private void onUpdate(Questions.Update update, Consumer<Answer<List<Entry>>> answer) {
    Refusal refusal =
        Validation.object(update.object()).or(Validation.ttl(update.object(), update.ttlMillis()));
    new Call<>(answer, ErrorCode.INDETERMINATE)
        .withBytes(update.changes().stream().mapToLong(Change::bytes).sum())
        .afterCopy(update.object(), update.consistency(), update.timeoutNanos())
        .run(
            refusal.or(Validation.changes(update.object(), update.changes())),
            null,
            call -> parts().update(update, call));
  }

  private void onRead(Questions.Read read, Consumer<Answer<Entry>> answer) {
    new Call<>(answer, ErrorCode.UNAVAILABLE)
        .afterCopy(read.object(), read.consistency(), read.timeoutNanos())
        .run(
            Validation.object(read.object()).or(Validation.key(read.object(), read.key())),
            read.consistency().equals(Consistency.ONE) ? new Entry(read.key(), List.of()) : null,
            call -> parts().operations.read(read, call));
  }

  private void onScan(Questions.Scan scan, Consumer<Answer<Page<Entry>>> answer) {
    Key object = Key.of(scan.object());
    new Call<>(answer, ErrorCode.UNAVAILABLE)
        .afterCopy(scan.object(), Consistency.ONE, COPY_WAIT_NANOS)
        .run(
            Validation.object(scan.object()).or(Validation.limit(scan.limit())),
            new Page<>(List.of(), null),
            call -> call.accept(Answer.of(catalog().scan(object, scan.from(), scan.limit()))));
  }

  private void onList(Questions.ListObjects list, Consumer<Answer<Page<Listed>>> answer) {
    new Call<>(answer, ErrorCode.UNAVAILABLE)
        .afterCopy()
        .run(
            Validation.limit(list.limit()),
            new Page<>(List.of(), null),
            call -> call.answerOnceSaved(catalog().list(list.prefix(), list.from(), list.limit())));
  }

  private void onSize(Questions.Size size, Consumer<Answer<Long>> answer) {
    new Call<>(answer, ErrorCode.UNAVAILABLE)
        .afterCopy(size.object(), Consistency.ONE, COPY_WAIT_NANOS)
        .run(
            Validation.object(size.object()),
            0L,
            call -> call.answerOnceSaved(catalog().size(Key.of(size.object()))));
  }

  private void onForget(Questions.Forget forget, Consumer<Answer<Boolean>> answer) {
    new Call<>(answer, ErrorCode.INDETERMINATE)
        .run(
            Refusal.NONE,
            false,
            call -> {
              Answer<Boolean> forgotten = parts().enrolment.forget(forget.member());
              storage.whenSaved(() -> call.accept(forgotten));
            });
  }

  private void onIdentify(Questions.Identify question, Consumer<Optional<NodeId>> answer) {
    answer.accept(
        state == State.RUNNING ? parts().roster.idOf(question.member()) : Optional.empty());
  }

  /// Starts the hand-over, in which a stopping node copies its data to the other replicas. This
  /// call is exempt from the limit on pending calls.
  private void onHandOver(Questions.HandOver question, Consumer<Answer<Boolean>> answer) {
    switch (paused ? State.STOPPED : state) {
      case DORMANT -> {
        staysDormant = true;
        answer.accept(Answer.of(true));
      }
      case STOPPED -> answer.accept(Answer.refused(new Refusal(ErrorCode.UNAVAILABLE, failure)));
      case LOADING, RUNNING -> {
        Call<Boolean> call = new Call<>(answer, ErrorCode.UNAVAILABLE);
        calls.add(call);
        whenRunning(() -> parts().handOver(question, call));
      }
    }
  }

  /// Does not wait for the disk, because operators need the status most when the disk is stalled.
  private void onStatus(Questions.AskStatus question, Consumer<Answer<Status>> answer) {
    new Call<>(answer, ErrorCode.UNAVAILABLE)
        .run(
            Refusal.NONE,
            Status.dormant(config.replicasMin()),
            call -> call.accept(Answer.of(parts().status())));
  }

  private void onCollect(Questions.Collect question, Consumer<Answer<Boolean>> answer) {
    new Call<>(answer, ErrorCode.UNAVAILABLE)
        .run(Refusal.NONE, true, call -> parts().collect(() -> call.accept(Answer.of(true))));
  }

  /// Answers with a snapshot of the stored keys. They are consistent after each write, so this also
  /// works while the replica is loading, or after it has stopped. A running replica waits for its
  /// [FirstCopy], so that a backup does not silently lack data.
  private void onSnapshot(
      Questions.Snapshot question, Consumer<Answer<Optional<StateReader>>> answer) {
    if (opened && (state != State.RUNNING || firstCopy.missing().isEmpty())) {
      answer.accept(Answer.of(Optional.of(keys.snapshot())));
    } else {
      new Call<>(answer, ErrorCode.UNAVAILABLE)
          .afterCopy()
          .run(
              Refusal.NONE,
              Optional.empty(),
              call -> call.accept(Answer.of(Optional.of(keys.snapshot()))));
    }
  }

  private Optional<List<VoterList.Voter>> keepers() {
    boolean follows =
        state == State.LOADING || (state == State.RUNNING && parts().voterChange.followsStore());
    return follows ? Optional.of(voters.keepers()) : Optional.empty();
  }

  private void onVoters(VoterList list) {
    voters.useVoters(list);
    firstCopy.hurry();
    if (state == State.RUNNING) {
      parts().onVoters();
    }
  }

  /// Answers once the initial sync is complete and durable. It must be durable because a later scan
  /// reads only saved rows.
  private void onAwaitFirstCopy(Questions.AwaitFirstCopy question, Consumer<Boolean> answer) {
    if (state == State.STOPPED) {
      answer.accept(true);
    } else {
      Call<Boolean> call = new Call<>(_ -> answer.accept(true), ErrorCode.UNAVAILABLE);
      call.outlastsPause = true;
      calls.add(call);
      firstCopy.whenComplete(() -> call.answerOnceSaved(true));
    }
  }

  private void onWatchFailures(Questions.WatchFailures question, Consumer<Boolean> answer) {
    failureListeners.add(question.listener());
    if (isUnavailable()) {
      question.listener().accept(Optional.of(failure));
    }
    answer.accept(true);
  }

  /// One question, from its arrival to its answer.
  private final class Call<T> implements Consumer<Answer<T>> {
    private final Consumer<Answer<T>> answer;
    private final ErrorCode ifInterrupted;
    private long bytes;
    private boolean begun;
    private boolean outlastsPause;

    /// The level at which [FirstCopy] must admit the call, or null if it need not.
    private @Nullable Consistency level;

    private long waitNanos;

    Call(Consumer<Answer<T>> answer, ErrorCode ifInterrupted) {
      this.answer = answer;
      this.ifInterrupted = ifInterrupted;
    }

    // Sets the size of this call's keys and values, which counts against the limit on pending
    // bytes.
    Call<T> withBytes(long payloadBytes) {
      bytes = payloadBytes;
      return this;
    }

    Call<T> afterCopy() {
      level = Consistency.ONE;
      waitNanos = COPY_WAIT_NANOS;
      return this;
    }

    /// Makes the call wait for the first copy, unless it is gossip's, which decides that itself.
    Call<T> afterCopy(ObjectId object, Consistency consistency, long timeoutNanos) {
      level = object.equals(Limits.MIRRORED) ? null : consistency;
      waitNanos = Math.clamp(timeoutNanos, 0, Operations.TIMEOUT_NANOS_MAX);
      return this;
    }

    /// Runs the action once the replica is running, unless the call is refused.
    ///
    /// @param ifDormant the answer to give at once if the replica is dormant, or null if the call
    ///   must wake the replica
    void run(Refusal refusal, @Nullable T ifDormant, Consumer<Call<T>> action) {
      boolean writes = ifInterrupted == ErrorCode.INDETERMINATE;
      Consistency heldAt = level == null || firstCopy.admits(level, writes) ? null : level;
      if (!refusal.isEmpty()) {
        answer.accept(Answer.refused(refusal));
      } else if (state == State.DORMANT && ifDormant != null && heldAt == null) {
        answer.accept(Answer.of(ifDormant));
      } else if (isUnavailable() || staysDormant) {
        answer.accept(Answer.refused(new Refusal(ErrorCode.UNAVAILABLE, failure)));
      } else if (calls.size() >= Limits.PENDING_MAX
          || callsBytes + bytes > Limits.PENDING_BYTES_MAX) {
        String reason = calls.size() + " calls on replicated data are pending; retry later";
        answer.accept(Answer.refused(new Refusal(ErrorCode.OVERLOADED, reason)));
      } else {
        calls.add(this);
        callsBytes += bytes;
        if (heldAt == null) {
          begin(ifDormant, action);
        } else {
          firstCopy.admit(heldAt, writes, waitNanos, () -> begin(ifDormant, action), this::refuse);
        }
      }
    }

    private void begin(@Nullable T ifDormant, Consumer<Call<T>> action) {
      if (!calls.contains(this)) {
        return; // It was refused during a pause, and must have no effect.
      }
      if (state == State.DORMANT && ifDormant != null) {
        accept(Answer.of(ifDormant));
      } else if (staysDormant) {
        refuse(failure);
      } else {
        whenRunning(
            () -> {
              begun = true;
              action.accept(this);
            });
      }
    }

    private void refuse(String reason) {
      accept(Answer.refused(new Refusal(ErrorCode.UNAVAILABLE, reason)));
    }

    void answerOnceSaved(T value) {
      storage.whenSaved(() -> accept(Answer.of(value)));
    }

    void interrupt() {
      if (state == State.STOPPED || !outlastsPause) {
        accept(Answer.refused(new Refusal(begun ? ifInterrupted : ErrorCode.UNAVAILABLE, failure)));
      }
    }

    @Override
    public void accept(Answer<T> result) {
      if (calls.remove(this)) {
        callsBytes -= bytes;
        answer.accept(result);
      }
    }
  }

  // ----------------------------------------------------------------------------------- life cycle

  private void onRequest(NodeId from, byte[] body, Consumer<Outcome> answer) {
    if (isUnavailable() || staysDormant) {
      answer.accept(new Outcome.Rejected(ErrorCode.UNAVAILABLE, failure));
    } else if (storage.overloaded() || deferred.size() >= DEFERRED_MESSAGES_MAX) {
      answer.accept(new Outcome.Rejected(ErrorCode.OVERLOADED, "the replica's disk is busy"));
    } else {
      whenRunning(() -> parts().onRequest(from, body, answer));
    }
  }

  /// A dormant replica declines, and is woken by the round of anti-entropy that follows.
  private void onDigest(NodeId from, byte[] digest, Consumer<Outcome> answer) {
    if (state == State.RUNNING && !paused && !storage.overloaded()) {
      parts().digests.onRequest(from, digest, answer);
    } else {
      answer.accept(Digests.DIFFERENT);
    }
  }

  private void whenRunning(Runnable action) {
    if (state == State.RUNNING) {
      action.run();
    } else {
      deferred.add(action);
      wake();
    }
  }

  private boolean mayHaveData() {
    return state == State.RUNNING ? parts().hasData() : state != State.DORMANT;
  }

  /// Wakes the replica and returns its components. Returns null if the replica is not running, for
  /// example because it is still loading.
  private @Nullable Parts wakeAndGetParts() {
    if (!staysDormant) {
      wake();
    }
    return state == State.RUNNING ? parts() : null;
  }

  private void wake() {
    if (state == State.DORMANT) {
      state = State.LOADING;
      keys.open(this::onOpened);
    }
  }

  private void onOpened(String error) {
    try {
      if (error.isEmpty()) {
        opened = true;
        voters.load();
        load(parts().replica.loadHeader());
      } else {
        stop(error);
      }
    } catch (MalformedFrame e) {
      stop(e.reason());
    }
  }

  /// Loads a page of rows, and lets the loop do other work before the next one.
  private void load(KeyRange range) {
    try {
      KeyRange rest = parts().replica.loadRows(range);
      if (rest != null) {
        loading.set(rest, 1);
        return;
      }
    } catch (MalformedFrame e) {
      stop(e.reason());
      return;
    }
    parts().onLoaded(this::run);
  }

  private void run() {
    if (state != State.LOADING) {
      return;
    }
    state = State.RUNNING;
    firstCopy.onLoaded(parts().hasData());
    parts().onRunning();
    // A random offset keeps members that woke together from repairing at the same moment.
    long periodNanos = config.repairPeriod().toNanos();
    period.set(true, host.choices().choice("phase").between(periodNanos / 2, periodNanos));
    List<Runnable> actions = List.copyOf(deferred);
    deferred.clear();
    actions.forEach(Runnable::run);
    firstCopy.release();
  }

  private void onPeriod() {
    period.set(true, config.repairPeriod().toNanos());
    if (!paused) {
      parts().onPeriod();
    }
  }

  private boolean isUnavailable() {
    return state == State.STOPPED || paused;
  }

  /// What is already in memory is saved after the pause, and anti-entropy then fetches the rest.
  private void onPause(Optional<String> reason) {
    if (state == State.STOPPED) {
      return;
    }
    paused = reason.isPresent();
    if (paused) {
      failure = "replicated data is unavailable until the disk works again: " + reason.get();
      failCalls();
    } else {
      failureListeners.forEach(each -> each.accept(Optional.empty()));
    }
  }

  private void stop(String reason) {
    if (state != State.STOPPED) {
      state = State.STOPPED;
      failure = "replicated data is unavailable until this node restarts: " + reason;
      host.trace(new LeaderlessTrace.ReplicaStopped(reason));
      period.cancel(true);
      firstCopy.onStopped();
      failCalls();
    }
  }

  private void failCalls() {
    deferred.clear();
    List.copyOf(calls).forEach(Call::interrupt);
    failureListeners.forEach(each -> each.accept(Optional.of(failure)));
  }

  private Catalog catalog() {
    return parts().catalog;
  }

  /// Creates the components lazily, so a node that never uses replicated data does not load their
  /// classes.
  private Parts parts() {
    if (parts == null) {
      parts =
          new Parts(
              host,
              Invariant.present(self, "the service has not started"),
              config,
              storage,
              voters,
              firstCopy::hasReachedSeeds);
      parts.replica.reportSizeTo(onSize);
    }
    return parts;
  }
}

package dev.dcore.kernel.internal.store.queue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.Metered;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.internal.store.StoreVersion;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state machine of job queues. A worker takes a job and must finish it within a visibility
/// timeout, or another worker gets it. After its last attempt a job is *dead*, and stays until a
/// user retries it, deletes it or puts its id again.
///
/// It applies [QueueCommand]s, answers [QueueQuestion]s, and returns [QueueAnswer]s.
/// [QueueMessages] encodes them all.
public final class QueueMachine implements StateMachine, Metered {
  /// The name of this state machine. Users' state machines cannot have names that start with a dot,
  /// so the name cannot clash with theirs.
  public static final String NAME = ".queue";

  /// The maximum size of a job's body. Every replica stores the body, so larger data should be
  /// stored elsewhere and referenced from the job.
  public static final int BODY_BYTES_MAX = 256 << 10;

  /// The maximum number of jobs that a worker can take with one command.
  public static final int TAKEN_MAX = 100;

  /// The maximum number of attempts per job. A job that fails this often will never succeed.
  public static final int ATTEMPTS_MAX = 1_000;

  /// The maximum size of a failure text in UTF-8, so that a page of failures fits in one answer.
  public static final int FAILURE_BYTES_MAX = 1_000;

  /// The maximum number of jobs that one query counts. Counting this many takes tens of
  /// milliseconds.
  static final int COUNTED_MAX = 100_000;

  private static final int JOBS_PER_PAGE = 1_000;
  private static final int QUEUES_PER_PAGE = 1_000;

  /// The first byte of a cursor among the held-back jobs. Other cursors begin with 0 or 1.
  private static final byte HELD_BACK_CURSOR = 2;

  /// The version that introduced [QueueCommand.GiveBack] and [QueueCommand.Clear].
  private static final int GIVE_BACK_VERSION = 2;

  private static final String COMMAND = "a command to a queue";

  @Override
  public int version() {
    return GIVE_BACK_VERSION;
  }

  @Override
  public int versionOf(byte[] command) {
    return QueueMessages.isGiveBackOrClear(command) ? GIVE_BACK_VERSION : 1;
  }

  @Override
  public byte[] meteredKinds() {
    return new byte[] {QueueState.JOB, QueueState.FAILURE};
  }

  /// Returns how many bytes a stored record counts towards the storage quota. A job is charged for
  /// its body, its index entry, its key and its deduplication id. The ids of finished jobs are not
  /// charged, because the store forgets them by itself and users cannot delete them.
  @Override
  public long meteredBytes(Entry record) {
    if (record.key()[0] != QueueState.JOB) {
      return record.value().length;
    }
    QueuedJob job = QueueMessages.JOB.decodeOwn(record.value(), "a job");
    long indexEntryBytes = record.key().length + (long) StoreLimits.KEY_OVERHEAD_BYTES;
    return job.body().length
        + indexEntryBytes
        + (job.id().isEmpty() ? 0 : indexEntryBytes + 2L * Bytes.utf8(job.id()).length)
        + (job.hasKey() ? indexEntryBytes + 2L * Bytes.utf8(job.key()).length : 0);
  }

  /// A job is released even if its failure cannot be recorded.
  @Override
  public byte @Nullable [] withoutOptionalData(byte[] command) {
    try {
      return QueueMessages.COMMANDS.decode(command) instanceof QueueCommand.Fail fail
          ? QueueMessages.COMMANDS.encode(QueueState.releaseOf(fail))
          : null;
    } catch (MalformedFrame _) {
      return null;
    }
  }

  @Override
  public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
    if (Arrays.equals(command, OlderIds.SWEEP)) {
      OlderIds.sweep(state);
      return new byte[0];
    }
    QueueCommand decoded =
        QueueMessages.COMMANDS.decodeOrThrow(command, COMMAND, UnknownCommand::new);
    QueueState queues = new QueueState(state);
    return QueueMessages.ANSWERS.encode(
        switch (decoded) {
          case QueueCommand.Put put -> queues.put(put, "", 0);
          case QueueCommand.KeyedPut keyed ->
              queues.put(keyed.put(), keyed.key(), keyed.predecessor());
          case QueueCommand.PutAll all -> queues.putAll(all);
          case QueueCommand.Take take -> queues.take(take);
          case QueueCommand.Ack ack -> queues.ack(ack);
          case QueueCommand.Release release -> queues.release(release);
          case QueueCommand.Fail fail -> queues.fail(fail);
          case QueueCommand.GiveBack giveBack -> queues.giveBack(giveBack);
          case QueueCommand.Extend extend -> queues.extend(extend);
          case QueueCommand.Retry retry -> queues.retry(retry);
          case QueueCommand.Delete delete -> queues.delete(delete);
          case QueueCommand.Clear clear -> queues.clear(clear);
        });
  }

  /// Answers a query, using the time of the last log entry as the current time. Only the leader
  /// knows how much time has passed since that entry.
  @Override
  public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
    return answer(query, state, state.nowNanos());
  }

  static byte[] answer(byte[] question, StateHistory state, long nowNanos) throws UnknownQuery {
    QueueQuestion decoded =
        QueueMessages.QUESTIONS.decodeOrThrow(
            question, "a question about queues", UnknownQuery::new);
    return QueueMessages.ANSWERS.encode(
        switch (decoded) {
          case QueueQuestion.Jobs jobs -> jobs(jobs, state, nowNanos);
          case QueueQuestion.Queues queues -> queues(queues, state, nowNanos);
          case QueueQuestion.Failures failures -> failures(failures, state, nowNanos);
        });
  }

  /// Validates the queue name in a query, and returns it.
  private static String validQueueName(String queue) throws UnknownQuery {
    String refusal = NamedRules.name("a queue's name", queue);
    if (!refusal.isEmpty()) {
      throw new UnknownQuery(refusal);
    }
    return queue;
  }

  private static QueueAnswer failures(
      QueueQuestion.Failures question, StateHistory state, long nowNanos) throws UnknownQuery {
    String queue = validQueueName(question.queue());
    return new QueueAnswer.Failures(
        question.jobs().stream()
            .limit(JOBS_PER_PAGE)
            .flatMap(
                job ->
                    QueueState.lastFailure(state, queue, job, nowNanos).stream()
                        .map(text -> new QueueAnswer.Failures.Failure(job, text)))
            .toList());
  }

  private static QueueAnswer jobs(QueueQuestion.Jobs question, StateHistory state, long nowNanos)
      throws UnknownQuery {
    String queue = validQueueName(question.queue());
    byte[] prefix = NamedRules.keys(QueueState.ORDER, queue);
    byte[] after = question.after();
    boolean afterHeldBack = after.length > 0 && after[0] == HELD_BACK_CURSOR;
    int limit = Math.clamp(question.limit(), 1, JOBS_PER_PAGE);
    List<Entry> found = new ArrayList<>();
    if (!afterHeldBack) {
      KeyRange range =
          question.dead() ? QueueState.due(queue, true, nowNanos) : KeyRange.ofPrefix(prefix);
      range = after.length > 0 ? range.after(Bytes.joined(prefix, after)) : range;
      found.addAll(state.list(range, limit + 1, Order.ASCENDING));
    }
    if (!question.dead() && found.size() <= limit) {
      byte[] heldBack = JobKeys.heldBack(queue);
      KeyRange range = KeyRange.ofPrefix(heldBack);
      range = afterHeldBack ? range.after(Bytes.joined(heldBack, Bytes.unprefixed(after))) : range;
      found.addAll(state.list(range, limit + 1 - found.size(), Order.ASCENDING));
    }
    List<QueuedJob> jobs =
        QueueState.jobs(state, queue, found.subList(0, Math.min(limit, found.size())));
    byte[] last =
        jobs.size() == found.size()
            ? new byte[0]
            : cursor(found.get(jobs.size() - 1).key(), prefix.length);
    return new QueueAnswer.Jobs(nowNanos, jobs, last);
  }

  /// Returns the cursor for an index entry: its key without the queue's prefix.
  private static byte[] cursor(byte[] indexed, int prefixBytes) {
    byte[] place = Arrays.copyOfRange(indexed, prefixBytes, indexed.length);
    return indexed[0] == QueueState.ORDER
        ? place
        : Bytes.joined(new byte[] {HELD_BACK_CURSOR}, place);
  }

  private static QueueAnswer queues(
      QueueQuestion.Queues question, StateHistory state, long nowNanos) {
    int limit = Math.clamp(question.limit(), 1, QUEUES_PER_PAGE);
    List<String> queues = new ArrayList<>();
    KeyRange rest = KeyRange.ofPrefix(new byte[] {QueueState.ORDER});
    if (!question.after().isEmpty()) {
      rest = after(question.after(), rest);
    }
    List<Entry> first = state.list(rest, 1, Order.ASCENDING);
    while (!first.isEmpty() && queues.size() < limit) {
      String queue = QueueState.Place.queue(first.getFirst().key());
      queues.add(queue);
      rest = after(queue, rest);
      first = state.list(rest, 1, Order.ASCENDING);
    }
    return new QueueAnswer.Queues(
        JobCounts.of(queues, state, nowNanos, COUNTED_MAX),
        !first.isEmpty(),
        question.withAges() ? OldestJobs.ageNanos(queues, state, nowNanos) : List.of());
  }

  private static KeyRange after(String queue, KeyRange range) {
    byte[] from = KeyRange.ofPrefix(NamedRules.keys(QueueState.ORDER, queue)).to();
    return from == null ? range : new KeyRange(from, range.to());
  }

  // -------------------------------------------------------------------------------------- refusals

  @Override
  public String refusal(byte[] command, StateReader state) {
    return codedRefusal(command, state).sentence();
  }

  @Override
  public Refusal codedRefusal(byte[] command, StateReader state) {
    if (Arrays.equals(command, OlderIds.SWEEP)) {
      return StoreVersion.of(state) >= StoreVersion.OLDER_JOB_IDS
          ? Refusal.NONE
          : notUpgraded("this command");
    }
    try {
      return refusalOf(QueueMessages.COMMANDS.decode(command), state);
    } catch (MalformedFrame e) {
      return new Refusal(ErrorCode.UNSUPPORTED, COMMAND + " cannot be read: " + e.reason());
    }
  }

  private static Refusal refusalOf(QueueCommand decoded, StateReader state) {
    Refusal nameRefusal = invalid(NamedRules.name("a queue's name", decoded.queue()));
    if (!nameRefusal.isEmpty()) {
      return nameRefusal;
    }
    return switch (decoded) {
      case QueueCommand.Put put -> refusal(put, "", 0, state);
      case QueueCommand.KeyedPut keyed -> refusal(keyed, state);
      case QueueCommand.PutAll all -> refusal(all, state);
      case QueueCommand.Retry retry -> refusal(retry, state);
      case QueueCommand.Delete delete -> refusal(delete, state);
      case QueueCommand.Take take ->
          take.max() < 1 || take.max() > TAKEN_MAX
              ? invalid("a worker can take 1 to " + TAKEN_MAX + " jobs at once")
              : invalid(NamedRules.time("the visibility timeout", 1, take.nanos()));
      case QueueCommand.Release release ->
          invalid(NamedRules.time("a delay", 0, release.delayNanos()));
      case QueueCommand.Fail fail -> refusal(fail, state);
      case QueueCommand.Extend extend ->
          invalid(NamedRules.time("the visibility timeout", 1, extend.nanos()));
      case QueueCommand.GiveBack back -> invalid(NamedRules.time("a delay", 0, back.delayNanos()));
      case QueueCommand.Ack _, QueueCommand.Clear _ -> Refusal.NONE;
    };
  }

  private static Refusal refusal(QueueCommand.KeyedPut keyed, StateReader state) {
    if (StoreVersion.of(state) < StoreVersion.JOB_KEYS) {
      return notUpgraded("jobs with a key");
    }
    Refusal key = invalid(NamedRules.name("a job's key", keyed.key()));
    return key.isEmpty() ? refusal(keyed.put(), keyed.key(), keyed.predecessor(), state) : key;
  }

  private static Refusal refusal(QueueCommand.PutAll all, StateReader state) {
    if (StoreVersion.of(state) < StoreVersion.JOB_BATCHES) {
      return notUpgraded("batches of jobs");
    }
    int jobs = all.bodies().size();
    long bytes = all.bodies().stream().mapToLong(body -> body.length).sum();
    if (jobs > QueueState.CHANGED_MAX || bytes > BODY_BYTES_MAX) {
      return new Refusal(
          ErrorCode.LIMIT_EXCEEDED,
          "the batch has %s jobs and %s bytes; the limits are %s and %s"
              .formatted(jobs, bytes, QueueState.CHANGED_MAX, BODY_BYTES_MAX));
    }
    QueueCommand.Put empty = all.put(new byte[0]);
    Refusal options =
        all.key().isEmpty()
            ? refusal(empty, "", 0, state)
            : refusal(new QueueCommand.KeyedPut(empty, all.key(), 0), state);
    return options.isEmpty() ? room(jobs, bytes, all.key(), state) : options;
  }

  private static Refusal refusal(QueueCommand.Retry retry, StateReader state) {
    if (StoreVersion.of(state) >= StoreVersion.DELAYED_JOB_RETRIED) {
      return Refusal.NONE;
    }
    // The time of the last entry lags, so a job without attempts may be dead by now.
    QueuedJob job = QueueState.find(state, retry.queue(), retry.number());
    return job != null
            && job.state(state.nowNanos()) == QueuedJob.State.DELAYED
            && !job.hasNoAttemptsLeft()
        ? notUpgraded("retrying a delayed job")
        : Refusal.NONE;
  }

  private static Refusal refusal(QueueCommand.Delete delete, StateReader state) {
    QueuedJob job =
        delete.mayHaveKey() ? null : QueueState.find(state, delete.queue(), delete.number());
    return job != null && job.hasKey()
        ? new Refusal(
            ErrorCode.UNSUPPORTED,
            "the job has a key, so a program or agent of 0.7 cannot continue or delete it;"
                + " upgrade it")
        : Refusal.NONE;
  }

  private static Refusal notUpgraded(String feature) {
    return new Refusal(
        ErrorCode.UNSUPPORTED,
        "not all agents of the store support " + feature + " yet; upgrade all of them");
  }

  private static Refusal refusal(
      QueueCommand.Put put, String key, long predecessor, StateReader state) {
    if (put.body().length > BODY_BYTES_MAX) {
      return new Refusal(
          ErrorCode.LIMIT_EXCEEDED,
          "the job has " + put.body().length + " bytes; the limit is " + BODY_BYTES_MAX);
    }
    if (put.attemptsMax() < 1 || put.attemptsMax() > ATTEMPTS_MAX) {
      return invalid("a job can have 1 to " + ATTEMPTS_MAX + " attempts");
    }
    Refusal refusal =
        put.id().isEmpty() ? Refusal.NONE : invalid(NamedRules.name("a job's id", put.id()));
    if (refusal.isEmpty()) {
      refusal = invalid(NamedRules.time("a delay", 0, put.delayNanos()));
    }
    return refusal.isEmpty() && QueueState.needsRoom(state, put, key, predecessor)
        ? room(1, put.body().length, key, state)
        : refusal;
  }

  /// Returns an empty refusal if the store has room for the jobs.
  private static Refusal room(int jobs, long bytes, String key, StateReader state) {
    return new Refusal(
        ErrorCode.STORE_FULL,
        NamedRules.room(
            "jobs",
            bytes,
            jobs * (key.isEmpty() ? 2 : 3),
            state,
            "finish or delete jobs, or free other space, such as a topic's backlog"));
  }

  private static Refusal refusal(QueueCommand.Fail fail, StateReader state) {
    int bytes = Bytes.utf8(fail.failure()).length;
    if (bytes > FAILURE_BYTES_MAX) {
      return new Refusal(
          ErrorCode.LIMIT_EXCEEDED,
          "the failure text has " + bytes + " bytes; the limit is " + FAILURE_BYTES_MAX);
    }
    Refusal delay = invalid(NamedRules.time("a delay", 0, fail.delayNanos()));
    return delay.isEmpty()
        ? new Refusal(
            ErrorCode.STORE_FULL, NamedRules.room("failures", bytes, 1, state, "delete dead jobs"))
        : delay;
  }

  /// Wraps the result of a validation. An empty message means that the command is valid, and gives
  /// an empty refusal.
  private static Refusal invalid(String message) {
    return new Refusal(ErrorCode.INVALID_ARGUMENT, message);
  }

  @Override
  public Companion companion() {
    return new QueueCompanion();
  }
}

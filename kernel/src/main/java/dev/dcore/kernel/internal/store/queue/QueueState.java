package dev.dcore.kernel.internal.store.queue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.GrantDelay;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.internal.store.StoreVersion;
import dev.dcore.kernel.internal.store.TokenOrigin;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Defines the storage layout of the [QueueMachine], and executes one command against it.
///
/// A job is *due* from the time at which a worker may take it. Taking a job moves its due time to
/// the end of the visibility timeout. A job that is due but has no attempts left is *dead*. Every
/// job has a number, and may also have an id that the client chose for deduplication.
///
/// ```text
/// key                           value
/// j queue 00 number:8           a job                                       (QueuedJob)
/// p queue 00 number:8           a large job's changing fields, as a QueuedJob without id, key and
///                               body. They override those under j. Written from version 6 on
/// o queue 00 last:1 due:8 number:8     flags:1, 01 if the job is taken and 02 if it has a key. These
///                                      keys are the order index: workers get jobs in this order.
///                                      `last` is 01 if no attempts are left
/// e queue 00 number:8           the last failure that a worker reported, in UTF-8
/// i queue 00 id                 number:8 of the job with this id
/// f slot:4                      the i key of a finished job
/// n                             slot:4 to use for the next finished job
/// l                             number:8 of the last job whose number is not its log position
/// ```
///
/// The ids of finished jobs are kept in a ring of [#FINISHED_IDS] slots, and then in [OlderIds]. A
/// job that waits for an earlier one with its key is in the index of [JobKeys] instead.
///
/// The limits below affect the results of commands, so they must be the same on all replicas.
public final class QueueState {
  /// How many ids of finished jobs are kept regardless of their age. They take about 10 MiB.
  static final int FINISHED_IDS = 1 << 15;

  /// The maximum number of jobs that one command changes. Changing this many takes a few
  /// milliseconds.
  static final int CHANGED_MAX = 1_000;

  /// The maximum total size of the bodies in an answer with more than one job.
  private static final int ANSWER_BYTES_MAX = 1 << 20;

  /// If a job's body has at least this size, the job's changing fields are stored under a separate
  /// `p` key. Taking the job or extending its timeout then does not rewrite the body. Smaller jobs
  /// are rewritten whole.
  public static final int LARGE_BODY_BYTES = 4 << 10;

  static final byte JOB = 'j';
  static final byte ORDER = 'o';
  static final byte FAILURE = 'e';
  private static final byte PROGRESS = 'p';
  private static final byte ID = 'i';
  private static final byte FINISHED = 'f';
  private static final byte[] NEXT_SLOT = {'n'};
  private static final byte[] LAST_NUMBER = {'l'};

  /// The size of an encoded [Place].
  private static final int PLACE_BYTES = 1 + 2 * Long.BYTES;

  private static final int TAKEN = 1;
  private static final int KEYED = 2;

  private final StateWriter state;
  private final JobKeys keys;

  QueueState(StateWriter state) {
    this.state = state;
    this.keys = new JobKeys(state);
  }

  // ---------------------------------------------------------------------------------------- layout

  private static byte[] job(String queue, long number) {
    return Bytes.joined(NamedRules.keys(JOB, queue), Bytes.ofLong(number));
  }

  private static byte[] progress(String queue, long number) {
    return Bytes.joined(NamedRules.keys(PROGRESS, queue), Bytes.ofLong(number));
  }

  private static boolean isLarge(QueuedJob job) {
    return job.body().length >= LARGE_BODY_BYTES;
  }

  private static byte[] order(String queue, QueuedJob job) {
    return order(queue, job.hasNoAttemptsLeft(), job.dueNanos(), job.number());
  }

  private static byte[] order(String queue, boolean noAttemptsLeft, long dueNanos, long number) {
    byte[] prefix = NamedRules.keys(ORDER, queue);
    return ByteBuffer.allocate(prefix.length + PLACE_BYTES)
        .put(prefix)
        .put((byte) (noAttemptsLeft ? 1 : 0))
        .putLong(dueNanos)
        .putLong(number)
        .array();
  }

  private static byte[] failure(String queue, long number) {
    return Bytes.joined(NamedRules.keys(FAILURE, queue), Bytes.ofLong(number));
  }

  private static byte[] id(String queue, String id) {
    return Bytes.joined(NamedRules.keys(ID, queue), Bytes.utf8(id));
  }

  private static byte[] slot(int slot) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(FINISHED).putInt(slot).array();
  }

  /// A job's position in its queue's order index.
  record Place(boolean noAttemptsLeft, long dueNanos, long number) {
    /// Decodes the position from a key of the order index.
    static Place of(byte[] order) {
      int at = order.length - PLACE_BYTES;
      return new Place(
          order[at] != 0, Bytes.getLong(order, at + 1), Bytes.getLong(order, at + 1 + Long.BYTES));
    }

    static String queue(byte[] order) {
      return new String(order, 1, order.length - PLACE_BYTES - 2, StandardCharsets.UTF_8);
    }
  }

  // ----------------------------------------------------------------------------------------- reads

  /// Whether the put makes the store grow. A duplicate does not, and neither does a job that is no
  /// larger than the one that it replaces.
  ///
  /// @param key the job's key, or empty
  /// @param predecessor see [QueueCommand.KeyedPut]
  static boolean needsRoom(StateReader state, QueueCommand.Put put, String key, long predecessor) {
    OptionalLong original = original(state, put);
    QueuedJob replaced = replacedBy(state, put, key, predecessor, original);
    return replaced == null
        ? original.isEmpty()
        : put.body().length > replaced.body().length || key.length() > replaced.key().length();
  }

  /// Returns the put's predecessor, or else the job that has the put's id, if it is dead. A put
  /// that the client's library repeats replaces nothing, because its session answers it.
  private static @Nullable QueuedJob replacedBy(
      StateReader state,
      QueueCommand.Put put,
      String key,
      long predecessor,
      OptionalLong original) {
    QueuedJob first = predecessor == 0 ? null : find(state, put.queue(), predecessor);
    if (first != null && isFirstOf(key, first) && first.id().equals(put.id())) {
      return first;
    }
    QueuedJob job =
        original.isPresent() && StoreVersion.of(state) >= StoreVersion.DEAD_JOB_REPLACED
            ? find(state, put.queue(), original.getAsLong())
            : null;
    return job != null && job.state(state.nowNanos()) == QueuedJob.State.DEAD ? job : null;
  }

  private static boolean isFirstOf(String key, QueuedJob job) {
    return job.hasKey() && !job.heldBack() && job.key().equals(key);
  }

  /// Returns the number of the job, finished or not, that already has the put's id.
  private static OptionalLong original(StateReader state, QueueCommand.Put put) {
    if (put.id().isEmpty()) {
      return OptionalLong.empty();
    }
    byte[] key = id(put.queue(), put.id());
    byte[] number = state.get(key);
    return number == null ? OlderIds.find(state, key) : OptionalLong.of(Bytes.getLong(number, 0));
  }

  static @Nullable QueuedJob find(StateReader state, String queue, long number) {
    byte[] found = state.get(job(queue, number));
    return found == null ? null : current(state, queue, found);
  }

  static QueuedJob stored(StateReader state, String queue, long number) {
    return Invariant.present(find(state, queue, number), "an indexed job is missing");
  }

  /// Decodes a stored job and, for a large job, applies its separately stored progress.
  static QueuedJob current(StateReader state, String queue, byte[] record) {
    QueuedJob job = QueueMessages.JOB.decodeOwn(record, "a job");
    byte[] progress = isLarge(job) ? state.get(progress(queue, job.number())) : null;
    return progress == null
        ? job
        : QueueMessages.JOB
            .decodeOwn(progress, "a job")
            .withContent(job.id(), job.key(), job.body());
  }

  /// Returns why a job's last attempt failed. No command records an expired visibility timeout, so
  /// that case is inferred from the time.
  static Optional<String> lastFailure(StateReader state, String queue, long number, long nowNanos) {
    QueuedJob job = find(state, queue, number);
    if (job != null && job.taken() != 0 && job.dueNanos() <= nowNanos) {
      return Optional.of("the visibility timeout expired before the worker finished the job");
    }
    return Optional.ofNullable(state.get(failure(queue, number)))
        .map(text -> new String(text, StandardCharsets.UTF_8));
  }

  /// Returns the range of the order index that holds the due jobs, earliest first.
  ///
  /// @param dead true for the dead jobs, false for the waiting ones
  static KeyRange due(String queue, boolean dead, long nowNanos) {
    return new KeyRange(order(queue, dead, 0, 0), order(queue, dead, nowNanos + 1, 0));
  }

  /// Returns the range of the order index that holds the jobs that are taken or delayed.
  static KeyRange notDue(String queue, boolean noAttemptsLeft, long nowNanos) {
    return new KeyRange(
        order(queue, noAttemptsLeft, nowNanos + 1, 0),
        order(queue, noAttemptsLeft, Long.MAX_VALUE, 0));
  }

  /// Returns the next time at which a job of any queue becomes due or dead, or `Long.MAX_VALUE` if
  /// there is no such time. It reads at most four keys of each queue.
  static long nextDueNanos(StateReader state) {
    long next = Long.MAX_VALUE;
    byte[] end = {ORDER + 1};
    for (byte[] from = {ORDER}; ; ) {
      List<Entry> found = state.list(new KeyRange(from, end), 1, Order.ASCENDING);
      if (found.isEmpty()) {
        return next;
      }
      Place place = Place.of(found.getFirst().key());
      boolean inFuture = place.dueNanos() > state.nowNanos();
      next = inFuture ? Math.min(next, place.dueNanos()) : next;
      long seekToNanos = inFuture ? Long.MAX_VALUE : state.nowNanos() + 1;
      from = order(Place.queue(found.getFirst().key()), place.noAttemptsLeft(), seekToNanos, 0);
    }
  }

  /// Returns the state of the job that an entry of either index refers to.
  static QueuedJob.State stateOf(Entry order, long nowNanos) {
    if (order.key()[0] != ORDER) {
      return QueuedJob.State.HELD_BACK;
    }
    Place place = Place.of(order.key());
    if (place.dueNanos() <= nowNanos) {
      return place.noAttemptsLeft() ? QueuedJob.State.DEAD : QueuedJob.State.WAITING;
    }
    return (order.value()[0] & TAKEN) == 0 ? QueuedJob.State.DELAYED : QueuedJob.State.TAKEN;
  }

  /// Whether an entry of the order index refers to a job with a key.
  static boolean hasKey(Entry order) {
    return (order.value()[0] & KEYED) != 0;
  }

  /// Loads the jobs for these entries of either index, as many as fit in one answer.
  static List<QueuedJob> jobs(StateReader state, String queue, List<Entry> order) {
    List<QueuedJob> jobs = new ArrayList<>();
    long bytes = 0;
    for (Entry each : order) {
      QueuedJob job = stored(state, queue, JobKeys.number(each));
      bytes += job.body().length;
      if (!jobs.isEmpty() && bytes > ANSWER_BYTES_MAX) {
        return jobs;
      }
      jobs.add(job);
    }
    return jobs;
  }

  // ---------------------------------------------------------------------------------------- writes

  /// Returns the number for a new job, which is normally the log position of its put. A transaction
  /// can put several jobs at one position, so the numbers can run ahead of the log. They are then
  /// counted up from the value stored under `LAST_NUMBER`, until the log position catches up.
  private long nextNumber() {
    byte[] lastNumber = state.get(LAST_NUMBER);
    long minimum = state.position() + (state.written().isEmpty() ? 0 : 1);
    return lastNumber == null ? minimum : Math.max(minimum, Bytes.getLong(lastNumber, 0) + 1);
  }

  /// @param key the job's key, or empty
  /// @param predecessor see [QueueCommand.KeyedPut]
  QueueAnswer put(QueueCommand.Put put, String key, long predecessor) {
    OptionalLong original = original(state, put);
    QueuedJob replaced = replacedBy(state, put, key, predecessor, original);
    if (original.isPresent() && replaced == null) {
      return new QueueAnswer.Added(original.getAsLong(), false);
    }
    long number = nextNumber();
    // A job takes the place of the one that it replaces, so that no later job overtakes it.
    boolean inheritsPlace = replaced != null && isFirstOf(key, replaced);
    if (replaced != null && inheritsPlace) {
      erase(put.queue(), replaced);
    } else if (replaced != null) {
      remove(put.queue(), replaced);
    }
    if (!put.id().isEmpty()) {
      var _ = state.overwrite(id(put.queue(), put.id()), Bytes.ofLong(number));
    }
    if (number > state.position()) {
      var _ = state.overwrite(LAST_NUMBER, Bytes.ofLong(number));
    }
    long now = state.nowNanos();
    long due = after(now, put.delayNanos());
    int attemptsMax = Math.max(1, put.attemptsMax());
    boolean heldBack = !key.isEmpty() && !inheritsPlace && !keys.add(put.queue(), key, number);
    var job =
        new QueuedJob(number, put.id(), put.body(), 0, attemptsMax, now, due, 0, key, heldBack, 0);
    write(put.queue(), job.hasKey() && !heldBack ? asFirst(put.queue(), job) : job);
    return new QueueAnswer.Added(number, true);
  }

  QueueAnswer putAll(QueueCommand.PutAll all) {
    for (byte[] body : all.bodies()) {
      var _ = put(all.put(body), all.key(), 0);
    }
    return new QueueAnswer.Changed(all.bodies().size());
  }

  /// Returns the job as the first of its key. It goes behind the jobs that are already due, however
  /// long it was held back, so that a key with a backlog takes turns with the others.
  private QueuedJob asFirst(String queue, QueuedJob job) {
    return job.withDueTime(Math.max(job.dueNanos(), keys.freeFromNanos(queue, job.key())));
  }

  QueueAnswer take(QueueCommand.Take take) {
    // The acknowledgement is ignored before command version 6, or if it has bypassed the audit log.
    boolean combines = StoreVersion.of(state) >= StoreVersion.ACK_AND_TAKE && !take.needsAudit();
    if (combines) {
      take.ack().ifPresent(this::ack);
    }
    String queue = take.queue();
    long now = state.nowNanos();
    int max = Math.clamp(take.max(), 1, CHANGED_MAX);
    List<QueuedJob> takenJobs = new ArrayList<>();
    List<Entry> due = state.list(due(queue, false, now), max, Order.ASCENDING);
    List<QueuedJob> jobs = jobs(state, queue, due);
    // A worker of the earlier era may still run a job that it took after the backup. Even a new job
    // may share that job's key.
    long fromNanos = GrantDelay.jobsFromNanos(state, take.nanos());
    if (now < fromNanos
        && jobs.stream().anyMatch(job -> job.number() < state.era() || job.hasKey())) {
      return new QueueAnswer.Taken(now, List.of(), fromNanos, combines, keepsPlaces());
    }
    if (take.isEarly()
        && keepsPlaces()
        && jobs.stream().anyMatch(job -> job.attempts() + 1 >= job.attemptsMax())) {
      jobs = List.of();
    }
    for (QueuedJob job : jobs) {
      QueuedJob taken = job.taken(TokenOrigin.token(state), after(now, Math.max(1, take.nanos())));
      replace(queue, job, taken);
      takenJobs.add(taken);
    }
    return new QueueAnswer.Taken(
        now, takenJobs, takenJobs.isEmpty() ? earliestDueNanos(queue) : 0, combines, keepsPlaces());
  }

  private boolean keepsPlaces() {
    return StoreVersion.of(state) >= StoreVersion.JOB_PLACE_KEPT;
  }

  /// Returns the earliest due time among the jobs that have attempts left, or 0 if there are none.
  private long earliestDueNanos(String queue) {
    KeyRange all = new KeyRange(order(queue, false, 0, 0), order(queue, true, 0, 0));
    List<Entry> first = state.list(all, 1, Order.ASCENDING);
    return first.isEmpty() ? 0 : Place.of(first.getFirst().key()).dueNanos();
  }

  QueueAnswer ack(QueueCommand.Ack ack) {
    QueuedJob job = findHeld(ack.queue(), ack.number(), ack.taken());
    if (job == null) {
      return new QueueAnswer.Changed(0);
    }
    remove(ack.queue(), job);
    if (!job.id().isEmpty()) {
      rememberFinishedId(id(ack.queue(), job.id()));
    }
    return new QueueAnswer.Changed(1);
  }

  QueueAnswer release(QueueCommand.Release release) {
    long due = after(state.nowNanos(), release.delayNanos());
    return change(release.queue(), release.number(), release.taken(), job -> job.released(due));
  }

  QueueAnswer fail(QueueCommand.Fail fail) {
    if (findHeld(fail.queue(), fail.number(), fail.taken()) != null) {
      var _ = state.overwrite(failure(fail.queue(), fail.number()), Bytes.utf8(fail.failure()));
    }
    return release(releaseOf(fail));
  }

  static QueueCommand.Release releaseOf(QueueCommand.Fail fail) {
    return new QueueCommand.Release(fail.queue(), fail.number(), fail.taken(), fail.delayNanos());
  }

  QueueAnswer giveBack(QueueCommand.GiveBack back) {
    long due = after(state.nowNanos(), back.delayNanos());
    // The job was the first when it was taken, and it started no later than it was due then.
    boolean first = back.keepsPlace() && keepsPlaces();
    return change(
        back.queue(),
        back.number(),
        back.taken(),
        job -> job.givenBack(first ? job.startNanos() : due));
  }

  QueueAnswer extend(QueueCommand.Extend extend) {
    long due = after(state.nowNanos(), Math.max(1, extend.nanos()));
    return change(extend.queue(), extend.number(), extend.taken(), job -> job.withDueTime(due));
  }

  QueueAnswer retry(QueueCommand.Retry retry) {
    long now = state.nowNanos();
    boolean endsDelay = StoreVersion.of(state) >= StoreVersion.DELAYED_JOB_RETRIED;
    List<QueuedJob> jobs = selectJobs(retry.queue(), retry.number());
    jobs.removeIf(
        job ->
            job.state(now) != QueuedJob.State.DEAD
                && !(endsDelay && job.state(now) == QueuedJob.State.DELAYED));
    for (QueuedJob job : jobs) {
      if (job.hasNoAttemptsLeft()) {
        replace(retry.queue(), job, job.retried(now));
        boolean _ = state.erase(failure(retry.queue(), job.number()));
      } else {
        replace(retry.queue(), job, job.withDueTime(now));
      }
      if (job.hasKey()) {
        keys.endWait(retry.queue(), job.key());
      }
    }
    return new QueueAnswer.Changed(jobs.size());
  }

  QueueAnswer delete(QueueCommand.Delete delete) {
    return delete(delete.queue(), selectJobs(delete.queue(), delete.number()));
  }

  QueueAnswer clear(QueueCommand.Clear clear) {
    List<QueuedJob> jobs = new ArrayList<>();
    KeyRange rest = KeyRange.ofPrefix(NamedRules.keys(JOB, clear.queue()));
    // Read one job at a time, because a full page of large jobs might not fit in memory.
    for (long bytes = 0; jobs.size() < CHANGED_MAX && bytes <= ANSWER_BYTES_MAX; ) {
      List<Entry> next = state.list(rest, 1, Order.ASCENDING);
      QueuedJob job =
          next.isEmpty() ? null : current(state, clear.queue(), next.getFirst().value());
      if (job == null || job.putNanos() > clear.putUntilNanos()) {
        break;
      }
      jobs.add(job);
      bytes += job.body().length;
      rest = rest.after(next.getFirst().key());
    }
    return delete(clear.queue(), jobs);
  }

  /// Deletes jobs together with their deduplication ids, which can then be reused at once.
  private QueueAnswer delete(String queue, List<QueuedJob> jobs) {
    keys.waitForWorkers(queue, jobs);
    // Held-back jobs go first, or each would become the first of its key before its deletion.
    for (QueuedJob job :
        jobs.stream().sorted(Comparator.comparing(it -> !it.heldBack())).toList()) {
      remove(queue, job);
      if (!job.id().isEmpty()) {
        Invariant.check(state.erase(id(queue, job.id())), "the job's id key is missing");
      }
    }
    return new QueueAnswer.Changed(jobs.size());
  }

  /// Returns the job with this number, or the dead jobs if the number is 0.
  private List<QueuedJob> selectJobs(String queue, long number) {
    if (number == 0) {
      KeyRange dead = due(queue, true, state.nowNanos());
      return jobs(state, queue, state.list(dead, CHANGED_MAX, Order.ASCENDING));
    }
    QueuedJob job = find(state, queue, number);
    return job == null ? new ArrayList<>() : new ArrayList<>(List.of(job));
  }

  /// Returns the job if the worker still holds it, and otherwise null. `taken` is the unique id
  /// that the worker received when it took the job.
  private @Nullable QueuedJob findHeld(String queue, long number, long taken) {
    QueuedJob job = find(state, queue, number);
    return job != null && taken != 0 && job.taken() == taken ? job : null;
  }

  private QueueAnswer change(
      String queue, long number, long taken, UnaryOperator<QueuedJob> update) {
    QueuedJob job = findHeld(queue, number, taken);
    if (job == null) {
      return new QueueAnswer.Changed(0);
    }
    replace(queue, job, update.apply(job));
    return new QueueAnswer.Changed(1);
  }

  private void replace(String queue, QueuedJob from, QueuedJob changed) {
    eraseOrder(queue, from);
    // The start is stored only once the other fields no longer imply it. For most jobs they always
    // do.
    long start = Math.min(from.startNanos(), changed.dueNanos());
    QueuedJob to =
        start != changed.startNanos() && StoreVersion.of(state) >= StoreVersion.JOB_START
            ? changed.withStart(start)
            : changed;
    if (isLarge(to) && StoreVersion.of(state) >= StoreVersion.JOB_PROGRESS) {
      byte[] progress = QueueMessages.JOB.encode(to.withContent("", "", new byte[0]));
      var _ = state.overwrite(progress(queue, to.number()), progress);
      writeOrder(queue, to);
    } else {
      write(queue, to);
    }
  }

  private void write(String queue, QueuedJob job) {
    var _ = state.overwrite(job(queue, job.number()), QueueMessages.JOB.encode(job));
    writeOrder(queue, job);
  }

  private void writeOrder(String queue, QueuedJob job) {
    if (!job.heldBack()) {
      int flags = (job.taken() == 0 ? 0 : TAKEN) | (job.hasKey() ? KEYED : 0);
      var _ = state.overwrite(order(queue, job), new byte[] {(byte) flags});
    }
  }

  private void eraseOrder(String queue, QueuedJob job) {
    Invariant.check(
        job.heldBack() || state.erase(order(queue, job)), "the job's index entry is missing");
  }

  /// Removes a job, and lets the next job with its key run.
  private void remove(String queue, QueuedJob job) {
    erase(queue, job);
    OptionalLong successor = job.hasKey() ? keys.remove(queue, job) : OptionalLong.empty();
    if (successor.isPresent()) {
      QueuedJob next = stored(state, queue, successor.getAsLong());
      replace(queue, next, asFirst(queue, next));
    }
  }

  private void erase(String queue, QueuedJob job) {
    eraseOrder(queue, job);
    Invariant.check(state.erase(job(queue, job.number())), "the job is missing");
    boolean _ = state.erase(failure(queue, job.number()));
    if (isLarge(job)) {
      boolean _ = state.erase(progress(queue, job.number()));
    }
  }

  private void rememberFinishedId(byte[] id) {
    byte[] next = state.get(NEXT_SLOT);
    int slot = next == null ? 0 : Bytes.getInt(next, 0);
    byte[] oldest = state.get(slot(slot));
    if (oldest != null) {
      byte[] number = Invariant.present(state.get(oldest), "the id of a finished job is missing");
      boolean _ = state.erase(oldest);
      if (StoreVersion.of(state) >= StoreVersion.OLDER_JOB_IDS) {
        OlderIds.add(state, oldest, Bytes.getLong(number, 0));
      }
    }
    var _ = state.overwrite(slot(slot), id);
    int following = (slot + 1) % FINISHED_IDS;
    var _ = state.overwrite(NEXT_SLOT, ByteBuffer.allocate(4).putInt(following).array());
  }

  /// Adds a delay to a time. The result is capped so that adding 1 cannot overflow.
  private static long after(long nowNanos, long nanos) {
    return nowNanos + Math.clamp(nanos, 0, Long.MAX_VALUE - 1 - nowNanos);
  }
}

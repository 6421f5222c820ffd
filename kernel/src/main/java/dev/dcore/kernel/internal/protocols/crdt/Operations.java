package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Answer;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Read;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Update;
import dev.dcore.kernel.internal.protocols.crdt.UpdateOrder.Turn;
import dev.dcore.kernel.service.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Executes the application's reads and updates of replicated objects, locally or through
/// [Quorums]. An update that is refused before it is applied has had no effect. Once it is applied,
/// its result can only be success or [ErrorCode#INDETERMINATE].
record Operations(
    Host host,
    Storage storage,
    Replica replica,
    Catalog catalog,
    LocalWriter localWriter,
    Enrolment enrolment,
    Quorums quorums,
    UpdateOrder order,
    Counters counters,
    long bytesMax) {
  /// Maximum timeout, so that a deadline cannot overflow.
  static final long TIMEOUT_NANOS_MAX = Duration.ofDays(1).toNanos();

  void read(Read read, Consumer<Answer<Entry>> answer) {
    Key key = Key.of(read.object()).row(read.key());
    if (read.consistency().equals(Consistency.ONE)) {
      answer.accept(Answer.of(catalog.read(key)));
      return;
    }
    Consumer<String> failed = failureCallback(answer, ErrorCode.UNAVAILABLE, "");
    quorums.fetch(
        List.of(key),
        read.consistency(),
        deadline(read.timeoutNanos()),
        fetched -> fetched.repair(successCallback(answer, agreed(key, fetched)), failed),
        failed);
  }

  /// Returns the entry that a quorum has. If a value that [Expiry] hides has survived the merge,
  /// then the other replicas have not expired it, and they outweigh this member's wall clock.
  private Entry agreed(Key key, Quorums.Phase fetched) {
    Entry entry = replica.get(key).entry();
    return fetched.isLocal() ? catalog.shown(entry) : entry;
  }

  void update(Update update, Consumer<Answer<List<Entry>>> answer) {
    Key object = Key.of(update.object());
    List<Key> keys = update.changes().stream().map(change -> object.row(change.key())).toList();
    if (keys.isEmpty()) {
      answer.accept(Answer.of(List.of()));
    } else if (update.consistency().equals(Consistency.ONE)) {
      Runnable apply = () -> apply(update, keys, answer, Runnable::run);
      // Fast path: no earlier update is waiting, and this member is ready to write. (Its lineage id
      // is 0 until `Enrolment` has made it ready.)
      if (order.isIdle() && replica.lineage() != 0) {
        apply.run();
      } else {
        Turn turn = order.enter(lanes(update, keys));
        enrolment.whenWritable(() -> turn.take(apply));
      }
    } else {
      Turn turn = order.enter(lanes(update, keys));
      long deadlineNanos = deadline(update.timeoutNanos());
      enrolment.whenWritable(() -> updateAtQuorum(update, keys, turn, deadlineNanos, answer));
    }
  }

  /// Returns the FIFO queues (*lanes*) of [UpdateOrder] in which this update must wait for its
  /// turn. There is one for each of its keys, and one for its caller.
  private static List<Object> lanes(Update update, List<Key> keys) {
    List<Object> lanes = new ArrayList<>(keys);
    if (update.caller() != Update.ANYONE) {
      lanes.add(update.caller());
    }
    return lanes;
  }

  /// Reads the rows from a quorum, applies the update, and writes the result to the quorum. Only
  /// applying waits for earlier updates ([UpdateOrder]). The read starts immediately, so that a
  /// caller's consecutive updates share round trips.
  private void updateAtQuorum(
      Update update,
      List<Key> keys,
      Turn turn,
      long deadlineNanos,
      Consumer<Answer<List<Entry>>> answer) {
    Consumer<String> failWithoutEffect =
        failureCallback(answer, ErrorCode.UNAVAILABLE, "; nothing was written");
    Consumer<String> failAsIndeterminate =
        failureCallback(
            answer, ErrorCode.INDETERMINATE, "; the update may still reach all replicas");
    quorums.fetch(
        keys,
        update.consistency(),
        deadlineNanos,
        fetched -> {
          long latestNanos = Math.max(deadlineNanos, host.nowNanos());
          turn.take(
              () -> {
                if (host.nowNanos() > latestNanos) {
                  failWithoutEffect.accept(
                      "timed out while an earlier update was waiting for replicas");
                } else {
                  apply(
                      update,
                      keys,
                      answer,
                      done -> fetched.spread(writerOf(update), done, failAsIndeterminate));
                }
              });
        },
        reason -> {
          failWithoutEffect.accept(reason);
          turn.pass();
        });
  }

  /// Returns the writer of an update that has just been applied, or null if it needed none.
  private @Nullable Writer writerOf(Update update) {
    return update.changes().stream().allMatch(Change::removes) ? null : localWriter.lastWriter();
  }

  /// Validates the update and applies it locally. Answers once it has been replicated and saved.
  ///
  /// @param replicate a function that runs the given callback once enough other replicas have the
  ///   update
  private void apply(
      Update update,
      List<Key> keys,
      Consumer<Answer<List<Entry>>> answer,
      Consumer<Runnable> replicate) {
    Refusal refusal = refusal(update, keys);
    if (!refusal.isEmpty()) {
      answer.accept(Answer.refused(refusal));
      return;
    }
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      Change change = update.changes().get(i);
      List<Sibling> siblings = localWriter.apply(keys.get(i), change, update.ttlMillis());
      entries.add(catalog.shown(new Entry(change.key(), siblings)));
    }
    counters.updates += entries.size();
    replicate.accept(successCallback(answer, entries));
  }

  private Refusal refusal(Update update, List<Key> keys) {
    List<Change> changes = update.changes();
    if (storage.overloaded()) {
      return new Refusal(
          ErrorCode.OVERLOADED, "the disk cannot keep up with replicated data; retry later");
    } else if (changes.stream().allMatch(Change::removes)) {
      return Refusal.NONE;
    } else if (replica.bytes() >= bytesMax) {
      return new Refusal(
          ErrorCode.STORE_FULL,
          "replicated data has reached its limit of " + bytesMax + " bytes; delete some of it");
    }
    // If a row keeps all concurrent values, its size limit is divided among the members that may
    // write.
    int writerCount = update.object().kind().keepsAllValues() ? quorums.writers() : 1;
    Allowance allowance = new Allowance(replica, localWriter, writerCount);
    Refusal refusal = localWriter.refusal().or(checkOverflow(changes, keys));
    for (int i = 0; i < changes.size() && refusal.isEmpty(); i++) {
      refusal = allowance.reserve(keys.get(i), changes.get(i));
    }
    return refusal;
  }

  private Refusal checkOverflow(List<Change> changes, List<Key> keys) {
    long added = 0;
    for (int i = 0; i < changes.size(); i++) {
      if (changes.get(i) instanceof Change.Add(long amount)) {
        Row counter = replica.get(keys.get(i));
        if (!localWriter.canAddTo(counter.siblings())) {
          return new Refusal(
              ErrorCode.LIMIT_EXCEEDED,
              "the counter has reached its limit of "
                  + Shares.SHARES_MAX
                  + " writers; start the absent members or forget them, so that it can be compacted");
        }
        try {
          added = Math.addExact(added, amount);
          var _ = Math.addExact(counter.entry().count(), added);
        } catch (ArithmeticException _) {
          return new Refusal(ErrorCode.LIMIT_EXCEEDED, "the counter would exceed 64 bits");
        }
      }
    }
    return Refusal.NONE;
  }

  long deadline(long timeoutNanos) {
    return host.nowNanos() + Math.clamp(timeoutNanos, 0, TIMEOUT_NANOS_MAX);
  }

  private <T> Runnable successCallback(Consumer<Answer<T>> answer, T value) {
    return () -> storage.whenSaved(() -> answer.accept(Answer.of(value)));
  }

  private static <T> Consumer<String> failureCallback(
      Consumer<Answer<T>> answer, ErrorCode code, String consequence) {
    return reason -> answer.accept(Answer.refused(new Refusal(code, reason + consequence)));
  }
}

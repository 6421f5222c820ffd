package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.store.StateReader;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The requests that an application can make to [Leaderless], and their answers. That service is
/// the local node's replica of the replicated data types.
public final class Questions {
  private Questions() {}

  /// The result of a call: either a value, or the reason why the call was refused. A refused call
  /// has had no effect, unless its error code is `INDETERMINATE`.
  public record Answer<T>(@Nullable T value, Refusal refusal) {
    static <T> Answer<T> of(T value) {
      return new Answer<>(value, Refusal.NONE);
    }

    static <T> Answer<T> refused(Refusal reason) {
      return new Answer<>(null, reason);
    }

    public boolean ok() {
      return refusal.isEmpty();
    }

    /// @throws IllegalStateException if the call was refused
    public T get() {
      if (value == null) {
        throw new IllegalStateException(refusal.sentence());
      }
      return value;
    }
  }

  /// Applies the changes in order. Once enough replicas have saved them, answers with the resulting
  /// entry of each change. Each change is atomic, but the list is not.
  ///
  /// At levels stronger than [Consistency#ONE], the replica first reads the keys at the same level,
  /// so that the changes replace what an earlier quorum wrote.
  ///
  /// @param timeoutNanos how long to wait for other replicas
  /// @param caller the caller's ID. Updates with the same caller or key are applied in the order in
  ///   which they were submitted
  /// @param ttlMillis the time to live of values written to a set or map, or 0 for none
  public record Update(
      ObjectId object,
      List<Change> changes,
      Consistency consistency,
      long timeoutNanos,
      long caller,
      long ttlMillis)
      implements Question<Answer<List<Entry>>> {
    /// The `caller` value for an anonymous update. Such an update is ordered only relative to other
    /// updates of the same keys.
    public static final long ANYONE = 0;

    public Update(
        ObjectId object, List<Change> changes, Consistency consistency, long timeoutNanos) {
      this(object, changes, consistency, timeoutNanos, ANYONE, 0);
    }
  }

  /// Reads one key. At levels stronger than [Consistency#ONE], the result is returned only when the
  /// required number of replicas have saved it.
  public record Read(ObjectId object, byte[] key, Consistency consistency, long timeoutNanos)
      implements Question<Answer<Entry>> {}

  /// Reads this replica's entries in the order of their keys.
  ///
  /// @param from the first key, inclusive. To continue a scan, pass [Page#next] of the previous
  ///   page
  public record Scan(ObjectId object, byte[] from, int limit)
      implements Question<Answer<Page<Entry>>> {}

  /// Lists this replica's objects in the order of their names.
  ///
  /// @param prefix the prefix that an object's name must have
  /// @param from an empty array for the first page, and otherwise [Page#next] of the previous page
  public record ListObjects(String prefix, byte[] from, int limit)
      implements Question<Answer<Page<Listed>>> {}

  /// One page of results.
  ///
  /// @param items the results. There may be fewer than the limit, or none, even if more pages
  ///   follow
  /// @param next where the next page begins, or null if this is the last page
  public record Page<T>(List<T> items, byte @Nullable [] next) {}

  /// An object in a listing.
  ///
  /// @param size the number of entries in the object
  public record Listed(ObjectId object, long size) {}

  /// Counts an object's entries in this replica, in constant time.
  public record Size(ObjectId object) implements Question<Answer<Long>> {}

  /// Subscribes to an object's local and remote changes. The listener receives each changed entry
  /// once the change is durable, and runs on the node's event loop. Changes in quick succession may
  /// be reported as one.
  public record Subscribe(ObjectId object, Consumer<Entry> listener) implements Question<Boolean> {}

  /// Waits for the initial sync. It is answered once this replica has copied the cluster's data,
  /// has learned that there is no data, or has stopped.
  public record AwaitFirstCopy() implements Question<Boolean> {}

  /// Asks why the initial sync is not complete. The answer is empty if it is.
  public record AskMissingCopy() implements Question<Optional<MissingCopy>> {}

  /// @param reason a sentence that says what the replica waits for
  /// @param inUse whether the cluster is known to have data
  public record MissingCopy(String reason, boolean inUse) {}

  /// Tells the replica how to list the seeds and former members that are currently unreachable. The
  /// initial sync needs these lists, because such nodes may have data. There is no answer.
  public record SetUnreachableNodes(
      Supplier<List<String>> seeds, Supplier<List<String>> formerMembers)
      implements Question<Void> {}

  /// Asks for the rule that picks the weakest counting mark among some members' marks. Write-offs
  /// use it too, in a cluster without a store.
  public record AskWhoCounts() implements Question<Function<Collection<Mark>, Mark>> {}

  /// Tells the replica the store's voters, at the start and after each change. There is no answer.
  public record UseVoters(VoterList voters) implements Question<Void> {}

  /// Asks for the latest voters that have all acknowledged updates. After a change of the store's
  /// voters, these are the former ones until the new ones have copied the data. The list is empty
  /// while the first voters copy. It is absent if the replica is dormant or has stopped, or if
  /// members without protocol version 3 keep it from counting voters.
  public record AskKeepers() implements Question<Optional<List<VoterList.Voter>>> {}

  /// Registers a listener, which is called on the event loop. It receives the reason when the
  /// replica stops or a disk error pauses it, and an empty value when a pause ends. Subscribers
  /// receive no changes in between.
  public record WatchFailures(Consumer<Optional<String>> listener) implements Question<Boolean> {}

  /// Cancels a subscription, and answers whether it existed.
  public record Unsubscribe(Subscribe subscription) implements Question<Boolean> {}

  /// Removes a permanently lost member from the list of replicas ([Roster]). Answers whether it was
  /// listed. A running member can be removed only by itself, just before it leaves.
  public record Forget(String member) implements Question<Answer<Boolean>> {}

  /// Prepares the node's shutdown by transferring this replica's data to the other members. If a
  /// majority then has the data, the replica withdraws from quorums. Later updates are refused.
  /// Answers false if some updates may have reached no other member.
  public record HandOver(long timeoutNanos) implements Question<Answer<Boolean>> {}

  /// Fetches from every running member what this replica lacks. A member that does not answer is
  /// skipped.
  public record Collect() implements Question<Answer<Boolean>> {}

  /// Returns the replica's keys for a backup, or nothing if the replica is unused. Any thread may
  /// read them. [BackupCensus] and [BackupMerge] interpret them.
  public record Snapshot() implements Question<Answer<Optional<StateReader>>> {}

  /// Asks for the replica's [Status]. Opens no file if the replica is unused.
  public record AskStatus() implements Question<Answer<Status>> {}

  /// Asks for the id under which a member is listed as a replica.
  public record Identify(String member) implements Question<Optional<NodeId>> {}
}

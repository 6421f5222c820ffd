package dev.dcore.node.internal.crdt;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Listed;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Page;
import dev.dcore.node.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The interface to one replica of the cluster's CRDTs. The replica is either on this node
/// ([LocalCrdts]) or on a remote agent ([AgentCrdts]). Futures fail with
/// [dev.dcore.kernel.errors.DcoreException]. Thread-safe.
public interface CrdtPort {
  /// How many replicas a call needs, and how long it waits for them.
  record Quorum(Consistency level, Duration timeout) {}

  /// A notification for a subscriber.
  ///
  /// @param item the item that changed, or null for a *resync*. A resync tells the subscriber to
  ///   start over, and is followed by a notice for each of the object's items
  /// @param complete whether this is the last notice of a resync
  record Notice(ObjectId object, @Nullable Item item, boolean complete) {
    /// Omits keys and values, because the text is logged.
    @Override
    public String toString() {
      return "a change of " + CrdtNames.describe(object);
    }
  }

  /// Adds an amount to a counter.
  ///
  /// @return the counter's new value
  CompletableFuture<Long> add(String counter, long amount, Quorum quorum);

  /// Applies changes to an object.
  ///
  /// @param changes the changes to apply. They must not include additions to a counter; use `add`
  ///   for those
  /// @param ttlMillis the time to live of the written values, or 0 for no expiry
  CompletableFuture<Void> write(
      ObjectId object, List<Change> changes, long ttlMillis, Quorum quorum);

  CompletableFuture<Item> read(ObjectId object, String key, Quorum quorum);

  /// Returns one page of an object's items.
  ///
  /// @param from an empty array for the first page, and otherwise the previous page's `next` cursor
  CompletableFuture<Page<Item>> scan(ObjectId object, byte[] from, int limit);

  CompletableFuture<Long> size(ObjectId object);

  /// Returns one page of the objects whose names start with `prefix`.
  ///
  /// @param from the paging cursor, as in [#scan]
  CompletableFuture<Page<Listed>> list(String prefix, byte[] from);

  CompletableFuture<CrdtApi.ReplicaStatus> status();

  /// Removes a permanently lost member from the set of replicas.
  ///
  /// @return whether the member was a replica
  CompletableFuture<Boolean> forget(String member);

  /// Subscribes to an object's changes. The listener runs on a dedicated thread, and its first
  /// notice is a resync. Exceptions from the listener are logged.
  Subscription subscribe(ObjectId object, Consumer<Notice> listener);
}

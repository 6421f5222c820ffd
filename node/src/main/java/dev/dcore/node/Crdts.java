package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.crdt.Crdt;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.internal.base.Fakes;
import java.time.Duration;
import java.util.List;

/// Conflict-free replicated data types: data that every member holds on its disk and can update,
/// even when it is cut off from the others. Members that have received the same updates have the
/// same values. No leader, majority or coordinator is needed. Thread-safe, as are all its handles.
///
/// ```java
/// dcore.crdts().counter("visits").add(1);
/// dcore.crdts().map("carts", Cart.class).put("ann", cart, Consistency.MAJORITY);
/// ```
///
/// A call without a `Consistency` uses only one replica: this node's, or that of the client's
/// agent. A write returns once it is durable on as many replicas as its level requires. No level is
/// linearizable; for that, use [Dcore#keyValues]. Calls block and throw [DcoreException], except
/// those that end in `Async`. On a new member, they first wait for its copy of the data.
///
/// An object is identified by its type and its name, which has 1 to 128 bytes. It exists from its
/// first write, and handles cost nothing to create. A key or element has at most 1 KiB. A value has
/// at most 32 KiB after the [Codec] has encoded it; `byte[]` bypasses the codec. In a
/// multi-register or multi-map, the concurrent values of one key may total 384 KiB. This limit is
/// divided among the replicas.
@Api
public abstract class Crdts {
  /// One object in a [#list].
  ///
  /// @param type `counter`, `flag`, `register`, `multi-register`, `set`, `map`, `multi-map` or
  ///   `custom`
  /// @param size the number of entries of a set or map; 1 for the other types
  public record Summary(String name, String type, long size) {}

  /// The replication status of a member that counts toward quorums. The numbers come from the last
  /// version vector that the member sent.
  ///
  /// @param behind the number of updates that the member lacks
  /// @param ahead the number of updates that the member has and the caller's replica lacks
  public record Replica(String member, boolean reachable, long behind, long ahead) {}

  /// Constructor for the implementation and for test fakes.
  protected Crdts() {}

  /// Returns a view whose calls wait for other replicas for the given time, instead of the default
  /// of 5 seconds.
  ///
  /// @param timeout how long to wait; at most a minute
  public abstract Crdts within(Duration timeout);

  /// Returns a view whose writes drop any stored fields that this program's classes do not declare.
  /// By default, a write preserves such fields, or fails with `FAILED_PRECONDITION` if it cannot.
  /// Use this view after you have removed a field from a class, once no version of the program that
  /// uses the field will run again.
  public Crdts discardingUnknownFields() {
    throw Fakes.notOverridden(this);
  }

  /// Returns a counter, in which all concurrent additions count.
  public abstract CrdtCounter counter(String name);

  /// Returns a flag, in which enabling wins over concurrent disabling.
  public abstract CrdtFlag flag(String name);

  /// Returns a register, in which the last of several concurrent writes wins.
  public abstract <V> CrdtRegister<V> register(String name, Class<V> type);

  /// Returns a register that keeps all concurrently written values, for the reader to merge.
  public abstract <V> CrdtMultiRegister<V> multiRegister(String name, Class<V> type);

  /// Returns a set of strings, in which adding wins over concurrent removal.
  public abstract CrdtSet set(String name);

  /// Returns a map in which each key is a [#register].
  public abstract <V> CrdtMap<V> map(String name, Class<V> type);

  /// Returns a map in which each key is a [#multiRegister].
  public abstract <V> CrdtMultiMap<V> multiMap(String name, Class<V> type);

  /// Returns an object of your own type. Members that lack the class still replicate it.
  ///
  /// @param initial the state before the first update, such as an empty set
  public abstract <T extends Crdt<T>> CrdtCustom<T> custom(String name, Class<T> type, T initial);

  /// Returns this replica's objects whose names begin with the prefix, ordered by name.
  public abstract List<Summary> list(String prefix) throws DcoreException, InterruptedException;

  /// Returns the members that hold replicas, ordered by name. The list is empty until the first
  /// update.
  public abstract List<Replica> replicas() throws DcoreException, InterruptedException;

  /// Removes a permanently lost member from the set of replicas, so that quorums no longer wait for
  /// it. If the member returns after all, updates that were stored only on removed members may be
  /// discarded. The manual's page on guarantees gives the conditions.
  ///
  /// A member may also remove itself just before it stops permanently. If it is still running a
  /// minute later, it rejoins the set.
  ///
  /// @param member the name of a member that is not running, or of the caller's own replica
  /// @return false if the member was not a replica
  public abstract boolean forget(String member) throws DcoreException, InterruptedException;
}

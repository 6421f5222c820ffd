package dev.dcore.node;

import static dev.dcore.node.Dcore.await;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A replicated set of strings. If one member adds an element while another removes it, the element
/// stays. An update costs the same whatever the size of the set. See [Crdts].
@Api
public abstract class CrdtSet {
  /// Constructor for the implementation and for test fakes.
  protected CrdtSet() {}

  /// Returns a view of this set whose additions expire after `ttl`. Adding an element again through
  /// the view restarts its time to live. Adding it through a set that has no time to live makes the
  /// element permanent.
  ///
  /// @throws IllegalArgumentException unless `ttl` is positive and at most 3,650 days
  public abstract CrdtSet expiringAfter(Duration ttl);

  /// Adds an element.
  public void add(String element) throws DcoreException, InterruptedException {
    add(element, Consistency.ONE);
  }

  /// Like [#add(String)], at the given consistency level.
  public void add(String element, Consistency level) throws DcoreException, InterruptedException {
    await(addAsync(element, level));
  }

  /// Like [#add(String, Consistency)], but does not block. Asynchronous calls for the same element
  /// take effect in the order in which they were made.
  public abstract CompletableFuture<Void> addAsync(String element, Consistency level);

  /// Adds many elements, in batches that each need one disk sync. This is not atomic.
  public void addAll(Collection<String> elements) throws DcoreException, InterruptedException {
    addAll(elements, Consistency.ONE);
  }

  /// Like [#addAll(Collection)], at the given consistency level.
  public abstract void addAll(Collection<String> elements, Consistency level)
      throws DcoreException, InterruptedException;

  /// Removes an element, if the set has it.
  public void remove(String element) throws DcoreException, InterruptedException {
    remove(element, Consistency.ONE);
  }

  /// Like [#remove(String)], at the given consistency level.
  public void remove(String element, Consistency level)
      throws DcoreException, InterruptedException {
    await(removeAsync(element, level));
  }

  /// Like [#remove(String, Consistency)], but does not block. Asynchronous calls for the same
  /// element take effect in the order in which they were made.
  public abstract CompletableFuture<Void> removeAsync(String element, Consistency level);

  /// Returns whether the set has the element.
  public boolean contains(String element) throws DcoreException, InterruptedException {
    return contains(element, Consistency.ONE);
  }

  /// Like [#contains(String)], at the given consistency level.
  public abstract boolean contains(String element, Consistency level)
      throws DcoreException, InterruptedException;

  /// Returns the number of elements in this replica, in constant time.
  public abstract long size() throws DcoreException, InterruptedException;

  /// Returns a copy of this replica's elements. It collects them with [#forEach], so the copy is
  /// not an atomic snapshot.
  public SequencedSet<String> elements() throws DcoreException, InterruptedException {
    SequencedSet<String> elements = new LinkedHashSet<>();
    forEach(elements::add);
    return elements;
  }

  /// Visits this replica's elements in the order of their UTF-8 bytes. It reads a page at a time,
  /// so it is not a snapshot.
  public abstract void forEach(Consumer<String> action) throws DcoreException, InterruptedException;

  /// Removes the elements that this replica has. This is not atomic, and concurrent writes survive.
  public void clear() throws DcoreException, InterruptedException {
    clear(Consistency.ONE);
  }

  /// Like [#clear()], at the given consistency level.
  public abstract void clear(Consistency level) throws DcoreException, InterruptedException;

  /// Calls the listener for each existing element, and then for each change. The listener receives
  /// true for an added element and false for a removed one.
  public abstract Subscription onChange(CrdtListener<Boolean> listener);
}

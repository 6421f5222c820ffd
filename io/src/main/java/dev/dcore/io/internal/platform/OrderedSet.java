package dev.dcore.io.internal.platform;

import java.util.AbstractSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.Spliterator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A thread-safe set that iterates in insertion order. Use it for elements with identity hash
/// codes: a hash table would order them differently in each run, so simulations would not be
/// reproducible. Iterators work on a read-only snapshot.
public final class OrderedSet<E> extends AbstractSet<E> {
  private final Set<E> elements = new LinkedHashSet<>();

  @Override
  public synchronized boolean add(E element) {
    return elements.add(element);
  }

  @Override
  public synchronized boolean remove(@Nullable Object element) {
    return elements.remove(element);
  }

  @Override
  public synchronized boolean contains(@Nullable Object element) {
    return elements.contains(element);
  }

  @Override
  public synchronized int size() {
    return elements.size();
  }

  @Override
  public synchronized void clear() {
    elements.clear();
  }

  @Override
  public boolean removeIf(Predicate<? super E> unwanted) {
    boolean removed = false;
    for (E element : copy()) {
      removed |= unwanted.test(element) && remove(element);
    }
    return removed;
  }

  @Override
  public Iterator<E> iterator() {
    return copy().iterator();
  }

  @Override
  public Spliterator<E> spliterator() {
    return copy().spliterator();
  }

  private synchronized List<E> copy() {
    return List.copyOf(elements);
  }
}

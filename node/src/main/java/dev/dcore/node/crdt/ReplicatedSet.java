package dev.dcore.node.crdt;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.leaderless.Change;
import dev.dcore.node.CrdtListener;
import dev.dcore.node.CrdtSet;
import dev.dcore.node.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Presents a [ReplicatedObject] as a set.
public final class ReplicatedSet extends CrdtSet {
  private static final byte[] PRESENT = {};

  private final ReplicatedObject object;

  ReplicatedSet(ReplicatedObject object) {
    this.object = object;
  }

  @Override
  public CrdtSet expiringAfter(Duration ttl) {
    return new ReplicatedSet(object.expiringAfter(ttl));
  }

  @Override
  public CompletableFuture<Void> addAsync(String element, Consistency level) {
    return object.put(element, PRESENT, level);
  }

  @Override
  public void addAll(Collection<String> elements, Consistency level)
      throws DcoreException, InterruptedException {
    List<Change> changes = new ArrayList<>(elements.size());
    for (String each : elements) {
      changes.add(object.buildPut(each, PRESENT));
    }
    object.writeAll(changes, level);
  }

  @Override
  public CompletableFuture<Void> removeAsync(String element, Consistency level) {
    return object.remove(element, level);
  }

  @Override
  public boolean contains(String element, Consistency level)
      throws DcoreException, InterruptedException {
    return object.read(element, level).exists();
  }

  @Override
  public long size() throws DcoreException, InterruptedException {
    return object.size();
  }

  @Override
  public void forEach(Consumer<String> action) throws DcoreException, InterruptedException {
    object.forEach(Item::exists, (element, _) -> action.accept(element));
  }

  @Override
  public void clear(Consistency level) throws DcoreException, InterruptedException {
    object.clear(level);
  }

  @Override
  public Subscription onChange(CrdtListener<Boolean> listener) {
    return object.onKeyChange(Item::exists, listener);
  }
}

package dev.dcore.node.internal.crdt;

import static dev.dcore.node.Dcore.await;
import static dev.dcore.node.internal.crdt.ReplicatedObject.WHOLE;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.Crdt;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Listed;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Page;
import dev.dcore.node.CrdtCounter;
import dev.dcore.node.CrdtCustom;
import dev.dcore.node.CrdtFlag;
import dev.dcore.node.CrdtListener;
import dev.dcore.node.CrdtMap;
import dev.dcore.node.CrdtMultiMap;
import dev.dcore.node.CrdtMultiRegister;
import dev.dcore.node.CrdtRegister;
import dev.dcore.node.CrdtSet;
import dev.dcore.node.Crdts;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.Texts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// Implements the public `Crdts` API on top of a [CrdtSession]. Both members and clients use it.
///
/// Each nested class presents a [ReplicatedObject] as one type.
public final class SessionCrdts extends Crdts {
  private final CrdtSession session;

  public SessionCrdts(CrdtSession session) {
    this.session = session;
  }

  @Override
  public Crdts within(Duration timeout) {
    return new SessionCrdts(session.within(timeout));
  }

  @Override
  public Crdts discardingUnknownFields() {
    return new SessionCrdts(session.discardingUnknownFields());
  }

  @Override
  public CrdtCounter counter(String name) {
    return new ReplicatedCounter(session.object(name, Kind.COUNTER));
  }

  @Override
  public CrdtFlag flag(String name) {
    return new ReplicatedFlag(session.object(name, Kind.FLAG));
  }

  @Override
  public <V> CrdtRegister<V> register(String name, Class<V> type) {
    return new ReplicatedRegister<>(session.object(name, Kind.REGISTER), type);
  }

  @Override
  public <V> CrdtMultiRegister<V> multiRegister(String name, Class<V> type) {
    return new ReplicatedMultiRegister<>(session.object(name, Kind.MULTI_REGISTER), type);
  }

  @Override
  public CrdtSet set(String name) {
    return new ReplicatedSet(session.object(name, Kind.SET));
  }

  @Override
  public <V> CrdtMap<V> map(String name, Class<V> type) {
    return new ReplicatedMap<>(session.object(name, Kind.MAP), type);
  }

  @Override
  public <V> CrdtMultiMap<V> multiMap(String name, Class<V> type) {
    return new ReplicatedMultiMap<>(session.object(name, Kind.MULTI_MAP), type);
  }

  @Override
  public <T extends Crdt<T>> CrdtCustom<T> custom(String name, Class<T> type, T initial) {
    Objects.requireNonNull(initial, "the initial state is null");
    return new ReplicatedCustom<>(session.object(name, Kind.CUSTOM), type, initial);
  }

  @Override
  public List<Summary> list(String prefix) throws DcoreException, InterruptedException {
    List<Summary> summaries = new ArrayList<>();
    for (byte[] from = new byte[0]; from != null; ) {
      Page<Listed> page = await(session.replica().list(Texts.requireEncodable(prefix), from));
      for (Listed each : page.items()) {
        String type = CrdtNames.word(each.object().kind());
        summaries.add(new Summary(each.object().name(), type, each.size()));
      }
      from = page.next();
    }
    return List.copyOf(summaries);
  }

  @Override
  public List<Replica> replicas() throws DcoreException, InterruptedException {
    return await(session.replica().status()).replicas().stream()
        .map(each -> new Replica(each.member(), each.reachable(), each.behind(), each.ahead()))
        .toList();
  }

  @Override
  public boolean forget(String member) throws DcoreException, InterruptedException {
    return await(session.replica().forget(Texts.requireEncodable(member)));
  }

  public static final class ReplicatedCounter extends CrdtCounter {
    private final ReplicatedObject object;

    ReplicatedCounter(ReplicatedObject object) {
      this.object = object;
    }

    @Override
    public CompletableFuture<Long> addAsync(long amount, Consistency level) {
      return object.add(amount, level);
    }

    @Override
    public long get(Consistency level) throws DcoreException, InterruptedException {
      // A counter has a single value, which is stored under the key WHOLE.
      return object.read(WHOLE, level).count();
    }

    @Override
    public void clear(Consistency level) throws DcoreException, InterruptedException {
      object.clear(level);
    }

    @Override
    public Subscription onChange(Consumer<Long> listener) {
      return object.onChange(Item::count, listener);
    }
  }

  /// A boolean flag that is backed by a [ReplicatedObject]. The object has at most one entry, under
  /// the key `WHOLE`, and the flag is true while that entry exists.
  public static final class ReplicatedFlag extends CrdtFlag {
    private final ReplicatedObject object;

    ReplicatedFlag(ReplicatedObject object) {
      this.object = object;
    }

    @Override
    public void set(boolean enabled, Consistency level)
        throws DcoreException, InterruptedException {
      await(enabled ? object.put(WHOLE, new byte[0], level) : object.remove(WHOLE, level));
    }

    @Override
    public boolean get(Consistency level) throws DcoreException, InterruptedException {
      return object.read(WHOLE, level).exists();
    }

    @Override
    public Subscription onChange(Consumer<Boolean> listener) {
      return object.onChange(Item::exists, listener);
    }
  }

  /// Presents a [ReplicatedObject] as a register, which holds a single value. The value is stored
  /// under the object's only key, `WHOLE`.
  public static final class ReplicatedRegister<V> extends CrdtRegister<V> {
    private final ReplicatedObject object;
    private final TypedValues<V> values;

    ReplicatedRegister(ReplicatedObject object, Class<V> type) {
      this.object = object;
      this.values = new TypedValues<>(object, type);
    }

    @Override
    public void set(V value, Consistency level) throws DcoreException, InterruptedException {
      await(values.put(WHOLE, value, level));
    }

    @Override
    public Optional<V> get(Consistency level) throws DcoreException, InterruptedException {
      return values.latest(object.read(WHOLE, level));
    }

    @Override
    public void clear(Consistency level) throws DcoreException, InterruptedException {
      object.clear(level);
    }

    @Override
    public Subscription onChange(Consumer<Optional<V>> listener) {
      return object.onChange(values::latest, listener);
    }
  }

  /// Presents a [ReplicatedObject] as a multi-value register, which retains all concurrently
  /// written values. They are stored under the single key `WHOLE`.
  public static final class ReplicatedMultiRegister<V> extends CrdtMultiRegister<V> {
    private final ReplicatedObject object;
    private final TypedValues<V> values;

    ReplicatedMultiRegister(ReplicatedObject object, Class<V> type) {
      this.object = object;
      this.values = new TypedValues<>(object, type);
    }

    @Override
    public void set(V value, Consistency level) throws DcoreException, InterruptedException {
      await(values.put(WHOLE, value, level));
    }

    @Override
    public V update(Function<List<V>, V> merge, Consistency level)
        throws DcoreException, InterruptedException {
      return values.merge(WHOLE, merge, level);
    }

    @Override
    public List<V> get(Consistency level) throws DcoreException, InterruptedException {
      return values.all(object.read(WHOLE, level));
    }

    @Override
    public void clear(Consistency level) throws DcoreException, InterruptedException {
      object.clear(level);
    }

    @Override
    public Subscription onChange(Consumer<List<V>> listener) {
      return object.onChange(values::all, listener);
    }
  }

  public static final class ReplicatedSet extends CrdtSet {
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

  public static final class ReplicatedMap<V> extends CrdtMap<V> {
    private final ReplicatedObject object;
    private final TypedValues<V> values;

    ReplicatedMap(ReplicatedObject object, Class<V> type) {
      this.object = object;
      this.values = new TypedValues<>(object, type);
    }

    @Override
    public CrdtMap<V> expiringAfter(Duration ttl) {
      return new ReplicatedMap<>(object.expiringAfter(ttl), values.type());
    }

    @Override
    public CompletableFuture<Void> putAsync(String key, V value, Consistency level) {
      return values.put(key, value, level);
    }

    @Override
    public CompletableFuture<Void> removeAsync(String key, Consistency level) {
      return object.remove(key, level);
    }

    @Override
    public void putAll(Map<String, V> entries, Consistency level)
        throws DcoreException, InterruptedException {
      List<Change> changes = new ArrayList<>(entries.size());
      for (Map.Entry<String, V> each : entries.entrySet()) {
        changes.add(values.buildPut(each.getKey(), each.getValue()));
      }
      object.writeAll(changes, level);
    }

    @Override
    public Optional<V> get(String key, Consistency level)
        throws DcoreException, InterruptedException {
      return values.latest(object.read(key, level));
    }

    @Override
    public long size() throws DcoreException, InterruptedException {
      return object.size();
    }

    @Override
    public void forEach(BiConsumer<String, V> action) throws DcoreException, InterruptedException {
      object.forEach(item -> values.latest(item).orElseThrow(), action);
    }

    @Override
    public void clear(Consistency level) throws DcoreException, InterruptedException {
      object.clear(level);
    }

    @Override
    public Subscription onChange(CrdtListener<Optional<V>> listener) {
      return object.onKeyChange(values::latest, listener);
    }
  }

  public static final class ReplicatedMultiMap<V> extends CrdtMultiMap<V> {
    private final ReplicatedObject object;
    private final TypedValues<V> values;

    ReplicatedMultiMap(ReplicatedObject object, Class<V> type) {
      this.object = object;
      this.values = new TypedValues<>(object, type);
    }

    @Override
    public CrdtMultiMap<V> expiringAfter(Duration ttl) {
      return new ReplicatedMultiMap<>(object.expiringAfter(ttl), values.type());
    }

    @Override
    public CompletableFuture<Void> putAsync(String key, V value, Consistency level) {
      return values.put(key, value, level);
    }

    @Override
    public CompletableFuture<Void> removeAsync(String key, Consistency level) {
      return object.remove(key, level);
    }

    @Override
    public V update(String key, Function<List<V>, V> merge, Consistency level)
        throws DcoreException, InterruptedException {
      return values.merge(key, merge, level);
    }

    @Override
    public List<V> get(String key, Consistency level) throws DcoreException, InterruptedException {
      return values.all(object.read(key, level));
    }

    @Override
    public long size() throws DcoreException, InterruptedException {
      return object.size();
    }

    @Override
    public void forEach(BiConsumer<String, List<V>> action)
        throws DcoreException, InterruptedException {
      object.forEach(values::all, action);
    }

    @Override
    public void clear(Consistency level) throws DcoreException, InterruptedException {
      object.clear(level);
    }

    @Override
    public Subscription onChange(CrdtListener<List<V>> listener) {
      return object.onKeyChange(values::all, listener);
    }
  }
}

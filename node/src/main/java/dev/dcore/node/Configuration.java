package dev.dcore.node;

import dev.dcore.io.coordinators.Control;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.configuration.Change;
import dev.dcore.kernel.configuration.ConfigurationDuty;
import dev.dcore.kernel.configuration.ConfigurationKeys;
import dev.dcore.kernel.configuration.ConfigurationListener;
import dev.dcore.kernel.configuration.KeyState;
import dev.dcore.kernel.configuration.Proposal;
import dev.dcore.kernel.coordinators.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.node.context.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Configuration that all members share. Any member may change any key; a change takes effect for
/// all of them when none that uses the key refuses it. Thread-safe.
///
/// ```java
/// record Limits(int rps) {}
/// Setting<Limits> limits =
///     node.configuration()
///         .setting("limits", Limits.class, new Limits(50), it -> it.rps() > 0 ? "" : "rps must be positive");
/// limits.get().rps();
/// ```
///
/// Methods that wait throw [KvStoreFailed] when the store does not do it, which says whether it may
/// have been done all the same.
public final class Configuration implements AutoCloseable {
  /// Longer than a member has to judge a change.
  private static final Duration DECIDED_MAX = Duration.ofSeconds(20);

  /// A restore lets revisions leap further than this.
  private static final long RESTORE_LEAP = 1L << 31;

  private final LinearizableStore store;
  private final String member;
  private final ConfigurationDuty duty;
  private @Nullable Control begun;
  private final Map<String, SettingGroup> followed = new ConcurrentHashMap<>();
  private final Map<Long, CompletableFuture<Change>> proposed = new ConcurrentHashMap<>();

  /// Of a program that is no member; [Node#configuration] has that of one.
  ///
  /// @param keys closed by their owner, after this
  /// @param member name of this program, which others see
  public Configuration(KvStore keys, String member) {
    this.store = new LinearizableStore(keys, member);
    this.member = member;
    this.duty = new ConfigurationDuty(member, new Listener());
  }

  /// Begins to follow the keys. Reading them does not need it.
  private synchronized Control control() {
    Control control = begun;
    if (control == null) {
      control = store.control(ConfigurationKeys.ALL, duty);
      begun = control;
    }
    return control;
  }

  LinearizableStore store() {
    return store;
  }

  /// A value that a key has or had.
  ///
  /// @param change by which it got it, or which was refused
  /// @param value empty when the change deleted it; never modified
  public record Version(String key, Change change, byte[] value) {}

  // ----------------------------------------------------------------------------------- in programs

  /// A key that this program uses. From now on no value takes effect that is not of this type.
  ///
  /// @param type a record, `String`, `Integer` or another number, `Boolean`, an enum, `Duration`,
  ///   or `byte[]`
  /// @param initial used while the key has no value
  public <T> Setting<T> setting(String key, Class<T> type, T initial) {
    return setting(key, type, initial, _ -> "");
  }

  /// As [#setting(String, Class, Object)], and no value takes effect that the validator refuses. It
  /// waits for a moment until the present value is [known][Setting#known].
  ///
  /// @param validator returns why a value must not be used, in one sentence, or an empty text
  public <T> Setting<T> setting(
      String key, Class<T> type, T initial, Function<T, String> validator) {
    SettingValues<T> values = new SettingValues<>(type, initial);
    Setting<T> setting = new Setting<>(this, check(key), values, validator);
    SettingGroup group = group(key);
    group.add(setting);
    boolean _ = control().takePart();
    boolean _ = control().run(() -> duty.follow(key));
    group.awaitFirst();
    return setting;
  }

  /// Runs users' code for a key.
  void run(String key, Runnable task) {
    group(key).run(task);
  }

  private SettingGroup group(String key) {
    return followed.computeIfAbsent(key, SettingGroup::new);
  }

  // --------------------------------------------------------------------------------------- reading

  /// The value of a key, which every member has or is about to have.
  public Optional<Version> get(String key) throws KvStoreFailed, InterruptedException {
    check(key);
    while (true) {
      Change current = state(key).current();
      if (!current.hasValue()) {
        return Optional.empty();
      }
      byte[] stored = ConfigurationKeys.value(key, current.number());
      Optional<KvItem> value = StoreCalls.get(store.store(), stored);
      if (value.isPresent()) {
        return Optional.of(new Version(key, current, value.get().value()));
      }
    }
  }

  /// All keys that have a value, in their order.
  public List<Version> list() throws KvStoreFailed, InterruptedException {
    Map<String, Change> current = new TreeMap<>();
    Map<String, byte[]> values = new TreeMap<>();
    for (KvItem item : StoreCalls.list(store.store(), ConfigurationKeys.ALL.from())) {
      ConfigurationKeys stored = ConfigurationKeys.parse(item.key());
      if (stored != null && stored.isState()) {
        Change change = decode(KeyState.CODEC, item, KeyState.NONE).current();
        if (change.hasValue()) {
          current.put(stored.name(), change);
        }
      } else if (stored != null
          && stored.isValue()
          && current.getOrDefault(stored.name(), Change.NONE).number() == stored.number()) {
        values.put(stored.name(), item.value());
      }
    }
    List<Version> all = new ArrayList<>();
    for (Map.Entry<String, Change> each : current.entrySet()) {
      byte[] value = values.get(each.getKey());
      if (value == null) {
        get(each.getKey()).ifPresent(all::add); // It was changed while others were read.
      } else {
        all.add(new Version(each.getKey(), each.getValue(), value));
      }
    }
    return all;
  }

  /// The last changes of a key, the oldest first, and the one that is in effect. Those that were
  /// refused are among them.
  public List<Version> history(String key) throws KvStoreFailed, InterruptedException {
    Map<Long, Change> changes = new TreeMap<>();
    Map<Long, byte[]> values = new TreeMap<>();
    for (KvItem item : StoreCalls.list(store.store(), ConfigurationKeys.below(check(key)).from())) {
      ConfigurationKeys stored = ConfigurationKeys.parse(item.key());
      if (stored != null && stored.isPast()) {
        changes.put(stored.number(), decode(Change.CODEC, item, Change.NONE));
      } else if (stored != null && stored.isValue()) {
        values.put(stored.number(), item.value());
      }
    }
    return changes.values().stream()
        .map(each -> new Version(key, each, values.getOrDefault(each.number(), new byte[0])))
        .toList();
  }

  private KeyState state(String key) throws KvStoreFailed, InterruptedException {
    return StoreCalls.get(store.store(), ConfigurationKeys.state(key))
        .map(item -> decode(KeyState.CODEC, item, KeyState.NONE))
        .orElse(KeyState.NONE);
  }

  /// The state that the next change follows. A restore takes the numbers of changes back, so they
  /// first leap to the store's revision, which is above all numbers that were ever given.
  private KeyState stateToChange(String key) throws KvStoreFailed, InterruptedException {
    byte[] stored = ConfigurationKeys.state(check(key));
    KvStore keys = store.store();
    // ZooKeeper's revisions leap with every leader.
    boolean steady = keys.guarantees().reads() == Guarantees.Reads.LINEARIZABLE;
    while (true) {
      KvAnswer.Found found =
          StoreCalls.await(
              keys.ask(new KvQuery.Get(stored, 0), ReadLevel.LINEARIZABLE), KvAnswer.Found.class);
      Optional<KvItem> item = found.items().stream().findFirst();
      KeyState state =
          item.map(it -> decode(KeyState.CODEC, it, KeyState.NONE)).orElse(KeyState.NONE);
      boolean leaps = steady && found.revision() - state.decided() >= RESTORE_LEAP;
      if (!leaps || state.proposed().number() != 0) {
        return state;
      }
      KeyState next = new KeyState(found.revision(), state.current(), Change.NONE, state.judges());
      KvCompare unchanged = KvCompare.revisionIs(stored, item.map(KvItem::revision).orElse(0L));
      KvOp put = new KvOp.Put(stored, KeyState.CODEC.encode(next));
      var _ =
          StoreCalls.await(
              keys.execute(new KvMutation.Txn(List.of(unchanged), List.of(put), List.of())),
              KvAnswer.Decided.class);
    }
  }

  /// @param none for bytes that a user put there
  private static <T> T decode(RecordCodec<T> codec, KvItem item, T none) {
    try {
      return codec.decode(item.value());
    } catch (MalformedFrame _) {
      return none;
    }
  }

  // -------------------------------------------------------------------------------------- changing

  /// Gives a key a value.
  ///
  /// @param value up to 512 KiB
  /// @return the change, which is in effect, also in the settings of this program
  /// @throws ChangeRefused when a member refuses it, or another change came first
  public Change set(String key, byte[] value) throws KvStoreFailed, InterruptedException {
    return set(key, value, member);
  }

  /// As [#set(String, byte\[\])].
  ///
  /// @param by who asked for it, for the history
  public Change set(String key, byte[] value, String by)
      throws KvStoreFailed, InterruptedException {
    int most = StoreLimits.DEFAULT.valueBytesMax();
    if (value.length > most) {
      throw new KvStoreFailed(
          "the value has " + value.length + " bytes; the limit is " + most, false);
    }
    return propose(key, stateToChange(key), false, 0, value.clone(), by);
  }

  /// Takes a key's value away: programs use their defaults.
  ///
  /// @param by as for [#set(String, byte\[\], String)]
  /// @return the change, or empty when there was no value
  /// @throws ChangeRefused when another change came first
  public Optional<Change> delete(String key, String by) throws KvStoreFailed, InterruptedException {
    KeyState state = stateToChange(key);
    return state.current().hasValue()
        ? Optional.of(propose(key, state, true, 0, new byte[0], by))
        : Optional.empty();
  }

  /// Brings back an earlier value, by a change that is judged as every other.
  ///
  /// @param to number of the change that gave the value; 0 for the one before the present one
  /// @param by as for [#set(String, byte\[\], String)]
  /// @throws ChangeRefused as for [#set(String, byte\[\])]
  public Change rollback(String key, long to, String by)
      throws KvStoreFailed, InterruptedException {
    KeyState state = stateToChange(key);
    Change current = state.current();
    // After a rollback the next one goes further back.
    long before = current.restores() == 0 ? current.number() : current.restores();
    Version wanted =
        history(key).stream()
            .filter(each -> !each.change().isRefused())
            .filter(each -> to == 0 ? each.change().number() < before : is(each, to))
            .reduce((_, later) -> later)
            .orElseThrow(() -> new KvStoreFailed(nothing(key, to), false));
    Change change = wanted.change();
    return propose(key, state, change.deletes(), change.number(), wanted.value(), by);
  }

  private static boolean is(Version version, long number) {
    return version.change().number() == number;
  }

  private static String nothing(String key, long to) {
    return to == 0
        ? "\"" + key + "\" has no earlier value"
        : "no change " + to + " of \"" + key + "\" took effect, or it is too old";
  }

  private Change propose(
      String key, KeyState state, boolean deletes, long restores, byte[] value, String by)
      throws KvStoreFailed, InterruptedException {
    long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    Proposal proposal =
        new Proposal(
            key, state.decided(), id, by, System.currentTimeMillis(), deletes, restores, value);
    CompletableFuture<Change> decided = new CompletableFuture<>();
    proposed.put(id, decided);
    if (!control().run(() -> duty.propose(proposal))) {
      throw new IllegalStateException("the node is stopped");
    }
    try {
      Change change = decided.get(DECIDED_MAX.toNanos(), TimeUnit.NANOSECONDS);
      SettingGroup own = followed.get(key);
      if (own != null && change.id() == id && !change.isRefused()) {
        own.awaitApplied(change.number(), DECIDED_MAX);
      }
      return settled(proposal, change);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof KvStoreFailed failed
          ? failed
          : new KvStoreFailed(String.valueOf(e.getCause()), true);
    } catch (TimeoutException _) {
      String trouble = control().trouble();
      throw new KvStoreFailed(
          "the store has not decided in time" + (trouble.isEmpty() ? "" : ": " + trouble), true);
    } finally {
      proposed.remove(id);
      boolean _ = control().run(() -> duty.forget(proposal));
    }
  }

  private static Change settled(Proposal proposal, Change change) throws ChangeRefused {
    String key = "\"" + proposal.key() + "\"";
    if (change.id() != proposal.id()) {
      throw new ChangeRefused(
          change.by(),
          "its change came first",
          change.by() + " changes " + key + " at the same time; look at it, and try again");
    }
    if (change.isRefused()) {
      throw new ChangeRefused(
          change.refusedBy(),
          change.reason(),
          change.refusedBy() + " refuses the change of " + key + ": " + change.reason());
    }
    return change;
  }

  /// This program is not asked any more, and its settings stay as they are.
  @Override
  public void close() {
    store.close();
  }

  private static String check(String key) {
    return Names.require("a key of the configuration", key);
  }

  /// Called on the duty's thread.
  private final class Listener implements ConfigurationListener {
    @Override
    public void judge(String key, long change, byte[] value) {
      group(key)
          .judge(
              value,
              refusal -> {
                boolean _ = control().run(() -> duty.judged(key, change, refusal));
              });
    }

    @Override
    public void changed(String key, Change change, byte[] value) {
      group(key).apply(change.number(), change.hasValue() ? value : null);
    }

    @Override
    public void decided(Proposal proposal, Change change) {
      CompletableFuture<Change> waits = proposed.get(proposal.id());
      if (waits != null) {
        waits.complete(change);
      }
    }

    @Override
    public void failed(Proposal proposal, String reason, boolean unknown) {
      CompletableFuture<Change> waits = proposed.get(proposal.id());
      if (waits != null) {
        waits.completeExceptionally(new KvStoreFailed(reason, unknown));
      }
    }
  }
}

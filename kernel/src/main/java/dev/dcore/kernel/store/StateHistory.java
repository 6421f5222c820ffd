package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.store.mvcc.JournalRetention;
import dev.dcore.kernel.internal.store.mvcc.KeySpace;
import dev.dcore.kernel.internal.store.mvcc.StateSize;
import dev.dcore.kernel.internal.store.mvcc.SystemRecords;
import dev.dcore.kernel.persistence.state.ChangePage;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A view of a state machine's current keys and of their earlier versions, by log position.
/// Versions before the [#horizon] have been compacted.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class StateHistory implements StateReader {
  /// Placeholder limits for a view that is not used to validate proposals: any version, and
  /// unlimited capacity.
  ///
  /// @hidden
  @Internal
  public static final Abilities UNLIMITED =
      new Abilities(Integer.MAX_VALUE, Long.MAX_VALUE, List.of());

  private final StateView view;
  private final Supplier<StateView> latest;
  private final KeySpace space;
  private final long heldBytesOffset;
  private final Abilities abilities;

  /// Creates a view of the state machine's keys in a fixed snapshot.
  ///
  /// @hidden
  @Internal
  public StateHistory(StateView view) {
    this(() -> view, KeySpace.MACHINE, 0, UNLIMITED);
  }

  /// Creates a view of the current state.
  ///
  /// @param latest a supplier of the current state
  /// @param space the key space that belongs to the state machine
  /// @param heldBytesOffset a correction to [#heldBytes]: the size of the log entries in flight,
  ///   minus the size of the client sessions
  /// @param abilities the versions, features and capacity that all replicas support, for validating
  ///   proposals
  ///
  /// @hidden
  @Internal
  public StateHistory(
      Supplier<StateView> latest, KeySpace space, long heldBytesOffset, Abilities abilities) {
    this.view = latest.get();
    this.latest = latest;
    this.space = space;
    this.heldBytesOffset = heldBytesOffset;
    this.abilities = abilities;
  }

  /// Returns a view that contains only the keys in `part`. When several state machines share a
  /// store, this isolates their keys from each other.
  ///
  /// @hidden
  @Internal
  public StateHistory of(KeySpace part) {
    return new StateHistory(
        latest, new KeySpace(space.in(part.prefix())), heldBytesOffset, abilities);
  }

  /// Returns a view of the keys of all state machines. This is the inverse of [#of].
  ///
  /// @hidden
  @Internal
  public StateHistory whole() {
    return new StateHistory(latest, KeySpace.MACHINE, heldBytesOffset, abilities);
  }

  /// Returns an up-to-date view of the same keys, including the entries applied since this view was
  /// created.
  ///
  /// @hidden
  @Internal
  public StateHistory latest() {
    return new StateHistory(latest, space, heldBytesOffset, abilities);
  }

  /// Returns a clock that reads the logical time of the newest applied entry. The clock holds no
  /// reference to this view.
  ///
  /// @hidden
  @Internal
  public LongSupplier clock() {
    Supplier<StateView> state = latest;
    return () -> state.get().nowNanos();
  }

  KeySpace space() {
    return space;
  }

  /// Returns the newest command version that the log allows for the main state machine.
  ///
  /// @hidden
  @Internal
  public int storeVersion() {
    return SystemRecords.version(view);
  }

  /// Returns the whole state, including the system records.
  ///
  /// @hidden
  @Internal
  public StateView view() {
    return view;
  }

  /// Returns whether all voters support the feature; see [StateMachine#features].
  ///
  /// @hidden
  @Internal
  public boolean allHave(String feature) {
    return abilities.lacking(List.of(feature)).isEmpty();
  }

  @Override
  public long position() {
    return view.position();
  }

  @Override
  public long nowNanos() {
    return view.nowNanos();
  }

  @Override
  public long era() {
    return SystemRecords.era(view);
  }

  @Override
  public long eraNanos() {
    return SystemRecords.eraNanos(view);
  }

  @Override
  public long heldBytes() {
    return StateSize.heldBytes(view) + heldBytesOffset;
  }

  @Override
  public long heldBytesMax() {
    return abilities.heldBytesMax();
  }

  /// Returns the oldest position that can be read.
  public long horizon() {
    // For the key-value store, use the horizon of the users' keys. Its internal records have no
    // history.
    boolean main = Arrays.equals(space.prefix(), KeySpace.MACHINE.prefix());
    return view.horizon(main ? JournalRetention.KEYS : space.in(KeyRange.ALL));
  }

  @Override
  public @Nullable Entry entry(byte[] key) {
    return head(key, Integer.MAX_VALUE);
  }

  /// Like [#entry(byte\[\])], but truncates the value to `valueBytesMax`.
  ///
  /// @hidden
  @Internal
  public @Nullable Entry head(byte[] key, int valueBytesMax) {
    Entry found = view.head(space.in(key), valueBytesMax);
    return found == null ? null : found.withKey(key);
  }

  @Override
  public List<Entry> list(KeyRange range, int limit, OrderedView.Order order) {
    return space.out(view.list(space.in(range), limit, order));
  }

  /// Iterates over a range like [StateView#walk].
  public void walk(
      KeyRange range, OrderedView.Order order, int valueBytesMax, Predicate<Entry> visitor) {
    view.walk(space.in(range), order, valueBytesMax, entry -> visitor.test(space.out(entry)));
  }

  /// Iterates over a range as of an earlier position, like [StateView#walkAt].
  ///
  /// @hidden
  @Internal
  public void walkAt(KeyRange range, OrderedView.Order order, long at, Predicate<Entry> visitor) {
    walkAt(range, order, at, Integer.MAX_VALUE, () -> true, visitor);
  }

  /// Like the other `walkAt`, but may truncate each value to `valueBytesMax`. The caller can bound
  /// the work with `examine`, which is called before each key and returns whether to continue.
  ///
  /// @hidden
  @Internal
  public void walkAt(
      KeyRange range,
      OrderedView.Order order,
      long at,
      int valueBytesMax,
      BooleanSupplier examine,
      Predicate<Entry> visitor) {
    view.walkAt(
        space.in(range), order, at, valueBytesMax, examine, each -> visitor.test(space.out(each)));
  }

  /// Returns the key's entry as of a position.
  ///
  /// @return null if the key did not exist
  /// @throws dev.dcore.kernel.persistence.state.Forgotten if the position is before the horizon
  public @Nullable Entry entry(byte[] key, long at) {
    Entry found = view.get(space.in(key), at);
    return found == null ? null : space.out(found);
  }

  /// Returns the entries of a range as of a position.
  ///
  /// @throws dev.dcore.kernel.persistence.state.Forgotten if the position is before the horizon
  public List<Entry> list(KeyRange range, int limit, OrderedView.Order order, long at) {
    return space.out(view.list(space.in(range), limit, order, at));
  }

  /// Returns the puts and deletions in a range after a position, in order. `StateWriter.overwrite`
  /// and `erase` keep no history, so keys written with those methods appear only in their current
  /// state, if at all.
  ///
  /// @param scanMax the maximum number of keys and versions to examine
  /// @param bytesMax the maximum total size of the keys and values in the result
  /// @return null if either limit is exceeded
  /// @throws dev.dcore.kernel.persistence.state.Forgotten if the position is before the horizon
  public @Nullable List<Entry> changes(KeyRange range, long after, int scanMax, long bytesMax) {
    List<Entry> changes = view.changes(space.in(range), after, scanMax, bytesMax);
    return changes == null ? null : space.out(changes);
  }

  /// Returns a page of the changes in a range after a position, like [StateView#changesAfter].
  ///
  /// @throws dev.dcore.kernel.persistence.state.Forgotten if those changes can no longer be read
  public ChangePage changesAfter(KeyRange range, long after, int changesMax, long bytesMax) {
    ChangePage page = view.changesAfter(space.in(range), after, changesMax, bytesMax);
    List<ChangePage.Changed> changes = new ArrayList<>(page.changes().size());
    for (ChangePage.Changed each : page.changes()) {
      Entry entry = space.out(each.entry());
      Entry previous = each.previous();
      changes.add(
          new ChangePage.Changed(entry, previous == null ? null : previous.withKey(entry.key())));
    }
    return new ChangePage(changes, page.through());
  }

  /// Returns [StateView#lastChange], which etcd's API reports as the store's revision.
  ///
  /// @hidden
  @Internal
  public long lastChange() {
    return view.lastChange();
  }

  /// Returns true if it is certain that no key changed between position `at` and the horizon. Only
  /// the keys visible through etcd's API count.
  ///
  /// @hidden
  @Internal
  public boolean unchangedUntilHorizon(long at) {
    return view.unchangedUntilHorizon(at);
  }

  /// Reconstructs the changes that were made to a range at a compacted position, or returns null if
  /// that is impossible; see [StateView#lastExpiredChanges].
  ///
  /// @hidden
  @Internal
  public @Nullable List<Entry> lastExpiredChanges(
      KeyRange range, long at, boolean puts, BooleanSupplier examine) {
    List<Entry> changes = view.lastExpiredChanges(space.in(range), at, puts, examine);
    return changes == null ? null : space.out(changes);
  }
}

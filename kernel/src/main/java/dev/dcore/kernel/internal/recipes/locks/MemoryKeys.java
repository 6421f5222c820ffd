package dev.dcore.kernel.internal.recipes.locks;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.store.AttachedKeys;
import dev.dcore.kernel.internal.store.KeepAlive;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.kernel.store.WatchNotice;
import java.util.ArrayList;
import java.util.List;

/// Runs the key-value state machine of the replicated store in memory, without a log or replicas.
/// It also expires leases and serves watches, as the store's leader would. It therefore gives the
/// same answers as the replicated store. Confined to one thread.
public final class MemoryKeys {
  /// Maximum number of expiry commands that one call of [#endLeases] executes.
  private static final int EXPIRIES_MAX = 100;

  private final ReplicatedState state;

  /// The part of the state machine that is not replicated. It keeps the lease timers and the
  /// watches.
  private final Companion companion;

  /// The command version, size limit and features against which commands are validated.
  private final Abilities abilities;

  private long position;

  /// Creates an empty store.
  ///
  /// @param nowNanos the current time on a monotonic clock. All methods must be given the same
  ///   clock.
  public MemoryKeys(StoreLimits limits, long nowNanos) {
    KvMachine machine = new KvMachine(limits);
    state =
        new ReplicatedState(
            new StateStore(new MemoryBytes()), machine, ReplicatedState.Config.DEFAULT);
    companion = machine.companion();
    abilities = new Abilities(machine.version(), machine.heldBytesMax(), machine.features());
    companion.lead(nowNanos, state.reader());
    apply(nowNanos, new Operation.AllowVersion(machine.version()));
  }

  /// The revision of the last write.
  public long position() {
    return position;
  }

  /// Returns why the command cannot be executed. The refusal is empty if it can.
  public Refusal codedRefusal(KvMutation command) {
    return state.codedRefusal(operation(command), 0, abilities);
  }

  /// Executes a command. The caller must first check that [#codedRefusal] is empty.
  public KvAnswer execute(long nowNanos, KvMutation command) {
    return execute(nowNanos, operation(command));
  }

  public KvAnswer ask(KvQuery query) {
    return KvMachine.query(query, state.reader());
  }

  public List<byte[]> leaseKeys(long lease) {
    return AttachedKeys.all(lease, state.reader());
  }

  public KvAnswer keepAlive(long nowNanos, long lease) {
    try {
      byte[] request = KvMessages.KEEP_ALIVES.encode(new KeepAlive(lease));
      return decodeAnswer(companion.askedAsLeader(nowNanos, request, state.reader()));
    } catch (UnknownQuery e) {
      throw decodeFailure(e);
    }
  }

  /// Returns the time at which [#endLeases] must next be called, or [Companion#NEVER] if no call is
  /// needed.
  public long deadlineNanos() {
    return companion.deadlineNanos();
  }

  /// Expires the leases that were not renewed in time.
  public void endLeases(long nowNanos) {
    for (byte[] command : companion.due(nowNanos, EXPIRIES_MAX)) {
      KvAnswer _ = execute(nowNanos, Operation.Execute.once(command));
    }
  }

  /// Starts a watch.
  ///
  /// @param id an id that no other watch has
  /// @return an error message if the watch was refused, or an empty string on success
  public String watch(long id, KvWatch watch) {
    try {
      return companion.watch(id, WatchMessages.WATCHES.encode(watch), state.reader());
    } catch (UnknownQuery e) {
      throw decodeFailure(e);
    }
  }

  public void endWatch(long id) {
    companion.endWatch(id);
  }

  /// The ids of the watches that have notices to [#take].
  public List<Long> ready() {
    return companion.ready();
  }

  public List<WatchNotice> take(long id) {
    List<WatchNotice> notices = new ArrayList<>();
    try {
      for (byte[] notice : companion.take(id)) {
        notices.add(WatchMessages.NOTICES.decode(notice));
      }
    } catch (MalformedFrame e) {
      throw decodeFailure(e);
    }
    return notices;
  }

  private static IllegalStateException decodeFailure(Exception e) {
    return new IllegalStateException("cannot decode a message that was just encoded", e);
  }

  private static Operation operation(KvMutation command) {
    return Operation.Execute.once(KvMessages.MUTATIONS.encode(command));
  }

  private KvAnswer execute(long nowNanos, Operation operation) {
    return decodeAnswer(
        apply(nowNanos, operation) instanceof Applied.Executed executed
            ? executed.result()
            : new byte[0]);
  }

  private Applied apply(long nowNanos, Operation operation) {
    try {
      byte[] entry = new ReplicatedEntry(nowNanos, operation).encode();
      var applied = state.apply(++position, entry);
      companion.applied(nowNanos, applied);
      return applied;
    } catch (UnknownCommand e) {
      throw decodeFailure(e);
    }
  }

  private static KvAnswer decodeAnswer(byte[] bytes) {
    try {
      return KvMessages.ANSWERS.decode(bytes);
    } catch (MalformedFrame e) {
      throw decodeFailure(e);
    }
  }
}

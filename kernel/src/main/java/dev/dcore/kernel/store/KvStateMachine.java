package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.StateBatch;
import dev.dcore.kernel.persistence.state.StateStore;
import java.util.List;

/// Replays a log that was written by the single-node store of an earlier release, so that
/// [FormerKeys] can migrate the data. The current release uses [KvMachine] instead. The replay is
/// deterministic: its result depends only on the entries and their order.
@Internal
public final class KvStateMachine {
  private final StateStore store;

  /// Creates a state machine that applies entries to `store`, which need not be empty.
  public KvStateMachine(StateStore store) {
    this.store = store;
  }

  /// Applies one entry of the log.
  ///
  /// @param position the entry's position in the log, which must be greater than the store's
  ///   position
  /// @throws UnknownCommand if the entry cannot be applied; the state is then unchanged, and no
  ///   later entry may be applied
  public void apply(long position, byte[] entry) throws UnknownCommand {
    KvEntry decoded = KvEntry.decode(entry);
    List<Change> changes =
        switch (decoded.command()) {
          case KvCommand.Put(byte[] key, byte[] value, long ttlNanos) ->
              List.of(new Change.Put(key, value, expiry(decoded.nowNanos(), ttlNanos)));
          case KvCommand.Delete(byte[] key) -> List.of(new Change.Delete(key));
          case KvCommand.Tick _ -> List.of();
        };
    var _ = store.apply(StateBatch.withoutHistory(position, decoded.nowNanos(), changes));
  }

  private long expiry(long nowNanos, long ttlNanos) {
    long time = Math.max(nowNanos, store.nowNanos());
    boolean neverExpires = ttlNanos == 0 || ttlNanos >= StateStore.NEVER - time;
    return neverExpires ? StateStore.NEVER : time + ttlNanos;
  }
}

package dev.dcore.sim.consensus;

import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The reference copy of the committed Raft log. Each entry comes from the first replica that
/// reports it as committed. Entries are only appended, and a fault-free state machine applies each
/// entry once. The checkers compare all replicas and all responses with this log.
final class CommittedLog {
  /// The prefix byte under which the state machine stores a user's key.
  private static final byte DATA = 'd';

  private static final int DATA_PREFIX_BYTES = 1;

  private record Version(long position, byte @Nullable [] value) {}

  private final List<Entry> entries = new ArrayList<>();
  private final List<Long> commitTerm = new ArrayList<>();
  private final List<Applied> applied = new ArrayList<>();
  private final Map<String, List<Version>> versions = new LinkedHashMap<>();
  private final ReplicatedState state;

  CommittedLog(ReplicatedState.Config config) {
    state =
        new ReplicatedState(
            new StateStore(new MemoryBytes()), new KvMachine(StoreLimits.DEFAULT), config);
  }

  long last() {
    return entries.size();
  }

  boolean has(long index) {
    return index >= 1 && index <= entries.size();
  }

  Entry get(long index) {
    return entries.get((int) index - 1);
  }

  /// Returns the term of an entry, or 0 for index 0.
  long term(long index) {
    return index == 0 ? 0 : get(index).term();
  }

  /// Returns the result of applying the entry.
  Applied applied(long index) {
    return applied.get((int) index - 1);
  }

  ReplicatedState state() {
    return state;
  }

  /// Returns the lowest term in which a node knew that the entry was committed.
  long commitTerm(long index) {
    return commitTerm.get((int) index - 1);
  }

  /// Records that a node in this term knows that the entry is committed.
  void commitTerm(long index, long term) {
    commitTerm.set((int) index - 1, Math.min(term, commitTerm(index)));
  }

  /// Appends and applies the next committed entry.
  ///
  /// @param term the current term of the node that reports it
  /// @throws UnknownCommand if it cannot be applied; it is appended anyway
  void add(Entry entry, long term) throws UnknownCommand {
    entries.add(entry);
    commitTerm.add(term);
    if (entry.kind() != Entry.Kind.COMMAND) {
      // The entry only advances the applied index. `Ticked` stands for a no-op.
      state.pass(entry.index());
      applied.add(new Applied.Ticked(entry.index()));
      return;
    }
    try {
      Applied result = state.apply(entry.index(), entry.data());
      applied.add(result);
      if (result instanceof Applied.Executed executed) {
        executed.written().forEach(this::recordVersion);
      }
    } catch (UnknownCommand e) {
      applied.add(new Applied.Ticked(entry.index()));
      throw e;
    }
  }

  /// Returns the value that a key had after that log position, or null if it was absent.
  byte @Nullable [] valueAt(byte[] key, long position) {
    List<Version> history = versions.getOrDefault(text(key, 0), List.of());
    for (int i = history.size() - 1; i >= 0; i--) {
      if (history.get(i).position() <= position) {
        return history.get(i).value();
      }
    }
    return null;
  }

  private void recordVersion(dev.dcore.kernel.persistence.state.Entry written) {
    if (written.key()[0] != DATA) {
      return; // A lease, or a key's attachment to one.
    }
    // The stored value starts with a one-byte header, which is not part of the user's value.
    byte[] value = written.value();
    versions
        .computeIfAbsent(text(written.key(), DATA_PREFIX_BYTES), _ -> new ArrayList<>())
        .add(
            new Version(
                written.position(),
                written.tombstone() ? null : java.util.Arrays.copyOfRange(value, 1, value.length)));
  }

  private static String text(byte[] bytes, int from) {
    return new String(
        bytes, from, bytes.length - from, java.nio.charset.StandardCharsets.ISO_8859_1);
  }
}

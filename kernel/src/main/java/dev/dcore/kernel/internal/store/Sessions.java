package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.mvcc.KeySpace;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.kernel.store.StoreLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Client sessions, which make a command take effect once even if the log contains it several times
/// (Ongaro's dissertation, section 6.3). A session keeps each result until the client acknowledges
/// it, like the completion records of RIFL (Lee et al., SOSP 2015). The records are part of the
/// replicated state (sizes in bytes):
///
/// ```text
/// key                                value
/// s opened:8 nonce:8                 empty; written when the session is opened
/// s opened:8 nonce:8 sequence:8      firstIncomplete:8, the result
/// ```
///
/// `opened` and `nonce` form the [SessionId]. `firstIncomplete` is the lowest sequence number that
/// the client has not acknowledged. A session accepts only a limited *window* of sequence numbers,
/// starting at that number. Storing it with each result means that a command writes only one key.
///
/// If the highest bit of `firstIncomplete` is set, the record holds no result. The rest of the
/// value is then empty if the result was evicted, or an error message if the command exceeded a
/// quota or was a [RefusedSwap].
///
/// All in-memory state can be rebuilt from these records, so a replica that was restored from a
/// snapshot evicts the same sessions as the others. A session's last use is the log position of its
/// newest record, and its `firstIncomplete` is the maximum over its records.
final class Sessions {
  private static final int ID_BYTES = 17;
  private static final int PAGE = 1_024;
  private static final long NO_RESULT_FLAG = Long.MIN_VALUE;

  /// The size of a session's record, as `StateReader.heldBytes` counts it. `RESULT_BYTES` is the
  /// fixed overhead of a record that holds a result.
  private static final int SESSION_BYTES = ID_BYTES + StoreLimits.KEY_OVERHEAD_BYTES;

  private static final int RESULT_BYTES = SESSION_BYTES + 2 * Long.BYTES;

  /// The size above which a result may be evicted on its own. Smaller results would free little,
  /// and are evicted only with their session.
  private static final int LARGE_RESULT_BYTES = 256;

  private final SessionLimits limits;

  /// All open sessions, least recently used first.
  private final LinkedHashMap<SessionId, Session> byUse = new LinkedHashMap<>();

  /// The sum of `heldBytes` over all sessions.
  private long heldBytes;

  /// A summary of a session's records, so that most commands need not read them.
  private static final class Session {
    private final SessionId id;

    /// The lowest sequence number that the client has not acknowledged. The results of all lower
    /// ones have been deleted. This number never decreases.
    private long firstIncomplete = 1;

    /// The position of the session's newest record.
    private long lastUsed;

    /// The size of each result's record, indexed by [#slot]; 0 for none.
    private int[] resultBytes = new int[8];

    private long heldBytes = SESSION_BYTES;

    Session(SessionId id, long lastUsed) {
      this.id = id;
      this.lastUsed = lastUsed;
    }

    boolean has(int slot) {
      return slot < resultBytes.length && resultBytes[slot] > 0;
    }

    /// Records the size of the result in a slot.
    ///
    /// @return the change in the session's size
    long put(int slot, int bytes) {
      if (slot >= resultBytes.length) {
        resultBytes = Arrays.copyOf(resultBytes, Math.max(slot + 1, 2 * resultBytes.length));
      }
      int growth = bytes - resultBytes[slot];
      resultBytes[slot] = bytes;
      heldBytes += growth;
      return growth;
    }
  }

  /// Whether a command is new and must be executed, is a duplicate with a stored result, or is
  /// refused.
  sealed interface Verdict {
    record New() implements Verdict {}

    /// The command is a duplicate, and this is its stored result.
    ///
    /// @param position the log position at which the command was executed
    record Completed(long position, byte[] result) implements Verdict {}

    record OverQuota(String reason) implements Verdict {}

    record Refused(Applied.Rejection reason) implements Verdict {}
  }

  Sessions(SessionLimits limits) {
    this.limits = limits;
  }

  int size() {
    return byUse.size();
  }

  /// Returns the size of all sessions, as `StateReader.heldBytes` counts it.
  long heldBytes() {
    return heldBytes;
  }

  /// Returns the last use of the least recently used session, or `Long.MAX_VALUE` if there is none.
  long oldestUse() {
    Map.Entry<SessionId, Session> first = byUse.firstEntry();
    return first == null ? Long.MAX_VALUE : first.getValue().lastUsed;
  }

  /// Rebuilds the sessions from their records.
  void load(StateView state) {
    LinkedHashMap<SessionId, Session> found = new LinkedHashMap<>();
    KeyRange rest = KeySpace.SESSIONS.in(KeyRange.ALL);
    while (true) {
      List<Entry> page = state.list(rest, PAGE, OrderedView.Order.ASCENDING);
      for (Entry entry : page) {
        SessionId id = idOf(entry.key());
        load(found.computeIfAbsent(id, _ -> new Session(id, 0)), entry);
      }
      if (page.size() < PAGE) {
        break;
      }
      rest = rest.after(page.getLast().key());
    }
    List<Session> inOrder = new ArrayList<>(found.values());
    inOrder.sort(Comparator.comparingLong(session -> session.lastUsed));
    byUse.clear();
    heldBytes = 0;
    for (Session session : inOrder) {
      byUse.put(session.id, session);
      heldBytes += session.heldBytes;
    }
  }

  private void load(Session session, Entry record) {
    session.lastUsed = Math.max(session.lastUsed, record.position());
    if (record.key().length > ID_BYTES) {
      long sequence = Bytes.getLong(record.key(), ID_BYTES);
      long first = Bytes.getLong(record.value(), 0) & ~NO_RESULT_FLAG;
      session.firstIncomplete = Math.max(session.firstIncomplete, first);
      long _ = session.put(slot(sequence), heldBytes(record.value()));
    }
  }

  private static int heldBytes(byte[] value) {
    return RESULT_BYTES - Long.BYTES + value.length;
  }

  /// Returns a sequence's index in the ring buffer `resultBytes`. Indexes never collide, because
  /// the sequences of stored results span less than a window.
  private int slot(long sequence) {
    return (int) (sequence % limits.windowMax());
  }

  Verdict verdict(Operation.Execute command, StateView state) {
    Session session = byUse.get(command.session());
    if (session == null) {
      return new Verdict.Refused(Applied.Rejection.UNKNOWN_SESSION);
    }
    long sequence = command.sequence();
    if (sequence < session.firstIncomplete) {
      return new Verdict.Refused(Applied.Rejection.STALE_SEQUENCE);
    }
    boolean inWindow = sequence - session.firstIncomplete < limits.windowMax();
    if (inWindow && session.has(slot(sequence))) {
      Entry stored =
          Invariant.present(
              state.get(key(session.id, sequence)), "a retained result is missing from the state");
      byte[] value = stored.value();
      byte[] result = Arrays.copyOfRange(value, Long.BYTES, value.length);
      if (Bytes.getLong(value, 0) >= 0) {
        return new Verdict.Completed(stored.position(), result);
      }
      return result.length == 0
          ? new Verdict.Refused(Applied.Rejection.RESULT_FORGOTTEN)
          : new Verdict.OverQuota(new String(result, StandardCharsets.UTF_8));
    }
    long first = Math.max(session.firstIncomplete, command.firstIncomplete());
    return sequence - first >= limits.windowMax()
        ? new Verdict.Refused(Applied.Rejection.WINDOW_FULL)
        : new Verdict.New();
  }

  /// Records the result of a new command that was executed.
  ///
  /// @param changes receives the changes to write with the command
  void complete(long position, Operation.Execute command, byte[] result, List<Change> changes) {
    complete(position, command, 0, result, changes);
  }

  /// Records that a new command was refused for lack of room, so that a duplicate of it is not
  /// executed later.
  void refuse(long position, Operation.Execute command, String reason, List<Change> changes) {
    complete(position, command, NO_RESULT_FLAG, Bytes.utf8(reason), changes);
  }

  private void complete(
      long position, Operation.Execute command, long flag, byte[] result, List<Change> changes) {
    SessionId id = command.session();
    Session session = Invariant.present(byUse.get(id), "the command's session must exist");
    byUse.putLast(id, session);
    session.lastUsed = position;
    dropBefore(session, Math.max(session.firstIncomplete, command.firstIncomplete()), changes);
    byte[] value = new byte[Long.BYTES + result.length];
    Bytes.putLong(value, 0, session.firstIncomplete | flag);
    System.arraycopy(result, 0, value, Long.BYTES, result.length);
    heldBytes += session.put(slot(command.sequence()), heldBytes(value));
    changes.add(new Change.Overwrite(key(id, command.sequence()), value));
  }

  /// Deletes the results below `first`, which the client has acknowledged.
  private void dropBefore(Session session, long first, List<Change> changes) {
    long end = Math.min(first, session.firstIncomplete + limits.windowMax());
    for (long sequence = session.firstIncomplete; sequence < end; sequence++) {
      int slot = slot(sequence);
      if (session.has(slot)) {
        heldBytes += session.put(slot, 0);
        changes.add(new Change.Erase(key(session.id, sequence)));
      }
    }
    session.firstIncomplete = first;
  }

  /// Returns the changes that open a session. At the limit, the least recently used one is evicted.
  List<Change> open(long position, SessionId id, StateView state) {
    List<Change> changes = new ArrayList<>();
    while (byUse.size() >= limits.sessionsMax()) {
      changes.addAll(close(byUse.firstEntry().getKey(), state));
    }
    byUse.put(id, new Session(id, position));
    heldBytes += SESSION_BYTES;
    changes.add(new Change.Overwrite(key(id), new byte[0]));
    return changes;
  }

  /// Returns the changes that delete a session and its results.
  List<Change> close(SessionId id, StateView state) {
    List<Change> changes = new ArrayList<>();
    Session closed = byUse.remove(id);
    if (closed != null) {
      heldBytes -= closed.heldBytes;
      KeyRange sessionRange = KeyRange.ofPrefix(key(id));
      // This limit covers all of the session's records: at most one window of results, plus the
      // record of the session itself.
      for (Entry record :
          state.list(sessionRange, limits.windowMax() + 1, OrderedView.Order.ASCENDING)) {
        changes.add(new Change.Erase(record.key()));
      }
    }
    return changes;
  }

  /// Returns the changes that evict idle sessions, then large results, and then the least recently
  /// used sessions until the rest fits.
  List<Change> trim(long position, Operation.TrimSessions trim, StateView state) {
    List<Change> changes = new ArrayList<>();
    while (oldestUse() < trim.unusedSince()) {
      changes.addAll(close(byUse.firstEntry().getKey(), state));
    }
    for (Session session : List.copyOf(byUse.values())) {
      if (heldBytes > trim.bytesMax()) {
        evictLargeResults(position, session, trim.bytesMax(), state, changes);
      }
    }
    // Sessions with the same last use must be in key order, as load() would rebuild them.
    List<Session> usedNow =
        byUse.values().stream()
            .filter(session -> session.lastUsed == position)
            .sorted(Comparator.comparingLong(session -> session.id.opened()))
            .toList();
    usedNow.forEach(session -> byUse.putLast(session.id, session));
    while (heldBytes > trim.bytesMax()) {
      // This may delete a record that was just overwritten above. That is safe, because the
      // deletion comes later in the batch and takes precedence.
      changes.addAll(close(byUse.firstEntry().getKey(), state));
    }
    return changes;
  }

  /// Evicts a session's large results until all sessions fit in `bytesMax`. Evicting a result
  /// rewrites its record, so the session counts as used at this position.
  private void evictLargeResults(
      long position, Session session, long bytesMax, StateView state, List<Change> changes) {
    KeyRange sessionRange = KeyRange.ofPrefix(key(session.id));
    byte[] value = new byte[Long.BYTES];
    Bytes.putLong(value, 0, session.firstIncomplete | NO_RESULT_FLAG);
    for (Entry record :
        state.list(sessionRange, limits.windowMax() + 1, OrderedView.Order.ASCENDING)) {
      if (heldBytes > bytesMax && record.value().length > LARGE_RESULT_BYTES) {
        int slot = slot(Bytes.getLong(record.key(), ID_BYTES));
        heldBytes += session.put(slot, heldBytes(value));
        changes.add(new Change.Overwrite(record.key(), value));
        session.lastUsed = position;
      }
    }
  }

  private static byte[] key(SessionId id) {
    return key(id, new byte[ID_BYTES]);
  }

  private static byte[] key(SessionId id, long sequence) {
    byte[] key = key(id, new byte[ID_BYTES + Long.BYTES]);
    Bytes.putLong(key, ID_BYTES, sequence);
    return key;
  }

  private static byte[] key(SessionId id, byte[] into) {
    into[0] = KeySpace.SESSIONS.prefix()[0];
    Bytes.putLong(into, 1, id.opened());
    Bytes.putLong(into, 1 + Long.BYTES, id.nonce());
    return into;
  }

  private static SessionId idOf(byte[] key) {
    return new SessionId(Bytes.getLong(key, 1), Bytes.getLong(key, 1 + Long.BYTES));
  }
}

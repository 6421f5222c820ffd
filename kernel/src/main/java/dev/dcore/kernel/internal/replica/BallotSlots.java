package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.LogEnd;
import dev.dcore.kernel.internal.replica.restore.StoreEra;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.storage.SlotFiles;
import dev.dcore.kernel.internal.storage.SlotPair;
import dev.dcore.kernel.internal.storage.SlotPairEffect;
import dev.dcore.kernel.internal.storage.SlotPairInput;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Stores a replica's hard state apart from its log, in two redundant files (*slots*). It includes
/// the term and the vote (the *ballot*), whether the log may have lost acknowledged entries (is
/// *suspect*), and the Raft group's number and first voters (its *origin*).
///
/// Invariant: a ballot is reported as saved only when it is durable in both slots. At most one
/// write is in flight. Only the newest queued write is kept, because it includes all earlier
/// changes.
///
/// ```text
/// field          bytes      (big endian)
/// ballot         24         Ballot.encode()
/// flags          1          1: the log is suspect, and its former end is unknown
/// former end     16         with flag 2: the log is suspect, and ended at this term and index
/// latest voters  1 + 16 n   with flag 4: their count and their ids
/// successor      24         with flag 8: the group number, lineage and first position of the
///                           restored store to which the replica is moving (StoreEra)
/// group          8          the group's number
/// first voters   16 n       their ids
/// ```
///
/// Releases that did not number groups wrote only the first 24 or 25 bytes. Such a group is read as
/// [GroupOrigin#UNNUMBERED].
///
/// Contents that are loaded at a start are written again before they are used. A crash may have
/// left them in only one slot, which is also the slot that the next write overwrites first. A
/// second crash could tear that slot and bring back an older vote, after peers have relied on the
/// newer one.
///
/// If both files are damaged or missing, the ballot becomes [Ballot#LOST]. The log is then suspect
/// too, because the lost files may have marked it so.
public final class BallotSlots {
  private static final String FILES = "ballot";

  /// The names of the two slot files.
  public static final List<String> NAMES = List.of(FILES + ".0", FILES + ".1");

  /// Receives the results of loads and writes.
  interface Listener {
    /// Called when the files have been loaded.
    ///
    /// @param logSuspect whether the log may have lost acknowledged entries before the node started
    void onLoaded(long nowNanos, Ballot ballot, boolean logSuspect);

    void onSaved(long nowNanos, Ballot ballot);

    /// The ballot cannot be saved.
    void onFailed(String reason);
  }

  /// The decoded contents of a slot file.
  ///
  /// @param lostEnd where the log ended before it lost entries; null if that is unknown
  /// @param origin the group's number and first voters; null if the files have no group number
  /// @param latestVoters see [BallotSlots#latestVoters]
  /// @param successor see [BallotSlots#successor]
  private record Contents(
      Ballot ballot,
      boolean logSuspect,
      @Nullable LogEnd lostEnd,
      @Nullable GroupOrigin origin,
      List<NodeId> latestVoters,
      @Nullable StoreEra successor) {
    private static final int BALLOT_BYTES = Ballot.NONE.encode().length;
    private static final int ID_BYTES = 16;
    private static final int END_KNOWN = 2;
    private static final int HAS_LATEST_VOTERS = 4;
    private static final int HAS_SUCCESSOR = 8;

    private Contents(Ballot ballot, @Nullable GroupOrigin origin) {
      this(ballot, false, null, origin, List.of(), null);
    }

    private byte[] encode() {
      List<NodeId> voters = origin == null ? List.of() : origin.voters();
      int length = BALLOT_BYTES + 1 + (origin == null ? 0 : Long.BYTES + ID_BYTES * voters.size());
      length += latestVoters.isEmpty() ? 0 : 1 + ID_BYTES * latestVoters.size();
      length += successor == null ? 0 : 3 * Long.BYTES;
      int flags =
          (latestVoters.isEmpty() ? 0 : HAS_LATEST_VOTERS)
              | (successor == null ? 0 : HAS_SUCCESSOR);
      ByteBuffer out = ByteBuffer.allocate(length + (lostEnd == null ? 0 : 2 * Long.BYTES));
      out.put(ballot.encode());
      if (lostEnd == null) {
        out.put((byte) (flags | (logSuspect ? 1 : 0)));
      } else {
        out.put((byte) (flags | END_KNOWN)).putLong(lostEnd.term()).putLong(lostEnd.index());
      }
      if (!latestVoters.isEmpty()) {
        out.put((byte) latestVoters.size());
        latestVoters.forEach(voter -> out.putLong(voter.high()).putLong(voter.low()));
      }
      if (successor != null) {
        out.putLong(successor.group()).putLong(successor.lineage()).putLong(successor.position());
      }
      if (origin != null) {
        out.putLong(origin.group());
        voters.forEach(voter -> out.putLong(voter.high()).putLong(voter.low()));
      }
      return out.array();
    }

    private static Contents decode(byte[] bytes) {
      Ballot ballot = Ballot.decode(Arrays.copyOf(bytes, BALLOT_BYTES));
      ByteBuffer in = ByteBuffer.wrap(bytes).position(BALLOT_BYTES);
      int flags = in.hasRemaining() ? in.get() : 0;
      int suspectFlags = flags & ~(HAS_LATEST_VOTERS | HAS_SUCCESSOR);
      LogEnd end = suspectFlags == END_KNOWN ? new LogEnd(in.getLong(), in.getLong()) : null;
      List<NodeId> latestVoters = (flags & HAS_LATEST_VOTERS) == 0 ? List.of() : ids(in, in.get());
      StoreEra successor =
          (flags & HAS_SUCCESSOR) == 0
              ? null
              : StoreEra.of(in.getLong(), in.getLong(), in.getLong());
      if (!in.hasRemaining()) {
        return new Contents(ballot, suspectFlags != 0, end, null, latestVoters, successor);
      }
      long group = in.getLong();
      List<NodeId> voters = ids(in, in.remaining() / ID_BYTES);
      return new Contents(
          ballot, suspectFlags != 0, end, new GroupOrigin(group, voters), latestVoters, successor);
    }

    private static List<NodeId> ids(ByteBuffer in, int count) {
      List<NodeId> ids = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        ids.add(new NodeId(in.getLong(), in.getLong()));
      }
      return ids;
    }
  }

  private final SlotFiles files;
  private final Listener listener;

  /// The write in flight, if any.
  private @Nullable Contents inFlight;

  /// The write that follows [#inFlight], if any.
  private @Nullable Contents queued;

  /// The durable contents of both slots. If the files were lost, a placeholder until the next
  /// write.
  private Contents saved = new Contents(Ballot.NONE, null);

  private final List<NodeId> configuredVoters;
  private boolean loaded;

  /// Creates the slots without loading them.
  ///
  /// @param configuredVoters the voters from the node's configuration. They are recorded as the
  ///   first voters if the files come from an old release that did not save any. The list is empty
  ///   if the node's store is not replicated, and then no origin is added
  BallotSlots(SharedDisk disk, List<NodeId> configuredVoters, Listener listener) {
    this.configuredVoters = configuredVoters;
    this.listener = listener;
    this.files =
        new SlotFiles(
            disk, SlotPair.syncingDirectoryOnce(), FILES, SlotPair.SLOT_BYTES_MAX, this::onResult);
  }

  /// Returns the first voters that the files record. The list is empty if the files record no
  /// group, or belong to an unreplicated store.
  ///
  /// @param contents the bytes of each of [#NAMES]; empty for a missing file
  public static List<NodeId> firstVoters(List<byte[]> contents) {
    GroupOrigin origin = originOf(contents);
    return origin == null || origin.own() ? List.of() : origin.voters();
  }

  /// Returns the initial contents of each file, by name, for a replica that already has data but
  /// has not voted yet.
  static SortedMap<String, byte[]> first(GroupOrigin origin) {
    return SlotPair.first(NAMES, new Contents(Ballot.NONE, origin).encode());
  }

  /// Returns whether the files belong to a node's own, unreplicated store.
  ///
  /// @param contents as for [#firstVoters]
  public static boolean ofOwnStore(List<byte[]> contents) {
    GroupOrigin origin = originOf(contents);
    // An unreplicated store normally has no voters. If it was restored from a backup, it is instead
    // marked by a reserved group number, which own() tests for.
    return origin != null && (origin.own() || origin.voters().isEmpty());
  }

  private static @Nullable GroupOrigin originOf(List<byte[]> contents) {
    byte[] value = SlotPair.newest(contents);
    return value == null ? null : Contents.decode(value).origin();
  }

  void load(long nowNanos) {
    files.step(nowNanos, new SlotPairInput.Load());
  }

  /// The durable ballot.
  Ballot saved() {
    return saved.ballot();
  }

  /// Whether the log may have lost acknowledged entries. Includes writes that are not durable yet.
  boolean logSuspect() {
    return newest().logSuspect();
  }

  /// Where a suspect log ended before the loss; null if that is unknown.
  @Nullable LogEnd lostEnd() {
    return newest().lostEnd();
  }

  /// The group's origin; null if none was recorded.
  @Nullable GroupOrigin origin() {
    return newest().origin();
  }

  /// Records in memory that this node had a ballot and has lost it.
  void markLost() {
    saved = new Contents(Ballot.LOST, true, null, null, List.of(), null);
  }

  /// Starts over with an empty ballot after the saved one was lost. This is safe only for an
  /// unreplicated store, where no peer relies on this node's vote.
  void reset() {
    saved = new Contents(Ballot.NONE, null);
  }

  void save(long nowNanos, Ballot ballot, GroupOrigin origin) {
    enqueue(
        nowNanos,
        contents(ballot, newest().logSuspect(), newest().lostEnd(), origin, latestVoters()));
  }

  /// Records that the log may have lost acknowledged entries.
  ///
  /// @param end where the log ended before the loss; null if that is unknown
  void markLogSuspect(long nowNanos, @Nullable LogEnd end) {
    enqueue(nowNanos, contents(newest().ballot(), true, end, newest().origin(), latestVoters()));
  }

  /// Records that the log is complete again.
  void clearLogSuspect(long nowNanos) {
    enqueue(nowNanos, contents(newest().ballot(), false, null, newest().origin(), latestVoters()));
  }

  /// Returns the voters as of the last time that the log was complete. A replica that loses its log
  /// uses this list to find out whether it was the sole voter, or whether other nodes hold the
  /// data. It cannot use the voters in its checkpoint, which may be outdated.
  ///
  /// The list is first saved when this node becomes, or ceases to be, the sole voter. Until then it
  /// is empty, because the group's first voters give the same answer.
  List<NodeId> latestVoters() {
    return newest().latestVoters();
  }

  void saveVoters(long nowNanos, List<NodeId> voters) {
    Contents newest = newest();
    enqueue(
        nowNanos,
        contents(newest.ballot(), newest.logSuspect(), newest.lostEnd(), newest.origin(), voters));
  }

  /// Returns the identity of the store that replaces this replica's store after a restore from a
  /// backup ([Succession]). Returns null unless the replica is switching to such a store.
  @Nullable StoreEra successor() {
    return newest().successor();
  }

  void saveSuccessor(long nowNanos, @Nullable StoreEra era) {
    Contents newest = newest();
    enqueue(
        nowNanos,
        new Contents(
            newest.ballot(),
            newest.logSuspect(),
            newest.lostEnd(),
            newest.origin(),
            newest.latestVoters(),
            era));
  }

  /// Resets the ballot for a move to a new group. The new ballot has term 1 instead of 0, because a
  /// replica at term 0 counts as new, and could adopt another group's number from a message.
  void switchGroup(long nowNanos, GroupOrigin origin, List<NodeId> voters) {
    enqueue(nowNanos, contents(new Ballot(1, NodeId.NONE), false, null, origin, voters));
  }

  /// Returns the group number that was stored together with the [#saved] ballot.
  long savedGroup() {
    GroupOrigin origin = saved.origin();
    return origin == null ? GroupOrigin.UNKNOWN : origin.group();
  }

  private Contents contents(
      Ballot ballot,
      boolean logSuspect,
      @Nullable LogEnd lostEnd,
      @Nullable GroupOrigin origin,
      List<NodeId> latestVoters) {
    return new Contents(ballot, logSuspect, lostEnd, origin, latestVoters, successor());
  }

  private Contents newest() {
    Contents unsaved = queued != null ? queued : inFlight;
    return unsaved != null ? unsaved : saved;
  }

  private void enqueue(long nowNanos, Contents contents) {
    Invariant.check(loaded, "the ballot must be loaded before it is changed");
    if (inFlight == null) {
      store(nowNanos, contents);
    } else {
      queued = contents;
    }
  }

  private void store(long nowNanos, Contents contents) {
    Invariant.check(inFlight == null, "only one ballot write may be in flight");
    inFlight = contents;
    files.step(nowNanos, new SlotPairInput.Store(contents.encode()));
  }

  private void onResult(long nowNanos, SlotPairEffect.Result result) {
    switch (result) {
      case SlotPairEffect.Empty _ -> {
        loaded = true;
        listener.onLoaded(nowNanos, Ballot.NONE, false);
      }
      case SlotPairEffect.Loaded(byte[] value) -> {
        Contents read = Contents.decode(value);
        GroupOrigin origin = read.origin();
        if (origin == null && !configuredVoters.isEmpty()) {
          origin = new GroupOrigin(GroupOrigin.UNNUMBERED, configuredVoters);
        }
        store(
            nowNanos,
            new Contents(
                read.ballot(),
                read.logSuspect(),
                read.lostEnd(),
                origin,
                read.latestVoters(),
                read.successor()));
      }
      case SlotPairEffect.Damaged _ -> {
        markLost();
        loaded = true;
        listener.onLoaded(nowNanos, saved.ballot(), true);
      }
      case SlotPairEffect.Stored _ -> onStored(nowNanos);
      case SlotPairEffect.StoreFailed(String reason) -> listener.onFailed(reason);
    }
  }

  private void onStored(long nowNanos) {
    saved = Invariant.present(inFlight, "no ballot write is in flight");
    inFlight = null;
    if (!loaded) {
      loaded = true;
      listener.onLoaded(nowNanos, saved.ballot(), saved.logSuspect());
      return;
    }
    Contents waiting = queued;
    queued = null;
    if (waiting != null) {
      store(nowNanos, waiting);
    }
    listener.onSaved(nowNanos, saved.ballot());
  }
}

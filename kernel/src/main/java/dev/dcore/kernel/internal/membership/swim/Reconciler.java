package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reconciles two nodes' member lists (*views*) at a cost proportional to their difference. Both
/// sides divide the hash space into ranges, and descend only where the digests differ, as with
/// Dynamo's Merkle trees (DeCandia et al. 2007, section 4.7) and range-based set reconciliation
/// (Meyer 2023). A member's *rank* is its incarnation and state as one number; the higher rank
/// wins.
///
/// ```text
/// A                                      B
///   -- 16 digests ------------------------>   A splits the hash space into 16 ranges
///   <------------------------ 16 digests --   B splits each large range that differs
///   -- ...                          ... -->   and so on, until a range is small
///   <------------------------------- rows --   the id and rank of each member in it
///   -- entries B lacks, ids that A lacks ->
///   <-- entries ---------------------------
/// ```
///
/// The digests and rows of each range are encoded in big-endian order:
///
/// ```text
/// digest  bits (1) | prefix (4) | how many members (4) | digest (8)
/// rows    bits (1) | prefix (4) | count (4) | count * { id (16) | rank (8) }
/// ```
///
/// The exchange is stateless: each reply depends only on the message and the current view. Whatever
/// does not fit in a message is left to the next reconciliation.
///
/// Invariant: each message updates a view or narrows the ranges, so the exchange terminates.
final class Reconciler {
  /// The size limit of each part of a message: digests, rows, wanted ids and entries.
  static final int PART_BYTES_MAX = 256 << 10;

  /// A range with at most this many members is sent as rows, which take about as much space as the
  /// digests of its children.
  private static final int ROWS_MAX = 16;

  /// A view with at most this many members is sent as rows immediately, which saves a round trip.
  private static final int FIRST_ROWS_MAX = 32;

  private static final int ID_BYTES = 16;
  private static final int DIGEST_BYTES = 17;
  private static final int ROWS_HEADER_BYTES = 9;
  private static final int ROW_BYTES = 24;

  /// The maximum encoded size of a state entry, excluding its claim (the member's description of
  /// itself).
  private static final int STATE_BYTES_MAX = 32;

  private final View view;
  private final Self self;
  private final Choice firstRange;

  Reconciler(View view, Self self, Choices choices) {
    this.view = view;
    this.self = self;
    this.firstRange = choices.choice("first-range");
  }

  /// Returns the first message of an exchange.
  ///
  /// @param differs whether the views are known to differ; if not, only the root digest is sent
  SwimMessage.Reconcile opening(boolean differs) {
    return opening(differs, List.of());
  }

  /// Returns the first message of an exchange, with some member entries attached.
  ///
  /// @param corrections the entries to include in the message
  SwimMessage.Reconcile opening(boolean differs, List<SwimMessage.StateEntry> corrections) {
    Reply reply = new Reply();
    corrections.forEach(reply::addEntry);
    if (!differs) {
      reply.addDigest(Range.ALL);
    } else if (count(Range.ALL) <= FIRST_ROWS_MAX) {
      reply.addRows(Range.ALL);
    } else {
      reply.addChildDigests(Range.ALL);
    }
    return reply.message(true);
  }

  /// Applies a message to the view.
  ///
  /// @return the reply, or null if the exchange has ended
  SwimMessage.@Nullable Reconcile answer(Step step, SwimMessage.Reconcile received)
      throws MalformedFrame {
    Reply reply = new Reply();
    Claim sender = received.claim();
    SwimMessage.StateEntry correction =
        view.onEntry(
            step, new SwimMessage.StateEntry(sender, sender.state(), NodeId.NONE), sender.left());
    if (correction != null) {
      reply.addEntry(correction);
    }
    for (SwimMessage.StateEntry entry : received.entries()) {
      merge(step, entry, reply);
    }
    if (received.digest() != view.digest()) {
      try {
        readDigests(received.digests(), reply);
        readRows(received.rows(), reply);
        addWantedEntries(received.wanted(), reply);
      } catch (IllegalArgumentException e) {
        throw new MalformedFrame("reconcile: " + e.getMessage());
      }
    }
    return reply.isEmpty() && !received.opening() ? null : reply.message(false);
  }

  /// Applies a peer's entry to the view. If this node has a newer entry for that member, adds it to
  /// the reply. The peer's entry is gossiped on only if it accuses the member of having failed,
  /// because the member must hear of that in time to refute it.
  private void merge(Step step, SwimMessage.StateEntry entry, Reply reply) {
    long theirRank = MemberIndex.rank(entry.claim().incarnation(), entry.state());
    boolean accused = entry.state() != MemberState.ALIVE && !entry.claim().left();
    SwimMessage.StateEntry correction = view.onEntry(step, entry, accused);
    if (correction != null) {
      reply.addEntry(correction);
    }
    NodeId id = entry.claim().id();
    if (rank(id) > theirRank) {
      reply.addEntry(id);
    }
  }

  private void readDigests(byte[] digests, Reply reply) {
    if (digests.length % DIGEST_BYTES != 0) {
      throw new IllegalArgumentException("the digests are truncated at byte " + digests.length);
    }
    ByteBuffer in = ByteBuffer.wrap(digests);
    while (in.hasRemaining()) {
      compare(new Range(in.get(), in.getInt()), in.getInt(), in.getLong(), reply);
    }
  }

  private void readRows(byte[] rows, Reply reply) {
    ByteBuffer in = ByteBuffer.wrap(rows);
    while (in.hasRemaining()) {
      if (in.remaining() < ROWS_HEADER_BYTES) {
        throw new IllegalArgumentException("the rows are truncated at byte " + rows.length);
      }
      Range range = new Range(in.get(), in.getInt());
      int count = in.getInt();
      if (count < 0 || count > in.remaining() / ROW_BYTES) {
        throw new IllegalArgumentException("invalid number of rows in a range: " + count);
      }
      Map<NodeId, Long> ranks = new LinkedHashMap<>();
      for (int i = 0; i < count; i++) {
        ranks.put(new NodeId(in.getLong(), in.getLong()), in.getLong());
      }
      compare(range, ranks, reply);
    }
  }

  /// Compares the peer's member count and digest for a range with the local ones. If they differ
  /// and either side has few members in the range, that side sends its rows. Otherwise the range is
  /// split.
  private void compare(Range range, int count, long digest, Reply reply) {
    if (!reply.shouldVisit(range)) {
      return;
    }
    int localCount = count(range);
    if (digest == digest(range)) {
      return;
    }
    if (count == 0) {
      forEach(range, (id, _) -> reply.addEntry(id));
    } else if (localCount <= ROWS_MAX || !range.divides()) {
      reply.addRows(range);
    } else if (count <= ROWS_MAX) {
      reply.addDigest(range);
    } else {
      reply.addChildDigests(range);
    }
  }

  private void compare(Range range, Map<NodeId, Long> theirs, Reply reply) {
    if (!reply.shouldVisit(range)) {
      return;
    }
    forEach(
        range,
        (id, rank) -> {
          Long theirRank = theirs.remove(id);
          if (theirRank == null || theirRank < rank) {
            reply.addEntry(id);
          } else if (theirRank > rank) {
            reply.requestEntry(id);
          }
        });
    // The ids left in `theirs` were not visited above. Either this node does not know them, or they
    // belong to members that have been replaced, which the digests omit.
    theirs.forEach(
        (id, rank) -> {
          long localRank = rank(id);
          if (rank > localRank) {
            reply.requestEntry(id);
          } else if (rank < localRank) {
            reply.addEntry(id);
          }
        });
  }

  private void addWantedEntries(byte[] wanted, Reply reply) {
    if (wanted.length % ID_BYTES != 0) {
      throw new IllegalArgumentException("the ids are truncated at byte " + wanted.length);
    }
    ByteBuffer in = ByteBuffer.wrap(wanted);
    while (in.hasRemaining()) {
      reply.addEntry(new NodeId(in.getLong(), in.getLong()));
    }
  }

  private interface RowVisitor {
    void accept(NodeId id, long rank);
  }

  private void forEach(Range range, RowVisitor visitor) {
    MemberTable table = view.table();
    table.forEach(range, slot -> visitor.accept(table.id(slot), table.rank(slot)));
    if (range.contains(MemberIndex.hash(self.id()))) {
      visitor.accept(self.id(), self.rank());
    }
  }

  private int count(Range range) {
    return view.table().count(range) + (range.contains(MemberIndex.hash(self.id())) ? 1 : 0);
  }

  private long digest(Range range) {
    long hash = MemberIndex.hash(self.id());
    long selfDigest = range.contains(hash) ? ViewDigest.part(hash, self.rank()) : 0;
    return view.table().digest(range) + selfDigest;
  }

  /// Returns the local rank of a member, or [MemberIndex#UNKNOWN].
  private long rank(NodeId id) {
    if (id.equals(self.id())) {
      return self.rank();
    }
    int slot = view.table().slot(id);
    return slot == MemberTable.NONE ? MemberIndex.UNKNOWN : view.table().rank(slot);
  }

  /// Builds a reply, and omits what exceeds the size limits.
  private final class Reply {
    private final Part digests = new Part();
    private final Part rows = new Part();
    private final Part wanted = new Part();
    private final List<SwimMessage.StateEntry> entries = new ArrayList<>();
    private final Set<Range> ranges = new LinkedHashSet<>();
    private int entryBytes;

    /// Whether an entry did not fit. The rest is left to the next reconciliation.
    private boolean full;

    /// Returns whether to process a range: only once per message, and only while the reply has
    /// room. Otherwise a small message could make this node scan its view thousands of times.
    boolean shouldVisit(Range range) {
      return !full && ranges.add(range);
    }

    void addDigest(Range range) {
      if (digests.reserve(DIGEST_BYTES)) {
        digests.range(range, count(range)).putLong(Reconciler.this.digest(range));
      }
    }

    /// Adds the digests of a range's children. It starts at a random child, so that a full message
    /// does not always omit the same children.
    void addChildDigests(Range range) {
      int first = firstRange.below(Range.CHILDREN);
      for (int i = 0; i < Range.CHILDREN; i++) {
        addDigest(range.child((first + i) % Range.CHILDREN));
      }
    }

    void addRows(Range range) {
      int count = count(range);
      if (rows.reserve(ROWS_HEADER_BYTES + count * ROW_BYTES)) {
        ByteBuffer out = rows.range(range, count);
        forEach(range, (id, rank) -> out.putLong(id.high()).putLong(id.low()).putLong(rank));
      }
    }

    void requestEntry(NodeId id) {
      if (wanted.reserve(ID_BYTES)) {
        wanted.out.putLong(id.high()).putLong(id.low());
      }
    }

    void addEntry(NodeId id) {
      if (full) {
        return;
      }
      if (id.equals(self.id())) {
        addEntry(self.stateEntry());
        return;
      }
      int slot = view.table().slot(id);
      if (slot != MemberTable.NONE) {
        addEntry(view.table().stateEntry(slot));
      }
    }

    void addEntry(SwimMessage.StateEntry entry) {
      int bytes = entry.claim().bytesMax() + STATE_BYTES_MAX;
      full |= entryBytes + bytes > PART_BYTES_MAX;
      if (!full) {
        entryBytes += bytes;
        entries.add(entry);
      }
    }

    boolean isEmpty() {
      return digests.isEmpty() && rows.isEmpty() && wanted.isEmpty() && entries.isEmpty();
    }

    SwimMessage.Reconcile message(boolean opening) {
      return new SwimMessage.Reconcile(
          self.claim(),
          view.digest(),
          opening,
          digests.bytes(),
          rows.bytes(),
          wanted.bytes(),
          entries);
    }
  }

  /// A buffer that grows up to [#PART_BYTES_MAX].
  private static final class Part {
    private static final int BYTES_MIN = 256;
    private ByteBuffer out = ByteBuffer.allocate(BYTES_MIN);

    /// Makes room for more bytes, and returns false if they exceed the limit.
    boolean reserve(int bytes) {
      if (out.position() + bytes > PART_BYTES_MAX) {
        return false;
      }
      if (out.remaining() < bytes) {
        int grown = Math.max(2 * out.capacity(), out.position() + bytes);
        out = ByteBuffer.wrap(Arrays.copyOf(out.array(), grown)).position(out.position());
      }
      return true;
    }

    ByteBuffer range(Range range, int count) {
      return out.put((byte) range.bits()).putInt(range.prefix()).putInt(count);
    }

    boolean isEmpty() {
      return out.position() == 0;
    }

    byte[] bytes() {
      return Arrays.copyOf(out.array(), out.position());
    }
  }
}

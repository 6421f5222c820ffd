package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.protocols.crdt.DigestTree.Range;
import dev.dcore.kernel.internal.protocols.crdt.DigestTree.Summary;
import java.util.List;

/// The messages between leaderless replicas. Each is a request or its reply, and travels in an
/// [Envelope] with the sender's version vector. The comments use these terms:
///
/// - A [Row] holds the concurrent values of one key.
/// - A *writer* is one run of a node, and its *epoch* is the time at which it began.
/// - A *dot* identifies one write by its writer and a counter.
/// - The *roster* is the replicated list of replicas.
/// - A *keyframe* is a version vector that members have cached, so that later messages can refer to
///   it instead of repeating it.
sealed interface Message {
  /// The maximum number of keys or ranges in one request. It limits the work of handling a single
  /// request.
  int ITEMS_MAX = 1_024;

  /// A sender stops adding rows once a message reaches this size. This is far enough below the
  /// request size limit that the message still fits if its last row has the maximum size.
  int ROWS_BYTES = 256 << 10;

  /// Wraps a message together with the sender's replication state.
  ///
  /// @param seen the sender's version vector, which is the causal context of all rows in the
  ///   message
  /// @param epochMin the minimum epoch. Older writers must no longer write; see [Retirement]
  /// @param abridged whether `seen` was shortened by omitting the dots of rows that are not in this
  ///   message; see [HeldDots]
  /// @param voters the sender's [VoterSets], or nothing with a delta or an abridged reply
  record Envelope(
      VersionVector seen, long epochMin, Message message, boolean abridged, List<VoterSet> voters) {
    public Envelope {
      boolean acknowledges = message instanceof Rows rows && rows.rows().isEmpty();
      require(
          !abridged || message instanceof Delta || message instanceof Relative || acknowledges,
          "only deltas and their replies may be abridged");
    }
  }

  /// A batch of rows that the sender has just updated. The reply is an empty [Rows].
  ///
  /// @param span a vector that holds only the batch's last dot, or is empty if the batch only
  ///   deletes
  /// @param after the counter at which the batch starts, exclusive. The batch includes all of the
  ///   writer's dots from there up to `span`
  /// @param keyframeMillis the sender's wall-clock time if the receiver should cache the envelope's
  ///   vector in [Keyframes], and otherwise 0
  record Delta(List<Row> rows, VersionVector span, long after, long keyframeMillis)
      implements Message {
    public Delta {
      require(span.floors().isEmpty() && span.size() <= 1, "a delta must have at most one writer");
    }
  }

  /// Asks the receiver to merge some rows and to return others; answered by [Rows].
  record Exchange(List<Row> rows, List<Key> wanted) implements Message {
    /// An empty exchange that is not part of a quorum operation. It is sent only for its envelope.
    static final Exchange GREETING = new Exchange(List.of(), List.of());

    public Exchange {
      require(wanted.size() <= ITEMS_MAX, "too many keys");
    }
  }

  /// The reply to an [Exchange] or a [Delta].
  ///
  /// @param rows the requested rows in order, cut off when the message is full
  /// @param counted in the reply to an [Exchange], the members from which the requester must
  ///   compute its quorum size; see [Quorums#countedFor]
  record Rows(List<Row> rows, List<CountedMember> counted) implements Message {
    /// Returns whether the sender reports no marks. Its own majorities then ignore them too.
    boolean ignoresMarks() {
      return counted.isEmpty() || counted.getFirst().mark() == 0;
    }
  }

  /// A member that the receiver must include when it computes the size of a quorum.
  ///
  /// @param mark the [code][Roster#code] of the member's mark, or 0 from a peer that ignores marks
  record CountedMember(String name, int mark) {}

  /// Asks the receiver to compare some ranges of its data with the sender's digests; answered by
  /// [Differences].
  record Compare(List<Probe> probes) implements Message {
    public Compare {
      require(!probes.isEmpty() && probes.size() <= ITEMS_MAX, "too few or too many ranges");
    }
  }

  /// A range of key hashes, with the sender's digest and row count for it.
  record Probe(Range range, Summary summary) {}

  /// The reply to [Compare].
  ///
  /// @param compared the number of probes that were processed
  /// @param differences one entry for each processed probe whose range differs between the two
  ///   replicas
  record Differences(int compared, List<Difference> differences) implements Message {}

  /// Describes a range that differs. It contains either the digests of the subranges, so that the
  /// comparison can continue there, or all rows of the range.
  ///
  /// @param probe an index into [Compare#probes]
  /// @param children the [DigestTree#FANOUT] digests of the subranges, or empty if the rows are
  ///   sent
  record Difference(int probe, long[] children, List<Row> rows) {}

  /// Asks to be added to the roster; answered by [Welcome].
  ///
  /// @param wouldFound whether the sender has found no lineage, and asks for permission to create
  ///   the [FirstLineage]
  record Enrol(String name, boolean wouldFound) implements Message {
    public Enrol {
      MemberName.require("a member's name", name);
    }
  }

  /// The reply to [Enrol].
  ///
  /// @param lineage the id of the group of writers that the new member joins ([Enrolment]), or 0 if
  ///   the request was declined
  /// @param rows the roster entries of the new member and of the member that replies
  /// @param mayFound whether the new member may create the [FirstLineage]
  record Welcome(long lineage, List<Row> rows, boolean mayFound) implements Message {}

  /// An empty request that [Retirement] sends only to exchange the version vectors and minimum
  /// epochs in the envelopes; answered by [Surveyed].
  record Survey() implements Message {}

  /// The reply to [Survey].
  ///
  /// @param run an id that changes whenever the replying member restarts
  record Surveyed(long wallMillis, long run) implements Message {}

  /// Fetches the state that anti-entropy would miss during a full copy ([Transfer]). The reply is
  /// [Copied].
  ///
  /// A row can reflect updates that its replica's version vector does not cover yet ([Residuals]).
  /// The receiver returns one page of such rows, leaving out those whose updates the sender has
  /// seen.
  ///
  /// @param rows rows that the receiver must merge before it replies
  /// @param after the last key of the previous page, or empty for the first page
  record Copy(List<Row> rows, byte[] after) implements Message {}

  /// The reply to [Copy].
  ///
  /// @param away whether the replying member has withdrawn from quorums or is marked as departed;
  ///   see [Fence#isAway]
  record Copied(List<Row> rows, boolean more, boolean away) implements Message {
    public Copied {
      require(!more || !rows.isEmpty(), "only the last page may be empty");
    }
  }

  /// Sent by a member that is shutting down, to ask the receiver to copy its data ([Transfer]). The
  /// receiver copies once for each value of `attempt`. It replies with [TookOver] immediately, so
  /// the sender repeats the request until the copy is complete.
  record TakeOver(long attempt) implements Message {}

  /// The reply to [TakeOver].
  ///
  /// @param copied whether the transfer is complete
  /// @param accepted whether this copy counts toward the majority that the departing member needs
  ///   ([HandOver])
  /// @param counted the members from which that majority must be computed; see [Quorums#countedFor]
  record TookOver(boolean copied, boolean accepted, List<CountedMember> counted)
      implements Message {}

  /// A delta that refers to one of the [Keyframes]. Its causal context is the envelope's vector
  /// joined with that keyframe.
  ///
  /// @param keyframe the digest that identifies the keyframe
  record Relative(long keyframe, Delta delta) implements Message {}

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}

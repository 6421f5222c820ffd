package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import java.util.List;

/// The messages between the nodes of a Raft group. [RaftMessages] defines their encoding, and
/// [#requiredDurability] says what must be durable before each is sent. Section numbers refer to
/// Ongaro's dissertation.
///
/// Each constructor throws `IllegalArgumentException` for values that no correct node can send, so
/// such values are rejected during decoding. [MessageFilter] does the checks that need a replica's
/// log.
public sealed interface RaftMessage {
  /// An upper bound on terms, indexes and rounds. No real group reaches it, and incrementing a
  /// value below it cannot overflow.
  long NUMBERS_END = 1L << 62;

  /// The sender's term; in a [PreVote], the term in which it would campaign.
  long term();

  /// Returns which state the sender must make durable before it sends this message. `BALLOT` stands
  /// for the current term and vote.
  default Durability requiredDurability() {
    return switch (this) {
      case Append _,
          Heartbeat _,
          PreVote _,
          AskIndex _,
          IndexIs _,
          TimeoutNow _,
          Learn _,
          AskTail _,
          Offer _,
          AskChunk _,
          Chunk _ ->
          Durability.NOTHING;
      case Appended _ -> Durability.LOG;
      case HeartbeatAnswered _, RequestVote _, Voted _, Refused _ -> Durability.BALLOT;
      case PreVoted answer -> answer.granted() ? Durability.NOTHING : Durability.BALLOT;
      case TailIs answer -> answer.leads() ? Durability.NOTHING : Durability.LOG;
    };
  }

  /// Asks whether the receiver would grant a vote (section 9.6). Changes no term or vote.
  record PreVote(long term, long lastIndex, long lastTerm) implements RaftMessage {
    public PreVote {
      requireInRange(term | lastIndex | lastTerm);
      require(lastTerm <= term, "lastTerm is above term");
    }
  }

  /// The reply to [PreVote].
  ///
  /// @param term the requested term if granted, otherwise the sender's term
  record PreVoted(long term, boolean granted) implements RaftMessage {
    public PreVoted {
      requireInRange(term);
    }
  }

  /// The RequestVote RPC.
  ///
  /// @param transfer whether the leader asked for this election, in which case the receiver votes
  ///   even though it has a current leader (section 3.10)
  record RequestVote(long term, long lastIndex, long lastTerm, boolean transfer)
      implements RaftMessage {
    public RequestVote {
      requireInRange(term | lastIndex | lastTerm);
      require(lastTerm <= term, "lastTerm is above term");
    }
  }

  /// The reply to [RequestVote].
  record Voted(long term, boolean granted) implements RaftMessage {
    public Voted {
      requireInRange(term);
    }
  }

  /// The AppendEntries RPC. The leader sends it while it writes the entries to its own disk
  /// (section 10.2.1).
  ///
  /// @param previousIndex `prevLogIndex`: the index before the first entry
  /// @param commit the leader's commit index
  record Append(long term, long previousIndex, long previousTerm, long commit, List<Entry> entries)
      implements RaftMessage {
    public Append {
      requireInRange(term | previousIndex | previousTerm | commit);
      entries = List.copyOf(entries);
      long index = previousIndex;
      long minTerm = previousTerm;
      for (Entry entry : entries) {
        require(entry.index() == ++index, "the entries are not consecutive");
        require(entry.term() >= minTerm && entry.term() <= term, "an entry's term is out of order");
        require(entry.kind() != Entry.Kind.SNAPSHOT, "a snapshot entry cannot be replicated");
        minTerm = entry.term();
      }
      requireInRange(index);
    }
  }

  /// A successful reply to [Append] or to a snapshot: the sender's log durably matches the leader's
  /// up to `match`.
  record Appended(long term, long match) implements RaftMessage {
    public Appended {
      requireInRange(term | match);
    }
  }

  /// A rejection of [Append]: its term was stale, or the preceding entry did not match.
  ///
  /// @param previousIndex copied from the rejected message
  /// @param hintIndex the last index at which the logs may match
  /// @param hintTerm the sender's term at that index
  record Refused(long term, long previousIndex, long hintIndex, long hintTerm)
      implements RaftMessage {
    public Refused {
      requireInRange(term | previousIndex | hintIndex | hintTerm);
    }
  }

  /// Asserts leadership. Unlike an empty [Append], it has no consistency check.
  ///
  /// @param commit the commit index, capped at the receiver's match index
  /// @param round a counter within the term, by which [Reads] confirms leadership
  record Heartbeat(long term, long commit, long round) implements RaftMessage {
    /// The round number of a heartbeat that only carries the commit index and needs no reply.
    static final long NOTICE = 0;

    public Heartbeat {
      requireInRange(term | commit | round);
    }
  }

  /// The reply to [Heartbeat].
  ///
  /// @param abilities the sender's command version, features and capacity
  record HeartbeatAnswered(long term, long round, Abilities abilities) implements RaftMessage {
    public HeartbeatAnswered {
      requireInRange(term | round | abilities.version());
      require(abilities.heldBytesMax() >= 0, "heldBytesMax is negative");
    }
  }

  /// Asks the leader for a read index (section 6.4).
  ///
  /// @param id chosen by the sender, and echoed in the reply
  record AskIndex(long term, long id) implements RaftMessage {
    public AskIndex {
      requireInRange(term | id);
    }
  }

  /// The reply to [AskIndex].
  ///
  /// @param index the read index, or 0 if the sender is not the leader or is overloaded
  record IndexIs(long term, long id, long index) implements RaftMessage {
    public IndexIs {
      requireInRange(term | id | index);
    }
  }

  /// Makes the target of a leadership transfer start an election at once (section 3.10).
  record TimeoutNow(long term) implements RaftMessage {
    public TimeoutNow {
      requireInRange(term);
    }
  }

  /// Asks the leader to replicate to a non-voter. A follower forwards it to its leader.
  record Learn(long term, NodeId learner) implements RaftMessage {
    public Learn {
      requireInRange(term);
      require(!learner.equals(NodeId.NONE), "the learner has no id");
    }
  }

  /// Asks where the receiver's log ends. A node sends this if it may have lost log entries; see
  /// [LogLossRecovery]. Unless the receiver is the leader, it raises its term above
  /// `acknowledgedTerm` before it replies.
  ///
  /// @param acknowledgedTerm the latest term in which the sender may have acknowledged a lost entry
  /// @param round an id for the query, which is unique even across restarts
  /// @param lastIndex the last index that the sender still has
  /// @param ballotLost whether the sender has also lost its term and vote
  record AskTail(long term, long acknowledgedTerm, long round, long lastIndex, boolean ballotLost)
      implements RaftMessage {
    public AskTail {
      requireInRange(term | acknowledgedTerm | lastIndex);
      require(acknowledgedTerm <= term, "acknowledgedTerm is above term");
    }
  }

  /// The reply to [AskTail]: the sender's log end, which is durable unless the sender is the
  /// leader.
  ///
  /// @param round copied from the query
  /// @param cut whether the sender may have lost entries too
  /// @param configuration the sender's latest configuration
  /// @param commit the sender's commit index
  record TailIs(
      long term,
      long round,
      boolean leads,
      long lastIndex,
      long lastTerm,
      boolean cut,
      Configuration configuration,
      long commit)
      implements RaftMessage {
    public TailIs {
      requireInRange(term | lastIndex | lastTerm | commit);
      require(lastTerm <= term, "lastTerm is above term");
    }
  }

  /// Starts InstallSnapshot (section 5): offers a snapshot that covers the log up to `index`. The
  /// receiver pulls it with [AskChunk].
  ///
  /// @param configuration the configuration at that index
  record Offer(long term, long index, long indexTerm, Configuration configuration)
      implements RaftMessage {
    public Offer {
      requireInRange(term | index | indexTerm);
      require(indexTerm <= term, "the snapshot's term is above the sender's");
      require(!configuration.voters().isEmpty(), "the snapshot has no voters");
    }
  }

  /// Requests the next chunk of a snapshot.
  ///
  /// @param index identifies the snapshot
  /// @param after the last key that the sender has received; empty for the first chunk
  record AskChunk(long term, long index, byte[] after) implements RaftMessage {
    public AskChunk {
      requireInRange(term | index);
    }
  }

  /// A chunk of a snapshot, in key order.
  ///
  /// @param after copied from the request
  /// @param last the key to send in the next [AskChunk]
  /// @param done whether this is the last chunk
  record Chunk(long term, long index, byte[] after, byte[] last, byte[] content, boolean done)
      implements RaftMessage {
    public Chunk {
      requireInRange(term | index);
    }
  }

  /// Checks several numbers at once. The caller passes their bitwise OR, which is in range only if
  /// each of them is.
  private static void requireInRange(long combined) {
    require(combined >= 0 && combined < NUMBERS_END, "a term, index or round is out of range");
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}

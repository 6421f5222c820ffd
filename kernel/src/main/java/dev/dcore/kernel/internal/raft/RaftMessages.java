package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.wire.encoding.EnumCodes;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// The wire format of each [RaftMessage]. The messages are sent over stream connections, and use
/// the type codes 96 to 125.
public final class RaftMessages {
  private static final EnumCodes<Entry.Kind> KINDS =
      EnumCodes.of(
          Entry.Kind.COMMAND, Entry.Kind.NOOP, Entry.Kind.CONFIGURATION, Entry.Kind.SNAPSHOT);

  private static final RecordCodec<Entry> ENTRY =
      RecordCodec.<Entry>of("entry")
          .number(1, Entry::index)
          .number(2, Entry::term)
          .constant(3, KINDS, Entry::kind)
          .bytes(4, Entry::data)
          .build(
              in ->
                  requireValid(
                      new Entry(in.number(1), in.number(2), in.constant(3, KINDS), in.bytes(4))));

  private static final RecordCodec<RaftMessage.Append> APPEND =
      RecordCodec.<RaftMessage.Append>of("append")
          .number(1, RaftMessage.Append::term)
          .number(2, RaftMessage.Append::previousIndex)
          .number(3, RaftMessage.Append::previousTerm)
          .number(4, RaftMessage.Append::commit)
          .list(5, ENTRY, RaftMessage.Append::entries)
          .build(
              in ->
                  new RaftMessage.Append(
                      in.number(1), in.number(2), in.number(3), in.number(4), in.list(5, ENTRY)));

  private static final RecordCodec<RaftMessage.Appended> APPENDED =
      RecordCodec.<RaftMessage.Appended>of("appended")
          .number(1, RaftMessage.Appended::term)
          .number(2, RaftMessage.Appended::match)
          .build(in -> new RaftMessage.Appended(in.number(1), in.number(2)));

  private static final RecordCodec<RaftMessage.Heartbeat> HEARTBEAT =
      RecordCodec.plain("heartbeat", RaftMessage.Heartbeat.class);

  private static final RecordCodec<RaftMessage.HeartbeatAnswered> HEARTBEAT_ANSWERED =
      RecordCodec.<RaftMessage.HeartbeatAnswered>of("heartbeat-answered")
          .number(1, RaftMessage.HeartbeatAnswered::term)
          .number(2, RaftMessage.HeartbeatAnswered::round)
          .number(3, answer -> answer.abilities().version())
          .number(4, answer -> answer.abilities().heldBytesMax())
          .text(5, answer -> String.join(" ", answer.abilities().features()))
          .build(
              in ->
                  new RaftMessage.HeartbeatAnswered(
                      in.number(1),
                      in.number(2),
                      new Abilities(in.integer(3), in.number(4), splitOnSpaces(in.text(5)))));

  private static List<String> splitOnSpaces(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
  }

  private static final RecordCodec<RaftMessage.AskIndex> ASK_INDEX =
      RecordCodec.<RaftMessage.AskIndex>of("ask-index")
          .number(1, RaftMessage.AskIndex::term)
          .number(2, RaftMessage.AskIndex::id)
          .build(in -> new RaftMessage.AskIndex(in.number(1), in.number(2)));

  private static final RecordCodec<RaftMessage.IndexIs> INDEX_IS =
      RecordCodec.<RaftMessage.IndexIs>of("index-is")
          .number(1, RaftMessage.IndexIs::term)
          .number(2, RaftMessage.IndexIs::id)
          .number(3, RaftMessage.IndexIs::index)
          .build(in -> new RaftMessage.IndexIs(in.number(1), in.number(2), in.number(3)));

  private static final RecordCodec<RaftMessage.AskTail> ASK_TAIL =
      RecordCodec.<RaftMessage.AskTail>of("ask-tail")
          .number(1, RaftMessage.AskTail::term)
          .number(2, RaftMessage.AskTail::acknowledgedTerm)
          .fixed(3, RaftMessage.AskTail::round)
          .number(4, RaftMessage.AskTail::lastIndex)
          .flag(5, RaftMessage.AskTail::ballotLost)
          .build(
              in ->
                  new RaftMessage.AskTail(
                      in.number(1), in.number(2), in.number(3), in.number(4), in.flag(5)));

  private static final RecordCodec<RaftMessage.TailIs> TAIL_IS =
      RecordCodec.<RaftMessage.TailIs>of("tail-is")
          .number(1, RaftMessage.TailIs::term)
          .fixed(2, RaftMessage.TailIs::round)
          .flag(3, RaftMessage.TailIs::leads)
          .number(4, RaftMessage.TailIs::lastIndex)
          .number(5, RaftMessage.TailIs::lastTerm)
          .flag(6, RaftMessage.TailIs::cut)
          .record(7, Configuration.CODEC, RaftMessage.TailIs::configuration)
          .number(8, RaftMessage.TailIs::commit)
          .build(
              in ->
                  new RaftMessage.TailIs(
                      in.number(1),
                      in.number(2),
                      in.flag(3),
                      in.number(4),
                      in.number(5),
                      in.flag(6),
                      in.record(7, Configuration.CODEC),
                      in.number(8)));

  /// Codes are append-only: a number that was used is never given to another message.
  public static final MessageTable<RaftMessage> TABLE =
      new MessageTable.Builder<RaftMessage>()
          .plain(96, "pre-vote", RaftMessage.PreVote.class)
          .plain(97, "pre-voted", RaftMessage.PreVoted.class)
          .plain(98, "request-vote", RaftMessage.RequestVote.class)
          .plain(99, "voted", RaftMessage.Voted.class)
          .add(100, RaftMessage.Append.class, APPEND)
          .add(101, RaftMessage.Appended.class, APPENDED)
          .plain(102, "refused", RaftMessage.Refused.class)
          .add(103, RaftMessage.Heartbeat.class, HEARTBEAT)
          .add(104, RaftMessage.HeartbeatAnswered.class, HEARTBEAT_ANSWERED)
          .add(105, RaftMessage.AskIndex.class, ASK_INDEX)
          .add(106, RaftMessage.IndexIs.class, INDEX_IS)
          .plain(107, "timeout-now", RaftMessage.TimeoutNow.class)
          .plain(108, "learn", RaftMessage.Learn.class)
          .plain(109, "offer", RaftMessage.Offer.class, Configuration.CODEC)
          .plain(110, "ask-chunk", RaftMessage.AskChunk.class)
          .plain(111, "chunk", RaftMessage.Chunk.class)
          .add(112, RaftMessage.AskTail.class, ASK_TAIL)
          .add(113, RaftMessage.TailIs.class, TAIL_IS)
          .build();

  private RaftMessages() {}

  /// Rejects a malformed configuration entry. This must happen during decoding, because a
  /// configuration takes effect as soon as it is appended.
  private static Entry requireValid(Entry entry) {
    if (entry.kind() == Entry.Kind.CONFIGURATION
        && Configuration.decode(entry.data()).voters().isEmpty()) {
      throw new IllegalArgumentException("the configuration has no voters");
    }
    return entry;
  }
}

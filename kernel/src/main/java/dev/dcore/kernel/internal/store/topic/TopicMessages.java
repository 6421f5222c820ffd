package dev.dcore.kernel.internal.store.topic;

import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;

/// The encodings of topic commands, queries, answers and stored records. Never change or reuse a
/// type code or field number; only add new ones. A record that is registered with `plain` is
/// encoded in the order of its components, so new components must be added at its end.
public final class TopicMessages {
  private static final RecordCodec<byte[]> BODY =
      RecordCodec.<byte[]>of("body").bytes(1, body -> body).build(in -> in.bytes(1));

  static final RecordCodec<TopicBatch> BATCH =
      RecordCodec.<TopicBatch>of("batch")
          .number(1, TopicBatch::first)
          .number(2, TopicBatch::atMillis)
          .number(3, TopicBatch::keptNanos)
          .list(4, BODY, TopicBatch::bodies)
          .build(in -> new TopicBatch(in.number(1), in.number(2), in.number(3), in.list(4, BODY)));

  static final RecordCodec<TopicRecord> TOPIC =
      RecordCodec.<TopicRecord>of("topic")
          .number(1, TopicRecord::born)
          .number(2, TopicRecord::first)
          .number(3, TopicRecord::next)
          .number(4, TopicRecord::bytes)
          .number(5, TopicRecord::oldestNanos)
          .number(6, TopicRecord::newestMillis)
          .number(7, topic -> topic.retention().nanos())
          .number(8, topic -> topic.retention().bytes())
          .flag(9, topic -> topic.retention().nanosSet())
          .flag(10, topic -> topic.retention().bytesSet())
          .text(11, TopicRecord::laggard)
          .build(
              in ->
                  new TopicRecord(
                      in.number(1),
                      in.number(2),
                      in.number(3),
                      in.number(4),
                      in.number(5),
                      in.number(6),
                      new TopicRecord.Retention(
                          in.number(7), in.number(8), in.flag(9), in.flag(10)),
                      in.text(11)));

  static final RecordCodec<TopicSubscriber> SUBSCRIBER =
      RecordCodec.plain("subscriber", TopicSubscriber.class);

  /// The type of [TopicCommand.Skip], which is the first byte of its encoding.
  static final int SKIP = 8;

  public static final MessageTable.Typed<TopicCommand> COMMANDS =
      new MessageTable.Builder<TopicCommand>()
          .add(
              1,
              TopicCommand.Publish.class,
              RecordCodec.<TopicCommand.Publish>of("publish")
                  .text(1, TopicCommand.Publish::topic)
                  .number(2, TopicCommand.Publish::atMillis)
                  .list(3, BODY, TopicCommand.Publish::bodies)
                  .build(
                      in -> new TopicCommand.Publish(in.text(1), in.number(2), in.list(3, BODY))))
          .plain(2, "follow", TopicCommand.Follow.class)
          .plain(3, "move", TopicCommand.Move.class)
          .plain(4, "keep", TopicCommand.Keep.class)
          .plain(5, "trim", TopicCommand.Trim.class)
          .plain(6, "delete", TopicCommand.Delete.class)
          .plain(SKIP, "skip", TopicCommand.Skip.class)
          .plain(9, "ack", TopicCommand.Ack.class)
          // Type code 7 is reserved for TopicMachine.upgrade().
          .typed();

  public static final MessageTable.Typed<TopicQuestion> QUESTIONS =
      new MessageTable.Builder<TopicQuestion>()
          .plain(1, "messages", TopicQuestion.Messages.class)
          .plain(2, "find", TopicQuestion.Find.class)
          .plain(3, "topics", TopicQuestion.Topics.class)
          .typed();

  private static final RecordCodec<TopicAnswer.Listed> LISTED =
      RecordCodec.plain("listed", TopicAnswer.Listed.class, TOPIC, SUBSCRIBER);

  public static final MessageTable.Typed<TopicAnswer> ANSWERS =
      new MessageTable.Builder<TopicAnswer>()
          .add(
              1,
              TopicAnswer.Published.class,
              RecordCodec.<TopicAnswer.Published>of("published")
                  .number(1, TopicAnswer.Published::first)
                  .build(in -> new TopicAnswer.Published(in.number(1))))
          .plain(2, "place", TopicAnswer.Place.class)
          .plain(3, "changed", TopicAnswer.Changed.class)
          .plain(4, "messages", TopicAnswer.Messages.class, BATCH)
          .plain(5, "found", TopicAnswer.Found.class)
          .plain(6, "topics", TopicAnswer.Topics.class, LISTED)
          .typed();

  private TopicMessages() {}
}

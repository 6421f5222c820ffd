package dev.dcore.kernel.internal.store.queue;

import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;

/// The encodings of queue commands, queries, answers and stored jobs.
///
/// Type codes and field numbers may be added, but never changed. A record that is registered with
/// `plain` takes its field numbers from the order of its components, so new components must go at
/// the end. The records of a busy worker and producer have explicit schemas, which are faster.
public final class QueueMessages {
  private static final int TAKE_CODE = 2;
  private static final int GIVE_BACK_CODE = 8;
  private static final int CLEAR_CODE = 9;

  static final RecordCodec<QueuedJob> JOB =
      RecordCodec.<QueuedJob>of("job")
          .number(1, QueuedJob::number)
          .text(2, QueuedJob::id)
          .bytes(3, QueuedJob::body)
          .number(4, QueuedJob::attempts)
          .number(5, QueuedJob::attemptsMax)
          .number(6, QueuedJob::putNanos)
          .number(7, QueuedJob::dueNanos)
          .number(8, QueuedJob::taken)
          .text(9, QueuedJob::key)
          .flag(10, QueuedJob::heldBack)
          .number(11, QueuedJob::firstDueNanos)
          .build(
              in ->
                  new QueuedJob(
                      in.number(1),
                      in.text(2),
                      in.bytes(3),
                      in.integer(4),
                      in.integer(5),
                      in.number(6),
                      in.number(7),
                      in.number(8),
                      in.text(9),
                      in.flag(10),
                      in.number(11)));

  private static final RecordCodec<QueueCommand.Put> PUT =
      RecordCodec.<QueueCommand.Put>of("put")
          .text(1, QueueCommand.Put::queue)
          .text(2, QueueCommand.Put::id)
          .bytes(3, QueueCommand.Put::body)
          .number(4, QueueCommand.Put::delayNanos)
          .number(5, QueueCommand.Put::attemptsMax)
          .build(
              in ->
                  new QueueCommand.Put(
                      in.text(1), in.text(2), in.bytes(3), in.number(4), in.integer(5)));

  private static final RecordCodec<QueueCommand.KeyedPut> KEYED_PUT =
      RecordCodec.<QueueCommand.KeyedPut>of("keyed put")
          .record(1, PUT, QueueCommand.KeyedPut::put)
          .text(2, QueueCommand.KeyedPut::key)
          .number(3, QueueCommand.KeyedPut::predecessor)
          .build(in -> new QueueCommand.KeyedPut(in.record(1, PUT), in.text(2), in.number(3)));

  private static final RecordCodec<QueueCommand.Take> TAKE =
      RecordCodec.<QueueCommand.Take>of("take")
          .text(1, QueueCommand.Take::queue)
          .number(2, QueueCommand.Take::max)
          .number(3, QueueCommand.Take::nanos)
          .number(4, QueueCommand.Take::ackNumber)
          .number(5, QueueCommand.Take::ackTaken)
          .flag(6, QueueCommand.Take::needsAudit)
          .flag(7, QueueCommand.Take::isEarly)
          .build(
              in ->
                  new QueueCommand.Take(
                      in.text(1),
                      in.integer(2),
                      in.number(3),
                      in.number(4),
                      in.number(5),
                      in.flag(6),
                      in.flag(7)));

  private static final RecordCodec<QueueCommand.Ack> ACK =
      RecordCodec.<QueueCommand.Ack>of("ack")
          .text(1, QueueCommand.Ack::queue)
          .number(2, QueueCommand.Ack::number)
          .number(3, QueueCommand.Ack::taken)
          .build(in -> new QueueCommand.Ack(in.text(1), in.number(2), in.number(3)));

  public static final MessageTable.Typed<QueueCommand> COMMANDS =
      new MessageTable.Builder<QueueCommand>()
          .add(1, QueueCommand.Put.class, PUT)
          .add(TAKE_CODE, QueueCommand.Take.class, TAKE)
          .add(3, QueueCommand.Ack.class, ACK)
          .plain(4, "release", QueueCommand.Release.class)
          .plain(5, "extend", QueueCommand.Extend.class)
          .plain(6, "retry", QueueCommand.Retry.class)
          .plain(7, "delete", QueueCommand.Delete.class)
          .plain(GIVE_BACK_CODE, "give back", QueueCommand.GiveBack.class)
          .plain(CLEAR_CODE, "clear", QueueCommand.Clear.class)
          .plain(10, "fail", QueueCommand.Fail.class)
          .add(11, QueueCommand.KeyedPut.class, KEYED_PUT)
          .plain(12, "put all", QueueCommand.PutAll.class)
          // Type code 127 is reserved for OlderIds.SWEEP.
          .typed();

  public static final MessageTable.Typed<QueueQuestion> QUESTIONS =
      new MessageTable.Builder<QueueQuestion>()
          .plain(1, "jobs", QueueQuestion.Jobs.class)
          .plain(2, "queues", QueueQuestion.Queues.class)
          .plain(3, "failures", QueueQuestion.Failures.class)
          .typed();

  public static final MessageTable.Typed<QueueAnswer> ANSWERS =
      new MessageTable.Builder<QueueAnswer>()
          .add(
              1,
              QueueAnswer.Added.class,
              RecordCodec.<QueueAnswer.Added>of("added")
                  .number(1, QueueAnswer.Added::number)
                  .flag(2, QueueAnswer.Added::added)
                  .build(in -> new QueueAnswer.Added(in.number(1), in.flag(2))))
          .add(
              2,
              QueueAnswer.Taken.class,
              RecordCodec.<QueueAnswer.Taken>of("taken")
                  .number(1, QueueAnswer.Taken::nowNanos)
                  .list(2, JOB, QueueAnswer.Taken::jobs)
                  .number(3, QueueAnswer.Taken::nextNanos)
                  .flag(4, QueueAnswer.Taken::combines)
                  .flag(5, QueueAnswer.Taken::keepsPlaces)
                  .build(
                      in ->
                          new QueueAnswer.Taken(
                              in.number(1), in.list(2, JOB), in.number(3), in.flag(4), in.flag(5))))
          .add(
              3,
              QueueAnswer.Changed.class,
              RecordCodec.<QueueAnswer.Changed>of("changed")
                  .number(1, QueueAnswer.Changed::jobs)
                  .build(in -> new QueueAnswer.Changed(in.integer(1))))
          .plain(4, "jobs", QueueAnswer.Jobs.class, JOB)
          .plain(5, "queues", QueueAnswer.Queues.class)
          .plain(6, "failures", QueueAnswer.Failures.class)
          .typed();

  private QueueMessages() {}

  /// Returns whether the bytes encode a take. Unlike decoding, this never copies a job's body.
  public static boolean isTake(byte[] command) {
    return command.length > 0 && command[0] == TAKE_CODE;
  }

  static boolean isGiveBackOrClear(byte[] command) {
    return command.length > 0 && (command[0] == GIVE_BACK_CODE || command[0] == CLEAR_CODE);
  }

  /// Clears [QueueCommand.Take#needsAudit] in a take. Other commands are returned unchanged.
  public static byte[] audited(byte[] command) throws MalformedFrame {
    return isTake(command) && COMMANDS.decode(command) instanceof QueueCommand.Take take
        ? COMMANDS.encode(
            new QueueCommand.Take(
                take.queue(),
                take.max(),
                take.nanos(),
                take.ackNumber(),
                take.ackTaken(),
                false,
                take.isEarly()))
        : command;
  }
}

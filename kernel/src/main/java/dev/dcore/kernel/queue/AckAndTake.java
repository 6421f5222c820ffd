package dev.dcore.kernel.queue;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.Optional;

/// A queue command that acknowledges a worker's previous job and takes new jobs, in one log entry.
///
/// It is encoded as a [QueueCommand.Take] with extra fields, so that agents (servers) that run
/// release 0.4 or earlier can handle it as an ordinary `Take`. For example, they still check its
/// permissions, and still return the jobs to the queue if the command commits too late. While any
/// replica runs such a release, all replicas ignore the acknowledgement, and [Answer#combines] is
/// false.
///
/// @param number the number of the job to acknowledge, or 0 for none
/// @param taken the id of the log entry that gave that job to the worker
/// @param needsAudit whether the acknowledgement has yet to be audited. The client sets this flag,
///   and an agent that can audit the acknowledgement clears it. An older agent leaves it set, and
///   replicas then ignore the acknowledgement, so that it cannot bypass the audit log.
@Internal
public record AckAndTake(QueueCommand.Take take, long number, long taken, boolean needsAudit) {
  /// The result, encoded as a [QueueAnswer.Taken] with one more field.
  ///
  /// @param combines whether the store supports the combined command. If false, the acknowledgement
  ///   was ignored
  public record Answer(QueueAnswer.Taken taken, boolean combines) {}

  public static final MessageTable.Typed<AckAndTake> COMMANDS =
      new MessageTable.Builder<AckAndTake>()
          .add(
              2,
              AckAndTake.class,
              RecordCodec.<AckAndTake>of("take")
                  .text(1, combined -> combined.take.queue())
                  .number(2, combined -> combined.take.max())
                  .number(3, combined -> combined.take.nanos())
                  .number(4, AckAndTake::number)
                  .number(5, AckAndTake::taken)
                  .flag(6, AckAndTake::needsAudit)
                  .build(
                      in ->
                          new AckAndTake(
                              new QueueCommand.Take(in.text(1), in.integer(2), in.number(3)),
                              in.number(4),
                              in.number(5),
                              in.flag(6))))
          .typed();

  public static final MessageTable.Typed<Answer> ANSWERS =
      new MessageTable.Builder<Answer>()
          .add(
              2,
              Answer.class,
              RecordCodec.<Answer>of("taken")
                  .number(1, answer -> answer.taken.nowNanos())
                  .list(2, QueueMessages.JOB, answer -> answer.taken.jobs())
                  .number(3, answer -> answer.taken.nextNanos())
                  .flag(4, Answer::combines)
                  .build(
                      in ->
                          new Answer(
                              new QueueAnswer.Taken(
                                  in.number(1), in.list(2, QueueMessages.JOB), in.number(3)),
                              in.flag(4))))
          .typed();

  /// Returns the acknowledgement that an encoded `Take` carries, if any. Returns empty for other
  /// commands.
  public static Optional<QueueCommand.Ack> ackIn(byte[] command) {
    return decode(command).flatMap(AckAndTake::ack);
  }

  /// Returns a copy of an encoded `Take` with [#needsAudit] cleared. Other commands are returned
  /// unchanged.
  public static byte[] audited(byte[] command) {
    return decode(command)
        .map(
            combined ->
                COMMANDS.encode(
                    new AckAndTake(combined.take, combined.number, combined.taken, false)))
        .orElse(command);
  }

  Optional<QueueCommand.Ack> ack() {
    return number == 0
        ? Optional.empty()
        : Optional.of(new QueueCommand.Ack(take.queue(), number, taken));
  }

  /// Decodes a `Take` with its extra fields. Returns empty for any other command, or if the extra
  /// fields are malformed. The leader does not validate those fields, so a malformed command can
  /// reach the log, and must then run as a plain `Take`.
  static Optional<AckAndTake> decode(byte[] command) {
    if (command.length == 0 || !COMMANDS.table().knows(Byte.toUnsignedInt(command[0]))) {
      return Optional.empty();
    }
    try {
      return Optional.of(COMMANDS.decode(command));
    } catch (MalformedFrame _) {
      return Optional.empty();
    }
  }
}

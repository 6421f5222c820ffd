package dev.dcore.kernel.topic;

/// A subscriber of a topic, and how far it is.
///
/// @param next number of the message with which it goes on
/// @param reader the position of the command with which its reader began, or 0 for none; negative
///   when that reader has to begin anew, and has not stopped yet
/// @param untilNanos time of the log, from which on another reader may go on. When its last reader
///   has stopped, the era of that time, negated
public record TopicSubscriber(String name, long next, long reader, long untilNanos) {
  /// Its reader loses its place, but keeps others away until it has stopped or its time is over.
  TopicSubscriber dismissed(long goesOnWith) {
    return new TopicSubscriber(name, goesOnWith, -Math.abs(reader), untilNanos);
  }
}

package dev.dcore.kernel.internal.storage.broadcast;

/// A subscriber's position in a [BroadcastBuffer]. It is plain data, so it can be stored or sent to
/// a remote publisher.
///
/// @param epoch the incarnation of the publisher that issued the cursor; positions of different
///   epochs are not comparable
/// @param position the first message that the subscriber has not seen
public record Cursor(long epoch, long position) {}

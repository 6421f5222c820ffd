package dev.dcore.sim.check.model;

import dev.dcore.kernel.service.Outcome;
import java.util.function.Supplier;

/// A message in the model checker's network. Nodes are indexed from 0.
///
/// @param stream true if the message travels on an ordered stream, and false if it is a datagram
/// @param text a function that describes the message for the user
record Message(int from, int to, boolean stream, Payload payload, Supplier<String> text) {
  sealed interface Payload {}

  /// An encoded message that a service sent on a `Channel`, with the channel's id and its type
  /// code.
  record Frame(long channel, int code, byte[] body) implements Payload {}

  /// An RPC request.
  ///
  /// @param call the call's id, or 0 if no response is expected
  record Request(String subject, long call, byte[] body) implements Payload {}

  record Response(long call, Outcome outcome) implements Payload {}

  /// Returns a number for the type of a [Frame], or -1 for a request or response.
  int type() {
    return payload instanceof Frame frame
        ? (Long.hashCode(frame.channel) << Byte.SIZE | frame.code) & Integer.MAX_VALUE
        : -1;
  }
}

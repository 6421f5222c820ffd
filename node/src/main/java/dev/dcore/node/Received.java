package dev.dcore.node;

import dev.dcore.kernel.cluster.Member;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A message of a [ReliableChannel] as its handler has it, with values that the handler may keep.
///
/// What is written here is saved together with the fact that the message was handled. So it happens
/// exactly once, also when the node crashes meanwhile, while all else that a handler does may
/// happen again. Handlers that read or write values run one at a time on their channel. Any thread
/// may use the values while the handler runs; afterwards they throw `IllegalStateException`.
public interface Received {
  /// The sender.
  Member from();

  /// Of the sender's messages on this channel: it grows with each of them, and stays the same when
  /// a message comes again.
  long number();

  /// How often a handler has failed with this message.
  int failures();

  /// @return null when there is no such key
  <V> @Nullable V get(String key, Class<V> type);

  /// Keys that begin so, in their order.
  List<String> keys(String prefix);

  void put(String key, Object value);

  void delete(String key);
}

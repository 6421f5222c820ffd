package dev.dcore.kernel.internal.store.topic;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.StateWriter;
import org.jspecify.annotations.Nullable;

/// Tracks consumers that are still running although their subscriber has been deleted.
///
/// A [TopicSubscriber] is a named, durable position in a topic. One consumer at a time, the
/// *reader*, holds a lease on it. If the subscriber is deleted, its reader keeps running until it
/// notices the deletion. A new subscriber with the same name must wait for that orphaned reader to
/// stop.
///
/// Orphaned readers are tracked from version 2 of the state machine on. See [TopicState] for the
/// key layout.
final class OrphanedReaders {
  private static final byte ORPHAN = 'r';

  private OrphanedReaders() {}

  /// Saves the record of a deleted subscriber if its reader's lease has not expired yet.
  static void keep(StateWriter state, String topic, TopicSubscriber deleted) {
    if (state.version() >= 2 && deleted.untilNanos() > state.nowNanos()) {
      var _ = state.overwrite(key(topic, deleted.name()), TopicMessages.SUBSCRIBER.encode(deleted));
    }
  }

  /// Removes and returns the saved record of a deleted subscriber. Returns null if there is none.
  static @Nullable TopicSubscriber take(StateWriter state, String topic, String subscriber) {
    TopicSubscriber found = find(state, topic, subscriber);
    return found != null && state.erase(key(topic, subscriber)) ? found : null;
  }

  /// Called when a reader has stopped. Removes its record if it was orphaned.
  static void stopped(StateWriter state, String topic, String subscriber, long reader) {
    TopicSubscriber found = find(state, topic, subscriber);
    // The stored id is negated if the reader has been told to stop.
    if (found != null && Math.abs(found.reader()) == reader) {
      boolean _ = state.erase(key(topic, subscriber));
    }
  }

  static void forgetExpired(StateWriter state) {
    KeyRange range = KeyRange.ofPrefix(new byte[] {ORPHAN});
    for (Entry each : state.list(range, TopicState.REMOVED_MAX, Order.ASCENDING)) {
      if (TopicState.read(TopicMessages.SUBSCRIBER, each.value()).untilNanos()
          <= state.nowNanos()) {
        boolean _ = state.erase(each.key());
      }
    }
  }

  private static @Nullable TopicSubscriber find(
      StateWriter state, String topic, String subscriber) {
    byte[] found = state.get(key(topic, subscriber));
    return found == null ? null : TopicState.read(TopicMessages.SUBSCRIBER, found);
  }

  private static byte[] key(String topic, String subscriber) {
    return Bytes.joined(NamedRules.keys(ORPHAN, topic), Bytes.utf8(subscriber));
  }
}

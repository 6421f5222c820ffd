package dev.dcore.kernel.internal.replica.upstream;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvWatch;
import java.util.List;

/// How far a watch has come, which is all that another replica needs to continue it.
sealed interface Bookmark permits Bookmark.OfKeys, Bookmark.OfMachine, FeedBookmark {
  /// Returns the request that opens the watch where it stands.
  byte[] question();

  /// Called each time a replica has opened the watch.
  default void onOpened(long position) {}

  /// Advances past the notices of one poll, and returns those that the watcher should get.
  ///
  /// @throws DcoreException if the watch cannot continue
  default List<byte[]> onNotices(List<byte[]> notices) throws MalformedFrame, DcoreException {
    return notices;
  }

  /// Advances to a position up to which nothing has changed. Otherwise a quiet watch would resume
  /// in history that has been compacted.
  default void onQuiet(long position) {}

  /// The watch of a queue, a topic or the accounts, which only wakes its watcher.
  record OfMachine(byte[] question) implements Bookmark {}

  /// A watch of a range of keys.
  final class OfKeys implements Bookmark {
    private KvWatch rest;

    OfKeys(KvWatch watch) {
      rest = watch;
    }

    KvWatch rest() {
      return rest;
    }

    @Override
    public byte[] question() {
      return WatchMessages.WATCHES.encode(rest);
    }

    @Override
    public void onOpened(long position) {
      if (rest.from() == 0) {
        onQuiet(position);
      }
    }

    @Override
    public List<byte[]> onNotices(List<byte[]> notices) throws MalformedFrame {
      if (!notices.isEmpty()) {
        onQuiet(WatchMessages.UPDATES.decode(notices.getLast()).revision());
      }
      return notices;
    }

    @Override
    public void onQuiet(long position) {
      if (position >= rest.from()) {
        rest = new KvWatch(rest.range(), position + 1);
      }
    }
  }
}

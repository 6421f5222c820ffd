package dev.dcore.kernel.internal.store.watch;

import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The messages between a node and the [WatchFeeds] of the replica that it uses. That may be
/// another member's, so types and field numbers are append-only.
///
/// A *feed* is a single watch that multiplexes many watchers, like a watch stream in etcd. The node
/// polls a feed for pending notices by calling `Companion.take`.
public final class FeedMessages {
  /// A request to the replica's `Companion`, the component that serves watches. The companion also
  /// receives requests for single watches ([WatchMessages#WATCHES]), so the type codes of the two
  /// must not overlap.
  public sealed interface Request {}

  /// Opens a feed without watchers.
  public record Open() implements Request {}

  /// Adds the watchers in `joins` to a feed, and then removes those in `leaves`. The request is
  /// sent through `Companion.amend`, and the next poll of the feed returns the results.
  ///
  /// @param serial a number that increases with each adjustment. The feed echoes it in [Reached].
  /// @param awaited a revision that the node is waiting for, or 0 for none. On reaching it, the
  ///   feed reports [Reached] even if it has no changes to deliver.
  public record Adjust(long feed, long serial, List<Join> joins, List<Long> leaves, long awaited)
      implements Request {}

  /// An [Adjust] for a feed that serves etcd's API. Such a feed differs in three ways:
  ///
  /// - It reports the revision of the last change to any key as its current revision.
  /// - A watcher may skip compacted history if none of its keys changed in that history.
  /// - If a key's previous value is no longer stored, the change is delivered without that value.
  ///
  /// @param ignoringPuts the ids of the new watchers whose clients filter out puts
  public record AdjustEtcd(Adjust adjust, List<Long> ignoringPuts) implements Request {}

  /// A watcher to add to a feed.
  ///
  /// @param watcher an id that has never been used in this feed
  /// @param notBefore a lower bound for a watch that asks for revision 0, which means "from now
  ///   on". Such a watch starts after `notBefore` or after the replica's current revision,
  ///   whichever is later.
  public record Join(long watcher, KvWatch watch, boolean previousValues, long notBefore) {}

  /// A notification from a feed. Each poll returns an ordered list of these.
  public sealed interface Notice {}

  /// Confirms that a watcher was added.
  ///
  /// @param position the revision after which the watch starts, if it asked for revision 0 ("from
  ///   now on")
  public record Joined(long watcher, long position) implements Notice {}

  public record Refused(long watcher, String reason) implements Notice {}

  /// Names the recipients of the [Changed] notices that follow. `revisions` is the number of those
  /// notices, and each of the `watchers` receives all of them.
  public record Receivers(List<Long> watchers, int revisions) implements Notice {}

  /// The changes of one revision. The notice names no watchers, so all feeds can share its bytes.
  public record Changed(KvUpdate.Changes changes) implements Notice {}

  /// Reports that a watcher has missed changes, because they were compacted; see [KvUpdate.Resync].
  ///
  /// @param horizon the revision after which changes are still available
  public record Missed(long watcher, long revision, long horizon) implements Notice {}

  /// The last notice of each poll. All watchers except those listed in `behind` have received every
  /// change up to `revision`.
  public record Reached(long revision, long serial, List<Long> behind) implements Notice {}

  private static final RecordCodec<Long> ID =
      RecordCodec.<Long>of("id").number(1, id -> id).build(in -> in.number(1));

  private static final RecordCodec<Join> JOIN =
      RecordCodec.plain("join", Join.class, WatchMessages.WATCH);

  private static final RecordCodec<Adjust> ADJUST =
      RecordCodec.plain("adjust", Adjust.class, JOIN, ID);

  public static final MessageTable.Typed<Request> REQUESTS =
      new MessageTable.Builder<Request>()
          .plain(16, "open", Open.class)
          .add(17, Adjust.class, ADJUST)
          .plain(18, "adjust etcd", AdjustEtcd.class, ADJUST, ID)
          .typed();

  public static final MessageTable.Typed<Notice> NOTICES =
      new MessageTable.Builder<Notice>()
          .plain(1, "joined", Joined.class)
          .plain(2, "refused", Refused.class)
          .add(
              3,
              Changed.class,
              RecordCodec.<Changed>of("changed")
                  .record(1, WatchMessages.CHANGES, Changed::changes)
                  .build(in -> new Changed(in.record(1, WatchMessages.CHANGES))))
          .plain(6, "receivers", Receivers.class, ID)
          .plain(4, "missed", Missed.class)
          .plain(5, "reached", Reached.class, ID)
          .typed();

  private FeedMessages() {}

  /// Decodes a feed request. Returns null if the bytes are some other kind of request.
  static @Nullable Request request(byte[] question) throws UnknownQuery {
    return question.length > 0 && REQUESTS.table().knows(question[0] & 0xFF)
        ? REQUESTS.decodeOrThrow(question, "a request for a feed", UnknownQuery::new)
        : null;
  }
}

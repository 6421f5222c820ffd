package dev.dcore.kernel.internal.replica.upstream;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.store.watch.FeedMessages;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The watches of a member without a replica. They behave like those of a local replica: each
/// outlives its upstream, and continues at the next one from its [Bookmark].
///
/// Invariant: a bookmark advances only past notices that the watcher has been given.
final class ResumedWatches {
  /// How long a new watch waits for an upstream, which is as long as a write waits for a leader.
  private static final long OPEN_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

  /// The largest request, which holds the keys of 100,000 ordinary watchers.
  private static final int REQUEST_BYTES_MAX = 16 << 20;

  private static final Refusal ENDED = new Refusal(ErrorCode.NOT_FOUND, "the watch has ended");

  private enum Timer {
    EXPIRE
  }

  private static final class Watch {
    final long id;
    final Bookmark bookmark;

    /// The caller that waits for notices.
    @Nullable Consumer<GroupAnswer> poll;

    long pollBytesMax;

    /// Whether a wake-up may have been missed while no replica had this watch.
    boolean mustWake;

    // The state at the current upstream. Its id for the watch is 0 until it has opened it.
    long remoteId;
    final List<byte[]> notices = new ArrayList<>();

    /// The poll's number among the link's requests, or 0 if none is in flight.
    long pollNumber;

    Watch(long id, Bookmark bookmark) {
      this.id = id;
      this.bookmark = bookmark;
    }
  }

  private record Opener(Consumer<GroupAnswer> answer, long deadlineNanos) {}

  private final Host host;
  private final Supplier<Refusal> obstacle;
  private final Timers<Timer> timers;
  private final Map<Long, Watch> watches = new LinkedHashMap<>();

  /// The callers whose watches no replica has opened yet, oldest first.
  private final LinkedHashMap<Long, Opener> openers = new LinkedHashMap<>();

  private @Nullable Link link;
  private long lastId;

  ResumedWatches(Host host, Supplier<Refusal> obstacle) {
    this.host = host;
    this.obstacle = obstacle;
    this.timers = host.timers(_ -> expireOpeners());
  }

  // ---------------------------------------------------------------------------------- the watchers

  void onWatch(byte[] question, Consumer<GroupAnswer> answer) {
    int type = question.length == 0 ? 0 : Byte.toUnsignedInt(question[0]);
    try {
      if (WatchMessages.WATCHES.table().knows(type)) {
        open(new Bookmark.OfKeys(WatchMessages.WATCHES.decode(question)), answer);
      } else if (FeedMessages.REQUESTS.table().knows(type)) {
        switch (FeedMessages.REQUESTS.decode(question)) {
          case FeedMessages.Open _ -> open(new FeedBookmark(), answer);
          case FeedMessages.Adjust adjust -> onAdjust(adjust, false, List.of(), answer);
          case FeedMessages.AdjustEtcd etcd ->
              onAdjust(etcd.adjust(), true, etcd.ignoringPuts(), answer);
        }
      } else {
        open(new Bookmark.OfMachine(question), answer);
      }
    } catch (MalformedFrame e) {
      answer.accept(rejected(Link.unreadable(e)));
    }
  }

  private void open(Bookmark bookmark, Consumer<GroupAnswer> answer) {
    Watch watch = new Watch(++lastId, bookmark);
    watches.put(watch.id, watch);
    openers.put(watch.id, new Opener(answer, host.nowNanos() + OPEN_TIMEOUT_NANOS));
    expireOpeners();
    send(Item.Kind.WATCH, watch, bookmark.question());
  }

  private void expireOpeners() {
    for (var first = openers.firstEntry(); first != null; first = openers.firstEntry()) {
      long remainingNanos = first.getValue().deadlineNanos - host.nowNanos();
      if (remainingNanos > 0) {
        timers.set(Timer.EXPIRE, remainingNanos);
        return;
      }
      fail(
          first.getKey(),
          obstacle
              .get()
              .or(new Refusal(ErrorCode.UNAVAILABLE, "no replica opened the watch in time")));
    }
  }

  private void onAdjust(
      FeedMessages.Adjust adjust,
      boolean etcd,
      List<Long> ignoringPuts,
      Consumer<GroupAnswer> answer) {
    Watch watch = watches.get(adjust.feed());
    if (watch != null && watch.bookmark instanceof FeedBookmark feed) {
      feed.adjust(adjust, etcd, ignoringPuts);
      sendAdjustment(watch);
    }
    answer.accept(new GroupAnswer.Done());
  }

  void onPoll(long id, long bytesMax, Consumer<GroupAnswer> answer) {
    Watch watch = watches.get(id);
    if (watch == null) {
      answer.accept(rejected(ENDED));
    } else {
      deliver(watch, List.of()); // A second poll replaces the first.
      watch.poll = answer;
      watch.pollBytesMax = bytesMax;
      sendPoll(watch);
    }
  }

  void onEnd(long id) {
    fail(id, ENDED);
  }

  void failAll(Refusal why) {
    List.copyOf(watches.keySet()).forEach(id -> fail(id, why));
  }

  private void fail(long id, Refusal why) {
    Watch watch = watches.remove(id);
    Opener opener = openers.remove(id);
    if (watch != null) {
      Consumer<GroupAnswer> caller = opener == null ? watch.poll : opener.answer;
      watch.poll = null;
      send(Item.Kind.END, watch, new byte[0]);
      if (caller != null) {
        caller.accept(rejected(why));
      }
    }
  }

  private static GroupAnswer rejected(Refusal why) {
    return GroupAnswer.rejected(why.code(), why.sentence());
  }

  private static void deliver(Watch watch, List<byte[]> notices) {
    answer(watch, new GroupAnswer.Noticed(notices));
  }

  private static void answer(Watch watch, GroupAnswer answer) {
    Consumer<GroupAnswer> poll = watch.poll;
    watch.poll = null;
    if (poll != null) {
      poll.accept(answer);
    }
  }

  // ---------------------------------------------------------------------------------- the upstream

  void attach(Link opened) {
    link = opened;
    List.copyOf(watches.values())
        .forEach(each -> send(Item.Kind.WATCH, each, each.bookmark.question()));
  }

  void detach() {
    link = null;
    for (Watch each : watches.values()) {
      each.remoteId = 0;
      each.pollNumber = 0;
      each.notices.clear();
      each.mustWake = each.bookmark instanceof Bookmark.OfMachine;
    }
  }

  private void send(Item.Kind kind, Watch watch, byte[] bytes) {
    if (bytes.length > REQUEST_BYTES_MAX) {
      fail(
          watch.id,
          new Refusal(
              ErrorCode.LIMIT_EXCEEDED,
              "the watched keys exceed " + (REQUEST_BYTES_MAX >> 20) + " MiB"));
    } else if (link != null) {
      long _ = link.send(new Item(kind, watch.id, bytes));
    }
  }

  private void sendAdjustment(Watch watch) {
    if (watch.remoteId != 0 && watch.bookmark instanceof FeedBookmark feed) {
      byte[] adjustment = feed.takeAdjustment(watch.remoteId);
      if (adjustment != null) {
        send(Item.Kind.AMEND, watch, adjustment);
      }
    }
  }

  private void sendPoll(Watch watch) {
    if (link == null || watch.remoteId == 0 || watch.poll == null || watch.pollNumber != 0) {
      return;
    }
    if (watch.mustWake) {
      watch.mustWake = false;
      deliver(watch, List.of(Bytes.ofLong(0))); // The time 0 means "now".
    } else {
      watch.pollNumber = link.send(Item.take(watch.id, watch.pollBytesMax));
    }
  }

  void onAnswer(Item item) throws MalformedFrame {
    Watch watch = watches.get(item.id());
    if (watch != null) {
      switch (item.kind()) {
        case WATCH -> onOpened(watch, item);
        case NOTICE -> watch.notices.add(item.bytes());
        case TAKE -> {
          watch.pollNumber = 0;
          if (item.number() == 0) {
            onTaken(watch);
          } else if (item.number() > watch.pollBytesMax) {
            answer(watch, new GroupAnswer.NoticeTooLarge(item.number()));
          } else {
            sendPoll(watch); // A poll with a higher limit has replaced the one that was sent.
          }
        }
        case REFUSED -> fail(watch.id, item.refusal());
        case CALL, STATUS, AMEND, END, UNKNOWN -> {}
      }
    }
  }

  private void onOpened(Watch watch, Item answer) throws MalformedFrame {
    if (answer.bytes().length < Long.BYTES) {
      throw new MalformedFrame("a watch has no id");
    }
    watch.remoteId = Bytes.getLong(answer.bytes(), 0);
    watch.bookmark.onOpened(answer.number());
    Opener opener = openers.remove(watch.id);
    if (opener != null) {
      opener.answer.accept(new GroupAnswer.Watching(watch.id, answer.number()));
    }
    sendAdjustment(watch);
    sendPoll(watch);
  }

  private void onTaken(Watch watch) {
    List<byte[]> notices = List.copyOf(watch.notices);
    watch.notices.clear();
    try {
      deliver(watch, watch.bookmark.onNotices(notices));
    } catch (MalformedFrame e) {
      fail(watch.id, Link.unreadable(e));
    } catch (DcoreException e) {
      fail(watch.id, new Refusal(e.code(), e.sentence()));
    }
  }

  /// Advances the watches whose polls the replica had received, and not answered, at this position.
  void onQuiet(long servedRequests, long position) {
    for (Watch each : watches.values()) {
      if (each.pollNumber != 0 && each.pollNumber <= servedRequests) {
        each.bookmark.onQuiet(position);
      }
    }
  }
}

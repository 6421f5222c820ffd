package dev.dcore.kernel.internal.recipes.locks;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.WatchNotice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// A watch on a remote store that resumes after each broken stream.
///
/// Invariant: the watcher receives each change once, in order, with all changes of a revision
/// together. It receives a [WatchNotice.Resync] instead if the store has compacted the changes or
/// the watcher is too slow. If a stream breaks in the middle of a revision, the next stream
/// restarts at that revision.
public final class WatchResume implements Protocol<WatchResume.Input, WatchResume.Effect> {
  private static final Comparator<KvEvent> BY_KEY =
      Comparator.comparing(event -> event.item().key(), Arrays::compareUnsigned);

  /// The backoff between streams. The first reconnection is immediate.
  private static final BackoffPolicy BACKOFF = new BackoffPolicy(100_000_000L, 1_000_000_000L);

  private final WatchLimits limits;

  /// The first revision that has not been received completely.
  private long nextRevision;

  /// The id of the current stream.
  private long stream;

  /// How many streams in a row have broken without delivering anything.
  private int failures;

  /// The changes of revision [#nextRevision] received so far.
  private List<KvEvent> partial = new ArrayList<>();

  /// The notices that have not been delivered to the watcher yet. The next two fields count their
  /// events and bytes.
  private List<WatchNotice> pending = new ArrayList<>();

  private int events;
  private long bytes;

  /// Whether the watcher is waiting for notices.
  private boolean takeRequested;

  /// The inputs of the state machine. An input is ignored if it comes from a stream other than the
  /// current one.
  public sealed interface Input {
    /// Begins the watch.
    record Start() implements Input {}

    /// A stream has delivered changes, in revision order. The list is empty for a heartbeat.
    ///
    /// @param whole true if the last revision is complete; false if more of its changes may follow
    record Changed(long stream, List<KvEvent> events, boolean whole) implements Input {
      public Changed {
        events = List.copyOf(events);
      }
    }

    /// The stream has ended because the store has compacted the changes up to this revision.
    record Forgotten(long stream, long revision) implements Input {}

    /// The stream has failed.
    record Broken(long stream) implements Input {}

    /// Requests the pending notices, as soon as there are any.
    record Take() implements Input {}
  }

  /// Effects of a watch.
  public sealed interface Effect {
    /// Opens a stream that replaces all others.
    ///
    /// @param from the first revision of interest
    /// @param afterNanos how long to wait before opening it
    record Open(long stream, long from, long afterNanos) implements Effect {}

    /// Delivers the pending notices to the watcher, in response to [Input.Take].
    record Give(List<WatchNotice> notices) implements Effect {
      public Give {
        notices = List.copyOf(notices);
      }
    }
  }

  /// @param from the first revision of interest
  /// @param limits bounds the notices that are buffered for the watcher
  public WatchResume(long from, WatchLimits limits) {
    this.nextRevision = from;
    this.limits = limits;
  }

  @Override
  public void step(long nowNanos, Input input, Effects<Effect> effects) {
    switch (input) {
      case Input.Start _ -> open(0, effects);
      case Input.Changed(long id, List<KvEvent> changes, boolean whole) when id == stream ->
          onChanged(changes, whole);
      case Input.Forgotten(long id, long revision) when id == stream -> {
        resync(Math.max(revision, nextRevision - 1));
        open(0, effects);
      }
      case Input.Broken(long id) when id == stream -> onBroken(nowNanos, effects);
      case Input.Take _ -> takeRequested = true;
      case Input.Changed _, Input.Forgotten _, Input.Broken _ -> {}
    }
    if (takeRequested && !pending.isEmpty()) {
      effects.add(new Effect.Give(pending));
      takeRequested = false;
      clear();
    }
  }

  private void open(long afterNanos, Effects<Effect> effects) {
    partial.clear();
    effects.add(new Effect.Open(++stream, nextRevision, afterNanos));
  }

  private void onBroken(long nowNanos, Effects<Effect> effects) {
    open(failures == 0 ? 0 : BACKOFF.pauseNanos(failures - 1, nowNanos), effects);
    failures++;
  }

  private void onChanged(List<KvEvent> changes, boolean whole) {
    failures = 0;
    for (KvEvent event : changes) {
      long revision = event.item().revision();
      if (revision > nextRevision) {
        completeRevision();
        nextRevision = revision;
      }
      // Skip older events, which a store may repeat at the start of a stream.
      if (revision == nextRevision) {
        partial.add(event);
      }
    }
    if (whole) {
      completeRevision();
    }
  }

  /// Completes the current revision, and queues it for the watcher.
  private void completeRevision() {
    if (partial.isEmpty()) {
      return;
    }
    partial.sort(BY_KEY);
    pending.add(new WatchNotice.Events(nextRevision, partial));
    events += partial.size();
    for (KvEvent event : partial) {
      bytes += (long) event.item().key().length + event.item().value().length;
    }
    partial = new ArrayList<>();
    nextRevision++;
    // A single revision is exempt from the limits, or a large one could never be delivered.
    if (pending.size() > 1 && (events > limits.eventsMax() || bytes > limits.bytesMax())) {
      resync(nextRevision - 1);
    }
  }

  private void resync(long revision) {
    clear();
    pending.add(new WatchNotice.Resync(revision));
    nextRevision = revision + 1;
  }

  private void clear() {
    pending = new ArrayList<>();
    events = 0;
    bytes = 0;
  }
}

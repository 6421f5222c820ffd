package dev.dcore.kernel.internal.store.etcd;

import java.util.List;

/// A response on a stream of etcd's Watch service, with the same fields as in etcd. A response that
/// has neither flags nor events is a progress notification: the watch has received all events up to
/// `revision`.
///
/// @param revision the revision in the response's header
/// @param watchId the watch's id, or [#NO_WATCH] if the watch was refused or if a progress
///   notification applies to the whole stream
/// @param compactRevision normally 0. Any other value means that the watch was canceled because its
///   next events have been compacted, and that a new watch can start at this revision
/// @param cancelReason why a watch was refused; otherwise empty, as in etcd's message
/// @param fragment whether the next response continues this one
/// @param events the events in revision order. Watches that receive the same events share this list
public record WatchResponse(
    long revision,
    long watchId,
    boolean created,
    boolean canceled,
    long compactRevision,
    String cancelReason,
    boolean fragment,
    List<WatchEvent> events) {
  public static final long NO_WATCH = -1;

  public WatchResponse {
    events = List.copyOf(events);
  }

  public static WatchResponse created(long revision, long watchId) {
    return new WatchResponse(revision, watchId, true, false, 0, "", false, List.of());
  }

  public static WatchResponse refused(long revision, String reason) {
    return new WatchResponse(revision, NO_WATCH, true, true, 0, reason, false, List.of());
  }

  public static WatchResponse canceled(long revision, long watchId) {
    return new WatchResponse(revision, watchId, false, true, 0, "", false, List.of());
  }

  /// Returns the response that cancels a watch whose events were compacted. As in etcd, its header
  /// revision is 0.
  public static WatchResponse compacted(long watchId, long compactRevision) {
    return new WatchResponse(0, watchId, false, true, compactRevision, "", false, List.of());
  }

  public static WatchResponse progress(long revision, long watchId) {
    return events(revision, watchId, false, List.of());
  }

  public static WatchResponse events(
      long revision, long watchId, boolean fragment, List<WatchEvent> events) {
    return new WatchResponse(revision, watchId, false, false, 0, "", fragment, events);
  }

  public boolean isProgress() {
    return !created && !canceled && events.isEmpty();
  }
}

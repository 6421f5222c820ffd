package dev.dcore.kernel.internal.recipes.locks;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A client's session with a store. The session is a lease that the client renews periodically. The
/// client's locks and other keys are attached to that lease.
///
/// Invariant: the client considers the session over before the store expires the lease. It measures
/// the time to live from when it *sent* the request, and gives up after four fifths of that time to
/// allow for clock drift. After losing contact it does not revoke the lease, so that code holding a
/// lock has the remaining fifth in which to stop.
public final class Session implements Protocol<HolderInput, HolderEffect> {
  /// Number of renewal periods per time to live. The client gives up the session one period before
  /// the lease would expire.
  private static final int PERIODS = 5;

  /// The backoff after a failed request. It stays short, so that many retries fit into the time to
  /// live.
  private static final BackoffPolicy BACKOFF = new BackoffPolicy(200_000_000L, 400_000_000L);

  private enum State {
    OPENING,
    OPEN,
    ENDED
  }

  /// When each unanswered request was sent, by request id.
  private final TreeMap<Integer, Long> sentNanos = new TreeMap<>();

  private State state = State.OPENING;

  /// The requested time to live, and once the session is open, the granted one.
  private long ttlNanos;

  /// The last request id.
  private int request;

  private long lease;

  /// When the session ends unless it is renewed. Never decreases.
  private long endNanos;

  /// When to send the next request.
  private long dueNanos;

  /// Why the last request failed, if none has succeeded since.
  private @Nullable String lastError;

  /// How many requests in a row have failed.
  private int failures;

  /// @param ttlNanos the lease's time to live. If this program dies, the store releases its locks
  ///   after this time
  public Session(long ttlNanos) {
    this.ttlNanos = ttlNanos;
  }

  @Override
  public void step(long nowNanos, HolderInput input, Effects<HolderEffect> effects) {
    if (state == State.ENDED) {
      return;
    }
    switch (input) {
      case HolderInput.Begin _ -> grantOrRenew(nowNanos, effects);
      case HolderInput.Answered(int requestId, KvAnswer answer) -> {
        Long sent = sentNanos.remove(requestId);
        if (sent != null) {
          onAnswer(nowNanos, sent, answer, effects);
        }
      }
      case HolderInput.Failed failed when state == State.OPENING && failed.code().isDenial() ->
          end(failed.reason(), effects);
      case HolderInput.Failed(int requestId, var _, String reason) -> {
        if (sentNanos.remove(requestId) != null) {
          onFailure(nowNanos, reason, effects);
        }
      }
      case HolderInput.Woken _ -> onWoken(nowNanos, effects);
      case HolderInput.End _ -> {
        if (state == State.OPEN) {
          effects.add(new HolderEffect.Execute(++request, new KvMutation.RevokeLease(lease)));
        }
        // An empty reason means that the session was closed normally.
        end("", effects);
      }
      case HolderInput.Lost(String reason) -> end(reason, effects);
      case HolderInput.Noticed _, HolderInput.Joined _, HolderInput.Released _ -> {}
    }
  }

  private void grantOrRenew(long nowNanos, Effects<HolderEffect> effects) {
    sentNanos.put(++request, nowNanos);
    if (sentNanos.size() > PERIODS) {
      sentNanos.pollFirstEntry(); // Its answer would be too late.
    }
    effects.add(
        state == State.OPEN
            ? new HolderEffect.KeepAlive(request, lease)
            : new HolderEffect.Execute(request, new KvMutation.GrantLease(0, ttlNanos)));
    wakeAt(nowNanos + ttlNanos / PERIODS, effects);
  }

  private void wakeAt(long nanos, Effects<HolderEffect> effects) {
    dueNanos = nanos;
    effects.add(new HolderEffect.WakeAt(state == State.OPEN ? Math.min(nanos, endNanos) : nanos));
  }

  private void onWoken(long nowNanos, Effects<HolderEffect> effects) {
    if (state == State.OPEN && nowNanos >= endNanos) {
      end(
          "the store did not answer in time" + (lastError == null ? "" : ": " + lastError),
          effects);
    } else if (nowNanos >= dueNanos) {
      grantOrRenew(nowNanos, effects);
    } else {
      wakeAt(dueNanos, effects);
    }
  }

  private void onAnswer(long nowNanos, long sent, KvAnswer answer, Effects<HolderEffect> effects) {
    switch (answer) {
      case KvAnswer.Granted(long _, long grantedLease, long ttl) when state == State.OPENING -> {
        long end = sent + ttl - ttl / PERIODS;
        if (end <= nowNanos) {
          onFailure(nowNanos, "the store answered too late", effects);
          return;
        }
        state = State.OPEN;
        lastError = null;
        failures = 0;
        lease = grantedLease;
        ttlNanos = ttl;
        extend(end, effects);
        effects.add(new HolderEffect.Held(lease));
        wakeAt(sent + ttl / PERIODS, effects);
      }
      case KvAnswer.Granted(long _, long grantedLease, long ttl) -> {
        if (grantedLease == lease) {
          lastError = null;
          failures = 0;
          extend(sent + ttl - ttl / PERIODS, effects);
        } else {
          // The grant was retried, and more than one attempt succeeded. Revoke the extra lease.
          effects.add(
              new HolderEffect.Execute(++request, new KvMutation.RevokeLease(grantedLease)));
        }
      }
      case KvAnswer.Failed failed when state == State.OPENING ->
          onFailure(nowNanos, failed.message(), effects);
      case KvAnswer.Failed _ -> end("the store has ended the lease", effects);
      case KvAnswer _ -> {}
    }
  }

  private void extend(long end, Effects<HolderEffect> effects) {
    if (end > endNanos) {
      endNanos = end;
      effects.add(new HolderEffect.Extended(end));
    }
  }

  private void onFailure(long nowNanos, String reason, Effects<HolderEffect> effects) {
    lastError = reason;
    effects.add(new HolderEffect.Troubled(reason));
    wakeAt(Math.min(dueNanos, nowNanos + BACKOFF.pauseNanos(failures++, nowNanos)), effects);
  }

  private void end(String reason, Effects<HolderEffect> effects) {
    state = State.ENDED;
    effects.add(new HolderEffect.Ended(reason));
  }
}

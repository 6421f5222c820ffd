package dev.dcore.kernel.internal.protocols.rpc;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Flow control for one [Messenger.Lane], an ordered stream of application messages (*letters*) to
/// one member. It limits the letters that have been sent but not yet handled, and queues the rest.
/// A slow receiver therefore slows only the traffic to itself.
///
/// A letter's *cost* is its size plus a fixed overhead, and its *position* is the total cost up to
/// and including it. The receiver periodically reports the position up to which it has handled
/// letters. Reports are cumulative, so they also cover letters that were lost in transit. If the
/// lane stalls, the sender *probes* the receiver, which means that it asks for a report.
final class SendWindow {
  /// The fixed overhead per letter, in bytes.
  private static final int LETTER_COST = 512;

  /// The window size. It holds about 13,000 small letters, which a fast receiver handles in tens of
  /// milliseconds.
  static final long COST_MAX = 8L << 20;

  /// The maximum total cost of the queued letters. It allows a few dozen letters of the largest
  /// size.
  private static final long WAITING_MAX = 64L << 20;

  /// The maximum cost of a batch of several letters. Larger batches are no cheaper per letter.
  static final long PARCEL_COST_MAX = 256 << 10;

  private final Deque<Messenger.Outgoing> waiting = new ArrayDeque<>();
  private long waitingCost;
  private long sent;
  private long handled;

  /// Whether the timer for the next probe of the receiver is running.
  private boolean probeTimerRunning;

  static long cost(byte[] body) {
    return (long) body.length + LETTER_COST;
  }

  /// Queues a letter. Returns false if the queue is full.
  boolean add(Messenger.Outgoing next) {
    long cost = cost(next.letter().body());
    if (waitingCost + cost > WAITING_MAX) {
      return false;
    }
    waiting.add(next);
    waitingCost += cost;
    return true;
  }

  /// Dequeues the next batch to send. It is empty if the window is full or nothing is queued.
  List<Messenger.Outgoing> next() {
    List<Messenger.Outgoing> taken = new ArrayList<>();
    long cost = 0;
    while (!waiting.isEmpty() && sent - handled < COST_MAX) {
      long letterCost = cost(waiting.getFirst().letter().body());
      if (cost > 0 && cost + letterCost > PARCEL_COST_MAX) {
        break;
      }
      Messenger.Outgoing next = waiting.removeFirst();
      taken.add(next);
      cost += letterCost;
      sent += letterCost;
      if (next.letter().name().equals(Messenger.PROBE)) {
        // A PROBE letter is a placeholder for a request that had to wait behind earlier letters.
        // End the batch here, so that the request is sent before any later letters.
        break;
      }
    }
    waitingCost -= cost;
    return taken;
  }

  boolean isStalled() {
    return !waiting.isEmpty();
  }

  /// Marks the probe timer as running if the lane is stalled and has no timer yet. Returns true in
  /// that case, and the caller must then start the timer.
  boolean tryStartProbeTimer() {
    boolean begins = isStalled() && !probeTimerRunning;
    probeTimerRunning |= begins;
    return begins;
  }

  void onProbeTimerFired() {
    probeTimerRunning = false;
  }

  /// Returns the position of the last dequeued letter.
  long sent() {
    return sent;
  }

  /// Records that all letters up to this position were handled or lost.
  void onHandled(long position) {
    // A report may refer to letters from before this node restarted, and so exceed `sent`.
    handled = Math.max(handled, Math.min(position, sent));
  }

  /// Fails all queued letters, because the member is gone.
  void end(String reason) {
    waiting.forEach(each -> each.sent().accept(0, new Refusal(ErrorCode.NOT_FOUND, reason)));
    waiting.clear();
  }
}

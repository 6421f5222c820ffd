package dev.dcore.kernel.letters;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Letters of one lane to one member whose application has not handled them yet. When they are too
/// many, further ones wait here: so a slow receiver slows its sender, and no other.
///
/// Letters have positions in a stream of their costs. The receiver tells now and then how far it
/// has handled that stream, which covers letters that were lost on the way.
final class SendWindow {
  /// Cost of a letter beside its bytes.
  private static final int LETTER_COST = 512;

  /// Some 13,000 small letters: tens of milliseconds of a fast receiver.
  static final long COST_MAX = 8L << 20;

  /// Some tens of the largest letters.
  private static final long WAITING_MAX = 64L << 20;

  /// Of letters that travel together, unless there is only one: a larger parcel costs no less for
  /// each of them.
  static final long PARCEL_COST_MAX = 256 << 10;

  private final Deque<Messenger.Outgoing> waiting = new ArrayDeque<>();
  private long waitingCost;
  private long sent;
  private long handled;

  /// Whether a timer runs, after which the receiver is asked how far it is.
  private boolean watched;

  static long cost(byte[] body) {
    return (long) body.length + LETTER_COST;
  }

  /// @return whether there was room for it
  boolean add(Messenger.Outgoing next) {
    long cost = cost(next.letter().body());
    if (waitingCost + cost > WAITING_MAX) {
      return false;
    }
    waiting.add(next);
    waitingCost += cost;
    return true;
  }

  /// Takes the letters that may be sent next, as many as travel together; none when none may.
  List<Messenger.Outgoing> next() {
    List<Messenger.Outgoing> taken = new ArrayList<>();
    long cost = 0;
    while (!waiting.isEmpty() && sent - handled < COST_MAX) {
      long more = cost(waiting.getFirst().letter().body());
      if (cost > 0 && cost + more > PARCEL_COST_MAX) {
        break;
      }
      Messenger.Outgoing next = waiting.removeFirst();
      taken.add(next);
      cost += more;
      sent += more;
      if (next.letter().name().equals(Messenger.SETTLE)) {
        // A request goes before those after it.
        break;
      }
    }
    waitingCost -= cost;
    return taken;
  }

  boolean stalls() {
    return !waiting.isEmpty();
  }

  /// Whether it stalls and that is not watched yet; from now on it is.
  boolean beginWatch() {
    boolean begins = stalls() && !watched;
    watched |= begins;
    return begins;
  }

  void endWatch() {
    watched = false;
  }

  /// Position of the last letter that was taken.
  long sent() {
    return sent;
  }

  /// The receiver has handled, or will never see, what was sent up to there.
  void onHandled(long position) {
    // What an earlier life of this node sent may have come further.
    handled = Math.max(handled, Math.min(position, sent));
  }

  /// The member is gone.
  void end(String reason) {
    waiting.forEach(each -> each.sent().refused(new Refusal(ErrorCode.NOT_FOUND, reason)));
    waiting.clear();
  }
}

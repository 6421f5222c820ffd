package dev.dcore.sim.coordinators;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.coordinators.HolderInput;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.sim.time.EventQueue;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/// The way of one program to the server. The server executes each request at most once, but perhaps
/// long after it was sent, and when its program has given up. Answers come late, twice, out of
/// order or never. A watch that misses something fails.
final class Connection {
  /// No message is on its way for longer.
  static final long LATE_NANOS = Duration.ofSeconds(8).toNanos();

  private static final long DELAY_NANOS = Duration.ofMillis(2).toNanos();

  /// Probabilities for each message.
  ///
  /// @param endNanos the time from which on nothing happens any more
  record Troubles(long endNanos, double late, double lost, double twice, double refused) {}

  /// A request, or a watch.
  static final class Call {
    private final int request;
    private final Consumer<HolderInput> caller;
    private boolean over;
    private long watch;
    private long noticeNanos;

    private Call(int request, Consumer<HolderInput> caller) {
      this.request = request;
      this.caller = caller;
    }
  }

  private final EventQueue queue;
  private final StoreServer server;
  private final Troubles troubles;
  private final Choice delay;
  private final Choice late;
  private final Choice lost;
  private final Choice twice;
  private final Choice refused;
  private final Set<Call> calls = new LinkedHashSet<>();
  private long cutNanos;

  Connection(EventQueue queue, StoreServer server, Troubles troubles, Choices choices) {
    this.queue = queue;
    this.server = server;
    this.troubles = troubles;
    this.delay = choices.choice("delay");
    this.late = choices.choice("late");
    this.lost = choices.choice("lost");
    this.twice = choices.choice("twice");
    this.refused = choices.choice("refused");
  }

  /// @param work of the server
  void call(int request, Function<StoreServer, KvAnswer> work, Consumer<HolderInput> caller) {
    Call call = begin(request, caller);
    if (happens(refused, troubles.refused)) {
      tell(call, new HolderInput.Failed(request, "the server is busy", false));
    } else if (!loses()) {
      queue.at(
          arrivalNanos(),
          () -> {
            KvAnswer answer = work.apply(server);
            int copies = loses() ? 0 : happens(twice, troubles.twice) ? 2 : 1;
            for (int i = 0; i < copies; i++) {
              tell(call, new HolderInput.Answered(request, answer));
            }
          });
    }
  }

  Call watch(int request, KvWatch watch, Consumer<HolderInput> caller) {
    Call call = begin(request, caller);
    queue.at(
        arrivalNanos(),
        () -> {
          if (!call.over) {
            call.watch = server.watch(watch, notices -> notice(call, notices));
          }
        });
    return call;
  }

  private void notice(Call call, List<WatchNotice> notices) {
    call.noticeNanos = Math.max(call.noticeNanos, arrivalNanos());
    HolderInput input =
        loses()
            ? new HolderInput.Failed(call.request, "the watch broke", true)
            : new HolderInput.Noticed(call.request, notices);
    queue.at(call.noticeNanos, () -> hear(call, input));
  }

  void endWatch(Call call) {
    call.over = true;
    calls.remove(call);
    server.endWatch(call.watch);
  }

  /// Nothing arrives for this long. What was sent arrives after it, or never.
  void cut(long nanos) {
    cutNanos = queue.nowNanos() + nanos;
  }

  /// Fails all that is in progress. The server may execute it all the same.
  void breakOff() {
    for (Call call : List.copyOf(calls)) {
      endWatch(call);
      call.caller.accept(new HolderInput.Failed(call.request, "the connection broke", true));
    }
  }

  private Call begin(int request, Consumer<HolderInput> caller) {
    Call call = new Call(request, caller);
    calls.add(call);
    return call;
  }

  private void tell(Call call, HolderInput input) {
    queue.at(arrivalNanos(), () -> hear(call, input));
  }

  private void hear(Call call, HolderInput input) {
    if (!call.over) {
      if (call.watch == 0) {
        calls.remove(call);
      }
      call.caller.accept(input);
    }
  }

  /// Whether something is lost now.
  boolean loses() {
    return happens(lost, troubles.lost);
  }

  private boolean happens(Choice choice, double probability) {
    return choice.chance(probability) && queue.nowNanos() < troubles.endNanos;
  }

  private long arrivalNanos() {
    long nanos =
        happens(late, troubles.late)
            ? delay.between(0, LATE_NANOS)
            : delay.exponential(DELAY_NANOS);
    return Math.max(cutNanos, queue.nowNanos() + nanos);
  }
}

package dev.dcore.sim.check.model;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.sim.service.SimulatedCluster;
import dev.dcore.sim.service.Trial;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A state machine whose transition table is generated from a seed. The seed also determines its
/// carrier, how symmetric it is, and whether it uses a disk, timers, the clock or a global
/// variable.
final class RandomProtocol implements Service {
  static final int STATES = 4;

  private static final int START = 3;
  private static final int TIMER = 4;
  private static final int SAVED = 5;

  record Note(int kind) {}

  private final Host host;
  private final long seed;
  private final AtomicInteger shared;
  private final Channel<Note> channel;
  private final Timers<String> timers;
  private final DurableValue disk;
  private NodeId self = NodeId.NONE;
  private int state;
  private int sendsLeft = 2;

  private RandomProtocol(Host host, long seed, AtomicInteger shared) {
    this.host = host;
    this.seed = seed;
    this.shared = shared;
    Carrier carrier = has(seed, "streams", 4) ? Carrier.STREAM : Carrier.DATAGRAM;
    channel = host.channel(Note.class, carrier, (sender, note) -> on(note.kind, sender));
    timers = host.timers(_ -> on(TIMER, self));
    disk = host.value("state");
  }

  static boolean has(long seed, String feature, int oneIn) {
    return Math.floorMod(Mix.combine(Mix.finish(seed), feature), oneIn) == 0;
  }

  @Override
  public void start(NodeIdentity identity) {
    self = identity.id();
    state = disk.get().length == 0 ? 0 : disk.get()[0];
    on(START, self);
  }

  private void on(int input, NodeId sender) {
    long row = Mix.combine(Mix.combine(Mix.finish(seed), state), input);
    if (has(seed, "leader", 2) && self.low() == 1) {
      row = Mix.combine(row, 1);
    }
    // An asymmetry that shows only late in a run.
    if (has(seed, "favourite", 4) && state == STATES - 1 && sender.low() == 3) {
      row = Mix.combine(row, 2);
    }
    if (has(seed, "clock", 5) && has(row, "reads", 2)) {
      row = Mix.combine(row, host.nowNanos());
    }
    if (has(seed, "global", 6) && has(row, "swaps", 3)) {
      row = Mix.combine(row, shared.getAndSet(state % 2));
    }
    if (input == START || !has(row, "ignores", 3)) {
      act(row, input == START, sender);
    }
  }

  private void act(long row, boolean starts, NodeId sender) {
    int next = Math.floorMod(row, STATES);
    if (!starts) {
      state = has(seed, "monotonic", 2) ? Math.max(state, next) : next;
    }
    Note note = new Note(Math.floorMod(row >> 8, START));
    if (sendsLeft > 0 && (starts || has(row, "sends", 2))) {
      sendsLeft--;
      for (Member member : host.members()) {
        if (!member.id().equals(self) && (sender.equals(self) || sender.equals(member.id()))) {
          channel.send(member.id(), note);
        }
      }
    }
    if (has(row, "waits", 4)) {
      timers.set("timer", 1 + Math.floorMod(row >> 16, 2));
    }
    if (sendsLeft > 0 && has(row, "saves", 5)) {
      sendsLeft--;
      disk.save(new byte[] {(byte) state}, () -> on(SAVED, self));
    }
  }

  /// Reports the nodes' states in every terminal state.
  static void ends(Trial trial, long seed, Consumer<String> found) {
    AtomicInteger shared = new AtomicInteger();
    SimulatedCluster cluster = trial.start(host -> new RandomProtocol(host, seed, shared));
    cluster.eventually(
        "it ends",
        Duration.ZERO,
        () -> {
          found.accept(
              cluster.services(RandomProtocol.class).stream()
                  .map(it -> it.state)
                  .toList()
                  .toString());
          return true;
        });
  }

  /// Declares a `sometimes` property for every combination of node states.
  ///
  /// @param forbidden a combination that violates the invariant
  static void simulate(Trial trial, long seed, String forbidden) {
    AtomicInteger shared = new AtomicInteger();
    SimulatedCluster cluster = trial.start(host -> new RandomProtocol(host, seed, shared));
    boolean ordered = has(seed, "ordered", 4);
    Supplier<String> view =
        () -> {
          var states = cluster.services(RandomProtocol.class).stream().mapToInt(it -> it.state);
          StringBuilder text = new StringBuilder();
          (ordered ? states : states.sorted()).forEach(text::append);
          return text.toString();
        };
    StringBuilder seen = new StringBuilder();
    cluster.sometimes("anything", () -> seen.append(view.get()) != null);
    for (int i = 0; i < STATES * STATES * STATES; i++) {
      String states = Integer.toString(i + STATES * STATES * STATES, STATES).substring(1);
      cluster.sometimes(states, () -> states.contentEquals(seen));
    }
    // Invariants are evaluated last, so this leaves the global state as it was.
    cluster.always(
        "nothing is forbidden",
        () -> !forbidden.contentEquals(seen) && seen.delete(0, 3).isEmpty());
  }
}

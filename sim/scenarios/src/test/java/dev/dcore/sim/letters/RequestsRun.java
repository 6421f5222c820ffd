package dev.dcore.sim.letters;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.kernel.internal.protocols.rpc.Messenger;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/// Nodes post bursts of requests and one-way messages under faults. Returns the violations of these
/// invariants:
///
/// - A sender's messages and requests reach a receiver at most once, and in order.
/// - A request gets exactly one outcome, unless its sender crashes.
/// - Each answer matches its request, and a rejected request was never received.
/// - Without faults, a request that is answered in time gets that answer.
public final class RequestsRun implements LongFunction<List<String>> {
  private static final long MILLI = Duration.ofMillis(1).toNanos();
  private static final int NODES = 3;
  private static final int BURST_MAX = 12;

  /// The possible delays before an application answers. Only the last exceeds the short timeout.
  private static final long[] DELAYS = {0, 0, 20 * MILLI, 3_000 * MILLI};

  private static final long SHORT_TIMEOUT = 1_000 * MILLI;
  private static final long LONG_TIMEOUT = 5_000 * MILLI;

  @Override
  public List<String> apply(long seed) {
    return new Run(seed).violations();
  }

  private static final class Sent {
    final SimProcess from;
    final int start;
    final long delayNanos;
    final long timeoutNanos;
    boolean received;
    boolean rejected;
    int outcomes;
    boolean answered;

    Sent(SimProcess from, long delayNanos, long timeoutNanos) {
      this.from = from;
      this.start = from.starts();
      this.delayNanos = delayNanos;
      this.timeoutNanos = timeoutNanos;
    }
  }

  private static final class Run {
    /// Indexed by the number in the body of each letter and its answer.
    private final List<Sent> sent = new ArrayList<>();

    private final List<String> violations = new ArrayList<>();
    private final SimulatedCluster cluster;
    private final Choice choice;

    Run(long seed) {
      this.choice = Choices.seeded(seed, "load").choice("bursts");
      this.cluster = SimulatedCluster.start(seed, NODES, Server::new);
    }

    List<String> violations() {
      bursts(10);
      cluster.runFor(Duration.ofNanos(LONG_TIMEOUT));
      for (Sent each : sent) {
        check(each.answered || each.delayNanos >= each.timeoutNanos, "an answer is lost");
      }
      for (int round = 0; round < 3; round++) {
        bursts(4);
        SimProcess restarted = cluster.nodes().get(round);
        restarted.kill();
        restarted.start();
        bursts(10);
        cluster.runWithFaults(Duration.ofSeconds(2));
      }
      cluster.runFor(Duration.ofNanos(2 * LONG_TIMEOUT));
      for (Sent each : sent) {
        boolean awaited = each.timeoutNanos > 0 && each.from.starts() == each.start;
        check(each.outcomes <= 1, "a request has two outcomes");
        check(each.outcomes > 0 || !awaited, "a request has no outcome");
        check(!each.rejected || !each.received, "a rejected request was received");
      }
      return violations;
    }

    private void check(boolean holds, String violation) {
      if (!holds && !violations.contains(violation)) {
        violations.add(violation);
      }
    }

    private void bursts(int rounds) {
      for (int round = 0; round < rounds; round++) {
        for (SimProcess from : cluster.nodes()) {
          List<Messenger.Posted> burst = new ArrayList<>();
          String to = "n" + (1 + choice.below(NODES));
          for (int left = 1 + choice.below(BURST_MAX); left > 0; left--) {
            burst.add(next(from, choice.chance(0.9) ? to : "n" + (1 + choice.below(NODES))));
          }
          if (from.running()) {
            from.ask(new Messenger.Post(() -> burst), _ -> {});
          }
        }
        cluster.runFor(Duration.ofMillis(100));
      }
    }

    private Messenger.Posted next(SimProcess from, String to) {
      int number = sent.size();
      long timeout = choice.chance(0.15) ? 0 : choice.chance(0.2) ? SHORT_TIMEOUT : LONG_TIMEOUT;
      sent.add(new Sent(from, DELAYS[choice.below(DELAYS.length)], timeout));
      byte[] body = ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
      Letter letter = new Letter(name(number), false, body, timeout);
      return timeout == 0
          ? new Messenger.Outgoing(to, letter, (_, _) -> {})
          : new Messenger.Request(
              new Messenger.Ask(to, letter, true), outcome -> onOutcome(number, outcome));
    }

    private static String name(int number) {
      return "name " + number / 3;
    }

    private void onOutcome(int number, Outcome outcome) {
      Sent request = sent.get(number);
      request.outcomes++;
      request.rejected |= outcome instanceof Outcome.Rejected;
      if (outcome instanceof Outcome.Ok(byte[] answer)) {
        request.answered = true;
        check(ByteBuffer.wrap(answer).getInt() == number, "a request got another's answer");
      }
    }

    private final class Server implements Service, Messenger.Application {
      private final Messenger messenger;
      private final Timers<Messenger.Answer> delayed;

      /// The last number received from each incarnation of each sender.
      private final Map<String, Integer> last = new LinkedHashMap<>();

      Server(Host host) {
        this.messenger = new Messenger(host, this);
        this.delayed = host.timers(due -> messenger.answer(due.answerTo(), due.outcome()));
      }

      @Override
      public void onMember(MemberEvent event) {
        messenger.onMember(event);
      }

      @Override
      public void receive(Member from, Letter letter, long answerTo) {
        Outcome echo = new Outcome.Ok(letter.body());
        delayed.set(new Messenger.Answer(answerTo, echo), onReceived(letter).delayNanos);
      }

      @Override
      public void receive(Member from, List<Letter> letters) {
        letters.forEach(this::onReceived);
      }

      private Sent onReceived(Letter letter) {
        int number = ByteBuffer.wrap(letter.body()).getInt();
        Sent one = sent.get(number);
        Integer before = last.put(one.from.name() + " " + one.start, number);
        check(!one.received, "a letter was received twice");
        check(before == null || before < number, "a letter has overtaken another");
        check(
            letter.name().equals(name(number)) && letter.timeoutNanos() == one.timeoutNanos,
            "a letter has changed on its way");
        one.received = true;
        return one;
      }
    }
  }
}

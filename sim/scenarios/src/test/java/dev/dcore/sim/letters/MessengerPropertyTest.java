package dev.dcore.sim.letters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.kernel.internal.protocols.rpc.Messenger;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

/// Tests messaging while nodes crash and pause, and the network drops, delays and partitions.
@Tag("soak")
class MessengerPropertyTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  record Heard() implements Question<Map<String, List<Integer>>> {}

  /// Echoes each request after a varying delay, and records the numbers in one-way messages.
  static final class Echo implements Service, Messenger.Application {
    private final Map<Long, byte[]> open = new LinkedHashMap<>();
    private final Map<String, List<Integer>> heard = new LinkedHashMap<>();
    private final Timers<Long> timers;
    private final Messenger messenger;

    Echo(Host host) {
      this.messenger = new Messenger(host, this);
      this.timers = host.timers(to -> messenger.answer(to, new Outcome.Ok(open.remove(to))));
      host.answer(Heard.class, (_, answer) -> answer.accept(heard));
    }

    @Override
    public void onMember(MemberEvent event) {
      messenger.onMember(event);
    }

    @Override
    public void receive(Member from, Letter letter, long answerTo) {
      open.put(answerTo, letter.body());
      timers.set(answerTo, answerTo % 5 * SECOND / 20);
    }

    @Override
    public void receive(Member from, List<Letter> letters) {
      for (Letter letter : letters) {
        if (letter.name().equals("count")) {
          int number = Integer.parseInt(new String(letter.body(), StandardCharsets.UTF_8));
          heard.computeIfAbsent(from.name(), _ -> new ArrayList<>()).add(number);
        }
      }
      Letter last = letters.getLast();
      Messenger.Lane lane = new Messenger.Lane(from.id(), last.topic());
      boolean _ = messenger.tellHandled(new Messenger.Handled(lane, last.position()));
    }
  }

  private static Messenger.Post tell(Messenger.Outgoing message) {
    return new Messenger.Post(() -> List.of(message));
  }

  @Seeds(16)
  void eachRequestGetsItsOwnAnswerOrNone(long seed) {
    SimulatedCluster cluster = SimulatedCluster.start(seed, 3, Echo::new);
    int answered = 0;
    for (int i = 0; i < 60; i++) {
      if (i % 20 == 10) {
        cluster.runWithFaults(Duration.ofSeconds(3));
      }
      SimProcess from = cluster.nodes().get(i % 3);
      byte[] body = ("request " + i).getBytes(StandardCharsets.UTF_8);
      String to = "n" + (1 + i / 3 % 3);
      Optional<Outcome> outcome =
          cluster.ask(from, new Messenger.Ask(to, new Letter("echo", false, body, SECOND), true));
      if (outcome.isPresent() && outcome.get() instanceof Outcome.Ok(byte[] answer)) {
        assertEquals("request " + i, new String(answer, StandardCharsets.UTF_8));
        answered++;
      }
    }
    assertTrue(answered > 20, answered + " of 60 were answered");
  }

  @Seeds(4)
  void burstsOfRequestsKeepTheInvariants(long seed) {
    assertEquals(List.of(), new RequestsRun().apply(seed));
  }

  @Seeds(16)
  void messagesArriveOnceAndInTheirOrder(long seed) {
    SimulatedCluster cluster = SimulatedCluster.start(seed, 3, Echo::new);
    for (int i = 0; i < 200; i++) {
      byte[] body = String.valueOf(i).getBytes(StandardCharsets.UTF_8);
      Letter letter = new Letter("count", false, body, 0);
      var _ =
          cluster.ask(
              cluster.nodes().getFirst(),
              tell(new Messenger.Outgoing(Messenger.Outgoing.ALL, letter, (_, _) -> {})));
      if (i == 100) {
        cluster.runWithFaults(Duration.ofSeconds(3));
      }
    }
    cluster.runFor(Duration.ofSeconds(2));
    int most = 0;
    for (Map<String, List<Integer>> heard : cluster.askAll(new Heard()).values()) {
      List<Integer> numbers = heard.getOrDefault("n1", List.of());
      assertEquals(numbers.stream().distinct().sorted().toList(), numbers);
      most = Math.max(most, numbers.size());
    }
    assertTrue(most >= 90, "at most " + most + " of 200 were heard");
  }

  /// Lost messages must not count as in flight forever.
  @Seeds(16)
  void aSenderGoesOnAfterLosses(long seed) {
    SimulatedCluster cluster = SimulatedCluster.start(seed, 2, Echo::new);
    SimProcess sender = cluster.nodes().getFirst();
    List<Integer> outcomes = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      Letter letter = new Letter("large", false, new byte[200 << 10], 0);
      sender.ask(
          tell(new Messenger.Outgoing("n2", letter, (members, _) -> outcomes.add(members))),
          _ -> {});
    }
    assertTrue(outcomes.size() < 100, "all were sent at once");
    cluster.runWithFaults(Duration.ofSeconds(3));
    cluster.runFor(Duration.ofSeconds(10));
    if (sender.starts() == 1) {
      assertEquals(100, outcomes.size());
    }
  }
}

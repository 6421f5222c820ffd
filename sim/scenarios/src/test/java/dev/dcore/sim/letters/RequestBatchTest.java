package dev.dcore.sim.letters;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.kernel.internal.protocols.rpc.Messenger;
import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Bursts of requests from n1 to n2.
class RequestBatchTest {
  private static final long TIMEOUT_NANOS = Duration.ofMinutes(1).toNanos();

  /// The requests that n2's application has received.
  private final List<Long> received = new ArrayList<>();

  private final SimulatedCluster cluster = SimulatedCluster.start(1, 2, this::messenger);
  private final SimProcess server = cluster.nodes().getLast();

  private Service messenger(Host host) {
    return new Messenger(
        host,
        new Messenger.Application() {
          @Override
          public void receive(Member from, Letter letter, long answerTo) {
            received.add(answerTo);
          }

          @Override
          public void receive(Member from, List<Letter> letters) {}
        });
  }

  /// @return the outcomes by request index, filled in as they arrive
  private Map<Integer, Outcome> request(int count) {
    Map<Integer, Outcome> outcomes = new TreeMap<>();
    Messenger.Ask ask =
        new Messenger.Ask("n2", new Letter("ask", false, new byte[1], TIMEOUT_NANOS), true);
    List<Messenger.Posted> burst = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int place = i;
      burst.add(new Messenger.Request(ask, outcome -> outcomes.put(place, outcome)));
    }
    received.clear();
    cluster.nodes().getFirst().ask(new Messenger.Post(() -> burst), _ -> {});
    cluster.runFor(Duration.ofSeconds(1));
    return outcomes;
  }

  /// Answers the oldest pending requests together, with bodies of these sizes.
  private void answer(int... sizes) {
    List<Messenger.Posted> answers = new ArrayList<>();
    for (int size : sizes) {
      answers.add(new Messenger.Answer(received.removeFirst(), new Outcome.Ok(new byte[size])));
    }
    server.ask(new Messenger.Post(() -> answers), _ -> {});
    cluster.runFor(Duration.ofSeconds(1));
  }

  private static long count(Map<Integer, Outcome> outcomes, Class<? extends Outcome> kind) {
    return outcomes.values().stream().filter(kind::isInstance).count();
  }

  @Test
  void anAnswerDoesNotWaitForTheRestOfItsBatch() {
    Map<Integer, Outcome> outcomes = request(3);

    answer(0);
    assertEquals(List.of(0), List.copyOf(outcomes.keySet()));
    answer(0, 0);
    assertEquals(3, count(outcomes, Outcome.Ok.class));
  }

  @Test
  void onlyTheAnswerThatIsTooLargeFails() {
    Map<Integer, Outcome> outcomes = request(4);
    int large = RequestMessage.BODY_BYTES_MAX - 100;

    answer(1, large, RequestMessage.BODY_BYTES_MAX, large);

    assertInstanceOf(Outcome.Indeterminate.class, outcomes.get(2));
    assertEquals(3, count(outcomes, Outcome.Ok.class));
    assertArrayEquals(new byte[large], ((Outcome.Ok) outcomes.get(3)).body());
  }

  @Test
  void theLimitCountsRequestsAndNotBatches() {

    Map<Integer, Outcome> outcomes = request(10_001);

    assertEquals(List.of(10_000), List.copyOf(outcomes.keySet()));
    assertEquals(ErrorCode.OVERLOADED, ((Outcome.Rejected) outcomes.get(10_000)).code());
  }
}

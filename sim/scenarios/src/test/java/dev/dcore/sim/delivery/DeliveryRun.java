package dev.dcore.sim.delivery;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.protocols.channels.Courier;
import dev.dcore.kernel.internal.protocols.channels.Item;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.service.DeadLetter;
import dev.dcore.kernel.service.DurableKeys.Edit;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Sends reliable messages while both ends crash and lose power, and the network drops, delays and
/// partitions. Public because the mutation tests load it in another class loader.
public final class DeliveryRun implements LongFunction<List<String>> {
  private static final String CHANNEL = "orders";
  private static final long HOUR = Duration.ofHours(1).toNanos();

  private static final long SOON_NANOS = Duration.ofSeconds(2).toNanos();

  /// Message suffixes. The handler always rejects `NEVER`, and accepts `LATER` on the second
  /// attempt. `SOON` has a short timeout, so it may expire and be resent.
  private static final String NEVER = " never";

  private static final String LATER = " later";
  private static final String SOON = " soon";

  /// Writes each message under its sender's next free key, one at a time and sometimes after a
  /// pause. A duplicate would therefore be written twice.
  static final class Ledger implements Service {
    private final Timers<Courier.Arrival> timers;
    private final Map<Long, Integer> at = new LinkedHashMap<>();
    private final Courier courier;

    Ledger(Host host) {
      this.courier = new Courier(host, this::receive, 64 << 20);
      this.timers = host.timers(this::next);
    }

    private void receive(Courier.Arrival arrival) {
      at.put(arrival.ticket(), 0);
      timers.set(arrival, 1_000_000);
    }

    private void next(Courier.Arrival arrival) {
      int index = at.merge(arrival.ticket(), 1, Integer::sum) - 1;
      Item item = arrival.items().get(index);
      String body = new String(item.body(), StandardCharsets.UTF_8);
      boolean again = index == 0 && arrival.failures() > 0;
      if (body.endsWith(NEVER) || (body.endsWith(LATER) && !again)) {
        courier.handled(
            new Courier.Handled(arrival.ticket(), 0, List.of(), true, item.number(), "not yet"),
            _ -> {});
        return;
      }
      boolean ended = index == arrival.items().size() - 1;
      String prefix = arrival.from().name() + "/";
      courier.read(
          new Courier.Read(CHANNEL, KeyRange.ofPrefix(bytes(prefix)), Integer.MAX_VALUE),
          written -> {
            String key = prefix + "%06d".formatted(written.size());
            courier.handled(
                new Courier.Handled(
                    arrival.ticket(),
                    item.number(),
                    List.of(new Edit(bytes(key), item.body())),
                    ended,
                    0,
                    ""),
                failure -> {
                  if (!ended && failure.isEmpty()) {
                    timers.set(arrival, item.number() % 7 == 0 ? 1_200_000_000L : 1_000_000);
                  }
                });
          });
    }

    @Override
    public void start(NodeIdentity self) {
      courier.start(self);
    }

    @Override
    public void onMember(MemberEvent event) {
      courier.onMember(event);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /// Checks that each message takes effect exactly once and in order, or becomes a dead letter.
  ///
  /// @return the violations
  @Override
  public List<String> apply(long seed) {
    List<String> violations = new ArrayList<>();
    SimulatedCluster cluster = SimulatedCluster.start(seed, 3, Ledger::new);
    Map<String, List<String>> sent = new LinkedHashMap<>();
    List<String> unknown = new ArrayList<>();
    for (int i = 0; i < 90; i++) {
      if (i % 15 == 7) {
        cluster.runWithFaults(Duration.ofSeconds(3));
      }
      SimProcess from = cluster.nodes().get(i % 3);
      String to = "n" + (1 + i / 3 % 3);
      for (DeadLetter letter : cluster.ask(from, new Courier.ListDead(0, 2)).orElse(List.of())) {
        cluster.ask(from, new Courier.Revive(letter.number(), true));
      }
      boolean soon = i % 7 == 3;
      List<String> bodies = new ArrayList<>();
      for (int j = 0; j <= i % 4; j++) {
        String end = soon ? SOON : i % 40 == 26 && j == 1 ? NEVER : (i + j) % 19 == 0 ? LATER : "";
        bodies.add(from.name() + " to " + to + ": " + i + "." + j + end);
      }
      List<Item> items = bodies.stream().map(each -> new Item(0, "order", bytes(each))).toList();
      Optional<Courier.Sent> answer =
          cluster.ask(from, new Courier.Send(CHANNEL, to, soon ? SOON_NANOS : HOUR, () -> items));
      sent.computeIfAbsent(from.name() + to, _ -> new ArrayList<>()).addAll(bodies);
      if (answer.isEmpty() || !answer.get().refusal().isEmpty()) {
        unknown.addAll(bodies);
      }
    }
    // Restart the nodes so that they reopen any failed disk.
    for (SimProcess each : cluster.nodes()) {
      each.kill();
      each.start();
    }
    cluster.runFor(Duration.ofMinutes(2));
    for (SimProcess from : cluster.nodes()) {
      List<DeadLetter> dead =
          cluster.ask(from, new Courier.ListDead(0, Integer.MAX_VALUE)).orElseThrow();
      for (SimProcess to : cluster.nodes()) {
        KeyRange range = KeyRange.ofPrefix(bytes(from.name() + "/"));
        List<Entry> written =
            cluster.ask(to, new Courier.Read(CHANNEL, range, Integer.MAX_VALUE)).orElseThrow();
        String route = from.name() + to.name();
        List<String> handled = texts(written.stream().map(Entry::value));
        List<String> givenUp =
            texts(dead.stream().filter(each -> each.to().equals(to.name())).map(DeadLetter::body));
        List<String> all = Stream.concat(handled.stream(), givenUp.stream()).sorted().toList();
        // An unacknowledged message may be missing, but not duplicated or reordered.
        List<String> expected =
            sent.getOrDefault(route, List.of()).stream()
                .filter(body -> !unknown.contains(body) || all.contains(body))
                .toList();
        if (!all.equals(expected.stream().sorted().toList())
            || !inOrder(handled).equals(inOrder(expected))) {
          violations.add("of " + expected + " there is " + handled + " and given up " + givenUp);
        }
      }
    }
    return violations;
  }

  /// Selects the messages that must be handled in the order they were sent.
  private static List<String> inOrder(List<String> bodies) {
    return bodies.stream().filter(body -> !body.endsWith(SOON) && !body.endsWith(NEVER)).toList();
  }

  private static List<String> texts(Stream<byte[]> bodies) {
    return bodies
        .map(body -> new String(body, StandardCharsets.UTF_8))
        .collect(Collectors.toCollection(ArrayList::new));
  }
}

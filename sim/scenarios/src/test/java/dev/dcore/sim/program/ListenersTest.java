package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.CrdtCounter;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.MemberChange;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Setting;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Every kind of listener gets one call at a time, in order, even if it is slower than the changes.
@ExtendWith(InSimulator.class)
final class ListenersTest {
  private static final List<Integer> CHANGES = List.of(1, 2, 3, 4, 5);

  private final SlowListener listener = new SlowListener();

  private static final class SlowListener implements Consumer<Integer> {
    private final List<Integer> heard = new ArrayList<>();
    private boolean running;
    private boolean overlapped;

    @Override
    public void accept(Integer value) {
      overlapped |= running;
      running = true;
      try {
        Thread.sleep(Duration.ofSeconds(2));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
      heard.add(value);
      running = false;
    }

    /// Waits for the last change. Some kinds of listener may skip earlier ones.
    List<Integer> assertSerial() throws Exception {
      assertTrue(Awaited.within(Duration.ofMinutes(1), () -> heard.contains(CHANGES.getLast())));
      assertFalse(overlapped);
      assertEquals(heard.stream().sorted().toList(), heard);
      return heard;
    }
  }

  private static Node start() throws Exception {
    return LocalCluster.start(1, NodeBuilder::admin).node(1);
  }

  @Test
  void aHandlerGetsOneMessageOfASenderAtATime() throws Exception {
    Node node = start();
    var _ =
        node.messages()
            .on(
                Integer.class,
                (number, _) -> {
                  listener.accept(number);
                  return null;
                });
    List<String> addresses = List.of("n1", node.members().getFirst().id().toString());

    for (int change : CHANGES) {
      var _ = node.messages().send(addresses.get(change % 2), change);
    }

    assertEquals(CHANGES, listener.assertSerial());
  }

  @Test
  void aTopicsSubscriberGetsOneMessageAtATime() throws Exception {
    var topic = start().messages().topic("numbers", Integer.class);
    var _ = topic.subscribe(listener);

    CHANGES.forEach(change -> topic.publish(change).join());

    assertEquals(CHANGES, listener.assertSerial());
  }

  @Test
  void aClientsSubscriberGetsOneMessageAtATime() throws Exception {
    Node node = start();
    var _ = DcoreClient.connect(node.dataDirectory()).subscribe("numbers", Integer.class, listener);
    Thread.sleep(Duration.ofSeconds(1)); // The client subscribes in the background.

    CHANGES.forEach(
        change -> node.messages().topic("numbers", Integer.class).publish(change).join());

    assertEquals(CHANGES, listener.assertSerial());
  }

  @Test
  void aDurableTopicsSubscriberGetsOneMessageAtATime() throws Exception {
    var topic = start().durableTopic("numbers", Integer.class);
    var _ = topic.subscribe("slow", (number, _) -> listener.accept(number));

    CHANGES.forEach(change -> topic.publish(change).join());

    assertEquals(CHANGES, listener.assertSerial());
  }

  @Test
  void aWorkerGetsOneJobAtATime() throws Exception {
    var queue = start().queue("numbers", Integer.class);
    var _ = queue.work((number, _) -> listener.accept(number));

    CHANGES.forEach(change -> queue.put(change).join());

    assertEquals(CHANGES, listener.assertSerial());
  }

  @Test
  void aSettingsListenerGetsOneValueAtATime() throws Exception {
    Setting<Integer> setting = start().configuration().setting("number", Integer.class, 0);
    var _ = setting.onChange(listener);

    for (int change : CHANGES) {
      setting.set(change);
    }

    assertEquals(List.of(0, 1, 2, 3, 4, 5), listener.assertSerial());
  }

  @Test
  void aServicesListenerGetsOneListAtATime() throws Exception {
    var services = start().services();
    var _ = services.subscribe("web", instances -> listener.accept(instances.size()));

    for (int change : CHANGES) {
      var _ = services.register("web", 8080 + change, () -> true);
    }

    var _ = listener.assertSerial();
  }

  @Test
  void aReplicatedCountersListenerGetsOneValueAtATime() throws Exception {
    CrdtCounter counter = start().crdts().counter("number");
    var _ = counter.onChange(value -> listener.accept(Math.toIntExact(value)));

    for (int change : CHANGES) {
      assertEquals(change, counter.add(1));
    }

    var _ = listener.assertSerial();
  }

  @Test
  void aMembershipListenerGetsOneChangeAtATime() throws Exception {
    Node node = start();
    var _ =
        node.subscribe(
            change -> {
              if (change instanceof MemberChange.Told told) {
                listener.accept((int) told.event().payload()[0]);
              }
            });

    for (int change : CHANGES) {
      var _ = node.cluster().sendEvent("number", new byte[] {(byte) change}).join();
    }

    assertEquals(CHANGES, listener.assertSerial());
  }
}

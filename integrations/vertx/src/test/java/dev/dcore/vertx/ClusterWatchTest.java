package dev.dcore.vertx;

import static dev.dcore.vertx.Instances.awaitEquals;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.node.KeyValues;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.junit.DcoreCluster;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// Checks recovery from a watch that is down while the cluster changes. Each member has one
/// consumer, whose address is the member's name.
@Tag("real-time")
@DcoreCluster(nodes = 1)
class ClusterWatchTest {
  private final Map<String, Integer> consumers = new ConcurrentHashMap<>();
  private final Heard heard = new Heard(List::of);
  private KeyValues store;
  private Keys keys;
  private ClusterWatch watch;
  private Threads following;
  private long leaving;

  @BeforeEach
  void followAndBreak(LocalCluster nodes, TestInfo test) throws Exception {
    store = nodes.node(1).keyValues().bytes();
    keys = new Keys(test.getDisplayName());
    Threads threads = new Threads(Values.callersLoader());
    Executor loop = threads.executor("loop", 1);
    Members members = new Members("self", () -> heard, Runnable::run);
    RegistrationListener listener =
        new RegistrationListener() {
          @Override
          public void registrationsUpdated(RegistrationUpdateEvent event) {
            consumers.put(event.address(), event.registrations().size());
          }
        };
    Subscriptions subscriptions = new Subscriptions(members, null, listener, loop);
    ClusterView view = new ClusterView(keys, members, subscriptions, _ -> {});
    watch = new ClusterWatch(store, keys, view, loop, threads);
    leaving = enter("leaving");
    long own = enter("self");
    loop.execute(() -> members.onOwnLease(own));
    Thread first =
        threads.start("watch", () -> assertThrows(InterruptedException.class, watch::follow));
    watch.loaded().get();
    awaitEquals(Map.of("leaving", 1), () -> consumers);
    first.interrupt();
    first.join();
    following = new Threads(Values.callersLoader());
  }

  @AfterEach
  void stop() {
    following.stop();
  }

  private long enter(String node) {
    long lease = store.grantLease(Duration.ofHours(1)).join().lease();
    store.put(keys.member(node), new byte[0], lease).join();
    store.put(keys.record(lease, 1), ("sequence" + node).getBytes(UTF_8)).join();
    return lease;
  }

  /// Changes the membership and returns the last revision.
  private long change() {
    store.revokeLease(leaving).join();
    store.revokeLease(enter("passing")).join();
    long _ = enter("staying");
    return store.put(keys.asyncMap("other"), new byte[0]).join().revision();
  }

  private List<String> events() {
    List<String> events = new ArrayList<>();
    heard.events().forEach(event -> events.add((event.added() ? "+" : "-") + event.node()));
    return events;
  }

  @Test
  void itResumesWithEveryEventThatItMissed() throws Exception {
    long _ = change();

    following.repeat("watch", watch::follow);

    awaitEquals(1, () -> consumers.get("staying"));
    assertEquals(List.of("+self", "-leaving", "+passing", "-passing", "+staying"), events());
    assertEquals(0, consumers.get("leaving"));
  }

  @Test
  void afterACompactionItReportsTheDifferenceAndContinues() throws Exception {
    store.compact(change()).join();

    following.repeat("watch", watch::follow);

    awaitEquals(Map.of("leaving", 0, "staying", 1), () -> consumers);
    long _ = enter("later");
    awaitEquals(List.of("+self", "+staying", "-leaving", "+later"), this::events);
  }
}

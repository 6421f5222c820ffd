package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.node.Catalogue;
import dev.dcore.node.ChangeRefused;
import dev.dcore.node.Configuration;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.Setting;
import dev.dcore.node.Subscription;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks that the programs in a cluster share the configuration and the service catalogue.
@ExtendWith(InSimulator.class)
class ConfigurationTest {
  record Limits(int rps, int burst) {}

  private LocalCluster cluster;
  private Configuration one;
  private Configuration two;

  @BeforeEach
  void start() throws Exception {
    cluster = LocalCluster.start(3);
    one = cluster.node(1).configuration();
    two = cluster.node(2).configuration();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void aValueThatOneMemberRefusesTakesEffectNowhere() throws Exception {
    Setting<Limits> limits =
        one.setting(
            "limits",
            Limits.class,
            new Limits(50, 5),
            it -> it.rps() > 0 ? "" : "rps must be positive");
    BlockingQueue<Limits> seen = new LinkedBlockingQueue<>();
    Subscription _ = limits.onChange(seen::add);
    assertEquals(new Limits(50, 5), seen.take());

    var _ = two.set("limits", utf8(" {\"RPS\": 100}\r\n"));
    assertEquals(new Limits(100, 5), seen.take());
    ChangeRefused refused =
        assertThrows(ChangeRefused.class, () -> two.set("limits", utf8("{\"rps\":0}")));
    assertEquals("n1", refused.member());
    assertEquals("rps must be positive", refused.reason());
    refused = assertThrows(ChangeRefused.class, () -> two.set("limits", utf8("{\"rsp\":9}")));
    assertEquals("it has a field \"rsp\", but the valid fields are: rps, burst", refused.reason());

    limits.set(new Limits(7, 8));
    assertEquals(new Limits(7, 8), seen.take());
    var _ = two.rollback("limits", 0, "ann");
    assertEquals(new Limits(100, 5), seen.take());
    assertTrue(two.delete("limits", "bob").isPresent());
    assertEquals(new Limits(50, 5), seen.take());
    assertEquals(
        List.of("n2", "n2", "n2", "n1", "ann", "bob"),
        one.history("limits").stream().map(each -> each.change().by()).toList());
    assertFalse(one.get("limits").isPresent());
  }

  @Test
  void aNewSettingHasNoValueIfTheStoredOneIsInvalid() throws Exception {
    var _ = one.set("pause", utf8("for ever"));
    Setting<Duration> pause = two.setting("pause", Duration.class, Duration.ofSeconds(1));
    BlockingQueue<Duration> seen = new LinkedBlockingQueue<>();
    var _ = pause.onChange(seen::add);
    assertThrows(IllegalStateException.class, pause::get);
    assertFalse(pause.known());
    assertEquals("it is not a duration: write it like 30s, 500ms, 1m30s or 1d", pause.problem());

    var _ = one.set("pause", utf8("1m30s"));
    assertEquals(Duration.ofSeconds(90), seen.take());
    assertEquals("", pause.problem());
    assertEquals(Duration.ofSeconds(90), pause.get());

    byte[] large = utf8("x".repeat(500_000));
    String reason = assertThrows(ChangeRefused.class, () -> one.set("pause", large)).reason();
    assertTrue(reason.startsWith("it is not a duration"), reason);
  }

  @Test
  void afterAColdStartReadersWaitForTheStore() throws Exception {
    one.setting("pay", Boolean.class, true).set(false);
    List.of(1, 2, 3).forEach(cluster::kill);
    Configuration first = cluster.restart(1).configuration();
    Setting<Boolean> pay = first.setting("pay", Boolean.class, true);
    Setting<Integer> unset = first.setting("unset", Integer.class, 9);
    Setting<Integer> released = first.setting("released", Integer.class, 9);
    BlockingQueue<Object> seen = new LinkedBlockingQueue<>();
    var _ = pay.onChange(seen::add);
    Thread.ofVirtual().start(() -> seen.add(pay.get()));
    Thread.sleep(Duration.ofMinutes(1));
    assertEquals(List.of(), List.copyOf(seen));
    released.release();
    assertThrows(IllegalStateException.class, released::get);

    var _ = cluster.restart(2);
    assertEquals(List.of(false, false, 9), List.of(seen.take(), seen.take(), unset.get()));
  }

  @Test
  void aStopEndsTheWaitForAValue() throws Exception {
    List.of(2, 3).forEach(cluster::kill);
    Setting<Integer> count = one.setting("count", Integer.class, 0);
    Thread.ofVirtual().start(() -> cluster.kill(1));
    assertThrows(IllegalStateException.class, count::get);
  }

  @Test
  void aListenerGetsTheDefaultOnceAndMayDeleteItsKey() throws Exception {
    Setting<Integer> count = one.setting("count", Integer.class, 9);
    BlockingQueue<Integer> seen = new LinkedBlockingQueue<>();
    var _ =
        count.onChange(
            value -> {
              seen.add(value);
              if (value == 5) {
                assertDoesNotThrow(() -> one.delete("count", "ann"));
              }
            });
    assertEquals(9, seen.take());
    count.set(5);
    assertEquals(5, seen.take());
    assertEquals(9, seen.poll(5, TimeUnit.SECONDS));
  }

  @Test
  void aProgramReadsItsOwnChanges() throws Exception {
    Setting<Integer> count = two.setting("count", Integer.class, 0);
    assertTrue(count.known());
    for (int i = 1; i <= 30; i++) {
      count.set(count.get() + 1);
      assertEquals(i, count.get());
    }
    var _ = two.delete("count", "ann");
    assertEquals(0, count.get());
  }

  @Test
  void aProgramReadsItsOwnRemovalsFromTheCatalogue() throws Exception {
    Catalogue catalogue = cluster.node(2).services();
    for (int i = 0; i < 10; i++) {
      Instance registered = catalogue.register("web", 8080, () -> true);
      assertTrue(
          i % 2 == 0 ? catalogue.remove("web") : catalogue.remove("web", registered.address()));
      assertEquals(List.of(), catalogue.instances("web"));
    }
  }

  @Test
  void aMemberThatHasLeftIsNotAsked() throws Exception {
    Node third = cluster.node(3);
    Setting<Integer> ports =
        third
            .configuration()
            .setting("a b/c", Integer.class, 1, port -> port == 1 ? "" : "I take no other");
    assertEquals(1, ports.get());
    third.close();
    var _ = one.set("a b/c", new byte[512 << 10]);
    assertEquals(512 << 10, two.get("a b/c").orElseThrow().value().length);
  }
}

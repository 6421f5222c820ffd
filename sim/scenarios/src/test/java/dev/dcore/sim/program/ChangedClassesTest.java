package dev.dcore.sim.program;

import static dev.dcore.kernel.crdt.Consistency.ALL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Counter;
import dev.dcore.kernel.crdt.Crdt;
import dev.dcore.kernel.crdt.LwwRegister;
import dev.dcore.kernel.crdt.OrSet;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.ChangeRefused;
import dev.dcore.node.Configuration;
import dev.dcore.node.Crdts;
import dev.dcore.node.Dcore;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two versions of a program share values, as during a deployment.
@ExtendWith(InSimulator.class)
@Tag("soak")
final class ChangedClassesTest {
  record OldCart(int items) {}

  record Cart(int items, @Nullable String coupon) {}

  record OldShop(Counter views, LwwRegister<OldCart> last, OrSet<OldCart> open, String padding)
      implements Crdt<OldShop> {
    static final OldShop NONE =
        new OldShop(Counter.ZERO, LwwRegister.of(new OldCart(0)), OrSet.empty());

    /// Pads the state so that a replica can hold fewer than ten of them.
    OldShop(Counter views, LwwRegister<OldCart> last, OrSet<OldCart> open) {
      this(views, last, open, "-".repeat(20_000));
    }

    @Override
    public OldShop join(OldShop other) {
      return new OldShop(views.join(other.views), last.join(other.last), open.join(other.open));
    }
  }

  record Shop(Counter views, LwwRegister<Cart> last, OrSet<Cart> open, Counter sales, long fastest)
      implements Crdt<Shop> {
    static final Shop NONE =
        new Shop(Counter.ZERO, LwwRegister.of(new Cart(0, null)), OrSet.empty(), Counter.ZERO, 999);

    @Override
    public Shop join(Shop other) {
      return new Shop(
          views.join(other.views),
          last.join(other.last),
          open.join(other.open),
          sales.join(other.sales),
          Math.min(fastest, other.fastest));
    }
  }

  private static Crdts crdts(Node node, boolean asClient) throws Exception {
    return asClient ? DcoreClient.connect(node.dataDirectory()).crdts() : node.crdts();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bothVersionsUpdateACustomTypeOnBothSidesOfAPartition(boolean asClient) throws Exception {
    LocalCluster cluster = LocalCluster.start(2, NodeBuilder::admin);
    var old = crdts(cluster.node(1), asClient).custom("shop", OldShop.class, OldShop.NONE);
    var upgraded = cluster.node(2).crdts().custom("shop", Shop.class, Shop.NONE);
    var _ = old.update((s, by) -> new OldShop(s.views.adding(by, 1), s.last, s.open), ALL);
    assertEquals(999, upgraded.get().fastest);
    Cart cart = new Cart(1, "WINTER");
    var _ =
        upgraded.update(
            (s, by) ->
                new Shop(s.views, s.last.writing(by, 5, cart), s.open.adding(by, cart), s.sales, 7),
            ALL);

    cluster.cutOff(2);
    for (int i = 0; i < 5; i++) {
      var _ = old.update((s, by) -> new OldShop(s.views.adding(by, 1), s.last, s.open));
      var _ =
          upgraded.update((s, by) -> new Shop(s.views, s.last, s.open, s.sales.adding(by, 1), 9));
    }
    cluster.heal();
    Thread.sleep(60_000);
    for (int i = 0; i < 10; i++) { // More states than fit, if they piled up.
      var _ = old.update((s, by) -> new OldShop(s.views.adding(by, 1), s.last, s.open));
    }

    Shop shop = upgraded.get(ALL);
    assertEquals(
        List.of(16L, 5L, 7L), List.of(shop.views.value(), shop.sales.value(), shop.fastest));
    assertEquals(cart, shop.last.value());
    assertEquals(Set.of(cart), shop.open.elements());
    assertEquals(shop, upgraded.join(Shop.NONE, ALL));

    Crdts discarding = cluster.node(1).crdts().discardingUnknownFields();
    var _ = discarding.custom("shop", OldShop.class, OldShop.NONE).join(OldShop.NONE, ALL);
    assertEquals(0, upgraded.get().sales.value());
  }

  @Test
  void aWriteKeepsTheUnknownFieldsOfWhatItHasRead() throws Exception {
    LocalCluster cluster = LocalCluster.start(1, NodeBuilder::admin);
    Crdts upgraded = cluster.node(1).crdts();
    Crdts old = crdts(cluster.node(1), true);
    Cart before = new Cart(1, "WINTER");
    Cart after = new Cart(2, "WINTER");

    upgraded.multiMap("c", Cart.class).put("ann", before);
    var _ = old.multiMap("c", OldCart.class).update("ann", all -> more(all.getFirst()));
    assertEquals(List.of(after), upgraded.multiMap("c", Cart.class).get("ann"));

    upgraded.register("c", Cart.class).set(before);
    var register = old.register("c", OldCart.class);
    register.set(more(register.get().orElseThrow()));
    assertEquals(Optional.of(after), upgraded.register("c", Cart.class).get());

    var carts = upgraded.map("c", Cart.class);
    var oldCarts = old.map("c", OldCart.class);
    carts.putAll(Map.of("ann", before, "bob", before));
    Map<String, OldCart> read = oldCarts.entries();
    read.replaceAll((_, cart) -> more(cart));
    oldCarts.remove("bob");
    oldCarts.putAll(read);
    assertEquals(Map.of("ann", after, "bob", new Cart(2, null)), carts.entries());
  }

  private static OldCart more(OldCart cart) {
    return new OldCart(cart.items + 1);
  }

  @Test
  void aConflictInAnUnknownFieldIsRefusedUntilTheFieldIsDiscarded() throws Exception {
    LocalCluster cluster = LocalCluster.start(2);
    cluster.node(1).crdts().flag("replicated").set(true, ALL);
    cluster.cutOff(2);
    cluster.node(1).crdts().multiRegister("c", Cart.class).set(new Cart(1, "WINTER"));
    cluster.node(2).crdts().multiRegister("c", Cart.class).set(new Cart(1, "SUMMER"));
    cluster.heal();
    Thread.sleep(60_000);
    Crdts crdts = cluster.node(1).crdts();

    DcoreException refusal =
        assertThrows(
            DcoreException.class,
            () -> crdts.multiRegister("c", OldCart.class).update(List::getFirst));
    assertEquals(ErrorCode.FAILED_PRECONDITION, refusal.code());
    assertTrue(refusal.sentence().contains("\"coupon\""), refusal::sentence);

    var _ =
        crdts.discardingUnknownFields().multiRegister("c", OldCart.class).update(List::getFirst);
    assertEquals(List.of(new Cart(1, null)), crdts.multiRegister("c", Cart.class).get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnreadableEntryNamesItsKeyAndHidesNoOther(boolean asClient) throws Exception {
    Crdts crdts = crdts(LocalCluster.start(1, NodeBuilder::admin).node(1), asClient);
    var carts = crdts.map("c", OldCart.class);
    carts.putAll(Map.of("a", new OldCart(1), "c", new OldCart(3)));
    crdts.map("c", String.class).put("b", "no cart");

    List<String> visited = new ArrayList<>();
    DcoreException failure =
        assertThrows(DcoreException.class, () -> carts.forEach((key, _) -> visited.add(key)));
    assertTrue(failure.sentence().startsWith("the key \"b\" of the map"), failure::sentence);
    assertEquals(List.of("a", "c"), visited);

    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    try (var _ = carts.onChange((key, _) -> heard.add(key))) {
      assertEquals(List.of("a", "c"), List.of(heard.take(), heard.take()));
    }
  }

  @Test
  void bothVersionsSetASettingAndOnlyATypedFieldIsMisspelt() throws Exception {
    LocalCluster cluster = LocalCluster.start(2);
    Configuration configuration = cluster.node(1).configuration();
    var upgraded = cluster.node(2).configuration().setting("c", Cart.class, new Cart(0, "NONE"));
    var old = configuration.setting("c", OldCart.class, new OldCart(0));

    upgraded.set(new Cart(1, "WINTER"));
    old.set(new OldCart(2));
    Thread.sleep(10_000);
    assertEquals(new Cart(2, "WINTER"), upgraded.get());
    var late = configuration.setting("c", OldCart.class, new OldCart(0));
    assertEquals(List.of(new OldCart(2), ""), List.of(late.get(), late.problem()));

    assertThrows(
        ChangeRefused.class, () -> configuration.set("c", "{\"itmes\":3}".getBytes(UTF_8)));
    var _ = configuration.set("c", "{\"items\":3,\"coupon\":\"SPRING\"}".getBytes(UTF_8));
    var _ = configuration.set("c", "{\"items\":4}".getBytes(UTF_8));
    var _ = configuration.rollback("c", 0, "test");
    Thread.sleep(10_000);
    assertEquals(new Cart(3, "SPRING"), upgraded.get());
  }

  @Test
  void aHandlerKeepsTheUnknownFieldsOfAChannelsValue() throws Exception {
    var channel = LocalCluster.start(1).node(1).messages().reliable("orders");
    var _ = channel.on(Cart.class, (cart, received) -> received.put("ann", cart));
    var _ =
        channel.on(
            OldCart.class,
            (_, received) -> {
              OldCart cart = received.get("ann", OldCart.class);
              received.put("ann", more(Objects.requireNonNull(cart)));
            });

    var _ = Dcore.await(channel.send("n1", new Cart(1, "WINTER")));
    Dcore.await(channel.handled(Dcore.await(channel.send("n1", new OldCart(0)))));

    assertEquals(Optional.of(new Cart(2, "WINTER")), Dcore.await(channel.get("ann", Cart.class)));
  }

  sealed interface Event {}

  record Paid(int order) implements Event {}

  record Cancelled(int order) implements Event {}

  @Test
  void aSubscriberOfOneVariantGetsOnlyThose() throws Exception {
    Node node = LocalCluster.start(1, NodeBuilder::admin).node(1);
    DcoreClient client = DcoreClient.connect(node.dataDirectory());
    BlockingQueue<Paid> seen = new LinkedBlockingQueue<>();
    var _ = node.durableTopic("orders", Paid.class).subscribe("a", (paid, _) -> seen.add(paid));
    var _ = client.durableTopic("orders", Paid.class).subscribe("b", (paid, _) -> seen.add(paid));
    var _ = client.subscribe("orders", Paid.class, seen::add);
    var watch = node.messages().topic("orders", Paid.class).watch();
    Thread.sleep(1_000);

    var _ = node.durableTopic("orders", Cancelled.class).publish(new Cancelled(0)).get();
    for (Event event : List.of(new Cancelled(1), new Paid(2))) {
      var _ = node.durableTopic("orders", Event.class).publish(event).get();
      var _ = node.messages().topic("orders", Event.class).publish(event).get();
    }

    for (int i = 0; i < 3; i++) {
      assertEquals(new Paid(2), seen.take());
    }
    var published = Objects.requireNonNull(watch.poll(Duration.ofSeconds(1)));
    assertEquals(new Paid(2), published.message());
    assertEquals(0, published.lost());
  }

  record OldPeak(float value) implements Crdt<OldPeak> {
    @Override
    public OldPeak join(OldPeak other) {
      return value < other.value ? other : this;
    }
  }

  record Peak(double value) implements Crdt<Peak> {
    @Override
    public Peak join(Peak other) {
      return value < other.value ? other : this;
    }
  }

  @Test
  void aCustomStateThatWasReadWithAnotherValueIsNotUpdated() throws Exception {
    Crdts crdts = LocalCluster.start(1).node(1).crdts();
    var _ = crdts.custom("peak", Peak.class, new Peak(0)).update((_, _) -> new Peak(Math.PI));
    var old = crdts.custom("peak", OldPeak.class, new OldPeak(0));

    var refusal = assertThrows(DcoreException.class, () -> old.update((state, _) -> state));
    assertEquals(ErrorCode.FAILED_PRECONDITION, refusal.code());
  }
}

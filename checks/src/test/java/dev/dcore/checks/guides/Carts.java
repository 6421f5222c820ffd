package dev.dcore.checks.guides;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.node.CrdtMultiMap;
import dev.dcore.node.Crdts;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A cart loses no item. A majority's read has what a majority acknowledged, every write reaches
/// all replicas, and no replica reads as absent what all have had.
final class Carts implements Guide {
  private static final String SHARED = "ann";

  record Cart(List<String> items) {
    static Cart merge(List<Cart> carts) {
      return new Cart(carts.stream().flatMap(it -> it.items.stream()).distinct().sorted().toList());
    }

    static Cart adding(List<Cart> carts, String item) {
      return merge(List.of(merge(carts), new Cart(List.of(item))));
    }
  }

  private final Model model;
  private final Ledger items;

  /// The last cart that each program has put under a key of its own.
  private final Map<Reader, Cart> own = new LinkedHashMap<>();

  private final Map<Reader, String> keys = new LinkedHashMap<>();
  private int puts;

  Carts(Model model) {
    this.model = model;
    items = model.ledger("item");
  }

  @Override
  public Program start(Reader reader) {
    Crdts crdts = reader.dcore().crdts().within(Duration.ofSeconds(30));
    CrdtMultiMap<Cart> carts = crdts.multiMap("carts", Cart.class);
    keys.putIfAbsent(reader, "user-" + keys.size());
    Map<String, List<Cart>> heard = new TreeMap<>();
    var _ = carts.onChange(heard::put);
    return new Program(
        () -> {
          boolean allHadIt = model.isEstablished();
          model.expect(
              !Cart.merge(carts.get(SHARED)).items().isEmpty() || !allHadIt,
              reader.name() + " reads a stored cart as absent");
          var _ = carts.update(SHARED, Cart::merge);
          putOwn(reader, carts);
          items.record(id -> carts.update(SHARED, it -> Cart.adding(it, id), Consistency.MAJORITY));
          var _ = items.read(() -> Cart.merge(carts.get(SHARED, Consistency.MAJORITY)).items());
        },
        () -> {
          items.awaitAll(Cart.merge(carts.get(SHARED)).items());
          items.awaitAll(Cart.merge(heard.getOrDefault(SHARED, List.of())).items());
          for (Reader writer : model.running()) {
            Unmet.unless(
                carts.get(keys.get(writer)).contains(own.get(writer)),
                "the last put of " + writer.name() + " does not arrive");
          }
        });
  }

  /// A client cannot tell whose disk has a write that one replica has acknowledged.
  private void putOwn(Reader reader, CrdtMultiMap<Cart> carts) throws Exception {
    Cart cart = new Cart(List.of("tea-" + ++puts));
    if (reader.isMember()) {
      carts.put(keys.get(reader), cart);
    } else {
      carts.put(keys.get(reader), cart, Consistency.MAJORITY);
    }
    own.put(reader, cart);
  }
}

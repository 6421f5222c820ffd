package dev.dcore.checks.guides;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.ReliableChannel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A reliable channel's message counts once in its receiver's state, while both disks exist.
final class Sales implements Guide {
  record Sale(String item, int count) {}

  private record Sent(String item, NodeId from, NodeId to) {}

  private final Model model;
  private final List<Sent> sent = new ArrayList<>();
  private final Map<Reader, NodeId> disks = new LinkedHashMap<>();
  private int calls;

  Sales(Model model) {
    this.model = model;
  }

  @Override
  public boolean runsOnClients() {
    return false;
  }

  @Override
  public Program start(Reader reader) {
    disks.put(reader, reader.node().members().getFirst().id());
    ReliableChannel sales = reader.node().messages().reliable("sales");
    var _ =
        sales.on(
            Sale.class,
            (sale, received) -> {
              Integer before = received.get(sale.item(), Integer.class);
              model.expect(before == null, "the sale " + sale.item() + " counts twice");
              received.put(sale.item(), sale.count());
            });
    return new Program(
        () -> {
          List<Reader> shops = model.members().stream().filter(disks::containsKey).toList();
          Unmet.unless(!shops.isEmpty(), "no member runs");
          Reader shop = shops.get(model.random().nextInt(shops.size()));
          String item = "tea-" + ++calls;
          long number = sales.send(shop.name(), new Sale(item, 3)).join();
          sent.add(new Sent(item, disks.get(reader), disks.get(shop)));
          sales.handled(number).get(5, TimeUnit.SECONDS);
        },
        () -> {
          List<NodeId> running = model.members().stream().map(disks::get).toList();
          for (Sent each : sent) {
            if (each.to().equals(disks.get(reader)) && running.contains(each.from())) {
              Unmet.unless(
                  sales.get(each.item(), Integer.class).join().isPresent(), each + " is lost");
            }
          }
        });
  }
}
